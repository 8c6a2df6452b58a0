import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { equalKeyRanges } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';

it('finds the partition of each hash, however often partitions were split', async () => {
  const cut = fc.record({ partition: fc.nat(), at: fc.double({ min: 0, max: 1, noNaN: true }) });
  const hash = fc.integer({ min: 0, max: HASH_SPACE_SIZE - 1 });
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 5 }),
      fc.array(cut, { maxLength: 12 }),
      fc.array(hash),
      (count, cuts, hashes) => {
        let map = new PartitionMap(equalKeyRanges(count));
        for (const { partition, at } of cuts) {
          const number = partition % map.ranges.length;
          const { start, end } = map.ranges[number]!;
          const atHash = Math.floor(start + at * (end - start));
          if (atHash > start && atHash < end)
            map = map.split({ partition: number, child: map.ranges.length, atHash });
        }
        for (const one of [0, HASH_SPACE_SIZE - 1, ...hashes, ...map.ranges.map(({ start }) => start)]) {
          const holders = [...map.ranges.keys()].filter(
            (number) => map.ranges[number]!.start <= one && one < map.ranges[number]!.end,
          );
          expect(holders).toEqual([map.numberOf(one)]);
          expect(map.numbersIn({ start: one, end: one + 1 })).toEqual(holders);
        }
      },
    ),
    { numRuns: 300 },
  );
});

it('leaves out what is about to be split off', () => {
  const map = new PartitionMap([...equalKeyRanges(2), { start: 5, end: 5 }], 2);
  expect(map.inOrder).toEqual([0, 1]);
  expect(map.numberOf(5)).toBe(0);
  expect(map.rangeOf(2)).toBeUndefined();
  expect(map.withDescendants(2)).toEqual([]);
  expect(map.split({ partition: 0, child: 2, atHash: 5 }).numberOf(5)).toBe(2);
});

it('knows the descendants of each partition', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 4 }), fc.array(fc.nat(), { maxLength: 12 }), (count, picks) => {
      let map = new PartitionMap(equalKeyRanges(count));
      const ancestors = map.inOrder.map((number) => [number]);
      for (const pick of picks) {
        const [partition, child] = [pick % ancestors.length, ancestors.length];
        const { start, end } = map.ranges[partition]!;
        map = map.split({ partition, child, atHash: Math.floor((start + end) / 2) });
        ancestors.push([...ancestors[partition]!, child]);
      }
      for (const number of map.inOrder)
        expect(map.withDescendants(number)).toEqual(
          map.inOrder.filter((one) => ancestors[one]!.includes(number)),
        );
    }),
  );
});
