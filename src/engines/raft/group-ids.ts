/** The Raft group that keeps the cluster record. */
export const CLUSTER_GROUP = 0;

/** The Raft group that is the log of a partition. */
export function groupOf(partition: number): number {
  return partition + 1;
}

/** The inverse of `groupOf`; not for `CLUSTER_GROUP`. */
export function partitionOf(group: number): number {
  return group - 1;
}
