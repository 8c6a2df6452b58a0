import type { Clock } from '../../ports/clock.js';
import type { LogFiles } from '../../ports/log-files.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { type FlushTarget, flush } from './flush.js';
import { LogBatch } from './log-batch.js';
import { HEADER_BYTES } from './log-record.js';
import { type ReplayedLog, segmentOf } from './replay.js';
import { RowTable } from './row-table.js';
import { UnreleasedEntries } from './unreleased-entries.js';

/**
 * A generation also ends after this many rows, because a table takes 36 bytes for each row and doubles when it is full.
 * Deletions are so small that the tables of full segments would take over 100 MiB.
 */
export const ROWS_MAX = 2 ** 17;

export interface WriteAheadLogOptions {
  store: FlushTarget;
  files: LogFiles;
  segmentSizeBytes: number;
  clock: Clock | undefined;
}

/**
 * Writes batches to one of two segments, and holds their rows until the store has them.
 *
 * One use of a segment is a generation. When the segment is full, the next generation begins in the other one with a
 * copy of all unreleased entries, and the rows of the old generation are flushed in the background. If the store falls a
 * whole generation behind, writes wait for it.
 *
 * The caller makes one call at a time, and none after a failure.
 */
export class WriteAheadLog {
  readonly entries: UnreleasedEntries;
  /** The rows of this generation. */
  table: RowTable;
  /** The rows of the generation before, until they are flushed. */
  unflushed: RowTable | undefined;
  generation: number;
  /** The sequence number of the last batch on the disk. */
  durableSequence: number;
  /** While this is above 0, each segment is zeroed as soon as it is flushed. */
  erasureCount = 0;
  /** The failure of background work. */
  failure: unknown;
  readonly #options: WriteAheadLogOptions;
  readonly #logId: number;
  readonly #usedSizeBytes: [number, number];
  #nextSequence: number;
  #position: number;
  /** Where the generation's first batch begins. Carried entries do not count towards a segment's size. */
  #start = 0;
  /** Resolves when the other segment may be overwritten, or `failure` is set. */
  #spare: Promise<void> = Promise.resolve();
  /** An emptied table for the next generation. Allocating one each time would cause full garbage collections. */
  #spareTable: RowTable | undefined;

  constructor(options: WriteAheadLogOptions, replayed: ReplayedLog) {
    this.#options = options;
    this.#logId = replayed.logId;
    this.#usedSizeBytes = replayed.usedSizeBytes;
    this.#nextSequence = replayed.nextSequence;
    this.durableSequence = replayed.nextSequence - 1;
    this.#position = replayed.position;
    this.entries = replayed.entries;
    this.table = replayed.table;
    this.unflushed = replayed.unflushed;
    this.generation = replayed.generation;
    if (this.unflushed !== undefined) this.#prepareSpare();
  }

  /** Starts a log for a store that has none. The store's mark makes it valid. */
  static async begin(options: WriteAheadLogOptions, logId: number): Promise<WriteAheadLog> {
    const log = new WriteAheadLog(options, {
      logId,
      generation: 0,
      nextSequence: 1,
      position: 0,
      usedSizeBytes: [0, 0],
      table: new RowTable(),
      unflushed: undefined,
      entries: new UnreleasedEntries(),
    });
    await log.nextGeneration();
    await log.whenSpareIsFree();
    return log;
  }

  /** Resolves when the batch is durable. Its rows are visible from then on. */
  async write(batch: LogBatch): Promise<void> {
    const end = this.#position - this.#start + HEADER_BYTES + batch.sizeBytes;
    const isFull = end > this.#options.segmentSizeBytes || this.table.rowCount + batch.rowCount > ROWS_MAX;
    if (isFull && this.#position > this.#start) await this.nextGeneration();
    this.#position = await this.#writeRecord(batch, this.generation, this.#position);
    this.durableSequence = this.#nextSequence - 1;
    this.table.add(batch.rows.bytes);
    for (const change of batch.changes) this.entries.apply(change);
  }

  /** Continues in the other segment, and starts to flush the rows of this one. */
  async nextGeneration(): Promise<void> {
    await this.whenSpareIsFree();
    // All entries share one record, because a later append replaces every entry after its first.
    const carried = new LogBatch(Buffer.allocUnsafe(HEADER_BYTES));
    for (const change of this.entries.carryOver()) carried.change(change);
    this.#position = await this.#writeRecord(carried, this.generation + 1, 0);
    this.#start = this.#position;
    this.generation++;
    this.unflushed = this.table;
    this.table = this.#spareTable ?? new RowTable(this.unflushed);
    this.#spareTable = undefined;
    this.#prepareSpare();
  }

  /** Starts to zero the other segment. `erasureCount` must be above 0. */
  zeroSpare(): void {
    this.#prepareSpare();
  }

  /**
   * Waits until the other segment may be overwritten. It may overlap other calls.
   * @throws the failure of a flush, or of zeroing
   */
  async whenSpareIsFree(): Promise<void> {
    await this.#spare;
    if (this.failure !== undefined) throw this.failure;
  }

  /** Writes the batch as one record, and returns the position after it. */
  async #writeRecord(batch: LogBatch, generation: number, position: number): Promise<number> {
    const record = batch.seal({ logId: this.#logId, generation, sequence: this.#nextSequence++ });
    const segment = segmentOf(generation);
    const end = position + record.length;
    this.#usedSizeBytes[segment] = Math.max(this.#usedSizeBytes[segment], end);
    await this.#options.files.write(segment, position, record, batch.mustNotBlock);
    return end;
  }

  #prepareSpare(): void {
    const generation = this.generation - 1;
    this.#spare = this.#spare
      .then(() => (this.failure === undefined ? this.#retire(generation) : undefined))
      .catch((thrown) => {
        this.failure = thrown;
      });
  }

  async #retire(generation: number): Promise<void> {
    const { store, files, clock } = this.#options;
    const { unflushed } = this;
    // The flush is no background work, because writes wait if it falls behind.
    const slice = clock && new TimeSlice(clock, 'flush');
    if (unflushed !== undefined) await flush(unflushed, store, { logId: this.#logId, generation }, slice);
    this.unflushed = undefined;
    if (unflushed?.recycle()) this.#spareTable = unflushed;
    const segment = segmentOf(generation);
    if (this.erasureCount === 0 || this.#usedSizeBytes[segment] === 0) return;
    await files.zero(segment, this.#usedSizeBytes[segment]);
    this.#usedSizeBytes[segment] = 0;
  }
}
