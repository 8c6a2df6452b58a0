/** A vendor's last word counts, also when it takes money, an order or a buyer back: docs/reference/sales.md. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { customer, defineAggregate, filter } from '../../../src/core/model/index.js';
import { customerEvents } from '../../../src/core/shop/customer-events.js';
import type { VendorName } from '../../../src/core/shop/vendors.js';
import { table } from '../../support/shop-exports.js';
import { stripeEvent } from '../../support/vendor-deliveries.js';
import { ConnectedShop, type Hook, permutationsOf, shopifyOrder, wooOrder } from './connected-shop.js';
import { PLACED, STRIPE_CHARGE, STRIPE_DISPUTE } from './payloads.js';

const PLACED_MS = Date.parse(PLACED);
const NONE = { net: 0, paid: 0, refunded: 0 };
const BOUGHT = { net: 40, paid: 40, refunded: 0 };

let store: ConnectedShop;
let lastNumber = 7000;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());

type Step = Hook | (() => Promise<unknown>);

function day(number: number): string {
  return new Date(PLACED_MS + number * 86_400_000).toISOString();
}

function emailOf(number: number, name = 'ann'): string {
  return `${name}${number}@example.com`;
}

/** In euros. */
async function sumsOf(number: number, name?: string, shop = store) {
  const {
    placedMinor = 0,
    cancelledMinor = 0,
    paidMinor = 0,
    refundedMinor = 0,
  } = (await shop.person({ email: emailOf(number, name) }))?.state?.spend.EUR ?? {};
  const net = (placedMinor - Math.max(cancelledMinor, placedMinor && refundedMinor)) / 100;
  return { net, paid: paidMinor / 100, refunded: refundedMinor / 100 };
}

async function eventsOf(number: number) {
  return await store.shop.events((await store.idOf({ email: emailOf(number) }))!);
}

async function append(number: number, type: string, data: object) {
  await store.shop.client.append((await store.idOf({ email: emailOf(number) }))!, [{ type, data }]);
}

async function warningsOf(vendor: VendorName): Promise<string[]> {
  return (await store.shop.admin.writeKeys.warnings(vendor)).map(({ reason }) => reason);
}

async function start(...options: Parameters<typeof ConnectedShop.start>): Promise<ConnectedShop> {
  const own = await ConnectedShop.start(...options);
  onTestFinished(() => own.shop.close());
  return own;
}

async function rejectionOf({ shop }: ConnectedShop): Promise<string | undefined> {
  return (await shop.admin.writeKeys.rejected('stripe'))[0]?.detail;
}

async function take(...steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    if (typeof step === 'function') await step();
    else expect(await store.send(step)).toEqual([expect.stringMatching(/^(stored|unchanged|suppressed)$/)]);
  }
}

/** Gives each order of the steps a sale of its own, and returns their numbers. The first `fixed` steps keep their places. */
function inEveryOrder(stepsOf: (number: number) => Step[], fixed = 0): Promise<number[]> {
  const places = [...stepsOf(0).keys()];
  return Promise.all(
    permutationsOf(places.slice(fixed)).map(async (order) => {
      const number = ++lastNumber;
      const steps = stepsOf(number);
      await take(...[...places.slice(0, fixed), ...order].map((at) => steps[at]!));
      return number;
    }),
  );
}

async function expectSums(numbers: readonly number[], right: object, name?: string): Promise<void> {
  for (const number of numbers) expect(await sumsOf(number, name), `sale ${number}`).toEqual(right);
}

function stripe(topic: string, at: number, object: object, more = {}): Hook {
  return ['stripe', topic, { ...stripeEvent(topic, object, Date.parse(day(at))), ...more }];
}

function chargeOf(number: number, refunded: number, more = {}) {
  const payer = { id: `ch_${number}`, customer: null, receipt_email: emailOf(number) };
  return { ...STRIPE_CHARGE, ...payer, amount: 10_000, amount_refunded: refunded * 100, ...more };
}

function charge(number: number, at: number, refunded: number, more = {}): Hook {
  return stripe(refunded > 0 ? 'charge.refunded' : 'charge.updated', at, chargeOf(number, refunded, more));
}

function paidBy(number: number): Hook {
  return charge(number, 0, 10, { amount: 4000, description: `Order #${number}` });
}

function failure(number: number, topic: string, at: number, more = {}): Hook {
  const refund = {
    id: `re_${number}`,
    object: 'refund',
    charge: `ch_${number}`,
    currency: 'eur',
    amount: 6000,
  };
  return stripe(topic, at, { ...refund, created: Date.parse(day(2)) / 1000, status: 'failed', ...more });
}

function dispute(number: number, at: number, status: string): Hook {
  const ids = { id: `du_${number}`, charge: `ch_${number}` };
  return stripe('charge.dispute.closed', at, { ...STRIPE_DISPUTE, ...ids, amount: 10_000, status });
}

function dated(at: number, ...objects: readonly object[]) {
  const options = ['--identify', '--as-of', day(at), '--on-change', 'correct'];
  return () =>
    store.import(
      objects.map((object) => ['shopify', '', object]),
      ...options,
    );
}

function shopify(number: number, at: number, more = {}, name = 'ann'): Hook {
  const email = emailOf(number, name);
  const account = { id: number * 1000 + name.charCodeAt(0), email };
  return shopifyOrder(number, email, account, { id: number + 50_000, updated_at: day(at), ...more });
}

function woo(number: number, at: number, more = {}, name = 'ann', topic = 'order.updated'): Hook {
  const [, , order] = wooOrder(number, emailOf(number, name), day(at));
  return ['woocommerce', topic, { ...order, id: number + 50_000, ...more }];
}

describe('a failed refund', () => {
  it('is taken back once under all its topics, and other refunds stay', async () => {
    const numbers = await inEveryOrder(
      (number) => [
        charge(number, 1, 10),
        charge(number, 2, 70),
        failure(number, 'refund.failed', 3),
        failure(number, 'charge.refund.updated', 3),
      ],
      1,
    );
    for (const number of numbers) await take(failure(number, 'refund.updated', 3));
    await expectSums(numbers, { net: 0, paid: 100, refunded: 10 });
  });

  it('is not subtracted from a sum from before its creation or after its failure', async () => {
    const numbers = await inEveryOrder(
      (number) => [
        charge(number, 1, 0),
        failure(number, 'refund.updated', 5),
        failure(number, 'refund.failed', 3),
        charge(number, 4, 80),
      ],
      1,
    );
    await expectSums(numbers, { net: 0, paid: 100, refunded: 80 });
    await take(charge(++lastNumber, 1, 70), failure(lastNumber, 'refund.failed', 3));
    await expectSums([lastNumber], { net: 0, paid: 100, refunded: 70 });
  });

  it.for(['webhook', 'file'])('is taken back by a later %s whose charge has no refund', async (entrance) => {
    const numbers = await inEveryOrder((number) => [
      charge(number, 2, 100),
      entrance === 'file' ? dated(4, chargeOf(number, 0)) : charge(number, 4, 0),
    ]);
    await expectSums(numbers, { net: 0, paid: 100, refunded: 0 });
  });

  it('is not subtracted again after a correction by hand', async () => {
    const numbers = await inEveryOrder((number) => {
      const data = { amount: { amountMinor: -6000, currency: 'EUR' } };
      return [
        charge(number, 2, 60),
        () => append(number, 'refund-corrected', data),
        failure(number, 'refund.failed', 3),
        charge(number, 4, 0),
      ];
    }, 2);
    await expectSums(numbers, { net: 0, paid: 100, refunded: 0 });
  });

  it("stays taken back if a later file has the refund's event", async () => {
    await take(charge(++lastNumber, 2, 60), failure(lastNumber, 'refund.failed', 3));
    await dated(9, charge(lastNumber, 2, 60)[2])();
    await expectSums([lastNumber], { net: 0, paid: 100, refunded: 0 });
  });

  it('waits for its charge, and warns of an undated sum', async () => {
    const number = ++lastNumber;
    const [, topic, event] = failure(number, 'refund.failed', 3);
    const fresh = { ...event, created: Math.floor(Date.now() / 1000) };
    expect(await store.send(['stripe', topic, fresh])).toEqual([expect.stringMatching(/^503/)]);
    await store.import([['stripe', '', chargeOf(number, 60)]], '--identify');
    await take(['stripe', topic, fresh]);
    await expectSums([number], { net: 0, paid: 100, refunded: 60 });
    expect(await warningsOf('stripe')).toContain('undated-stays');
  });
});

describe("Stripe's charge", () => {
  const captured = { amount_captured: 8000 };

  it.for([
    ['2024-11-20.acacia', 30, 10],
    ['2024-11-20.acacia', 10, 10],
    ['2025-03-31.basil', 20, 20],
    ['2025-03-31.basil', 100, 80],
  ] as const)(
    'captured in part under %s has, of %i shown, %i refunded',
    async ([api_version, shown, refunded]) => {
      const number = ++lastNumber;
      await take(stripe('charge.refunded', 1, chargeOf(number, shown, captured), { api_version }));
      await expectSums([number], { net: 0, paid: 80, refunded });
    },
  );

  it('captured in part warns without a version, and its webhook then mends the refund', async () => {
    const object = chargeOf(++lastNumber, 30, captured);
    expect((await dated(1, object)()).output).toContain('capture-unclear');
    await take(stripe('charge.refunded', 1, object, { api_version: '2024-11-20.acacia' }));
    await expectSums([lastNumber], { net: 0, paid: 80, refunded: 10 });
    expect(await warningsOf('stripe')).toContain('misread');
  });

  it('is not refunded by a dispute that is won late', async () => {
    const lostInFile = (number: number) => () => {
      const row = {
        id: `ch_${number}`,
        'Created (UTC)': '2025-03-01 10:00',
        'Customer Email': emailOf(number),
      };
      const money = { Amount: '100', 'Amount Refunded': '30', Currency: 'eur', Status: 'Paid' };
      const lost = { 'Dispute Status': 'lost', 'Disputed Amount': '100' };
      return store.shop.import(table([{ ...row, ...money, ...lost }]), '--identify', '--as-of', day(3));
    };
    const numbers = await inEveryOrder(
      (number) => [
        charge(number, 1, 30),
        dispute(number, 2, 'lost'),
        lostInFile(number),
        dispute(number, 4, 'won'),
      ],
      1,
    );
    await expectSums(numbers, { net: 0, paid: 100, refunded: 30 });
    await take(lostInFile(++lastNumber), charge(lastNumber, 5, 30));
    await expectSums([lastNumber], { net: 0, paid: 100, refunded: 100 });
  });

  it("has its refund at the event's time", async () => {
    await take(charge(++lastNumber, 0, 0), charge(lastNumber, 9, 40));
    const refund = (await eventsOf(lastNumber)).find(({ type }) => type === 'payment-refunded');
    expect(refund?.occurredAt).toEqual(new Date(day(9)));
  });

  it('of a connected account is rejected by name, and left out of a file', async () => {
    const hook = stripe('charge.succeeded', 0, chargeOf(++lastNumber, 0), { account: 'acct_Seller' });
    expect(await store.send(hook)).toEqual(['rejected']);
    expect(await rejectionOf(store)).toContain('connected account acct_Seller');
    await store.import([charge(++lastNumber, 0, 0), hook], '--identify');
    await expectSums([lastNumber - 1], NONE);
  });
});

describe("Shopify's edited order", () => {
  const line = (id: number, sku: string, price: number, left: number) => ({
    id,
    sku,
    price: String(price),
    quantity: 1,
    current_quantity: left,
  });
  const entry = (id: number, subtotal: number, money = 0, status = 'success', more = {}) => ({
    refund_line_items: [{ line_item_id: id, quantity: 1, subtotal }],
    transactions: money === 0 ? [] : [{ kind: 'refund', status, amount: String(money) }],
    ...more,
  });
  const totals = (all: number, current: number, outstanding = 0) => ({
    total_price: String(all),
    current_total_price: String(current),
    total_outstanding: String(outstanding),
  });
  const swap = {
    ...totals(120, 60),
    line_items: [line(1, 'M', 60, 0), line(2, 'L', 60, 1)],
    refunds: [entry(1, 60)],
  };
  const less = { ...totals(100, 70), line_items: [line(1, 'cap', 30, 0), line(2, 'coat', 70, 1)] };
  const fee = { order_adjustments: [{ kind: 'refund_discrepancy', amount: '5.00' }] };
  const cancelled = { cancelled_at: day(2), current_total_price: '0' };

  it.for([
    ['a swap', swap, [60, 60, 0], ['L']],
    ['a return', { ...less, refunds: [entry(1, 30, 30)] }, [70, 100, 30], ['cap', 'coat']],
    ['a pending refund', { ...less, refunds: [entry(1, 30, 30, 'pending')] }, [100, 100, 0], ['cap', 'coat']],
    ['a failed refund', { ...less, refunds: [entry(1, 30, 30, 'failure')] }, [70, 100, 0], ['coat']],
    [
      'a restocking fee',
      { ...less, refunds: [entry(1, 30, 25, 'success', fee)] },
      [75, 100, 25],
      ['cap', 'coat'],
    ],
    [
      'an item that is owed',
      { ...less, ...totals(100, 70, -30), refunds: [entry(1, 30)] },
      [70, 100, 0],
      ['coat'],
    ],
    [
      'a swap and a cancellation',
      { ...swap, ...cancelled, financial_status: 'refunded', refunds: [entry(1, 60), entry(2, 60, 60)] },
      [0, 60, 60],
      ['L'],
    ],
  ] as const)('has the sums and items of %s', async ([, edit, [net, paid, refunded], skus]) => {
    const before = { ...totals(60, 60), line_items: [line(1, 'M', 60, 1)] };
    const numbers = await inEveryOrder((number) => [shopify(number, 0, before), shopify(number, 2, edit)]);
    await expectSums(numbers, { net, paid, refunded });
    for (const number of numbers) {
      const lists = (await eventsOf(number)).map(({ data }) => Object(data).items);
      expect(lists.findLast(Boolean).map(({ sku }: { sku: string }) => sku)).toEqual(skus);
    }
  });

  /** Without these fields, the order is stored as earlier releases stored it. */
  const asEarlier = (order: object) => ({
    ...order,
    id: undefined,
    current_total_price: undefined,
    refunds: [],
  });

  it('is mended by the same webhook, which says so', async () => {
    await take(shopify(++lastNumber, 2, asEarlier(swap)));
    await expectSums([lastNumber], { net: 120, paid: 120, refunded: 0 });
    expect(await store.send(shopify(lastNumber, 2, swap), shopify(lastNumber, 2, swap))).toEqual([
      'stored',
      'unchanged',
    ]);
    await expectSums([lastNumber], { net: 60, paid: 60, refunded: 0 });
    expect(await warningsOf('shopify')).toContain('misread');
  });

  it.for([[[]], [['--as-of', day(3)]]])(
    'is mended by the same file with %j, which says so',
    async ([options]) => {
      const [, , order] = shopify(++lastNumber, 2, swap);
      const importing = (object: object) =>
        store.import([['shopify', '', object]], '--identify', ...options!);
      await importing(asEarlier(order));
      expect((await importing(order)).output).toContain('amount-misread');
      await expectSums([lastNumber], { net: 60, paid: 60, refunded: 0 });
      expect(await importing(order)).toMatchObject({ events: 0, correctedEvents: 0 });
    },
  );

  it('warns of a file that cannot show the edit', async () => {
    await take(shopify(++lastNumber, 2, swap));
    expect((await dated(3, shopify(lastNumber, 2, asEarlier(swap))[2])()).output).toContain('edits-hidden');
  });

  it('in a table loses the item that its balance proves to be removed', async () => {
    const order = { Name: `#${++lastNumber}`, Email: emailOf(lastNumber), 'Created at': PLACED };
    const money = { 'Financial Status': 'paid', Currency: 'EUR', Total: '120', 'Outstanding Balance': '60' };
    const item = (name: string, status: string) => ({
      'Lineitem name': name,
      'Lineitem quantity': '1',
      'Lineitem price': '60',
      'Lineitem fulfillment status': status,
    });
    const rows = [
      { ...order, ...money, ...item('M', 'pending') },
      { ...order, ...item('L', 'fulfilled') },
    ];
    await store.shop.import(table(rows));
    expect(await store.shop.sums(order.Email)).toMatchObject({ placed: 60, paid: 60, items: 1 });
    expect(await store.shop.items(order.Email)).toEqual(['1 L']);
  });
});

it("warns that an undated file's refund stays, however the report spells the order's id", async () => {
  const number = ++lastNumber;
  const refunds = [{ transactions: [{ kind: 'refund', status: 'success', amount: '10.00' }] }];
  await store.import([shopify(number, 0, { refunds })], '--identify');
  const order = { id: String(number), placedAt: PLACED, currency: 'EUR', totalMinor: 4000, refundedMinor: 0 };
  const { warnings } = await store.shop.client.report({
    source: 'shopify',
    email: emailOf(number),
    asOf: day(1),
    order,
  });
  expect(warnings.map(({ code }) => code)).toContain('undated-stays');
  await expectSums([number], { net: 30, paid: 40, refunded: 10 });
});

describe('a migrated order', () => {
  const migrated = { processed_at: day(-400) };

  it('has the time of its sale', async () => {
    await take(shopify(++lastNumber, 0, migrated));
    await dated(1, shopify(++lastNumber, 0, migrated)[2])();
    for (const number of [lastNumber - 1, lastNumber])
      expect((await store.person({ email: emailOf(number) }))?.state?.orders.firstAtMs).toBe(
        Date.parse(day(-400)),
      );
  });

  it('keeps a stored time, moves, and stays out after a removal', async () => {
    const number = ++lastNumber;
    await take(shopify(number, 0), shopify(number, 1, migrated));
    expect((await store.person({ email: emailOf(number) }))?.state?.orders).toMatchObject({
      placed: 1,
      firstAtMs: PLACED_MS,
    });
    expect(await warningsOf('shopify')).not.toContain('doubtful-order');
    await take(shopify(number, 2, migrated, 'bob'));
    await expectSums([number], NONE);
    await store.erase(emailOf(number, 'bob'));
    expect(await store.send(shopify(number, 3, {}, 'cy'), shopify(number, 3, migrated, 'cy'))).toEqual([
      'suppressed',
      'suppressed',
    ]);
  });
});

describe('a deleted order', () => {
  const trash = { status: 'trash', date_paid_gmt: PLACED.slice(0, -1) };
  const deleted = (number: number): Hook => ['woocommerce', 'order.deleted', { id: number + 50_000 }];

  it('counts nothing while it is in the trash, and again when it is restored', async () => {
    const numbers = await inEveryOrder((number) => [woo(number, 0), woo(number, 1, trash), deleted(number)]);
    await expectSums(numbers, NONE);
    for (const number of numbers) await take(woo(number, 2, {}, 'ann', 'order.restored'), deleted(number));
    await expectSums(numbers, BOUGHT);
    expect(await warningsOf('woocommerce')).toContain('deletion-undated');
  });

  it("is found by the shop's id, and not by its number", async () => {
    const [number, other] = [++lastNumber, lastNumber + 50_000];
    await store.import([woo(number, 0)], '--identify');
    await take(woo(other, 0), deleted(number));
    await expectSums([number], NONE);
    await expectSums([other], BOUGHT);
  });

  it('is restored although an earlier update had the same state', async () => {
    await take(woo(++lastNumber, 1), deleted(lastNumber), woo(lastNumber, 1, {}, 'ann', 'order.restored'));
    await expectSums([lastNumber], BOUGHT);
  });

  it('is cancelled by a dated file with --on-change correct, unless that is older or a dry run', async () => {
    const number = ++lastNumber;
    const hook = woo(number, 2, trash);
    await take(woo(number, 1));
    await dated(0, hook[2])();
    expect((await store.import([hook], '--as-of', day(3))).output).toContain('order-stays');
    await store.import([hook], '--as-of', day(3), '--on-change', 'correct', '--dry-run');
    await expectSums([number], BOUGHT);
    expect((await dated(3, hook[2])()).output).toContain('order-cancelled');
    await expectSums([number], NONE);
  });

  it('is not restored by an export from before the arrival of its deletion', async () => {
    await take(woo(++lastNumber, 1), deleted(lastNumber), dated(5, woo(lastNumber, 1)[2]));
    await expectSums([lastNumber], NONE);
  });

  it('that was stored without its id is cancelled by its late webhook', async () => {
    await take(shopify(++lastNumber, 0, { id: undefined }), [
      'shopify',
      'orders/delete',
      { id: lastNumber + 50_000 },
    ]);
    expect(await warningsOf('shopify')).toContain('order-unknown');
    await take(shopify(lastNumber, 1));
    await expectSums([lastNumber], NONE);
  });

  it('of Shopify counts nothing, in any order', async () => {
    const numbers = await inEveryOrder((number) => [
      shopify(number, 0),
      shopify(number, 1),
      ['shopify', 'orders/delete', { id: number + 50_000 }],
    ]);
    await expectSums(numbers, NONE);
  });
});

describe('an order that gets another buyer', () => {
  it.for([
    ['account', shopify],
    ['guest', woo],
  ] as const)("belongs to the latest %s with its provider's money, and links nobody", async ([, order]) => {
    const numbers = await inEveryOrder((number) => [
      order(number, 0),
      paidBy(number),
      order(number, 1, {}, 'bob'),
    ]);
    const imported = await inEveryOrder(
      (number) => [paidBy(number), dated(0, order(number, 0)[2]), dated(1, order(number, 1, {}, 'bob')[2])],
      1,
    );
    await expectSums([...numbers, ...imported], NONE);
    await expectSums([...numbers, ...imported], { net: 30, paid: 40, refunded: 10 }, 'bob');
  });

  const reported = (number: number, at: number, source: string, who: object) => () => {
    const order = { id: `#${number}`, placedAt: PLACED, currency: 'EUR', totalMinor: 4000 };
    return store.shop.client.report({ source, asOf: day(at), ...who, order });
  };

  it("stays with a caller's id that may be the same buyer, and moves to another such id", async () => {
    const number = ++lastNumber;
    await take(reported(number, 0, 'shopify', { customerId: `u${number}` }), shopify(number, 1));
    expect(await store.shop.sums(`u${number}`)).toMatchObject({ placed: 40, paid: 40 });
    await take(reported(number, 2, 'shopify', { customerId: `v${number}` }));
    expect(await store.shop.sums(`u${number}`)).toMatchObject({ placed: 0, paid: 0 });
    expect(await store.shop.sums(`v${number}`)).toMatchObject({ placed: 40, paid: 40 });
  });

  it('takes appended money along, and is not taken back by a source that is no shop', async () => {
    const number = ++lastNumber;
    const refund = { orderId: `#${number}`, amount: { amountMinor: 1000, currency: 'EUR' } };
    const ofApp = (at: number) => reported(number, at, 'app', { email: emailOf(number) });
    await take(shopify(number, 0), ofApp(0), () => append(number, 'payment-refunded', refund));
    await take(shopify(number, 1, {}, 'bob'), ofApp(2));
    await expectSums([number], NONE);
    await expectSums([number], { net: 30, paid: 40, refunded: 10 }, 'bob');
  });

  it('takes a charge along that an import has merged with its payment', async () => {
    const number = ++lastNumber;
    const unnamed = charge(number, 0, 10, { amount: 4000 });
    await take(shopify(number, 0));
    await store.import([unnamed], '--identify', '--on-overlap', 'merge');
    await take(shopify(number, 1, {}, 'bob'), unnamed);
    await expectSums([number], NONE);
    await expectSums([number], { net: 30, paid: 40, refunded: 10 }, 'bob');
  });

  it('warns of a correction by hand that stays behind', async () => {
    const difference = {
      orderId: `#${++lastNumber}`,
      itemCount: 0,
      total: { amountMinor: 500, currency: 'EUR' },
    };
    await take(
      shopify(lastNumber, 0),
      () => append(lastNumber, 'order-corrected', difference),
      shopify(lastNumber, 1, {}, 'bob'),
    );
    expect(await warningsOf('shopify')).toContain('correction-stays');
  });

  it('stays with the last of two buyers whom 50 writers name in turn', async () => {
    const number = ++lastNumber;
    const hooks = Array.from({ length: 50 }, (_, at) =>
      shopify(number, at, {}, at % 2 === 0 ? 'ann' : 'bob'),
    );
    // A vendor repeats what gets 503.
    const deliver = async (hook: Hook): Promise<unknown> =>
      (await store.send(hook))[0]!.startsWith('503') && deliver(hook);
    await Promise.all(hooks.map(deliver));
    await expectSums([number], NONE);
    await expectSums([number], BOUGHT, 'bob');
  });

  it('leaves its holder for an erased buyer, and is stored for nobody', async () => {
    const [number, earlier] = [++lastNumber, ++lastNumber];
    const bob = { email: emailOf(number, 'bob'), customer: { id: 1, email: emailOf(number, 'bob') } };
    await take(shopify(number, 0), shopify(earlier, 0, bob));
    await store.erase(bob.email);
    expect(await store.send(shopify(number, 2, bob))).toEqual(['suppressed']);
    await take(shopify(number, 1));
    await expectSums([number], NONE);
    expect(await store.tracesOf(bob.email)).toEqual([]);
    await take(shopify(number, 3));
    await expectSums([number], BOUGHT);
  });

  it('stays out if its holder was erased', async () => {
    await take(shopify(++lastNumber, 0));
    await store.erase(emailOf(lastNumber));
    expect(await store.send(shopify(lastNumber, 1, {}, 'bob'))).toEqual(['suppressed']);
  });
});

it('a topic about money or identity that is not read gives a warning', async () => {
  const hooks = ['disputes/create', 'customers/merge', 'products/update'].map(
    (topic): Hook => ['shopify', topic, { id: 1 }],
  );
  expect(await store.send(...hooks)).toEqual(['unread', 'unread', 'ignored']);
  expect(await warningsOf('shopify')).toContain('topic-unread');
});

// These come last, because closing a node clears the secrets of all nodes.
describe('on a node of its own', () => {
  it('a moved order arrives whole with the retry, wherever its move has failed', async () => {
    let eventsLeft = 0;
    const keep = () => {
      if (--eventsLeft === 0) throw new Error('the write stops here');
      return true;
    };
    const own = await start({ intake: [filter({ name: 'stop', of: customer, keep })] });
    let number = 0;
    while (eventsLeft <= 0) {
      await own.send(shopify(++number, 0), paidBy(number));
      eventsLeft = number;
      const results = await own.send(shopify(number, 1, {}, 'bob'), shopify(number, 1, {}, 'bob'));
      if (eventsLeft <= 0) expect(results[0]).toMatch(/^503/);
      expect(await sumsOf(number, 'ann', own)).toEqual(NONE);
      expect(await sumsOf(number, 'bob', own)).toEqual({ net: 30, paid: 40, refunded: 10 });
    }
    expect(number).toBeGreaterThan(8);
  });

  it('a model that lacks the corrections names them', async () => {
    const { orderPlaced, orderCancelled, orderReported, paymentReceived, paymentRefunded } = customerEvents;
    const events = Object.entries({
      'order-placed': orderPlaced,
      'order-cancelled': orderCancelled,
      'order-reported': orderReported,
      'payment-received': paymentReceived,
      'payment-refunded': paymentRefunded,
    }).map(([type, schema]) => [type, { schema, fold: (count: number) => count + 1 }]);
    const lacking = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: 0,
      events: Object.fromEntries(events),
    });
    const own = await start({ aggregates: [lacking] });
    expect(await own.send(charge(1, 2, 60), charge(1, 4, 0))).toEqual(['stored', 'rejected']);
    expect(await rejectionOf(own)).toContain('refund-corrected');
    expect(await own.send(failure(1, 'refund.failed', 3))).toEqual(['rejected']);
    expect(await rejectionOf(own)).toContain('index `payment`');
  });
});
