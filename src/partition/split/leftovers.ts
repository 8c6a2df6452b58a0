import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { ByteRange, Storage } from '../../ports/storage.js';
import { FileClearing } from '../erasure/file-clearing.js';
import { hashOfExpiry, type SlotKeys } from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import { DERIVED_ROW_KINDS, HASHED_KINDS } from '../rows/row-kinds.js';

export interface LeftoversSource {
  storage: Storage;
  keys: SlotKeys;
}

/** Rows deleted in one batch. */
const ROWS_PER_BATCH = 1000;

/** Clears the rows of customers that have left a partition with a split, from the files too. */
export class Leftovers {
  private readonly source: LeftoversSource;
  private readonly writes: BackgroundWrites;
  private readonly wasSplit: () => boolean;
  private files: FileClearing | undefined;
  private notes = 0;
  private hasMore = true;
  private hasForgotten = false;

  constructor(source: LeftoversSource, writes: BackgroundWrites, wasSplit: () => boolean) {
    this.source = source;
    this.writes = writes;
    this.wasSplit = wasSplit;
  }

  /** There may be something to clear. */
  get isDue(): boolean {
    return this.isUrgent || this.hasForgotten;
  }

  /** It should not wait for the next regular round of erasure. */
  get isUrgent(): boolean {
    return this.hasMore && this.wasSplit();
  }

  /**
   * Customers who have left were deleted from an index or projection. Their keys are still in the log and in files, which
   * a removal in their new partition would not clear. This happens many times in a row, so it waits for a regular round.
   */
  markForgotten(): void {
    this.hasForgotten = true;
  }

  /** There is something new: what was cleared before does not count. */
  note(): void {
    this.hasMore = true;
    this.files = undefined;
    this.notes++;
  }

  /**
   * As far as that is possible now: `isDue` says whether something is left.
   * @param dropLog the entries up to now leave the log, which has what was theirs as well; false when they could not
   */
  async clear(isStopped: () => boolean, dropLog: () => Promise<boolean>): Promise<void> {
    if (this.hasForgotten && !this.hasMore) {
      this.hasForgotten = false;
      this.note();
    }
    const { notes } = this;
    const files = this.files ?? (await this.deleted(isStopped, dropLog));
    const isDone = files !== undefined && (await files.goOn(isStopped));
    if (notes !== this.notes) return;
    this.files = isDone ? undefined : files;
    this.hasMore = !isDone;
  }

  /** Undefined: it was stopped, or the log has to wait. */
  private async deleted(
    isStopped: () => boolean,
    dropLog: () => Promise<boolean>,
  ): Promise<FileClearing | undefined> {
    const { keys, storage } = this.source;
    if (!(await dropLog())) return undefined;
    const ranges = HASHED_KINDS.flatMap((kind) => outside(keys).map((range) => keys.ofHashes(kind, range)));
    for (const range of ranges) await this.deleteRows(range, () => true, isStopped);
    const expiries = keys.all('expiry');
    await this.deleteRows(expiries, (key) => !keys.has(hashOfExpiry(key)), isStopped);
    if (isStopped()) return undefined;
    const derived = DERIVED_ROW_KINDS.map((kind) => keys.all(kind));
    return new FileClearing(storage, [keys.all('entry'), ...ranges, expiries, ...derived]);
  }

  private async deleteRows(
    range: ByteRange,
    isLeft: (key: Uint8Array) => boolean,
    isStopped: () => boolean,
  ): Promise<void> {
    const rows = new RowCursor(this.source.storage, range);
    let doomed: Uint8Array[] = [];
    const deleteThem = async () => {
      const keys = doomed;
      doomed = [];
      if (keys.length === 0) return;
      await this.writes.write((batch) => {
        for (const key of keys) batch.delete(key);
      });
    };
    for (let row = await rows.next(); row !== undefined && !isStopped(); row = await rows.next()) {
      if (isLeft(row.key)) doomed.push(row.key);
      if (doomed.length === ROWS_PER_BATCH) await deleteThem();
    }
    await deleteThem();
  }
}

/** Hashes that the partition does not have. */
function outside({ range: { start, end } }: SlotKeys) {
  return [
    { start: 0, end: start },
    { start: end, end: HASH_SPACE_SIZE },
  ].filter((range) => range.end > range.start);
}
