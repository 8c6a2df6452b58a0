import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { choicesOf } from '../../console/views/segments/choices.js';
import { draftSummary } from '../../console/views/segments/condition-words.js';
import { type Condition, conditionOf, draftOf } from '../../console/views/segments/draft.js';
import { operandOf } from '../../console/views/segments/operands.js';
import { customer, defineAggregate } from '../../src/core/model/index.js';
import { describeAggregate, modelNames } from '../../src/core/model-names.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';

const choices = choicesOf(modelNames(builtInModel, builtInModel).aggregates, []);

describe("the console's builder", () => {
  it.each([
    ['19.99', 'EUR', 1999],
    ['500', 'JPY', 500],
    ['1.005', 'KWD', 1005],
  ])('takes %s %s as money', (text, currency, amountMinor) => {
    expect(operandOf(text, { kind: 'money', currency })).toBe(amountMinor);
  });

  it.each([
    ['1.005', 'EUR', 'has 2 decimals'],
    ['1,000', 'EUR', 'not an amount'],
    ['5', 'EURO', 'not a currency'],
    [' ', 'EUR', 'fill in'],
  ])('refuses %j %s as money', (text, currency, message) => {
    expect(() => operandOf(text, { kind: 'money', currency })).toThrow(message);
  });

  it.each<[Condition, string]>([
    [
      { state: 'spend.GBP.placedMinor', gt: 100_000 },
      'Sum of orders before cancellations is more than £1,000.00',
    ],
    [
      { netSales: 'EUR', within: '90d', gte: 48_000 },
      'Sum of net sales in the last 90 days is at least €480.00',
    ],
    [{ state: 'profile.traits.renews', gte: 'now', lte: 'now+30d' }, 'Trait “renews” is in the next 30 days'],
    [{ state: 'orders.lastAtMs', lt: 'now-1h' }, 'Last order is more than 1 hour ago'],
    [{ state: 'orders.lastAtMs', eq: '2026-11-27' }, 'Last order is Nov 27, 2026 (UTC)'],
    [{ state: 'registeredAtMs', gt: 'today-7d' }, 'Registration is after 7 days ago'],
    [{ not: { state: 'tags', contains: 'VIP' } }, 'Tags do not include “VIP”'],
    [
      { any: [{ not: { consent: 'post' } }, { not: { did: 'order-placed', within: '90d' } }] },
      'Has no consent to post or no “Order placed” in the last 90 days',
    ],
    [
      {
        did: 'order-placed',
        where: { 'items.sku': ['A', 'B'], 'total.currency': 'JPY' },
        sum: 'total.amountMinor',
        gte: 500,
      },
      'For “Order placed” where items: sku is one of “A”, “B”, the sum of total is at least ¥500',
    ],
  ])('puts %j into words', (condition, words) => {
    expect(draftSummary(draftOf(condition, choices), choices)).toBe(words);
  });

  it("offers a model's own fields, and as money only those whose currency it can require", () => {
    const amountMinor = z.int();
    const schema = z.object({
      fee: z.object({ amountMinor, currency: z.string() }),
      tip: z.object({ amountMinor }),
    });
    const own = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: { owed: { amountMinor: 0 }, renewsAtMs: null, plan: {} },
      events: { renewed: { schema, fold: (state) => state } },
    });
    const { aggregates, purposes } = choicesOf(
      [describeAggregate(own, builtInModel)],
      [{ plan: { isTrial: true } }],
    );
    const { values, events } = aggregates[0]!;
    expect([...values, ...events.get('renewed')!].map(({ path, kind }) => `${path} ${kind}`)).toEqual([
      ...['owed.amountMinor number', 'renewsAtMs date', 'plan.isTrial boolean'],
      ...['fee.amountMinor money', 'fee.currency text', 'tip.amountMinor number'],
    ]);
    expect(purposes).toBeUndefined();
  });

  it("offers an extension's fields beside the built-in ones, and a trait of dates as a time", () => {
    const extended = customer.extend({ stateVersion: 1, initial: { club: { tier: '' } }, events: {} });
    const state = { points: 1, club: { joinedAtMs: 1 }, profile: { traits: { renews: '2026-11-27' } } };
    const { values } = choicesOf([describeAggregate(extended, builtInModel)], [state]).aggregates[0]!;
    expect(
      values.slice(choices.aggregates[0]!.values.length).map(({ path, kind }) => `${path} ${kind}`),
    ).toEqual(['club.tier text', 'club.joinedAtMs date', 'profile.traits.renews time']);
  });

  it('saves a condition that was written by hand as it was', async () => {
    const time = fc.constantFrom(
      'now',
      'now-30d',
      'now+30d',
      'now-1.5h',
      'today',
      'today+7d',
      '2026-11',
      '2026-11-27',
      '2026-13-45',
    );
    const bound = fc.oneof(fc.integer(), time);
    const scalar = fc.oneof(
      time,
      fc.integer(),
      fc.boolean(),
      fc.string(),
      fc.constantFrom(0.5, 1e21, '12', 'true', 'a, b', ' a', '[1]'),
    );
    const operands = {
      ne: scalar,
      gt: bound,
      gte: bound,
      lt: bound,
      lte: bound,
      in: fc.array(scalar, { minLength: 1 }),
      exists: fc.boolean(),
    };
    const comparison = fc.record(operands, { requiredKeys: [] }).filter((one) => Object.keys(one).length > 0);
    const path = fc.constantFrom(
      'spend.JPY.paidMinor',
      'spend.XYZ.paidMinor',
      'orders.lastAtMs',
      'profile.name',
      'tags',
      'notes.count',
    );
    const currency = fc.oneof(fc.constantFrom('EUR', 'JPY', 'XYZ'), comparison);
    const where = fc.record(
      {
        'total.amountMinor': comparison,
        'total.currency': currency,
        'items.price.amountMinor': comparison,
        'items.price.currency': currency,
        orderId: scalar,
      },
      { requiredKeys: ['orderId'] },
    );
    const events = fc.record(
      {
        did: fc.constant('order-placed'),
        where,
        sum: fc.constantFrom('total.amountMinor', 'itemCount'),
        within: fc.constantFrom('90d', '1.5h'),
        gte: fc.integer(),
      },
      { requiredKeys: ['did', 'gte'] },
    );
    const states = fc.tuple(path, comparison).map(([state, compared]) => ({ state, ...compared }));
    const sales = fc.record(
      { netSales: fc.constantFrom('EUR', 'JPY', 'XYZ'), within: fc.constant('90d'), gte: fc.integer() },
      { requiredKeys: ['netSales', 'gte'] },
    );
    const conditions = fc.record({ any: fc.tuple(states, sales, events, fc.record({ not: events })) });
    await fc.assert(
      fc.property(conditions, (condition) => {
        const draft = draftOf(condition, choices);
        expect(conditionOf(draft)).toEqual(condition);
        expect(draftSummary(draft, choices)).not.toMatch(/undefined|NaN|Invalid/);
      }),
      { numRuns: 200 },
    );
  });
});
