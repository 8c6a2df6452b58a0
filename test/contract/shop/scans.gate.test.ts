/** A segment's build and the list of persons come from a scan, and agree with the calls about one person. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LATEST_EVENTS_MAX } from '../../../src/core/customer-reading.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { comparePlaces, figuresOf, placeOf } from '../../../src/features/directory/sort-order.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import { patiently, waitUntil } from '../../support/wait-until.js';
import { openShopNode } from '../engine.js';

const clock = movableClock();
let node: ShopNode;
beforeEach(async () => {
  node = await openShopNode({ clock, model: builtInModel, settings: { partitions: 1 } });
  await node.start({ client: 'node:1', control: 'node:2' });
});
afterEach(() => node.close());

const store = () => node.store;
const { append, link, identify, person } = peopleOf(store);
const { define, members, why, changes } = segmentsOf(store);
const { settled, built } = listsOf(store, () => clock);
const BIG: Condition = { state: 'spend.USD.placedMinor', gte: 1000 };
const ORDER = { sort: 'net-sales', descending: true, currency: 'USD' } as const;
const list = (limit = 100) =>
  patiently(async () => node.store.listPersons({ ...ORDER, recount: false, partial: false, limit }, anyCall));

/** They fill more than a page. */
async function addBuyers(): Promise<string[]> {
  const ids = Array.from({ length: 300 }, (_, at) => `buyer-${at}`);
  await Promise.all(ids.map((id, at) => append(id, anOrder(id, 10 * at))));
  return ids;
}

/** Holds the appends to `$segments` after the first `passedCount`. */
function holdMemberships(passedCount = 0) {
  const { append } = node.ownCalls;
  let [count, release] = [0, () => {}];
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const held: typeof append = async (request, context) => {
    if (request.aggregateType === '$segments' && ++count > passedCount) await released;
    return await append(request, context);
  };
  Object.assign(node.ownCalls, { append: held });
  return { release, caught: () => waitUntil(() => count > passedCount, 'an append') };
}

it('looks up and reads no customer without links', async () => {
  await addBuyers();
  await identify({ customerId: 'buyer-200', phone: '+4915112345678' });
  const asked: string[] = [];
  for (const [calls, name] of [
    [node.ownCalls, 'get'],
    [node.ownCalls, 'read'],
    [node, 'readCustomer'],
  ] as const) {
    const call = Reflect.get(calls, name) as (...all: unknown[]) => unknown;
    const counting = (request: { customerId: string }, context: unknown) => {
      if (request.customerId.startsWith('buyer')) asked.push(request.customerId);
      return call(request, context);
    };
    Object.assign(calls, { [name]: counting });
  }
  expect((await built('big', { all: [BIG, { did: 'order-placed', within: '9d' }] })).count).toBe(200);
  expect((await built('untagged', { not: { did: 'tagged' } })).count).toBe(300);
  await settled('big');
  expect(asked.length).toBe(0);
  expect(await list(1)).toMatchObject({ count: 300, persons: [{ id: 'buyer-299' }] });
  // The one row is read again as the caller.
  expect(new Set(asked)).toEqual(new Set(['buyer-299']));
});

it('agrees with the calls about one person, whatever the customer has been through', async () => {
  const ids = ['plain', 'long', 'ana', 'guest', 'back', 'refunded', 'claimant', 'eva@shop.de', 'visitor'];
  await identify({ customerId: 'claimant', email: 'eva@shop.de' });
  for (const [at, id] of ['gone', ...ids.slice(0, -1)].entries()) await append(id, anOrder(id, 600 + at));
  await Promise.all(Array.from({ length: 600 }, (_, at) => append('long', anOrder(`long-${at}`, 1))));
  // Together they exceed the bytes of a page.
  const metadata = utf8Bytes(JSON.stringify({ note: 'x'.repeat(8000) }));
  for (let at = 0; at < 22; at++) {
    ids.push(`large-${at}`);
    await append(
      `large-${at}`,
      ...Array.from({ length: 4 + at }, (_, n) => ({ ...anOrder(`${at}-${n}`), metadata })),
    );
  }
  await link('ana', 'guest');
  for (const customerId of ['gone', 'back']) await node.store.remove({ customerId }, anyCall);
  await append('back', anOrder('again', 500));
  await append(
    'refunded',
    anEvent('payment-refunded', { orderId: 'refunded', amount: { amountMinor: 50, currency: 'USD' } }),
  );
  await node.store.append(anAppend('visitor', [anEvent('page', {})], { aggregateType: 'activity' }), anyCall);

  const conditions: Condition[] = [
    BIG,
    { not: BIG },
    { did: 'order-placed', gte: 2 },
    { did: 'page', aggregate: 'activity' },
  ];
  for (const [at, condition] of conditions.entries()) {
    await built(`s${at}`, condition);
    const expected: string[] = [];
    for (const id of ids) if ((await why(`s${at}`, id)).reason?.holds) expected.push(id);
    expect((await members(`s${at}`)).flatMap((one) => one.split('+')).sort()).toEqual(expected.sort());
  }
  const { count, persons } = await list();
  const personIds = new Set(await Promise.all(ids.map(async (id) => (await person(id)).personId)));
  expect([count, new Set(persons.map(({ id }) => id))]).toEqual([ids.length - 2, personIds]);
  const places = persons.map((row) => placeOf(figuresOf(row), ORDER));
  expect(places).toEqual(places.toSorted((one, other) => comparePlaces(one, other, ORDER)));
});

it('merges a linked person with a long stream once, if no order is in the window', async () => {
  const occurredAtMs = clock.nowMs() - 10 * 86_400_000;
  const payment = anEvent('payment-received', { amount: { amountMinor: 5, currency: 'USD' } });
  for (const id of ['ana', 'guest']) await append(id, { ...anOrder(id, 600), occurredAtMs }, payment);
  await link('ana', 'guest');
  await person('ana');
  const views = Array.from({ length: LATEST_EVENTS_MAX + 1 }, () => anEvent('page', {}));
  await node.store.append(anAppend('ana', views, { aggregateType: 'activity' }), anyCall);
  const merge = vi.spyOn(node.features.people.histories, 'counted');
  const lapsed = (within: string): Condition => ({
    all: [BIG, { did: 'page', aggregate: 'activity' }, { not: { did: 'order-placed', within } }],
  });
  expect((await built('lapsed', lapsed('9d'))).count).toBe(1);
  await settled('lapsed');
  expect([merge.mock.calls.length, await changes('ana')]).toEqual([
    0,
    ['backfill-entered lapsed: definition'],
  ]);
  expect((await built('longer', lapsed('11d'))).count).toBe(0);
  expect(merge).toHaveBeenCalled();
});

it('keeps the pages of two orders apart', async () => {
  const ids = await addBuyers();
  await list();
  const lists = [false, true].map((descending) => ({
    descending,
    ids: [] as string[],
    pageToken: undefined as string | undefined,
  }));
  for (const at of [0, 1, 0, 0, 1, 1, 0, 0, 1, 1]) {
    const { descending, pageToken } = lists[at]!;
    const request = { ...ORDER, descending, pageToken, recount: false, partial: false, limit: 70 };
    const { persons, nextPageToken } = await node.store.listPersons(request, anyCall);
    lists[at] = {
      descending,
      ids: [...lists[at]!.ids, ...persons.map(({ id }) => id)],
      pageToken: nextPageToken,
    };
  }
  expect(lists).toEqual([
    { descending: false, ids },
    { descending: true, ids: ids.toReversed() },
  ]);
});

const NAME = { customerId: 'ana', aggregateType: 'customer', revision: 0, path: ['name'] };
it.each([
  ['an event', () => append('ana', anEvent('tagged', { tag: 'bad' }))],
  ['a removal', () => node.store.remove({ customerId: 'ana' }, anyCall)],
  ['a redaction', () => node.store.redact({ ...NAME, replacement: utf8Bytes('"X"') }, anyCall)],
])('notices %s between the scan and its append', async (_, change) => {
  await append('ana', anEvent('registered', { name: 'Ana' }));
  const appends = holdMemberships();
  await define('good', { all: [{ state: 'profile.name', eq: 'Ana' }, { not: { did: 'tagged' } }] });
  await appends.caught();
  await change();
  const changedAtMs = clock.nowMs();
  await waitUntil(async () => (await segmentsOf(store).get('good')).asOfMs > changedAtMs, 'the feed');
  appends.release();
  await settled('good');
  expect((await settled('good')).count).toBe(0);
});

it('keeps the progress of a build when another segment is defined', async () => {
  const ids = await addBuyers();
  const { get } = segmentsOf(store);
  const appends = holdMemberships(280);
  await define('all', { did: 'order-placed' });
  await appends.caught();
  const { builtPercent } = await get('all');
  expect(builtPercent).toBeGreaterThan(50);
  await define('big', BIG);
  expect([await get('all'), await get('big')]).toMatchObject([{ builtPercent }, { builtPercent: 0 }]);
  appends.release();
  expect([await settled('all'), await settled('big')]).toMatchObject([{ count: 300 }, { count: 200 }]);
  expect(new Set((await Promise.all(ids.map(changes))).flat())).toEqual(
    new Set(['backfill-entered all: definition', 'backfill-entered big: definition']),
  );
});
