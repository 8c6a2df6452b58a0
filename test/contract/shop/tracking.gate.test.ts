import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { defineAggregate, filter } from '../../../src/core/model/index.js';
import { createModel, type Model } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { customer } from '../../../src/core/shop/customer.js';
import type { Fields } from '../../../src/features/tracking/message.js';
import type { Tracker, TrackerParts } from '../../../src/features/tracking/tracker.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { collect } from '../../support/collect.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, aWrite } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { waitUntil } from '../../support/wait-until.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const SERVER = newWriteKey(false, randomBytes);
const BROWSER = newWriteKey(true, randomBytes);
const HOUR_MS = 3_600_000;
const READ = { direction: 'forwards', limit: 1000, consistency: 'linearizable', sessionToken: '' } as const;

let database: Database;
let node: ShopNode;
let metrics: PrometheusMetrics;
let tracker: Tracker;

async function open(
  model: Model = createModel([customer, activity]),
  acceptChange: string[] = [],
): Promise<void> {
  node = await openShopNode({ database, model, settings: { acceptChange } });
  metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  tracker = trackerWith({});
}

function trackerWith(parts: Partial<TrackerParts>): Tracker {
  return trackerOn(node, { metrics, ...parts });
}

async function reopen(model?: Model, acceptChange: string[] = []): Promise<void> {
  await node.close();
  await open(model, acceptChange);
}

beforeEach(async () => {
  database = newDatabase();
  await open();
  await node.store.createWriteKey({ name: 'shop', isBrowser: false, key: SERVER, rate: 0 }, anyCall);
  await node.store.createWriteKey({ name: 'site', isBrowser: true, key: BROWSER, rate: 0 }, anyCall);
});
afterEach(() => node.close());

/** Returns the reasons of the rejections, by index. */
async function send(batch: unknown[], key = SERVER, envelope: Fields = {}) {
  const rejections = await tracker.track((await node.features.writeKeys.find(key))!, undefined, {
    batch,
    ...envelope,
  });
  return Object.fromEntries([...rejections].map(([index, { reason }]) => [index, reason]));
}

async function events(customerId: string, aggregateType = 'activity') {
  const batches = await collect(node.store.read({ customerId, aggregateType, ...READ }, anyCall));
  return batches
    .flatMap((batch) => batch.events)
    .map(({ data, metadata, ...event }) => ({
      ...event,
      data: JSON.parse(utf8Text(data)),
      metadata: JSON.parse(utf8Text(metadata)),
    }));
}

const types = async (customerId: string, aggregateType?: string) =>
  (await events(customerId, aggregateType)).map(({ type }) => type);

async function person(who: string | { kind: string; value: string }, aggregateType = 'customer') {
  const found = await node.features.people.person({ who, aggregateType }, anyCall);
  return { ...found, state: found.state.length === 0 ? undefined : JSON.parse(utf8Text(found.state)) };
}

async function removePerson(customerId: string): Promise<void> {
  const { customers } = await person(customerId);
  const expectedCustomerIds = customers.map((one) => one.customerId);
  const expectedIdentifiers = customers.flatMap(({ identifiers }) => identifiers).length;
  await onceBuilt(() =>
    node.features.people.removePerson(
      { customerId, expectedCustomerIds, expectedIdentifiers, alone: true },
      anyCall,
    ),
  );
}

const iso = (agoMs = 0) => new Date(Date.now() - agoMs).toISOString();
const page = (fields: Fields) => ({ type: 'page', ...fields });
const identify = (traits: Fields, fields: Fields = {}) => ({
  type: 'identify',
  userId: 'ana',
  traits,
  ...fields,
});
const order = (action: string, properties: Fields, fields: Fields = {}) => ({
  type: 'track',
  userId: 'ana',
  event: `Order ${action}`,
  properties: { order_id: '1001', ...properties },
  ...fields,
});
const EUR_30 = { total: 30, currency: 'eur' };

describe('write keys', () => {
  it("survive a restart, and only a browser's key is stored as text", async () => {
    await reopen();
    expect(await node.store.listWriteKeys({}, anyCall)).toMatchObject([
      { name: 'shop', isBrowser: false, key: '', rate: 50_000 },
      { name: 'site', isBrowser: true, key: BROWSER, rate: 1000 },
    ]);
    expect(await node.features.writeKeys.find(SERVER)).toMatchObject({ name: 'shop' });
    const stream = { customerId: '$ringfold/write-keys', aggregateType: '$write-keys' };
    const [stored] = await collect(node.store.read({ ...stream, ...READ }, anyCall));
    expect(stored!.events.map(({ data }) => utf8Text(data)).join()).not.toContain(SERVER.slice(-20));
  });

  it('are created once by a retry, and a name or a weak key is refused', async () => {
    const create = (name: string, key: string) =>
      node.store.createWriteKey({ name, isBrowser: false, key, rate: 0 }, anyCall);
    await create('shop', SERVER);
    await expect(create('shop', newWriteKey(false, randomBytes))).rejects.toThrow(
      "the write key 'shop' exists",
    );
    await expect(create('other', 'rf_server_1234')).rejects.toThrow('32 random bytes');
    await expect(create('a b', newWriteKey(false, randomBytes))).rejects.toThrow("a write key's name");
    await Promise.all(['a', 'b', 'c'].map((name) => create(name, newWriteKey(false, randomBytes))));
    expect(await node.store.listWriteKeys({}, anyCall)).toHaveLength(5);
  });
});

describe('messages', () => {
  it('become activity in their order, with their context', async () => {
    const sent = [
      page({ name: 'Home', properties: { path: '/' }, context: { ip: '192.0.2.1' }, messageId: 'm' }),
      { type: 'track', event: 'Product Viewed', properties: { sku: 'tea' } },
      { type: 'screen', name: 'Cart' },
      { type: 'group', groupId: 7, traits: { plan: 'pro' } },
    ].map((message) => ({ ...message, userId: 'ana' }));
    expect(await send(sent, SERVER, { context: { locale: 'de' } })).toEqual({});
    const stored = await events('ana');
    expect(stored.map(({ type, data }) => [type, data])).toEqual([
      ['page', { name: 'Home', path: '/' }],
      ['Product Viewed', { sku: 'tea' }],
      ['screen', { name: 'Cart' }],
      ['group', { plan: 'pro', groupId: '7' }],
    ]);
    expect(stored[0]!.actor).toBe('write-key:shop');
    const context = { locale: 'de', ip: '192.0.2.1' };
    expect(stored[0]!.metadata).toEqual({ source: 'tracking', messageId: 'm', context });
  });

  it('are stored once, although a retry has another sentAt', async () => {
    const timestamp = iso(HOUR_MS);
    const batch = [
      page({ anonymousId: 'device' }),
      identify({ name: 'Ana' }, { anonymousId: 'device' }),
      order('Completed', EUR_30),
      order('Refunded', { total: 5 }),
    ].map((message, at) => ({ ...message, timestamp, messageId: `m${at}` }));
    await send(batch, SERVER, { sentAt: timestamp });
    await send([identify({ name: 'Ana Lima' })]);
    await Promise.all([send(batch, SERVER, { sentAt: iso() }), send(batch, SERVER, { sentAt: iso(60_000) })]);
    expect(await types('ana', 'customer')).toEqual([
      'registered',
      'order-placed',
      'payment-refunded',
      'name-changed',
    ]);
    expect((await person('ana', 'activity')).state.types).toMatchObject({
      page: { events: 1 },
      identify: { events: 2 },
    });
    expect(await metrics.text()).toContain('ringfold_tracked_messages_total{result="repeated"} 8');
  });

  it("are stored once, although a browser's retry after a login has the userId", async () => {
    const visit = page({ anonymousId: 'device', messageId: 'visit' });
    await send([visit], BROWSER);
    const later = [
      { ...visit, messageId: 'next' },
      visit,
      { ...visit, anonymousId: 'null', messageId: 'last' },
    ];
    for (const message of later) await send([{ ...message, userId: 'ana' }], BROWSER);
    expect((await events('ana')).map(({ metadata }) => metadata.messageId)).toEqual(['next', 'last']);
  });

  it('get a warning if a retry after a login is too far back to be found', async () => {
    const visit = (at: number) => page({ anonymousId: 'device', messageId: `visit-${at}` });
    await send(
      Array.from({ length: 101 }, (_, at) => visit(at)),
      BROWSER,
    );
    await send([{ ...visit(1), userId: 'ana' }], BROWSER);
    expect(await metrics.text()).not.toContain('maybe-repeated');
    await send([{ ...visit(0), userId: 'ana' }], BROWSER);
    expect(await metrics.text()).toContain('maybe-repeated');
  });

  it('that are bad are rejected by name, and the rest of their batch is stored', async () => {
    const ana = (fields: Fields) => page({ userId: 'ana', ...fields });
    const cases: [unknown, string | undefined][] = [
      [ana({}), undefined],
      [null, 'invalid-message'],
      [ana({ type: 'purchase' }), 'invalid-message'],
      [ana({ type: 'track' }), 'invalid-message'],
      [ana({ userId: { id: 1 } }), 'invalid-message'],
      [ana({ properties: { text: 'é'.repeat(16_400) } }), 'too-large'],
      [page({}), 'no-identity'],
      [page({ userId: 'undefined' }), 'no-identity'],
      [page({ userId: '$ringfold/write-keys' }), 'no-identity'],
      [ana({ timestamp: '1970-01-01T00:00:00Z' }), 'bad-time'],
      [ana({ timestamp: '1989-12-31T00:00:00Z' }), 'bad-time'],
      [ana({ timestamp: 'yesterday' }), 'bad-time'],
      [ana({ type: 'track', event: 'x'.repeat(129) }), 'refused-by-model'],
      [page({ userId: 'ana\ud83d' }), 'no-identity'],
      [order('Completed', { total: 1, order_id: '1\ud83d' }), 'invalid-message'],
      [order('Completed', { total: '12,50' }), 'invalid-message'],
      [order('Completed', { total: 1, currency: 'euro' }), 'invalid-message'],
      [order('Completed', { total: -1 }), 'refused-by-model'],
      [order('Refunded', { products: [{ name: 'Tea' }] }), 'invalid-message'],
      [ana({}), undefined],
    ];
    const reasons = await send(cases.map(([message]) => message));
    expect(cases.map((_, at) => reasons[at])).toEqual(cases.map(([, reason]) => reason));
    expect(await types('ana')).toEqual(['page', 'page']);
    const rejected = await node.store.listRejectedMessages({ name: 'shop' }, anyCall);
    expect(rejected).toHaveLength(cases.length - 2);
    expect(rejected[0]).toMatchObject({
      reason: 'invalid-message',
      excerpt: expect.stringContaining('Order Refunded'),
    });
    expect(await node.store.listRejectedMessages({ name: 'site' }, anyCall)).toEqual([]);
    expect(await metrics.text()).toContain('ringfold_tracked_messages_total{result="bad-time"} 3');
  });

  it("get their time from the node's clock if the sender's is wrong, and keep it otherwise", async () => {
    const at = (timestamp: string, fields: Fields = {}) => page({ userId: 'ana', timestamp, ...fields });
    await send([at('1970-01-01T00:00:00Z')], SERVER, { sentAt: '1970-01-01T01:00:00Z' });
    await send([at('2099-01-01T00:00:00Z', { sentAt: '2099-01-01T02:00:00Z' })]);
    await send([at(iso(-HOUR_MS))]);
    await send([at('2020-02-02T10:00:00')], SERVER, { sentAt: iso(1000) });
    await send([at('2020-02-02T10:00:00Z', { originalTimestamp: iso(HOUR_MS) })], SERVER, {
      sentAt: iso(HOUR_MS),
    });
    const times = (await events('ana')).map(({ occurredAtMs }) => occurredAtMs);
    expect(times.slice(0, 3).map((ms) => Math.round((Date.now() - ms) / HOUR_MS))).toEqual([1, 2, 0]);
    expect(times.slice(3)).toEqual([Date.UTC(2020, 1, 2, 10), Date.UTC(2020, 1, 2, 10)]);
  });

  it("keep a server's time in a late retry with the first sentAt", async () => {
    const sentAt = iso(13_000);
    await send([identify({ email: 'new@example.com' }, { timestamp: iso(10_000) })]);
    await send([identify({ email: 'old@example.com' }, { timestamp: sentAt })], SERVER, { sentAt });
    expect((await person('ana')).state.profile.email).toBe('new@example.com');
  });

  it('fail their request if the store fails, and the retry completes it', async () => {
    const batch = ['ana', 'bob'].map((userId) => page({ userId, messageId: userId }));
    const working = tracker;
    const append: TrackerParts['store']['append'] = (request, context) =>
      request.customerId === 'bob'
        ? Promise.reject(new RingfoldError('UNAVAILABLE', 'no leader'))
        : node.store.append(request, context);
    tracker = trackerWith({ store: { ...node.store, append } });
    await expect(send(batch)).rejects.toThrow('no leader');
    tracker = working;
    await send(batch);
    expect([await types('ana'), await types('bob')]).toEqual([['page'], ['page']]);
  });

  it('pass the stages, and a replaced customer rejects what it does not know', async () => {
    const own = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: null,
      events: { joined: { schema: z.object({}), fold: (state) => state } },
    });
    const noBots = filter({ name: 'no-bots', of: activity, keep: ({ type }) => type !== 'Bot Seen' });
    await reopen(createModel([own, activity], [], [noBots]), ['customer']);
    const batch = [
      identify({ name: 'Ana' }),
      order('Completed', EUR_30),
      { type: 'track', userId: 'ana', event: 'Bot Seen' },
      page({ userId: 'ana' }),
    ];
    expect(await send(batch)).toEqual({ 0: 'refused-by-model', 1: 'refused-by-model' });
    expect(await types('ana')).toEqual(['page']);
    const [last] = await node.store.listRejectedMessages({ name: 'shop' }, anyCall);
    expect(last!.detail).toContain("'customer' has no event 'order-placed'");
  });
});

describe('identities', () => {
  it('follow from ids and traits, and only changed traits become events', async () => {
    const address = { street: 'Rua 1', city: 'Porto', country: 'pt' };
    const traits = { firstName: 'Ana', lastName: 'Lima', email: 'ana@example.com', address, plan: 'pro' };
    await send([
      page({ userId: 'null', anonymousId: 'device' }),
      identify(traits, { anonymousId: 'device' }),
    ]);
    await send([identify(traits), identify({ email: 'lima@example.com', phone: 'none', firstName: 'A' })]);
    expect(await types('ana', 'customer')).toEqual(['registered', 'traits-changed', 'email-changed']);
    expect((await events('ana')).at(-1)!.data).toEqual({ phone: 'none', firstName: 'A' });
    const found = await person({ kind: 'email', value: 'ana@example.com' });
    expect(found.customers.map(({ kind }) => kind)).toEqual(['account', 'anonymous']);
    const profile = { name: 'Ana Lima', email: 'lima@example.com', address: { ...address, country: 'PT' } };
    expect(found.state.profile).toEqual({ ...profile, traits: { plan: 'pro' } });
    expect(await types(found.customers[1]!.customerId)).toEqual(['page']);
  });

  it("are linked by a server's alias, whether it names a customer or a device", async () => {
    await send([page({ userId: 'old' }), page({ anonymousId: 'device' })]);
    const alias = (previousId: string) => ({ type: 'alias', userId: 'ana', previousId });
    expect(await send([alias('old'), alias('device'), alias('ana')])).toEqual({});
    expect((await person('ana', 'activity')).state.types.page.events).toBe(2);
  });

  it('take the previousId of an alias for a device, if only values have that id', async () => {
    await node.store.write(aWrite('device', [{ name: 'cart', value: 1 }]), anyCall);
    expect(await send([{ type: 'alias', userId: 'ana', previousId: 'device' }])).toEqual({});
    expect((await person({ kind: 'anonymous', value: 'device' })).personId).toBe('ana');
  });

  it('are not linked by an alias whose previousId is a placeholder, although a customer has that id', async () => {
    await node.store.append(anAppend('guest', [anEvent('note-added', { text: 'the till' })]), anyCall);
    expect(await send([{ type: 'alias', userId: 'ana', previousId: 'guest' }])).toEqual({});
    expect((await person('ana')).customers).toHaveLength(1);
  });

  it("give a browser's key no way to change money or a profile, to claim an address or to join customers", async () => {
    await send([
      identify({ name: 'Ana', email: 'ana@example.com' }),
      page({ userId: 'bob', anonymousId: 'pc' }),
    ]);
    const before = await events('ana', 'customer');
    const batch = [
      identify({ name: 'Eve', email: 'eve@example.com', phone: '+4930123456' }),
      identify({ email: 'ana@example.com' }, { userId: null, anonymousId: 'eve' }),
      order('Completed', EUR_30, { messageId: 'order-1001' }),
      { type: 'alias', userId: 'ana', previousId: 'bob' },
      page({ userId: 'ana', anonymousId: 'pc' }),
    ];
    expect(await send(batch, BROWSER)).toEqual({});
    expect(await events('ana', 'customer')).toEqual(before);
    expect((await person({ kind: 'email', value: 'eve@example.com' })).personId).toBe('');
    expect((await person({ kind: 'anonymous', value: 'eve' })).customers).toHaveLength(1);
    expect((await person('bob')).customers.map(({ customerId }) => customerId)).not.toContain('ana');
    expect((await events('ana')).at(2)).toMatchObject({
      type: 'Order Completed',
      metadata: { browser: true },
    });
    await send([order('Completed', EUR_30, { messageId: 'order-1001' })]);
    expect(await types('ana', 'customer')).toEqual(['registered', 'order-placed']);
  });
});

describe('orders', () => {
  const spend = async () => (await person('ana')).state.spend;

  it('have exact amounts and their items, and count once by their id', async () => {
    const products = [
      { product_id: 7, name: 'Tea', price: 1.005, quantity: 2 },
      { sku: 'CUP', price: '17.98' },
    ];
    const first = order('Completed', { total: 19.99, currency: 'EUR', coupon: 'X', products });
    await Promise.all([
      send([first]),
      send([first]),
      send([order('Completed', { order_id: '#1001', total: 19.99, currency: 'EUR', coupon: 'X', products })]),
    ]);
    await send([
      order('Completed', { order_id: 2, revenue: 500, currency: 'JPY' }),
      order('Completed', { order_id: 3, products }),
    ]);
    const [placed] = await events('ana', 'customer');
    const price = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
    expect(placed!.data).toMatchObject({ itemCount: 3, total: price(1999) });
    expect(placed!.data.items).toEqual([
      { sku: '7', name: 'Tea', quantity: 2, price: price(100.5) },
      { sku: 'CUP', quantity: 1, price: price(1798) },
    ]);
    expect(placed!.metadata.properties.coupon).toBe('X');
    expect(await spend()).toMatchObject({
      EUR: { placedMinor: 1999 },
      JPY: { placedMinor: 500 },
      USD: { placedMinor: 1999 },
    });
  });

  it('are cancelled once with their stored sums, and refunded in parts and then in full', async () => {
    const products = [{ sku: 'TEA', price: 2.5, quantity: 2 }];
    await send([
      order('Completed', { ...EUR_30, products }),
      order('Refunded', { products }),
      order('Refunded', { amount: 5 }),
    ]);
    expect(await spend()).toMatchObject({ EUR: { refundedMinor: 1000 } });
    await send([
      order('Refunded', {}),
      order('Refunded', {}),
      order('Cancelled', { total: 1 }),
      order('Canceled', {}),
    ]);
    expect(await spend()).toEqual({
      EUR: { placedMinor: 3000, cancelledMinor: 3000, paidMinor: 0, refundedMinor: 3000 },
    });
    expect((await person('ana')).state.orders).toMatchObject({ cancelled: 1, itemsCancelled: 2 });
  });
});

describe("a person's messages under several customers", () => {
  const ofDevice = { userId: undefined, anonymousId: 'device' };
  const alias = { type: 'alias', userId: 'ana', previousId: 'shop-7', messageId: 'alias-1' };

  it('count equal refunds, also in the batch of their order', async () => {
    const ofUser = { anonymousId: 'device' };
    const refund = (fields: Fields) => order('Refunded', { total: 10 }, fields);
    expect(await send([refund(ofUser), order('Completed', EUR_30, ofDevice)])).toEqual({});
    await send([refund(ofDevice)]);
    expect((await person('ana')).state.spend).toMatchObject({ EUR: { refundedMinor: 2000 } });
  });

  it('do not undo an unlink, or name a removed person, by an alias', async () => {
    await send([page({ userId: 'shop-7' })]);
    await send([alias]);
    await node.features.people.unlink({ customerId: 'ana', otherId: 'shop-7', evidence: '' }, anyCall);
    expect(await send([alias])).toEqual({ 0: 'link-refused' });
    await removePerson('shop-7');
    expect(await send([alias])).toEqual({ 0: 'link-refused' });
    expect((await person('ana')).customers).toHaveLength(1);
  });

  it('keep an order whose page title ends in half an emoji', async () => {
    await send([order('Completed', EUR_30, { context: { title: 'Tea \\ud83c \ud83c' } })]);
    expect(await events('ana', 'customer')).toMatchObject([
      { metadata: { context: { title: 'Tea \\ud83c \ufffd' } } },
    ]);
  });
});

describe('a removed person', () => {
  const history = () => [
    page({ anonymousId: 'device', timestamp: iso(HOUR_MS) }),
    identify({ email: 'ana@example.com' }, { anonymousId: 'device', timestamp: iso(HOUR_MS) }),
    order('Completed', EUR_30, { timestamp: iso(HOUR_MS) }),
  ];

  it('stays removed for old and passive messages, and begins anew with an order', async () => {
    await send(history());
    await removePerson('ana');
    const removedAtMs = Date.now();
    await waitUntil(() => Date.now() > removedAtMs);
    // This is a request that has waited an hour in a queue.
    await send(history(), SERVER, { sentAt: iso(HOUR_MS) });
    await send(
      [page({ userId: 'ana' }), page({ anonymousId: 'device' }), order('Completed', EUR_30)],
      BROWSER,
    );
    expect([await types('ana'), await types('ana', 'customer')]).toEqual([[], []]);
    expect(await metrics.text()).toContain('ringfold_tracked_messages_total{result="suppressed"} 6');
    await send([
      ...history(),
      page({ userId: 'ana' }),
      order('Completed', { order_id: '2', total: 1 }, { timestamp: iso() }),
    ]);
    expect([await types('ana'), await types('ana', 'customer')]).toEqual([['page'], ['order-placed']]);
    expect((await person({ kind: 'email', value: 'ana@example.com' })).personId).toBe('');
  });

  it('stays removed for the retry of a message without a time', async () => {
    const untimed = [
      identify({ email: 'ana@example.com' }, { messageId: 'm1' }),
      order('Completed', EUR_30, { messageId: 'm2' }),
    ];
    await send(untimed);
    await removePerson('ana');
    const removedAtMs = Date.now();
    await waitUntil(() => Date.now() > removedAtMs);
    await send(untimed);
    expect((await person('ana')).customers).toEqual([]);
  });

  it('stays removed for a sender that the node remembers, as a plainly removed customer does not', async () => {
    const both = ['ana', 'bob'].map((userId) => page({ userId, anonymousId: `${userId}-device` }));
    await send(both);
    await removePerson('ana');
    await node.store.remove({ customerId: 'bob' }, anyCall);
    await send(both);
    expect([await types('ana'), await types('bob')]).toEqual([[], ['page']]);
    expect((await person({ kind: 'anonymous', value: 'bob-device' })).personId).toBe('bob');
  });

  it('keeps the order of a batch after the person has begun anew', async () => {
    await send(history());
    await removePerson('ana');
    const removedAtMs = Date.now();
    await waitUntil(() => Date.now() > removedAtMs);
    const now = { timestamp: iso() };
    expect(await send([order('Completed', EUR_30, now), order('Refunded', {}, now)])).toEqual({});
    expect(await types('ana', 'customer')).toEqual(['order-placed', 'payment-refunded']);
  });

  it('has no rejected messages, whichever of its names they have', async () => {
    await send([...history(), page({ userId: 'cai' })]);
    const names = [
      { userId: 'ana' },
      { anonymousId: 'device' },
      { traits: { email: 'ANA@example.com' } },
      { userId: 'cai' },
      { userId: 'ben' },
    ];
    await send(names);
    const listed = async () =>
      (await node.store.listRejectedMessages({ name: 'shop' }, anyCall)).map(({ excerpt }) => excerpt);
    expect(await listed()).toHaveLength(5);
    await removePerson('ana');
    await node.store.remove({ customerId: 'cai' }, anyCall);
    expect(await listed()).toEqual(['{"userId":"ben"}']);
  });

  it('stays removed if the removal overtakes a message', async () => {
    await send([identify({ name: 'Ana' }, { anonymousId: 'device' })]);
    const append: TrackerParts['store']['append'] = async (request, context) => {
      await removePerson('ana');
      return await node.store.append(request, context);
    };
    tracker = trackerWith({ store: { ...node.store, append } });
    await send([page({ userId: 'ana' })]);
    expect(await types('ana')).toEqual([]);
  });
});

describe('a batch that cannot be stored whole', () => {
  function failWritesOf(customerId: string): void {
    const append: TrackerParts['store']['append'] = async (request, context) => {
      if (request.customerId === customerId && request.aggregateType === 'customer')
        throw new RingfoldError('UNAVAILABLE', 'no leader');
      return await node.store.append(request, context);
    };
    tracker = trackerWith({ store: { ...node.store, append } });
  }

  it("stores other senders' messages once, and holds back what depends on the failed one", async () => {
    const ben = (messageId?: string) => ({ userId: 'ben', messageId });
    const batch = [
      order('Completed', EUR_30, { messageId: 'a1' }),
      page({ userId: 'ana', messageId: 'a2' }),
      order('Refunded', { total: 5 }, { userId: 'linked', messageId: 'a3' }),
      order('Completed', { ...EUR_30, order_id: '2' }, ben('b1')),
      order('Refunded', { total: 5, order_id: '2' }, ben('b2')),
      order('Refunded', { total: 1, order_id: '2' }, ben()),
    ];
    failWritesOf('ana');
    for (let attempt = 0; attempt < 2; attempt++) await expect(send(batch)).rejects.toThrow('no leader');
    expect([await types('ana'), await types('linked', 'customer')]).toEqual([[], []]);
    expect((await person('ben')).state.spend.EUR.refundedMinor).toBe(500);
    tracker = trackerWith({});
    await send(batch);
    expect((await person('ben')).state.spend.EUR.refundedMinor).toBe(600);
  });
});
