import { randomBytes } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import type { Aggregate, Retain } from '../../../src/core/model/aggregate.js';
import { createModel, customer, defineAggregate } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, eventsOf } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { waitUntil } from '../../support/wait-until.js';
import { newDatabase, openShopNode } from '../engine.js';

const PRODUCTS = [
  { product_id: 'p1', price: 20, quantity: 2 },
  { product_id: 'p2', price: 10 },
];
const message = (event: string, day: number, properties: object) => ({
  type: 'track',
  event,
  messageId: `${event} ${day}`,
  timestamp: `2024-10-0${day}T12:00:00Z`,
  properties: { order_id: 'A1', ...properties },
});
const placed = (properties = {}, event = 'Order Completed') =>
  message(event, 1, { total: 50, currency: 'EUR', products: PRODUCTS, ...properties });
const updated = (properties = {}, day = 2) => message('Order Updated', day, properties);
const refunded = (properties = {}, day = 4) => message('Order Refunded', day, properties);
const cancelled = (properties = {}) => message('Order Cancelled', 6, properties);
const money = (amountMinor: number, currency = 'EUR') => ({ amountMinor, currency });

async function openShop(aggregate: Aggregate = customer) {
  const node = await openShopNode({ database: newDatabase(), model: createModel([aggregate, activity]) });
  onTestFinished(() => node.close());
  const request = { name: 'shop', isBrowser: false, key: newWriteKey(false, randomBytes), rate: 0 };
  await node.store.createWriteKey(request, anyCall);
  const key = (await node.features.writeKeys.find(request.key))!;
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  const tracker = trackerOn(node, { metrics });
  return {
    node,
    metrics,
    /** Sends each message in a request of its own, and returns the reasons of the rejections. */
    async send(messages: readonly object[], userId = 'ana') {
      const reasons: string[] = [];
      for (const sent of messages)
        for (const [, { reason }] of await tracker.track(key, 'track', { ...sent, userId }))
          reasons.push(reason);
      return reasons;
    },
    async events(aggregateType = 'customer', customerId = 'ana') {
      const events = await eventsOf(node.store, customerId, { aggregateType });
      return events.map(({ type, data }) => ({ type, data: Object(parseJsonBytes(data)) }));
    },
    async state(who = 'ana') {
      return Object(
        parseJsonBytes(
          (await node.features.people.person({ who, aggregateType: 'customer' }, anyCall)).state,
        ),
      );
    },
    /** Oldest first. */
    warnings: async () =>
      (await node.store.listMessageWarnings(request, anyCall)).map(({ reason }) => reason).reverse(),
  };
}

function ownCustomer(lacking: string, retain?: Retain): Aggregate {
  const types = [...customer.eventVersions.keys()].filter((type) => type !== lacking);
  return defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: null,
    retain,
    events: Object.fromEntries(types.map((type) => [type, { schema: z.looseObject({}), fold: () => null }])),
  });
}

it.each<[string, object[], object, string?]>([
  [
    'a refund at prices before a discount',
    [placed({ total: 40, discount: 10 }), refunded({ products: PRODUCTS })],
    { placedMinor: 4000, refundedMinor: 4000 },
  ],
  [
    'a full refund under two ids',
    [placed(), ...[4, 5].map((day) => refunded({ total: 50, currency: 'EUR' }, day))],
    { refundedMinor: 5000 },
  ],
  [
    'a refund of a product',
    [placed(), refunded({ products: [{ product_id: 'p1', quantity: 1 }] })],
    { refundedMinor: 2000 },
  ],
  [
    'a refund with one more id than its item',
    [placed(), refunded({ products: [{ sku: 'TEA', product_id: 'p1' }] })],
    { refundedMinor: 2000 },
  ],
  [
    'a refund with some prices',
    [placed(), refunded({ products: [{ sku: 'p1', price: 15 }, { sku: 'p2' }] })],
    { refundedMinor: 2500 },
  ],
  ['a refund without a currency', [placed(), refunded({ total: -12.5 })], { refundedMinor: 1250 }],
  [
    'a refund without an amount',
    [placed(), refunded({ total: 5 }), refunded({}, 5)],
    { refundedMinor: 5000 },
  ],
  [
    'a refund by the product_id of an item with a sku',
    [
      placed({ products: [{ sku: 'TEA', product_id: 'p1', price: 15, quantity: 3 }] }),
      refunded({ products: [{ product_id: 'p1' }] }),
    ],
    { refundedMinor: 1500 },
  ],
  ['a refund of nothing', [placed(), refunded({ total: 0 })], {}],
  ['a cancellation without a currency', [placed(), cancelled({ total: 50 })], { cancelledMinor: 5000 }],
  [
    'a cancellation with another total',
    [placed(), cancelled({ total: 1, currency: 'EUR' })],
    { cancelledMinor: 5000 },
  ],
  [
    'two updates',
    [placed(), updated({ total: 60, currency: 'EUR' }), updated({ total: 30 }, 3)],
    { placedMinor: 3000 },
  ],
  [
    'an update and a cancellation',
    [placed(), updated({ total: 30 }), cancelled()],
    { placedMinor: 3000, cancelledMinor: 3000 },
  ],
  [
    'a currency without decimals',
    [placed({ currency: 'JPY' }), updated({ total: 30 }), refunded({ total: 7 })],
    { placedMinor: 30, refundedMinor: 7 },
    'JPY',
  ],
  [
    'the older names',
    [placed({}, 'Completed Order'), message('Refunded Order', 2, { total: 5 })],
    { refundedMinor: 500 },
  ],
  [
    'a total in parts',
    [placed({ total: null, subtotal: 40, shipping: 5 }), refunded()],
    { placedMinor: 4500, refundedMinor: 4500 },
  ],
])(
  'counts %s in either order of arrival, and ignores retries',
  async (_, messages, sums, currency = 'EUR') => {
    const { send, state, events } = await openShop();
    for (const [userId, sent] of Object.entries({ forwards: messages, backwards: messages.toReversed() })) {
      expect(
        await send(
          sent.flatMap((one) => [one, one]),
          userId,
        ),
      ).toEqual([]);
      const { spend, orders } = await state(userId);
      expect(spend, userId).toEqual({
        [currency]: { placedMinor: 5000, cancelledMinor: 0, paidMinor: 0, refundedMinor: 0, ...sums },
      });
      expect(orders, userId).toMatchObject({ placed: 1, itemsPlaced: 3 });
      const before = await events('customer', userId);
      await send(
        sent.map((one) => ({ ...one, timestamp: undefined })),
        userId,
      );
      expect(await events('customer', userId)).toEqual(before);
    }
  },
);

it('mends or leaves out a bad product, and keeps its order', async () => {
  const { send, events, warnings } = await openShop();
  const tea = { sku: 'TEA', quantity: 1 };
  const cases = [
    [[{ ...tea, quantity: '' }], [tea]],
    [[{ ...tea, name: 'Tea \ud83c' }], [{ ...tea, name: 'Tea \ufffd' }]],
    [{ 0: tea, 2: tea }, [tea, tea]],
    [tea, [tea]],
    [[null, { quantity: 'two' }, { price: '1,5' }, { quantity: 1e9 }, tea], [tea]],
    ['tea', undefined],
  ];
  for (const name of ['Order Completed', 'Completed Order']) {
    const sent = cases.map(([products], at) => ({
      ...placed({ order_id: at, products }, name),
      messageId: at,
    }));
    expect(await send(sent, name)).toEqual([]);
    expect((await events('customer', name)).map(({ data }) => [data.total, data.items])).toEqual(
      cases.map(([, items]) => [money(5000), items]),
    );
  }
  expect((await warnings()).sort()).toEqual([
    ...Array(2).fill('bad-field'),
    ...Array(4).fill('bad-products'),
  ]);
});

it('keeps updates and the older names in activity, once, whether or not they count', async () => {
  const { send, events, state, warnings } = await openShop();
  const sent = [
    placed({}, 'Completed Order'),
    updated({ total: 30, products: [{ sku: 'CUP' }] }),
    updated({ products: PRODUCTS }, 3),
    updated({ total: 1, order_id: null }, 4),
    updated({ total: -1 }, 5),
  ];
  expect(await send(sent)).toEqual([]);
  expect(await warnings()).toEqual(Array(3).fill('only-activity'));
  await send(sent);
  expect(await events('activity')).toEqual(
    sent.map(({ event, properties }) => ({ type: event, data: properties })),
  );
  expect(await state()).toMatchObject({ orders: { itemsPlaced: 1 }, spend: { EUR: { placedMinor: 3000 } } });
});

it('keeps an update as activity if the model cannot correct an order', async () => {
  const { send, events, warnings } = await openShop(ownCustomer('order-corrected'));
  expect(await send([placed(), updated({ total: 30 })])).toEqual([]);
  expect([...(await events()), ...(await events('activity'))]).toMatchObject([
    { type: 'order-placed' },
    { type: 'Order Updated' },
  ]);
  expect(await warnings()).toEqual(['only-activity']);
});

it("counts and lists the ledger's warnings, and rejects none of their messages", async () => {
  const { node, send, warnings, metrics } = await openShop();
  await send([refunded({ products: [{ sku: 'HAT' }] }), placed()]);
  const inDollars = anEvent('order-placed', { orderId: 'A1', itemCount: 1, total: money(1, 'USD') });
  await node.store.append(anAppend('ben', [inDollars]), anyCall);
  await send([placed()], 'ben');
  for (const reason of ['order-unknown', 'price-unknown', 'doubtful-order', 'two-currencies']) {
    expect(await warnings()).toContain(reason);
    expect(await metrics.text()).toContain(`ringfold_tracking_warnings_total{reason="${reason}"} 1`);
  }
  expect(await metrics.text()).toContain('ringfold_tracked_messages_total{result="stored"} 3');
  expect(await node.store.listRejectedMessages({ name: 'shop' }, anyCall)).toEqual([]);
});

it('stores a refund once if a link comes between its attempts', async () => {
  const { node, send, state } = await openShop();
  await send([placed()], 'guest-1');
  await send([refunded({ total: 5, currency: 'EUR' })]);
  await node.features.people.link({ customerId: 'ana', otherId: 'guest-1', evidence: '' }, anyCall);
  await send([4, 5, 5].map((day) => refunded({ total: 5, currency: 'EUR' }, day)));
  expect((await state()).spend.EUR.refundedMinor).toBe(1000);
});

it('forgets the waiting messages and the warnings of a removed person', async () => {
  const { node, send, events, warnings } = await openShop();
  const waiting = [refunded(), updated({ total: 30 })];
  await send(waiting);
  expect(await warnings()).toEqual(['order-unknown', 'order-unknown']);
  await onceBuilt(() =>
    node.features.people.removePerson(
      { customerId: 'ana', expectedCustomerIds: ['ana'], expectedIdentifiers: 0 },
      anyCall,
    ),
  );
  await send([...waiting, placed({}, 'Completed Order')]);
  expect([await events(), await events('activity'), await warnings()]).toEqual([[], [], []]);
});

it('counts a refund whose order retention has dropped, or warns that it waits', async () => {
  const { node, send, events, warnings } = await openShop(ownCustomer('', { maxCount: 10 }));
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await send([placed()]);
  for (let at = 0; at < 40; at++)
    await node.store.append(anAppend('ana', [anEvent('note-added', { text: 'called' })]), anyCall);
  await waitUntil(async () => (await events())[0]!.type === 'note-added');
  expect(await send([refunded({ total: 5, currency: 'EUR' }), refunded({}, 5)])).toEqual([]);
  expect((await events()).filter(({ type }) => type !== 'note-added')).toMatchObject([
    { type: 'payment-refunded', data: { amount: money(500) } },
    { type: 'order-reported' },
  ]);
  expect(await warnings()).toEqual(['order-unknown', 'order-unknown']);
});

describe('if the model cannot store order-reported', () => {
  const openOwnShop = () => openShop(ownCustomer('order-reported'));

  it('a message without an order counts in USD, or is rejected', async () => {
    const { send, events } = await openOwnShop();
    const sent = [refunded(), cancelled(), refunded({ total: 5 }), cancelled({ total: 7 })];
    expect(await send(sent)).toEqual(['unknown-order', 'unknown-order']);
    expect(await events()).toEqual([
      { type: 'payment-refunded', data: { orderId: 'A1', amount: money(500, 'USD') } },
      { type: 'order-cancelled', data: { orderId: 'A1', itemCount: 1, total: money(700, 'USD') } },
    ]);
  });

  it('a stored order gives its sums, and updates and the older names are only activity', async () => {
    const { send, events, warnings } = await openOwnShop();
    const others = [updated({ total: 30 }), placed({ order_id: 'A2' }, 'Completed Order')];
    expect(
      await send([placed(), ...others, refunded({ total: 5 }), refunded({}, 5), cancelled({ total: 7 })]),
    ).toEqual([]);
    expect(await events()).toMatchObject([
      { type: 'order-placed' },
      { type: 'payment-refunded', data: { amount: money(500) } },
      { type: 'payment-refunded', data: { amount: money(4500) } },
      { type: 'order-cancelled', data: { itemCount: 3, total: money(5000) } },
    ]);
    expect(await events('activity')).toHaveLength(2);
    expect(await warnings()).toEqual(['only-activity', 'only-activity']);
  });
});
