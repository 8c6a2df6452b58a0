import type { ReplicaStatus } from '../../core/cluster-admin.js';
import type { Membership } from '../../ports/membership.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { PeerTraffic } from '../../ports/peer-transport.js';
import { type PartitionNumbers, reportPartitions, reportReplica } from '../engine-metrics.js';

/** The engine's counters and gauges at one moment. */
export interface RaftNumbers extends PartitionNumbers {
  /** Undefined for a store in memory. */
  storeFreeBytes: number | undefined;
  /** Undefined if this node has no replica of the cluster group. */
  clusterReplica: ReplicaStatus | undefined;
  movesInProgress: number;
  rolledBackPartitionCount: number;
  /** These and the following counters are totals since the node started. */
  raft: { readonly elections: number; readonly leaderChanges: number; readonly readRounds: number };
  snapshots: { readonly bytesSent: number; readonly bytesReceived: number };
  /** Undefined if the transport does not count its traffic. The same goes for `gossipDatagrams`. */
  peers: PeerTraffic | undefined;
  gossipMembers: ReturnType<Membership['members']>;
  gossipDatagrams: Membership['traffic'];
}

const HEALTHS = ['alive', 'suspect', 'failed', 'left'] as const;

/** Answers a scrape with the state of the store, the replicas and the network. */
export function reportRaft(report: Report, numbers: RaftNumbers): void {
  const { storeFreeBytes, clusterReplica, raft, snapshots } = numbers;
  if (storeFreeBytes !== undefined) report(NODE_METRICS.storeFreeBytes, storeFreeBytes);
  if (clusterReplica !== undefined) reportReplica(report, 'cluster', clusterReplica);
  reportPartitions(report, numbers);
  report(NODE_METRICS.elections, raft.elections);
  report(NODE_METRICS.leaderChanges, raft.leaderChanges);
  report(NODE_METRICS.readRounds, raft.readRounds);
  report(NODE_METRICS.movesInProgress, numbers.movesInProgress);
  report(NODE_METRICS.rolledBackPartitions, numbers.rolledBackPartitionCount);
  report(NODE_METRICS.snapshotSentBytes, snapshots.bytesSent);
  report(NODE_METRICS.snapshotReceivedBytes, snapshots.bytesReceived);
  reportNetwork(report, numbers);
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
