import type { PartitionScope } from '../partition-scope.js';
import { parseDerivedKey, type SlotKeys } from '../rows/keys.js';
import { DERIVED_ROW_KINDS, type DerivedRowKind } from '../rows/row-kinds.js';
import { ROWS_PER_BATCH } from './delete-rows.js';

/**
 * Deletes the rows of dropped indexes, projections and consumers, from the files too. Their numbers are never used
 * again, so nothing is written there meanwhile.
 */
export async function clearDroppedViews(scope: PartitionScope, keys: SlotKeys): Promise<void> {
  for (const kind of DERIVED_ROW_KINDS)
    if (await deleteDropped(scope, keys, kind)) await scope.compact(keys.all(kind));
}

/** Returns whether it deleted anything. A view that is still in use costs one row. */
async function deleteDropped(scope: PartitionScope, keys: SlotKeys, kind: DerivedRowKind): Promise<boolean> {
  let hasDeleted = false;
  let { start, end } = keys.all(kind);
  for (;;) {
    const [first] = await scope.page({ start, end }, { limit: 1 });
    if (first === undefined) return hasDeleted;
    const { checkpoint } = parseDerivedKey(first.key);
    const { keepers: known, nextNumber } = scope.checkpoints();
    // The rows of a new view may be durable a moment before readers know it.
    if (checkpoint >= nextNumber || known.some(({ number }) => number === checkpoint)) {
      start = keys.ofCheckpoint(kind, checkpoint + 1);
      continue;
    }
    const further = {
      start: Buffer.concat([first.key, Buffer.of(0)]),
      end: keys.ofCheckpoint(kind, checkpoint + 1),
    };
    const dropped = [first, ...(await scope.page(further, { limit: ROWS_PER_BATCH - 1 }))];
    await scope.write((batch) => {
      for (const { key } of dropped) batch.delete(key);
    });
    // A scan must read past every deleted row, so the next one does not start at the beginning.
    start = dropped.at(-1)!.key;
    hasDeleted = true;
  }
}
