import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import { Caller } from '../../../src/core/access/caller.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel, customer, defineAggregate } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import { checkSalesPredicate } from '../../../src/features/segments/check-paths.js';
import { checkPredicate } from '../../../src/features/segments/check-predicate.js';
import { evaluate, type Facts } from '../../../src/features/segments/evaluate.js';
import type { FactEvent } from '../../../src/features/segments/event-matches.js';
import { SEGMENT_LIMITS } from '../../../src/features/segments/limits.js';
import { parsePredicate, type SalesPredicate } from '../../../src/features/segments/predicate.js';
import { refusalOf } from '../../../src/features/segments/rights.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { factsWith } from './facts.js';

const DAY_MS = 86_400_000;
const NOW_MS = 1000 * DAY_MS;
const events = {
  seen: { schema: z.strictObject({ page: z.string() }), fold: <State>(state: State) => state },
};
const model = createModel([
  customer,
  activity,
  defineAggregate({
    type: 'visits',
    stateVersion: 1,
    initial: { count: 0 },
    events,
    retain: { maxAgeMs: 30 * DAY_MS },
  }),
  defineAggregate({
    type: 'latest',
    stateVersion: 1,
    initial: { count: 0 },
    events,
    retain: { maxCount: 5 },
  }),
  defineAggregate({
    type: 'cards',
    stateVersion: 1,
    initial: { list: [{ number: 0 }], total: 0 },
    events: {
      ...events,
      picked: { ...events.seen, schema: z.strictObject({ sizes: z.array(z.number()) }) },
      rated: {
        ...events.seen,
        schema: z.strictObject({ rating: z.strictObject({ stars: z.number() }).nullable() }),
      },
    },
    mask: ['list.*.number'],
  }),
]);
const parse = (condition: unknown) => parsePredicate(JSON.stringify(condition), model);

async function check(condition: unknown, sample: unknown[] = []): Promise<void> {
  await checkPredicate(parse(condition), model, async () => sample);
}

describe('a condition is refused', () => {
  const nested = (depth: number): object => (depth === 0 ? { consent: 'a' } : { not: nested(depth - 1) });
  it.each<[unknown, string]>([
    [
      { all: [{ consent: 'a' }, { state: 'spend.EUR.paidMinr', gt: 1 }] },
      "condition.all[1]: the state of 'customer' has no 'spend.EUR.paidMinr'. Did you mean 'paidMinor'?",
    ],
    [{ state: 'spend.eur.paidMinor', gt: 1 }, "Did you mean 'EUR'?"],
    [{ state: 'spend.EUR', gt: 1 }, 'Name one of its fields: placedMinor'],
    [{ state: 'points', gt: '1' }, `'points' is a number, and cannot be compared with "1"`],
    [{ state: 'points', contains: 5 }, `'points' is a number, but 'contains' needs a text or a list`],
    [{ netSales: 'eur', gt: 1 }, 'three capital letters'],
    [{ netSales: 'EUR' }, 'a number of minor units'],
    [{ netSales: 'EUR', gt: '1' }, 'a number of minor units'],
    [{ state: 'points' }, 'it needs a comparison'],
    [{ state: 'tags[0]', eq: 'a' }, 'leave the index out'],
    [{ state: 'closed', eq: null }, "use 'exists'"],
    [{ state: 'cuont', aggregate: 'visits', gt: 1 }, "has no 'cuont'"],
    [{ state: 'count', aggregate: 'visit', gt: 1 }, "Did you mean 'visits'?"],
    [{ state: 'own', aggregate: '$segments', exists: true }, 'begins with $'],
    [{ did: 'order-plced' }, "Did you mean 'order-placed'?"],
    [{ did: 'Product Viewed' }, 'add "aggregate": "activity"'],
    [{ did: 'order-placed', whithin: '1d' }, "Did you mean 'within'?"],
    [{ did: 'order-placed', within: '90' }, 'like 90d'],
    [{ did: 'order-placed', eq: 'A-1' }, "into 'where'"],
    [{ did: 'order-placed', where: { 'items.skus': 'a' } }, "Did you mean 'sku'?"],
    [{ did: 'order-placed', sum: 'total.amountMinor', gt: 1 }, 'would mix currencies'],
    [{ did: 'order-placed', where: { 'total.currency': 'eur' } }, `is never "eur". Did you mean 'EUR'?`],
    [{ did: 'order-placed', sum: 'orderId', gt: 1 }, "'orderId' is a text"],
    [{ did: 'seen', aggregate: 'visits', within: '31d' }, 'for 30 d only'],
    [{ did: 'seen', aggregate: 'visits' }, 'for 30 d only'],
    [{ did: 'seen', aggregate: 'latest', within: '1d' }, 'only its latest 5'],
    [{ consent: 'Newsletter' }, 'neither capitals nor spaces'],
    [{ consnet: 'a' }, "Did you mean 'consent'?"],
    [{ consent: 'a', did: 'tagged' }, "join them with 'all'"],
    [{ any: [] }, 'needs a list of conditions'],
    [[], 'a condition is an object'],
    [nested(50), 'nested more than 16 levels deep'],
    [{ any: Array.from({ length: 100 }, () => ({ consent: 'a' })) }, 'it has 101 parts'],
    [
      { state: 'profile.name', eq: 'a'.repeat(SEGMENT_LIMITS.conditionBytesMax) },
      'at most 16384 are allowed',
    ],
    [{ did: 'order-placed', sum: 'itemCount' }, "'sum' needs a comparison"],
    [{ did: 'order-placed', where: true }, 'condition.where: it must be an object'],
    [{ did: 'order-placed', where: { orderId: {} } }, 'it needs a value or a comparison'],
    [{ did: 'order-placed', where: { '': 1 } }, 'the path is empty'],
    [{ did: 'rated', aggregate: 'cards', where: { 'rating.stars': 'five' } }, 'is a number'],
    [{ state: 'count', aggregate: 'visits', eq: 'a' }, "'count' is a number"],
    [{ state: 'closed', exists: 'yes' }, "'exists' needs true or false"],
    [{ state: 'points', gt: true }, "'gt' needs a number or a text"],
  ])('%#', (condition, message) => expect(check(condition)).rejects.toThrow(message));

  it('unless it fits the model, or a stored state has the field', async () => {
    await check({ state: 'list.number', aggregate: 'cards', gt: 1 });
    await check(nested(SEGMENT_LIMITS.depthMax));
    await check({ did: 'seen', aggregate: 'visits', within: '30d' });
    await check({ did: 'Product Viewed', aggregate: 'activity', where: { 'any.thing': 1 } });
    await expect(
      check({ state: 'lastPage', aggregate: 'visits', eq: '/' }, [{ lastPage: '/shop' }]),
    ).resolves.toBeUndefined();
  });
});

type Order = [daysAgo: number, data?: object];

function factsOf(state: object, ...orders: Order[]): Facts {
  return factsWith(NOW_MS, state, [ordersOf(...orders)]);
}

function ordersOf(...orders: Order[]): FactEvent[] {
  return orders.map(
    ([daysAgo, data], revision): FactEvent => ({
      customerId: 'ana',
      aggregateType: 'customer',
      type: 'order-placed',
      revision,
      data: utf8Bytes(JSON.stringify(data ?? {})),
      occurredAtMs: NOW_MS - daysAgo * DAY_MS,
      recordedAtMs: NOW_MS,
    }),
  );
}

describe('a comparison', () => {
  const state = { tags: ['VIP', 'new'], profile: { name: 'Ana Müller' }, closed: null, points: 5, spend: {} };
  it.each<[string, object, boolean]>([
    ['points', { gt: 4, lte: 5 }, true],
    ['points', { gt: 4, lt: 5 }, false],
    ['points', { in: [1, 5], ne: 4 }, true],
    ['profile.name', { contains: 'MÜLL' }, true],
    ['profile.name', { eq: 'ana müller' }, false],
    ['profile.email', { lt: 'z' }, false],
    ['profile.email', { ne: 'a' }, true],
    ['profile.constructor', { exists: true }, false],
    ['tags', { contains: 'vip' }, true],
    ['tags', { contains: 'vi' }, false],
    ['tags', { ne: 'new' }, false],
    ['closed', { exists: false }, true],
    ['spend.EUR.paidMinor', { lt: 1 }, true],
  ])('of %s with %o is %s', (path, comparison, holds) => {
    expect(evaluate(parse({ state: path, ...comparison }), factsOf(state)).holds).toBe(holds);
  });

  it('of events is about one item at a time, and sums only the matching items', () => {
    const facts = factsOf({}, [
      1,
      {
        items: [
          { sku: 'a', quantity: 1 },
          { sku: 'b', quantity: 7 },
        ],
      },
    ]);
    const did = (more: object) => evaluate(parse({ did: 'order-placed', ...more }), facts);
    expect(did({ where: { 'items.sku': 'a', 'items.quantity': { gt: 1 } } }).holds).toBe(false);
    expect(did({ where: { 'items.sku': ['a', 'c'] }, sum: 'items.quantity', gt: 0 }).value).toBe(1);
  });
});

it.each<[object, boolean, number]>([
  [{}, true, 10],
  [{ gte: 2 }, true, 8],
  [{ eq: 2 }, false, 1],
  [{ gte: 4 }, false, Number.POSITIVE_INFINITY],
])('a window with %o knows when time alone changes it', (comparison, holds, days) => {
  const verdict = evaluate(
    parse({ did: 'order-placed', within: '10d', ...comparison }),
    factsOf({}, [10], [9], [2], [-5]),
  );
  expect([verdict.holds, (verdict.untilMs - NOW_MS) / DAY_MS]).toEqual([holds, days]);
});

function maskedReaderOf(...read: string[]): Caller {
  return new Caller('support', { ...NO_RIGHTS, read, masked: true });
}

it.each<[object, boolean]>([
  [{ state: 'profile.email', contains: 'a' }, false],
  [{ state: 'profile.address.country', eq: 'DE' }, false],
  [{ not: { any: [{ state: 'profile', exists: true }] } }, false],
  [{ state: 'list.number', aggregate: 'cards', gt: 1 }, false],
  [{ did: 'registered', where: { email: { gt: 'm' } } }, false],
  [{ did: 'seen', aggregate: 'cards', where: { page: '/' } }, false],
  [{ did: 'seen', aggregate: 'visits', within: '1d' }, false],
  [{ did: 'registered', where: { channel: 'web' } }, true],
  [{ state: 'total', aggregate: 'cards', gt: 1 }, true],
  [{ consent: 'mail' }, true],
  [{ netSales: 'EUR', gt: 1 }, true],
])('a masked account may use %j: %s', (condition, isAllowed) => {
  const viewer = maskedReaderOf('customer', 'cards');
  expect(refusalOf(viewer, parse(condition))?.code).toBe(isAllowed ? undefined : 'PERMISSION_DENIED');
});

it("accepts 'contains' for a list of numbers", async () => {
  const condition = { did: 'picked', aggregate: 'cards', where: { sizes: { contains: 42 } } };
  await expect(check(condition)).resolves.toBeUndefined();
});

it('a masked account may use neither an aggregate without masks, nor a condition that the model cannot read', () => {
  const viewer = maskedReaderOf('visits');
  expect(refusalOf(viewer, parse({ state: 'count', aggregate: 'visits', gt: 1 }))?.message).toContain(
    'has no mask',
  );
  expect(refusalOf(viewer, new RingfoldError('MODEL_OUTDATED', 'unreadable'))?.code).toBe(
    'PERMISSION_DENIED',
  );
});

it("refuses 'consent' if the model replaces the built-in customer", () => {
  const own = createModel([defineAggregate({ type: 'customer', stateVersion: 1, initial: {}, events })]);
  expect(() => parsePredicate('{"consent":"mail"}', own)).toThrow('needs the built-in customer');
});

it.each([
  [true, 'closed exists'],
  [false, 'closed does not exist'],
])("'exists': %s reads '%s'", (exists, text) => {
  expect(parse({ state: 'closed', exists }).text).toBe(text);
});

it('an evaluation reads no further once the answer is known', () => {
  function* batches() {
    yield ordersOf([1]);
    throw new Error('read too far');
  }
  const predicate = parse({ any: [{ did: 'order-placed' }, { did: 'tagged' }] });
  expect(evaluate(predicate, factsWith(NOW_MS, {}, batches())).holds).toBe(true);
});

it('net sales count the orders of one currency until they leave the window', () => {
  const order = (daysAgo: number, currency: string) => ({
    currency,
    netSalesMinor: 100,
    atMs: NOW_MS - daysAgo * DAY_MS,
  });
  const orders = () => [order(1, 'EUR'), order(2, 'USD'), order(20, 'EUR'), order(31, 'EUR')];
  const verdict = evaluate(parse({ netSales: 'EUR', within: '30d', gt: 100 }), {
    ...factsOf({}),
    orders,
  });
  expect(verdict).toMatchObject({ holds: true, value: 200, untilMs: NOW_MS + 10 * DAY_MS });
});

it("refuses 'netSales' if a model's totals are masked, or have another form", () => {
  const placed = { ...events.seen, schema: z.strictObject({ total: z.number() }), mask: ['total'] };
  const own = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: {},
    mask: [],
    events: { 'order-placed': placed },
  });
  const predicate = parsePredicate('{"netSales":"EUR","gt":1}', createModel([own])) as SalesPredicate;
  expect(refusalOf(maskedReaderOf('customer'), predicate)?.message).toContain('total, which is masked');
  expect(() => checkSalesPredicate(predicate)).toThrow("has no 'total.amountMinor'");
});
