import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { customerModel } from '../../../src/core/shop/customer.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { decide } from '../../../src/core/shop/sales/decide.js';
import { asOneAppend, ENTRIES_PER_SALE_MAX, type Target } from '../../../src/core/shop/sales/decision.js';
import { ledgerOf } from '../../../src/core/shop/sales/ledger.js';
import { stepsOutOf } from '../../../src/core/shop/sales/moves-between-customers.js';
import { nextStep, planSale, type StepOutcome } from '../../../src/core/shop/sales/plan-sale.js';
import type { NewSaleEvent, SaleEvent } from '../../../src/core/shop/sales/report.js';
import {
  type ReportedOrder,
  reportOf,
  type SaleReport,
} from '../../../src/core/shop/sales/report-request.js';
import { viewsOf } from '../../../src/core/shop/sales/sales-view.js';
import { hasChangedSince } from '../../../src/core/shop/sales/stored-sale.js';

const aggregate = customerModel.aggregate('customer');
const day = (number: number) => Date.UTC(2025, 0, number);
const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
const whole = (type: string, minor: number) => ({
  type,
  data: { orderId: '1', itemCount: 1, total: euros(minor) },
});
const money = (type: string, minor: number) => ({ type, data: { orderId: '1', amount: euros(minor) } });

function order(asOfDay: number, fields: Partial<ReportedOrder> = {}, source = 'shop'): SaleReport {
  return {
    source,
    asOfMs: day(asOfDay),
    order: { id: '1', placedAtMs: day(1), currency: 'EUR', totalMinor: 50, ...fields },
  };
}

function payment(
  id: string,
  amountMinor: number,
  fields: object = { orderId: '1' },
  source = 'provider',
): SaleReport {
  return {
    source,
    asOfMs: day(2),
    payment: { id, currency: 'EUR', amountMinor, paidAtMs: day(1), ...fields },
  };
}

function refund(id: string, amountMinor: number, paymentId: string): SaleReport {
  return { source: 'provider', asOfMs: day(3), refund: { id, currency: 'EUR', amountMinor, paymentId } };
}

class Stream {
  readonly events: SaleEvent[] = [];
  readonly #customerId: string;

  constructor(customerId = 'ana') {
    this.#customerId = customerId;
  }

  append(...events: NewSaleEvent[]): void {
    const appendId = `${this.#customerId}-${this.events.length}`;
    for (const { type, data, metadata = {}, occurredAtMs } of events) {
      aggregate.check(type, 1, data);
      this.events.push({
        ...JSON.parse(JSON.stringify({ type, data, metadata })),
        customerId: this.#customerId,
        revision: this.events.length,
        appendId,
        occurredAtMs: occurredAtMs ?? day(100),
        isTimeGiven: occurredAtMs !== undefined,
        recordedAtMs: day(100),
      });
    }
  }

  report(report: SaleReport, supports: Target['supports'] = () => true) {
    const target = { customerId: this.#customerId, nowMs: day(100), supports };
    const outcome = asOneAppend(
      decide(ledgerOf(this.events, sha256Digest), reportOf(report, sha256Digest), target),
    );
    if (outcome.refusal === undefined) this.append(...outcome.events);
    return { ...outcome, types: outcome.events.map(({ type }) => type) };
  }
}

/** Folds the streams as those of one person. */
function sumsOf(...streams: Stream[]) {
  const events = streams.flatMap((stream) => stream.events);
  const views = [...viewsOf(ledgerOf(events, sha256Digest))];
  const surplus = new Set(views.flatMap((view) => view.surplus));
  const counted = [
    ...events.filter((event) => !surplus.has(event)),
    ...views.flatMap((view) => view.adjustments),
  ];
  const { orders, spend } = counted.reduce(
    (state, event) => aggregate.fold(state, { ...event, version: 1 }),
    aggregate.initial,
  ) as CustomerState;
  const net = views.flatMap((view) => view.orders).map(({ netSalesMinor }) => netSalesMinor);
  return { placed: orders.placed, cancelled: orders.cancelled, ...spend.EUR, net };
}

it('gives the sums of the latest reports, in any order and over any streams', async () => {
  const minor = fc.integer({ min: 0, max: 4 });
  const state = fc.record({
    asOfDay: fc.integer({ min: 1, max: 30 }),
    source: fc.constantFrom('shop', 'erp'),
    stream: fc.nat(1),
    totalMinor: minor,
    paidMinor: minor,
    refundedMinor: minor,
    cancelledAtMs: fc.constantFrom(undefined, undefined, day(2)),
  });
  const states = fc.uniqueArray(state, { minLength: 1, selector: ({ asOfDay }) => asOfDay });
  const property = fc.property(states, (all) => {
    const streams = [new Stream('ana'), new Stream('guest')];
    const sendAll = () =>
      all.flatMap(
        ({ asOfDay, source, stream, ...fields }) =>
          streams[stream]!.report(order(asOfDay, fields, source)).types,
      );
    sendAll();
    const byDate = all.toSorted((one, other) => one.asOfDay - other.asOfDay);
    const latest = [...new Map(byDate.map((one) => [one.source, one])).values()];
    const { totalMinor } = byDate.at(-1)!;
    const cancelled = Number(latest.some(({ cancelledAtMs }) => cancelledAtMs));
    const refundedMinor = Math.max(...latest.map((one) => one.refundedMinor));
    expect(sumsOf(...streams)).toEqual({
      placed: 1,
      cancelled,
      placedMinor: totalMinor,
      cancelledMinor: cancelled * totalMinor,
      paidMinor: Math.max(...latest.map((one) => one.paidMinor)),
      refundedMinor,
      net: [totalMinor - Math.max(cancelled * totalMinor, refundedMinor)],
    });
    expect(sendAll()).toEqual([]);
  });
  await fc.assert(property, { numRuns: 300 });
});

describe('a report', () => {
  it('keeps a later date in one event', () => {
    const ana = new Stream();
    const sums = { paidMinor: 50, refundedMinor: 0 };
    expect(ana.report(order(1, sums)).types).toEqual(['order-placed', 'payment-received']);
    expect(ana.report(order(3, sums))).toMatchObject({ types: ['order-reported'], warnings: [] });
    expect(ana.report(order(2, { paidMinor: 9, refundedMinor: 9 }))).toMatchObject({
      types: [],
      warnings: ['older'],
    });
  });

  it('keeps the item count if it has no items, and does not restore a redacted name', () => {
    const ana = new Stream();
    ana.report(order(1, { items: [{ name: '[redacted]', quantity: 3 }] }));
    expect(ana.report(order(2)).types).toEqual(['order-reported']);
    ana.report(order(3, { items: [{ name: 'Ring for Ana', quantity: 3 }] }));
    expect(JSON.stringify(ana.events)).not.toContain('Ring for Ana');
  });

  it('voids a later append of its order, and says so', () => {
    const ana = new Stream();
    ana.report(order(1));
    ana.append(whole('order-placed', 50));
    expect(sumsOf(ana)).toMatchObject({ placed: 2, net: [100] });
    expect(ana.report(order(1))).toMatchObject({
      types: ['order-voided', 'order-reported'],
      warnings: ['mended'],
    });
    expect(sumsOf(ana)).toMatchObject({ placed: 1, cancelled: 0, net: [50] });
  });

  it.each([
    ['order-cancelled', 50],
    ['order-corrected', -50],
    ['order-voided', 50],
  ])('leaves a copy that %s has undone', (type, minor) => {
    const ana = new Stream();
    ana.report(order(1));
    ana.append(whole('order-placed', 50), whole(type, minor));
    // A void leaves only the time of the last order to correct.
    expect(ana.report(order(1)).types).toEqual(type === 'order-voided' ? ['order-reported'] : []);
  });

  it('does not repeat a correction that was made by hand', () => {
    const ana = new Stream();
    ana.report(order(1, { paidMinor: 50 }));
    ana.append(money('payment-corrected', -20), whole('order-corrected', -20));
    expect(ana.report(order(1, { paidMinor: 50 })).types).toEqual([]);
    ana.report(order(2, { totalMinor: 30, paidMinor: 30 }));
    expect(sumsOf(ana)).toMatchObject({ placedMinor: 30, paidMinor: 30 });
  });

  it('is refused if its correction cannot be stored, and warns if only its date cannot', () => {
    const ana = new Stream();
    ana.report(order(1));
    expect(ana.report(order(2), () => false)).toMatchObject({ types: [], warnings: ['not-stored'] });
    expect(ana.report(order(2, { totalMinor: 9 }), () => false).refusal).toMatchObject({
      event: { type: 'order-corrected' },
    });
  });

  it('is refused for an order with too many payments', () => {
    const ana = new Stream();
    ana.append(...Array.from({ length: ENTRIES_PER_SALE_MAX + 1 }, () => money('payment-received', 1)));
    expect(ana.report(order(1)).refusal).toEqual({ reason: 'too-many' });
  });
});

describe.each([
  ['in turn', (reports: SaleReport[]) => reports],
  ['in reverse', (reports: SaleReport[]) => reports.toReversed()],
])('reports that arrive %s', (_, arrange) => {
  const paidBy = (paymentId: string) => ({ paidMinor: 50, paymentId });
  const paidAt = (source: string, id: string, minor: number, refundedMinor = 0) =>
    payment(id, minor, { orderId: '1', refundedMinor }, source);
  const inShop = (shop: string, fields: Partial<ReportedOrder> = {}) => ({
    ...order(1, { paidMinor: 50, ...fields }),
    shop,
  });
  it.each<[string, SaleReport[], object, string?]>([
    [
      'one charge for two orders',
      [order(1, paidBy('p')), order(1, { ...paidBy('p'), id: '2' }), payment('p', 100, {})],
      { paidMinor: 100 },
    ],
    [
      'the sum of one payment and a refund of another',
      [
        order(1),
        payment('1', 30, { orderId: '1', refundedMinor: 5 }),
        payment('2', 20),
        refund('1', 7, '2'),
        refund('2', 5, '1'),
      ],
      { paidMinor: 50, net: [38] },
    ],
    ['two providers', [order(1), payment('a', 30), paidAt('other', 'b', 20)], { paidMinor: 50 }],
    [
      'the refunds of two providers',
      [order(1), paidAt('one', 'a', 25, 25), paidAt('other', 'b', 25, 25)],
      { paidMinor: 50, net: [0] },
    ],
    [
      'two providers only up to the total',
      [order(1), paidAt('one', 'a', 30, 30), paidAt('other', 'b', 40, 40)],
      { paidMinor: 50, net: [0] },
    ],
    [
      'two providers up to the total that they have paid, although an edit has lowered it',
      [order(1), order(2, { totalMinor: 40 }), paidAt('one', 'a', 25), paidAt('other', 'b', 25)],
      { paidMinor: 50 },
    ],
    [
      'two providers without an order as the higher one',
      [paidAt('one', 'a', 30), paidAt('other', 'b', 20)],
      { paidMinor: 30 },
      'order-unknown',
    ],
    [
      "two providers and their shop's sum",
      [order(1, { paidMinor: 50 }), paidAt('one', 'a', 25, 5), paidAt('other', 'b', 25, 10)],
      { paidMinor: 50, net: [35] },
    ],
    [
      'a refund that the shop lacks, if it confirms the payments of both providers',
      [
        order(9, { paidMinor: 50, refundedMinor: 5 }),
        paidAt('one', 'a', 25, 5),
        paidAt('other', 'b', 25, 10),
      ],
      { net: [35] },
    ],
    [
      "a deposit under two ids once, if the shop's later sum shows that",
      [order(9, { paidMinor: 20, refundedMinor: 5 }), paidAt('one', 'a', 20, 5), paidAt('erp', 'b', 20, 5)],
      { paidMinor: 20, net: [45] },
    ],
    [
      'two providers and a program that lists both payments',
      [
        order(1),
        paidAt('one', 'a', 20, 5),
        paidAt('other', 'b', 20, 10),
        paidAt('erp', 'a', 20),
        paidAt('erp', 'b', 20),
      ],
      { paidMinor: 40, net: [35] },
    ],
    [
      'a whole payment under two ids once',
      [order(1), paidAt('one', 'a', 50, 10), paidAt('erp', 'b', 50, 10)],
      { paidMinor: 50, net: [40] },
    ],
    [
      'a deposit that the shop lists under its own id once',
      [order(1), paidAt('shop', 'a', 20, 5), paidAt('one', 'b', 20, 5)],
      { paidMinor: 20, net: [45] },
    ],
    [
      "a deposit under two of Stripe's ids once",
      [order(1), paidAt('erp', 'pi_1', 20), paidAt('stripe', 'ch_1', 20)],
      { paidMinor: 20 },
    ],
    [
      'a payment with and without its shop once',
      [order(1), paidAt('one', 'a', 20, 5), { ...paidAt('one', 'a', 20, 5), shop: 'north' }],
      { paidMinor: 20, net: [45] },
    ],
    [
      'the refund of a payment with and without its shop once',
      [order(1), paidAt('provider', 'a', 20, 5), { ...payment('a', 20), shop: 'north' }, refund('r', 4, 'a')],
      { refundedMinor: 5 },
    ],
    [
      "a refund without a shop for its named payment's order",
      [order(1), { ...payment('payment-1234', 20), shop: 'north' }, refund('r', 4, 'payment-1234')],
      { net: [46] },
    ],
    [
      'a payment for no order with and without its shop once',
      [payment('a', 20, {}), { ...payment('a', 20, {}), shop: 'north' }],
      { paidMinor: 20 },
    ],
    [
      'payments with one id at two times, of which one names a shop',
      [payment('a', 20, { paidAtMs: day(-3) }), { ...payment('a', 20, {}), shop: 'north' }],
      { paidMinor: 40 },
    ],
    [
      'an unproven payment',
      [order(1, { paidMinor: 50 }), payment('a', 50, {})],
      { paidMinor: 100 },
      'may-count-twice',
    ],
    [
      'two currencies',
      [order(1, { currency: 'USD' }, 'erp'), order(2, { totalMinor: 45 })],
      { placed: 1, net: [45] },
      'two-currencies',
    ],
    [
      'one number in two years',
      [order(1), order(2, { totalMinor: 9, placedAtMs: day(-400) }, 'erp')],
      { placed: 2 },
      'doubtful-order',
    ],
    ['one number and minute in two named shops', [inShop('south'), inShop('north')], { placed: 2 }],
    [
      'two named shops, and a record of one of them without the name',
      [inShop('south'), inShop('north', { totalMinor: 9, paidMinor: 9 }), order(1, { paidMinor: 50 })],
      { placed: 2, placedMinor: 59, paidMinor: 59 },
    ],
    [
      'one number and total on two days, if one shop has no name',
      [order(1), inShop('north', { placedAtMs: day(2) })],
      { placed: 2 },
    ],
    [
      'an order with and without its shop once',
      [inShop('north', { refundedMinor: 5 }), order(2, { totalMinor: 40, paidMinor: 50, refundedMinor: 10 })],
      { placed: 1, paidMinor: 50, net: [30] },
    ],
    [
      'an order without a time with and without its shop once',
      [inShop('north', { placedAtMs: undefined }), order(2, { placedAtMs: undefined })],
      { placed: 1 },
    ],
    ['a refund without its payment', [refund('r', 5, 'p')], { refundedMinor: 5, net: [] }, 'order-unknown'],
  ])('count %s', (_, reports, sums, warning) => {
    const ana = new Stream();
    const warnings = arrange(reports).flatMap((report) => ana.report(report).warnings);
    expect(sumsOf(ana)).toMatchObject(sums);
    if (warning !== undefined) expect(warnings).toContain(warning);
    expect(reports.flatMap((report) => ana.report(report).types)).toEqual([]);
  });
});

describe('warns only past the limit on', () => {
  const paid = (at: number, fields = {}) => order(1, { id: `${1000 + at}`, paidMinor: 50, ...fields });
  const paymentId = 'placeholder-1';
  it.for<[string, number, (ana: Stream, at: number) => unknown, SaleReport]>([
    [
      'orders with one number',
      31,
      (ana, at) => ana.report({ ...order(1), shop: `s${at}` }),
      { ...order(1), shop: 'last' },
    ],
    ['payments of one amount', 32, (ana, at) => ana.report(paid(at)), payment('a', 50, { orderId: '9999' })],
    [
      'payments with one reference',
      // Each order has three entries: itself, its payments and its cancellation.
      66,
      (ana, at) => ana.report(paid(at, { paymentId })),
      payment(paymentId, 7, {}),
    ],
  ])('%s', ([, count, add, report]) => {
    const isWarned = (length: number) => {
      const ana = new Stream();
      for (let at = 0; at < length; at++) add(ana, at);
      return ana.report(report).warnings.includes('not-compared');
    };
    expect([isWarned(count), isWarned(count + 2)]).toEqual([false, true]);
  });
});

it('warns an imported instalment that equals too many appended ones', () => {
  const line = { ...reportOf(payment('a', 5), sha256Digest), entrance: 'file' } as const;
  const areWarned = [31, 33].map((count) => {
    const ana = new Stream();
    for (let at = 0; at < count; at++) ana.append(money('payment-received', 5));
    const target = { customerId: 'ana', nowMs: day(100), supports: () => true };
    return decide(ledgerOf(ana.events, sha256Digest), line, target).lines[0]!.warnings.has('not-compared');
  });
  expect(areWarned).toEqual([false, true]);
});

it('does not warn of years of weekly payments of one amount', () => {
  const ana = new Stream();
  for (let week = 0; week < 60; week++) {
    const [id, atMs] = [`${1000 + week}`, day(-7 * week)];
    expect(ana.report(payment(id, 50, { orderId: id, paidAtMs: atMs })).warnings).not.toContain(
      'not-compared',
    );
    expect(ana.report(order(1, { id, placedAtMs: atMs, paidMinor: 50 })).warnings).toEqual([]);
  }
});

it('a move out is overtaken by a later statement for the former buyer', () => {
  const ana = new Stream();
  const ledger = () => ledgerOf(ana.events, sha256Digest);
  ana.report(order(1));
  const moveOut = stepsOutOf(reportOf(order(2), sha256Digest), {
    customerId: 'ana',
    ledger: ledger(),
  }).at(-1)!;
  const { revision } = ana.events.at(-1)!;
  expect(hasChangedSince(ledger(), moveOut, revision)).toBe(false);
  ana.report(order(3));
  expect(hasChangedSince(ledger(), moveOut, revision)).toBe(true);
});

it("moves a payer's refund to a linked customer who has its charge", () => {
  const holderOf = (customerId: string, isLinked: boolean, ...reports: SaleReport[]) => {
    const stream = new Stream(customerId);
    for (const report of reports) stream.report(report);
    return { customerId, isLinked, ledger: ledgerOf(stream.events, sha256Digest) };
  };
  const paid = order(1, { paymentId: 'ch_1' });
  const others = [
    holderOf('account', true, paid, payment('ch_1', 50)),
    holderOf('payer', false, refund('re_1', 5, 'ch_1')),
  ];
  const { moves } = planSale(reportOf(paid, sha256Digest), holderOf('guest', true, paid), others, day(100));
  expect(moves).toMatchObject([{ moveIn: { customerId: 'account' }, moveOut: { customerId: 'payer' } }]);
});

it.for<[string, StepOutcome[], string[]]>([
  ['add each entry to its new holder first', [], ['in 1', 'out 1', 'in 2', 'out 2']],
  ['move nothing after a refused report', ['failed'], []],
  ['end at a failure', ['stored', 'failed'], ['in 1']],
  ['leave a skipped entry with its old holder', ['stored', 'skipped'], ['in 1', 'in 2', 'out 2']],
])('the steps of a plan %s', ([, outcomes, expected]) => {
  const report = reportOf(order(1), sha256Digest);
  const moves = [1, 2].map((number) => ({
    moveIn: { customerId: `in ${number}`, report },
    moveOut: { customerId: `out ${number}`, report },
  }));
  const taken: string[] = [];
  const outcome = () => outcomes[taken.length] ?? 'stored';
  for (let step = nextStep(moves, 'report', outcome()); step; step = nextStep(moves, step, outcome()))
    taken.push(step.customerId);
  expect(taken).toEqual(expected);
});
