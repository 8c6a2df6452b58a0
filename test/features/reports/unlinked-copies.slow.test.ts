/** One order that two sources store for different customers, or under different ids, counts once. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HOLDERS_PER_KEY_MAX } from '../../../src/features/base/find-customers-by-index.js';
import { runOn } from '../../support/backup-repository.js';
import { collect } from '../../support/collect.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { sqlAt } from '../../tools/sql.js';
import { SimulatedShop, type Statement } from './simulated-shop.js';

const PLACED_AT = '2024-10-01T12:00:00Z';
const LATER = '2024-10-03T12:00:00Z';
const SECRET = 'secret';
const euros = (amount: number) => ({ amountMinor: 100 * amount, currency: 'EUR' });

let shop: TrackedShop;
let count = 1000;

beforeAll(async () => {
  shop = await TrackedShop.start({ metricsListen: '127.0.0.1:0' });
  for (const name of [undefined, 'north', 'south'])
    await shop.connect(name ?? 'main', { vendor: 'woocommerce', shop: name }, SECRET);
});
afterAll(() => shop.close());

function wooOrder(number: number, email: string, more = {}) {
  return {
    id: number,
    number: String(number),
    status: 'completed',
    currency: 'EUR',
    total: '50.00',
    customer_id: 0,
    billing: { email },
    refunds: [],
    date_created_gmt: PLACED_AT.slice(0, -1),
    date_paid_gmt: PLACED_AT.slice(0, -1),
    date_modified_gmt: PLACED_AT.slice(0, -1),
    line_items: [{ name: 'Tea', sku: 'TEA', quantity: 1, total: '50.00' }],
    ...more,
  };
}

/** The ways in which a new order can arrive. The shop knows its buyer by `email`, and the application by `userId`. */
function newOrder() {
  const number = ++count;
  const [userId, email] = [`user-${number}`, `buyer-${number}@example.com`];
  const order = { id: String(number), currency: 'EUR', totalMinor: 5000, placedAt: new Date(PLACED_AT) };
  const track = async (event: string, properties = {}, more = {}) => {
    const message = {
      event,
      userId,
      messageId: `${event} ${number}`,
      timestamp: '2024-10-01T12:00:20Z',
      properties: { order_id: String(number), total: 50, currency: 'EUR', ...properties },
      ...more,
    };
    expect(await shop.post('track', message)).toMatchObject({ status: 200 });
  };
  const post = async (more = {}, key = 'main') => {
    const delivery = signed('woocommerce', 'order.updated', wooOrder(number, email, more), SECRET);
    expect(await shop.deliver(key, delivery)).toMatchObject({ status: 200 });
  };
  const report = (changes = {}, more = {}) =>
    shop.client.report({
      source: 'app',
      customerId: userId,
      asOf: new Date(PLACED_AT),
      order: { ...order, ...changes },
      ...more,
    });
  const importing = async (text: string, ...words: string[]) => {
    const result = await shop.import(text, ...words);
    expect(result, result.output).toMatchObject({ exitCode: 0 });
  };
  const ways = {
    'a tracked user': () => track('Order Completed'),
    'a tracked device': () => track('Order Completed', {}, { userId: undefined, anonymousId: `d-${number}` }),
    'a message without a currency': () => track('Order Completed', { currency: undefined }),
    'a report': () => report({ paidMinor: 5000 }),
    'a webhook': () => post(),
    'an export': () => importing(table([shopifyOrder(email, number, 50)])),
    'a dated export': () => importing(table([shopifyOrder(email, number, 50)]), '--as-of', LATER),
    "another program's report": () => report({}, { source: 'erp', customerId: undefined, email }),
    'a file of events': () =>
      importing(
        JSON.stringify({
          customerId: `file-${number}`,
          type: 'order-placed',
          occurredAt: PLACED_AT,
          data: { orderId: String(number), itemCount: 1, total: euros(50) },
        }),
      ),
  };
  /** The customers who have the order, each with its net sales and payments in euros. */
  const holders = async () => {
    const ids = [String(number), `#${number}`].map((key) => collect(shop.client.find('order', key)));
    const found: Record<string, number[]> = {};
    for (const id of new Set((await Promise.all(ids)).flat().map(({ customerId }) => customerId))) {
      const { orders, placed, paid, refunded, cancelled } = await shop.sums(id);
      const address = Object((await shop.client.person(id))?.state).profile?.email;
      if (orders || placed || paid || refunded || cancelled)
        found[address === email || id === email ? 'buyer' : id.replace(`-${number}`, '')] = [
          placed - Math.max(refunded, cancelled),
          paid,
        ];
    }
    return found;
  };
  const review = async () =>
    (await collect(shop.client.identifiers.review()))
      .filter(({ kind, value }) => kind === 'order' && value === String(number))
      .map(({ reason }) => reason);
  return { number, userId, email, track, post, report, importing, ways, holders, review };
}

type Way = keyof ReturnType<typeof newOrder>['ways'];
const bothOrders = (pairs: [Way, Way, object][]) =>
  pairs.flatMap(([one, other, right]) => [[one, other, right] as const, [other, one, right] as const]);

it.for(
  bothOrders([
    ['a tracked user', 'a webhook', { buyer: [50, 50] }],
    ['a tracked device', 'a webhook', { buyer: [50, 50] }],
    ['a message without a currency', 'a webhook', { buyer: [50, 50] }],
    ['a tracked user', 'an export', { buyer: [50, 50] }],
    ['a tracked user', "another program's report", { buyer: [50, 0] }],
    ['a report', 'a webhook', { buyer: [50, 50] }],
    ['a report', 'an export', { buyer: [50, 50] }],
    ['a report', 'a dated export', { buyer: [50, 50] }],
    ['a report', "another program's report", { buyer: [50, 50] }],
    ['a report', 'a file of events', { file: [50, 50] }],
    ['a file of events', 'a webhook', { buyer: [50, 50] }],
  ]),
)('counts an order once that comes by %s and then by %s', async ([first, second, right]) => {
  const { ways, holders, review } = newOrder();
  await ways[first]();
  await ways[second]();
  expect(await holders()).toEqual(right);
  for (const repeated of [first, second]) {
    await ways[repeated]();
    expect(await holders()).toEqual(right);
  }
  expect(await review()).toEqual(['same-order']);
});

describe.for(['before', 'after'])("what the copy's source says %s the shop's record", (when) => {
  async function around(shopsRecord: () => Promise<unknown>, other: () => Promise<unknown>) {
    for (const step of when === 'before' ? [other, shopsRecord] : [shopsRecord, other]) await step();
  }

  it("counts for the shop's buyer, who gets none of the message's context", async () => {
    const { ways, track, holders, email, userId } = newOrder();
    const context = { ip: '192.0.2.7' };
    await track('Order Completed', {}, { context });
    await around(ways['a webhook'], () => track('Order Refunded', { total: 20 }, { context }));
    await track('Order Refunded', { total: 20 }, { context });
    expect(await holders()).toEqual({ buyer: [30, 50] });
    const buyer = (await shop.client.person({ email }))!;
    expect(buyer.customers.map(({ customerId }) => customerId)).not.toContain(userId);
    expect(JSON.stringify(await shop.events(buyer.id))).not.toContain(context.ip);
  });

  it('takes a reported payment and its refund along', async () => {
    const { ways, report, holders, number, userId } = newOrder();
    await report();
    const refund = { id: `re_${number}`, orderId: String(number), ...euros(20) };
    await around(ways['a webhook'], async () => {
      await report({ paidMinor: 5000 }, { asOf: new Date(LATER) });
      await shop.client.report({ source: 'stripe', customerId: userId, asOf: new Date(LATER), refund });
    });
    expect(await holders()).toEqual({ buyer: [30, 50] });
  });
});

it('ends the row of the review once the two are linked, and counts the order once for the person', async () => {
  const { ways, review, userId, email, number } = newOrder();
  await ways['a webhook']();
  const { customerId, warnings } = await ways['a report']();
  expect(customerId).toBe((await shop.client.person({ email }))!.id);
  expect(warnings).toMatchObject([{ code: 'other-customer' }]);
  await shop.client.link(userId, customerId!);
  expect(await review()).toEqual([]);
  expect(await shop.client.orders(userId)).toMatchObject([{ netSalesMinor: 5000, paidMinor: 5000 }]);
  const sql = `select count(*)::int, sum(net_sales_minor)::int from orders where order_id = '${number}'`;
  expect((await sqlAt(shop.node.address).rows(sql)).flat().map(Number)).toEqual([1, 5000]);
});

it('tells an import that a reported order has moved to its buyer', async () => {
  const { ways, email, number } = newOrder();
  await ways['a report']();
  const { reconciliation, output } = await shop.import(table([shopifyOrder(email, number, 50)]));
  expect(reconciliation.remarks).toMatchObject([{ code: 'moved', count: 1 }]);
  expect(output).toContain('The corrected events record the move.');
});

it("tells an import that its order counts for the shop's buyer", async () => {
  const { ways, number } = newOrder();
  await ways['a webhook']();
  const data = { orderId: String(number), itemCount: 1, total: euros(50) };
  const line = { customerId: `file-${number}`, type: 'order-placed', occurredAt: PLACED_AT, data };
  for (const _ of ['first', 'repeat']) {
    const { output } = await shop.import(JSON.stringify(line));
    expect(output).toContain('belongs to another customer, and counts there');
    expect(output).not.toContain('--on-change');
  }
});

it("answers a merged report with the events of the shop's buyer", async () => {
  const { ways, email } = newOrder();
  await ways['an export']();
  const buyerId = await shop.idOf(email);
  const before = await shop.events(buyerId);
  const { status, customerId, events } = await ways['a report']();
  const appended = (await shop.events(buyerId)).slice(before.length);
  expect([status, customerId]).toEqual(['stored', buyerId]);
  expect(events).toEqual(appended.map(({ type, data }) => ({ type, data })));
});

it("follows the shop when it gives the order to the copy's customer", async () => {
  const { ways, report, holders, userId, number } = newOrder();
  await report({}, { source: 'shopify', customerId: `first-${number}` });
  await ways['a tracked user']();
  await report({}, { source: 'shopify', customerId: userId, asOf: new Date(LATER) });
  expect(await holders()).toEqual({ user: [50, 0] });
});

it.for(
  (['a tracked user', 'a report'] as const).flatMap((way) =>
    (['a webhook', 'an export'] as const).map((shopsWay) => [way, shopsWay] as const),
  ),
)("takes the merged order of %s back if %s names the copy's person", async ([way, shopsWay]) => {
  const { ways, report, holders, userId, email, number } = newOrder();
  await shop.client.identify({ customerId: userId, email });
  const ofOtherProgram = () => report({}, { source: 'erp', customerId: `erp-${number}` });
  for (const _ of ['first', 'repeat']) {
    for (const step of [ways[way], ofOtherProgram, ways[shopsWay]]) await step();
    expect(await holders()).toEqual({ buyer: [50, 50] });
  }
});

describe.for(['a tracked user', 'a report'] as const)('the restored customer of %s', (way) => {
  it.for(['before', 'after'])('has no order, with a backup from %s the merge', async (when) => {
    const { ways, track, holders, review, userId, number } = newOrder();
    const backup = join(await temporaryDirectory(), 'backup');
    const run = async (...words: string[]) => {
      const result = await runOn(shop.node, words);
      expect(result, result.stderr).toMatchObject({ exitCode: 0 });
    };
    const refund = (total: number, timestamp: string) =>
      track('Order Refunded', { total }, { messageId: `${total} ${number}`, timestamp });
    await ways[way]();
    await refund(5, '2024-10-02T12:00:00Z');
    const steps = [() => run('backup', backup), ways['a webhook']];
    for (const step of when === 'before' ? steps : steps.toReversed()) await step();
    await shop.client.remove(userId);
    await run('restore', backup, '--customer', userId);
    expect(await holders()).toEqual({ buyer: [45, 50] });
    await refund(20, LATER);
    expect(await holders()).toEqual({ buyer: [25, 50] });
    expect(await review()).toEqual(['same-order']);
  });
});

describe('two orders stay two', () => {
  it('for two named shops, also if a message fits both', async () => {
    const { post, ways, holders, review, number } = newOrder();
    await post({}, 'north');
    await post({ billing: { email: `other-${number}@example.com` } }, 'south');
    expect(await review()).toEqual([]);
    await ways['a tracked user']();
    expect(Object.values(await holders()).map(([netSales]) => netSales)).toEqual([50, 50, 50]);
    expect(await review()).toEqual(['maybe-same-order', 'maybe-same-order']);
  });

  it('but a report that names one of the shops joins its order', async () => {
    const { post, report, holders, number } = newOrder();
    await post({}, 'north');
    await post({ billing: { email: `other-${number}@example.com` } }, 'south');
    await report({ refundedMinor: 1000, paidMinor: 5000 }, { shop: 'north' });
    const found = await holders();
    expect([Object.keys(found).length, found.buyer]).toEqual([2, [40, 50]]);
  });

  it('if two users have tracked an order that fits', async () => {
    const { track, ways, holders, review, number } = newOrder();
    await ways['a tracked user']();
    await track('Order Completed', {}, { userId: `rival-${number}`, messageId: `rival ${number}` });
    await ways['a webhook']();
    expect(await holders()).toEqual({ buyer: [50, 50], user: [50, 0], rival: [50, 0] });
    expect(await review()).toEqual(['maybe-same-order', 'maybe-same-order']);
  });

  it.for([
    ['another total', { totalMinor: 5001 }],
    ['another currency', { currency: 'USD' }],
    ['a time six minutes later', { placedAt: new Date('2024-10-01T12:06:00Z') }],
    ['no time', { placedAt: undefined }],
  ] as const)('if the report has %s', async ([, changes]) => {
    const { ways, report, holders, review } = newOrder();
    await ways['a webhook']();
    await report(changes);
    expect(Object.keys(await holders()).sort()).toEqual(['buyer', 'user']);
    expect(await review()).toEqual(['maybe-same-order']);
  });

  it('if a user has cancelled the copy by hand', async () => {
    const { ways, holders, userId, number } = newOrder();
    await ways['a tracked user']();
    const data = { orderId: String(number), itemCount: 1, total: euros(50) };
    await shop.client.append(userId, { type: 'order-cancelled', data });
    await ways['a webhook']();
    expect(await holders()).toEqual({ buyer: [50, 50], user: [0, 0] });
  });
});

describe.for(['a report', 'a tracked user'] as const)('after the merge of %s', (way) => {
  it("the order outlasts the removal of the copy's person", async () => {
    const { ways, holders, userId, report } = newOrder();
    await ways[way]();
    await ways['a webhook']();
    await shop.client.persons.remove((await shop.client.person(userId))!, { alone: true });
    await ways[way]();
    await report({}, { asOf: new Date(LATER) });
    expect(await holders()).toEqual({ buyer: [50, 50] });
  });

  it("no repeat brings the order back once the shop's buyer is removed", async () => {
    const { ways, holders, email } = newOrder();
    await ways[way]();
    await ways['a webhook']();
    await shop.client.persons.remove((await shop.client.person({ email }))!, { alone: true });
    await ways[way]();
    await ways['a webhook']();
    expect(await holders()).toEqual({});
  });
});

describe('a merged file of an order and its refund', () => {
  const PERSONAL = 'Ana has moved';

  /** @param when whether the refund is imported before or after the merge */
  async function merged(when: string) {
    const order = newOrder();
    const line = (type: string, data: object) =>
      JSON.stringify({
        customerId: `file-${order.number}`,
        type,
        occurredAt: PLACED_AT,
        data: { orderId: String(order.number), ...data },
        metadata: { note: PERSONAL },
      });
    const placed = line('order-placed', { itemCount: 1, total: euros(50) });
    const file = `${placed}\n${line('payment-refunded', { amount: euros(20), reason: PERSONAL })}`;
    await order.importing(when === 'before' ? file : placed);
    await order.ways['a webhook']();
    for (const _ of ['first', 'repeat']) await order.importing(file);
    expect(await order.holders()).toEqual({ buyer: [30, 50] });
    return { ...order, file, buyer: (await shop.client.person({ email: order.email }))! };
  }

  it.for(['before', 'after'])("gives the shop's buyer no free text from %s the merge", async (when) => {
    const { buyer } = await merged(when);
    expect(JSON.stringify(await shop.events(buyer.id))).not.toContain(PERSONAL);
  });

  it("stays out once the shop's buyer is removed", async () => {
    const { buyer, importing, file, holders } = await merged('before');
    await shop.client.persons.remove(buyer, { alone: true });
    await importing(file);
    expect(await holders()).toEqual({});
  });
});

describe('a late record of an order that has left its customer', () => {
  type Order = ReturnType<typeof newOrder>;
  const removeBuyer = async ({ email }: Order) =>
    shop.client.persons.remove((await shop.client.person({ email }))!, { alone: true });

  const reported = (kind: 'refund' | 'payment') => async (order: Order, amount: number) => {
    const charge = { id: `re_${amount}_${order.number}`, orderId: String(order.number), ...euros(amount) };
    const sender = { source: 'stripe', customerId: order.userId, asOf: new Date(LATER) };
    const { status } = await shop.client.report(
      kind === 'refund' ? { ...sender, refund: charge } : { ...sender, payment: charge },
    );
    return status === 'suppressed';
  };
  const suppressedCount = async () => {
    const metrics = await (await fetch(`http://${shop.node.metricsAddress}/metrics`)).text();
    return Number(/ringfold_tracked_messages_total\{result="suppressed"\} (\d+)/.exec(metrics)![1]);
  };
  const tracked = (event: string) => async (order: Order, total: number) => {
    const before = await suppressedCount();
    await order.track(event, { total }, { messageId: `${event} ${total} ${order.number}` });
    return (await suppressedCount()) > before;
  };
  const imported = (type: string) => async (order: Order, amount: number) => {
    const money = type.startsWith('order')
      ? { itemCount: 1, total: euros(amount) }
      : { amount: euros(amount) };
    const data = { orderId: String(order.number), ...money };
    const occurredAt = new Date(Date.parse(LATER) + amount * 1000);
    const line = { customerId: `file-${order.number}`, type, occurredAt, data };
    const { exitCode, output, removedEvents } = await shop.import(
      JSON.stringify(line),
      '--on-removed',
      'skip',
    );
    expect(exitCode, output).toBe(0);
    return removedEvents === 1 && output.includes('1 record of removed persons dropped');
  };

  /** Each has the way of the copy, and a sender that returns whether it was told of a suppression. */
  const refunds = [
    ['a reported refund', 'a report', reported('refund')],
    ['a tracked refund', 'a tracked user', tracked('Order Refunded')],
    ["a file's refund", 'a file of events', imported('payment-refunded')],
  ] as const;

  it.for([
    ...refunds,
    ['a reported payment', 'a report', reported('payment')],
    ['a tracked cancellation', 'a tracked user', tracked('Order Cancelled')],
    ["a file's payment", 'a file of events', imported('payment-received')],
    ["a file's cancellation", 'a file of events', imported('order-cancelled')],
  ] as const)("is suppressed once the shop's buyer is removed: %s", async ([, way, send]) => {
    const order = newOrder();
    await order.ways[way]();
    await order.ways['a webhook']();
    await removeBuyer(order);
    const ownId = way === 'a file of events' ? `file-${order.number}` : order.userId;
    const events = await shop.events(ownId);
    const isTold = await send(order, 50);
    expect(await shop.events(ownId)).toEqual(events);
    expect(isTold).toBe(true);
  });

  it.for(refunds)('counts until the removal, and stays out afterwards: %s', async ([, way, send]) => {
    const order = newOrder();
    await order.ways[way]();
    await send(order, 5);
    await order.ways['a webhook']();
    expect(await send(order, 10)).toBe(false);
    expect(await order.holders()).toEqual({ buyer: [35, 50] });
    await removeBuyer(order);
    const answers = [await send(order, 5), await send(order, 10), await send(order, 20)];
    expect(await order.holders()).toEqual({});
    // An import counts a line that its own customer has had as already stored.
    expect(answers).toEqual([way !== 'a file of events', true, true]);
  });

  it.for(refunds)("is suppressed although a stranger's order has the number: %s", async ([, way, send]) => {
    const order = newOrder();
    await order.ways[way]();
    await order.ways['a webhook']();
    await removeBuyer(order);
    const other = { totalMinor: 7000, placedAt: new Date('2024-06-01T12:00:00Z') };
    await order.report(other, { source: 'erp', customerId: `stranger-${order.number}` });
    expect(await send(order, 20)).toBe(true);
    expect(await order.holders()).toEqual({ stranger: [70, 0] });
  });

  it("is suppressed once the source's new buyer is removed", async () => {
    const order = newOrder();
    const nextId = `next-${order.number}`;
    await order.report();
    await order.report({}, { customerId: nextId, asOf: new Date(LATER) });
    expect(await order.holders()).toEqual({ next: [50, 0] });
    await shop.client.persons.remove((await shop.client.person(nextId))!, { alone: true });
    expect(await reported('refund')(order, 20)).toBe(true);
    expect(await order.holders()).toEqual({});
  });

  it("changes no order once the shop's buyer is removed: a tracked change", async () => {
    const order = newOrder();
    await order.ways['a tracked user']();
    await order.ways['a webhook']();
    await removeBuyer(order);
    const events = await shop.events(order.userId);
    await order.track('Order Updated', { total: 60 });
    expect(await shop.events(order.userId)).toEqual(events);
  });

  it("is stored while the source's new buyer has the order", async () => {
    const order = newOrder();
    await order.report();
    await order.report({}, { customerId: `next-${order.number}`, asOf: new Date(LATER) });
    expect(await reported('refund')(order, 20)).toBe(false);
    expect(Object.values(await order.holders()).reduce((sum, [netSales]) => sum + netSales!, 0)).toBe(30);
  });

  it.for(refunds)(
    'is stored if too many customers have the number to prove a removal: %s',
    async ([, way, send]) => {
      const order = newOrder();
      await order.ways[way]();
      await order.ways['a webhook']();
      await removeBuyer(order);
      const other = { totalMinor: 7000, placedAt: new Date('2024-06-01T12:00:00Z') };
      for (let at = 0; at <= HOLDERS_PER_KEY_MAX; at++)
        await order.report(other, {
          source: 'erp',
          shop: `shop-${at}`,
          customerId: `a${at}-${order.number}`,
        });
      expect(await send(order, 20)).toBe(false);
    },
  );

  it('counts for a new order of the customer with the same number', async () => {
    const order = newOrder();
    await order.ways['a tracked user']();
    await order.ways['a webhook']();
    await removeBuyer(order);
    await order.report({ totalMinor: 7000, placedAt: new Date('2024-10-02T18:00:00Z') });
    expect(await reported('refund')(order, 20)).toBe(false);
    expect(await order.holders()).toEqual({ user: [50, 0] });
  });

  it("counts for another shop's order with the same number", async () => {
    const order = newOrder();
    await order.report({}, { shop: 'north' });
    await order.post({}, 'north');
    await removeBuyer(order);
    const refund = { id: `re_${order.number}`, orderId: String(order.number), ...euros(20) };
    const sender = { shop: 'south', customerId: order.userId, asOf: new Date(LATER) };
    await shop.client.report({ ...sender, source: 'stripe', refund });
    await order.report({ totalMinor: 7000 }, sender);
    expect(await order.holders()).toEqual({ user: [50, 0] });
  });
});

describe('a plain append', () => {
  const placed = (number: number) => ({
    type: 'order-placed',
    data: { orderId: String(number), itemCount: 1, total: euros(50) },
  });

  it.for(['a report', 'a tracked user'] as const)('of the order of %s is voided at once', async (way) => {
    const { ways, userId, number } = newOrder();
    await ways[way]();
    await shop.client.append(userId, [placed(number), placed(number + 5000)]);
    expect(await shop.sums(userId)).toMatchObject({ orders: 2, placed: 100 });
    const events = await shop.events(userId);
    await ways[way]();
    expect(await shop.events(userId)).toEqual(events);
  });

  it('of a paid order adds no payment', async () => {
    const { ways, userId, number } = newOrder();
    await ways['a report']();
    const paid = { type: 'payment-received', data: { orderId: String(number), amount: euros(50) } };
    await shop.client.append(userId, [placed(number), paid]);
    expect(await shop.sums(userId)).toMatchObject({ orders: 1, placed: 50, paid: 50 });
  });

  it("without a time keeps the time of a linked customer's order", async () => {
    const { ways, userId, email, number } = newOrder();
    await ways['an export']();
    await shop.client.report({
      source: 'app',
      customerId: userId,
      asOf: new Date(LATER),
      profile: { email },
    });
    await shop.client.append(userId, placed(number));
    const atMs = Date.parse(PLACED_AT);
    expect((await shop.client.person(userId))!.state).toMatchObject({
      orders: { placed: 1, firstAtMs: atMs, lastAtMs: atMs },
    });
  });

  it('and another one stay two orders', async () => {
    const { ways, userId, number } = newOrder();
    await ways['a report']();
    for (const _ of [1, 2]) await shop.client.append(userId, placed(number + 5000));
    expect(await shop.sums(userId)).toMatchObject({ orders: 3, placed: 150 });
  });
});

describe.for(['first', 'second'])("a message with the shop's internal id that arrives %s", (when) => {
  async function send(total: number) {
    const { track, post, userId, email, number } = newOrder();
    const id = number + 7000;
    await shop.client.identify({ customerId: userId, email });
    const steps = [() => track('Order Completed', { order_id: id, total }), () => post({ id })];
    for (const step of [...(when === 'first' ? steps : steps.toReversed()), ...steps]) await step();
    await track('Order Refunded', { order_id: id, total: 20 });
    return { number, orders: await shop.client.orders(userId), sums: await shop.sums(userId) };
  }

  it('is about the same order, which keeps its number', async () => {
    const { number, orders, sums } = await send(50);
    expect(orders).toMatchObject([{ id: String(number), netSalesMinor: 3000, paidMinor: 5000 }]);
    expect(sums).toMatchObject({ orders: 1, placed: 50, refunded: 20 });
  });

  it('is about another order if the total differs', async () => {
    expect((await send(60)).sums).toMatchObject({ orders: 2, placed: 110 });
  });
});

it.for(['the shop', 'the report'])(
  'finishes the merge if the node dies after any write for %s',
  async (last) => {
    await using simulated = await SimulatedShop.start({ nodes: 3, settings: { partitions: 3 } });
    for (let writesMax = 1, answer: string | undefined; answer === undefined; writesMax++) {
      const [userId, email] = [`user-${writesMax}`, `buyer-${writesMax}@example.com`];
      const order = {
        id: String(writesMax),
        currency: 'EUR',
        totalMinor: 5000,
        placedAt: new Date(PLACED_AT),
      };
      const sums = { paidMinor: 5000, refundedMinor: 1000 };
      const statements: Statement[] = [
        {
          kind: 'report',
          report: { source: 'app', customerId: userId, asOf: new Date(LATER), order: { ...order, ...sums } },
        },
        {
          kind: 'webhook',
          vendor: 'woocommerce',
          topic: 'order.updated',
          payload: wooOrder(writesMax, email),
        },
      ];
      const [first, second] = last === 'the shop' ? statements : statements.toReversed();
      await simulated.connect(statements);
      await simulated.send(first!);
      answer = await simulated.send(second!, undefined, writesMax);
      await simulated.rest();
      const buyer = { kind: 'email', value: email };
      const { netSalesMinor, paidMinor, refundedMinor } = await simulated.sumsOf(userId, buyer);
      expect([netSalesMinor + refundedMinor, paidMinor]).toEqual([5000, 5000]);
      await simulated.send(second!);
      expect(await simulated.sumsOf(buyer)).toEqual({ netSalesMinor: 4000, ...sums });
      expect(await simulated.sumsOf(userId)).toEqual({ netSalesMinor: 0, paidMinor: 0, refundedMinor: 0 });
    }
  },
);
