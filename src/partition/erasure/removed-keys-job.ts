import { decodeEntryIndex } from '../../codec/derived-rows.js';
import { hasKeyRows } from '../../core/stream/checkpoints.js';
import type { RemovedKeys } from '../../core/stream/log-entry.js';
import type { Job } from '../jobs.js';
import type { PartitionScope } from '../partition-scope.js';
import { type CustomerAddress, parseKeyRowKey } from '../rows/keys.js';
import { deleteRemovedKeys } from '../write/save-checkpoints.js';

/** Rows that are read at a time. An entry deletes fewer than twice as many keys. */
const ROWS_PER_STEP = 256;
/** Deleting a key changes its own row and its posting. Ending a removal deletes only one row. */
const ROWS_PER_KEY = 2;

/** A customer whose keys in an index are hidden, and not all deleted yet. */
interface KeysRemoval {
  readonly checkpoint: number;
  readonly address: CustomerAddress;
  readonly removedAtIndex: number;
}

/** Deletes the key rows of removed customers, in steps. Erasure waits for it. See `rows/key-rows.ts`. */
export class RemovedKeysJob implements Job {
  readonly name = 'removedKeys';
  readonly on = 'leader';

  async run(scope: PartitionScope): Promise<void> {
    const { keyRows } = scope;
    for (;;) {
      await keyRows.deleteRemoved(() => deleteAll(scope));
      if (!keyRows.mayHaveRemoved) await scope.sleep(Number.POSITIVE_INFINITY, keyRows.wakeUp);
    }
  }
}

async function deleteAll(scope: PartitionScope): Promise<void> {
  const step: RemovedKeys[] = [];
  let rowCount = 0;
  for await (const removal of keysRemovals(scope)) {
    for await (const change of changesOf(scope, removal)) {
      step.push(change);
      rowCount += Math.max(1, ROWS_PER_KEY * change.keys.length);
      if (rowCount < ROWS_PER_KEY * ROWS_PER_STEP) continue;
      await deleteRemovedKeys(scope, step.splice(0));
      rowCount = 0;
    }
  }
  if (step.length > 0) await deleteRemovedKeys(scope, step);
}

async function* changesOf(
  scope: PartitionScope,
  { checkpoint, address, removedAtIndex }: KeysRemoval,
): AsyncIterable<RemovedKeys> {
  const { customerId } = address;
  for await (const rows of scope.pages(scope.keys.eventKeysOf(checkpoint, address), ROWS_PER_STEP)) {
    const removed = rows.filter(({ value }) => decodeEntryIndex(value) < removedAtIndex);
    const keys = removed.map(({ key }) => parseKeyRowKey(key).key);
    if (keys.length > 0) yield { checkpoint, customerId, removedAtIndex, keys };
  }
  yield { checkpoint, customerId, removedAtIndex, keys: [] };
}

/** Leaves out dropped indexes and customers who have left with a split, whose rows go anyway. */
export async function* keysRemovals(scope: PartitionScope): AsyncIterable<KeysRemoval> {
  if (!scope.checkpoints().keepers.some(hasKeyRows)) return;
  for await (const rows of scope.pages(scope.keys.all('removedKeys'), ROWS_PER_STEP)) {
    for (const { key, value } of rows) {
      const { checkpoint, address } = parseKeyRowKey(key);
      const { keepers } = scope.checkpoints();
      if (scope.keys.has(address.hash) && keepers.some(({ number }) => number === checkpoint))
        yield { checkpoint, address, removedAtIndex: decodeEntryIndex(value) };
    }
  }
}
