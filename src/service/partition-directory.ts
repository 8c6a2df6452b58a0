import type { PartitionMap } from '../core/partition-map.js';
import type { Partition } from '../partition/partition.js';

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

/** The partitions that there are, and those of them that have a replica on this node. */
export interface PartitionDirectory {
  readonly clusterId: string;
  /** Empty while the node belongs to no cluster. */
  readonly map: PartitionMap;
  /** When the backup was taken that the cluster was restored from. */
  readonly backupTakenAtMs?: number | undefined;
  /** @throws NOT_OWNER when this node has no replica of it */
  partition(number: number): Partition;
}
