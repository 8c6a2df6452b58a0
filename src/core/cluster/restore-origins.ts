import type { KeyRange } from '../key-range.js';
import { PartitionMap } from '../partition-map.js';
import { FORGOTTEN_MARK, type TermMark } from '../stream/term-marks.js';

/** A cluster that this one was restored from, directly or through others. Its checkpoints stay valid here. */
export interface Origin {
  readonly clusterId: string;
  readonly foundedPartitionCount: number;
  /** Added to that cluster's log indexes, this gives origin indexes, which keep growing across restores. */
  readonly indexBase: number;
  /** When its backup was taken. */
  readonly takenAtMs: number;
  /** When its backup was restored. */
  readonly restoredAtMs: number;
  /** The restore left out the events that were recorded after this time. */
  readonly untilMs?: number;
  /** Its partitions at the backup, in the order of their ranges. */
  readonly parts: readonly OriginPart[];
}

export interface OriginPart extends KeyRange {
  readonly partition: number;
  /** The backup ends at this index of the partition's log. */
  readonly index: number;
  /** The index of the rows that the partition itself got from a restore; 0 if there are none. */
  readonly restoredAtIndex: number;
  /** See `recentMarks`. */
  readonly marks: readonly TermMark[];
}

/**
 * @limit backup Successive restores that a checkpoint survives. A checkpoint from the first cluster gets
 * `INVALID_CHECKPOINT`.
 */
export const ORIGINS_MAX = 8;

/**
 * @limit backup Elections before a backup, over all partitions, whose checkpoints survive a restore. An older
 * checkpoint can get `INVALID_CHECKPOINT`.
 */
const ORIGIN_MARKS_MAX = 4096;
/** Each partition keeps at least this many marks, however many partitions there are. */
const PART_MARKS_MIN = 4;

/**
 * Returns the origins of a cluster that is restored from a backup of `source`, the newest first.
 * @param earlier the origins of the source itself
 */
export function originsAfterRestore(source: Origin, earlier: readonly Origin[] = []): Origin[] {
  const parts = source.parts.map(({ partition, start, end, index, restoredAtIndex, marks }) => {
    const known = marks.filter(({ firstIndex }) => firstIndex <= index);
    return { partition, start, end, index, restoredAtIndex, marks: recentMarks(known, source.parts.length) };
  });
  return [{ ...source, parts }, ...earlier].slice(0, ORIGINS_MAX);
}

/** Returns the index base of a cluster that is restored from the origin: the highest origin index in the backup. */
export function indexBaseAfter({ indexBase, parts }: Pick<Origin, 'indexBase' | 'parts'>): number {
  return indexBase + parts.reduce((highest, { index }) => Math.max(highest, index), 0);
}

/** Returns the origin's partitions as they were at its backup. */
export function mapOfOrigin({ parts, foundedPartitionCount }: Origin): PartitionMap {
  const byNumber = new Map(parts.map(({ partition, start, end }) => [partition, { start, end }]));
  const length = Math.max(-1, ...byNumber.keys()) + 1;
  const ranges = Array.from({ length }, (_, number) => byNumber.get(number) ?? { start: 0, end: 0 });
  return new PartitionMap(ranges, foundedPartitionCount);
}

/**
 * Returns the marks that an origin keeps for one partition: the newest ones and the very first, which is needed to
 * check positions that carry no mark.
 */
export function recentMarks(marks: readonly TermMark[], partitionCount: number): TermMark[] {
  const countMax = Math.max(PART_MARKS_MIN, Math.floor(ORIGIN_MARKS_MAX / partitionCount));
  if (marks.length <= countMax + 2) return [...marks];
  return [marks[0]!, { firstIndex: marks[1]!.firstIndex, mark: FORGOTTEN_MARK }, ...marks.slice(-countMax)];
}
