import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import { refusalOf } from '../../core/cluster/model-refusal.js';
import { conflictsOf, type ModelDeclaration, NO_MODEL } from '../../core/cluster/recorded-model.js';
import { PROPOSAL_TIMEOUT_MS } from '../../partition/jobs.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { PartitionScope } from '../../partition/partition-scope.js';
import { truncatedAggregates } from '../../partition/retention/truncated-states.js';
import { dropCheckpoints } from '../../partition/write/save-checkpoints.js';

/**
 * For `--watch`: deletes the views that have changed without a new version, so that they are built again. Returns the
 * ids of the changed definitions, or none if the model is refused all the same. Only a lone node does this, because
 * another one would go on counting with its own definition.
 * @throws NOT_OWNER, UNAVAILABLE
 */
export async function replaceChanged(
  { model = NO_MODEL, members }: ClusterRecord,
  declaration: ModelDeclaration,
  partitions: LocalPartitions,
): Promise<string[]> {
  const changed = conflictsOf(model, declaration).changed.map(({ definition }) => definition);
  const replaced = changed.map(({ id }) => id);
  const isAlone = members.filter(({ status }) => status !== 'removed').length === 1;
  if (changed.length === 0 || !isAlone || refusalOf(model, { ...declaration, replaced })) return [];
  const scopes = partitions.map.inOrder.map(
    (number) => new PartitionScope(partitions.partition(number).copy),
  );
  for (const scope of scopes) {
    await scope.readIndex();
    const truncated = await truncatedAggregates(scope);
    if (changed.some(({ aggregateType, needsAllEvents }) => needsAllEvents && truncated.has(aggregateType)))
      return [];
  }
  for (const scope of scopes) {
    await dropCheckpoints(scope, replaced, scope.clock.monotonicMs() + PROPOSAL_TIMEOUT_MS);
    await scope.readIndex();
  }
  return replaced;
}
