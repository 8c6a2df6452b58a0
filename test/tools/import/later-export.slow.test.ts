import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ORDER_ITEMS_MAX } from '../../../src/core/shop/customer-events.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';
import { storeUnmarked } from './earlier-version.js';

let shop: ImportedShop;
let email: string;
let no = 2000;

beforeAll(async () => {
  shop = new ImportedShop(await startRealNode());
});
afterAll(() => shop.close());
beforeEach(() => {
  email = `buyer${++no}@example.com`;
});

const exported = (total: number, more: Record<string, string | number> = {}) =>
  table([shopifyOrder(email, no, total, more)]);
const UNPAID = { 'Financial Status': 'pending', 'Paid at': '' };

describe('a later export of a shop', () => {
  it('adds what was paid and refunded since, and an older export reverses nothing', async () => {
    const exports = [
      exported(90, { ...UNPAID, 'Outstanding Balance': 90 }),
      exported(90, { ...UNPAID, 'Financial Status': 'partially_paid', 'Outstanding Balance': 60 }),
      exported(90),
      exported(90, { 'Financial Status': 'partially_refunded', 'Refunded Amount': 10 }),
      exported(90, { 'Financial Status': 'partially_refunded', 'Refunded Amount': 25 }),
    ];
    const sums: number[][] = [];
    for (const file of exports) {
      expect(await shop.import(file)).toMatchObject({ exitCode: 0 });
      const { paid, refunded } = await shop.sums(email);
      sums.push([paid, refunded]);
    }
    expect(sums.join(' ')).toBe('0,0 30,0 90,0 90,10 90,25');
    for (const file of exports) expect(await shop.import(file)).toMatchObject({ exitCode: 0, events: 0 });
    const unseen = await shop.import(exported(90, { 'Refunded Amount': 15 }));
    expect(unseen).toMatchObject({ exitCode: 0, output: expect.stringContaining('older export') });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, placed: 90, paid: 90, refunded: 25 });
  });

  it('does not bring back a removed customer with a refund of a removed order', async () => {
    await shop.import(exported(90));
    await shop.byAddress.remove(email);
    const refunded = exported(90, { 'Refunded Amount': 10 });
    expect(await shop.import(refunded)).toMatchObject({ exitCode: 1, events: 0 });
    expect(await shop.byAddress.get(email)).toMatchObject({ status: 'removed' });
    expect(await shop.import(refunded, '--on-removed', 'restore')).toMatchObject({ exitCode: 0 });
    expect(await shop.sums(email)).toMatchObject({ paid: 90, refunded: 10 });
  });

  it("adds the refund of a removed order once the provider's payment for it is stored", async () => {
    await shop.import(exported(90));
    await shop.byAddress.remove(email);
    await shop.import(table([stripePayment(email, `ch_${no}`, 90, { Description: `Order #${no}` })]));
    await shop.import(exported(90, { 'Refunded Amount': 90 }));
    expect(await shop.sums(email)).toMatchObject({ orders: 0, paid: 90, refunded: 90 });
  });

  it('keeps the refund of a removed order from a customer who has come back', async () => {
    await shop.import(exported(90));
    await shop.byAddress.remove(email);
    const file = table([
      shopifyOrder(email, no, 90, { 'Refunded Amount': 90 }),
      shopifyOrder(email, no + 5000, 20),
    ]);
    await shop.import(file);
    for (const options of [['--dry-run'], []])
      expect(await shop.import(file, ...options)).toMatchObject({ exitCode: 1, events: 0 });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, paid: 20, refunded: 0 });
  });

  it.each([
    [
      'an order that has failed',
      'pending',
      'failed',
      (status: string) => ({
        order_number: no,
        order_date: '2024-10-01 12:00',
        status,
        order_total: '90.00 EUR',
        email,
      }),
    ],
    [
      'a deal that was lost',
      'Closed Won',
      'Closed Lost',
      (stage: string) => ({
        'Record ID': no,
        'Deal Name': 'Fleet',
        'Deal Stage': stage,
        Amount: '90.00 EUR',
        'Close Date': '2024-10-01 12:00',
        'Associated Contact': email,
      }),
    ],
  ])('reports %s until it is cancelled', async (_, before, after, row) => {
    const later = async () => (await shop.import(table([row(after)]))).output;
    expect(await later()).not.toContain('order-stays');
    await shop.import(table([row(before)]));
    expect(await later()).toMatch(/the store has as placed.*placed EUR 90\.00/);
    const data = { orderId: `${no}`, itemCount: 1, total: { amountMinor: 9000, currency: 'EUR' } };
    await shop.byAddress.append(email, { type: 'order-cancelled', data });
    expect(await later()).not.toContain('order-stays');
  });

  it('stores nothing of a row with a negative total', async () => {
    const row = {
      order_number: no,
      order_date: '2024-10-01 12:00',
      status: 'refunded',
      order_total: '-9.00 EUR',
      email,
    };
    expect(await shop.import(table([row]))).toMatchObject({ exitCode: 2, events: 0 });
  });

  it('cancels an order once', async () => {
    await shop.import(exported(90, UNPAID));
    const cancelled = exported(90, { ...UNPAID, 'Cancelled at': '2024-10-09 08:00:00 +0000' });
    for (const events of [1, 0]) expect(await shop.import(cancelled)).toMatchObject({ exitCode: 0, events });
    expect(await shop.sums(email)).toMatchObject({ placed: 90, cancelled: 90, items: 0 });
  });

  it.each([
    ['cancelled', { ...UNPAID, 'Cancelled at': '2024-10-09 08:00:00 +0000' }],
    ['paid', {}],
  ])('reports an order that is no longer %s', async (status, before) => {
    await shop.import(exported(90, before));
    expect(await shop.import(exported(90, UNPAID))).toMatchObject({
      exitCode: 0,
      events: 0,
      output: expect.stringContaining(`the store has as ${status}`),
    });
  });

  it('stops at an edited order, and corrects its sums and items on request', async () => {
    const first = exported(20);
    const edited = exported(60, { 'Lineitem quantity': 3, 'Lineitem price': 20 });
    await shop.import(first);
    const stop = { exitCode: 4, output: expect.stringContaining('--on-change correct') };
    expect(await shop.import(edited, '--dry-run')).toMatchObject(stop);
    expect(await shop.import(edited)).toMatchObject(stop);
    expect(await shop.sums(email)).toMatchObject({ items: 1, placed: 20, paid: 20 });
    expect(await shop.import(edited, '--on-change', 'correct')).toMatchObject({ exitCode: 0 });
    for (const file of [edited, first])
      expect(await shop.import(file)).toMatchObject({ exitCode: 0, events: 0, correctedEvents: 0 });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, items: 3, placed: 60, paid: 60 });
    expect(await shop.items(email)).toEqual(['3 Basket']);
  });

  it('is no change if a product or the payment method has another name', async () => {
    await shop.import(exported(20));
    const renamed = exported(20, { 'Lineitem name': 'Large basket', 'Payment Method': 'Card' });
    expect(await shop.import(renamed)).toMatchObject({ exitCode: 0, events: 0 });
  });

  it('adds a refund to a customer who was removed and imported again', async () => {
    await shop.import(exported(90, { 'Refunded Amount': 10 }));
    await shop.byAddress.remove(email);
    await shop.import(exported(90, { 'Refunded Amount': 10 }), '--on-removed', 'restore');
    expect(await shop.import(exported(90, { 'Refunded Amount': 25 }))).toMatchObject({ exitCode: 0 });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, paid: 90, refunded: 25 });
  });

  it('as event lines is not suspected of lacking a cancellation', async () => {
    const data = { orderId: `#${no}`, itemCount: 1, total: { amountMinor: 900, currency: 'EUR' } };
    const file = ['order-placed', 'order-cancelled']
      .map((type) => JSON.stringify({ customerId: email, type, data, metadata: { source: 'shopify' } }))
      .join('\n');
    await shop.import(file);
    expect(await shop.import(file)).toMatchObject({
      exitCode: 0,
      repeatedEvents: 2,
      reconciliation: { remarks: [] },
    });
  });
});

describe('the items of an order', () => {
  const order = (items?: unknown) => {
    const data = { orderId: 'A-1', itemCount: 2, total: { amountMinor: 900, currency: 'EUR' }, items };
    return JSON.stringify({ customerId: email, type: 'order-placed', data });
  };
  const pots = [{ name: 'Pot', quantity: 2 }];

  it('are added once to an order that lacks them, and stay if a later file has none', async () => {
    await shop.import(order());
    const before = await shop.sums(email);
    expect(await shop.import(order(pots))).toMatchObject({ exitCode: 0, events: 1 });
    for (const file of [order(pots), order()])
      expect(await shop.import(file, '--on-change', 'correct')).toMatchObject({
        exitCode: 0,
        repeatedEvents: 1,
      });
    expect((await shop.events(email)).map(({ type }) => type)).toEqual(['order-placed', 'order-itemized']);
    expect(await shop.sums(email)).toEqual(before);
  });

  it('are a change if the order has others', async () => {
    const pans = order([{ name: 'Pan', quantity: 2 }]);
    await shop.import(order(pots));
    expect(await shop.import(pans)).toMatchObject({
      exitCode: 4,
      output: expect.stringContaining('other items'),
    });
    for (const [file, item] of [
      [pans, '2 Pan'],
      [order(pots), '2 Pot'],
    ] as const) {
      expect(await shop.import(file, '--on-change', 'correct')).toMatchObject({ correctedEvents: 1 });
      expect(await shop.items(email)).toEqual([item]);
    }
  });

  it('are refused if they are not valid', async () => {
    expect(await shop.import(order([{ name: 'Pot' }]))).toMatchObject({
      exitCode: 2,
      output: expect.stringContaining('items[0].quantity'),
    });
  });

  it('are left out of an order that has too many, whose sums are stored', async () => {
    const rows = (number: number, length: number) =>
      Array.from({ length }, () => shopifyOrder(email, number, 20));
    const result = await shop.import(table([...rows(1, ORDER_ITEMS_MAX), ...rows(2, ORDER_ITEMS_MAX + 1)]));
    expect(result).toMatchObject({
      exitCode: 0,
      output: expect.stringContaining('items of 1 order were left out'),
    });
    expect(await shop.sums(email)).toMatchObject({ orders: 2, items: 2 * ORDER_ITEMS_MAX + 1 });
    expect(await shop.items(email)).toHaveLength(ORDER_ITEMS_MAX);
  });

  it('survive an export, after which the same file still adds nothing', async () => {
    await shop.import(order());
    await shop.import(order(pots));
    const copy = new ImportedShop(await startRealNode());
    try {
      expect(await copy.import((await runAt(shop.node, ['export'])).stdout)).toMatchObject({ exitCode: 0 });
      expect(await copy.import(order(pots))).toMatchObject({ exitCode: 0, events: 0 });
      expect(await copy.items(email)).toEqual(['2 Pot']);
    } finally {
      await copy.close();
    }
  });

  it.each([
    ['a quantity as text', { name: 'Pot', quantity: '2' }],
    ['an empty field', { name: 'Pot', quantity: 2, sku: '' }],
  ])('are mended if they have %s', async (_, item) => {
    expect(await shop.import(order([item]))).toMatchObject({ exitCode: 0 });
    expect(Object((await shop.events(email))[0]?.data).items).toEqual(pots);
  });

  it('that are not valid make only a bad line, also for a stored customer', async () => {
    await shop.byAddress.append(email, { type: 'tagged', data: { tag: 'vip' } });
    const file = `${order([{ name: 'Pot' }])}\n${order().replace('A-1', 'A-2')}`;
    expect(await shop.import(file, '--keep-going')).toMatchObject({ exitCode: 1, failed: 1, events: 1 });
  });
});

describe('an order that was counted as one item', () => {
  const NO_ITEMS = { 'Lineitem name': '', 'Lineitem price': '' };

  it.each([
    ['with', {}, ['3 Basket']],
    ['without', NO_ITEMS, undefined],
  ])('gets its count from an export %s items', async (_, more, items) => {
    await shop.import(exported(90, NO_ITEMS));
    expect(await shop.import(exported(90, { ...more, 'Lineitem quantity': 3 }))).toMatchObject({
      exitCode: 0,
    });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, items: 3, placed: 90 });
    expect(await shop.items(email)).toEqual(items);
  });

  it('keeps its count if it is cancelled', async () => {
    const cancelled = { ...NO_ITEMS, 'Cancelled at': '2024-10-09 08:00:00 +0000' };
    await shop.import(exported(90, cancelled));
    expect(await shop.import(exported(90, { ...cancelled, 'Lineitem quantity': 3 }))).toMatchObject({
      exitCode: 0,
      events: 0,
      output: expect.stringContaining('item-count-stays'),
    });
    expect(await shop.sums(email)).toMatchObject({ items: 0 });
  });
});

describe('a higher amount that an earlier version has stored', () => {
  const charge = (amount: number) => table([stripePayment(email, `ch_${no}`, amount)]);
  const storeUndated = (file: string) =>
    storeUnmarked(shop.client, file, (event) => ({ ...event, occurredAt: undefined }));

  it.each([
    [5500, 0, 55],
    [550, 4, 550],
  ])('is corrected only if cents were read as euros: %i', async (stored, exitCode, paid) => {
    await storeUndated(charge(stored));
    expect(await shop.import(charge(55))).toMatchObject({ exitCode });
    expect(await shop.sums(email)).toMatchObject({ paid });
  });

  it("stays if it is the user's own correction", async () => {
    await storeUndated(charge(60));
    await shop.import(charge(5500), '--on-change', 'correct');
    expect(await shop.import(charge(55))).toMatchObject({ exitCode: 4 });
    expect(await shop.sums(email)).toMatchObject({ paid: 5500 });
  });

  it.each([
    ['2024-10-01', 0, 30],
    ['2024-10-08', 4, 90],
  ])(
    'is corrected for a partly paid order, unless the rest was paid later: %s',
    async (day, exitCode, paid) => {
      await storeUnmarked(shop.client, exported(90, { 'Paid at': `${day} 12:00:05 +0000` }));
      expect(
        await shop.import(exported(90, { 'Financial Status': 'partially_paid', 'Outstanding Balance': 60 })),
      ).toMatchObject({ exitCode });
      expect(await shop.sums(email)).toMatchObject({ paid });
    },
  );
});
