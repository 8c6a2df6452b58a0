import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { spansOf } from '../../../src/adapters/leveldb/table-spans.js';
import type { LiveTable } from '../../../src/adapters/leveldb/verify/manifest.js';

type Pair = readonly [number, number];

const keyOf = (number: number) => Buffer.of(number >> 8, number);
const numberOf = (key: Uint8Array) => Buffer.from(key).readUInt16BE();

function spans(ranges: readonly Pair[], bounds: readonly Pair[]) {
  const tables = bounds.map(([first, last], number): LiveTable => {
    const keys = { first: keyOf(first), last: keyOf(last) };
    return { number, level: 1, sizeBytes: 1, keys, internalKeys: keys };
  });
  const byteRanges = ranges.map(([start, end]) => ({ start: keyOf(start), end: keyOf(end) }));
  return spansOf(byteRanges, tables).map((span) => ({
    range: [numberOf(span.start), numberOf(span.end)] as const,
    tables: span.tables.map(({ number }) => number),
  }));
}

test('ranges become one span unless a whole table lies between them', () => {
  const tables = [0, 10, 20, 30].map((first): Pair => [first, first + 9]);
  const ranges = [35, 1, 5, 12, 50].map((start): Pair => [start, start + 1]);
  expect(spans(ranges, tables)).toEqual([
    { range: [1, 13], tables: [0, 1] },
    { range: [35, 51], tables: [3] },
  ]);
});

test('a long span is divided, so that a close does not wait for all of it', () => {
  const tables = Array.from({ length: 150 }, (_, at): Pair => [2 * at, 2 * at + 1]);
  expect(spans([[0, 1000]], tables).map((span) => span.tables.length)).toEqual([64, 64, 22]);
});

test('each key of a range and a table is in exactly one span, which names that table', async () => {
  const pair = fc
    .tuple(fc.nat(300), fc.integer({ min: 1, max: 60 }))
    .map(([at, more]): Pair => [at, at + more]);
  const pairs = (maxLength: number) => fc.array(pair, { maxLength, size: 'max' });
  await fc.assert(
    fc.property(pairs(10), pairs(150), (ranges, tables) => {
      const found = spans(ranges, tables);
      for (let key = 0; key <= 360; key++) {
        const holders = [...tables.keys()].filter((at) => tables[at]![0] <= key && key <= tables[at]![1]);
        if (holders.length === 0 || !ranges.some(([start, end]) => start <= key && key < end)) continue;
        const covering = found.filter(({ range }) => range[0] <= key && key < range[1]);
        expect(covering.map((span) => holders.every((at) => span.tables.includes(at)))).toEqual([true]);
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});
