import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { eventsToAdd, removalsInForce, suppressionOf } from '../../../src/core/shop/suppression.js';

const facts = fc.array(fc.record({ removedAtMs: fc.integer({ min: 1, max: 6 }), isLifted: fc.boolean() }), {
  minLength: 1,
});

it('a removal is in force unless some list has lifted it, in any order of the lists', async () => {
  await fc.assert(
    fc.property(fc.array(facts), (lists) => {
      const stream: { type: string; data: object }[] = [];
      for (const list of lists) {
        const events = list.map(({ removedAtMs, isLifted }) =>
          isLifted
            ? { type: 'lifted', data: { removedAtMs, atMs: 9 } }
            : { type: 'suppressed', data: { atMs: removedAtMs } },
        );
        const missing = () => eventsToAdd(suppressionOf('id', events)!, suppressionOf('id', stream));
        stream.push(...missing());
        expect(missing()).toEqual([]);
      }
      const expected = [1, 2, 3, 4, 5, 6].filter((atMs) => {
        const own = lists.flat().filter(({ removedAtMs }) => removedAtMs === atMs);
        return own.length > 0 && !own.some(({ isLifted }) => isLifted);
      });
      expect(removalsInForce(suppressionOf('id', stream))).toEqual(expected);
    }),
  );
});
