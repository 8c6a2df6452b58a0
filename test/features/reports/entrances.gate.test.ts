/** One sale that arrives through several entrances counts once. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { withAddressIds } from '../../support/customer-ids.js';
import { shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const PLACED_AT = '2024-10-01T12:00:00Z';
const PAID_AT = '2024-10-01T12:00:05Z';
const ONE_PAID_ORDER = { orders: 1, items: 1, placed: 50, cancelled: 0, paid: 50, refunded: 0 };

const euros = (amount: number) => ({ amountMinor: 100 * amount, currency: 'EUR' });
const buyers = (count: number) => Array.from({ length: count }, (_, at) => `buyer${at}@example.com`);

let shop: TrackedShop;
beforeEach(async () => {
  shop = await TrackedShop.start();
});
afterEach(() => shop.close());

async function expectOnePaidOrderEach(emails: readonly string[]): Promise<void> {
  for (const email of emails) expect(await shop.sums(email), email).toEqual(ONE_PAID_ORDER);
}

it('counts an order once that is appended and then imported', async () => {
  await shop.client.append('ben@example.com', {
    type: 'order-placed',
    data: { orderId: '#1002', itemCount: 1, total: euros(34) },
  });
  const file = readFileSync(new URL('../../../examples/shop/orders.csv', import.meta.url), 'utf8');
  expect(await shop.import(file)).toMatchObject({ exitCode: 0 });
  expect(await shop.sums('ben@example.com')).toMatchObject({ orders: 2, placed: 47, cancelled: 0, paid: 34 });
});

it('counts orders once that are tracked while they are imported', async () => {
  const emails = buyers(300);
  const messages = emails.map((userId, at) => ({
    type: 'track',
    userId,
    event: 'Order Completed',
    properties: { order_id: String(1000 + at), total: 50, currency: 'EUR' },
  }));
  const file = table(emails.map((email, at) => shopifyOrder(email, 1000 + at, 50)));
  await Promise.all(emails.map((email) => withAddressIds(shop.client, email)));
  const importing = shop.import(file, '--customer-id', 'Email');
  // The writers begin at opposite ends, so they meet whichever is faster.
  while (messages.length > 0)
    expect(await shop.post('batch', { batch: messages.splice(-30) })).toMatchObject({ status: 200 });
  expect(await importing).toMatchObject({ exitCode: 0 });
  await expectOnePaidOrderEach(emails);
});

it("counts payments once when a shop's and a provider's file are imported at the same time", async () => {
  const emails = buyers(40);
  const orders = emails.map((email, at) => ({
    number: String(1000 + at),
    status: 'completed',
    currency: 'EUR',
    total: '50.00',
    date_created_gmt: PLACED_AT,
    transaction_id: `ch_${at}`,
    billing: { email },
    line_items: [{ name: 'Tea', quantity: 1, total: '50.00' }],
  }));
  const charges = emails.map((email, at) => stripePayment(email, `ch_${at}`, 50));
  const results = await Promise.all([shop.import(JSON.stringify(orders)), shop.import(table(charges))]);
  expect(results).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
  await expectOnePaidOrderEach(emails);
});

it.for([
  ['an undated', []],
  ['a dated', ['--as-of', PAID_AT]],
] as const)('imports %s file again whose order a linked customer has', async ([, words]) => {
  const email = 'ana@example.com';
  const order = { id: '#1001', placedAt: new Date(PLACED_AT), currency: 'EUR', totalMinor: 5000 };
  await shop.client.report({ source: 'erp', customerId: 'ana', asOf: new Date(PLACED_AT), order });
  await shop.client.append(email, { type: 'tagged', data: { tag: 'guest' } });
  await shop.client.link('ana', email);
  const file = table([shopifyOrder(email, 1001, 50)]);
  expect(await shop.import(file, ...words)).toMatchObject({ exitCode: 0 });
  expect(await shop.import(file, ...words)).toMatchObject({
    exitCode: 0,
    events: 0,
    output: expect.not.stringContaining('stored twice'),
  });
  await expectOnePaidOrderEach(['ana']);
});

it('counts an order once whose address has changed between dated files to that of another customer', async () => {
  const [before, after] = buyers(2) as [string, string];
  await shop.client.append(after, { type: 'tagged', data: { tag: 'guest' } });
  await shop.import(table([shopifyOrder(before, 1001, 50)]), '--as-of', PLACED_AT);
  expect(await shop.import(table([shopifyOrder(after, 1001, 50)]), '--as-of', PAID_AT)).toMatchObject({
    exitCode: 0,
  });
  await expectOnePaidOrderEach([before]);
  expect(await shop.sums(after)).toMatchObject({ orders: 0, paid: 0 });
});

it("matches a tracked order by its time, although another shop's order has its number and its first total", async () => {
  for (const [name, placedAt, totalMinor] of [
    ['north', PLACED_AT, 5000],
    ['south', '2024-10-02T12:00:00Z', 4000],
  ] as const) {
    const order = { id: '1001', placedAt: new Date(placedAt), currency: 'EUR', totalMinor };
    await shop.client.report({
      source: 'erp',
      shop: name,
      customerId: 'ana',
      asOf: new Date('2024-11-01'),
      order,
    });
  }
  const properties = { order_id: '1001', total: 40, currency: 'EUR' };
  await shop.post('track', { userId: 'ana', event: 'Order Completed', timestamp: PAID_AT, properties });
  expect(await shop.client.orders('ana')).toMatchObject([
    { shop: 'south', sources: ['erp'] },
    { shop: 'north', sources: ['erp', 'tracking'] },
  ]);
});

describe('a store in which an earlier release has counted a sale twice', () => {
  const customerId = 'ana@example.com';
  const paymentReference = 'ch_0000000001';
  const order = (orderId: string) => ({
    type: 'order-placed',
    data: { orderId, itemCount: 1, total: euros(50) },
    occurredAt: PLACED_AT,
  });
  const payment = (source: string, more = {}) => ({
    type: 'payment-received',
    data: { amount: euros(50), ...more },
    metadata: { source, paymentReference },
    occurredAt: PAID_AT,
  });

  // The append ids are those that the release derived from the files and the message.
  const imported = [
    {
      appendId: '9c042eeb-05c6-8bdc-bf4b-37294b3a6690',
      imported: true,
      events: [{ ...order('#1001'), metadata: { source: 'shopify' } }],
    },
    {
      appendId: '98090aaf-d38b-8a81-8f15-1f6523fa85ff',
      imported: true,
      events: [payment('shopify', { orderId: '#1001', method: 'stripe' })],
    },
  ];
  const charged = {
    appendId: 'b90c586f-2866-8ab3-8b1e-9ffa4642971d',
    imported: true,
    events: [payment('stripe')],
  };
  const tracked = {
    appendId: '0ff6f4cc-091e-5890-b18e-a64ecd343a65',
    events: [{ ...order('1001'), metadata: { source: 'tracking', messageId: 'm1' } }],
  };
  /** A node now voids an appended copy at once, so this one gets its number afterwards. */
  const appended = { events: [order('not numbered')] };

  const importing =
    (file: string, ...words: string[]) =>
    async () => {
      const { exitCode, output } = await shop.import(file, ...words);
      expect(exitCode, output).toBe(0);
      return output.includes('This is now corrected');
    };
  const reporting = (source: string) => async () => {
    const { warnings } = await shop.client.report({
      source,
      customerId,
      asOf: new Date(PAID_AT),
      order: {
        id: '#1001',
        placedAt: new Date(PLACED_AT),
        currency: 'EUR',
        totalMinor: 5000,
        paidMinor: 5000,
      },
    });
    return warnings.some(({ code }) => code === 'mended');
  };
  const orders = table([shopifyOrder(customerId, 1001, 50, { 'Payment Reference': paymentReference })]);
  /** Each returns whether it has said that it corrected the sums. */
  const writers = {
    'the same file': importing(orders),
    'a dated file': importing(orders, '--as-of', PAID_AT),
    "the provider's file": importing(table([stripePayment(customerId, paymentReference, 50)])),
    "the shop's report": reporting('shopify'),
    "another source's report": reporting('erp'),
  };

  it('is not said to have counted a payment twice if the copy was an order', async () => {
    for (const append of [tracked, ...imported]) await shop.client.appendMany([{ customerId, ...append }]);
    const { output } = await shop.import(table([stripePayment(customerId, paymentReference, 50)]));
    expect(output).toContain('The stored sums were wrong');
    expect(output).not.toContain('twice');
  });

  describe.for([
    ['appended and imported', [appended, ...imported], { orders: 2, placed: 100 }],
    ['imported and appended', [...imported, appended], { orders: 2, placed: 100 }],
    ['tracked and imported', [tracked, ...imported], { orders: 2, placed: 100 }],
    ['paid in two files', [charged, ...imported], { paid: 100 }],
  ] as const)('%s', ([, appends, wrongSums]) => {
    it.for(Object.entries(writers))('is repaired by %s, which says so once', async ([, write]) => {
      for (const [revision, append] of appends.entries()) {
        await shop.client.appendMany([{ customerId, ...append }]);
        if (append === appended) await shop.client.redact(customerId, revision, 'orderId', { with: '#1001' });
      }
      expect(await shop.sums(customerId)).toMatchObject(wrongSums);

      expect(await write()).toBe(true);
      await expectOnePaidOrderEach([customerId]);

      const events = await shop.events(customerId);
      expect(await write()).toBe(false);
      expect(await shop.events(customerId)).toEqual(events);
    });
  });
});
