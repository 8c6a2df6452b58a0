import { setMaxListeners } from 'node:events';
import { RingfoldError } from '../core/errors.js';
import type { KeyRange } from '../core/key-range.js';
import type { LogEntry } from '../core/stream/log-entry.js';
import type { CustomerRecord } from '../core/stream/records.js';
import { assert } from '../lib/assert.js';
import type { ChunkPool } from '../lib/packed-cache/chunk-pool.js';
import type { BackgroundWrites } from '../ports/background-writes.js';
import type { Cancel, Clock } from '../ports/clock.js';
import type { Digest } from '../ports/digest.js';
import type { LogErasure, PartitionLog } from '../ports/partition-log.js';
import type { RemoteRows } from '../ports/remote-rows.js';
import type { ByteRange, PartitionStorage, RowScan, ScanOptions } from '../ports/storage.js';
import { CountFence } from './erasure/count-fence.js';
import { Journal } from './feed/change-journal.js';
import { Tail } from './feed/commit-tail.js';
import { beingRestored, RestoreStatus } from './restore/restore-status.js';
import type { FilterMemory } from './rows/bloom-filter.js';
import { CheckpointRows } from './rows/checkpoint-rows.js';
import { CustomerRows } from './rows/customer-rows.js';
import { type CustomerAddress, SlotKeys } from './rows/keys.js';
import type { RowReader } from './rows/row-reader.js';
import { movedOn } from './split/moved-customer-error.js';
import type { Outcome } from './write/outcome.js';

/** The reads and writes of single customers that a node's partitions have served, also for its own features. */
export interface ServedCounts {
  reads: number;
  writes: number;
}

interface CopyCache {
  clear(): void;
  close(): void;
}

/** What the copies of all partitions on a node share. */
export interface CopyEnvironment {
  storage: PartitionStorage;
  writes: BackgroundWrites;
  logErasure: LogErasure;
  clock: Clock;
  digest: Digest;
  customerCache: ChunkPool;
  filterMemory: FilterMemory;
  served: ServedCounts;
  tailSizeBytesMax: number;
  feedStepEventsMax?: number;
  /** The last restore that this node knows to be finished. */
  finishedRestoreId: () => string | undefined;
  /** The range of the partition that had this hash when the cluster was founded. */
  foundedRangeAt: (hash: number) => KeyRange;
  /** A row of the partition is damaged, and the copy has stopped serving. */
  onDamage: (partition: number, error: RingfoldError) => void;
}

/**
 * This node's copy of one partition: its rows, its log, and whether it may be used. Synchronous reads and the state
 * machine use it directly. Work that waits gets a `PartitionScope`, which notices when the copy changes under it.
 */
export class PartitionCopy implements RowReader {
  readonly number: number;
  readonly keys: SlotKeys;
  readonly storage: PartitionStorage;
  readonly remote: RemoteRows | undefined;
  readonly writes: BackgroundWrites;
  readonly logErasure: LogErasure;
  readonly clock: Clock;
  readonly feedStepEventsMax: number;
  readonly customers: CustomerRows;
  readonly checkpoints: CheckpointRows;
  readonly restoration: RestoreStatus;
  readonly journal: Journal;
  readonly countFence = new CountFence();
  /** The range that the copy had when it was opened. */
  openedRange: KeyRange;
  /** Requests that the copy has served. */
  operations = 0;
  /** The last redaction that this copy has published. What was read before it must not be cached. */
  lastRedactionIndex = 0;
  /** The newest commits that readers may see. */
  tail: Tail;
  private readonly environment: CopyEnvironment;
  private readonly entryListeners = new Set<() => void>();
  private readonly stateListeners = new Set<() => void>();
  private readonly caches: CopyCache[] = [];
  private lifetime = newLifetime();
  private attachedLog: PartitionLog<LogEntry, Outcome> | undefined;
  private stopFollowingLog: Cancel | undefined;
  private retired: RingfoldError | undefined;
  private damage: RingfoldError | undefined;

  constructor(number: number, range: KeyRange, slot: number, environment: CopyEnvironment) {
    const { storage, digest, customerCache, finishedRestoreId, clock, tailSizeBytesMax } = environment;
    this.number = number;
    this.keys = new SlotKeys(slot);
    this.keys.range = range;
    this.openedRange = range;
    this.storage = storage;
    this.remote = storage.remote;
    this.writes = environment.writes;
    this.logErasure = environment.logErasure;
    this.clock = clock;
    this.feedStepEventsMax = environment.feedStepEventsMax ?? Number.POSITIVE_INFINITY;
    this.customers = new CustomerRows(storage, this.keys, digest, customerCache);
    this.addCache(this.customers.cache);
    this.checkpoints = new CheckpointRows(storage, this.keys, environment.filterMemory);
    this.restoration = new RestoreStatus({ storage, keys: this.keys, finishedRestoreId });
    this.tail = new Tail(tailSizeBytesMax, 0, latestDateOfNow(clock));
    this.journal = new Journal(this);
    this.environment = environment;
  }

  get log(): PartitionLog<LogEntry, Outcome> {
    assert(this.attachedLog !== undefined, 'a partition has a log before it is used');
    return this.attachedLog;
  }

  /** The range of the founded partition that this one is, or was split off from. */
  get ancestorRange(): KeyRange {
    return this.environment.foundedRangeAt(this.keys.range.start);
  }

  countRead(): void {
    this.operations++;
    this.environment.served.reads++;
  }

  countWrites(count: number): void {
    this.environment.served.writes += count;
  }

  /** Whether the copy is intact and its log takes entries. */
  get isActive(): boolean {
    const log = this.attachedLog;
    return log !== undefined && log.stopped === undefined && !this.lifetime.signal.aborted;
  }

  /** Another copy has taken this one's place. */
  get isRetired(): boolean {
    return this.retired !== undefined;
  }

  /** Why the copy is not served, if it is damaged. */
  get quarantine(): RingfoldError | undefined {
    return this.damage;
  }

  /**
   * Aborted when what was read of the copy may no longer hold. After a split or a step of a restore there is a new
   * signal. After damage or retirement there is none.
   */
  get signal(): AbortSignal {
    return this.lifetime.signal;
  }

  /** @throws STORAGE_DAMAGED, UNAVAILABLE when this copy must not be read */
  checkServing(): void {
    this.checkIntact();
    if (this.restoration.isClosed) throw beingRestored();
  }

  /** As `checkServing`, but a partition that a restore has closed passes. */
  checkIntact(): void {
    if (this.retired !== undefined) throw this.retired;
    if (this.damage !== undefined) throw this.damage;
  }

  attach(log: PartitionLog<LogEntry, Outcome>): void {
    this.attachedLog = log;
    this.stopFollowingLog = log.follow(() => notify(this.stateListeners));
    notify(this.stateListeners);
  }

  /** Has the cache emptied when customers leave this copy, because their removals no longer reach it. */
  addCache(cache: CopyCache): void {
    this.caches.push(cache);
  }

  /** Gives up the hashes outside `range`, after a split. */
  narrow(range: KeyRange): void {
    this.keys.range = range;
    for (const cache of this.caches) cache.clear();
    this.endScopes(movedOn());
  }

  /** Ends all scopes. New ones can be opened at once, and jobs begin again. */
  endScopes(reason: RingfoldError): void {
    const ended = this.lifetime;
    if (ended.signal.aborted) return;
    this.lifetime = newLifetime();
    ended.abort(reason);
    notify(this.stateListeners);
  }

  /** Another copy has taken this one's place, so its rows may be cleared at any time. */
  retire(reason: RingfoldError): void {
    this.retired = reason;
    this.stopFollowingLog?.();
    this.end(reason);
    this.wakeFeeds();
  }

  quarantineFor(reason: string): void {
    const remedy =
      this.remote === undefined
        ? 'Stop the node and run `ringfold recover` to see what is lost'
        : 'Restore the database, or a backup into a new schema, and start the node again';
    this.damage ??= new RingfoldError(
      'STORAGE_DAMAGED',
      `partition ${this.number} is damaged and not served: ${reason}. ${remedy}`,
      { details: { partition: this.number } },
    );
    this.end(this.damage);
  }

  /** Quarantines the copy if a read has failed because of damage. Returns the error for the caller. */
  report(thrown: unknown): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (error.code === 'STORAGE_DAMAGED' && this.damage === undefined) {
      this.quarantineFor(error.message);
      this.environment.onDamage(this.number, error);
    }
    return error;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.storage.getSync(key);
  }

  customer(address: CustomerAddress): CustomerRecord | undefined {
    return this.customers.published(address);
  }

  scan(range: ByteRange, options?: ScanOptions): RowScan {
    return this.storage.scan(range, options);
  }

  /**
   * The index up to which the partition was committed at some moment after the call. All of that is readable here.
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  async readIndex(): Promise<number> {
    this.checkServing();
    await this.log.readBarrier();
    return this.log.appliedIndex;
  }

  /** Runs a synchronous read, and quarantines the copy if it meets damage. */
  guard<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (thrown) {
      throw this.report(thrown);
    }
  }

  /** Begins a new, empty tail. Feeds find the commits up to `index` in the store. */
  restartTail(index: number): void {
    this.tail = new Tail(this.environment.tailSizeBytesMax, index, latestDateOfNow(this.clock));
  }

  /** Calls `listener` after each batch that feeds must see, and when the copy ends. */
  followEntries(listener: () => void): Cancel {
    this.entryListeners.add(listener);
    return () => this.entryListeners.delete(listener);
  }

  wakeFeeds(): void {
    notify(this.entryListeners);
  }

  /** Calls `listener` when `signal`, `isActive` or the log's tenure may have changed. */
  followState(listener: () => void): Cancel {
    this.stateListeners.add(listener);
    return () => this.stateListeners.delete(listener);
  }

  private end(reason: RingfoldError): void {
    for (const cache of this.caches) cache.close();
    this.lifetime.abort(reason);
    notify(this.stateListeners);
  }
}

function newLifetime(): AbortController {
  const lifetime = new AbortController();
  // Turn off Node's warning of a listener leak, because every waiting request listens to this signal.
  setMaxListeners(0, lifetime.signal);
  return lifetime;
}

function notify(listeners: ReadonlySet<() => void>): void {
  for (const listener of listeners) listener();
}

/** Returns a function that dates the present moment. If the clock is later corrected forwards, the date moves with it. */
function latestDateOfNow(clock: Clock): () => number {
  const [nowMs, monotonicMs] = [clock.nowMs(), clock.monotonicMs()];
  return () => Math.max(nowMs, Math.floor(clock.nowMs() - (clock.monotonicMs() - monotonicMs)));
}
