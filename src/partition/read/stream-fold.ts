import { decodeCommit } from '../../codec/rows.js';
import { countedMs } from '../../core/event-time.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { encodeState } from '../../core/model/encode-state.js';
import { metadataOf } from '../../core/model/stored-json.js';
import type { Commit, FoldedState } from '../../core/stream/records.js';
import { type RequestTrace, TracedFold } from '../../lib/async/request-trace.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { PartitionStorage, Row } from '../../ports/storage.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { type CustomerAddress, firstRevisionOfCommitKey, type SlotKeys } from '../rows/keys.js';

/** Commits that are read from a remote store at a time. */
const FETCHED_COMMITS_MAX = 128;
/** Commits are read ahead until they have this many events, because each batch of an author's folds has a fixed cost. */
const BATCH_EVENTS = 32;

/** Where a fold ends: at a revision, or before the first event recorded after a time. */
export interface FoldTarget {
  lastRevision: number;
  recordedAtMsMax: number;
  /** Skips the events that occurred later. Such a fold must begin with the stream's first event. */
  occurredByMs?: number | undefined;
}

/** The start of a fold: an earlier state, or the aggregate's initial state if `from` is undefined. */
export interface FoldStart {
  nextRevision: number;
  from: FoldedState | undefined;
}

/**
 * done: the target is reached. more: call again in the next time slice. missing: a commit that should be there is not. unloaded: call
 * `fetch`.
 */
export type FoldProgress = 'done' | 'more' | 'missing' | 'unloaded';

/**
 * Folds the commits of one stream, some at a time. Commits are read by their keys: revisions have no gaps, so each
 * commit gives the key of the next, and a missing one is noticed.
 *
 * On LevelDB, each read is synchronous and fetches one row. An iterator or `getMany` is slower than ten such reads.
 * Uncompressed tables would save a fifth of a lookup, but double the disk space.
 */
export class StreamFold {
  private readonly storage: PartitionStorage;
  private readonly keys: SlotKeys;
  readonly address: CustomerAddress;
  readonly aggregate: Aggregate;
  target: FoldTarget;
  /** The key of the next commit. One buffer serves all, since each read ends before the key changes. */
  private key: Buffer | undefined;
  /** The parsed state. Undefined until `from` has to be parsed, because most stored states are returned unchanged. */
  private state: unknown;
  private readonly from: FoldedState | undefined;
  /** The last event in the state. */
  #revision: number;
  private recordedAtMs: number;
  private trace: RequestTrace | undefined;
  #traced: TracedFold;
  readonly slice: TimeSlice;
  nextRevision: number;
  foldedEvents = 0;
  /** The commits that were read last, the position of the one that is being folded, and how many of its events are done. */
  #commits: readonly Commit[] = [];
  #commitAt = 0;
  #doneCount = 0;
  /** The next commits from a remote store, the last one first. */
  #fetched: Row[] = [];

  constructor(
    source: { number: number; storage: PartitionStorage; keys: SlotKeys; clock: Clock },
    address: CustomerAddress,
    aggregate: Aggregate,
    start: FoldStart,
    target: FoldTarget,
    trace?: RequestTrace,
  ) {
    this.trace = trace;
    this.#traced = new TracedFold(aggregate.type, source.number);
    this.slice = new TimeSlice(source.clock, 'fold');
    this.storage = source.storage;
    this.keys = source.keys;
    this.address = address;
    this.aggregate = aggregate;
    this.target = target;
    this.nextRevision = start.nextRevision;
    this.#revision = start.nextRevision - 1;
    this.from = start.from;
    this.state = start.from === undefined ? aggregate.initial : undefined;
    this.recordedAtMs = start.from?.recordedAtMs ?? 0;
  }

  /** Folds until the time slice is over. @throws FOLD_FAILED, MODEL_OUTDATED, STORAGE_DAMAGED */
  advance(): FoldProgress {
    while (this.nextRevision <= this.target.lastRevision) {
      const obstacle = this.#commitAt === this.#commits.length ? this.#readCommits() : undefined;
      if (obstacle !== undefined) return obstacle;
      if (!this.#foldTraced()) return 'more';
    }
    return 'done';
  }

  /** Reads at least one commit, or returns the reason why there is none. */
  #readCommits(): FoldProgress | undefined {
    const { lastRevision, recordedAtMsMax } = this.target;
    const aheadCount = this.aggregate.batch === undefined ? 1 : BATCH_EVENTS;
    const endRevision = Math.min(lastRevision + 1, this.nextRevision + aheadCount);
    const commits: Commit[] = [];
    this.#commits = commits;
    this.#commitAt = 0;
    for (let revision = this.nextRevision; revision < endRevision;) {
      const row = this.#rowAt(revision);
      if (typeof row === 'string') return commits.length === 0 ? row : undefined;
      const commit = decodeCommit(row);
      if (commit.recordedAtMs > recordedAtMsMax) return commits.length === 0 ? 'done' : undefined;
      this.#fetched.pop();
      commits.push(commit);
      revision += commit.events.length;
    }
    return undefined;
  }

  /** Moves the target. The further work counts for the request with this trace. */
  continueTo(lastRevision: number, trace: RequestTrace | undefined): void {
    if (lastRevision !== this.target.lastRevision) this.target = { ...this.target, lastRevision };
    if (trace === this.trace) return;
    this.trace = trace;
    this.#traced = new TracedFold(this.aggregate.type, this.#traced.partition);
  }

  /** The last revision of the commit that is being folded, or was folded last. */
  get commitEndRevision(): number {
    return this.nextRevision - 1 + (this.#commits[this.#commitAt]?.events.length ?? 0) - this.#doneCount;
  }

  /** Reads the next commits with one scan of a remote store. */
  async fetch(): Promise<FoldProgress> {
    const { keys, address, aggregate, target } = this;
    const range = keys.commits(address, aggregate.type, this.nextRevision, target.lastRevision + 1);
    const scan = this.storage.scan(range, { limit: FETCHED_COMMITS_MAX });
    this.#fetched = (await scan.next(FETCHED_COMMITS_MAX).finally(() => scan.close())).reverse();
    return this.#fetched.length === 0 ? 'missing' : 'more';
  }

  #rowAt(revision: number): Uint8Array | 'missing' | 'unloaded' {
    const fetched = this.#fetched.at(-1);
    if (fetched !== undefined)
      return firstRevisionOfCommitKey(fetched.key) === revision ? fetched.value : 'missing';
    this.key ??= this.keys.commit(this.address, this.aggregate.type, revision);
    this.keys.moveCommit(this.key, revision);
    if (this.storage.remote?.isLoaded(this.key) === false) return 'unloaded';
    return this.storage.getSync(this.key) ?? 'missing';
  }

  /** Whether the fold had no earlier state, and has folded no event. */
  get isEmpty(): boolean {
    return this.from === undefined && this.foldedEvents === 0;
  }

  /** The state so far. It must not be changed. */
  value(): unknown {
    if (this.state === undefined && this.from !== undefined) this.state = parseJsonBytes(this.from.state);
    return this.state;
  }

  /** The state so far, encoded. */
  result(): FoldedState {
    if (this.foldedEvents === 0 && this.from !== undefined) return this.from;
    this.trace?.beginFold(this.#traced);
    try {
      const state = encodeState(this.state, this.aggregate.type, this.address.customerId);
      const { stateVersion } = this.aggregate;
      return { revision: this.#revision, stateVersion, recordedAtMs: this.recordedAtMs, state };
    } catch (thrown) {
      this.#reportFailure(thrown);
      throw thrown;
    } finally {
      this.trace?.endFold(this.#traced, 0);
    }
  }

  /**
   * Folds the commit that begins at `nextRevision`. Returns false if the time slice is over: call it again with that commit.
   * @throws FOLD_FAILED, MODEL_OUTDATED
   */
  add(commit: Commit): boolean {
    if (this.#commitAt === this.#commits.length) {
      this.#commits = [commit];
      this.#commitAt = 0;
    }
    return this.#foldBatch();
  }

  #foldTraced(): boolean {
    const foldedBefore = this.foldedEvents;
    this.trace?.beginFold(this.#traced);
    try {
      return this.#foldBatch();
    } finally {
      this.trace?.endFold(this.#traced, this.foldedEvents - foldedBefore);
    }
  }

  /** A batch can be stopped anywhere and run again, so each run begins from the same position. */
  #foldBatch(): boolean {
    try {
      if (this.aggregate.batch === undefined) return this.#foldCommits();
      const { state, nextRevision, foldedEvents } = this;
      const commitAt = this.#commitAt;
      const doneCount = this.#doneCount;
      return this.aggregate.batch(() => {
        this.state = state;
        this.nextRevision = nextRevision;
        this.foldedEvents = foldedEvents;
        this.#commitAt = commitAt;
        this.#doneCount = doneCount;
        return this.#foldCommits();
      });
    } catch (thrown) {
      this.#reportFailure(thrown);
      throw thrown;
    }
  }

  /** Returns false if the time slice is over. */
  #foldCommits(): boolean {
    while (this.#commitAt < this.#commits.length) {
      const { events, recordedAtMs } = this.#commits[this.#commitAt]!;
      while (this.#doneCount < events.length) {
        const event = events[this.#doneCount++]!;
        const { occurredByMs } = this.target;
        if (occurredByMs === undefined || countedMs(event.occurredAtMs, recordedAtMs) <= occurredByMs)
          this.#foldEvent(event, recordedAtMs);
        this.nextRevision++;
        if (this.nextRevision > this.target.lastRevision) return true;
        if (this.slice.isOver) return false;
      }
      this.#commitAt++;
      this.#doneCount = 0;
    }
    return true;
  }

  #reportFailure(thrown: unknown): void {
    // A right fold may fail if it does not get every event.
    if (this.target.occurredByMs !== undefined) return;
    this.aggregate.reportFailure?.(thrown, { customerId: this.address.customerId });
  }

  #foldEvent(event: Commit['events'][number], recordedAtMs: number): void {
    this.state = this.aggregate.fold(this.value(), {
      type: event.type,
      version: event.version,
      data: parseJsonBytes(event.data),
      metadata: metadataOf(event),
      customerId: this.address.customerId,
      revision: this.nextRevision,
      occurredAtMs: event.occurredAtMs,
      isTimeGiven: event.isTimeGiven,
      recordedAtMs,
    });
    this.#revision = this.nextRevision;
    this.recordedAtMs = recordedAtMs;
    this.foldedEvents++;
  }
}
