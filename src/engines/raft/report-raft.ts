import type { ReplicaStatus } from '../../core/cluster-admin.js';
import type { Membership } from '../../ports/membership.js';
import type { Metrics, Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { PeerTraffic } from '../../ports/peer-transport.js';
import type { CommitMeter } from './commit/group-commit.js';

/** The engine's counters and gauges at one moment. */
export interface RaftNumbers {
  /** Undefined until the node has joined. */
  leaderlessPartitions: number | undefined;
  isStoreStopped: boolean;
  /** Undefined for a store in memory. */
  storeFreeBytes: number | undefined;
  /** The number of waiting requests in each mailbox. */
  mailboxes: readonly number[];
  /** The replicas of partitions. */
  replicas: readonly ReplicaStatus[];
  /** Undefined if this node has no replica of the cluster group. */
  clusterReplica: ReplicaStatus | undefined;
  movesInProgress: number;
  /** These and the following counters start with the node. */
  raft: { readonly elections: number; readonly leaderChanges: number; readonly readRounds: number };
  snapshots: { readonly bytesSent: number; readonly bytesReceived: number };
  /** Undefined if the transport does not count its traffic. The same goes for `gossipDatagrams`. */
  peers: PeerTraffic | undefined;
  gossipMembers: ReturnType<Membership['members']>;
  gossipDatagrams: Membership['traffic'];
}

const ROLES: readonly ReplicaStatus['role'][] = ['leader', 'follower', 'candidate', 'learner', 'quarantined'];
const HEALTHS = ['alive', 'suspect', 'failed', 'left'] as const;

/** Answers a scrape with the state of the store, the replicas and the network. */
export function reportRaft(report: Report, numbers: RaftNumbers): void {
  const { leaderlessPartitions, storeFreeBytes, mailboxes, raft, snapshots } = numbers;
  if (leaderlessPartitions !== undefined) report(NODE_METRICS.leaderlessPartitions, leaderlessPartitions);
  report(NODE_METRICS.storeStopped, Number(numbers.isStoreStopped));
  if (storeFreeBytes !== undefined) report(NODE_METRICS.storeFreeBytes, storeFreeBytes);
  const waiting = mailboxes.reduce((sum, count) => sum + count, 0);
  report(NODE_METRICS.mailboxRequests, waiting);
  report(NODE_METRICS.mailboxRequestsLongest, Math.max(0, ...mailboxes));
  reportReplicas(report, numbers);
  report(NODE_METRICS.elections, raft.elections);
  report(NODE_METRICS.leaderChanges, raft.leaderChanges);
  report(NODE_METRICS.readRounds, raft.readRounds);
  report(NODE_METRICS.movesInProgress, numbers.movesInProgress);
  report(NODE_METRICS.snapshotSentBytes, snapshots.bytesSent);
  report(NODE_METRICS.snapshotReceivedBytes, snapshots.bytesReceived);
  reportNetwork(report, numbers);
}

function reportReplicas(report: Report, { clusterReplica, replicas }: RaftNumbers): void {
  if (clusterReplica !== undefined) reportReplica(report, 'cluster', clusterReplica);
  for (const replica of replicas) reportReplica(report, String(replica.partition), replica);
  for (const role of ROLES) {
    const count = replicas.filter((replica) => replica.role === role).length;
    report(NODE_METRICS.replicas, count, { role });
  }
}

function reportReplica(report: Report, partition: string, status: ReplicaStatus): void {
  // A quarantined replica can exist next to its replacement, so the partition alone does not identify it.
  const labels = { partition, replica: String(status.replicaId) };
  report(NODE_METRICS.replicaRole, 1, { ...labels, role: status.role });
  report(NODE_METRICS.replicaTerm, status.term, labels);
  report(NODE_METRICS.replicaCommitIndex, status.commitIndex, labels);
  report(NODE_METRICS.replicaAppliedIndex, status.appliedIndex, labels);
  report(NODE_METRICS.replicaLag, status.lagEntries, labels);
}

function reportNetwork(report: Report, { peers, gossipMembers, gossipDatagrams }: RaftNumbers): void {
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

export function commitMeter(metrics: Metrics): CommitMeter {
  const seconds = metrics.histogram(NODE_METRICS.commitSeconds);
  const bytes = metrics.histogram(NODE_METRICS.commitBytes);
  const rows = metrics.counter(NODE_METRICS.commitRows);
  return (durationMs, sizeBytes, rowCount) => {
    seconds.observe(durationMs / 1000);
    bytes.observe(sizeBytes);
    rows.add(rowCount);
  };
}
