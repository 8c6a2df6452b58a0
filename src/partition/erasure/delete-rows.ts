import type { ByteRange, PartitionScope, Row, RowBatch } from '../partition-scope.js';

/** Rows deleted in one batch. */
export const ROWS_PER_BATCH = 1000;

/**
 * Deletes the rows of a range that `isDoomed` picks, a page at a time.
 * @param through wraps each batch, for deletions that must reach another slot too
 */
export async function deleteRows(
  scope: PartitionScope,
  range: ByteRange,
  isDoomed: (row: Row) => boolean,
  through = (batch: RowBatch) => batch,
): Promise<void> {
  for await (const rows of scope.pages(range, ROWS_PER_BATCH)) {
    const doomed: Row[] = [];
    for (const row of rows) {
      if (scope.slice.isOver) await scope.nextSlice();
      if (isDoomed(row)) doomed.push(row);
    }
    if (doomed.length === 0) continue;
    await scope.write((own) => {
      const batch = through(own);
      for (const { key } of doomed) batch.delete(key);
    });
  }
}
