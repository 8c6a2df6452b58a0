import { asBuffer } from '../../lib/binary/bytes.js';
import type { Storage } from '../../ports/storage.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import type { RowTable } from './row-table.js';

/** The key of the `FlushMark` row: format version, kind and slot 0, as in `partition/rows/keys.ts`. */
export const FLUSH_MARK_KEY = Uint8Array.of(0x01, 0x06, 0, 0, 0, 0);

/** A flush uses batches of limited size, so that one is filled while the one before is written. */
const BATCH_ROWS_MAX = 2048;
const BATCH_SIZE_BYTES_MAX = 1024 * 1024;

export type FlushTarget = Pick<Storage, 'batch' | 'commit'>;

/** The row that ties a store to its write-ahead log. */
export interface FlushMark {
  readonly logId: number;
  /** The store has all rows of the generations up to this one. */
  readonly generation: number;
}

/** Returns undefined for a store without a log. @throws as `getSync` */
export function readFlushMark(store: Storage): FlushMark | undefined {
  const row = store.getSync(FLUSH_MARK_KEY);
  return row && decodeFlushMark(row);
}

export function decodeFlushMark(row: Uint8Array): FlushMark {
  return { logId: asBuffer(row).readUInt32BE(0), generation: asBuffer(row).readUInt32BE(4) };
}

/**
 * Writes a table's rows to the store in sorted runs, which makes LevelDB's inserts cheap. The mark comes last. If a
 * crash comes first, the log still has all rows, and writing some of them twice does no harm.
 * @param mark undefined deletes the mark, so that the store no longer depends on a log
 */
export async function flush(
  table: RowTable,
  store: FlushTarget,
  mark: FlushMark | undefined,
  slice?: TimeSlice,
): Promise<void> {
  let batch = store.batch();
  let writing: Promise<void> | undefined;
  try {
    for (const rows of table.latestRows()) {
      if (slice?.isOver) await slice.next();
      for (const row of rows) {
        const value = table.valueAt(row);
        if (value === undefined) batch.delete(table.keyAt(row));
        else batch.put(table.keyAt(row), value);
        if (batch.rowCount < BATCH_ROWS_MAX && batch.sizeBytes < BATCH_SIZE_BYTES_MAX) continue;
        await writing;
        writing = store.commit(batch);
        // It can fail during a yield, before it is awaited. Without a handler, that would end the process.
        writing.catch(() => undefined);
        batch = store.batch();
      }
    }
  } finally {
    await writing;
  }
  if (mark === undefined) batch.delete(FLUSH_MARK_KEY);
  else batch.put(FLUSH_MARK_KEY, encodeFlushMark(mark));
  await store.commit(batch);
}

function encodeFlushMark({ logId, generation }: FlushMark): Buffer {
  const value = Buffer.allocUnsafe(8);
  value.writeUInt32BE(logId, 0);
  value.writeUInt32BE(generation, 4);
  return value;
}
