import type { TruncationVersion } from '../../../core/backup-restore.js';
import { modelRefusalText } from '../../../core/cluster/model-refusal.js';
import {
  conflictsOf,
  type DeclaredDefinition,
  type ModelDeclaration,
  NO_MODEL,
  type RecordedModel,
} from '../../../core/cluster/recorded-model.js';
import { RingfoldError } from '../../../core/errors.js';

export interface CheckedModel {
  /** The definitions whose results the restore keeps. */
  readonly restored: RecordedModel;
  /** The views that the target defines anew, under the same version. */
  readonly changedViewIds: readonly string[];
}

/**
 * Compares the target's model with the one that the backup's cluster has recorded. A changed view is built again, and
 * states are folded again. Neither works for truncated streams.
 * @param target undefined from a node of the previous release
 * @throws INVALID_ARGUMENT if the model lacks a guard, or has changed what cannot be computed again
 */
export function checkModel(
  recorded: RecordedModel = NO_MODEL,
  target: ModelDeclaration | undefined,
  cutVersions: readonly TruncationVersion[],
): CheckedModel {
  const { missingGuards = [], changed = [] } = target ? conflictsOf(recorded, target) : {};
  const isTruncated = (type: string | undefined) =>
    cutVersions.some(({ aggregateType }) => aggregateType === type);
  const isLost = ({ needsAllEvents, aggregateType }: DeclaredDefinition) =>
    needsAllEvents && isTruncated(aggregateType);
  const refused = { missingGuards, changed: changed.filter(({ definition }) => isLost(definition)) };
  const text = modelRefusalText(refused, recorded, 'the cluster of the backup');
  if (text !== undefined) throw new RingfoldError('INVALID_ARGUMENT', `nothing was restored: ${text}`);
  const changedViewIds = changed.map(({ definition }) => definition.id);
  const definitions = recorded.definitions.filter(({ id }) => {
    const [kind, name] = id.split('/');
    return kind === 'aggregate' ? isTruncated(name) : !changedViewIds.includes(id);
  });
  return { restored: { ...NO_MODEL, definitions }, changedViewIds };
}
