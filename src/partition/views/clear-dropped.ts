import type { Keepers } from '../../core/stream/keepers.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Storage } from '../../ports/storage.js';
import { parseKeeperKey, type SlotKeys } from '../rows/keys.js';
import { KEEPER_ROW_KINDS, type KeeperRowKind } from '../rows/row-kinds.js';

export interface ClearDroppedOptions {
  storage: Storage;
  keys: SlotKeys;
  writes: BackgroundWrites;
  keepers: () => Keepers;
}

/** Rows deleted in one batch. */
const ROWS_PER_BATCH = 1000;

/**
 * Deletes the rows of indexes and projections that nobody needs any more, from the files too. Their numbers are never used
 * again, so nothing is written there meanwhile. Returns whether that is done; otherwise it was stopped.
 */
export async function clearDropped(options: ClearDroppedOptions, isStopped: () => boolean): Promise<boolean> {
  for (const kind of KEEPER_ROW_KINDS) {
    const deletedRows = await clearKind(options, kind, isStopped);
    if (isStopped()) return false;
    if (deletedRows > 0) await options.storage.compact(options.keys.all(kind));
  }
  return true;
}

/** Keeper by keeper: those that are kept are passed over by one look each. */
async function clearKind(
  { storage, keys, writes, keepers }: ClearDroppedOptions,
  kind: KeeperRowKind,
  isStopped: () => boolean,
): Promise<number> {
  let deletedRows = 0;
  let { start, end } = keys.all(kind);
  while (!isStopped()) {
    const scan = storage.scan({ start, end }, { limit: ROWS_PER_BATCH });
    const rows = await scan.next(ROWS_PER_BATCH).finally(() => scan.close());
    const [first] = rows;
    if (first === undefined) return deletedRows;
    const { keeper } = parseKeeperKey(first.key);
    const { keepers: known, nextNumber } = keepers();
    // Rows of a new one may be durable a moment before readers know it.
    if (keeper >= nextNumber || known.some(({ number }) => number === keeper)) {
      start = keys.ofKeeper(kind, keeper + 1);
      continue;
    }
    const dropped = rows.filter(({ key }) => parseKeeperKey(key).keeper === keeper);
    await writes.write((batch) => {
      for (const { key } of dropped) batch.delete(key);
    });
    deletedRows += dropped.length;
  }
  return deletedRows;
}
