import { RingfoldError } from '../../core/errors.js';
import type { PartitionScope } from '../partition-scope.js';
import { type Derived, idOf } from './derive-step.js';
import { isLaterVersion } from './view-ids.js';
import type { ViewVersions } from './view-versions.js';

/**
 * Refuses to build replaced shared totals again after a split or a restore, while checkpoints cannot record their pools
 * (`total-pools.ts`). No read could tell whether the other partitions have dropped these totals too.
 */
export function whyNotRebuilt(
  scope: PartitionScope,
  view: Derived,
  versions: ViewVersions,
): RingfoldError | undefined {
  if (view.kind !== 'projection' || view.isByCustomer || versions.recordsFirstRanges) return undefined;
  const { keepers } = scope.checkpoints();
  const isReplaced =
    keepers.some(({ id }) => isLaterVersion(id, view)) && !keepers.some(({ id }) => id === idOf(view));
  if (!isReplaced) return undefined;
  if (scope.restoredAtIndex === 0 && scope.get(scope.keys.rangeRow()) === undefined) return undefined;
  const { name, version } = view;
  const reason = 'a later version has replaced it, and partitions have been split or restored';
  return new RingfoldError(
    'FOLD_FAILED',
    `projection '${name}' version ${version} cannot be built again: ${reason}. ` +
      'To go back to its definition, give the projection a version that it has never had',
    { details: { projection: name, version, reason, hasStopped: true } },
  );
}
