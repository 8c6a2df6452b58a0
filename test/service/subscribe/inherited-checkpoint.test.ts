import { describe, expect, it } from 'vitest';
import { encodeCursor } from '../../../src/codec/checkpoint.js';
import type { Origin } from '../../../src/core/cluster/restore-origins.js';
import { HASH_SPACE_SIZE } from '../../../src/core/hash.js';
import { equalKeyRanges, type KeyRange } from '../../../src/core/key-range.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import { inheritedCursors } from '../../../src/service/subscribe/inherited-checkpoint.js';

const eighths = (from: number, to: number): KeyRange => ({
  start: (from * HASH_SPACE_SIZE) / 8,
  end: (to * HASH_SPACE_SIZE) / 8,
});

/** Partition 2 was split off from 0, and 3 from 2. Both have the same customers in the restored cluster. */
const RANGES = [eighths(0, 2), eighths(4, 8), eighths(2, 3), eighths(3, 4)];
const ORIGIN: Origin = {
  clusterId: 'old',
  takenAtMs: 0,
  restoredAtMs: 0,
  foundedPartitionCount: 2,
  indexBase: 0,
  parts: RANGES.map((range, partition) => ({
    ...range,
    partition,
    index: 10,
    restoredAtIndex: 1,
    marks: [],
  })),
};
const RESTORED = { clusterId: 'new', map: new PartitionMap(equalKeyRanges(8)), origins: [ORIGIN] };

function resume(named: number[], followed: Record<number, KeyRange>) {
  const cursors = Object.entries(followed).map(
    ([number, range]) => [Number(number), encodeCursor({ fromIndex: 5, sentEvents: 0, range })] as const,
  );
  return inheritedCursors({ clusterId: 'old', cursors: new Map(cursors) }, named, RESTORED);
}

describe('after a restore, a subscriber to a partition that was split off', () => {
  it.each<[string, Record<number, KeyRange>]>([
    ['before', { 2: eighths(2, 4) }],
    ['after', { 2: eighths(2, 3), 3: eighths(3, 4) }],
  ])('must name both of its parts, with a checkpoint from %s the second split', (_, followed) => {
    expect(() => resume([2], followed)).toThrow('Name these partitions instead: 2, 3');
    expect(resume([2, 3], followed).size).toBe(1);
  });

  it('continues if it has followed only the part that it names', () => {
    expect(resume([2], { 2: eighths(2, 3) }).size).toBe(1);
  });
});
