import type { Checkpoints } from '../../core/stream/checkpoints.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Storage } from '../../ports/storage.js';
import { parseDerivedKey, type SlotKeys } from '../rows/keys.js';
import { DERIVED_ROW_KINDS, type DerivedRowKind } from '../rows/row-kinds.js';

export interface ClearDroppedOptions {
  storage: Storage;
  keys: SlotKeys;
  writes: BackgroundWrites;
  keepers: () => Checkpoints;
}

/** Rows deleted in one batch. */
const ROWS_PER_BATCH = 1000;

/**
 * Deletes the rows of indexes and projections that nobody needs any more, from the files too. Their numbers are never used
 * again, so nothing is written there meanwhile. Returns whether that is done; otherwise it was stopped.
 */
export async function clearDropped(options: ClearDroppedOptions, isStopped: () => boolean): Promise<boolean> {
  for (const kind of DERIVED_ROW_KINDS) {
    const deletedRows = await clearKind(options, kind, isStopped);
    if (isStopped()) return false;
    if (deletedRows > 0) await options.storage.compact(options.keys.all(kind));
  }
  return true;
}

/** Keeper by keeper: those that are kept are passed over by one look each. */
async function clearKind(
  { storage, keys, writes, keepers }: ClearDroppedOptions,
  kind: DerivedRowKind,
  isStopped: () => boolean,
): Promise<number> {
  let deletedRows = 0;
  let { start, end } = keys.all(kind);
  while (!isStopped()) {
    const scan = storage.scan({ start, end }, { limit: ROWS_PER_BATCH });
    const rows = await scan.next(ROWS_PER_BATCH).finally(() => scan.close());
    const [first] = rows;
    if (first === undefined) return deletedRows;
    const { checkpoint } = parseDerivedKey(first.key);
    const { keepers: known, nextNumber } = keepers();
    // Rows of a new one may be durable a moment before readers know it.
    if (checkpoint >= nextNumber || known.some(({ number }) => number === checkpoint)) {
      start = keys.ofCheckpoint(kind, checkpoint + 1);
      continue;
    }
    const dropped = rows.filter(({ key }) => parseDerivedKey(key).checkpoint === checkpoint);
    await writes.write((batch) => {
      for (const { key } of dropped) batch.delete(key);
    });
    deletedRows += dropped.length;
  }
  return deletedRows;
}
