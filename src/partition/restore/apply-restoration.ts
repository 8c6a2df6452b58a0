import { decodeTombstone } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import type { RestorationEntry, RestoredRow } from '../../core/stream/log-entry.js';
import { removedValueVersion } from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { SlotKeys } from '../rows/keys.js';
import { ROW_KINDS } from '../rows/row-kinds.js';
import { applyRestoredSet } from '../write/apply-checkpoint-changes.js';
import type { Outcome } from '../write/outcome.js';
import type { RestoreStatus } from './restore-status.js';

export interface RestorationTarget {
  keys: SlotKeys;
  rows: CustomerRows;
  checkpoints: CheckpointRows;
  restoration: RestoreStatus;
}

/** Decides a step of a restore. A step that is repeated, or comes late, changes nothing. */
export function applyRestoration(
  entry: RestorationEntry,
  index: number,
  target: RestorationTarget,
  batch: RowBatch,
): Outcome {
  const { restoreId, step } = entry;
  const { restoration, rows, checkpoints, keys } = target;
  const before = restoration.latest;
  const phase = before.restoreId === restoreId ? before.phase : undefined;
  switch (step.kind) {
    case 'reserve':
      if (phase !== undefined) break;
      if (before.phase !== 'open') return { kind: 'refused', error: otherRestore() };
      restoration.put(batch, { ...before, restoreId, phase: 'reserved' });
      break;
    case 'release':
      if (phase === 'reserved') restoration.put(batch, { ...before, restoreId: '', phase: 'open' });
      break;
    case 'begin': {
      if (phase === undefined) return { kind: 'refused', error: notBegun() };
      if (phase !== 'reserved') break;
      // Workers and searches may have started consumers and views in the empty cluster. Drop these, because the backup
      // brings its own.
      const known = checkpoints.latest();
      rows.versions.raise(batch, index, step.versionsUntil);
      checkpoints.putCheckpoints(batch, { ...known, keepers: [] });
      restoration.put(batch, {
        restoreId,
        phase: 'filling',
        restoredAtIndex: index,
        indexBase: step.indexBase,
      });
      break;
    }
    case 'rows':
      if (phase !== 'filling') return { kind: 'refused', error: notBegun() };
      rows.versions.raise(batch, index, highestRemovedVersion(step.rows));
      rows.putRestored(batch, step.rows);
      break;
    case 'keepers':
      if (phase !== 'filling') return { kind: 'refused', error: notBegun() };
      applyRestoredSet(
        { ...entry, ...step.set, derivedAtIndex: index },
        index,
        { customers: rows, checkpoints, keys },
        batch,
      );
      break;
    case 'open':
      if (phase === 'filling') restoration.put(batch, { ...before, phase: 'open' });
      break;
  }
  return { kind: 'restoration', index };
}

/**
 * Returns the highest value version that these tombstones have removed. A removal from the removal log or a scrub can
 * exceed the backup's versions. New versions must be higher, or the customer's next removal would seem known.
 */
function highestRemovedVersion(rows: readonly RestoredRow[]): number {
  let highest = 0;
  for (const { key, value } of rows)
    if (key[1] === ROW_KINDS.tombstone)
      highest = Math.max(highest, removedValueVersion(decodeTombstone(value)));
  return highest;
}

export function otherRestore(): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    'another restore into this cluster has begun and is not finished: its backup, --until or removals differ. ' +
      'Continue it in the same way, or start over with a new cluster',
  );
}

export function notBegun(): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    'this restore is not under way in the cluster: run `ringfold restore` again',
  );
}
