import { decodeCommit } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { metadataOf } from '../../core/model/stored-json.js';
import type { Commit, FoldedState } from '../../core/stream/records.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import type { PartitionStorage } from '../../ports/storage.js';
import { type CustomerAddress, firstRevisionOfCommitKey, type SlotKeys } from '../rows/keys.js';

/** Where a fold ends: at a revision, or before the first event recorded after a time. */
export interface FoldTarget {
  lastRevision: number;
  recordedAtMsMax: number;
}

/** The start of a fold: an earlier state, or the aggregate's initial state if `from` is undefined. */
export interface FoldStart {
  nextRevision: number;
  from: FoldedState | undefined;
}

/**
 * done: the target is reached. more: call again. missing: a commit that should be there is not. unloaded: call
 * `fetchAndAdvance`.
 */
export type FoldProgress = 'done' | 'more' | 'missing' | 'unloaded';

/**
 * Folds the commits of one stream, some at a time. Commits are read by their keys: revisions have no gaps, so each
 * commit gives the key of the next, and a missing one is noticed.
 */
export class StreamFold {
  private readonly storage: PartitionStorage;
  private readonly keys: SlotKeys;
  private readonly address: CustomerAddress;
  private readonly aggregate: Aggregate;
  private readonly target: FoldTarget;
  /** The key of the next commit. One buffer serves all, since each read ends before the key changes. */
  private key: Buffer | undefined;
  /** The parsed state. Undefined until `from` has to be parsed, because most stored states are returned unchanged. */
  private state: unknown;
  private readonly from: FoldedState | undefined;
  private recordedAtMs: number;
  readonly trace: RequestTrace | undefined;
  nextRevision: number;
  foldedEvents = 0;

  constructor(
    source: { storage: PartitionStorage; keys: SlotKeys },
    address: CustomerAddress,
    aggregate: Aggregate,
    start: FoldStart,
    target: FoldTarget,
    trace?: RequestTrace,
  ) {
    this.trace = trace;
    this.storage = source.storage;
    this.keys = source.keys;
    this.address = address;
    this.aggregate = aggregate;
    this.target = target;
    this.nextRevision = start.nextRevision;
    this.from = start.from;
    this.state = start.from === undefined ? aggregate.initial : undefined;
    this.recordedAtMs = start.from?.recordedAtMs ?? 0;
  }

  /** Folds at most `commitsMax` commits. @throws FOLD_FAILED, MODEL_OUTDATED, STORAGE_DAMAGED */
  advance(commitsMax: number): FoldProgress {
    for (let count = 0; count < commitsMax; count++) {
      if (this.nextRevision > this.target.lastRevision) return 'done';
      this.key ??= this.keys.commit(this.address, this.aggregate.type, this.nextRevision);
      this.keys.moveCommit(this.key, this.nextRevision);
      if (this.storage.remote?.isLoaded(this.key) === false) return 'unloaded';
      const row = this.storage.getSync(this.key);
      if (row === undefined) return 'missing';
      if (!this.addIfInTime(row)) return 'done';
    }
    return this.nextRevision > this.target.lastRevision ? 'done' : 'more';
  }

  /** As `advance`, with one scan of a remote store. */
  async fetchAndAdvance(commitsMax: number): Promise<FoldProgress> {
    const { keys, address, aggregate, target } = this;
    const range = keys.commits(address, aggregate.type, this.nextRevision, target.lastRevision + 1);
    const scan = this.storage.scan(range, { limit: commitsMax });
    const rows = await scan.next(commitsMax).finally(() => scan.close());
    if (rows.length === 0) return 'missing';
    for (const { key, value } of rows) {
      if (firstRevisionOfCommitKey(key) !== this.nextRevision) return 'missing';
      if (!this.addIfInTime(value)) return 'done';
    }
    return this.nextRevision > target.lastRevision ? 'done' : 'more';
  }

  private addIfInTime(row: Uint8Array): boolean {
    const commit = decodeCommit(row);
    if (commit.recordedAtMs > this.target.recordedAtMsMax) return false;
    this.trace?.begin('folding');
    try {
      this.add(commit);
    } finally {
      this.trace?.end('folding');
    }
    return true;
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
    this.trace?.begin('folding');
    try {
      const state = encodeState(this.state, this.aggregate.type, this.address.customerId);
      const { stateVersion } = this.aggregate;
      return { revision: this.nextRevision - 1, stateVersion, recordedAtMs: this.recordedAtMs, state };
    } finally {
      this.trace?.end('folding');
    }
  }

  /** Folds the commit that begins at `nextRevision`. @throws FOLD_FAILED, MODEL_OUTDATED */
  add(commit: Commit): void {
    this.recordedAtMs = commit.recordedAtMs;
    for (const event of commit.events) {
      if (this.nextRevision > this.target.lastRevision) return;
      this.state = this.aggregate.fold(this.value(), {
        type: event.type,
        version: event.version,
        data: parseJsonBytes(event.data),
        metadata: metadataOf(event),
        customerId: this.address.customerId,
        revision: this.nextRevision,
        occurredAtMs: event.occurredAtMs,
        isTimeGiven: event.isTimeGiven,
        recordedAtMs: commit.recordedAtMs,
      });
      this.nextRevision++;
      this.foldedEvents++;
    }
  }
}

/** @throws FOLD_FAILED if the state is too large */
export function encodeState(state: unknown, aggregateType: string, customerId: string): Uint8Array {
  let text: string;
  try {
    text = JSON.stringify(state);
  } catch (thrown) {
    // The state is known to be valid JSON, so only its depth or length can make encoding fail.
    throw tooLarge(aggregateType, customerId, `is too large (${(thrown as Error).message})`, thrown);
  }
  const bytes = utf8Bytes(text);
  if (bytes.length <= LIMITS.stateBytesMax) return bytes;
  throw tooLarge(aggregateType, customerId, `has ${bytes.length} bytes, more than ${LIMITS.stateBytesMax}`);
}

function tooLarge(aggregateType: string, customerId: string, what: string, cause?: unknown): RingfoldError {
  const message = `the ${aggregateType} state of customer ${JSON.stringify(customerId)} ${what}; make the model keep less`;
  return new RingfoldError('FOLD_FAILED', message, { cause });
}
