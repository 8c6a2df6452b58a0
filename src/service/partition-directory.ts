import type { PartitionMap } from '../core/partition-map.js';
import type { Partition } from '../partition/partition.js';

/** The partitions of the cluster, and the copies of them on this node. */
export interface PartitionDirectory {
  readonly clusterId: string;
  /** Empty while the node belongs to no cluster. */
  readonly map: PartitionMap;
  /** When the backup was taken that the cluster was restored from. */
  readonly backupTakenAtMs?: number | undefined;
  /** The `modelCodeFingerprint` of this node. */
  readonly codeFingerprint: number;
  /** @throws NOT_OWNER when this node has no copy of it */
  partition(number: number): Partition;
}
