import { randomUUID } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { ImportedProfileReport, ReportResult } from '../../../client/report-types.js';
import type {
  AppendCheck,
  AppendItem,
  AppendOutcome,
  CallOptions,
  CustomerHistory,
  EventReading,
  LookupOutcome,
  ReadOptions,
  RecordedEvent,
  RestoreOutcome,
  RuleCheck,
  StreamHead,
} from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { fieldOf } from '../../../core/shop/profile/lists/list-history.js';
import { decideFromEvents } from '../../../core/shop/profile/lists/statement-outcome.js';
import { expectationFailure } from '../../../core/stream/expected-revision.js';
import { parseJsonBytes } from '../../../lib/binary/bytes.js';
import { isSame } from '../../../lib/json/json-equality.js';
import { uuidText } from '../../../lib/uuid/uuid.js';
import { memoryBytesOf, OVERHEAD_BYTES } from '../compare/event-cache.js';
import { newEventOf, storedEventOf } from '../compare/lists/list-events.js';
import { statementIn } from '../compare/lists/row-statement.js';
import { asRecorded, type StoredStream, StoredStreams } from '../compare/stored-streams.js';
import { StreamOverlay } from '../compare/stream-overlay.js';
import type { ImportStore } from '../import-store.js';
import { streamOf } from '../imported-append.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';

const NOTHING = {
  events: 0,
  repeatedEvents: 0,
  movedEvents: 0,
  removedEvents: 0,
  removals: 0,
  values: 0,
  repeatedValues: 0,
  removedValues: 0,
  sessionToken: '',
};

/**
 * Memory for the events that `--dry-run` would write. Past this limit, the dry run warns that its counts can be too
 * high.
 */
const PLANNED_BYTES_MAX = 128 * 1024 * 1024;

/** The calls that a dry run makes. It has no way to append or to restore. */
export type CheckedStore = Omit<ImportStore, 'appendMany' | 'restore'>;

/**
 * Answers an import as the cluster would, and stores nothing. The node judges each append by itself, through
 * `checkAppends`. This store adds what only it knows, the appends that it has planned: their ids, revisions and events.
 */
export class DryRunStore implements ImportStore {
  /** Whether a stream appeared again after its planned events were dropped from memory. */
  hasForgotten = false;
  /**
   * Counts the appends whose rules have not seen all events that would precede them. The dry run treats them as
   * accepted.
   */
  readonly uncertain = { count: 0, refusedCount: 0, firstRefusal: '' };
  readonly find: ImportStore['find'];
  readonly person: ImportStore['person'];
  readonly readableModel: ImportStore['readableModel'];
  readonly subscribe: ImportStore['subscribe'];
  readonly #node: CheckedStore;
  readonly #stored: StoredStreams;
  readonly #planned = new LRUCache<string, { overlay: StreamOverlay; sizeBytes: number }>({
    maxSize: PLANNED_BYTES_MAX,
    sizeCalculation: ({ sizeBytes }) => sizeBytes,
  });
  readonly #begun = new OccurrenceCounter();
  /** The streams that lines of an export would add events to. Such events are in no overlay. */
  readonly #restored = new OccurrenceCounter();
  /** Has each key that a planned append takes, both alone and with its customer. */
  readonly #keys = new OccurrenceCounter();
  /** By the events of an item. */
  readonly #foreseen = new WeakMap<object, AppendCheck>();

  constructor(node: CheckedStore, callOptions: CallOptions) {
    this.#node = node;
    this.find = node.find.bind(node);
    this.person = node.person.bind(node);
    this.readableModel = node.readableModel.bind(node);
    this.subscribe = node.subscribe.bind(node);
    this.#stored = new StoredStreams(node, callOptions);
  }

  async checkAppends(items: readonly AppendItem[], options?: CallOptions): Promise<AppendCheck[]> {
    const checks = await this.#node.checkAppends(items, options);
    return checks.map((check, at) => this.#withPlanned(check, items[at]!));
  }

  /** Checks items together that will be appended one by one, so that the rules see the earlier ones of each stream. */
  async foresee(items: readonly AppendItem[], options?: CallOptions): Promise<void> {
    const first = items.filter((item) => !this.#hasPlanned(item));
    for (const [at, check] of (await this.#node.checkAppends(first, options)).entries())
      if (check.status === 'new') this.#foreseen.set(first[at]!.events, check);
  }

  async appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]> {
    const asked = items.filter(({ events }) => !this.#foreseen.has(events));
    const answers = await this.#node.checkAppends(asked, options);
    const checks = new Map(asked.map((item, at) => [item, answers[at]!]));
    // The streams in which the rules have seen other events than this store has planned.
    const diverged = new Set(
      asked.filter((item) => hasRules(checks.get(item)!) && this.#hasPlanned(item)).map(streamOf),
    );
    return items.map((item) => {
      const check = this.#withPlanned(checks.get(item) ?? this.#foreseen.get(item.events)!, item);
      if (check.status === 'refused') return { ok: false, error: check.error };
      if (check.status !== 'new') return check.outcome;
      const error =
        conflictOf(item, check.head) ??
        this.#refusalBy(check.rules, item, diverged.has(streamOf(item))) ??
        this.#takeKeys(check.rules, item);
      if (error !== undefined && check.rules?.error === undefined) diverged.add(streamOf(item));
      return error === undefined ? this.#plan(item, check.head) : { ok: false, error };
    });
  }

  /** Looks up streams. The revisions include the planned events, but the states are the node's and do not. */
  async getMany<State>(
    customerIds: readonly string[],
    options: Parameters<ImportStore['getMany']>[1] = {},
  ): Promise<LookupOutcome<State>[]> {
    const lookups = await this.#node.getMany<State>(customerIds, options);
    return lookups.map((lookup, at) => {
      const last = this.#overlayOf({ ...options, customerId: customerIds[at]! })?.plannedEvents.at(-1);
      if (last === undefined || lookup.status === 'failed') return lookup;
      const { revision, recordedAt } = last;
      return { state: undefined as State, stateVersion: 0, ...lookup, status: 'found', revision, recordedAt };
    });
  }

  /** Reads the stored events, and then the planned ones. It reads only forwards, which is all that imports need. */
  read(customerId: string, options: ReadOptions = {}): EventReading {
    return Object.assign(this.#events(customerId, options), { lastRevision: undefined });
  }

  async restore(histories: readonly CustomerHistory[]): Promise<RestoreOutcome[]> {
    const outcomes = await foreseeRestore(this.#stored, histories);
    for (const [at, outcome] of outcomes.entries()) {
      if (outcome instanceof RingfoldError || outcome.events === 0) continue;
      const { customerId, events } = histories[at]!;
      this.#restored.next(digestOf(streamOf({ customerId, aggregate: events[0]!.aggregateType })));
    }
    return outcomes;
  }

  /** The node decides which events a statement needs. Of these, this store drops the ones that it has planned already. */
  async report(report: ImportedProfileReport, options?: CallOptions): Promise<ReportResult> {
    const { metadata, isDryRun, tags, consents, address } = report.import;
    const result = await this.#node.report(
      { ...report, import: { metadata, isDryRun: true, tags, consents, address } },
      options,
    );
    if (result.events.length === 0 || address !== undefined) return result;
    const name = { customerId: report.customerId, aggregate: 'customer' };
    const stream = (await this.#stored.read([name])).get(name)!;
    const known = [...stream.events, ...(this.#overlayOf(name)?.plannedEvents ?? [])].map(storedEventOf);
    const { events: lacking, outdated } = decideFromEvents(known, statementIn(report));
    const events = result.events.flatMap((event) => {
      const same = lacking.find(
        (one) =>
          one.type === event.type &&
          (['purpose', 'tag'] as const).every((field) => fieldOf(one, field) === fieldOf(event, field)),
      );
      return same === undefined ? [] : [newEventOf({ ...same, data: event.data, metadata })];
    });
    if (events.length > 0 && !isDryRun) {
      const [outcome] = await this.appendMany([{ ...name, appendId: randomUUID(), events }], options);
      if (outcome?.ok === false) throw outcome.error;
    }
    const lost = outdated.length === 0 ? [] : [{ code: 'outdated', message: outdated.join(', ') }];
    return { ...result, events, warnings: [...result.warnings, ...lost] };
  }

  async *#events(customerId: string, options: ReadOptions): AsyncGenerator<RecordedEvent> {
    const { fromRevision = 0, toRevision = Number.POSITIVE_INFINITY } = options;
    const planned = [...(this.#overlayOf({ ...options, customerId })?.plannedEvents ?? [])];
    const lastStored = planned[0] === undefined ? Number.POSITIVE_INFINITY : planned[0].revision - 1n;
    let left = options.limit ?? Number.POSITIVE_INFINITY;
    if (fromRevision <= lastStored) {
      for await (const event of this.#node.read(customerId, options)) {
        if (event.revision > lastStored) break;
        left--;
        yield event;
      }
    }
    yield* planned
      .filter(({ revision }) => revision >= fromRevision && revision <= toRevision)
      .slice(0, left);
  }

  #overlayOf(name: Pick<AppendItem, 'customerId' | 'aggregate'>): StreamOverlay | undefined {
    return this.#planned.get(streamOf(name))?.overlay;
  }

  /** Whether an append was planned for the item's stream, even if its overlay has been dropped from memory since. */
  #hasPlanned(item: Pick<AppendItem, 'customerId' | 'aggregate'>): boolean {
    const digest = digestOf(streamOf(item));
    return this.#begun.countOf(digest) + this.#restored.countOf(digest) > 0;
  }

  /** Returns the check that the node would give if the planned appends were stored. */
  #withPlanned(check: AppendCheck, item: AppendItem): AppendCheck {
    const overlay = this.#overlayOf(item);
    if (check.status !== 'new' || overlay === undefined) return check;
    const earlier = overlay.plannedUnder(item.appendId);
    if (earlier === undefined) return { ...check, head: overlay.head };
    if (contentOf(earlier) === contentOf(asRecorded(item, 0n)))
      return { status: 'stored', outcome: answer(earlier, true, false) };
    const details = { firstRevision: Number(earlier[0]!.revision) };
    const message = 'this append id was used before for this customer with other events';
    return {
      status: 'stored',
      outcome: { ok: false, error: new RingfoldError('APPEND_ID_REUSED', message, { details }) },
    };
  }

  /** Returns a rule's refusal only if the import would certainly get it too. */
  #refusalBy(
    rules: RuleCheck | undefined,
    { customerId }: AppendItem,
    hasDiverged: boolean,
  ): RingfoldError | undefined {
    if (rules === undefined) return undefined;
    const hasReadOutdated = rules.reads?.some((aggregate) => this.#hasPlanned({ customerId, aggregate }));
    if (rules.sawEarlierItems && !hasDiverged && !hasReadOutdated) return rules.error;
    this.uncertain.count++;
    if (rules.error !== undefined) {
      this.uncertain.refusedCount++;
      this.uncertain.firstRefusal ||= `customer ${customerId}: ${rules.error.message}`;
    }
    return undefined;
  }

  /** Records the append's new keys, or returns its refusal if one is planned for another customer. */
  #takeKeys(rules: RuleCheck | undefined, { customerId }: AppendItem): RingfoldError | undefined {
    const digests: string[] = [];
    for (const { index, key } of rules?.newKeys ?? []) {
      const [any, own] = [digestOf(`${index} ${key}`), digestOf(`${index} ${key} ${customerId}`)];
      digests.push(any, own);
      if (this.#keys.countOf(any) === this.#keys.countOf(own)) continue;
      const message = `another line gives the key ${key} in the unique index '${index}' to another customer`;
      return new RingfoldError('KEY_TAKEN', message, { details: { index, key } });
    }
    for (const digest of digests) this.#keys.next(digest);
    return undefined;
  }

  #plan(item: AppendItem, head: StreamHead): AppendOutcome {
    const stream = streamOf(item);
    const known = this.#planned.get(stream);
    if (known === undefined && this.#begun.next(digestOf(stream)) > 1) this.hasForgotten = true;
    const { overlay, sizeBytes } = known ?? { overlay: new StreamOverlay(head), sizeBytes: OVERHEAD_BYTES };
    const events = overlay.plan(item);
    this.#planned.set(stream, { overlay, sizeBytes: sizeBytes + memoryBytesOf(events) });
    return answer(events, false, head.status !== 'found');
  }
}

function hasRules(check: AppendCheck): boolean {
  return check.status === 'new' && check.rules !== undefined;
}

function conflictOf(
  { customerId, aggregate, expected = 'any' }: AppendItem,
  head: StreamHead,
): RingfoldError | undefined {
  return expectationFailure(
    typeof expected === 'string' ? { kind: expected } : { kind: 'exact', revision: Number(expected) },
    head.status === 'found' ? Number(head.revision) : undefined,
    { customerId, aggregateType: aggregate },
  );
}

/** Two appends with one id are a repeat if this text is equal. */
function contentOf(events: readonly RecordedEvent[]): string {
  return JSON.stringify(
    events.map(({ type, version, data, metadata, isTimeGiven, occurredAt }) => [
      type,
      version,
      data,
      metadata,
      isTimeGiven && occurredAt,
    ]),
  );
}

function answer(events: readonly RecordedEvent[], repeated: boolean, beganStream: boolean): AppendOutcome {
  const [firstRevision, lastRevision] = [events[0]!.revision, events.at(-1)!.revision];
  return { ok: true, firstRevision, lastRevision, sessionToken: '', repeated, beganStream };
}

/** Predicts a node's answers to export lines. Each history has the events of at most one append. */
async function foreseeRestore(
  streams: StoredStreams,
  histories: readonly CustomerHistory[],
): Promise<RestoreOutcome[]> {
  const names = histories.map(({ customerId, events: [first] }) =>
    first === undefined ? undefined : { customerId, aggregate: first.aggregateType },
  );
  const stored = await streams.readIfAllowed(names.filter((name) => name !== undefined));
  const truncated = await streams.truncatedAmong(stored);
  return histories.map((history, at) => {
    const stream = names[at] && stored?.get(names[at]);
    return stream === undefined
      ? { ...NOTHING, events: history.events.length }
      : outcomeOf(history, stream, truncated.has(stream));
  });
}

function outcomeOf({ events }: CustomerHistory, stream: StoredStream, isTruncated: boolean): RestoreOutcome {
  const { appendId, revision } = events[0]!;
  const id = uuidText(appendId);
  const known = stream.events.filter((event) => event.appendId === id);
  if (known.length === 0) {
    const firstKept = stream.events[0]?.revision ?? (stream.revision ?? -1n) + 1n;
    if (revision >= firstKept) return { ...NOTHING, events: events.length };
    return { ...NOTHING, [isTruncated ? 'repeatedEvents' : 'removedEvents']: events.length };
  }
  const isEqual = events.every(({ type, version, data, occurredAtMs }, at) => {
    const other = known[at];
    if (other?.type !== type || other.occurredAt.getTime() !== occurredAtMs) return false;
    // Compare the data only if the versions match, because a read converts an event to its newest version.
    return other.version !== version || isSame(other.data, parseJsonBytes(data));
  });
  if (isEqual && known.length === events.length) return { ...NOTHING, repeatedEvents: events.length };
  const message = `revision ${revision} is stored with other content under the same append id: it was changed after it was exported`;
  return new RingfoldError('APPEND_ID_REUSED', message);
}
