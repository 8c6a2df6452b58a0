import { assert } from '../lib/assert.js';
import { equalKeyRanges, findKeyRange, type KeyRange } from './key-range.js';

/**
 * Maps hashes to partitions. A partition never changes its number or the start of its range, and a part that is split
 * off gets the next number. So numbers follow the order of the ranges only until the first split.
 */
export class PartitionMap {
  /** Indexed by number. A partition that is about to be split off has an empty range. */
  readonly ranges: readonly KeyRange[];
  /** The numbers of the partitions with a range that is not empty, in the order of their ranges. */
  readonly inOrder: readonly number[];
  /** The number of partitions that the cluster was founded with. */
  readonly foundedCount: number;
  private readonly founded: readonly KeyRange[];
  private readonly ordered: readonly KeyRange[];

  constructor(ranges: readonly KeyRange[], foundedCount = ranges.length) {
    this.ranges = ranges;
    this.foundedCount = foundedCount;
    this.founded = foundedCount === 0 ? [] : equalKeyRanges(foundedCount);
    this.inOrder = [...ranges.keys()]
      .filter((number) => ranges[number]!.end > ranges[number]!.start)
      .sort((one, other) => ranges[one]!.start - ranges[other]!.start);
    this.ordered = this.inOrder.map((number) => ranges[number]!);
  }

  /** No cluster is known, and no partition. */
  get isEmpty(): boolean {
    return this.inOrder.length === 0;
  }

  numberOf(hash: number): number {
    assert(!this.isEmpty, 'partitions are known before customers are looked for');
    return this.inOrder[findKeyRange(this.ordered, hash)]!;
  }

  /** Undefined if there is no such partition, or if this map does not have the split that gives it a range. */
  rangeOf(number: number): KeyRange | undefined {
    const range = this.ranges[number];
    return range !== undefined && range.end > range.start ? range : undefined;
  }

  /** The partition and all that were split off from it, in order. Empty if the partition has no range. */
  withDescendants(number: number): readonly number[] {
    const founded = this.founded[number];
    if (founded !== undefined) return this.numbersIn(founded);
    if (this.rangeOf(number) === undefined) return [];
    // The partition's original range ended where the next older partition begins.
    const following = this.inOrder.slice(this.inOrder.indexOf(number));
    const olderAt = following.findIndex((other) => other < number);
    return olderAt === -1 ? following : following.slice(0, olderAt);
  }

  /** All partitions with hashes in the range, in order. */
  numbersIn({ start, end }: KeyRange): readonly number[] {
    return this.inOrder.filter((_, at) => this.ordered[at]!.start < end && this.ordered[at]!.end > start);
  }

  /** Returns the partition's range at the cluster's founding. A position without a range of its own refers to this one. */
  foundedRange(number: number): KeyRange | undefined {
    return this.founded[number];
  }

  /**
   * The partition that had the hash when the cluster was founded. Clients and session tokens use this number, because
   * clients of the first release know no others.
   */
  foundedNumberOf(hash: number): number {
    assert(this.founded.length > 0, 'a cluster is known before its partitions are looked for');
    return findKeyRange(this.founded, hash);
  }

  /** Returns a map in which the upper part of a partition's range belongs to a new partition. */
  split({ partition, child, atHash }: { partition: number; child: number; atHash: number }): PartitionMap {
    const { start, end } = this.ranges[partition]!;
    const ranges = [...this.ranges];
    // Fill the gap with empty ranges: lower numbers may belong to splits that this node has not heard of yet.
    while (ranges.length < child) ranges.push({ start: 0, end: 0 });
    ranges[partition] = { start, end: atHash };
    ranges[child] = { start: atHash, end };
    return new PartitionMap(ranges, this.foundedCount);
  }
}
