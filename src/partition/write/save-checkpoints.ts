import { encodeCursor } from '../../codec/checkpoint.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { SetEntry } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import type { PartitionScope } from '../partition-scope.js';

/**
 * Moves checkpoints of views or consumers to `cursor`, together with their rows, and waits until that can be read.
 * Returns false if nothing was changed because another leader has moved one of them since it was read.
 */
export async function saveCheckpoints(
  scope: PartitionScope,
  cursor: Cursor,
  changes: Pick<SetEntry, 'keepers' | 'derivedAtIndex' | 'dropped' | 'isRedefining'>,
): Promise<boolean> {
  const outcome = await scope.propose({
    kind: 'set',
    space: '',
    customerId: '',
    actor: '',
    stampedAtMs: scope.clock.nowMs(),
    ...changes,
    cursor: encodeCursor(cursor),
  });
  if (outcome.kind === 'refused') throw outcome.error;
  assert(outcome.kind === 'set', 'a set entry becomes a change of checkpoints');
  if (outcome.isApplied) await scope.whenApplied(outcome.index);
  return outcome.isApplied;
}
