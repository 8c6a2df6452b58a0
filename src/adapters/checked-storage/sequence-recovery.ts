import type { KeyValueStore, WriteBatch } from '../../ports/key-value-store.js';
import { CheckedRowScan } from './checked-scan.js';
import { parseSequenceRow, SEQUENCE_RANGE } from './sequence-rows.js';

const ROWS_PER_PAGE = 10_000;

/**
 * Counts the missing batches between the oldest that should still have a row and the newest that has one. Batches
 * missing after the newest leave no trace.
 */
export async function countMissingBatches(store: KeyValueStore): Promise<number> {
  const found: number[] = [];
  let newest = { sequence: 0, oldestSequence: 1 };
  const scan = new CheckedRowScan(store.scan(SEQUENCE_RANGE));
  try {
    for (;;) {
      const page = await scan.next(ROWS_PER_PAGE);
      if (page.length === 0) break;
      for (const { key, value, damaged } of page) {
        const row = damaged ? undefined : parseSequenceRow(key, value);
        if (row === undefined) continue;
        found.push(row.sequence);
        newest = row;
      }
    }
  } finally {
    await scan.close();
  }
  // Older rows may have returned because their deletion was lost. They do not matter.
  const expected = newest.sequence - newest.oldestSequence + 1;
  return Math.max(0, expected - found.filter((sequence) => sequence >= newest.oldestSequence).length);
}

/** Deletes every row of the batch sequence, including damaged ones. Returns the highest intact number, or 0. */
export async function deleteSequenceRows(store: KeyValueStore, batch: WriteBatch): Promise<number> {
  let lastSequence = 0;
  const scan = new CheckedRowScan(store.scan(SEQUENCE_RANGE));
  try {
    for (;;) {
      const page = await scan.next(ROWS_PER_PAGE);
      if (page.length === 0) return lastSequence;
      for (const { key, value, damaged } of page) {
        batch.delete(key);
        const row = damaged ? undefined : parseSequenceRow(key, value);
        lastSequence = row?.sequence ?? lastSequence;
      }
    }
  } finally {
    await scan.close();
  }
}
