import type { PartitionView } from '../../client/admin-types.js';
import type { ClusterStatus } from './cluster-status.js';

/** Partitions with the same leader, voters and learners. */
export interface PartitionGroup {
  readonly partitions: readonly number[];
  readonly leaderNodeId: string | undefined;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** How many entries the group's slowest replica is behind. Undefined if no leader has reported it. */
  readonly lagEntries: number | undefined;
}

/** Returns the groups in the order of their first partitions. */
export function partitionGroups({ partitions, members }: ClusterStatus): PartitionGroup[] {
  const lags = lagByPartition(members);
  const groups = Map.groupBy(partitions, (row) =>
    JSON.stringify([row.leaderNodeId ?? '', holders(row, 'voter'), holders(row, 'learner')]),
  );
  return [...groups.values()].map((rows) => {
    const known = rows.flatMap(({ partition }) => lags.get(partition) ?? []);
    const [first] = rows as [PartitionView, ...PartitionView[]];
    return {
      partitions: rows.map(({ partition }) => partition),
      leaderNodeId: first.leaderNodeId,
      voters: holders(first, 'voter'),
      learners: holders(first, 'learner'),
      lagEntries: known.length === 0 ? undefined : Math.max(...known),
    };
  });
}

/** The lag that each leader reports. If two replicas claim to lead after an election, the later term wins. */
export function lagByPartition(members: ClusterStatus['members']): ReadonlyMap<number, number> {
  const leading = members
    .flatMap(({ node }) => node?.replicas ?? [])
    .filter(({ role }) => role === 'leader')
    .toSorted((a, b) => a.term - b.term);
  return new Map(leading.map(({ partition, lagEntries }) => [partition, lagEntries]));
}

function holders({ replicas }: PartitionView, role: 'voter' | 'learner'): string[] {
  return replicas
    .filter((replica) => replica.role === role)
    .map(({ nodeId }) => nodeId)
    .sort();
}
