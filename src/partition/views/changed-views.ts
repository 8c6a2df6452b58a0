/**
 * The cluster refuses a node whose view has changed without a new version. This finds what that cannot: a change from
 * before the cluster recorded its model.
 */
import { RingfoldError } from '../../core/errors.js';
import { type CheckpointRecord, definedFingerprint, hasAmounts } from '../../core/stream/checkpoints.js';
import type { PartitionScope } from '../partition-scope.js';
import { type Derived, idOf, type ViewEnvironment } from './derive-step.js';

type Recorded = Pick<ViewEnvironment, 'catalog'>;

/** Whether the checkpoint has begun with a text that the cluster does not know to be the same definition. */
export function hasChanged(view: Derived, record: CheckpointRecord, { catalog }: Recorded): boolean {
  const begunWith = definedFingerprint(record);
  if (begunWith === view.fingerprint) return false;
  const { texts = [] } = catalog.record?.model?.definitions.find(({ id }) => id === record.id) ?? {};
  return (
    !texts.includes(begunWith) || !texts.includes(view.fingerprint) || hasAmounts(view) !== hasAmounts(record)
  );
}

/** Whether the view would add its amounts to those of another definition. No later read could tell them apart. */
export function mixesAmounts(view: Derived, record: CheckpointRecord, environment: Recorded): boolean {
  return (hasAmounts(view) || hasAmounts(record)) && hasChanged(view, record, environment);
}

/** Stops such an index. Its rows stay as they are, so the change can be undone. */
export function whyChanged(
  scope: PartitionScope,
  view: Derived,
  environment: Recorded,
): RingfoldError | undefined {
  if (view.kind !== 'index' || view.isBuiltIn) return undefined;
  const id = idOf(view);
  const record = scope.checkpoints().keepers.find((one) => one.id === id);
  if (record === undefined || !mixesAmounts(view, record, environment)) return undefined;
  const { name, version } = view;
  const reason = "its definition or its aggregate's stateVersion has changed since it was built";
  return new RingfoldError(
    'FOLD_FAILED',
    `index '${name}' version ${version} has stopped: ${reason}. Raise its version, or undo the change`,
    { details: { index: name, version, reason, hasStopped: true } },
  );
}
