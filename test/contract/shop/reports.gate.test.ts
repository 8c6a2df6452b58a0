/** The calls `report` and `listOrders`, on any engine. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { createModel, customer, defineAggregate, filter, z } from '../../../src/core/model/index.js';
import type { Model } from '../../../src/core/model/model.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { NO_BYTES, utf8Text } from '../../../src/lib/binary/bytes.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { orderOnDay, peopleOf } from '../../support/people.js';
import { day, orderReport, paymentReport } from '../../support/reports.js';
import { anEvent, eventsOf } from '../../support/store-requests.js';
import { openShopNode } from '../engine.js';
import { SteppedClock } from '../stepped-clock.js';

async function open(model: Model = builtInModel, clock?: SteppedClock) {
  const node = await openShopNode({ model, settings: { partitions: 2 }, ...(clock && { clock }) });
  onTestFinished(() => node.close());
  const page = (who = 'ana', limit = 1000, pageToken = '') =>
    node.store.listOrders({ who, limit, pageToken }, anyCall);
  return {
    node,
    page,
    orders: async (who?: string) => (await page(who)).orders,
    async report(report: unknown) {
      const result = await onceBuilt(() => node.store.report({ report }, anyCall));
      return {
        ...result,
        types: result.events.map(({ type }) => type),
        codes: result.warnings.map(({ code }) => code),
      };
    },
    ...peopleOf(() => node.store),
  };
}

function ownModel(retain?: { maxCount: number }): Model {
  const counted = { schema: z.looseObject({}), fold: (count: number) => count + 1 };
  const events = { 'order-placed': counted, 'payment-received': counted };
  return createModel([defineAggregate({ type: 'customer', stateVersion: 1, initial: 0, events, retain })]);
}

const times = <Item>(length: number, make: (at: number) => Item) =>
  Array.from({ length }, (_, at) => make(at));

describe('a report', () => {
  it('appends what is missing, and nothing when it is repeated or older', async () => {
    const { report, orders } = await open();
    const paid = orderReport({ paidMinor: 3400, refundedMinor: 0, cancelledAt: null });
    expect(await report(paid)).toMatchObject({
      status: 'stored',
      customerId: 'ana',
      types: ['order-placed', 'payment-received'],
      codes: [],
    });
    expect(await report(paid)).toMatchObject({ status: 'unchanged', types: [], codes: [] });
    await report(orderReport({ paidMinor: 3400, refundedMinor: 500 }, { asOf: day(3) }));
    expect(await report(paid)).toMatchObject({ status: 'unchanged', codes: ['older'] });
    expect(await orders()).toMatchObject([
      { id: '#1002', paidMinor: 3400, refundedMinor: 500, netSalesMinor: 2900, sources: ['shop'] },
    ]);
  });

  it('keeps no copy of a value in the event that was redacted, and still counts once', async () => {
    const { node, report, orders } = await open();
    await report(orderReport({ id: 'secret' }));
    const place = { customerId: 'ana', aggregateType: 'customer', revision: 0, path: ['orderId'] };
    const redact = () => node.store.redact({ ...place, replacement: NO_BYTES }, anyCall);
    const stored = async () => {
      const [event] = await eventsOf(node.store, 'ana');
      return [event!.data, event!.metadata].map((bytes) => utf8Text(bytes).includes('secret'));
    };
    expect(await stored()).toEqual([true, true]);
    expect([await redact(), await redact()]).toMatchObject([{ repeated: false }, { repeated: true }]);
    expect(await stored()).toEqual([false, false]);
    expect(await report(orderReport({ id: 'secret' }))).toMatchObject({ status: 'unchanged' });
    expect(await orders()).toMatchObject([{ netSalesMinor: 3400 }]);
  });

  it('goes to the linked customer who has the order', async () => {
    const { report, orders } = await open();
    const email = 'ana@example.com';
    const { customerId } = await report(orderReport({}, { customerId: null, email }));
    expect(await report(orderReport({ cancelledAt: day(2) }, { email, asOf: day(2) }))).toMatchObject({
      customerId,
      codes: [],
    });
    expect(await orders()).toMatchObject([{ customerId, cancelledMinor: 3400, netSalesMinor: 0 }]);
  });

  it.each(['before', 'after'])(
    "counts a stranger's payment for the buyer, if it comes %s the order",
    async (when) => {
      const { report, orders, person } = await open();
      const reports = [
        paymentReport({ orderId: null }, { customerId: 'payer' }),
        orderReport({ paymentId: 'ch_1' }),
      ];
      if (when === 'after') reports.reverse();
      await report(reports[0]);
      expect(await report(reports[1])).toMatchObject({
        customerId: 'ana',
        codes: [when === 'after' ? 'other-customer' : 'moved'],
      });
      for (const again of reports) expect((await report(again)).status).toBe('unchanged');
      expect(await orders()).toMatchObject([{ paidMinor: 3400 }]);
      expect(JSON.stringify((await person('payer')).state ?? {})).not.toMatch(/\b3400\b/);
    },
  );

  it('keeps a refund whose order has not come, and says so', async () => {
    const { report, orders } = await open();
    const refund = { id: 're_1', currency: 'EUR', amountMinor: 500, orderId: '1002' };
    expect(await report({ source: 'bank', customerId: 'ana', asOf: day(2), refund })).toMatchObject({
      types: ['payment-refunded'],
      codes: ['order-unknown'],
    });
    expect(await orders()).toEqual([]);
    await report(orderReport());
    expect(await orders()).toMatchObject([{ netSalesMinor: 2900 }]);
  });

  it('counts one of two currencies, and says so', async () => {
    const { report, orders } = await open();
    await report(orderReport({ paidMinor: 3400 }));
    expect((await report(paymentReport({ currency: 'USD', amountMinor: 3700 }))).codes).toEqual([
      'two-currencies',
    ]);
    expect(await orders()).toMatchObject([{ currency: 'EUR', paidMinor: 3400 }]);
  });

  it('succeeds for 50 writers on one order', async () => {
    const { report, orders } = await open();
    const version = (at: number) => orderReport({ totalMinor: 1000 + at }, { asOf: day(1 + at) });
    await Promise.all(times(50, (at) => report(version((at * 7) % 50))));
    expect(await orders()).toMatchObject([{ totalMinor: 1049 }]);
  });

  it('says when too many customers have its order number', async () => {
    const { report, append } = await open();
    await Promise.all(times(33, (at) => append(`c${at}`, orderOnDay(1, '#1002', 1))));
    expect(await report(orderReport())).toMatchObject({ customerId: 'ana', codes: ['common-id'] });
  });

  it('says when its address belongs to another account', async () => {
    const { report, identify } = await open();
    const email = 'ben@example.com';
    await identify({ customerId: 'ben', email });
    expect(await report(orderReport({}, { email }))).toMatchObject({
      customerId: 'ana',
      codes: ['identifier-refused'],
    });
  });

  it('is refused for a wrong field before it creates a customer', async () => {
    const { report, page } = await open();
    const wrong: [unknown, string][] = [
      [null, 'the report is wrong: expected object'],
      [{ ...orderReport(), asOf: undefined }, 'asOf is missing'],
      [
        { ...orderReport(), order: { totalMinr: 1 } },
        'order has no field "totalMinr"; did you mean totalMinor?',
      ],
      [{ ...orderReport(), ...paymentReport() }, 'exactly one of'],
      [orderReport({}, { customerId: '' }), 'needs a customerId or an email'],
      [orderReport({}, { source: 'tracking' }), 'source is reserved'],
      [orderReport({ placedAt: '2020-01-01T10:00' }), 'order.placedAt must be a time'],
      [orderReport({ id: ' #' }), 'order.id must have more'],
      [orderReport({ totalMinor: 34.5 }), 'order.totalMinor must be a whole number in the minor unit'],
      [orderReport({ paidMinor: -1 }), 'order.paidMinor is wrong'],
      [orderReport({ currency: 'eur' }), 'order.currency must be an ISO 4217'],
      [orderReport({ items: times(5001, () => ({ quantity: 1 })) }), 'at most 5000 items'],
      [orderReport({ items: times(2, () => ({ quantity: 600_000 })) }), 'give order.itemCount'],
      [paymentReport({ id: 'ch_1 ch_2' }), 'payment.id must have no space'],
    ];
    for (const [json, message] of wrong)
      await expect(report(json)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
        message: expect.stringContaining(message),
      });
    expect((await page()).personId).toBe('');
  });
});

describe('after a removal', () => {
  it('a later order brings a person back, and a late payment of an old one does not', async () => {
    const { report, orders, removePerson } = await open();
    await report(orderReport());
    await removePerson('ana');
    const asOf = new Date(Date.now() + 60_000).toISOString();
    const old = [orderReport({}, { asOf }), orderReport({ placedAt: null }, { asOf })];
    for (const one of [...old, paymentReport({ paidAt: asOf }, { asOf })])
      expect((await report(one)).status).toBe('suppressed');
    expect(await report(orderReport({ id: 'new', placedAt: asOf }, { asOf }))).toMatchObject({
      status: 'stored',
      codes: [],
    });
    for (const one of old) expect((await report(one)).status).toBe('suppressed');
    expect(await orders()).toMatchObject([{ id: 'new' }]);
  });

  it('a customer comes back with a warning, and can get the payment of a stranger', async () => {
    const { node, report } = await open();
    await report(orderReport());
    await node.store.remove({ customerId: 'ana' }, anyCall);
    expect(await report(orderReport())).toMatchObject({ types: ['order-placed'], codes: ['was-removed'] });
    expect(await report(paymentReport({}, { customerId: 'payer' }))).toMatchObject({
      customerId: 'ana',
      types: ['payment-received'],
    });
  });
});

describe("with a model of one's own", () => {
  it('the answer leaves out what a stage has dropped', async () => {
    const stage = filter({
      name: 'no-payments',
      of: customer,
      keep: ({ type }) => type !== 'payment-received',
    });
    const { report } = await open(builtInModel.withAggregates([], [], [stage]));
    expect(await report(orderReport({ paidMinor: 3400 }))).toMatchObject({
      types: ['order-placed'],
      codes: ['filtered'],
    });
    expect(await report(paymentReport())).toMatchObject({ status: 'unchanged', codes: ['filtered'] });
  });

  it('a missing event or index is named', async () => {
    const { report, page, orders } = await open(ownModel());
    await expect(report(orderReport({ refundedMinor: 1 }))).rejects.toThrow("no event 'payment-refunded'");
    expect((await page()).personId).toBe('');
    expect(await report(orderReport())).toMatchObject({ types: ['order-placed'], codes: [] });
    await expect(report(orderReport({ totalMinor: 1, paidMinor: 1 }, { asOf: day(2) }))).rejects.toThrow(
      'needs the event order-corrected',
    );
    expect((await report(paymentReport({}, { customerId: 'payer' }))).codes).toEqual(['not-searched']);
    expect(await orders()).toMatchObject([{ totalMinor: 3400, paidMinor: 0 }]);
  });

  it('a truncated stream refuses reports, and its list is marked', async () => {
    const clock = new SteppedClock(Date.parse(day(9)));
    const { node, report, page, append } = await open(ownModel({ maxCount: 10 }), clock);
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await report(orderReport());
    for (let round = 0; round < 4; round++)
      await append('ana', ...times(10, () => anEvent('payment-received', {})));
    clock.jump(3_600_000);
    await clock.runUntil(
      'the stream is truncated',
      async () => (await eventsOf(node.store, 'ana'))[0]!.revision > 0,
    );
    await expect(report(orderReport())).rejects.toMatchObject({ details: { reason: 'retention' } });
    expect((await page()).isPartial).toBe(true);
  });
});

describe('the list of orders', () => {
  it('counts the copy of a linked customer once, and names it', async () => {
    const { page, append, link } = await open();
    await append('ana', orderOnDay(1, 'A', 100));
    await append('guest', orderOnDay(1, 'A', 100), orderOnDay(2, 'B', 20));
    await link('ana', 'guest');
    expect(await page('guest', 1)).toMatchObject({
      orders: [{ id: 'B' }],
      orderCount: 2,
      netSales: [{ currency: 'EUR', amountMinor: 120 }],
      copies: [{ revision: 0 }],
    });
  });

  it('names a payment that one stream has twice, and the correction that takes it back', async () => {
    const { node, page, report } = await open();
    await report(orderReport({ paidMinor: 3400 }));
    await report(paymentReport({ orderId: null }));
    expect((await page()).copies).toEqual([]);
    await report(orderReport({ paidMinor: 3400, paymentId: 'ch_1' }, { asOf: day(2) }));
    const [{ copies }, events] = [await page(), await eventsOf(node.store, 'ana')];
    expect(copies.map(({ revision }) => events[revision]!.type).sort()).toEqual([
      'payment-corrected',
      'payment-received',
    ]);
  });

  it('does not take a payment that its source has denied for a copy', async () => {
    const { page, report } = await open();
    await report(orderReport({ paidMinor: 1700 }));
    await report(orderReport({ paidMinor: 3400 }, { asOf: day(2) }));
    const { types } = await report(orderReport({ paidMinor: 1700 }, { asOf: day(3) }));
    expect([types, (await page()).copies]).toEqual([['order-reported', 'payment-corrected'], []]);
  });

  it('has each order on one page, while new ones arrive', async () => {
    const { page, report } = await open();
    for (const shop of ['a', 'b', 'c']) await report(orderReport({}, { shop }));
    const first = await page('ana', 2);
    await report(orderReport({ id: 'new', placedAt: day(2) }));
    const second = await page('ana', 2, first.nextPageToken);
    expect([...first.orders, ...second.orders].map(({ shop }) => shop).sort()).toEqual(['a', 'b', 'c']);
    expect(second.nextPageToken).toBe('');
    await expect(page('ana', 2, 'junk')).rejects.toThrow('begin with the first page');
  });
});

it('a long history is read anew after a redaction and after a removal', async () => {
  const { node, report, orders, append } = await open();
  const grow = () => append('ana', ...times(700, () => anEvent('tagged', { tag: 'vip' })));
  const isNew = async () => (await report(orderReport())).types.includes('order-placed');
  await append('ana', orderOnDay(1, 'secret', 1));
  for (let round = 0; round < 3; round++) await grow();
  expect([await isNew(), await isNew()]).toEqual([true, false]);
  expect(await orders()).toMatchObject([{ id: '#1002' }, { id: 'secret' }]);

  const replacement = Buffer.from('"hidden"');
  await onceBuilt(() =>
    node.store.redact(
      { customerId: 'ana', aggregateType: 'customer', revision: 0, path: ['orderId'], replacement },
      anyCall,
    ),
  );
  expect(await orders()).toMatchObject([{ id: '#1002' }, { id: 'hidden' }]);
  await grow();
  expect((await report(paymentReport({ orderId: 'hidden', amountMinor: 1 }))).status).toBe('stored');
  expect((await report(orderReport({ id: 'secret', totalMinor: 1 }))).types).toEqual(['order-placed']);

  await node.store.remove({ customerId: 'ana' }, anyCall);
  await grow();
  expect(await isNew()).toBe(true);
  expect(await orders()).toMatchObject([{ id: '#1002' }]);
});
