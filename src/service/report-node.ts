import type { Member } from '../core/cluster/record.js';
import type { ConsumerProgress, NodeView, ReplicaStatus } from '../core/cluster-admin.js';
import type { Membership } from '../ports/membership.js';
import type { Report } from '../ports/metrics.js';
import type { PeerTraffic } from '../ports/peer-transport.js';
import type { IntakeNumbers } from './intake/intake.js';
import { NODE_METRICS } from './node-metrics.js';

/** The numbers that a node's parts keep anyway, at one moment. */
export interface NodeNumbers {
  node: Pick<NodeView, 'nodeId' | 'clusterId' | 'softwareVersion'>;
  isReady: boolean;
  /** Undefined until the node has joined. */
  cluster: ClusterNumbers | undefined;
  isStoreStopped: boolean;
  /** Undefined where the store is in memory. */
  storeFreeBytes: number | undefined;
  /** Undefined until a backup is recorded. */
  backupAgeMs: number | undefined;
  /** Requests that wait, one number a mailbox. */
  mailboxes: readonly number[];
  waitingAppendBytes: number;
  intake: IntakeNumbers;
  consumers: readonly ConsumerProgress[];
  foldCache: { readonly hits: number; readonly misses: number; readonly sizeBytes: number };
  /** Of the partitions. */
  replicas: readonly ReplicaStatus[];
  /** Of the cluster's group; undefined: none here. */
  clusterReplica: ReplicaStatus | undefined;
  movesInProgress: number;
  /** Counted since the node started, as all that follows. */
  raft: { readonly elections: number; readonly leaderChanges: number; readonly readRounds: number };
  snapshots: { readonly bytesSent: number; readonly bytesReceived: number };
  /** Undefined where nobody counts it; so are datagrams. */
  peers: PeerTraffic | undefined;
  gossipMembers: ReturnType<Membership['members']>;
  gossipDatagrams: Membership['traffic'];
  proxiedRequests: number;
  /** States that clients keep. */
  watches: { readonly count: number; readonly ended: number };
}

interface ClusterNumbers {
  members: readonly Pick<Member, 'nodeId' | 'status'>[];
  partitions: number;
  leaderlessPartitions: number;
}

/**
 * @limit metrics Consumers with metrics of their own. The rest, in order of name, are reported together as `(others)`.
 */
const REPORTED_CONSUMERS_MAX = 100;

const ROLES: readonly ReplicaStatus['role'][] = ['leader', 'follower', 'candidate', 'learner', 'quarantined'];
const HEALTHS = ['alive', 'suspect', 'failed', 'left'] as const;

/** Answers a scrape with all that the node knows of itself. */
export function reportNode(report: Report, numbers: NodeNumbers): void {
  const { node, storeFreeBytes, mailboxes, foldCache, raft, snapshots, watches } = numbers;
  const labels = { node: node.nodeId, cluster: node.clusterId, version: node.softwareVersion };
  report(NODE_METRICS.nodeInfo, 1, labels);
  report(NODE_METRICS.ready, Number(numbers.isReady));
  reportCluster(report, numbers);
  report(NODE_METRICS.storeStopped, Number(numbers.isStoreStopped));
  if (storeFreeBytes !== undefined) report(NODE_METRICS.storeFreeBytes, storeFreeBytes);
  if (numbers.backupAgeMs !== undefined) report(NODE_METRICS.backupAgeSeconds, numbers.backupAgeMs / 1000);
  const waiting = mailboxes.reduce((sum, count) => sum + count, 0);
  report(NODE_METRICS.mailboxRequests, waiting);
  report(NODE_METRICS.mailboxRequestsLongest, Math.max(0, ...mailboxes));
  report(NODE_METRICS.waitingAppendBytes, numbers.waitingAppendBytes);
  report(NODE_METRICS.foldCacheHits, foldCache.hits);
  report(NODE_METRICS.foldCacheMisses, foldCache.misses);
  report(NODE_METRICS.foldCacheBytes, foldCache.sizeBytes);
  reportIntake(report, numbers.intake);
  reportConsumers(report, numbers.consumers);
  reportReplicas(report, numbers);
  report(NODE_METRICS.elections, raft.elections);
  report(NODE_METRICS.leaderChanges, raft.leaderChanges);
  report(NODE_METRICS.readRounds, raft.readRounds);
  report(NODE_METRICS.movesInProgress, numbers.movesInProgress);
  report(NODE_METRICS.snapshotSentBytes, snapshots.bytesSent);
  report(NODE_METRICS.snapshotReceivedBytes, snapshots.bytesReceived);
  reportNetwork(report, numbers);
  report(NODE_METRICS.proxiedRequests, numbers.proxiedRequests);
  report(NODE_METRICS.watchedStates, watches.count);
  report(NODE_METRICS.watchedStatesEnded, watches.ended);
}

function reportCluster(report: Report, { cluster, node, gossipMembers }: NodeNumbers): void {
  if (cluster === undefined) return;
  // Gossip alone cannot say who is missing: it remembers removed nodes for a day, and forgets all in a restart.
  const running = gossipMembers.filter(({ health }) => health === 'alive' || health === 'suspect');
  const runningIds = new Set([node.nodeId, ...running.map(({ nodeId }) => nodeId)]);
  for (const { nodeId: member, status } of cluster.members)
    if (status !== 'removed') report(NODE_METRICS.memberUp, Number(runningIds.has(member)), { member });
  report(NODE_METRICS.partitions, cluster.partitions);
  report(NODE_METRICS.leaderlessPartitions, cluster.leaderlessPartitions);
}

function reportIntake(report: Report, { waitingEvents, stages }: IntakeNumbers): void {
  report(NODE_METRICS.intakeEvents, waitingEvents);
  for (const { name: stage, counts } of stages)
    for (const [result, count] of Object.entries(counts))
      report(NODE_METRICS.stageEvents, count, { stage, result });
}

function reportConsumers(report: Report, consumers: readonly ConsumerProgress[]): void {
  for (const one of consumers.slice(0, REPORTED_CONSUMERS_MAX)) reportConsumer(report, one.name, [one]);
  if (consumers.length > REPORTED_CONSUMERS_MAX)
    reportConsumer(report, '(others)', consumers.slice(REPORTED_CONSUMERS_MAX));
}

function reportConsumer(report: Report, consumer: string, parts: readonly ConsumerProgress[]): void {
  const sum = (count: Exclude<keyof ConsumerProgress, 'name'>) =>
    parts.reduce((total, part) => total + part[count], 0);
  const lagMs = parts.reduce((longest, { behindMs }) => Math.max(longest, behindMs), 0);
  report(NODE_METRICS.consumerProcesses, sum('processes'), { consumer });
  report(NODE_METRICS.consumerLagSeconds, lagMs / 1000, { consumer });
  report(NODE_METRICS.consumerLagAppends, sum('appendsBehind'), { consumer });
  report(NODE_METRICS.consumerWaitingEvents, sum('waitingCount'), { consumer });
  report(NODE_METRICS.consumerParkedEvents, sum('parkedCount'), { consumer });
}

function reportReplicas(report: Report, { clusterReplica, replicas }: NodeNumbers): void {
  if (clusterReplica !== undefined) reportReplica(report, 'cluster', clusterReplica);
  for (const replica of replicas) reportReplica(report, String(replica.partition), replica);
  for (const role of ROLES) {
    const count = replicas.filter((replica) => replica.role === role).length;
    report(NODE_METRICS.replicas, count, { role });
  }
}

function reportReplica(report: Report, partition: string, status: ReplicaStatus): void {
  // A quarantined replica may stand beside the one that takes its place: the partition alone does not name it.
  const labels = { partition, replica: String(status.replicaId) };
  report(NODE_METRICS.replicaRole, 1, { ...labels, role: status.role });
  report(NODE_METRICS.replicaTerm, status.term, labels);
  report(NODE_METRICS.replicaCommitIndex, status.commitIndex, labels);
  report(NODE_METRICS.replicaAppliedIndex, status.appliedIndex, labels);
  report(NODE_METRICS.replicaLag, status.lagEntries, labels);
}

function reportNetwork(report: Report, { peers, gossipMembers, gossipDatagrams }: NodeNumbers): void {
  if (peers !== undefined) {
    report(NODE_METRICS.peerFramesSent, peers.framesSent);
    report(NODE_METRICS.peerFramesReceived, peers.framesReceived);
    report(NODE_METRICS.peerFramesDropped, peers.framesDropped);
    report(NODE_METRICS.peerSentBytes, peers.sentBytes);
    report(NODE_METRICS.peerReceivedBytes, peers.receivedBytes);
  }
  for (const health of HEALTHS) {
    const count = gossipMembers.filter((member) => member.health === health).length;
    report(NODE_METRICS.gossipMembers, count, { health });
  }
  if (gossipDatagrams === undefined) return;
  report(NODE_METRICS.gossipDatagramsReceived, gossipDatagrams.received);
  report(NODE_METRICS.gossipDatagramsDropped, gossipDatagrams.dropped);
}
