import { decodeCachedState } from '../../codec/rows.js';
import { occurredByOf } from '../../core/as-of.js';
import type { GetRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import type { Steps } from '../../core/model/partial-fold.js';
import {
  type Commit,
  type FoldedState,
  headOf,
  redactedAtIndex,
  type StreamHead,
} from '../../core/stream/records.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { PartitionCopy } from '../partition-copy.js';
import { inNewestVersion, notRetained, stateBefore } from '../retention/truncated-states.js';
import type { CacheUse } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { movedOn } from '../split/moved-customer-error.js';
import type { CopyFoldCache, FoldStarts } from './fold-cache.js';
import type { FoldedStatesJob } from './folded-states-job.js';
import { type Caller, LongFold } from './long-fold.js';
import type { PlacedCommit } from './recorded-event.js';
import { type FoldProgress, type FoldStart, type FoldTarget, StreamFold } from './stream-fold.js';
import { expectCommits } from './stream-reader.js';

/** A lookup's answer, before it becomes a GetResult. */
export type Found =
  | { status: 'not_found' }
  | { status: 'removed'; revision: number }
  | { status: 'found'; folded: FoldedState };

/** The answer of a long fold, or the reason why its lookups must start over. */
type LateAnswer = Found | 'removed' | 'redacted';

/** A pass over all customers caches the state of a stream with more events than this. */
const SHORT_STREAM_EVENTS_MAX = 128;
/** A lookup starts over when a removal overtakes it, up to this many attempts. */
const ATTEMPTS_MAX = 3;
const TO_THE_END: FoldTarget = {
  lastRevision: Number.POSITIVE_INFINITY,
  recordedAtMsMax: Number.POSITIVE_INFINITY,
};

/**
 * Finds a state that the cache does not have: reads the stored state, folds the later commits, and caches the result.
 * Current lookups of one stream share a fold that takes more than one turn (`long-fold.ts`).
 */
export class Lookups {
  readonly cache: CopyFoldCache;
  private readonly copy: PartitionCopy;
  private readonly starts: FoldStarts;
  /** The job that stores folded states. Undefined if these lookups must not store any. */
  private readonly foldedStates: FoldedStatesJob | undefined;
  /** The long folds of current states, by aggregate and customer. Their number is bounded by the calls in progress. */
  readonly #sharedFolds = new Map<Aggregate, Map<string, LongFold<LateAnswer>>>();

  constructor(
    copy: PartitionCopy,
    cache: CopyFoldCache,
    foldedStates: FoldedStatesJob | undefined,
    starts: FoldStarts = cache,
  ) {
    this.starts = starts;
    this.copy = copy;
    this.cache = cache;
    this.foldedStates = foldedStates;
  }

  /** Lookups for the previous model of a rollout. A stream has one stored state, which is left to the new model. */
  forPreviousModel(): Omit<Lookups, 'cache'> {
    return new Lookups(this.copy, this.cache, undefined, this.cache.forPreviousModel());
  }

  /**
   * @throws REVISION_NOT_REACHED, INVALID_ARGUMENT for what was not retained, FOLD_FAILED, MODEL_OUTDATED,
   * STORAGE_DAMAGED; CANCELLED or DEADLINE_EXCEEDED if the caller goes during a long fold
   */
  find(
    address: CustomerAddress,
    aggregate: Aggregate,
    asOf: GetRequest['asOf'],
    caller?: Caller,
  ): Found | Promise<Found> {
    const trace = caller?.trace;
    trace?.begin('reading');
    try {
      const found = this.attempt(address, aggregate, asOf, 1, caller);
      if (found instanceof Promise) trace?.until('reading', found);
      return found;
    } finally {
      trace?.end('reading');
    }
  }

  /**
   * The current state, for a pass over all customers. It stays out of the cache, where it would displace the states
   * that callers ask for, unless the stream is long enough to be met again.
   */
  findInPassing(address: CustomerAddress, aggregate: Aggregate): Found | Promise<Found> {
    const head = this.head(address, aggregate, 'peek');
    const isShort = head !== undefined && head.lastRevision - head.firstRevision < SHORT_STREAM_EVENTS_MAX;
    return this.find(
      address,
      aggregate,
      isShort ? { kind: 'revision', revision: head.lastRevision } : undefined,
    );
  }

  /**
   * Folds commits that the caller has read already, and reads none itself. Returns the state after the last of them,
   * or a later one if that is cached. Returns undefined if they neither begin the stream nor continue its cached state.
   * A long fold returns a promise.
   * @param commits in the order of their revisions; at least one
   * @throws FOLD_FAILED, MODEL_OUTDATED
   */
  foldCommits(
    address: CustomerAddress,
    aggregate: Aggregate,
    commits: readonly PlacedCommit[],
    cacheUse: CacheUse,
  ): unknown {
    const from = this.starts.peek(address.customerId, aggregate.type);
    const start = { nextRevision: from === undefined ? 0 : from.revision + 1, from };
    const fold = new StreamFold(this.copy, address, aggregate, start, TO_THE_END);
    const rest: Commit[] = [];
    let { nextRevision } = start;
    for (const { firstRevision, commit } of commits) {
      if (firstRevision > nextRevision) return undefined;
      if (firstRevision < nextRevision) continue;
      rest.push(commit);
      nextRevision += commit.events.length;
    }
    const steps = this.#foldAll(address, aggregate, fold, rest, cacheUse);
    const first = steps.next();
    return first.done ? first.value : fold.slice.next().then(() => fold.slice.run(steps));
  }

  *#foldAll(
    address: CustomerAddress,
    aggregate: Aggregate,
    fold: StreamFold,
    commits: readonly Commit[],
    cacheUse: CacheUse,
  ): Steps<unknown> {
    const { lastRedactionIndex } = this.copy;
    for (const commit of commits) while (!fold.add(commit)) yield;
    let folded: FoldedState | undefined;
    // A redaction during a yield may have changed the commits.
    if (cacheUse === 'fill' && fold.foldedEvents > 0 && this.copy.lastRedactionIndex === lastRedactionIndex) {
      folded = this.resultOf(fold, address, aggregate);
      this.remember(address, aggregate, folded, fold.foldedEvents, this.head(address, aggregate));
    }
    // Pass the result of a user's fold through JSON, as a lookup does. That drops fields that are set to undefined.
    return hasAuthorCode(aggregate) ? parseJsonBytes((folded ?? fold.result()).state) : fold.value();
  }

  /** Returns the state before the stream's first stored event, in its stored version, and the range of events to fold. */
  storedStart(
    address: CustomerAddress,
    type: string,
    asOf: GetRequest['asOf'],
  ): { found: Found; rest?: { head: StreamHead; fromRevision: number; target: FoldTarget } } {
    const head = headOf(this.copy.customers.published(address), type);
    if (head === undefined) return { found: this.absent(address, { type }) };
    const outside = asOf?.kind === 'revision' ? this.outsideOf(head, asOf.revision, address) : undefined;
    if (outside !== undefined) return { found: outside };
    const target = targetOf(head, asOf);
    const folded = this.storedStateBefore(address, head, target);
    return {
      found: folded === undefined ? beforeFirstEvent(head) : { status: 'found', folded },
      rest: { head, target, fromRevision: folded === undefined ? head.firstRevision : folded.revision + 1 },
    };
  }

  /** For a slow disk: expects the rows of a lookup, with its first commits. */
  expectLookup(
    address: CustomerAddress,
    aggregate: Aggregate,
    asOf: GetRequest['asOf'],
    hold: RowHold,
  ): void {
    const { copy } = this;
    const cached = this.starts.peek(address.customerId, aggregate.type);
    if (asOf === undefined && cached?.current) return;
    const cacheUse = asOf === undefined ? 'fill' : 'peek';
    const head = copy.customers.expect(address, hold) ? this.head(address, aggregate, cacheUse) : undefined;
    this.expectRows(address, aggregate, hold);
    if (head === undefined) return;
    const target = targetOf(head, asOf);
    const isUsable = usableFor(aggregate, head, target);
    if (!isUsable(cached) && !hold.add(copy.keys.foldedState(address, aggregate.type))) return;
    const from = isUsable(cached) ? cached : [this.storedState(address, aggregate)].find(isUsable);
    if (from === undefined && head.firstRevision > 0) hold.add(copy.keys.cut(address, aggregate.type));
    const fromRevision = from === undefined ? head.firstRevision : from.revision + 1;
    expectCommits(copy, address, head, fromRevision, Math.min(target.lastRevision, head.lastRevision), hold);
  }

  private attempt(
    address: CustomerAddress,
    aggregate: Aggregate,
    asOf: GetRequest['asOf'],
    attemptNumber: number,
    caller: Caller | undefined,
  ): Found | Promise<Found> {
    return withRows(
      this.copy,
      () => this.attemptLoaded(address, aggregate, asOf, attemptNumber, caller),
      (hold) => this.expectRows(address, aggregate, hold),
    );
  }

  private expectRows(address: CustomerAddress, { type }: Aggregate, hold: RowHold): void {
    const { customers, keys } = this.copy;
    const isLoaded = customers.expect(address, hold);
    if (isLoaded && headOf(customers.published(address, 'peek'), type) === undefined)
      customers.expectTombstone(address, hold);
    else if (this.starts.peek(address.customerId, type) === undefined) {
      hold.add(keys.foldedState(address, type));
      if (isLoaded && customers.published(address, 'peek')?.hasTombstone)
        customers.expectTombstone(address, hold);
    }
  }

  private attemptLoaded(
    address: CustomerAddress,
    aggregate: Aggregate,
    asOf: GetRequest['asOf'],
    attemptNumber: number,
    caller: Caller | undefined,
  ): Found | Promise<Found> {
    const head = this.head(address, aggregate, asOf === undefined ? 'fill' : 'peek');
    if (head === undefined) return this.absent(address, aggregate);
    const outside = asOf?.kind === 'revision' ? this.outsideOf(head, asOf.revision, address) : undefined;
    if (outside !== undefined) return outside;

    const shared = asOf === undefined ? this.#sharedFolds.get(aggregate)?.get(address.customerId) : undefined;
    if (shared !== undefined && !shared.isRemoved(head) && !shared.isRedacted)
      return this.#waitFor(shared, head.lastRevision, asOf, attemptNumber, caller);

    const fold = this.startFold(address, aggregate, head, asOf, caller?.trace);
    const progress = this.copy.clock.scheduler.record('fold', () => fold.advance());
    // The fold ran synchronously, so `head` is still current.
    if (progress === 'done') return this.finish(address, aggregate, fold, head, asOf, head);
    const long = new LongFold<LateAnswer>(this.copy, fold, head);
    if (asOf === undefined) this.#share(long);
    const found = this.#waitFor(long, fold.target.lastRevision, asOf, attemptNumber, caller);
    void this.#goOn(long, asOf, progress);
    return found;
  }

  async #waitFor(
    long: LongFold<LateAnswer>,
    lastRevision: number,
    asOf: GetRequest['asOf'],
    attemptNumber: number,
    caller: Caller | undefined,
  ): Promise<Found> {
    const answer = await long.wait(lastRevision, caller);
    if (typeof answer !== 'string') return answer;
    const nextNumber = answer === 'removed' ? attemptNumber + 1 : attemptNumber;
    if (nextNumber > ATTEMPTS_MAX)
      throw new RingfoldError('UNAVAILABLE', 'events were removed while the state was folded; try again');
    return await this.attempt(long.address, long.aggregate, asOf, nextNumber, caller);
  }

  /**
   * The rest of a fold that is too long for one turn, or that met a commit which is missing or not loaded. It never
   * rejects.
   */
  async #goOn(
    long: LongFold<LateAnswer>,
    asOf: GetRequest['asOf'],
    progressSoFar: FoldProgress,
  ): Promise<void> {
    try {
      for (let progress: FoldProgress = progressSoFar; progress !== 'done';) {
        if (progress === 'unloaded') progress = await long.fetch();
        if (progress === 'more') await long.fold.slice.next();
        const isMissing: boolean = progress === 'missing';
        progress = await withRows(this.copy, () => this.#step(long, asOf, isMissing));
      }
    } catch (thrown) {
      this.#unshare(long);
      long.fail(thrown);
    }
  }

  /** Checks what has happened during the wait, and folds for one time slice. Returns `done` when no lookup waits any more. */
  #step(long: LongFold<LateAnswer>, asOf: GetRequest['asOf'], isMissing: boolean): FoldProgress {
    const { address, aggregate, fold } = long;
    this.copy.checkIntact();
    if (!this.copy.keys.has(address.hash)) throw movedOn();
    const head = this.head(address, aggregate, asOf === undefined ? 'fill' : 'peek');
    if (long.isRemoved(head)) long.answerAll('removed');
    else if (long.isRedacted) long.answerAll('redacted');
    else if (isMissing) throw missingCommit(address, aggregate, fold.nextRevision);
    else {
      const progress = long.advance(asOf === undefined);
      if (progress !== 'done') return progress;
      if (long.isAwaited) long.answerFirst(this.finish(address, aggregate, fold, long.head, asOf, head));
      else if (asOf === undefined) this.#keepProgress(fold, head);
    }
    if (long.isAwaited) return 'more';
    this.#unshare(long);
    return 'done';
  }

  /** Keeps the state of a fold that nobody waits for, so that lookups with short deadlines get further each time. */
  #keepProgress(fold: StreamFold, head: StreamHead | undefined): void {
    const { address, aggregate, foldedEvents } = fold;
    const cachedRevision = this.starts.peek(address.customerId, aggregate.type)?.revision ?? -1;
    if (foldedEvents === 0 || cachedRevision >= fold.nextRevision) return;
    this.remember(address, aggregate, this.resultOf(fold, address, aggregate), foldedEvents, head);
  }

  #share(long: LongFold<LateAnswer>): void {
    const folds = this.#sharedFolds.get(long.aggregate) ?? new Map();
    this.#sharedFolds.set(long.aggregate, folds.set(long.address.customerId, long));
  }

  #unshare(long: LongFold<LateAnswer>): void {
    const folds = this.#sharedFolds.get(long.aggregate);
    // After a removal or a redaction, a new fold may have taken its place.
    if (folds?.get(long.address.customerId) === long) folds.delete(long.address.customerId);
  }

  private outsideOf(head: StreamHead, revision: number, address: CustomerAddress): Found | undefined {
    if (revision > head.lastRevision) {
      throw new RingfoldError(
        'REVISION_NOT_REACHED',
        `the ${head.aggregateType} stream of customer ${JSON.stringify(address.customerId)} is at revision ` +
          `${head.lastRevision} and has no revision ${revision} yet`,
        { details: { actualRevision: head.lastRevision } },
      );
    }
    if (revision >= head.firstRevision || stateBefore(this.copy, address, head) !== undefined)
      return undefined;
    return { status: 'removed', revision: head.firstRevision - 1 };
  }

  private head(address: CustomerAddress, aggregate: Aggregate, cacheUse?: CacheUse): StreamHead | undefined {
    return headOf(this.copy.customers.published(address, cacheUse), aggregate.type);
  }

  private absent(address: CustomerAddress, aggregate: Pick<Aggregate, 'type'>): Found {
    const removed = this.copy.customers
      .tombstone(address)
      ?.streams.find((stream) => stream.aggregateType === aggregate.type);
    return removed === undefined
      ? { status: 'not_found' }
      : { status: 'removed', revision: removed.lastRevision };
  }

  private startFold(
    address: CustomerAddress,
    aggregate: Aggregate,
    head: StreamHead,
    asOf: GetRequest['asOf'],
    trace: RequestTrace | undefined,
  ): StreamFold {
    const target = targetOf(head, asOf);
    const isUsable = usableFor(aggregate, head, target);
    const cached = this.starts.peek(address.customerId, aggregate.type);
    const from = isUsable(cached)
      ? cached
      : ([this.storedState(address, aggregate)].find(isUsable) ??
        this.stateBefore(address, aggregate, head, target));
    const start: FoldStart = {
      nextRevision: from === undefined ? head.firstRevision : from.revision + 1,
      from,
    };
    return new StreamFold(this.copy, address, aggregate, start, target, trace);
  }

  /** The state before the first event of a truncated stream. */
  private stateBefore(
    address: CustomerAddress,
    aggregate: Aggregate,
    head: StreamHead,
    target: FoldTarget,
  ): FoldedState | undefined {
    const stored = this.storedStateBefore(address, head, target);
    try {
      return stored && inNewestVersion(stored, aggregate);
    } catch (thrown) {
      aggregate.reportFailure?.(thrown, { customerId: address.customerId });
      throw thrown;
    }
  }

  private storedStateBefore(
    address: CustomerAddress,
    head: StreamHead,
    { lastRevision, recordedAtMsMax, occurredByMs }: FoldTarget,
  ): FoldedState | undefined {
    const cut = stateBefore(this.copy, address, head);
    if (cut === undefined) return undefined;
    // The state at the truncation does not say when its events occurred.
    if (occurredByMs !== undefined)
      throw notRetained(
        address.customerId,
        head.aggregateType,
        '`occurredBy` needs all events, but the start',
        cut.revision + 1,
      );
    const isReached = cut.revision <= lastRevision && cut.recordedAtMs <= recordedAtMsMax;
    if (isReached) return cut;
    const what = Number.isFinite(recordedAtMsMax) ? 'the state of that time' : `revision ${lastRevision}`;
    throw notRetained(address.customerId, head.aggregateType, what, cut.revision + 1);
  }

  private storedState(address: CustomerAddress, aggregate: Aggregate): FoldedState | undefined {
    const row = this.copy.storage.getSync(this.copy.keys.foldedState(address, aggregate.type));
    return row === undefined ? undefined : decodeCachedState(row, aggregate.codeFingerprint);
  }

  private finish(
    address: CustomerAddress,
    aggregate: Aggregate,
    fold: StreamFold,
    head: StreamHead,
    asOf: GetRequest['asOf'],
    headNow: StreamHead | undefined,
  ): Found {
    // The requested time is before the first event that is left.
    if (fold.isEmpty) return beforeFirstEvent(head);
    const folded = this.resultOf(fold, address, aggregate);
    if (asOf === undefined) this.remember(address, aggregate, folded, fold.foldedEvents, headNow);
    return { status: 'found', folded };
  }

  /**
   * Returns the fold's state, with the index of the stream's last redaction. A cached state can supply that index,
   * because each redaction deletes the cached state.
   */
  private resultOf(fold: StreamFold, address: CustomerAddress, { type }: Aggregate): FoldedState {
    const { customers } = this.copy;
    if (!customers.published(address, 'peek')?.hasTombstone) return fold.result();
    const index =
      this.starts.peek(address.customerId, type)?.redactedAtIndex ??
      redactedAtIndex(customers.tombstone(address), type);
    return { ...fold.result(), redactedAtIndex: index };
  }

  private remember(
    address: CustomerAddress,
    aggregate: Aggregate,
    folded: FoldedState,
    events: number,
    head: StreamHead | undefined,
  ): void {
    // Appends and removals may have been published while a long fold gave others their turn.
    if (head === undefined || head.firstRevision > folded.revision) return;
    // After a split, the customer's removal would not reach this copy's cache.
    if (!this.copy.keys.has(address.hash)) return;
    const current = head.lastRevision === folded.revision;
    const { revision, stateVersion, recordedAtMs, state } = folded;
    const cached = {
      revision,
      stateVersion,
      recordedAtMs,
      state,
      redactedAtIndex: folded.redactedAtIndex,
      current,
    };
    this.starts.set(address.customerId, aggregate.type, cached);
    if (events >= aggregate.snapshotEvery)
      this.foldedStates?.offer({
        address,
        aggregate,
        folded,
        readAtIndex: this.copy.log.appliedIndex,
      });
  }
}

function targetOf(head: StreamHead, asOf: GetRequest['asOf']): FoldTarget {
  return {
    lastRevision: asOf?.kind === 'revision' ? asOf.revision : head.lastRevision,
    recordedAtMsMax: asOf?.kind === 'time' ? asOf.timeMs : Number.POSITIVE_INFINITY,
    occurredByMs: occurredByOf(asOf),
  };
}

/** Returns a function that says whether a fold can start from a state. */
function usableFor(aggregate: Aggregate, head: StreamHead, target: FoldTarget) {
  return (state: FoldedState | undefined): state is FoldedState =>
    state !== undefined &&
    target.occurredByMs === undefined &&
    state.stateVersion === aggregate.stateVersion &&
    state.revision >= head.firstRevision &&
    state.revision <= target.lastRevision &&
    state.recordedAtMs <= target.recordedAtMsMax;
}

function beforeFirstEvent({ firstRevision }: StreamHead): Found {
  return firstRevision === 0 ? { status: 'not_found' } : { status: 'removed', revision: firstRevision - 1 };
}

function missingCommit(address: CustomerAddress, aggregate: Aggregate, revision: number): RingfoldError {
  return new RingfoldError(
    'STORAGE_DAMAGED',
    `the commit with revision ${revision} of the ${aggregate.type} stream of customer ` +
      `${JSON.stringify(address.customerId)} is missing from the store`,
    { details: { revision } },
  );
}
