/** A sale counts once whether or not its records name the shop, and whether an append comes first or last. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { NewEvent } from '../../../src/client/index.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';

const SECRET = 'the secret of both shops';
const PLACED_AT = '2024-10-01T12:00:00Z';

let shop: TrackedShop;
let count = 0;

beforeAll(async () => {
  shop = await TrackedShop.start();
  for (const name of ['eu', 'us']) {
    await shop.connect(`shopify-${name}`, { vendor: 'shopify', shop: name }, SECRET);
    await shop.connect(`woo-${name}`, { vendor: 'woocommerce', shop: name }, SECRET);
  }
});
afterAll(() => shop.close());

/** A paid order of 25, of which 5 are refunded. Each call gives another buyer, number and id. */
function newOrder() {
  count++;
  return {
    id: 5_512_345_678_901 + count,
    name: `#${1900 + count}`,
    email: `dora${count}@example.com`,
    currency: 'EUR',
    total_price: '25.00',
    financial_status: 'partially_refunded',
    refunds: [
      { created_at: PLACED_AT, transactions: [{ kind: 'refund', status: 'success', amount: '5.00' }] },
    ],
    cancelled_at: null,
    line_items: [{ sku: 'SENCHA', quantity: 1, price: '25.00' }],
    created_at: PLACED_AT,
    updated_at: PLACED_AT,
  };
}

async function post(name: string, order: object, topic = 'orders/updated') {
  return (await shop.deliver(`shopify-${name}`, signed('shopify', topic, order, SECRET))).body.result;
}

async function importFile(text: string, ...words: string[]) {
  const result = await shop.import(text, ...words);
  expect(result.exitCode, result.output).toBe(0);
}

async function ordersOf(email: string) {
  const orders = await shop.client.orders(await shop.idOf(email));
  return orders.map(({ totalMinor, paidMinor, netSalesMinor }) => [totalMinor, paidMinor, netSalesMinor]);
}

describe('an order under several shop names', () => {
  const ways = {
    webhook: (order: object) => post('eu', order),
    unnamed: (order: object) => importFile(JSON.stringify([order])),
    november: (order: object) => importFile(JSON.stringify([order]), '--source', 'november'),
  };

  it.for([
    ['webhook', 'unnamed', 'november'],
    ['november', 'unnamed', 'webhook'],
    ['unnamed', 'november', 'webhook'],
    ['november', 'webhook', 'unnamed'],
  ] as const)('counts once by its long id: %s, %s, %s', async (names) => {
    const order = newOrder();
    for (const name of names) await ways[name](order);
    expect(await ordersOf(order.email)).toEqual([[2500, 2500, 2000]]);
    const stored = await shop.events(order.email);
    for (const name of names) await ways[name](order);
    expect(await shop.events(order.email)).toEqual(stored);
  });

  it('counts once from two files without ids, if one names no shop', async () => {
    const { email } = newOrder();
    const file = table([shopifyOrder(email, 1900 + count, 25, { 'Refunded Amount': 5 })]);
    await importFile(file);
    await importFile(file, '--source', 'eu');
    expect(await ordersOf(email)).toEqual([[2500, 2500, 2000]]);
  });

  it('moves as a whole to a buyer whom a record under another name gives', async () => {
    const order = newOrder();
    const email = `new.${order.email}`;
    await ways.november(order);
    await ways.unnamed(order);
    await post('eu', { ...order, email, updated_at: '2024-10-02T12:00:00Z' });
    await ways.november(order);
    expect(await ordersOf(email)).toEqual([[2500, 2500, 2000]]);
    expect(await shop.sums(order.email)).toMatchObject({ orders: 0, placed: 0, paid: 0, refunded: 0 });
  });

  it('stays out under another name once its buyer is removed', async () => {
    const order = newOrder();
    await ways.webhook(order);
    await shop.client.persons.remove((await shop.client.person({ email: order.email }))!);
    await shop.import(JSON.stringify([order]), '--source', 'november');
    expect(await shop.client.person({ email: order.email })).toBeUndefined();
  });

  it('stays two orders in two named shops with one number and minute', async () => {
    const order = newOrder();
    await post('eu', order);
    await post('us', { ...order, id: order.id + 1_000_000 });
    expect(await ordersOf(order.email)).toHaveLength(2);
  });

  it.for([
    { id: 77, number: '1001' },
    { id: 100_000_001, number: '100000001' },
  ])('stays two orders in two named shops that both count up to the id $id', async (ids) => {
    const { email } = newOrder();
    const order = {
      ...ids,
      status: 'completed',
      customer_id: 0,
      payment_method: 'stripe',
      refunds: [],
      currency: 'EUR',
      total: '25.00',
      date_created_gmt: '2024-10-01T12:00:00',
      date_modified_gmt: '2024-10-01T12:00:00',
      date_paid_gmt: '2024-10-01T12:00:00',
      billing: { email },
      line_items: [{ sku: 'SENCHA', quantity: 1, total: '25.00' }],
    };
    for (const name of ['eu', 'us']) {
      const { body } = await shop.deliver(
        `woo-${name}`,
        signed('woocommerce', 'order.updated', order, SECRET),
      );
      expect(body).toEqual({ result: 'stored' });
    }
    expect(await shop.sums(email)).toMatchObject({ orders: 2, placed: 50, paid: 50 });
  });

  it('is repaired by its next record if the store has it twice', async () => {
    const order = newOrder();
    await ways.webhook(order);
    // The previous release stored the order again under the other name, as it does for another customer.
    const other = new ImportedShop(await startRealNode({ partitions: 1 }));
    onTestFinished(() => other.close());
    await other.import(JSON.stringify([order]), '--source', 'november');
    const copies = (await other.events(order.email)).filter(({ data }) => Object(data).orderId);
    const events = copies.map(({ type, data, metadata, occurredAt }) => ({
      type,
      data,
      metadata,
      occurredAt,
    }));
    await shop.client.append(await shop.idOf(order.email), events);
    expect(await shop.sums(order.email)).toMatchObject({ orders: 2, paid: 50 });
    await ways.november(order);
    expect(await shop.sums(order.email)).toMatchObject({ orders: 1, placed: 25, paid: 25, refunded: 5 });
  });
});

it("another source's copy is merged although an import has repeated its charge", async () => {
  const order = newOrder();
  const [customerId, orderId, chargeId] = [`debtor-${count}`, order.name, `ch_${count}`];
  const common = { customerId, asOf: '2024-10-09T00:00:00Z' };
  const money = { currency: 'EUR', amountMinor: 2500 };
  await shop.client.report({
    ...common,
    source: 'erp',
    order: { id: orderId, placedAt: PLACED_AT, currency: 'EUR', totalMinor: 2500 },
  });
  await shop.client.report({
    ...common,
    source: 'stripe',
    payment: { id: chargeId, orderId, paidAt: PLACED_AT, ...money },
  });
  const file = table([stripePayment(order.email, chargeId, 25, { Description: `Order ${orderId}` })]);
  await importFile(file, '--as-of', '2024-10-02T00:00:00Z');
  await post('eu', order);
  expect(await ordersOf(order.email)).toEqual([[2500, 2500, 2000]]);
  expect(await shop.sums(customerId)).toMatchObject({ orders: 0, paid: 0 });
});

describe.for(['first', 'last'])('an append that comes %s', (place) => {
  const euros = (amount: number) => ({ amountMinor: 100 * amount, currency: 'EUR' });
  const money = (type: string, orderId: string | undefined, amount: number): NewEvent => ({
    type,
    data: { orderId, amount: euros(amount) },
    occurredAt: new Date(PLACED_AT),
  });
  const whole = (type: string, orderId: string): NewEvent => ({
    type,
    data: { orderId, itemCount: 1, total: euros(100) },
    occurredAt: new Date(PLACED_AT),
  });
  const report = (customerId: string, source: string, sale: object) =>
    shop.client.report({ source, customerId, asOf: '2024-10-02T00:00:00Z', ...Object(sale) });
  const order = (id: string, more: object) => ({
    order: { id, placedAt: PLACED_AT, currency: 'EUR', totalMinor: 10_000, ...more },
  });
  const payment = (id: string, more: object) => ({
    payment: { id, paidAt: PLACED_AT, currency: 'EUR', amountMinor: 10_000, ...more },
  });

  /** The id serves for the customer and the order. */
  async function sumsAfter(append: (id: string) => NewEvent[], source: (id: string) => Promise<unknown>) {
    const id = `ana-${++count}`;
    await shop.client.append(id, [{ type: 'email-changed', data: { email: `${id}@example.com` } }]);
    if (place === 'last') await source(id);
    for (const event of append(id)) await shop.client.append(id, [event]);
    if (place === 'first') await source(id);
    return await shop.sums(id);
  }
  const paidAndRefunded = (id: string) => [
    money('payment-received', id, 100),
    money('payment-refunded', id, 30),
  ];

  it("counts the money of a shop's report once", async () => {
    const sums = await sumsAfter(paidAndRefunded, (id) =>
      report(id, 'shop', order(id, { paidMinor: 10_000, refundedMinor: 3000 })),
    );
    expect(sums).toMatchObject({ placed: 100, paid: 100, refunded: 30 });
  });

  it("counts a provider's money for an appended order once", async () => {
    const sums = await sumsAfter(
      (id) => [whole('order-placed', id), ...paidAndRefunded(id)],
      (id) => report(id, 'paypal', payment(`pay-${id}`, { orderId: id, refundedMinor: 3000 })),
    );
    expect(sums).toMatchObject({ placed: 100, paid: 100, refunded: 30 });
  });

  it("counts a payment with a provider's reference once", async () => {
    const sums = await sumsAfter(
      (id) => [{ ...money('payment-received', undefined, 100), metadata: { paymentReference: `ch_${id}` } }],
      (id) => report(id, 'stripe', payment(`ch_${id}`, {})),
    );
    expect(sums).toMatchObject({ paid: 100 });
  });

  it.for(['with', 'without'])('counts an imported payment %s an order id once', async (way) => {
    const paid = (id: string) => money('payment-received', way === 'with' ? id : undefined, 100);
    const sums = await sumsAfter(
      (id) => [paid(id)],
      (id) => importFile(`${JSON.stringify({ customerId: id, ...paid(id) })}\n`, '--source', id),
    );
    expect(sums).toMatchObject({ paid: 100 });
  });

  it('counts a reported cancellation once', async () => {
    const sums = await sumsAfter(
      (id) => [whole('order-cancelled', id)],
      (id) => report(id, 'shop', order(id, { cancelledAt: PLACED_AT })),
    );
    expect(sums).toMatchObject({ placed: 100, cancelled: 100 });
  });

  it('keeps two equal instalments, and a later payment of the rest', async () => {
    const instalments = await sumsAfter(
      (id) => [50, 50].map((amount) => money('payment-received', id, amount)),
      (id) => report(id, 'shop', order(id, { paidMinor: 5000 })),
    );
    const rest = await sumsAfter(
      (id) => [{ ...money('payment-received', id, 70), occurredAt: new Date('2024-10-09') }],
      (id) => report(id, 'shop', order(id, { paidMinor: 3000 })),
    );
    expect([instalments.paid, rest.paid]).toEqual([100, 100]);
  });

  it("counts a refund once that two systems list, if the shop's later sum shows that", async () => {
    const [asOf, later] = ['2024-10-02T10:00:00Z', '2024-10-03T10:00:00Z'];
    const id = `ana-${++count}`;
    await report(id, 'shop', { ...order(id, { paidMinor: 10_000, refundedMinor: 3000 }), asOf: later });
    for (const source of ['stripe', 'books']) {
      const refund = {
        id: `${source}-${id}`,
        orderId: id,
        amountMinor: 3000,
        currency: 'EUR',
        refundedAt: asOf,
      };
      await report(id, source, { asOf, refund });
    }
    expect(await shop.sums(id)).toMatchObject({ paid: 100, refunded: 30 });
  });

  it('gives the total up to which a reported and an imported provider add up', async () => {
    const sums = await sumsAfter(
      (id) => [whole('order-placed', id)],
      async (id) => {
        await report(
          id,
          'paypal',
          payment(`pay-${id}`, { orderId: id, amountMinor: 5000, refundedMinor: 5000 }),
        );
        const more = { Description: `Order ${id}`, 'Amount Refunded': 50 };
        await importFile(table([stripePayment(`${id}@example.com`, `ch_${count}`, 50, more)]));
      },
    );
    expect(sums).toMatchObject({ placed: 100, paid: 100, refunded: 100 });
  });
});
