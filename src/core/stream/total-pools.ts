/**
 * A split or a restore leaves a customer's share of a shared total in another partition than its events. The partitions
 * whose totals are right only together form a pool, which is named by their range of hashes.
 *
 * Each partition drops a view in its own time. One that builds it again counts its own customers, and so begins a pool
 * of its own. While the rest of its old pool keeps the totals, events are missing or count twice.
 */
import { HASH_SPACE_SIZE } from '../hash.js';
import { isSameRange, type KeyRange } from '../key-range.js';
import type { CheckpointRecord } from './checkpoints.js';
import { hasSharedTotals } from './checkpoints-chunk.js';

const ALL_HASHES: KeyRange = { start: 0, end: HASH_SPACE_SIZE };

/**
 * Undefined if the view's rows depend on no other partition. Restored totals, and those from before feature level 12,
 * have no first range. A restore mixes the shares of all customers, but a split only those of one founded partition.
 */
export function poolOf(
  record: CheckpointRecord,
  partition: { wasSplit: boolean; restoredAtIndex: number; ancestorRange: KeyRange },
): KeyRange | undefined {
  if (!hasSharedTotals(record)) return undefined;
  if (partition.restoredAtIndex > 0) return record.firstRange ?? ALL_HASHES;
  return partition.wasSplit ? (record.firstRange ?? partition.ancestorRange) : undefined;
}

/** Whether some partitions have left a pool, and others have not. */
export function hasBrokenPool(pools: readonly KeyRange[]): boolean {
  const sorted = pools.toSorted((one, other) => one.start - other.start);
  return sorted.slice(1).some((pool, at) => pool.start < sorted[at]!.end && !isSameRange(pool, sorted[at]));
}
