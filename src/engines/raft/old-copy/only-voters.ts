import { type GroupSet, groupSetOf } from '../../../core/raft/group-set.js';
import type { CurrentPlacement } from '../cluster/current-placement.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import { CLUSTER_GROUP, groupOf } from '../group-ids.js';
import type { Replicas } from '../replica/replicas.js';

/**
 * Returns the groups that have a single voter, by that voter's node. It goes by the best source that this node has: its
 * own replica, the leader's last announcement, or the placement.
 */
export function groupsByOnlyVoter(
  { record, table }: Pick<KnownCluster, 'record' | 'table'>,
  replicas: Replicas,
  placement: Pick<CurrentPlacement, 'wantedOf'>,
): Map<string, GroupSet> {
  const byNode = new Map<string, number[]>();
  for (const group of [CLUSTER_GROUP, ...Array.from(record?.partitions.keys() ?? [], groupOf)]) {
    const configurations = [
      replicas.get(group)?.activeLog?.raft.configuration,
      table.get(group)?.configuration,
    ];
    const known = configurations.find((configuration) => configuration?.replicas.length);
    const voters = known?.replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);
    const [nodeId, ...others] = voters ?? placement.wantedOf(group)?.voters ?? [];
    if (nodeId === undefined || others.length > 0) continue;
    if (!byNode.has(nodeId)) byNode.set(nodeId, []);
    byNode.get(nodeId)!.push(group);
  }
  return new Map(Array.from(byNode, ([nodeId, groups]) => [nodeId, groupSetOf(groups)]));
}
