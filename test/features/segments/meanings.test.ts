import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { createModel, customer, defineAggregate } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { Comparison, Condition } from '../../../src/core/shop/segments.js';
import { UNDATED_AT_MS } from '../../../src/core/undated-time.js';
import { checkPredicate } from '../../../src/features/segments/check-predicate.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import { SEGMENT_LIMITS } from '../../../src/features/segments/limits.js';
import { parsePredicate } from '../../../src/features/segments/predicate.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { DECIMAL_LENGTH_MAX } from '../../../src/lib/numbers/decimal.js';
import { factsAt, factsWith } from './facts.js';

const NOW_MS = Date.parse('2026-11-27T12:00:00Z');
const plan = defineAggregate({
  type: 'plan',
  stateVersion: 1,
  initial: { price: '0.00', renewsAt: 0 },
  events: {
    chosen: {
      schema: z.strictObject({
        price: z.string(),
        name: z
          .string()
          .regex(/^[a-z]+$/i)
          .optional(),
        until: z.iso.date(),
      }),
      fold: (state) => state,
    },
  },
});
const extended = customer.extend({ stateVersion: 1, initial: { trialEndsAt: 0 }, events: {} });
const model = createModel([extended, activity, plan]);
const parse = (condition: Condition) => parsePredicate(JSON.stringify(condition), model);
const check = async (condition: Condition) => await checkPredicate(parse(condition), model, async () => []);
const seen = { did: 'seen', aggregate: 'activity' };
const chosen = { did: 'chosen', aggregate: 'plan' };
const completed = { did: 'Order Completed', aggregate: 'activity' };
const trait = (comparison: Comparison) => ({ state: 'profile.traits.x', ...comparison });

it.each<[field: string, value: unknown, Comparison, holds: boolean]>([
  ['price', '9.00', { gt: '100' }, false],
  ['price', '120.00', { gt: 100 }, true],
  ['price', '120.00', { eq: 120 }, true],
  ['price', 'n/a', { gt: '100' }, false],
  ['price', '', { lt: 1 }, false],
  ['price', '1e3', { eq: 1000 }, false],
  ['price', '9'.repeat(DECIMAL_LENGTH_MAX + 1), { gt: 1 }, false],
  ['sizes', ['42.0'], { contains: 42 }, true],
  ['agent', '007', { in: ['7', 7] }, false],
  ['agent', 7, { in: ['007', '+7'] }, false],
  ['agent', '9007199254740993', { eq: '9007199254740992' }, false],
  ['month', '09', { lt: 10 }, true],
  ['sku', '1.10', { eq: '1.1' }, false],
  ['sku', '2026-11-05', { eq: '2026-11' }, false],
  ['sku', ' A-7 ', { in: ['B-1', 'A-7'] }, true],
  ['sku', 'A-7', { eq: 'A-7 ' }, true],
  ['sku', '\u212a-7', { eq: 'K-7' }, true],
  ['sku', 'A-70', { eq: 'A-7' }, false],
  ['title', 'A "B"', { eq: 'A "B"' }, true],
  ['title', 'A-7', { ne: 'B-1' }, true],
  ['product_id', 7, { eq: '7' }, true],
  ['orderId', '1000', { gt: '999' }, true],
  ['App Version', '1.10.2', { gt: '1.9' }, true],
  ['postalCode', '10115', { gte: '1', lt: '2' }, true],
  ['zip', '01067', { eq: 1067 }, false],
  ['name', 'Eva', { gte: 'E', lt: 'F', ne: 'eva' }, true],
  ['due', '2030-01-01', { lt: 'today' }, false],
  ['due', '2026-11-27', { gte: 'now', lte: 'now' }, true],
  ['due', '2026-11-28', { eq: 'tomorrow' }, true],
  ['due', 'today', { eq: 'today' }, true],
  ['due', '2026-11-27T13:00:00+01:00', { eq: '2026-11-27T12:00:00Z' }, true],
  ['due', '2026-11-27 23:59', { lte: '2026-11-27' }, true],
  ['due', '2026-11-30', { eq: '2026-11', lt: '2026-12' }, true],
  ['due', '2026-11-27', { gte: '2026', lt: '2027' }, true],
  ['due', '2026-02-31', { lt: 'now' }, false],
  ['due', 20261127, { lt: 'now' }, false],
  ['dueAtMs', 0, { lt: 'now' }, false],
  ['dueAtMs', UNDATED_AT_MS, { lt: 'now' }, false],
  ['dueAtMs', 5000, { eq: '1970-01-01' }, true],
  ['email', 'Eva@Example.com', { in: ['eva@example.com'] }, true],
  ['referrer', 'eva@example.com', { ne: ' EVA@example.com' }, false],
  ['phone', '0049 (0)30 555-0142', { eq: '+49305550142' }, true],
  ['phone', 'Pixel 9', { eq: 'Galaxy 9' }, false],
  ['tags', ['Straße'], { eq: 'STRASSE', contains: 'strasse' }, true],
  ['tags', ['1.0'], { eq: '1' }, false],
])('%s: %j with %j is %s', (field, value, comparison, holds) => {
  const data = { [field]: value };
  const facts = factsAt(NOW_MS, data, [{ atMs: NOW_MS, data }]);
  for (const condition of [
    { state: field, ...comparison },
    { ...seen, where: { [field]: comparison } },
  ]) {
    expect(evaluate(parse(condition), facts).holds).toBe(holds);
  }
});

it.each([[[0.7, 0.1]], [['0.70', 0.1, 'free', null]], [[1e21, 0.8, 1e-7, -1e-7, -1e21]]])(
  'the sum of %j is exactly 0.8',
  (prices) => {
    const facts = factsAt(
      NOW_MS,
      {},
      prices.map((price) => ({ atMs: NOW_MS, data: { price } })),
    );
    const condition = { ...seen, sum: 'price', eq: 0.8 };
    expect(evaluate(parse(condition), facts)).toMatchObject({ holds: true, value: 0.8 });
  },
);

it('finds a text that the JSON of an event has escaped, or that has another composed form', () => {
  const holds = (json: string, sku: string) => {
    const times = { occurredAtMs: NOW_MS, recordedAtMs: NOW_MS };
    const event = { customerId: 'ana', aggregateType: 'activity', type: 'seen', revision: 0, ...times };
    const facts = factsWith(NOW_MS, {}, [[{ ...event, data: utf8Bytes(json) }]]);
    return evaluate(parse({ ...seen, where: { sku } }), facts).holds;
  };
  expect(holds('{"sku":"A\\u002d7"}', 'A-7')).toBe(true);
  expect(holds('{"sku":"A\\/7"}', 'A/7')).toBe(true);
  const composingToAscii = Array.from({ length: 0x10000 - 0x80 }, (_, at) =>
    String.fromCharCode(0x80 + at),
  ).filter((character) => /^[ -~]+$/.test(character.normalize()));
  expect(composingToAscii).toContain('\u212a');
  for (const character of composingToAscii)
    expect(holds(`{"sku":"A${character}"}`, `A${character.normalize()}`)).toBe(true);
});

it('a verdict on very many times ends before the ones that it has not examined', () => {
  const { crossingsMax } = SEGMENT_LIMITS;
  const data = { due: Array.from({ length: 2 * crossingsMax }, (_, at) => NOW_MS + 1 + at) };
  const facts = factsAt(NOW_MS, data, [{ atMs: NOW_MS, data }]);
  for (const condition of [
    { state: 'due', gt: 'now' },
    { ...seen, where: { due: { gt: 'now' } } },
  ])
    expect(evaluate(parse(condition), facts).untilMs).toBe(NOW_MS + 1 + crossingsMax);
});

describe('an explanation', () => {
  it.each<[Comparison, string]>([
    [{ gte: 'now', lte: 'now+30d' }, 'is within the next 30 days'],
    [{ lte: 'now', gt: 'now-1h' }, 'is within the last hour'],
    [{ lt: 'now-90d' }, 'is more than 90 days ago'],
    [{ gt: 'now+36h' }, 'is more than 36 hours ahead'],
    [{ in: ['today', 'today-1d', 'today+7d'] }, 'is one of today, yesterday, 7 days after today'],
    [{ gte: '2026-11-27', lt: 'today' }, 'is 2026-11-27 or later and is earlier than today'],
    [{ contains: 'today' }, 'contains "today"'],
  ])('of %j reads "%s"', (comparison, text) => {
    expect(parse({ state: 'due', ...comparison }).text).toBe(`due ${text}`);
  });

  it.each([
    [NOW_MS, 'today', '2026-11-27T12:00:00.000Z'],
    [UNDATED_AT_MS, 'today', 'date unknown'],
    [NOW_MS, 5, NOW_MS],
  ])('shows %d, compared with %j, as %j', (atMs, gte, shown) => {
    expect(evaluate(parse({ state: 'atMs', gte }), factsAt(NOW_MS, { atMs })).value).toBe(shown);
  });
});

describe('a new condition', () => {
  const tooFar = `now+${SEGMENT_LIMITS.offsetDaysMax + 1}d`;
  it.each([
    '27.11.2026',
    '2026-02-31',
    '30d',
    'last week',
    'Today',
    'now-30',
    'now-1y',
    'today+1h',
    '1,000',
    '$5',
    tooFar,
  ])('cannot have the bound %j, but a stored one can', async (lt) => {
    const predicate = parse(trait({ lt }));
    await expect(checkPredicate(predicate, model, async () => [])).rejects.toThrow(
      'neither a number nor a time',
    );
  });

  it.each<[Condition, string]>([
    [trait({ eq: 'now+7d' }), 'needs a whole day'],
    [{ state: 'points', gt: 'today' }, "'points' is a number"],
    [{ state: 'profile.name', gt: 'today' }, "'profile.name' is a text"],
    [{ state: 'profile.name', gt: 5 }, "'profile.name' is a text"],
    [{ state: 'tags', gt: 'today' }, 'cannot be a time'],
    [{ state: 'orders.lastAtMs', eq: 'Friday' }, 'Write a day like'],
    [{ state: 'trialEndAt', gt: 'now' }, "Did you mean 'trialEndsAt'?"],
    [{ ...chosen, where: { until: { gt: 5 } } }, "'until' is a text"],
    [{ ...chosen, where: { name: 'a b' } }, 'is never "a b"'],
    [{ not: { did: 'Order Completed', aggregate: 'activity' } }, 'write { "did": "order-placed" }'],
    [{ all: [{ did: 'order-placed' }, { not: { ...completed, within: '1d' } }] }, 'name both events'],
    [{ any: [{ did: 'order-placed' }, { not: completed }] }, 'name both events'],
    [{ did: 'order_refunded' }, 'write { "did": "payment-refunded" }'],
    [{ state: 'types.Order Cancelled.events', aggregate: 'activity', eq: 0 }, "'order-cancelled'"],
  ])('%j is refused', (condition, message) => expect(check(condition)).rejects.toThrow(message));

  it.each<Condition>([
    { did: 'tagged', where: { tag: 'vip' } },
    { did: 'registered', where: { phone: '030 555 EXT 12' } },
    { ...chosen, where: { name: 'Pro', until: { lt: '2026-11-27' } } },
    { any: [{ did: 'Order Completed', aggregate: 'activity' }, { did: 'order-placed' }] },
    { all: [seen, { not: completed }, { not: { did: 'order-placed' } }] },
    { did: 'Order Updated', aggregate: 'activity' },
    trait({ gt: 'A100', lt: '2026-W05', ne: 'now' }),
    trait({ lt: 'now' }),
    { did: 'traits-changed', where: { 'traits.due': { gt: 'today' } } },
    { state: 'orders.lastAtMs', eq: '2026-11-27' },
    { state: 'trialEndsAt', lt: '2026-11-27' },
    { state: 'price', aggregate: 'plan', gt: 9.5 },
    { ...chosen, sum: 'price', gt: 1 },
  ])('%j is accepted', (condition) => expect(check(condition)).resolves.toBeUndefined());
});
