/**
 * Storage with a write-ahead log in front of it (docs/internals/decisions/0040-a-write-ahead-log-of-our-own.md). A
 * commit writes one record. Its rows wait in memory, where reads find them, and reach the store later in large sorted
 * batches. Until `begin`, everything passes through to the store.
 *
 * A row is visible only once its record is durable. A segment of the log is reused only after the store has all of its
 * rows. A failed write stops the storage. The parts are in `logged-storage/`.
 *
 * Three layers stop writes after a failure, because each sees different ones. `WriteGate` sees the writes of a
 * compaction, `CheckedStorage` the batches of any backend, and this class the write-ahead log and its flushes.
 * `GroupCommit` then fails the waiting callers, and resumes when the store is reopened.
 *
 * A small record is synced on the main thread while syncs take under a millisecond and few lookups arrive. That saves a
 * lone caller two switches of threads.
 */

import { assert } from '../lib/assert.js';
import { Semaphore } from '../lib/async/semaphore.js';
import type { BulkLoad } from '../ports/bulk-load.js';
import type { Clock } from '../ports/clock.js';
import type { EntryLog, LoggedEntry } from '../ports/entry-log.js';
import type { LogFiles } from '../ports/log-files.js';
import type { RemoteRows } from '../ports/remote-rows.js';
import type {
  ByteRange,
  ByteRanges,
  CountedBatch,
  Row,
  RowBatch,
  RowScan,
  ScanOptions,
  Storage,
  StorageState,
} from '../ports/storage.js';
import { closedError, openError, writeError } from './checked-storage/storage-errors.js';
import { readFlushMark } from './logged-storage/flush.js';
import { LogBatch } from './logged-storage/log-batch.js';
import { MergedScan } from './logged-storage/merged-scan.js';
import { findLog, type ReplayedLog, readSegments } from './logged-storage/replay.js';
import { NO_ROW, type RowCursor } from './logged-storage/row-table.js';
import { SlowReads, type SlowReadsOptions } from './logged-storage/slow-reads.js';
import { WriteAheadLog, type WriteAheadLogOptions } from './logged-storage/write-ahead-log.js';

/**
 * Size of each of the write-ahead log's two segments, and of each segment's rows in memory. Past this limit, writes
 * wait until the older segment has been flushed to LevelDB.
 * A larger batch gets a segment to itself.
 */
export const SEGMENT_SIZE_BYTES = 16 * 1024 * 1024;

/** The buffer of a batch up to this size serves the next batch too. */
const REUSED_BUFFER_BYTES_MAX = 1024 * 1024;
const FIRST_BUFFER_BYTES = 1024;

export interface LoggedStorageOptions {
  /** Returns 32 random bits. */
  newLogId: () => number;
  /** Default: SEGMENT_SIZE_BYTES. */
  segmentSizeBytes?: number;
  /** Lets a flush yield to other work. */
  clock?: Clock;
  /** For a store on a disk. */
  slowReads?: SlowReadsOptions | undefined;
  /** Called before each write. It throws if a restart would not find the write, which stops the storage. */
  checkFiles?: () => void;
}

export interface OpenedLoggedStorage {
  storage: LoggedStorage;
  /** Set if acknowledged batches are missing from the log. The storage is then closed. */
  suspicion: string | undefined;
}

/** Storage that commits to a write-ahead log, and flushes to its store later. */
export class LoggedStorage implements Storage, EntryLog {
  readonly #store: Storage;
  readonly #logOptions: WriteAheadLogOptions;
  readonly #newLogId: () => number;
  readonly #slowReads: SlowReads | undefined;
  readonly #checkFiles: (() => void) | undefined;
  #log: WriteAheadLog | undefined;
  /** The last write in the queue, for which the next one must wait. It never rejects. */
  #turn: Promise<unknown> | undefined;
  #freeBuffer: Buffer | undefined;
  /** Batches since the open, and how many of them there were at the last erasure. */
  #batchCount = 0;
  #erasedAtCount: number | undefined;
  #failure: unknown;
  #closing: Promise<void> | undefined;

  private constructor(store: Storage, files: LogFiles, options: LoggedStorageOptions, found?: ReplayedLog) {
    this.#store = store;
    // Flushes and bulk loads share the store, which takes one batch at a time.
    const turns = new Semaphore(1);
    this.#logOptions = {
      store: { batch: () => store.batch(), commit: (batch) => turns.run(() => store.commit(batch)) },
      files,
      clock: options.clock,
      segmentSizeBytes: options.segmentSizeBytes ?? SEGMENT_SIZE_BYTES,
    };
    this.#newLogId = options.newLogId;
    this.#checkFiles = options.checkFiles;
    this.#slowReads = options.slowReads && new SlowReads(options.slowReads, (key) => this.#isInMemory(key));
    this.#log = found && new WriteAheadLog(this.#logOptions, found);
  }

  /**
   * Takes over an open store, and replays its log if it has one. If that fails, the store is closed.
   * @throws STORAGE_FULL, STORAGE_DAMAGED, STORAGE_FAILED
   */
  static async open(
    store: Storage,
    files: LogFiles,
    options: LoggedStorageOptions,
  ): Promise<OpenedLoggedStorage> {
    try {
      const found = findLog(await readSegments(files), readFlushMark(store));
      if (typeof found !== 'string')
        return { storage: new LoggedStorage(store, files, options, found), suspicion: undefined };
      const storage = new LoggedStorage(store, files, options);
      await storage.close();
      return { storage, suspicion: found };
    } catch (thrown) {
      await files.close();
      await store.close();
      throw openError(thrown);
    }
  }

  get state(): StorageState {
    if (this.#closing !== undefined) return 'closed';
    return (this.#failure ?? this.#log?.failure) === undefined ? this.#store.state : 'stopped';
  }

  // ---- reads

  get slowRows(): RemoteRows | undefined {
    return this.#slowReads?.areSlow ? this.#slowReads : undefined;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    if (this.#closing !== undefined) throw closedError();
    let table = this.#log?.table;
    let row = table?.find(key) ?? NO_ROW;
    if (row === NO_ROW) {
      table = this.#log?.unflushed;
      row = table?.find(key) ?? NO_ROW;
    }
    if (row === NO_ROW)
      return this.#slowReads === undefined
        ? this.#store.getSync(key)
        : this.#slowReads.read(this.#store, key);
    const value = table!.valueAt(row);
    // Copy the value. A view would keep the whole table in memory for as long as a cache holds the value.
    return value && Buffer.from(value);
  }

  scan(range: ByteRange, options?: ScanOptions): RowScan {
    if (this.#closing !== undefined) throw closedError();
    const reverse = options?.reverse ?? false;
    const cursors = [this.#log?.table, this.#log?.unflushed]
      .map((table) => table?.cursor(range, reverse))
      .filter((cursor): cursor is RowCursor => cursor !== undefined);
    if (cursors.length === 0) return this.#store.scan(range, options);
    return new MergedScan(this.#store.scan(range, { reverse }), cursors, options);
  }

  get scansBegun(): number {
    return this.#store.scansBegun;
  }

  get scansEnded(): number {
    return this.#store.scansEnded;
  }

  get overgrownManifestBytes(): number | undefined {
    return this.#store.overgrownManifestBytes;
  }

  sizeBytes(range: ByteRange): Promise<number> {
    return this.#store.sizeBytes(range);
  }

  // ---- writes

  batch(): CountedBatch {
    if (this.#closing !== undefined) throw closedError();
    if (this.#log === undefined) return this.#store.batch();
    const buffer = this.#freeBuffer ?? Buffer.allocUnsafe(FIRST_BUFFER_BYTES);
    this.#freeBuffer = undefined;
    return new LogBatch(buffer);
  }

  commit(batch: RowBatch): Promise<void> {
    return this.#inTurn(async () => {
      if (!(batch instanceof LogBatch)) {
        assert(this.#batchCount === 0, 'a batch from before the log is committed before any of the log');
        return this.#store.commit(batch);
      }
      await this.#log!.write(batch);
      this.#batchCount++;
      const { buffer } = batch.rows;
      if (buffer.length <= REUSED_BUFFER_BYTES_MAX) this.#freeBuffer = buffer;
    });
  }

  /**
   * Compacts ranges of the store. Unless `skipsLog` is set, it first clears the log of everything that was
   * overwritten, deleted or released before the call.
   */
  async compact(ranges: ByteRanges, skipsLog = false): Promise<void> {
    if (!skipsLog && this.#log !== undefined && this.#erasedAtCount !== this.#batchCount)
      await this.#erase(this.#log);
    if (this.#closing !== undefined) throw closedError();
    try {
      this.#checkWritable();
      await this.#store.compact(ranges);
    } catch (thrown) {
      throw this.#stop(thrown);
    }
  }

  get bulkLoad(): BulkLoad | undefined {
    const log = this.#log;
    return log && { write: (rows) => this.#writePastLog(rows), finish: () => this.#dependOnStore(log) };
  }

  /** Flushes the waiting rows if it can, so that the next start has nothing to replay. */
  close(): Promise<void> {
    this.#closing ??= this.#close(this.#flushAll());
    return this.#closing;
  }

  // ---- entries

  get entryLog(): EntryLog {
    return this;
  }

  get isInUse(): boolean {
    return this.#log !== undefined;
  }

  get lastBatch(): number {
    return this.#log?.durableSequence ?? 0;
  }

  begin(): Promise<void> {
    return this.#inTurn(async () => {
      this.#log ??= await WriteAheadLog.begin(this.#logOptions, this.#newLogId());
    });
  }

  entriesOf(slot: number): readonly LoggedEntry[] {
    return this.#log?.entries.of(slot) ?? [];
  }

  append(batch: RowBatch, slot: number, firstIndex: number, entries: readonly LoggedEntry[]): void {
    assert(batch instanceof LogBatch, 'entries are appended to a batch of the log');
    batch.change({ kind: 'append', slot, firstIndex, entries });
  }

  release(batch: RowBatch, slot: number, index: number): void {
    assert(batch instanceof LogBatch, 'entries are released in a batch of the log');
    batch.change({ kind: 'release', slot, index });
  }

  // ---- private

  #isInMemory(key: Uint8Array): boolean {
    const log = this.#log;
    return [log?.table, log?.unflushed].some((table) => (table?.find(key) ?? NO_ROW) !== NO_ROW);
  }

  async #writePastLog(rows: readonly Row[]): Promise<void> {
    if (this.#closing !== undefined) throw closedError();
    const { store } = this.#logOptions;
    try {
      this.#checkWritable();
      const batch = store.batch();
      for (const { key, value } of rows) batch.put(key, value);
      await store.commit(batch);
    } catch (thrown) {
      throw this.#stop(thrown);
    }
  }

  /**
   * Makes the next open notice if the store has lost a batch that it has now. The loss of its newest batches leaves no
   * gap, and a replay would hide it. So the log moves on until it has overwritten the current generation: it is then
   * valid only with a flush mark that was written after those batches.
   */
  async #dependOnStore(log: WriteAheadLog): Promise<void> {
    const overwriting = (await this.#inTurn(async () => log.generation)) + 2;
    while (log.generation < overwriting) {
      // Commits go on during this wait. A failure is reported by the next step.
      await log.whenSpareIsFree().catch(() => undefined);
      await this.#inTurn(async () => {
        if (log.generation < overwriting) await log.nextGeneration();
      });
    }
  }

  /** Zeroes the spare segment, continues in it, and zeroes the other one once it is flushed. Commits go on meanwhile. */
  async #erase(log: WriteAheadLog): Promise<void> {
    log.erasureCount++;
    try {
      const { generation, batchCount } = await this.#inTurn(async () => {
        log.zeroSpare();
        return { generation: log.generation, batchCount: this.#batchCount };
      });
      await log.whenSpareIsFree();
      await this.#inTurn(async () => {
        if (log.generation === generation) await log.nextGeneration();
      });
      await log.whenSpareIsFree();
      this.#erasedAtCount = batchCount;
    } catch (thrown) {
      throw writeError(thrown);
    } finally {
      log.erasureCount--;
    }
  }

  #flushAll(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#log !== undefined && this.#log.table.rowCount > 0) await this.#log.nextGeneration();
    });
  }

  async #close(flushing: Promise<void>): Promise<void> {
    // The log keeps whatever could not be flushed.
    await flushing.catch(() => undefined);
    await this.#turn;
    await this.#log?.whenSpareIsFree().catch(() => undefined);
    await this.#logOptions.files.close().finally(() => this.#store.close());
  }

  /** Runs a write after all earlier ones. Its failure stops the storage. */
  #inTurn<Result>(write: () => Promise<Result>): Promise<Result> {
    if (this.#closing !== undefined) return Promise.reject(closedError());
    const run = async () => {
      try {
        this.#checkWritable();
        return await write();
      } catch (thrown) {
        throw this.#stop(thrown);
      } finally {
        if (this.#turn === turn) this.#turn = undefined;
      }
    };
    let turn: Promise<unknown> | undefined;
    const result = this.#turn === undefined ? run() : this.#turn.then(run);
    turn = result.catch(() => undefined);
    this.#turn = turn;
    return result;
  }

  /** Stops the storage after a failed write. All later writes fail with the error of the first failure. */
  #stop(thrown: unknown): unknown {
    this.#failure ??= writeError(thrown);
    return this.#failure;
  }

  #checkWritable(): void {
    this.#checkFiles?.();
    const failure = this.#failure ?? this.#log?.failure;
    if (failure !== undefined) throw failure;
  }
}
