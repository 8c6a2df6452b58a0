import type { WriteBatch } from '../../ports/key-value-store.js';
import { CHECKSUM_SIZE_BYTES, sealValue } from './row-checksum.js';
import { type SequenceRow, sequenceKey, sequenceValue } from './sequence-rows.js';

/** The most old rows that one batch deletes. It keeps batches short, and is above one so that a backlog shrinks. */
export const PRUNED_PER_BATCH_MAX = 64;

const SEQUENCE_ROW_SIZE_BYTES = 14 + 16 + CHECKSUM_SIZE_BYTES;

/**
 * Gives every batch a numbered row. LevelDB silently drops damaged records of its write-ahead files, and the gap then
 * shows at the next open. A row is deleted once `marginSizeBytes` were written after it. By then its batch is in
 * tables, where damage cannot look like absence.
 */
export class BatchSequence {
  readonly #marginSizeBytes: number;
  /** `writtenSizeBytes` at each kept row, starting with `#oldest`. */
  readonly #writtenAsOf: number[];
  #oldest: number;
  #next: number;
  #writtenSizeBytes: number;
  /** How many of the first entries of `#writtenAsOf` are pruned already. */
  #prunedEntries = 0;

  /**
   * `kept` are the rows in the store, in order and without a gap. If there are none, numbers begin at `firstSequence`.
   */
  constructor(marginSizeBytes: number, kept: readonly SequenceRow[], firstSequence = 1) {
    this.#marginSizeBytes = marginSizeBytes;
    this.#writtenAsOf = kept.map((row) => row.writtenSizeBytes);
    this.#oldest = kept[0]?.sequence ?? firstSequence;
    this.#next = this.#oldest + kept.length;
    this.#writtenSizeBytes = this.#writtenAsOf.at(-1) ?? 0;
  }

  /** The number of sequence rows in the store. */
  get keptRows(): number {
    return this.#next - this.#oldest;
  }

  /** Adds this batch's row and deletes outdated rows. The batch must be the next one written. */
  stamp(batch: WriteBatch): void {
    this.#pruneInto(batch);
    this.#writtenSizeBytes += batch.sizeBytes + SEQUENCE_ROW_SIZE_BYTES;
    const key = sequenceKey(this.#next);
    const value = sequenceValue({
      sequence: this.#next,
      writtenSizeBytes: this.#writtenSizeBytes,
      oldestSequence: this.#oldest,
    });
    batch.put(key, sealValue(key, value));
    this.#writtenAsOf.push(this.#writtenSizeBytes);
    this.#next += 1;
  }

  #pruneInto(batch: WriteBatch): void {
    for (let pruned = 0; pruned < PRUNED_PER_BATCH_MAX && this.#mayPruneOldest(); pruned++) {
      batch.delete(sequenceKey(this.#oldest));
      this.#oldest += 1;
      this.#prunedEntries += 1;
    }
    this.#dropPrunedEntries();
  }

  #mayPruneOldest(): boolean {
    const writtenAsOf = this.#writtenAsOf[this.#prunedEntries];
    return writtenAsOf !== undefined && this.#writtenSizeBytes - writtenAsOf > this.#marginSizeBytes;
  }

  /**
   * Removes the pruned entries from `#writtenAsOf`. It waits until there are many, because each removal copies the
   * array.
   */
  #dropPrunedEntries(): void {
    if (this.#prunedEntries < 1024 || this.#prunedEntries < this.#writtenAsOf.length / 2) return;
    this.#writtenAsOf.splice(0, this.#prunedEntries);
    this.#prunedEntries = 0;
  }
}
