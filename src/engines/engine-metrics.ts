/** The metrics that every engine has. */
import type { ReplicaStatus } from '../core/cluster-admin.js';
import type { Metrics, Report } from '../ports/metrics.js';
import { NODE_METRICS } from '../ports/node-metrics.js';

export interface PartitionNumbers {
  /** Undefined until the node has joined. */
  leaderlessPartitions: number | undefined;
  isStoreStopped: boolean;
  /** The number of waiting requests in each mailbox. */
  mailboxes: readonly number[];
  /** The replicas of partitions. */
  replicas: readonly ReplicaStatus[];
}

const ROLES: readonly ReplicaStatus['role'][] = ['leader', 'follower', 'candidate', 'learner', 'quarantined'];

export function reportPartitions(report: Report, numbers: PartitionNumbers): void {
  const { leaderlessPartitions, mailboxes, replicas } = numbers;
  if (leaderlessPartitions !== undefined) report(NODE_METRICS.leaderlessPartitions, leaderlessPartitions);
  report(NODE_METRICS.storeStopped, Number(numbers.isStoreStopped));
  const waiting = mailboxes.reduce((sum, count) => sum + count, 0);
  report(NODE_METRICS.mailboxRequests, waiting);
  report(NODE_METRICS.mailboxRequestsLongest, Math.max(0, ...mailboxes));
  for (const replica of replicas) reportReplica(report, String(replica.partition), replica);
  for (const role of ROLES) {
    const count = replicas.filter((replica) => replica.role === role).length;
    report(NODE_METRICS.replicas, count, { role });
  }
}

export function reportReplica(report: Report, partition: string, status: ReplicaStatus): void {
  // A quarantined replica can exist next to its replacement, so the partition alone does not identify it.
  const labels = { partition, replica: String(status.replicaId) };
  report(NODE_METRICS.replicaRole, 1, { ...labels, role: status.role });
  report(NODE_METRICS.replicaTerm, status.term, labels);
  report(NODE_METRICS.replicaCommitIndex, status.commitIndex, labels);
  report(NODE_METRICS.replicaAppliedIndex, status.appliedIndex, labels);
  report(NODE_METRICS.replicaLag, status.lagEntries, labels);
}

/** Receives the duration and size of each durable batch. */
export type CommitMeter = (durationMs: number, sizeBytes: number, rowCount: number) => void;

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
