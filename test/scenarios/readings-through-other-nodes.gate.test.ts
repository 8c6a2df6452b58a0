// Readings through a node that does not own the customer, and that may have another model.
import { expect, it, vi } from 'vitest';
import { defineAggregate, type Model, z } from '../../src/core/model/index.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { customer } from '../../src/core/shop/customer.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { orderOnDay } from '../support/people.js';
import { anAppend, anEvent, anOrder, aRead } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import type { StoryNode } from './support/story-node.js';

async function start(owners: Model, others: Model = owners) {
  const cluster = new Cluster({ model: owners });
  const nodes = ['a', 'b', 'c'].map((id) => cluster.add(id, { model: owners }));
  for (const node of nodes) await cluster.run(node.start());
  await cluster.settle();
  const [owner, other] = (await cluster.placement()) as [StoryNode, StoryNode];
  if (others !== owners) {
    await cluster.run(other.stop());
    Reflect.get(other, 'options').model = others;
    await cluster.run(other.start());
    await cluster.settle();
  }
  return { cluster, owner, other };
}

/** One client appends to one stream, each time after the last answer. */
function keepWriting(write: () => unknown) {
  let isOn = true;
  const done = (async () => {
    while (isOn) await write();
  })();
  return () => {
    isOn = false;
    return done;
  };
}

const outcome = (call: unknown) =>
  Promise.resolve(call).then(
    () => 'ok',
    (error) => `${error.code}: ${error.message}`,
  );

it.each([1, 3])(
  'a later page of orders from another node has all orders from before the first, after %i × 700 events',
  async (parts) => {
    const { cluster, owner, other } = await start(builtInModel);
    const tags = anAppend('ana', Array(700).fill(anEvent('tagged', { tag: 'a' })));
    for (let count = 0; count < parts; count++)
      await cluster.run(owner.node.store.append({ ...tags, appendId: NO_BYTES }, anyCall));
    const place = (day: number) =>
      cluster.run(owner.node.store.append(anAppend('ana', [orderOnDay(day, `o${day}`, 100)]), anyCall));
    const page = ({ node }: StoryNode, pageToken = '') =>
      cluster.run(node.store.listOrders({ who: 'ana', limit: 2, pageToken }, anyCall));
    await place(1);
    await page(other);
    for (const day of [2, 3, 4]) await place(day);
    const first = await page(owner);
    const second = await page(other, first.nextPageToken);
    expect([
      [...first.orders, ...second.orders].map(({ id }) => id),
      second.netSales[0]!.amountMinor,
    ]).toEqual([['o4', 'o3', 'o2', 'o1'], 400]);
  },
);

const NEWER = builtInModel.withAggregates([
  customer.extend({
    stateVersion: 1,
    initial: { level: 0 },
    events: { 'shop.promoted': { schema: z.strictObject({}), fold: () => ({ level: 1 }) } },
  }),
]);

it('a node with an older model takes a withdrawal of consent, if the owner has the newer one', async () => {
  const { cluster, owner, other } = await start(NEWER, builtInModel);
  const events = [
    anEvent('registered', { email: 'ana@example.com' }),
    anEvent('consent-given', { purpose: 'news' }),
    anEvent('shop.promoted', {}),
  ];
  await cluster.run(owner.node.store.append(anAppend('ana', events), anyCall));
  await cluster.run(owner.node.store.append(anAppend('ben', [anOrder('b')]), anyCall));
  await cluster.pass(3000);
  const { store } = other.node;
  const send = (report: object) => cluster.run(outcome(store.report({ report }, anyCall)));
  const asOf = new Date(other.clock.nowMs()).toISOString();
  const base = { source: 'crm', customerId: 'ana', asOf };
  expect({
    withdrawal: await send({ ...base, profile: { consents: { news: false } } }),
    link: await cluster.run(
      outcome(store.link({ customerId: 'ana', otherId: 'ben', evidence: '' }, anyCall)),
    ),
  }).toEqual({ withdrawal: 'ok', link: 'ok' });
});

it('person with its parts is answered through a stand-in, but not from two moments', async () => {
  const { cluster, owner, other } = await start(NEWER, builtInModel);
  const append = (...events: Parameters<typeof anAppend>[1]) =>
    owner.node.store.append(anAppend('ana', events), anyCall);
  await cluster.run(append(anOrder('a'), anEvent('shop.promoted', {})));
  const request = {
    person: { who: 'ana', aggregateType: 'customer' },
    aggregateTypes: [],
    withSegments: false,
  };
  const ask = () => cluster.run(outcome(other.node.store.getPersonOverview(request as never, anyCall)));
  const report = () => cluster.run(outcome(other.node.store.getAccessReport({ customerId: 'ana' }, anyCall)));
  expect([await ask(), await report()]).toEqual(['ok', 'ok']);
  const stop = keepWriting(() => append(anEvent('tagged', { tag: 'a' })));
  const busy = [await ask(), await report()];
  await cluster.run(stop());
  expect(busy).toEqual(Array(2).fill('UNAVAILABLE: other calls keep changing the person; try again'));
});

it.each(['removal', 'redaction'])('a history that is being sent has no data after its %s', async (how) => {
  const node = await openTestNode({ model: builtInModel, settings: { partitions: 1 } });
  const { store } = node;
  await store.append(anAppend('ben', [anEvent('tagged', { tag: 'secret' })]), anyCall);
  const old = Array.from({ length: 500 }, () => ({ ...anEvent('tagged', { tag: 'a' }), occurredAtMs: 1e9 }));
  for (let count = 0; count < 6; count++) await store.append(anAppend('ana', old), anyCall);
  await store.link({ customerId: 'ana', otherId: 'ben', evidence: '' }, anyCall);
  const batches = node.features.people.readPerson(aRead('ana'), anyCall)[Symbol.asyncIterator]();
  await batches.next();
  const tag = { customerId: 'ben', aggregateType: 'customer', revision: 0, path: ['tag'] };
  if (how === 'removal') await store.remove({ customerId: 'ben' }, anyCall);
  else await store.redact({ ...tag, replacement: utf8Bytes('"x"') }, anyCall);
  const later: string[] = [];
  const readOn = async () => {
    for (let next = await batches.next(); !next.done; next = await batches.next())
      later.push(...next.value.events.map(({ data }) => utf8Text(data)));
  };
  const end = await outcome(readOn());
  await node.close();
  expect(end).toMatch(how === 'removal' ? /^CUSTOMER_REMOVED/ : 'ok');
  expect(later.filter((text) => text.includes('secret'))).toEqual([]);
});

it('the state of a busy customer is not folded again from far back', async () => {
  const fold = vi.fn(({ count }: { count: number }) => ({ count: count + 1 }));
  const counter = defineAggregate({
    type: 'counter',
    stateVersion: 1,
    initial: { count: 0 },
    events: { hit: { schema: z.strictObject({}), fold } },
  });
  const { cluster, owner, other } = await start(builtInModel.withAggregates([counter]));
  const hit = (count: number) =>
    owner.node.store.append(
      anAppend('ana', Array(count).fill(anEvent('hit', {})), { aggregateType: 'counter' }),
      anyCall,
    );
  const ask = () =>
    cluster.run(other.node.store.getPerson({ who: 'ana', aggregateType: 'counter' }, anyCall));
  for (let count = 0; count < 20; count++) await cluster.run(hit(500));
  await ask();
  const lookUp = {
    customerId: 'ana',
    aggregateType: 'counter',
    consistency: 'linearizable',
    sessionToken: '',
  } as const;
  // A handler that appends and looks up. No lookup folds enough to store a state.
  for (let count = 0; count < 200; count++) {
    await cluster.run(hit(5));
    await cluster.run(owner.node.store.get(lookUp, anyCall));
  }
  // Such a handler runs between any two reads of the call.
  const { readCustomer } = other.node;
  const delayed: typeof readCustomer = async (wanted, context) => {
    await hit(1);
    await owner.node.store.get(lookUp, anyCall);
    return await readCustomer(wanted, context);
  };
  Object.assign(other.node, { readCustomer: delayed });
  const counts: number[] = [];
  for (let count = 0; count < 20; count++) {
    fold.mockClear();
    await ask();
    counts.push(fold.mock.calls.length);
  }
  expect(counts.filter((count) => count > 100)).toEqual([]);
});

it('a node with an older model identifies, lists orders and removes a person', async () => {
  const { cluster, owner, other } = await start(NEWER, builtInModel);
  const email = 'ana@example.com';
  const events = [anEvent('registered', { email }), anOrder('a'), anEvent('shop.promoted', {})];
  await cluster.run(owner.node.store.append(anAppend(email, events), anyCall));
  await cluster.run(owner.node.store.append(anAppend('ben', events), anyCall));
  await cluster.pass(3000);
  const { store } = other.node;
  const run = (call: unknown) => cluster.run(outcome(call));
  const identifiers = [{ kind: 'email', value: email }];
  const order = {
    id: 'n1',
    placedAt: new Date(other.clock.nowMs()).toISOString(),
    totalMinor: 5,
    currency: 'USD',
  };
  const results = {
    identify: await run(store.identify({ customerId: 'ben', identifiers }, anyCall)),
    orders: await run(store.listOrders({ who: 'ben', limit: 5, pageToken: '' }, anyCall)),
    sale: await run(
      store.report(
        { report: { source: 'shop', customerId: 'ben', email, asOf: order.placedAt, order } },
        anyCall,
      ),
    ),
    removal: await run(
      store.removePerson(
        { customerId: 'ben', expectedCustomerIds: [email, 'ben'], expectedIdentifiers: 1 },
        anyCall,
      ),
    ),
  };
  expect(results).toEqual({ identify: 'ok', orders: 'ok', sale: 'ok', removal: 'ok' });
});

it('the access report of an active visitor is made although no model has one of its aggregates', async () => {
  const gone = defineAggregate({
    type: 'gone',
    stateVersion: 1,
    initial: {},
    events: { hit: { schema: z.strictObject({}), fold: () => ({}) } },
  });
  const { cluster, owner, other } = await start(builtInModel.withAggregates([gone]));
  const append = (aggregateType: string, type: string) =>
    owner.node.store.append(anAppend('ana', [anEvent(type, {})], { aggregateType }), anyCall);
  await cluster.run(append('gone', 'hit'));
  for (const node of cluster.nodes) {
    await cluster.run(node.stop());
    Reflect.get(node, 'options').model = builtInModel;
    await cluster.run(node.start());
    await cluster.settle();
  }
  const report = () => cluster.run(outcome(other.node.store.getAccessReport({ customerId: 'ana' }, anyCall)));
  await cluster.run(append('activity', 'page'));
  const quiet = await report();
  const stop = keepWriting(() => append('activity', 'page'));
  const busy = await report();
  await cluster.run(stop());
  expect([quiet, busy]).toEqual(['ok', 'ok']);
});
