import { encodeCursor } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { RemovedKeys, SetEntry } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import { RETRY_WHEN_FULL_MS } from '../../ports/partition-log.js';
import type { PartitionScope } from '../partition-scope.js';

/** A checkpoint is saved after this many entries without events, so that it stays within the journal. */
export const EMPTY_ENTRIES_MAX = 1024;
/** A save tries this often to get into a full queue, which takes a second. */
const ATTEMPTS_MAX = 50;

/**
 * Whether a cursor has passed enough since `savedIndex` to be saved. A few entries without events are not enough: a
 * save is such an entry, so the checkpoints of an idle partition would keep each other saving.
 */
export function isWorthSaving(
  { tail }: PartitionScope,
  { fromIndex, scan }: Cursor,
  savedIndex: number,
): boolean {
  if (scan !== undefined || fromIndex - savedIndex >= EMPTY_ENTRIES_MAX) return true;
  return fromIndex > savedIndex && tail.countAfter(savedIndex) !== 0;
}

/**
 * Moves checkpoints of views or consumers to `cursor`, together with their rows, and waits until that can be read.
 * Returns false if nothing was changed because another leader has moved one of them since it was read.
 */
export async function saveCheckpoints(
  scope: PartitionScope,
  cursor: Cursor,
  changes: Pick<SetEntry, 'keepers' | 'derivedAtIndex' | 'dropped' | 'isRedefining' | 'removedKeys'>,
): Promise<boolean> {
  const outcome = await proposePatiently(scope, {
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

/** Deletes key rows, and waits until that can be read. @throws UNAVAILABLE if a split or a restore came first */
export async function deleteRemovedKeys(
  scope: PartitionScope,
  removedKeys: readonly RemovedKeys[],
): Promise<void> {
  const changes = { keepers: [], dropped: [], derivedAtIndex: scope.appliedIndex, removedKeys };
  if (!(await saveCheckpoints(scope, { fromIndex: 0, sentEvents: 0 }, changes)))
    throw new RingfoldError('UNAVAILABLE', 'the partition has changed meanwhile');
}

/** Drops views with all their rows. A model that has them builds them again. */
export async function dropCheckpoints(
  scope: PartitionScope,
  ids: readonly string[],
  deadlineMs: number,
): Promise<void> {
  const entry: SetEntry = {
    kind: 'set',
    space: '',
    customerId: '',
    actor: '',
    stampedAtMs: scope.clock.nowMs(),
    keepers: [],
    derivedAtIndex: 0,
    dropped: ids,
    cursor: encodeCursor({ fromIndex: 0, sentEvents: 0 }),
  };
  const outcome = await scope.propose(entry, deadlineMs);
  if (outcome.kind === 'refused') throw outcome.error;
}

/**
 * A bulk load can fill the log's queue. If the save failed then, the views would be loaded anew, and nothing would slow
 * the load down meanwhile (`WritePacer`).
 */
async function proposePatiently(
  scope: PartitionScope,
  entry: SetEntry,
): ReturnType<PartitionScope['propose']> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await scope.propose(entry);
    } catch (thrown) {
      if (attempt === ATTEMPTS_MAX || RingfoldError.from(thrown).code !== 'RESOURCE_EXHAUSTED') throw thrown;
    }
    await scope.sleep(RETRY_WHEN_FULL_MS);
  }
}
