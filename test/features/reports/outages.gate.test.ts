/** Sales on a cluster in which a node is killed or a partition is down. No sender repeats anything. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerHash } from '../../../src/core/hash.js';
import { anAppend, anEvent, eventsOf } from '../../support/store-requests.js';
import { shopifyOrder, stripeCharge, wooOrder } from '../webhooks/connected-shop.js';
import { WOO_CUSTOMER } from '../webhooks/payloads.js';
import { day, hook, type Name, order, SimulatedShop, type Statement } from './simulated-shop.js';

const BUSY = new RingfoldError('UNAVAILABLE', 'the leader has changed');
const PARTITIONS = 12;
const NOTHING = { netSalesMinor: 0, paidMinor: 0, refundedMinor: 0 };
const WHOLE = { netSalesMinor: 4000, paidMinor: 4000, refundedMinor: 0 };

let shop: SimulatedShop;
let serial = 1000;
/** The partition that the tests take down. */
let down: number;

beforeAll(async () => {
  shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: PARTITIONS } });
  const first = [
    wooOrder(1, 'a@example.com'),
    shopifyOrder(2, 'b@example.com', { id: 2 }),
    stripeCharge('ch_3', null, 'c@example.com'),
  ].map((one) => hook(one));
  await shop.connect(first);
  for (const statement of first) await shop.send(statement);
  down = shop.ordinaryPartition;
});
afterEach(() => shop.rest());
afterAll(() => shop[Symbol.asyncDispose]());

const email = (value: string): Name => ({ kind: 'email', value });
const sumsOf = (...names: Name[]) => Promise.all(names.map((name) => shop.sumsOf(name)));

function newId(where: 'down' | 'up'): string {
  for (;;)
    if ((shop.cluster.partitionOf(`user-${++serial}`) === down) === (where === 'down'))
      return `user-${serial}`;
}

/** A report also reads the hidden customer of the id, whose partition depends on the cluster's key. */
async function newWritableId(): Promise<string> {
  const { hiddenIds } = shop.node.features.people.services;
  await hiddenIds.load(shop.context);
  for (;;) {
    const value = newId('up');
    if (hiddenIds.of({ kind: 'customer', value }).every((id) => shop.cluster.partitionOf(id) !== down))
      return value;
  }
}

/**
 * Prepares several stories, and sends the last statement of each while the partition is down. Returns the stories that
 * were acknowledged. The others have a hidden customer in that partition.
 */
async function inOutage<Story extends { last: Statement }>(prepare: (id: string) => Promise<Story>) {
  const stories: Story[] = [];
  for (let count = 0; count < 8; count++) stories.push(await prepare(String(++serial)));
  await shop.takeDown(down);
  const answered = await Promise.all(
    stories.map(async (story) => ({ ...story, answer: await shop.send(story.last) })),
  );
  const acknowledged = answered.filter(({ answer }) => answer !== undefined);
  expect(acknowledged.length).toBeGreaterThan(0);
  return acknowledged;
}

async function removePerson(customerId: string): Promise<void> {
  await shop.node.store.removePerson(
    { customerId, expectedCustomerIds: [customerId], expectedIdentifiers: 0, alone: true },
    shop.context,
  );
}

it.for<[string, (number: number, from: string, to: string) => Statement[]]>([
  ['an order', (number, from, to) => [hook(wooOrder(number, from)), hook(wooOrder(number, to, day(2)))]],
  [
    'an order within its second',
    (number, from, to) => [hook(wooOrder(number, from)), hook(wooOrder(number, to))],
  ],
  [
    'a charge',
    (number, from, to) => [
      hook(stripeCharge(`ch_${number}`, null, from)),
      hook(wooOrder(number, to), { transaction_id: `ch_${number}` }),
    ],
  ],
])('finishes the move of %s after a kill at any write', async ([, statementsOf]) => {
  const victim = shop.cluster.nodes[1]!;
  const begun: Name[][] = [];
  for (let writesMax = 0, answer: string | undefined; answer === undefined; writesMax++) {
    const [from, to] = [`from-${++serial}@example.com`, `to-${serial}@example.com`];
    const [first, second] = statementsOf(serial, from, to);
    await shop.send(first!);
    answer = await shop.send(second!, victim, writesMax);
    if ((await shop.ordersOf(email(to))).length > 0) begun.push([email(from), email(to)]);
  }
  await shop.crashAndRestart(victim);
  await shop.rest();
  expect(begun.length).toBeGreaterThan(3);
  for (const buyers of begun) expect(await sumsOf(...buyers)).toEqual([NOTHING, WHOLE]);
});

it('finishes the move to a removed buyer after a kill', async () => {
  const [id, from, to] = [String(++serial), newId('up'), newId('up')];
  await shop.send(order(id, from, 1));
  await removePerson(to);
  expect(await shop.send(order(id, to, 2), undefined, 1)).toBeUndefined();
  await shop.rest();
  expect(await sumsOf(from, to)).toEqual([NOTHING, NOTHING]);
});

it("makes three writes for a new buyer's order, and one for the next", async () => {
  const buyer = email(`usual-${++serial}@example.com`);
  expect(await shop.send(order(String(++serial), buyer, 1), undefined, 3)).toBe('stored');
  expect(await shop.send(order(String(++serial), buyer, 1), undefined, 1)).toBe('stored');
});

it('marks no usual order, and clears the mark of a move before it answers', async () => {
  const [id, from, to] = [String(++serial), newId('up'), newId('up')];
  await shop.send(order(id, from, 1));
  expect(await shop.send(order(id, to, 2))).toBe('stored moved');
  const marksOf = (customerId: string) =>
    shop.node.features.people.services.streams.lookUp(customerId, '$marks', shop.context);
  expect(await marksOf(from)).toMatchObject({ status: 'not_found' });
  expect(await shop.markedIds()).toEqual([]);
});

it("stores an order while its former buyer's partition is down, and says that it is unfinished", async () => {
  const stories = await inOutage(async (id) => {
    const [from, to] = [newId('down'), newId('up')];
    await shop.send(order(id, from, 1));
    return { from, to, last: order(id, to, 2) };
  });
  for (const { answer, to } of stories) {
    expect(answer).toBe('stored unfinished');
    expect(await shop.ordersOf(to)).toMatchObject([{ isDoubtful: true }]);
  }
  await shop.pass(12_000);
  expect(await shop.findings()).toEqual([
    expect.stringMatching(`^${stories.length} unfinished sales? may count twice.*partition`),
  ]);
  await shop.rest();
  for (const { from, to } of stories) expect(await sumsOf(from, to)).toEqual([NOTHING, WHOLE]);
  expect(await shop.findings()).toEqual([]);
});

it('gives a later statement to the holder, if it names no other buyer', async () => {
  const stories = await inOutage(async (id) => {
    const [account, guest] = [newId('down'), email(`guest-${id}@example.com`)];
    await shop.send(order(id, account, 1, { paidMinor: 0 }));
    return { account, guest, last: order(id, guest, 2) };
  });
  await shop.rest();
  for (const { account, guest } of stories) expect(await sumsOf(account, guest)).toEqual([WHOLE, NOTHING]);
});

it('does not move an order back for a repeat with the same date', async () => {
  const stories = await inOutage(async (id) => {
    const [from, to] = [newId('up'), newId('down')];
    for (const buyer of [from, to]) await shop.send(order(id, buyer, 1));
    return { from, to, last: order(id, from, 1) };
  });
  await shop.rest();
  for (const { from, to } of stories) expect(await sumsOf(from, to)).toEqual([NOTHING, WHOLE]);
});

it('voids an older statement of an order that has gone to a removed buyer', async () => {
  const stories = await inOutage(async (id) => {
    const [first, second, removed] = [newId('up'), newId('down'), newId('up')];
    await removePerson(removed);
    await shop.send(order(id, second, 2));
    await shop.send(order(id, removed, 3));
    return { first, last: order(id, first, 1) };
  });
  await shop.rest();
  for (const { first } of stories) expect(await shop.sumsOf(first)).toEqual(NOTHING);
});

/** Ends the outage, and keeps the job from writing while `act` runs. */
async function beforeTheJob(act: () => Promise<unknown>): Promise<void> {
  shop.beforeJobWrite = (_id, _type, { principal }) => principal === '' && Promise.reject(BUSY);
  shop.cluster.network.heal();
  await shop.cluster.settled();
  await shop.pass(500);
  await act();
  shop.beforeJobWrite = undefined;
  await shop.rest();
}

it('settles a marked copy before it plans the next statement', async () => {
  const stories = await inOutage(async (id) => {
    const [account, guest] = [newId('down'), email(`guest-${id}@example.com`)];
    await shop.send(order(id, account, 1));
    return { account, guest, last: order(id, guest, 2) };
  });
  await beforeTheJob(() => Promise.all(stories.map(({ last }) => shop.send(last))));
  for (const { account, guest } of stories) expect(await sumsOf(account, guest)).toEqual([WHOLE, NOTHING]);
});

it('settles the statements of one outage in their order', async () => {
  const stories = await inOutage(async (id) => {
    const buyers = [newId('down'), email(`guest-${id}@example.com`), newId('up')] as const;
    await shop.send(order(id, buyers[0], 1));
    await shop.node.store.identify({ customerId: buyers[2], identifiers: [] }, shop.context);
    return { buyers, last: order(id, buyers[1], 2), next: order(id, buyers[2], 3) };
  });
  const answers = await Promise.all(stories.map(({ next }) => shop.send(next)));
  await shop.rest();
  expect(answers).toContain('stored unfinished');
  for (const { buyers } of stories.filter((_, at) => answers[at] !== undefined))
    expect(await sumsOf(...buyers)).toEqual([NOTHING, NOTHING, WHOLE]);
});

it('moves no payment to a buyer whom the order has just left', async () => {
  const [id, first, second, third] = [String(++serial), newId('up'), newId('up'), newId('up')];
  const { nodes } = shop.cluster;
  const otherNode = nodes.find((one) => one !== shop.cluster.leaderOf(shop.cluster.partitionOf(second)));
  await shop.node.store.identify({ customerId: second, identifiers: [] }, shop.context);
  await shop.send(order(id, first, 1));
  let writeCount = 0;
  shop.beforeJobWrite = async (_, aggregateType) => {
    if (aggregateType === 'customer' || writeCount > 0) writeCount++;
    if (writeCount === 1) await shop.send(order(id, third, 3, { paidMinor: undefined }), otherNode);
    if (writeCount === 3) throw BUSY;
  };
  await shop.send(order(id, second, 2, { paidMinor: undefined }), undefined, 1);
  await shop.rest();
  shop.beforeJobWrite = undefined;
  expect(await sumsOf(first, second, third)).toEqual([NOTHING, NOTHING, WHOLE]);
});

async function importAccount(number: string, source = 'shopify'): Promise<string> {
  const customerId = newId('down');
  const metadata = Buffer.from(JSON.stringify({ source, customerNumber: number }));
  const registered = {
    ...anEvent('registered', { email: `old-${number}@example.com` }),
    metadata,
    occurredAtMs: Date.parse(day(1)),
  };
  await shop.node.store.append(anAppend(customerId, [registered]), shop.context);
  return customerId;
}

it('links an imported account whose partition was down at its first webhook', async () => {
  const stories = await inOutage(async (id) => {
    const address = `new-${id}@example.com`;
    return {
      importedId: await importAccount(id),
      last: hook(shopifyOrder(+id, address, { id: +id, email: address }, { id: +id })),
    };
  });
  await shop.rest();
  for (const { importedId } of stories) expect(await shop.ordersOf(importedId)).toHaveLength(1);
});

it("does not take the address on a payer's receipt for proof of an imported account", async () => {
  const stories = await inOutage(async (id) => {
    const [bookkeeper, address] = [newId('down'), `books-${id}@example.com`];
    const metadata = Buffer.from(JSON.stringify({ source: 'stripe', customerNumber: `cus_${id}` }));
    const paid = {
      ...anEvent('payment-received', { amount: { amountMinor: 100, currency: 'EUR' } }),
      metadata,
    };
    await shop.node.store.append(
      anAppend(bookkeeper, [anEvent('registered', { email: address }), paid]),
      shop.context,
    );
    return { bookkeeper, last: hook(stripeCharge(`ch_${id}`, `cus_${id}`, address)) };
  });
  await shop.rest();
  for (const { bookkeeper } of stories)
    expect(await shop.sumsOf(bookkeeper)).toMatchObject({ paidMinor: 100 });
});

it("cancels a deleted order that moves between the deletion's search and its read", async () => {
  const id = ++serial;
  const [from, to] = [`from-${id}@example.com`, `to-${id}@example.com`];
  await shop.send(hook(wooOrder(id, from)));
  const { ownCalls } = shop.node;
  const { find } = ownCalls;
  const findThenMove: typeof find = async (request, context) => {
    Object.assign(ownCalls, { find });
    const page = await find(request, context);
    await shop.send(hook(wooOrder(id, to, day(2))));
    return page;
  };
  Object.assign(ownCalls, { find: findThenMove });
  await shop.send(hook(['woocommerce', 'order.deleted', { id }]));
  expect(await shop.ordersOf(email(to))).toMatchObject([{ netSalesMinor: 0 }]);
});

it('does not remove an imported account without the customer that its webhook has created', async () => {
  const stories = await inOutage(async (id) => {
    const account = { ...WOO_CUSTOMER, id: +id, email: `new-${id}@example.com` };
    return {
      importedId: await importAccount(id, 'woocommerce'),
      last: hook(['woocommerce', 'customer.updated', account]),
    };
  });
  await beforeTheJob(() =>
    expect(removePerson(stories[0]!.importedId)).rejects.toThrow('has changed since it was listed'),
  );
});

it('applies an opt-out to all who can be reached, and then fails', async () => {
  const [reached, unreached] = [await newWritableId(), newId('down')];
  const events = [
    anEvent('registered', { email: 'family@example.com' }),
    { ...anEvent('consent-given', { purpose: 'news' }), occurredAtMs: Date.parse(day(1)) },
  ];
  for (const id of [reached, unreached]) await shop.node.store.append(anAppend(id, events), shop.context);
  await shop.takeDown(down);
  const report = {
    source: 'mail',
    email: 'family@example.com',
    asOf: new Date(day(2)),
    profile: { consents: { news: false } },
  };
  expect(await shop.send({ kind: 'report', report })).toBeUndefined();
  expect((await eventsOf(shop.node.store, reached)).at(-1)).toMatchObject({ type: 'consent-withdrawn' });
});

it('loses nothing if two writers move an order in opposite directions', async () => {
  const [one, other] = shop.cluster.nodes.map(({ node }) => node.features.sales.settler);
  const buyers = [newId('up'), newId('up')];
  const id = String(++serial);
  for (const customerId of buyers)
    await shop.node.store.identify({ customerId, identifiers: [] }, shop.context);
  await shop.send(order(id, buyers[0]!, 1));
  const copy = await eventsOf(shop.node.store, buyers[0]!);
  await shop.node.store.append(anAppend(buyers[1]!, copy), shop.context);
  expect(await sumsOf(...buyers)).toEqual([WHOLE, WHOLE]);
  // A restored copy yields in a tie. The delay keeps the two writers in step.
  shop.beforeJobWrite = () => shop.pass(100 - (shop.cluster.clock.monotonicMs() % 100));
  await Promise.all(
    [one!, other!].map((settler, at) =>
      settler.settleSalesOf(buyers[at]!, { isRestored: true }, shop.context),
    ),
  );
  shop.beforeJobWrite = undefined;
  expect(await shop.sumsOf(...buyers)).toEqual(WHOLE);
});

it('finishes a sale whose mark has moved with a split', async () => {
  const stories = await inOutage(async (id) => {
    const [from, to] = [newId('down'), newId('up')];
    await shop.send(order(id, from, 1));
    return { from, to, last: order(id, to, 2) };
  });
  const { from, to } = stories[0]!;
  const partition = shop.cluster.partitionOf(to);
  await shop.node.admin.splitPartition({ partition, atHash: customerHash('', to) });
  await shop.cluster.until(() => shop.cluster.partitionOf(to) !== partition, 'the partition is split');
  await shop.rest();
  expect(await sumsOf(from, to)).toEqual([NOTHING, WHOLE]);
});

it("answers an appended opt-out while a linked customer's partition is down", async () => {
  const [customerId, otherId] = [newId('up'), newId('down')];
  for (const id of [customerId, otherId]) await shop.send(order(String(++serial), id, 1));
  await shop.node.store.link({ customerId, otherId, evidence: '' }, shop.context);
  await shop.takeDown(down);
  const event = { ...anEvent('consent-withdrawn', { purpose: 'news' }), occurredAtMs: 1000 };
  const { context } = shop;
  await shop.node.store.append(anAppend(customerId, [event]), context);
  expect(shop.cluster.clock.monotonicMs()).toBeLessThan(context.deadlineMs);
});
