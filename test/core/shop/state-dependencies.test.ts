import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import type { FoldedEvent } from '../../../src/core/model/aggregate.js';
import { extendedStateVersion } from '../../../src/core/model/built-in-versions.js';
import { valueAt } from '../../../src/core/model/json-value.js';
import { customer } from '../../../src/core/shop/customer.js';
import { withStatedTimes } from '../../../src/core/shop/order-times.js';
import { eventTypesBehind } from '../../../src/core/shop/state-dependencies.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { RandomEvents } from '../../features/segments/reference/random-events.js';

const NOW_MS = Date.UTC(2028, 0, 1);
const SUMS = ['placedMinor', 'cancelledMinor', 'paidMinor', 'refundedMinor'].map((sum) => [
  'spend',
  'EUR',
  sum,
]);
const FIELDS = Object.keys(customer.initial).map((field) => [field]);

function historyOf(seed: number): FoldedEvent[] {
  const generated = new RandomEvents(Prng.seeded(seed), 'ana', false, () => NOW_MS).events('customer', 40, [
    'ben',
  ]);
  return generated.map(({ type, data, occurredAtMs }, revision) => ({
    ...customer.check(type, undefined, data),
    type,
    customerId: 'ana',
    revision,
    occurredAtMs: occurredAtMs ?? NOW_MS + revision,
    isTimeGiven: occurredAtMs !== undefined,
    recordedAtMs: NOW_MS + revision,
    metadata: type === 'order-reported' ? withStatedTimes({}, { firstAtMs: seed, lastAtMs: seed }) : {},
  }));
}

it('the events behind a path give the value of a whole fold', () => {
  const seenTypes = new Set<string>();
  const wrong = new Set<string>();
  for (let seed = 1; seed <= 150; seed++) {
    const events = historyOf(seed);
    const stateOf = (types?: ReadonlySet<string>) =>
      events
        .filter(({ type }) => types?.has(type) ?? true)
        .reduce(customer.fold, customer.initial as unknown);
    const whole = stateOf();
    const compare = (path: string[], types: ReadonlySet<string> | undefined, absent?: number) => {
      if (!isDeepStrictEqual(valueAt(stateOf(types), path) ?? absent, valueAt(whole, path) ?? absent))
        wrong.add(path.join('.'));
    };
    for (const path of [...FIELDS, ...SUMS]) compare(path, eventTypesBehind(customer, path));
    for (const path of SUMS) compare(path, eventTypesBehind(customer, path, true), 0);
    compare(['changedAtMs', 'email'], eventTypesBehind(customer, ['profile']));
    for (const { type } of events) seenTypes.add(type);
  }
  expect([...wrong]).toEqual([]);
  expect([...seenTypes].sort()).toEqual(customer.eventTypes.toSorted());
});

it('a sum of payments needs no order', () => {
  const types = eventTypesBehind(customer, ['spend', 'EUR', 'paidMinor'], true);
  expect(types).toEqual(new Set(['payment-received', 'payment-corrected']));
});

it("an extension may read any event, and so may a user's own customer", () => {
  expect(
    eventTypesBehind({ ...customer, stateVersion: extendedStateVersion(customer, 1) }, ['tags']),
  ).toBeUndefined();
  expect(eventTypesBehind({ ...customer, stateVersion: 1 }, ['tags'])).toBeUndefined();
});
