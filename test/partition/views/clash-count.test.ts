import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { KeyRow } from '../../../src/core/key-pages.js';
import { comparePlaces } from '../../../src/core/key-pages.js';
import { equalKeyRanges } from '../../../src/core/key-range.js';
import { customer, defineIndex } from '../../../src/core/model/index.js';
import { encodeKey } from '../../../src/core/model/ordered-key.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import { ClashCount } from '../../../src/service/queries/clash-count.js';
import { ManualClock } from '../../support/manual-clock.js';

const login = defineIndex({
  name: 'login',
  version: 2,
  of: customer,
  unique: true,
  keys: ({ tags }) => tags,
});
const older = defineIndex({ name: 'login', version: 1, of: customer, unique: true, keys: () => [] });

/** What each partition has, given out in pages of so many rows. */
function counting(partitions: readonly (readonly KeyRow[])[], pageRows: number) {
  const clock = new ManualClock();
  const map = new PartitionMap(equalKeyRanges(partitions.length));
  let pages = 0;
  const count = new ClashCount({
    indexes: [older, login],
    clock,
    ownership: { map, owns: () => true },
    queries: {
      keysOf: async (index, { start }, after) => {
        expect(index).toBe(login);
        pages++;
        const rows = partitions[map.numberOf(start)]!.filter(
          (row) => after === undefined || comparePlaces(row, after) > 0,
        );
        return { rows: rows.slice(0, pageRows), hasMore: rows.length > pageRows };
      },
    },
  });
  return { count, clock, pages: () => pages };
}

it('finds the keys that several customers have, in whichever partitions these are', async () => {
  const place = fc.record({ key: fc.nat(12), customer: fc.nat(30) });
  await fc.assert(
    fc.property(
      fc.array(place, { maxLength: 60 }),
      fc.integer({ min: 1, max: 5 }),
      async (places, pageRows) => {
        const unique = [...new Map(places.map((one) => [`${one.key} ${one.customer}`, one])).values()];
        const rows = unique.map(({ key, customer }) => ({
          key: encodeKey(key),
          who: Uint8Array.of(customer),
          value: new Uint8Array(0),
        }));
        const partitions = [0, 1, 2].map((at) =>
          rows.filter(({ who }) => who[0]! % 3 === at).sort(comparePlaces),
        );
        const { count } = counting(partitions, pageRows);
        await count.refresh();
        const shared = [...Map.groupBy(unique, ({ key }) => key)]
          .filter(([, { length }]) => length > 1)
          .map(([key]) => key);
        const found = count.latest.get(login)!;
        expect(found.count).toBe(shared.length);
        if (shared.length > 0) expect(shared).toContain(found.example);
      },
    ),
  );
});

it('counts once, however many ask', async () => {
  const { count, pages } = counting([[]], 1);
  await Promise.all([count.refresh(), count.refresh()]);
  expect(pages()).toBe(1);
});
