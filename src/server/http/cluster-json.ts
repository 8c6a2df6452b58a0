import { votersOf } from '../../core/cluster/placement.js';
import type { PartitionView } from '../../core/cluster-admin.js';
import type { Diagnosis } from './environment.js';
import type * as schemas from './schemas.js';

export function clusterJson({
  clusterId,
  nodeId,
  replicationFactor,
  findings,
  members,
  partitions,
  lastBackup,
}: Diagnosis): schemas.Cluster {
  const leaders = members.flatMap(({ node }) => node?.replicas ?? []).filter(({ role }) => role === 'leader');
  // If two replicas claim to lead, the later term wins.
  const led = new Map(leaders.sort((a, b) => a.term - b.term).map((replica) => [replica.partition, replica]));
  const deadIds = new Set(members.flatMap(({ member }) => (member.status === 'dead' ? member.nodeId : [])));
  return {
    clusterId,
    nodeId,
    replicationFactor,
    database: members.find(({ node }) => node?.database)?.node?.database?.location,
    healthy: findings.every(({ severity }) => severity !== 'problem'),
    findings,
    lastBackup,
    members: members.map(({ member, node, state, severity }) => ({
      nodeId: member.nodeId,
      address: member.addresses.client,
      zone: member.zone,
      status: member.status,
      health: member.health,
      state,
      severity,
      answered: node !== undefined,
      leaders: member.leaders,
      replicas: member.replicas,
      softwareVersion: node?.softwareVersion,
      sizeBytes: node?.replicas.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    })),
    partitions: partitions.map((row) => ({
      partition: row.partition,
      start: row.start,
      end: row.end,
      leaderNodeId: row.leaderNodeId,
      replicas: row.replicas.map(({ nodeId, role }) => ({ nodeId, role })),
      move: moveOf(row, deadIds),
      lagEntries: led.get(row.partition)?.lagEntries,
      sizeBytes: led.get(row.partition)?.sizeBytes,
    })),
  };
}

/** Compares a partition's replicas with its placement. A new voter has arrived once it votes. */
function moveOf(
  { replicas, placement }: PartitionView,
  deadIds: ReadonlySet<string>,
): schemas.Partition['move'] {
  if (placement.length === 0 || replicas.length === 0) return undefined;
  const { learners } = votersOf(placement);
  const hasArrived = (id: string) =>
    replicas.some(({ nodeId, role }) => nodeId === id && (role === 'voter' || learners.includes(id)));
  const from = replicas.map(({ nodeId }) => nodeId).filter((id) => !placement.includes(id));
  // A dead member can keep a place in the placement, but gets no new replica.
  const to = placement.filter((id) => !hasArrived(id) && !deadIds.has(id));
  return from.length + to.length === 0 ? undefined : { from, to };
}
