import type { Gate } from '../../core/access/authentication-gate.js';
import type { Caller } from '../../core/access/caller.js';
import type { NewKey } from '../../core/append-checks.js';
import type { CallContext, ExpectedRevision, GetResult, StreamGuard } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isConstraintError } from '../../core/model/constraints.js';
import { isKeyError, withoutKey } from '../../core/model/key-errors.js';
import type { Model } from '../../core/model/model.js';
import { withoutRuleReason } from '../../core/model/rule-errors.js';
import { type NewEvent, type Rules, rulesOf } from '../../core/model/rules.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { type KeyChange, modelFailureIn } from '../../core/model/unique-keys.js';
import { PROFILE_AGGREGATE } from '../../core/reserved-names.js';
import { IMPOSSIBLE_REVISION } from '../../core/stream/expected-revision.js';
import type { AppendEntry, StreamAppend } from '../../core/stream/log-entry.js';
import { type CustomerRecord, headOf } from '../../core/stream/records.js';
import { NOT_DONE } from '../../core/write-outcome.js';
import { latin1Text, NO_BYTES, parseJsonBytes } from '../../lib/binary/bytes.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { guardFailure } from '../erasure/check-removal-guard.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CustomerReads } from '../read/customer-reads.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { movedOn } from '../split/moved-customer-error.js';
import { type Decision, type KeyChecks, type OtherStates, OVERTAKEN } from '../unique/key-checks.js';
import { advance, firstRefusal, type NewCommit, newCommit } from './apply-append.js';
import type { Answerer, EntryRuns, WriteCall } from './entry-runs.js';

/**
 * Attempts at a write with rules. The customer's other writes wait, so only a restored history or another leader can
 * overtake an attempt.
 */
const ATTEMPTS_MAX = 4;

/**
 * An entry with this expectation stores nothing. It succeeds only as a repeat, because the log checks for repeats
 * first.
 */
const ONLY_AS_REPEAT: ExpectedRevision = { kind: 'exact', revision: IMPOSSIBLE_REVISION };
const NO_STREAM: ExpectedRevision = { kind: 'no_stream' };

export interface RuleEnvironment {
  model: Model;
  gate: Pick<Gate, 'callerOf'>;
}

/** By aggregate type: each state that an entry's rules and unique indexes need, or why they cannot have it. */
type States = ReadonlyMap<string, GetResult | RingfoldError>;

/**
 * Proposes the entries that the model's rules allow. Replicas can have different models, so rules run on the owner and
 * leave no trace in the log. A refusal is not recorded.
 *
 * A write with a rule takes its customer's turn, as a redaction does. It waits for the customer's earlier entries,
 * reads the states, asks the rules, and proposes an ordinary entry that expects the revisions that it has read. The
 * append id is looked up between the read and the rules, so a retry gets its first answer.
 *
 * The turn also holds back the writes to the other aggregates that a rule reads, so these cannot starve it. Their
 * revisions become the entry's guards, which catch what bypasses the turn, such as a restored history.
 *
 * A write that may change the keys of a unique index takes the same path. If it adds a key, `KeyChecks` offers its entry.
 *
 * One customer's writes with rules therefore take one round through the log each. Deciding on uncommitted states would
 * be faster, but a refusal could then rest on an event that is never stored.
 */
export class RuleCheckedWrites {
  readonly #environment: RuleEnvironment;
  readonly #copy: PartitionCopy;
  readonly #reads: CustomerReads;
  readonly #runs: EntryRuns;
  readonly #keys: KeyChecks | undefined;
  readonly #rules: ReadonlyMap<string, Rules | undefined>;

  constructor(
    environment: RuleEnvironment,
    copy: PartitionCopy,
    reads: CustomerReads,
    runs: EntryRuns,
    keys: KeyChecks | undefined,
  ) {
    this.#keys = keys;
    this.#environment = environment;
    this.#copy = copy;
    this.#reads = reads;
    this.#runs = runs;
    this.#rules = new Map(environment.model.aggregates.map((one) => [one.type, rulesOf(one)]));
  }

  concerns(entry: AppendEntry): boolean {
    if (entry.skipsRules) return false;
    for (const stream of entry.streams) if (this.#isChecked(stream)) return !isRestatement(entry);
    return false;
  }

  /** Like `EntryRuns.add`, but the entry must first pass the model's rules. */
  add<Request, Result>(
    entry: AppendEntry,
    call: WriteCall<Request, Result>,
    answer: Answerer<Request, Result>,
    check: (() => Promise<void>) | undefined,
  ): void {
    const sinceMs = this.#keys && this.#copy.clock.monotonicMs();
    this.#runs.takeTurn(entry.customerId, call, async () => {
      try {
        await this.#runs.whenAnswered(entry.customerId);
        if (check !== undefined) await check();
        call.resolve(await this.#store(entry, call, answer, sinceMs));
      } catch (thrown) {
        call.reject(isConstraintError(thrown) ? this.#shownTo(call.context.principal, thrown) : thrown);
      }
    });
  }

  /**
   * Runs the rules and the checks of keys on new entries for one stream, and proposes nothing. Each entry is judged on
   * the stored states and the earlier entries that were allowed.
   * @returns the refusal, or else the new keys that the caller may see, for each entry that is checked
   */
  async preview(
    entries: readonly AppendEntry[],
    hash: number,
    context: CallContext,
  ): Promise<Map<AppendEntry, RingfoldError | NewKey[]>> {
    const results = new Map<AppendEntry, RingfoldError | NewKey[]>();
    const first = entries.find((entry) => this.concerns(entry));
    if (first === undefined) return results;
    const states = await this.#statesOf(first, hash, context);
    const copy = this.#copy;
    const address = customerAddress('', first.customerId, hash);
    let [customer, tombstone] = await withRows(copy, () =>
      copy.guard(() => [copy.customers.published(address), copy.customers.tombstone(address)] as const),
    );
    const aggregate = this.#environment.model.aggregate(first.streams[0]!.aggregateType);
    const readStreams = this.readTypesOf(aggregate.type)
      .filter((type) => states.has(type))
      .map((type) => ({ ...this.#stored(type, states), earlierEvents: [] }));
    let failure = states.values().find((read) => read instanceof RingfoldError);
    let state = this.#stored(aggregate.type, states).storedState;
    const others = await this.#otherStates(first, address, states);
    const allowedIds = new Set<string>();
    const slice = new TimeSlice(copy.clock, 'rules');
    for (const entry of entries) {
      if (slice.isOver) await slice.next();
      const [stream] = entry.streams;
      // Filters may have dropped all events, and a second use of an id stores nothing.
      if (stream === undefined || allowedIds.has(latin1Text(entry.appendId))) continue;
      const commit = newCommit(entry, stream, 0, NO_BYTES, customer, tombstone);
      const events = eventsOf(entry, commit);
      const rules = this.#rulesFor(stream);
      if (this.concerns(entry)) {
        const stored = failure ?? (headOf(customer, aggregate.type) && state);
        const result =
          (rules &&
            (failure
              ? rules.withoutState(failure, events)
              : failureOf(() => rules.check(state, events, readStreams)))) ??
          (await this.#keys?.preview(entry.customerId, stream, { stored, others }, events, context)) ??
          [];
        if (result instanceof RingfoldError) {
          results.set(entry, this.#shownTo(context.principal, result));
          continue;
        }
        results.set(
          entry,
          result.filter(({ index }) => this.#maySearch(context.principal, index)),
        );
      }
      allowedIds.add(latin1Text(entry.appendId));
      customer = advance(customer, tombstone, [commit]);
      failure ??= failureOf(() => {
        for (const event of events) state = aggregate.fold(state, event.read());
      });
    }
    return results;
  }

  /** The other aggregates whose states the rules of this one get. */
  readTypesOf(aggregateType: string): readonly string[] {
    return this.#rules.get(aggregateType)?.readTypes ?? [];
  }

  #isChecked(stream: StreamAppend): boolean {
    return this.#rulesFor(stream) !== undefined || this.#keys?.concerns(stream) === true;
  }

  #rulesFor({ aggregateType, events }: StreamAppend): Rules | undefined {
    const rules = this.#rules.get(aggregateType);
    if (rules !== undefined) for (const { type } of events) if (rules.has(type)) return rules;
    return undefined;
  }

  async #store<Request, Result>(
    entry: AppendEntry,
    call: WriteCall<Request, Result>,
    answer: Answerer<Request, Result>,
    sinceMs: number | undefined,
  ): Promise<Result> {
    const copy = this.#copy;
    const address = customerAddress('', entry.customerId, call.hash);
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const { tenure } = copy.log;
      const states = await this.#statesOf(entry, call.hash, call.context);
      const loading = this.#otherStates(entry, address, states);
      const others = loading && (await loading);
      const decideNow = () =>
        copy.clock.scheduler.record('rules', () => this.#decide(entry, address, states, others));
      const decide = () => withRows(copy, () => copy.guard(decideNow));
      const decided = await decide();
      // Try again if the state is outdated or the leadership has changed. Another leader may have redacted an event,
      // which changes the state and keeps the revision.
      if (decided === undefined || copy.log.tenure !== tenure) continue;
      try {
        const offer = (checked: AppendEntry) => this.#runs.addInTurn(checked, call, answer);
        if (decided.changes.length === 0) return await offer(decided.entry);
        return await this.#keys!.store(decided, { context: call.context, sinceMs, tenure, decide, offer });
      } catch (thrown) {
        // If the caller's own expectation has failed, the next attempt reports that.
        if (thrown !== OVERTAKEN && RingfoldError.from(thrown).code !== 'REVISION_CONFLICT') throw thrown;
      }
    }
    throw new RingfoldError(
      'UNAVAILABLE',
      'the stream kept changing while it was checked; nothing was stored; try again',
      { details: NOT_DONE },
    );
  }

  /**
   * Reads the states that the rules need. The reads are linearizable, because a refused write never reaches the log,
   * which would detect a stale state.
   * @throws NOT_OWNER, UNAVAILABLE
   */
  async #statesOf({ customerId, streams }: AppendEntry, hash: number, context: CallContext): Promise<States> {
    const { trace, deadlineMs, cancellation = context.signal } = context;
    const checked = streams.filter((stream) => this.#isChecked(stream));
    const readTypes = checked.flatMap((stream) => this.#rulesFor(stream)?.readTypes ?? []);
    const states = new Map<string, GetResult | RingfoldError>();
    for (const aggregateType of [...checked.map((stream) => stream.aggregateType), ...readTypes]) {
      if (states.has(aggregateType)) continue;
      const request = { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' } as const;
      try {
        states.set(aggregateType, await this.#reads.get(request, hash, { trace, deadlineMs, cancellation }));
      } catch (thrown) {
        // Keep the model's error for later, because the write may be a retry, which needs no state.
        states.set(aggregateType, modelFailureIn(thrown));
      }
    }
    return states;
  }

  #otherStates(
    entry: AppendEntry,
    address: CustomerAddress,
    states: States,
  ): Promise<OtherStates> | undefined {
    const hasFailed = (type: string) => states.get(type) instanceof RingfoldError;
    const areNeeded =
      this.#environment.model.previous !== undefined ||
      entry.streams.some(({ aggregateType }) => hasFailed(aggregateType));
    return areNeeded ? this.#keys?.otherStates(entry, address, hasFailed) : undefined;
  }

  /** A stream that has no events has the initial state. */
  #stored(aggregateType: string, states: States) {
    const aggregate = this.#environment.model.aggregate(aggregateType);
    const read = states.get(aggregateType)!;
    const isFound = !(read instanceof RingfoldError) && read.status === 'found';
    return { aggregate, storedState: isFound ? parseJsonBytes(read.state) : aggregate.initial };
  }

  /** Returns the entry to propose, or undefined if a state is outdated. Refusals rank as they do in the log. */
  #decide(
    entry: AppendEntry,
    address: CustomerAddress,
    states: States,
    others: OtherStates | undefined,
  ): Decision | undefined {
    const { customers, keys } = this.#copy;
    this.#copy.checkServing();
    if (!keys.has(address.hash)) throw movedOn();
    // The entry has waited, so it needs a new time, like every delayed entry. The rules must see that time too.
    entry.stampedAtMs = this.#copy.clock.nowMs();
    const removal = guardFailure(entry, address, customers);
    if (removal !== undefined) throw removal;
    if (customers.latestAppend(customers.appendKey(address, entry.appendId)) !== undefined) {
      const streams = entry.streams.map((one) => ({ ...one, expected: ONLY_AS_REPEAT }));
      return { entry: { ...entry, streams }, changes: [] };
    }
    const customer = customers.published(address);
    const conflict = firstRefusal(entry, customer, address);
    if (conflict !== undefined) throw conflict;
    const streams = [...entry.streams];
    const guards: StreamGuard[] = [];
    const changes: KeyChange[] = [];
    for (const [at, stream] of entry.streams.entries()) {
      if (!this.#isChecked(stream)) continue;
      const rules = this.#rulesFor(stream);
      const { aggregateType, events } = stream;
      for (const type of [aggregateType, ...(rules?.readTypes ?? [])]) {
        const read = states.get(type);
        // The cluster may have reached the level of unique keys since the states were read.
        if (read === undefined) return undefined;
        const revision = headOf(customer, type)?.lastRevision;
        if (!(read instanceof RingfoldError)) {
          if (revision !== (read.status === 'found' ? read.revision : undefined)) return undefined;
        } else if (rules !== undefined) throw rules.withoutState(read, events);
        const expected: ExpectedRevision = revision === undefined ? NO_STREAM : { kind: 'exact', revision };
        if (type === aggregateType) streams[at] = { aggregateType, expected, events };
        else guards.push({ aggregateType: type, expected });
      }
      const { storedState } = this.#stored(aggregateType, states);
      const newEvents = this.#newEvents(entry, stream, address, customer, states);
      const readStreams = rules?.readTypes.map((type) => {
        const earlier = entry.streams.slice(0, at).find((one) => one.aggregateType === type);
        const earlierEvents = earlier ? this.#newEvents(entry, earlier, address, customer, states) : [];
        return { ...this.#stored(type, states), earlierEvents };
      });
      rules?.check(storedState, newEvents, readStreams!);
      if (!this.#keys?.concerns(stream)) continue;
      const read = states.get(aggregateType);
      const stored = read instanceof RingfoldError ? read : headOf(customer, aggregateType) && storedState;
      const keepState = (folded: StreamAppend['folded']) => {
        streams[at]!.folded = folded;
      };
      changes.push(
        ...this.#keys.changesOf(entry.customerId, stream, { stored, others }, newEvents, keepState),
      );
    }
    const decided = { ...entry, streams };
    if (guards.length > 0) decided.guards = [...(entry.guards ?? []), ...guards];
    if (this.#keys?.isEnforced) decided.newKeyHashes = [];
    return { entry: decided, changes };
  }

  /** The events with the revisions and times that the log will give them. */
  #newEvents(
    entry: AppendEntry,
    stream: StreamAppend,
    address: CustomerAddress,
    customer: CustomerRecord | undefined,
    states: States,
  ): NewEvent[] {
    const read = states.get(stream.aggregateType)!;
    const wasRemoved = read instanceof RingfoldError || read.status === 'removed';
    const tombstone = wasRemoved ? this.#copy.customers.tombstone(address) : undefined;
    return eventsOf(entry, newCommit(entry, stream, 0, NO_BYTES, customer, tombstone));
  }

  /**
   * Hides a rule's reason from a caller who may not read the states, and a key from one who may not search its index.
   * The owner does this, so it covers every port.
   */
  #shownTo(principal: string, error: RingfoldError): RingfoldError {
    try {
      const caller = this.#environment.gate.callerOf(principal);
      // Without accounts, everybody may search, but a write key is public.
      if (caller === undefined) return principal.startsWith('write-key:') ? withoutKey(error) : error;
      if (isKeyError(error) ? seesKey(caller, error, this.#environment.model) : caller.seesReasonOf(error))
        return error;
    } catch {
      // Write keys and consumers are not accounts, and may read nothing.
    }
    return withoutKey(withoutRuleReason(error));
  }

  #maySearch(principal: string, index: string): boolean {
    try {
      return this.#environment.gate.callerOf(principal)?.maySearch(index, this.#environment.model) ?? true;
    } catch {
      return false;
    }
  }
}

/** A failure of the model may quote a state, so the right to search the index is not enough for it. */
function seesKey(caller: Caller, { code, details }: RingfoldError, model: Model): boolean {
  const index = String(details.index);
  return code === 'KEY_TAKEN'
    ? caller.maySearch(index, model)
    : caller.seesSourcesOf('indexes', index, model);
}

function eventsOf({ customerId }: AppendEntry, { firstRevision, commit }: NewCommit): NewEvent[] {
  return commit.events.map((event, at) => ({
    type: event.type,
    isImported: commit.isImported,
    read: () => ({
      type: event.type,
      version: event.version,
      data: parseJsonBytes(event.data),
      metadata: metadataOf(event),
      customerId,
      revision: firstRevision + at,
      occurredAtMs: event.occurredAtMs,
      isTimeGiven: event.isTimeGiven,
      recordedAtMs: commit.recordedAtMs,
    }),
  }));
}

function failureOf(work: () => void): RingfoldError | undefined {
  try {
    work();
    return undefined;
  } catch (thrown) {
    return RingfoldError.from(thrown);
  }
}

/**
 * A restatement repeats a stored fact, and a person's state would be wrong without it (core/shop/profile/restate.ts).
 * Only Ringfold writes to `$profile`, and its other such writes name their source.
 */
function isRestatement({ streams }: AppendEntry): boolean {
  if (streams[1]?.aggregateType !== PROFILE_AGGREGATE) return false;
  return streams[0]!.events.map(metadataOf).every((one) => one.restated === true && !('source' in one));
}
