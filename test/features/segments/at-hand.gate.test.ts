/** A person whose streams are folded in memory must get the answers that a reading gives. */
import { expect, it, onTestFinished } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { createModel, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import type { Model } from '../../../src/core/model/model.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { aGet, anAppend, anEvent, anOrder, eventsOf } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';

const ADDRESS = 'jo@example.com';
const BY_ID = { sort: 'id', descending: false, recount: true, partial: false, limit: 10 } as const;
const agrees = anEvent('consent-given', { purpose: 'news' });

async function openShop(
  model: Model,
  store = new MemoryStore(),
  clock = movableClock(),
  acceptChange: string[] = [],
) {
  const node = await openTestNode({ model, clock, store, settings: { partitions: 1, acceptChange } });
  onTestFinished(() => node.close());
  await node.start({ client: 'node:1', control: 'node:2' });
  const calls = () => node.store;
  return { node, clock, ...peopleOf(calls), ...segmentsOf(calls), ...listsOf(calls, () => clock) };
}

it('a linked person is closed only if both known customers are', async () => {
  const { append, link, built, members } = await openShop(builtInModel);
  for (const id of ['ana', 'ben', 'cem', 'dee']) await append(id, anOrder(id));
  for (const id of ['ana', 'ben', 'cem']) await append(id, anEvent('closed', {}));
  await Promise.all([link('ana', 'ben'), link('cem', 'dee')]);
  expect((await built('closed', { state: 'closed', exists: true })).count).toBe(1);
  expect(await members('closed')).toEqual(['ana+ben']);
});

it("an event without a time does not replace a linked customer's later value", async () => {
  const { clock, append, link, built, members, of } = await openShop(builtInModel);
  const inMinutes = (minutes: number) => ({ occurredAtMs: clock.nowMs() + minutes * 60_000 });
  await append('ben', { ...anEvent('name-changed', { name: 'Ben' }), ...inMinutes(1) });
  await append('ana', { ...anEvent('tagged', { tag: 'early' }), ...inMinutes(2) });
  await append('ana', anEvent('name-changed', { name: 'Ana' }));
  await link('ana', 'ben');
  await built('ben', { state: 'profile.name', eq: 'Ben' });
  expect([await members('ben'), await of('ana')]).toEqual([['ana+ben'], ['ben']]);
});

it('nobody enters on the events of two customers that were never current together', async () => {
  const { node, append, link, built, settled, changes } = await openShop(builtInModel);
  await append('ana', agrees);
  await append('guest', anOrder('1'));
  await link('ana', 'guest');
  await built('both', { all: [{ consent: 'news' }, { state: 'tags', contains: 'vip' }] });

  // After Ana's events are read, she withdraws. Then the guest is tagged, and its events are read.
  const { readCustomer } = node;
  let changing: Promise<unknown> | undefined;
  const delayed: typeof readCustomer = (wanted, context) => {
    const wantsEvents = wanted.streams.some(({ eventsFrom }) => eventsFrom !== undefined);
    if (changing !== undefined || wanted.customerId !== 'guest' || !wantsEvents)
      return readCustomer(wanted, context);
    changing = Promise.resolve()
      .then(() => append('ana', anEvent('consent-withdrawn', { purpose: 'news' })))
      .then(() => append('guest', anEvent('tagged', { tag: 'vip' })));
    return changing.then(() => readCustomer(wanted, context));
  };
  await settled('both');
  Object.assign(node, { readCustomer: delayed });
  await append('ana', anOrder('2'));
  await settled('both');
  expect(changing).toBeDefined();
  await settled('both');
  expect([await changes('ana'), await changes('guest')]).toEqual([[], []]);
});

it('a withdrawal behind a presumed link counts if the link is stored during an export', async () => {
  const { node, append, identify, built, settled, members } = await openShop(builtInModel);
  await identify({ customerId: 'u-1', email: ADDRESS });
  await append(ADDRESS, anEvent('registered', { name: 'Jo', email: ADDRESS }), agrees);
  await built('news', { consent: 'news' });
  await append('u-1', anEvent('consent-withdrawn', { purpose: 'news' }));
  await settled('news');
  expect(await members('news')).toEqual([]);

  // The link is stored just before the export first asks about its other end.
  let linking: Promise<unknown> | undefined;
  for (const [calls, name] of [
    [node.ownCalls, 'get'],
    [node, 'readCustomer'],
  ] as const) {
    const call = Reflect.get(calls, name) as (...all: unknown[]) => unknown;
    const delayed = (request: { customerId: string }, context: typeof anyCall) => {
      if (linking !== undefined || request.customerId !== 'u-1') return call(request, context);
      linking = Promise.resolve().then(() => identify({ customerId: 'u-1', email: ADDRESS }));
      return linking.then(() => call(request, context));
    };
    Object.assign(calls, { [name]: delayed });
  }
  const page = await node.store.listSegmentMembers({ name: 'news', limit: 10, pageToken: '' }, anyCall);
  expect(await linking).toMatchObject({ linked: [ADDRESS] });
  expect(page.members.map(({ email }) => email)).toEqual([]);
});

/** `u-1` claims an address that is the id of a customer with an event that the model does not know. */
async function openShopWithFailingCounterpart() {
  const events = { 'shop.stamped': { schema: z.strictObject({}), fold: () => ({ isStamped: true }) } };
  const extended = customer.extend({ stateVersion: 1, initial: { isStamped: false }, events });
  const store = new MemoryStore();
  const before = await openShop(createModel([extended]), store);
  await before.identify({ customerId: 'u-1', email: ADDRESS });
  await before.append('u-1', agrees);
  await before.append(ADDRESS, anEvent('shop.stamped', {}));
  await before.append('ben', agrees);
  await before.node.close();
  return await openShop(createModel([customer]), store);
}

it('an unknown event behind a presumed link fails no export', async () => {
  const { built, members } = await openShopWithFailingCounterpart();
  await built('news', { consent: 'news' });
  expect(await members('news')).toEqual(['ben']);
});

it('an unknown event behind a presumed link fails no list of persons', async () => {
  const { node } = await openShopWithFailingCounterpart();
  const list = { sort: 'net-sales', descending: true, recount: false, partial: false, limit: 10 } as const;
  expect((await node.store.listPersons(list, anyCall)).count).toBe(3);
});

it('an event that a condition skips cannot fail it, and `segmentsOf` follows the list', async () => {
  const earlier = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: {},
    events: {
      'order-placed': { schema: z.strictObject({ cents: z.number() }), fold: (state) => state },
      tagged: { schema: z.strictObject({ tag: z.string() }), fold: (state) => state },
    },
  });
  const store = new MemoryStore();
  const before = await openShop(createModel([earlier]), store);
  await before.append('ana', anEvent('order-placed', { cents: 1 }), anEvent('tagged', { tag: 'vip' }));
  await before.node.close();
  const { node, built, members } = await openShop(builtInModel, store, undefined, ['customer']);
  await expect(node.store.get(aGet('ana'), anyCall)).rejects.toMatchObject({ code: 'FOLD_FAILED' });
  const { count } = await built('vip', { state: 'tags', contains: 'vip' });
  const { names, staleSegments } = await node.store.getPersonSegments({ customerId: 'ana' }, anyCall);
  expect({ names, staleSegments }).toEqual({ names: [], staleSegments: ['vip'] });
  expect({ count, listed: await members('vip') }).toEqual({ count: 1, listed: ['ana'] });
});

type Shop = Awaited<ReturnType<typeof openShop>>;

/** Expects a segment's count, export and list of persons to have these members, and `segmentsOf` to agree. */
async function expectMembers(
  shop: Shop,
  name: string,
  personIds: readonly string[],
  expected: readonly string[],
) {
  const { count } = await shop.settled(name);
  const onDemand: string[] = [];
  for (const id of personIds)
    if ((await shop.of(id)).includes(name)) onDemand.push((await shop.person(id)).ids.join('+'));
  const { persons } = await shop.node.store.listPersons({ ...BY_ID, segment: name }, anyCall);
  const listed = persons.map(({ customerIds }) => customerIds.toSorted().join('+'));
  expect({ count, exported: await shop.members(name), listed, onDemand }, name).toEqual({
    count: expected.length,
    exported: expected,
    listed: expected,
    onDemand: expected,
  });
}

it.each(['customer', 'activity'])(
  'a truncated `%s` stream counts with its whole state',
  async (aggregate) => {
    const counter = (type: string) =>
      defineAggregate({
        type,
        stateVersion: 1,
        initial: { visits: 0 },
        retain: { maxCount: 2 },
        events: { visited: { schema: z.strictObject({}), fold: ({ visits }) => ({ visits: visits + 1 }) } },
      });
    const shop = await openShop(createModel([counter('customer'), counter('activity')]));
    const { store } = shop.node;
    const stream = { aggregateType: aggregate };
    const visit = (id: string, count: number) =>
      store.append(anAppend(id, new Array(count).fill(anEvent('visited', {})), stream), anyCall);
    for (const [id, count] of Object.entries({ ana: 15, ben: 16, cem: 3, dee: 15, eva: 3 }))
      await visit(id, count);
    await shop.link('cem', 'dee');
    // The streams become too long together, so one round truncates them all. Each keeps its last append.
    const longIds = ['ana', 'ben', 'dee'];
    await Promise.all(longIds.map((id) => visit(id, 17)));
    for (const id of longIds) await waitUntil(async () => (await eventsOf(store, id, stream)).length === 17);

    const ids = ['ana', 'ben', 'cem', 'eva'];
    await shop.define('loyal', { state: 'visits', aggregate, gt: 32 });
    await expectMembers(shop, 'loyal', ids, ['ben']);
    for (const id of ['ana', 'dee']) await visit(id, 1);
    await expectMembers(shop, 'loyal', ids, ['ana', 'ben', 'cem+dee']);
    expect((await store.listPersons(BY_ID, anyCall)).count).toBe(ids.length);
  },
);

it('a person whose fold throws, alone or only when merged, is no member but stays in the list', async () => {
  const fragile = customer.extend({
    stateVersion: 1,
    initial: { isTagged: false },
    events: {
      tagged: {
        fold({ tags }) {
          if (tags.includes('oil') && tags.includes('fire')) throw new Error('too hot');
          return { isTagged: true };
        },
      },
    },
  });
  const store = new MemoryStore();
  const before = await openShop(createModel([customer]), store);
  const tagsById = { ana: ['oil'], ben: ['oil', 'fire'], cem: ['oil'], dee: ['fire'], eva: ['oil'], fay: [] };
  for (const [id, tags] of Object.entries(tagsById))
    await before.append(id, anOrder(id), ...tags.map((tag) => anEvent('tagged', { tag })));
  await Promise.all([before.link('cem', 'dee'), before.link('eva', 'fay')]);
  await before.node.close();

  const shop = await openShop(createModel([fragile]), store);
  const ids = ['ana', 'ben', 'cem', 'eva'];
  await shop.define('tagged', { state: 'isTagged', eq: true });
  await expectMembers(shop, 'tagged', ids, ['ana', 'eva+fay']);
  expect((await shop.get('tagged')).problem).not.toBe('');
  const { persons } = await shop.node.store.listPersons(BY_ID, anyCall);
  expect(persons.map(({ id, orders, unreadable }) => [id, unreadable ? 'unreadable' : orders])).toEqual([
    ['ana', 1],
    ['ben', 'unreadable'],
    ['cem', 'unreadable'],
    ['dee', 'unreadable'],
    ['eva', 2],
  ]);

  // A member whose fold begins to throw is stale, and is not exported.
  await shop.append('fay', anEvent('tagged', { tag: 'fire' }));
  await shop.settled('tagged');
  expect(await shop.node.store.getPersonSegments({ customerId: 'fay' }, anyCall)).toMatchObject({
    names: [],
    staleSegments: ['tagged'],
  });
  expect([await shop.members('tagged'), await shop.changes('eva')]).toEqual([
    ['ana'],
    ['backfill-entered tagged: definition'],
  ]);
});

it('conditions see an old event in its newest shape', async () => {
  const initial = { stars: 0 };
  const first = { schema: z.strictObject({ percent: z.number() }), fold: () => initial };
  const store = new MemoryStore();
  const before = await openShop(
    createModel([customer.extend({ stateVersion: 1, initial, events: { 'shop.rated': first } })]),
    store,
  );
  for (const [id, percent] of Object.entries({ ana: 100, ben: 20, dee: 100 }))
    await before.append(id, anEvent('shop.rated', { percent }));
  await before.append('cem', agrees);
  await before.link('cem', 'dee');
  await before.node.close();

  const upcasting = customer.extend({
    stateVersion: 2,
    initial,
    events: {
      'shop.rated': {
        version: 2,
        schema: z.strictObject({ stars: z.number() }),
        upcast: { 1: ({ percent }: { percent: number }) => ({ stars: percent / 20 }) },
        fold: (_, { data }) => ({ stars: data.stars }),
      },
    },
  });
  const shop = await openShop(createModel([upcasting]), store);
  const conditions: Record<string, Condition> = {
    state: { state: 'stars', eq: 5 },
    did: { did: 'shop.rated', where: { stars: 5 } },
  };
  const ids = ['ana', 'ben', 'cem'];
  for (const [name, condition] of Object.entries(conditions)) await shop.define(name, condition);
  for (const name of Object.keys(conditions)) await expectMembers(shop, name, ids, ['ana', 'cem+dee']);
  await shop.append('ben', anEvent('shop.rated', { stars: 5 }));
  await shop.append('cem', anOrder('1'));
  for (const name of Object.keys(conditions)) await expectMembers(shop, name, ids, ['ana', 'ben', 'cem+dee']);
});

it("the search for a change's cause takes linear work in the person's devices", async () => {
  const deviceCount = 50;
  const { append, identify, built, settled, changes } = await openShop(builtInModel);
  await append('ana', anOrder('1'));
  for (let at = 0; at < deviceCount; at++) {
    await identify({ anonymous: `phone-${at}` });
    await identify({ customerId: 'ana', anonymous: `phone-${at}` });
  }
  await built('twice', { state: 'orders.placed', gte: 2 });

  // Each search encodes its key, also if its result is known.
  const encoded = countCalls('stringify');
  await append('ana', anOrder('2'));
  await settled('twice');
  expect(await changes('ana')).toEqual(['entered twice']);
  expect(encoded.count).toBeLessThan(50 * deviceCount);
});

it('segments that change together share the facts of an earlier time', async () => {
  const [segmentCount, orderCount] = [20, 60];
  const { node, append, define, settled, changes } = await openShop(builtInModel);
  await append('ana', ...Array.from({ length: orderCount }, (_, at) => anOrder(`${at}`)));
  for (let at = 0; at < segmentCount; at++)
    await define(`s${at}`, { netSales: 'USD', gt: 100 * orderCount + at });
  await settled(`s${segmentCount - 1}`);

  const parsed = countCalls('parse');
  await node.store.append(anAppend('ana', [anOrder('last')], { isImported: true }), anyCall);
  await settled('s0');
  const parsedCount = parsed.count;
  expect(await changes('ana')).toHaveLength(segmentCount);
  expect(parsedCount).toBeLessThan(segmentCount * orderCount);
});

it('other work runs between the conditions of one person, in a build and after an append', async () => {
  const [conditionCount, orderCount] = [40, 60];
  const clock = { ...movableClock(), scheduler: countingScheduler(1) };
  const { append, built, settled, changes } = await openShop(builtInModel, new MemoryStore(), clock);
  await append('ana', ...Array.from({ length: orderCount }, (_, at) => anOrder(`${at}`)));
  const any = Array.from({ length: conditionCount }, (_, at) => ({
    did: 'order-placed',
    where: { orderId: `late-${at}` },
  }));

  // Each condition parses every order.
  const parsed = countCalls('parse');
  async function mostParsedInOneTurn(work: Promise<unknown>): Promise<number> {
    let [most, isDone] = [0, false];
    const done = work.finally(() => {
      isDone = true;
    });
    while (!isDone) {
      parsed.count = 0;
      await new Promise(setImmediate);
      most = Math.max(most, parsed.count);
    }
    await done;
    return most;
  }
  const parsedMax = (conditionCount * orderCount) / 3;
  expect.soft(await mostParsedInOneTurn(built('late', { any }))).toBeLessThan(parsedMax);
  const appended = append('ana', anOrder(`late-${conditionCount - 1}`)).then(() => settled('late'));
  expect.soft(await mostParsedInOneTurn(appended)).toBeLessThan(parsedMax);
  expect(await changes('ana')).toEqual(['entered late']);
});

function countCalls(name: 'parse' | 'stringify') {
  const call = JSON[name];
  const counter = { count: 0 };
  const counting = (...all: unknown[]) => {
    counter.count++;
    return Reflect.apply(call, JSON, all);
  };
  Object.assign(JSON, { [name]: counting });
  onTestFinished(() => void Object.assign(JSON, { [name]: call }));
  return counter;
}
