import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { customer, filter, sanitize } from '../../../src/core/model/index.js';
import { run } from '../../support/command-line.js';
import { withAddressIds } from '../../support/customer-ids.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';

let shop: ImportedShop;
let id: string;
let no = 3000;

beforeAll(async () => {
  const keep = ({ data }: { data: unknown }) => Object(data).method !== 'test';
  const intake = [filter({ name: 'live', of: customer, events: ['payment-received'], keep })];
  shop = new ImportedShop(await startRealNode({ partitions: 1, httpListen: '127.0.0.1:0', intake }));
});
afterAll(() => shop.close());
beforeEach(() => {
  id = `buyer${++no}@example.com`;
});

const PLACED_AT = new Date('2024-10-01T12:00:00Z');
const SECRET = 'Ana Lima';
const euros = (amount: number) => ({ amountMinor: amount * 100, currency: 'EUR' });
const day = (number: number) => new Date(Date.UTC(2024, 10, number));
const asOf = (number: number) => ['--as-of', day(number).toISOString()];
const from = (source: string, event: object) => ({ ...event, metadata: { source } });
const exported = (more = {}) => table([shopifyOrder(id, no, 90, more)]);
const whole = (type: string, amount: number, more = {}) => ({
  type,
  data: { orderId: `${no}`, itemCount: 1, total: euros(amount), ...more },
});
const paid = (amount: number, more = {}) => ({
  type: 'payment-received',
  data: { orderId: `${no}`, amount: euros(amount), ...more },
});
const refunded = (amount: number, more = {}) => ({ ...paid(amount, more), type: 'payment-refunded' });
const lines = (...events: object[]) =>
  events.map((event) => JSON.stringify({ customerId: id, occurredAt: PLACED_AT, ...event })).join('\n');

function reportOrder(asOfDay: number, amount: number, more = {}, origin = {}, { client } = shop) {
  const order = { id: `#${no}`, placedAt: PLACED_AT, currency: 'EUR', totalMinor: amount * 100, ...more };
  return client.report({ source: 'shopify', customerId: id, asOf: day(asOfDay), ...origin, order });
}

function reportPayment(paymentId: string, amount: number, more = {}, origin = {}) {
  const payment = { id: paymentId, paidAt: PLACED_AT, ...euros(amount), ...more };
  return shop.client.report({ source: 'stripe', customerId: id, asOf: day(1), ...origin, payment });
}

async function storedText(at = shop): Promise<string> {
  return JSON.stringify((await at.events(id)).map(({ data, metadata }) => [data, metadata]));
}

async function anotherShop(options = {}): Promise<ImportedShop> {
  const other = new ImportedShop(await startRealNode({ partitions: 1, ...options }));
  onTestFinished(() => other.close());
  return other;
}

describe('a plain append', () => {
  it.each(['web', 'shopify'])(
    'with an Idempotency-Key and the source %s is recognised by an import',
    async (source) => {
      const response = await fetch(`${shop.node.httpUrl}/v1/customers/${id}/events`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': 'order-A' },
        body: JSON.stringify(from(source, whole('order-placed', 90))),
      });
      expect(response.ok, await response.text()).toBe(true);
      await shop.import(exported());
      expect(await shop.sums(id)).toMatchObject({ orders: 1, placed: 90 });
    },
  );

  it.each([
    ['a later instalment', day(30), 90],
    ['a repeat', PLACED_AT, 45],
  ])('is %s of an imported payment', async (_, occurredAt, sum) => {
    const file = lines(whole('order-placed', 90), paid(45));
    await shop.import(file);
    await shop.client.append(id, { ...paid(45), occurredAt });
    await shop.import(file);
    expect(await shop.sums(id)).toMatchObject({ paid: sum });
  });

  it('adds to an older running sum, and is part of a later one', async () => {
    await reportOrder(1, 90, { refundedMinor: 1000 });
    await shop.client.append(id, { ...refunded(25), occurredAt: day(2) });
    await reportOrder(1, 90, { refundedMinor: 1000 });
    expect(await shop.sums(id)).toMatchObject({ refunded: 35 });
    await reportOrder(3, 90, { refundedMinor: 3500 });
    expect(await shop.sums(id)).toMatchObject({ refunded: 35 });
  });

  it('can cancel a part that equals an earlier total', async () => {
    await reportOrder(1, 50);
    await reportOrder(2, 100);
    await shop.client.append(id, whole('order-cancelled', 50));
    await reportOrder(3, 100);
    expect(await shop.sums(id)).toMatchObject({ cancelled: 50 });
  });

  it('can correct a cancellation twice', async () => {
    await reportOrder(1, 100, { cancelledAt: PLACED_AT });
    for (const amount of [-10, -20])
      await shop.client.append(id, whole('cancellation-corrected', amount, { itemCount: 0 }));
    await reportOrder(1, 100, { cancelledAt: PLACED_AT });
    expect(await shop.sums(id)).toMatchObject({ cancelled: 70 });
  });
});

describe("a user's own file", () => {
  const appendId = '5b0c1f0e-6a57-4d0c-9f57-0d6f4f4b1a11';
  it.each<[string, () => object[], object, string[]?]>([
    [
      'equal payments with and without an append id',
      () => [{ ...paid(45), appendId }, paid(45)],
      { paid: 90 },
    ],
    [
      'equal payments of two sources',
      () => [from('card', paid(45)), from('cash', paid(45))],
      { paid: 90 },
      asOf(1),
    ],
    [
      "a deposit beside Stripe's payment",
      () => [from('bank', paid(30)), from('stripe', paid(60))],
      { paid: 90 },
    ],
    [
      "a shop's partial cancellation",
      () => [from('shopify', whole('order-cancelled', 10))],
      { cancelled: 10 },
    ],
  ])('keeps %s', async (_, events, sums, words = []) => {
    await shop.import(lines(from('shopify', whole('order-placed', 90)), ...events()), ...words);
    expect(await shop.sums(id)).toMatchObject(sums);
  });

  it.each([{ method: 'test' }, { amount: 'much' }])('keeps its order after a line with %j', async (more) => {
    await shop.import(
      lines(paid(1, more), whole('order-placed', 90), paid(90), { type: 'closed', data: {} }),
      '--keep-going',
    );
    expect((await shop.events(id)).map(({ type }) => type)).toEqual([
      'order-placed',
      'payment-received',
      'closed',
    ]);
  });

  it('is not sent whole again for each filtered line', async () => {
    const client = connect({ address: shop.node.address });
    const { mock } = vi.spyOn(client, 'appendMany');
    const events = Array.from({ length: 40 }, (_, at) => [paid(at + 1, { method: 'test' }), paid(1)]).flat();
    await run(['import', '-'], { stdin: lines(...events), connect: () => client });
    expect(await shop.sums(id)).toMatchObject({ paid: 40 });
    expect(mock.calls.flatMap(([items]) => items).length).toBeLessThan(8 * events.length);
  });
});

describe("a payment's id", () => {
  it('may be the intent of an imported charge', async () => {
    await shop.import(table([stripePayment(id, `ch_${no}`, 90, { 'PaymentIntent ID': `pi_${no}` })]));
    await reportPayment(`pi_${no}`, 90);
    expect(await shop.sums(id)).toMatchObject({ paid: 90 });
  });

  it('belongs to its source and its shop', async () => {
    await reportPayment('17', 30, {}, { source: 'bank' });
    await reportPayment('17', 50, {}, { source: 'till' });
    await reportPayment('2024-000017', 1, {}, { source: 'till', shop: 'north' });
    const other = await reportPayment(
      '2024-000017',
      2,
      {},
      { source: 'till', shop: 'south', customerId: 'ben' },
    );
    expect([other.customerId, (await shop.sums(id)).paid]).toEqual(['ben', 81]);
  });

  it('can be assigned to another order', async () => {
    await reportOrder(1, 50, { id: 'A-1' });
    await reportOrder(1, 50, { id: 'B-1' });
    await reportPayment(`ch_${no}`, 50, { orderId: 'A-1' });
    await reportPayment(`ch_${no}`, 50, { orderId: 'B-1' }, { asOf: day(2) });
    expect(await shop.client.orders(id)).toMatchObject([
      { id: 'B-1', paidMinor: 5000 },
      { id: 'A-1', paidMinor: 0 },
    ]);
  });
});

describe('a report', () => {
  it('finds the order of a shop that an earlier release has imported with a # in its id', async () => {
    const { log } = (await run(['import', '-', '--source', 'north'], { stdin: exported() })).client;
    const { appendId, type, data, occurredAt } = log.find((event) => event.type === 'order-placed')!;
    await shop.import(lines(from('shopify', { appendId, type, data, occurredAt })));
    await reportOrder(1, 90, { id: `${no}` }, { shop: 'north' });
    expect(await shop.sums(id)).toMatchObject({ orders: 1 });
  });

  it('warns if its source has used the number in another year', async () => {
    await reportOrder(1, 90, { placedAt: new Date('2023-01-01') });
    expect((await reportOrder(2, 20)).warnings).toMatchObject([{ code: 'doubtful-order' }]);
  });

  it('is recognised after an export into another store', async () => {
    await withAddressIds(shop.client, id);
    await shop.import(exported());
    await reportOrder(2, 60, { refundedMinor: 3000 });
    const copy = await anotherShop();
    await copy.import((await runAt(shop.node, ['export', '--customer', id])).stdout);
    expect(await copy.client.orders(id)).toEqual(await shop.client.orders(id));
    expect(await reportOrder(2, 60, { refundedMinor: 3000 }, {}, copy)).toMatchObject({
      status: 'unchanged',
    });
  });

  it('does not keep a filtered payment for later', async () => {
    await reportOrder(1, 90, { paidMinor: 9000 });
    await reportPayment(`ch_${no}`, 90, { orderId: `${no}`, method: 'test' });
    await reportOrder(2, 90, { paidMinor: 0 });
    expect(await shop.sums(id)).toMatchObject({ paid: 0 });
  });

  it('does not add the items that a stage has removed', async () => {
    const stage = sanitize({
      name: 'no-items',
      of: customer,
      events: ['order-placed'],
      remove: ['data.items'],
    });
    const other = await anotherShop({ intake: [stage] });
    for (const asOfDay of [1, 1, 2])
      await reportOrder(asOfDay, 90, { items: [{ name: SECRET, quantity: 1 }] }, {}, other);
    expect(await storedText(other)).not.toContain(SECRET);
  });
});

describe('a redacted value stays out', () => {
  const withReason = () => lines({ key: 'refund', ...refunded(9, { reason: SECRET }) });
  const items = [{ sku: SECRET, quantity: 1 }];
  it.each<[string, () => string, boolean]>([
    ['reason', withReason, true],
    ['reason', withReason, false],
    ['items[0].sku', () => lines(whole('order-placed', 90, { items })), true],
    ['items[0].sku', () => lines(whole('order-placed', 90, { items })), false],
    [
      'metadata.description',
      () => table([stripePayment(id, `ch_${no}`, 90, { Description: `Order ${no} for ${SECRET}` })]),
      true,
    ],
  ])('at %s, when file %# is imported again', async (path, file, isDated) => {
    await withAddressIds(shop.client, id);
    await shop.import(file(), ...(isDated ? asOf(1) : []));
    await shop.client.append(id, paid(1));
    const { revision } = (await shop.events(id)).find(({ type }) => type !== 'email-changed')!;
    await shop.client.redact(id, revision, path);
    expect(await shop.import(file(), ...(isDated ? asOf(2) : []))).toMatchObject({ exitCode: 0 });
    expect(await storedText()).not.toContain(SECRET);
  });
});

describe('after a removal, the same file', () => {
  it('does not bring back an order that it had only repeated', async () => {
    await reportOrder(1, 90, { paidMinor: 9000, items: [{ name: 'Basket', quantity: 1 }] });
    await shop.import(exported());
    await shop.client.remove(id);
    await shop.import(exported());
    expect(await shop.client.get(id)).toMatchObject({ status: 'removed' });
  });

  it("does not give the payer's charge to the buyer", async () => {
    const file = table([stripePayment('payer@example.com', `ch_${no}`, 90, { Description: SECRET })]);
    await shop.import(file);
    await shop.byAddress.remove('payer@example.com');
    await reportOrder(1, 90, { paymentId: `ch_${no}` });
    await shop.import(file);
    expect(await storedText()).not.toContain(SECRET);
  });

  it('restores the customer on request, with a new date each time', async () => {
    for (const asOfDay of [1, 2, 3]) {
      await shop.import(exported(), ...asOf(asOfDay), '--on-removed', 'restore');
      expect(await shop.sums(id)).toMatchObject({ orders: 1, paid: 90 });
      await shop.byAddress.remove(id);
    }
  });
});

describe.each(['report', 'import'])('a buyer whose %s comes first', (first) => {
  it.each([true, false])('is one person by the address, with an account: %s', async (hasAccount) => {
    const origin = { source: 'shop', customerId: hasAccount ? `account${no}` : undefined, email: id };
    const steps = [() => reportOrder(1, 90, {}, origin), () => shop.import(exported(), ...asOf(2))];
    for (const step of first === 'report' ? steps : steps.toReversed()) await step();
    const holders = async () => [...(await shop.client.find('order', `#${no}`).toArray())];
    expect(await shop.client.orders({ email: id })).toMatchObject([
      { netSalesMinor: 9000, sources: ['shop', 'shopify'] },
    ]);
    expect(await holders()).toHaveLength(1);
    const removal = await runAt(shop.node, [
      'remove',
      (await shop.client.person({ email: id }))!.customers[0]!.customerId,
      '--person',
      '--yes',
    ]);
    expect(removal).toMatchObject({ exitCode: 0 });
    for (const step of steps) await step();
    expect(await holders()).toEqual([]);
  });
});

it('does not take an imported customer with a new address for the buyer', async () => {
  await shop.client.append(id, { type: 'email-changed', data: { email: `new.${id}` } });
  expect((await reportOrder(1, 90, {}, { customerId: undefined, email: id })).customerId).not.toBe(id);
});

it("repairs an undated copy that an import has stored without seeing another customer's report", async () => {
  await reportOrder(1, 90, { paidMinor: 9000 }, { customerId: 'account' });
  const { log } = (await run(['import', '-'], { stdin: exported() })).client;
  for (const { appendId, type, data, metadata, occurredAt } of log)
    await shop.client.append(id, { type, data, metadata, occurredAt }, { appendId });
  expect(await shop.import(exported())).toMatchObject({ exitCode: 0 });
  expect([await shop.sums('account'), await shop.sums(id)]).toMatchObject([
    { placed: 90, paid: 90 },
    { placed: 0, paid: 0 },
  ]);
});
