import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ErrorCode, RingfoldError } from '../../../src/core/errors.js';
import {
  type CustomerState,
  customer,
  defineAggregate,
  type Money,
  z,
} from '../../../src/core/model/index.js';
import { customerEvents } from '../../../src/core/shop/customer-events.js';
import { customerIndexes } from '../../../src/core/shop/customer-indexes.js';
import { occurredAtMs, recorded } from '../../support/given.js';

const label = fc.constantFrom('vip', 'b2b', 'email-marketing', 'analytics', 'constructor');
const orderId = fc.constantFrom('o-1', 'o-2', 'o-3');
const money = fc.record({
  amountMinor: fc.integer({ min: 0, max: 1_000_000_000_000 }),
  currency: fc.constantFrom('USD', 'EUR', 'JPY'),
});
const difference = fc.record({
  amountMinor: fc.integer({ min: -1_000_000_000_000, max: 1_000_000_000_000 }),
  currency: fc.constantFrom('USD', 'EUR', 'JPY'),
});
const order = { orderId, itemCount: fc.integer({ min: 1, max: 50 }), total: money };
const text = fc.string({ minLength: 1, maxLength: 200, unit: 'binary' });
const items = fc.array(
  fc.record({ name: text, quantity: fc.integer({ min: -5, max: 5 }), price: difference }),
);
const points = fc.integer({ min: 1, max: 10_000 });
const optional = (...keys: string[]) => ({ requiredKeys: keys as [] });

/** Any valid data of each of the customer's events. */
const dataByType: Record<string, fc.Arbitrary<unknown>> = {
  registered: fc.record(
    { name: text, channel: label, email: fc.constant('b@example.com'), phone: fc.constant('+1 555 0101') },
    optional(),
  ),
  'name-changed': fc.record({ name: text }),
  'email-changed': fc.record({ email: fc.constantFrom('a@example.com', 'ü@example.com') }),
  'phone-changed': fc.record({ phone: fc.constantFrom(null, '+1 555 0100') }),
  'address-changed': fc.record({
    address: fc.option(fc.record({ street: text, city: fc.constant('Oslo'), country: fc.constant('NO') })),
  }),
  'consent-given': fc.record({ purpose: label }),
  'consent-withdrawn': fc.record({ purpose: label }),
  'order-placed': fc.record({ ...order, items }, optional('orderId', 'itemCount', 'total')),
  'order-itemized': fc.record({ orderId, items }),
  'order-cancelled': fc.record({ ...order, reason: text }, optional('orderId', 'itemCount', 'total')),
  'order-corrected': fc.record({ orderId, itemCount: fc.integer({ min: -50, max: 50 }), total: difference }),
  'registration-corrected': fc.constant({}),
  'traits-changed': fc.record({
    traits: fc.dictionary(fc.constantFrom('plan', 'constructor'), fc.constantFrom('pro', 5, null), {
      noNullPrototype: true,
    }),
  }),
  'order-voided': fc.record(order),
  'order-reported': fc.record({ orderId, items }, optional()),
  'cancellation-corrected': fc.record(
    { ...order, total: difference, reopened: fc.constant(true) },
    optional('orderId', 'itemCount', 'total'),
  ),
  'payment-received': fc.record({ amount: money, orderId }, optional('amount')),
  'payment-corrected': fc.record({ amount: difference, orderId }, optional('amount')),
  'payment-refunded': fc.record({ amount: money, reason: text }, optional('amount')),
  'refund-corrected': fc.record({ amount: difference, orderId }, optional('amount')),
  'loyalty-points-earned': fc.record({ points }),
  'loyalty-points-spent': fc.record({ points }),
  tagged: fc.record({ tag: label }),
  untagged: fc.record({ tag: label }),
  'note-added': fc.record({ text, author: text }, optional('text')),
  'merged-into': fc.record({ customerId: text }),
  closed: fc.record({ reason: text }, optional()),
};

const anyEvent = fc.constantFrom(...customer.eventTypes).chain((type) => {
  const data = dataByType[type];
  if (!data) throw new Error(`no data for '${type}' in this test`);
  return fc.record({
    type: fc.constant(type),
    data,
    occurredAtMs: fc.integer({ min: 0, max: occurredAtMs(0) }),
  });
});
const anyHistory = fc
  .array(anyEvent, { maxLength: 40 })
  .map((events) =>
    events.map((event, revision) =>
      recorded({ ...event, ...customer.check(event.type, 1, event.data), revision }),
    ),
  );

function foldAll(state: unknown, history: readonly ReturnType<typeof recorded>[]): CustomerState {
  return history.reduce((sofar, event) => customer.fold(sofar, event), state) as CustomerState;
}

describe('the customer model, for any history', () => {
  it.each(customerIndexes)(
    'keys of index $name change with the events that it names, and no others',
    async (index) => {
      await fc.assert(
        fc.property(anyHistory, (history) => {
          history.reduce((state, event) => {
            const next = customer.fold(state, event);
            if (!index.eventTypes.has(event.type))
              expect(index.keysOf(next, 'ana')).toEqual(index.keysOf(state, 'ana'));
            return next;
          }, customer.initial as unknown);
        }),
      );
    },
  );

  it('folds on from a stored state as if it had never been stored', async () => {
    await fc.assert(
      fc.property(anyHistory, fc.nat(40), (history, at) => {
        const stored = JSON.stringify(foldAll(customer.initial, history.slice(0, at)));
        const resumed = foldAll(JSON.parse(stored), history.slice(at));
        expect(JSON.stringify(resumed)).toBe(JSON.stringify(foldAll(customer.initial, history)));
      }),
    );
  });

  it('keeps its state JSON, and never changes one it has given', async () => {
    await fc.assert(
      fc.property(anyHistory, (history) => {
        let state: unknown = customer.initial;
        for (const event of history) {
          const before = JSON.stringify(state);
          const next = customer.fold(state, event);
          expect(JSON.stringify(state)).toBe(before);
          // Not `toStrictEqual`, which a member of the name `constructor` leads astray.
          expect(isDeepStrictEqual(JSON.parse(JSON.stringify(next)), next)).toBe(true);
          state = next;
        }
      }),
    );
  });

  it('sums what a plain loop sums', async () => {
    await fc.assert(
      fc.property(anyHistory, (history) => {
        const { orders, spend, points: balance } = foldAll(customer.initial, history);
        const sums = { placed: 0, usdMinor: 0, points: 0 };
        for (const { type, data } of history) {
          const { total, points: some } = data as { total: Money; points: number };
          if (type === 'order-placed') sums.placed += 1;
          if (type === 'order-voided') sums.placed -= 1;
          if (type === 'order-voided' && total.currency === 'USD') sums.usdMinor -= total.amountMinor;
          const isOrder = type === 'order-placed' || type === 'order-corrected';
          if (isOrder && total.currency === 'USD') sums.usdMinor += total.amountMinor;
          if (type === 'loyalty-points-earned') sums.points += some;
          if (type === 'loyalty-points-spent') sums.points -= some;
        }
        expect({ placed: orders.placed, usdMinor: spend.USD?.placedMinor ?? 0, points: balance }).toEqual(
          sums,
        );
      }),
    );
  });
});

describe('history that is told in any order', () => {
  /** Few labels and values, so that events contradict each other as often as possible. */
  const fact = fc.constantFrom(
    { type: 'registered', data: { name: 'Ada Lovelace', phone: '555-0100' } },
    { type: 'registered', data: { name: 'Ada King', email: 'ada@example.com' } },
    { type: 'name-changed', data: { name: 'Countess of Lovelace' } },
    { type: 'email-changed', data: { email: 'lovelace@example.com' } },
    { type: 'phone-changed', data: { phone: '555-0199' } },
    { type: 'phone-changed', data: { phone: null } },
    {
      type: 'address-changed',
      data: { address: { street: '12 St James Square', city: 'London', country: 'GB' } },
    },
    { type: 'address-changed', data: { address: null } },
    { type: 'consent-given', data: { purpose: 'constructor' } },
    { type: 'consent-withdrawn', data: { purpose: 'constructor' } },
    { type: 'consent-given', data: { purpose: '2024' } },
    { type: 'tagged', data: { tag: 'vip' } },
    { type: 'untagged', data: { tag: 'vip' } },
    { type: 'tagged', data: { tag: 'constructor' } },
    { type: 'untagged', data: { tag: 'constructor' } },
    { type: 'tagged', data: { tag: 'b2b' } },
    { type: 'note-added', data: { text: 'likes machines' } },
    { type: 'note-added', data: { text: 'likes numbers' } },
    { type: 'merged-into', data: { customerId: 'c-2' } },
    { type: 'merged-into', data: { customerId: 'c-3' } },
    { type: 'closed', data: {} },
    { type: 'closed', data: { reason: 'asked to' } },
    {
      type: 'order-placed',
      data: { orderId: 'o-1', itemCount: 1, total: { amountMinor: 5, currency: 'EUR' } },
    },
  );
  const told = (events: readonly ReturnType<typeof recorded>[]) =>
    foldAll(
      customer.initial,
      events.map((event, revision) => ({ ...event, revision })),
    );

  it('gives the state that it gives in the order in which it happened', async () => {
    const history = fc.array(fact, { minLength: 2, maxLength: 12 }).map((events) =>
      events.map((event, at) =>
        recorded({
          ...event,
          occurredAtMs: occurredAtMs(at),
          isTimeGiven: true,
          recordedAtMs: occurredAtMs(events.length),
        }),
      ),
    );
    const inTwoOrders = history.chain((events) =>
      fc.tuple(fc.constant(events), fc.shuffledSubarray(events, { minLength: events.length })),
    );
    await fc.assert(
      fc.property(inTwoOrders, ([happened, arrived]) => {
        expect(isDeepStrictEqual(told(arrived), told(happened))).toBe(true);
      }),
      { numRuns: 3000 },
    );
  });
});

describe('a correction of the customer model', () => {
  const told = fc.record({
    itemCount: fc.integer({ min: 1, max: 50 }),
    amountMinor: money.map((some) => some.amountMinor),
  });
  const inEuros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
  const story = (...events: { type: string; data: unknown }[]) =>
    foldAll(
      customer.initial,
      events.map(({ type, data }) => recorded({ type, ...customer.check(type, undefined, data) })),
    );

  it('gives an order the sums that it would have had if it had been told right at first', async () => {
    await fc.assert(
      fc.property(told, told, (wrong, right) => {
        const placed = ({ itemCount, amountMinor }: typeof wrong) => ({
          type: 'order-placed',
          data: { orderId: 'o-1', itemCount, total: inEuros(amountMinor) },
        });
        const corrected = {
          type: 'order-corrected',
          data: {
            orderId: 'o-1',
            itemCount: right.itemCount - wrong.itemCount,
            total: inEuros(right.amountMinor - wrong.amountMinor),
          },
        };
        expect(story(placed(wrong), corrected)).toEqual(story(placed(right)));
      }),
    );
  });

  it('does the same for a payment', async () => {
    await fc.assert(
      fc.property(told, told, (wrong, right) => {
        const received = (amountMinor: number) => ({
          type: 'payment-received',
          data: { amount: inEuros(amountMinor) },
        });
        const corrected = {
          type: 'payment-corrected',
          data: { amount: inEuros(right.amountMinor - wrong.amountMinor) },
        };
        expect(story(received(wrong.amountMinor), corrected)).toEqual(story(received(right.amountMinor)));
      }),
    );
  });
});

describe('checking whatever comes', () => {
  const anything = fc.anything({ withBigInt: true, withDate: true, withMap: true, withSparseArray: true });

  it('answers with checked data or a RingfoldError of the right kind', async () => {
    const expected: ErrorCode[] = ['UNKNOWN_EVENT', 'INVALID_EVENT', 'MODEL_OUTDATED'];
    const type = fc.oneof(fc.constantFrom(...customer.eventTypes), fc.string());
    const version = fc.oneof(fc.constant(undefined), fc.integer(), fc.double());
    await fc.assert(
      fc.property(type, version, anything, (name, number, data) => {
        try {
          expect(customer.check(name, number, data).version).toBe(1);
        } catch (thrown) {
          expect(thrown).toBeInstanceOf(RingfoldError);
          expect(expected).toContain((thrown as RingfoldError).code);
        }
      }),
      { numRuns: 500 },
    );
  });

  it('never lets through what JSON would change', async () => {
    const open = defineAggregate({
      type: 'open',
      stateVersion: 1,
      initial: null,
      events: { any: { schema: z.any(), fold: (state) => state } },
    });
    await fc.assert(
      fc.property(anything, (data) => {
        let checked: unknown;
        try {
          checked = open.check('any', undefined, data).data;
        } catch (thrown) {
          expect(thrown).toBeInstanceOf(RingfoldError);
          return;
        }
        expect(JSON.parse(JSON.stringify(checked))).toEqual(checked);
      }),
      { numRuns: 1000 },
    );
  });

  it('refuses every member that a customer event does not know', () => {
    for (const schema of Object.values(customerEvents)) {
      expect(schema.safeParse({ surprise: 1 }).error?.issues.map((issue) => issue.code)).toContain(
        'unrecognized_keys',
      );
    }
  });
});

describe('upcasting', () => {
  it('takes any version through every step to the current one, in checks and in folds alike', async () => {
    const anyChain = fc
      .integer({ min: 1, max: 12 })
      .chain((version) =>
        fc.record({ version: fc.constant(version), from: fc.integer({ min: 1, max: version }) }),
      );
    await fc.assert(
      fc.property(anyChain, ({ version, from }) => {
        const steps = Array.from({ length: version - 1 }, (_, index) => index + 1);
        const traced = defineAggregate({
          type: 'traced',
          stateVersion: 1,
          initial: [] as readonly number[],
          events: {
            step: {
              version,
              schema: z.array(z.int()),
              upcast: Object.fromEntries(steps.map((step) => [step, (data: number[]) => [...data, step]])),
              fold: (_, event) => event.data,
            },
          },
        });
        const taken = steps.filter((step) => step >= from);
        expect(traced.check('step', from, [])).toEqual({ version, data: taken });
        expect(traced.fold([], recorded({ type: 'step', version: from, data: [] }))).toEqual(taken);
      }),
    );
  });
});
