import type { ReplicaStatus } from '../../core/cluster-admin.js';
import type { Membership } from '../../ports/membership.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { PeerTraffic } from '../../ports/peer-transport.js';

/** The numbers that the engine's parts keep anyway, at one moment. */
export interface RaftNumbers {
  /** Undefined until the node has joined. */
  leaderlessPartitions: number | undefined;
  isStoreStopped: boolean;
  /** Undefined where the store is in memory. */
  storeFreeBytes: number | undefined;
  /** Requests that wait, one number a mailbox. */
  mailboxes: readonly number[];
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
  // A quarantined replica may stand beside the one that takes its place: the partition alone does not name it.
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
