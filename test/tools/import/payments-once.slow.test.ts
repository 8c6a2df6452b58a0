import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type AppendOutcome, connect } from '../../../src/client/index.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';

type Row = Record<string, string>;

const euros = (amount: number) => ({ amountMinor: amount * 100, currency: 'EUR' });

let shop: ImportedShop;
let email: string;
/** Each test has a customer and order numbers of its own. */
let no = 1000;

beforeAll(async () => {
  shop = new ImportedShop(await startRealNode());
});
afterAll(() => shop.close());
beforeEach(() => {
  no += 10;
  email = `buyer${no}@example.com`;
});

/** Imports the files in turn, and then again, which must add nothing. */
async function importAll(files: readonly string[], ...words: string[]) {
  for (const file of files) expect(await shop.import(file, ...words)).toMatchObject({ exitCode: 0 });
  const { length } = await shop.events(email);
  for (const file of files) expect(await shop.import(file)).toMatchObject({ exitCode: 0 });
  expect(await shop.events(email)).toHaveLength(length);
  return await shop.sums(email);
}

describe.each([
  ['the shop', (orders: string, payments: string) => [orders, payments] as const],
  ['the provider', (orders: string, payments: string) => [payments, orders] as const],
])('a payment that a shop and its provider report, %s first', (_, inTurn) => {
  it('counts once if the provider names the order', async () => {
    const orders = table([shopifyOrder(email, no, 55)]);
    const payments = table([
      stripePayment(email, `ch_${no}_1`, 55, { Description: `Baskets - Order ${no}` }),
    ]);
    expect(await importAll(inTurn(orders, payments))).toMatchObject({ placed: 55, paid: 55 });
  });

  it('counts once if the shop has its reference', async () => {
    const orders = table([shopifyOrder(email, no, 55, { 'Payment Reference': `pi_${no}` })]);
    const payments = table([stripePayment(email, `ch_${no}_1`, 55, { 'PaymentIntent ID': `pi_${no}` })]);
    expect(await importAll(inTurn(orders, payments))).toMatchObject({ paid: 55 });
  });

  it('counts once, with its refunds, from the APIs of WooCommerce and Stripe', async () => {
    const order = {
      id: no,
      number: `${no}`,
      status: 'completed',
      currency: 'EUR',
      total: '55.00',
      billing: { email },
      date_created_gmt: '2024-10-01T12:00:00',
      date_paid_gmt: '2024-10-01T12:00:05',
      transaction_id: `ch_${no}`,
      line_items: [{ quantity: 1 }],
      refunds: [{ id: 1, total: '-9.00' }],
    };
    const charge = {
      id: `ch_${no}`,
      object: 'charge',
      amount: 5500,
      amount_refunded: 900,
      currency: 'eur',
      created: 1727784005,
      receipt_email: email,
      paid: true,
      status: 'succeeded',
    };
    const files = inTurn(JSON.stringify([order]), JSON.stringify({ object: 'list', data: [charge] }));
    expect(await importAll(files)).toMatchObject({ paid: 55, refunded: 9 });
  });

  it.each([
    ['names the order', (): Row[] => [{}, { Description: `Order ${no}` }]],
    [
      'has its reference',
      (): Row[] => [{ 'Payment Reference': `pi_${no}` }, { 'PaymentIntent ID': `pi_${no}` }],
    ],
  ])('counts for the buyer alone if the provider has another address and %s', async (_, evidence) => {
    const payer = `payer${no}@example.com`;
    const [ofShop, ofProvider] = evidence();
    const orders = table([shopifyOrder(email, no, 55, { ...ofShop, 'Refunded Amount': 2 })]);
    const payments = table([
      stripePayment(payer, `ch_${no}`, 55, { ...ofProvider, 'Amount Refunded': 5 }),
      stripePayment(payer, `ch_${no}_other`, 7),
    ]);
    const sums = async () => [await shop.sums(email), await shop.sums(payer)];
    const expected = [
      { paid: 55, refunded: 5 },
      { paid: 7, refunded: 0 },
    ];
    for (const file of inTurn(orders, payments)) {
      const { events } = await shop.import(file, '--dry-run');
      expect(await shop.import(file)).toMatchObject({ exitCode: 0, events });
    }
    expect(await sums()).toMatchObject(expected);
    for (const file of [orders, payments])
      expect(await shop.import(file)).toMatchObject({ exitCode: 0, events: 0 });
    expect(await sums()).toMatchObject(expected);
  });

  it('pays only one of two shops that have the same order number', async () => {
    const orders = table([shopifyOrder(email, no, 55)]);
    const others = table([
      {
        order_number: no,
        order_date: '2023-02-01 10:00',
        status: 'completed',
        order_total: '20.00 EUR',
        email,
      },
    ]);
    const payments = table([stripePayment(email, `ch_${no}`, 55, { Description: `Order ${no}` })]);
    const [first, second] = inTurn(orders, payments);
    const files = first === orders ? [others, first, second] : [first, second, others];
    expect(await importAll(files)).toMatchObject({ placed: 75, paid: 75 });
  });

  it('has the refund of the newer export', async () => {
    const orders = (refunded: number) =>
      table([shopifyOrder(email, no, 55, { 'Refunded Amount': refunded })]);
    const payments = (refunded: number) =>
      table([stripePayment(email, `ch_${no}_1`, 55, { Description: `#${no}`, 'Amount Refunded': refunded })]);
    expect(await importAll(inTurn(orders(5), payments(12)))).toMatchObject({ paid: 55, refunded: 12 });
    expect(await importAll(inTurn(orders(30), payments(30)))).toMatchObject({ paid: 55, refunded: 30 });
  });

  it('counts an order that was paid in two charges, and one that was charged twice', async () => {
    const orders = table([shopifyOrder(email, no, 100), shopifyOrder(email, no + 1, 7)]);
    const charge = (id: string, amount: number, order: number) =>
      stripePayment(email, id, amount, { Description: `Order #${order}` });
    const payments = table([
      charge(`ch_${no}_1`, 60, no),
      charge(`ch_${no}_2`, 40, no),
      charge(`ch_${no}_3`, 7, no + 1),
    ]);
    expect(await importAll(inTurn(orders, payments))).toMatchObject({ paid: 107 });
    expect(await importAll([table([charge(`ch_${no}_4`, 7, no + 1)])])).toMatchObject({ paid: 114 });
  });

  it('counts once if the two report it in different currencies', async () => {
    const orders = table([shopifyOrder(email, no, 55)]);
    const payments = table([
      stripePayment(email, `ch_${no}_1`, 60, { Description: `Order ${no}`, Currency: 'usd' }),
    ]);
    await importAll(inTurn(orders, payments));
    const payment = (await shop.events(email)).filter(({ type }) => type === 'payment-received');
    expect(payment).toHaveLength(1);
  });

  it.each([
    ['merge', { paid: 55, refunded: 5 }],
    ['keep', { paid: 110, refunded: 10 }],
  ])('stops without a proof, also in a dry run, and remembers --on-overlap %s', async (choice, sums) => {
    const [first, second] = inTurn(
      table([shopifyOrder(email, no, 55, { 'Refunded Amount': 5 })]),
      table([stripePayment(email, `ch_${no}_1`, 55, { 'Amount Refunded': 5 })]),
    );
    await shop.import(first);
    const stop = { exitCode: 4, output: expect.stringContaining('--on-overlap merge') };
    expect(await shop.import(second, '--dry-run')).toMatchObject(stop);
    expect(await shop.import(second)).toMatchObject(stop);
    expect(await shop.sums(email)).toMatchObject({ paid: 55, refunded: 5 });
    expect(await importAll([second], '--on-overlap', choice)).toMatchObject(sums);
    expect(await importAll([first])).toMatchObject(sums);
  });

  it.each([
    ['names another order', {}, () => ({ Description: `Order #${no + 1}` })],
    ['comes a month later', {}, () => ({ 'Created date (UTC)': '2024-11-01 12:00:05' })],
    [
      'follows a payment in cash',
      { 'Payment Method': 'Cash on Delivery (COD)' },
      () => ({ 'Created date (UTC)': '2024-10-02 09:00:00' }),
    ],
  ])('is another payment of the same amount if the charge %s', async (_, order, payment) => {
    const orders = table([shopifyOrder(email, no, 55, order)]);
    const payments = table([stripePayment(email, `ch_${no}_1`, 55, payment())]);
    expect(await importAll(inTurn(orders, payments))).toMatchObject({ paid: 110 });
  });
});

describe('a charge', () => {
  it('counts once if a later export has another address for it', async () => {
    const other = `other${no}@example.com`;
    const files = [
      table([stripePayment(email, `ch_${no}`, 55)]),
      table([stripePayment(other, `ch_${no}`, 55, { 'Amount Refunded': 5 })]),
    ];
    expect(await importAll(files)).toMatchObject({ paid: 55, refunded: 5 });
    expect(await shop.events(other)).toMatchObject([{ type: 'email-changed', data: { email: other } }]);
  });

  it('reaches the buyer after an import that ended when it had only taken it from the payer', async () => {
    const payer = `payer${no}@example.com`;
    const orders = table([shopifyOrder(email, no, 55)]);
    await shop.import(
      table([stripePayment(payer, `ch_${no}`, 55, { Description: `#${no}`, 'Amount Refunded': 5 })]),
    );
    const payerId = await shop.idOf(payer);
    const client = connect({ address: shop.node.address });
    const appendMany = client.appendMany.bind(client);
    // Earlier releases sent both halves of a move at once, so a kill could leave only the payer's.
    const lost = { ok: true, firstRevision: 0n, lastRevision: 0n, repeated: false } as AppendOutcome;
    client.appendMany = async (items, options) => {
      const ofPayer = items.filter(({ customerId }) => customerId === payerId);
      const outcomes = await appendMany(ofPayer, options);
      return items.map((item) => outcomes[ofPayer.indexOf(item)] ?? lost);
    };
    await run(['import', '-'], { stdin: orders, client: client as unknown as FakeClient });
    expect(await shop.sums(payer)).toMatchObject({ paid: 0, refunded: 0 });
    expect(await shop.byAddress.get(email)).toMatchObject({ status: 'not_found' });
    expect(await importAll([orders])).toMatchObject({ paid: 55, refunded: 5 });
  });

  it('is refunded in full if its status says so and the file has no amount', async () => {
    const refunded = stripePayment(email, `ch_${no}`, 55, { Status: 'Refunded', 'Amount Refunded': '' });
    expect(await importAll([table([refunded])])).toMatchObject({ paid: 55, refunded: 55 });
  });

  it("stays with its customer if a stranger's order has only its number", async () => {
    const payments = table([stripePayment(email, `ch_${no}`, 55, { Description: `Order ${no}` })]);
    const orders = table([shopifyOrder(`other${no}@example.com`, no, 56)]);
    expect(await importAll([payments, orders])).toMatchObject({ paid: 55 });
  });

  it('is another payment if the shop names another charge', async () => {
    const orders = table([shopifyOrder(email, no, 55, { 'Payment Reference': `ch_${no}_1` })]);
    expect(await importAll([orders, table([stripePayment(email, `ch_${no}_2`, 55)])])).toMatchObject({
      paid: 110,
    });
  });

  it.each([
    ['fail', 4, 55],
    ['skip', 0, 55],
    ['correct', 0, 50],
  ])('with another amount follows --on-change %s', async (choice, exitCode, paid) => {
    const charge = (amount: number) => table([stripePayment(email, `ch_${no}`, amount)]);
    await shop.import(charge(55));
    expect(await shop.import(charge(50), '--on-change', choice)).toMatchObject({ exitCode });
    expect(await shop.sums(email)).toMatchObject({ paid });
  });

  it('is not taken for a refund that has its key', async () => {
    const line = (type: string) =>
      JSON.stringify({
        customerId: email,
        key: `k${no}`,
        type,
        data: { amount: euros(55) },
        metadata: { source: 'stripe' },
      });
    await shop.import(line('payment-received'));
    expect(await shop.import(line('payment-refunded'))).toMatchObject({
      exitCode: 4,
      output: expect.stringContaining('payment-received became payment-refunded'),
    });
  });

  it('is stored with only its own metadata if no other payment is like it', async () => {
    await shop.import(table([stripePayment(email, `ch_${no}`, 55)]));
    expect((await shop.events(email)).map(({ metadata }) => metadata)).toEqual([
      { source: 'stripe' },
      { source: 'stripe', paymentReference: `ch_${no}` },
    ]);
  });
});

describe('a payment of a shop', () => {
  it('does not wait for ever for a node without indexes that stops sending the stored payments', async () => {
    const client = connect({ address: shop.node.address });
    const closed = new AbortController();
    const silent = {
      checkpoint: '',
      close: () => closed.abort(),
      [Symbol.asyncIterator]: () => ({
        next: () => once(closed.signal, 'abort').then(() => ({ done: true })),
      }),
    };
    const find = () => {
      throw new RingfoldError('INVALID_ARGUMENT', 'the model has no such index');
    };
    Object.assign(client, { subscribe: () => silent, find });
    const stdin = table([shopifyOrder(email, no, 55)]);
    const { exitCode } = await run(['import', '-', '--deadline', '1s'], {
      stdin,
      client: client as unknown as FakeClient,
    });
    expect(exitCode).toBe(5);
  });

  it('is merged with one charge only, also if the next one is in another file', async () => {
    const files = [
      table([shopifyOrder(email, no, 55)]),
      table([stripePayment(email, `ch_${no}_1`, 55)]),
      table([stripePayment(email, `ch_${no}_2`, 55)]),
    ];
    expect(await importAll(files, '--on-overlap', 'merge')).toMatchObject({ paid: 110 });
  });

  it('is asked about even if the charge was kept apart from another order', async () => {
    const files = [table([shopifyOrder(email, no, 55)]), table([stripePayment(email, `ch_${no}_1`, 55)])];
    await importAll(files, '--on-overlap', 'keep');
    expect(await shop.import(table([shopifyOrder(email, no + 1, 55)]))).toMatchObject({ exitCode: 4 });
  });

  it('is not imported if a program has appended it already', async () => {
    const data = { orderId: `#${no}`, amount: { amountMinor: 5500, currency: 'EUR' } };
    await shop.byAddress.append(email, {
      type: 'payment-received',
      data,
      occurredAt: '2024-10-01T12:00:07Z',
    });
    expect(await importAll([table([shopifyOrder(email, no, 55)])])).toMatchObject({ paid: 55 });
  });

  it("is added to a program's payment of an earlier year whose order has the same number", async () => {
    const data = { orderId: `#${no}`, amount: euros(20) };
    await shop.byAddress.append(email, {
      type: 'payment-received',
      data,
      occurredAt: '2021-03-01T12:00:00Z',
    });
    expect(await importAll([table([shopifyOrder(email, no, 55)])])).toMatchObject({ paid: 75 });
  });

  it('counts once when a removed customer is imported again', async () => {
    const files = [
      table([shopifyOrder(email, no, 55)]),
      table([stripePayment(email, `ch_${no}_1`, 55, { Description: `Order ${no}` })]),
    ];
    await importAll(files);
    await shop.byAddress.remove(email);
    expect(await shop.import(files[1]!)).toMatchObject({ exitCode: 1, removedEvents: 1 });
    expect(await importAll(files.toReversed(), '--on-removed', 'restore')).toMatchObject({ paid: 55 });
  });

  it('is added to a correction that a program has appended', async () => {
    await shop.byAddress.append(email, { type: 'payment-corrected', data: { amount: euros(3) } });
    expect(await importAll([table([shopifyOrder(email, no, 55)])])).toMatchObject({ paid: 58 });
  });
});

describe('a charge that moves from its payer to the buyer', () => {
  const payer = () => `payer${no}@example.com`;
  const charge = (refunded: number) =>
    table([stripePayment(payer(), `ch_${no}`, 55, { 'Amount Refunded': refunded })]);
  const order = (buyer = email, number = no) =>
    shopifyOrder(buyer, number, 55, { 'Payment Reference': `ch_${no}` });

  it('takes a refund along once, even if it has grown', async () => {
    expect(await importAll([charge(5), charge(12), table([order()])])).toMatchObject({
      paid: 55,
      refunded: 12,
    });
    expect(await shop.sums(payer())).toMatchObject({ paid: 0, refunded: 0 });
  });

  it('leaves behind a payment that a program has appended', async () => {
    await shop.import(charge(0));
    const data = { orderId: `#${no}`, amount: euros(55) };
    await shop.byAddress.append(payer(), {
      type: 'payment-received',
      data,
      occurredAt: '2024-10-01T12:00:07Z',
    });
    expect(await importAll([table([order()])])).toMatchObject({ paid: 55 });
    expect(await shop.sums(payer())).toMatchObject({ paid: 55 });
  });

  it("stays with the payer if the payer's own order names it", async () => {
    await shop.import(charge(5));
    await shop.import(table([order(payer(), no + 1)]));
    expect(await importAll([table([order()])])).toMatchObject({ refunded: 0 });
    expect(await shop.sums(payer())).toMatchObject({ paid: 55, refunded: 5 });
  });

  it('goes to only one of two buyers who name it', async () => {
    const other = `other${no}@example.com`;
    await shop.import(charge(5));
    for (const turn of ['first', 'again']) {
      expect(await shop.import(table([order(), order(other, no + 1)]))).toMatchObject({ exitCode: 0 });
      const sums = await Promise.all([payer(), email, other].map((id) => shop.sums(id)));
      expect(sums.map(({ refunded }) => refunded).sort(), turn).toEqual([0, 0, 5]);
    }
  });
});
