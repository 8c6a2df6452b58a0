import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type KeyRow, mergePages } from '../../src/core/key-pages.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';

const rowOf = (key: number, value = 1): KeyRow => ({
  key: Uint8Array.of(key),
  who: NO_BYTES,
  value: Uint8Array.of(value),
});
const counted = (rows: readonly KeyRow[]) => rowOf(rows[0]!.key[0]!, rows.length);

test('a merged page has the first keys of all partitions, each with all its rows', () => {
  const partitions = fc.array(fc.uniqueArray(fc.nat(20)), { maxLength: 6 });
  fc.assert(
    fc.property(partitions, fc.integer({ min: 1, max: 12 }), fc.boolean(), (all, limit, isDescending) => {
      const sorted = (keys: Iterable<number>) => [...keys].sort((a, b) => (isDescending ? b - a : a - b));
      const pages = all.map((keys) => ({
        rows: sorted(keys)
          .slice(0, limit)
          .map((key) => rowOf(key)),
        hasMore: keys.length > limit,
      }));
      const keys = sorted(new Set(all.flat()));
      expect(mergePages(pages, { limit, isDescending }, counted)).toEqual({
        rows: keys.slice(0, limit).map((key) => rowOf(key, all.filter((one) => one.includes(key)).length)),
        hasMore: keys.length > limit,
      });
    }),
  );
});

test('a merge leaves alone the rows that come long after its page', () => {
  const [partitions, limit] = [8, 32];
  const touched = new Set<number>();
  const watched = (key: number): KeyRow => ({
    ...rowOf(key),
    get key() {
      touched.add(key);
      return Uint8Array.of(key);
    },
  });
  const pages = Array.from({ length: partitions }, (_, partition) => ({
    rows: Array.from({ length: limit }, (_, at) => watched(at * partitions + partition)),
    hasMore: false,
  }));
  expect(mergePages(pages, { limit, isDescending: false }, counted).rows).toHaveLength(limit);
  expect(touched.size).toBeLessThanOrEqual(limit + partitions);
});
