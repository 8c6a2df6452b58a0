import { expect, it } from 'vitest';
import { encodeCursor } from '../../src/codec/checkpoint.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { customer, defineIndex } from '../../src/core/model/index.js';
import type { Feed } from '../../src/partition/feed/feed.js';
import { SlotKeys } from '../../src/partition/rows/keys.js';
import { idOf } from '../../src/partition/views/derive-step.js';
import { Deriver } from '../../src/partition/views/deriver.js';
import { SharedTimeSlice } from '../../src/partition/views/shared-time-slice.js';
import { ManualClock } from '../support/manual-clock.js';

it('goes on when what it knows is forgotten while it looks for customers who have left', async () => {
  const byTag = defineIndex({ name: 'by-tag', version: 1, of: customer, keys: ({ tags }) => tags });
  const cursor = { fromIndex: 7, sentEvents: 0 };
  const record = {
    ...{
      id: idOf(byTag),
      number: 1,
      counter: 1,
      fingerprint: byTag.fingerprint,
      cursor: encodeCursor(cursor),
    },
    ...{ aggregateType: 'customer', isByCustomer: false },
  };
  const clock = new ManualClock();
  let lookups = 0;
  const deriver: Deriver = new Deriver({
    ...{ aggregate: () => customer, keys: new SlotKeys(1), clock, row: () => undefined },
    ...{ definitions: [byTag], range: () => ({ start: 0, end: 2 ** 32 }), turns: new SharedTimeSlice(clock) },
    ...{ onFailure: () => undefined, onSlow: () => undefined, onChanged: () => undefined },
    stateOf: () => expect.unreachable('there is no event'),
    keepers: () => ({ keepers: [record], nextNumber: 2 }),
    feed: () => ({ cursor, isBehind: false, close: () => undefined }) as unknown as Feed,
    propose: () => expect.unreachable('there is nothing to write down'),
    ...{ readIndexNow: () => 7, appliedIndex: () => 7, whenApplied: () => Promise.resolve() },
    featureLevel: () => FEATURE_LEVEL,
    expiredTotals: () => Promise.resolve([]),
    leftCustomers: () => {
      if (lookups++ === 0) deriver.forget();
      return Promise.resolve({ customerIds: [], totals: [] });
    },
  });
  expect(await deriver.step(7)).toBe(true);
  expect(await deriver.step(7)).toBe(false);
  expect(lookups).toBe(2);
});
