import { RingfoldError } from '../../core/errors.js';
import type { PartitionScope } from '../partition-scope.js';
import { type Derived, idOf } from './derive-step.js';
import { isLaterVersion } from './view-ids.js';

/**
 * Refuses to build shared totals again after a later version has replaced them, in a partition that was split.
 *
 * A split leaves the shared totals in the old half, and each half drops a replaced version in its own time. If only the
 * old half built it again, the earlier events of the new half would be missing. If only the new half did, they would
 * count twice. Neither half can tell what the other one has.
 */
export function whyNotRebuilt(scope: PartitionScope, view: Derived): RingfoldError | undefined {
  if (view.kind !== 'projection' || view.isByCustomer) return undefined;
  const { keepers } = scope.checkpoints();
  const isReplaced =
    keepers.some(({ id }) => isLaterVersion(id, view)) && !keepers.some(({ id }) => id === idOf(view));
  if (!isReplaced || scope.get(scope.keys.rangeRow()) === undefined) return undefined;
  const { name, version } = view;
  const reason = 'a later version has replaced it, and partitions have been split';
  return new RingfoldError(
    'FOLD_FAILED',
    `projection '${name}' version ${version} cannot be built again: ${reason}. ` +
      'To go back to its definition, give that a version which the projection has never had',
    { details: { projection: name, version, reason, hasStopped: true } },
  );
}
