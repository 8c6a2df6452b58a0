/** Old data, and any data that its sender declares as history, causes backfills. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import { runAt } from '../../support/real-node.js';
import { signed } from '../../support/vendor-deliveries.js';
import { membersOf } from '../reports/law/readers.js';
import { ConnectedShop, shopifyOrder } from '../webhooks/connected-shop.js';

let connected: ConnectedShop;
let orderCount = 0;

beforeAll(async () => {
  connected = await ConnectedShop.start();
  await connected.shop.client.segments.define('lapsed', { state: 'orders.lastAtMs', lt: 'now-30d' });
  await Promise.all(['news', 'lapsed'].map((name) => membersOf(connected.shop, name)));
});
afterAll(() => connected.shop.close());

function daysAgo(days: number): string {
  return new Date(Date.now() - days * 86_400_000).toISOString();
}

/** Returns the types of a person's changes of membership, once the segment has seen all events. */
async function changesOf(who: Parameters<ConnectedShop['person']>[0], segment = 'lapsed'): Promise<string[]> {
  await membersOf(connected.shop, segment);
  const ids = (await connected.person(who))!.customers.map(({ customerId }) => customerId);
  return (await connected.tracesOf(`"segment":"${segment}"`))
    .map((line) => JSON.parse(line))
    .filter(({ customerId, type }) => ids.includes(customerId) && /entered|left/.test(type))
    .map(({ type }) => type);
}

async function report(customerId: string, fields: object): Promise<string[]> {
  const { warnings } = await connected.shop.client.report(Object({ source: 'app', customerId, ...fields }));
  return warnings.map(({ code }) => code);
}

function order(ageDays: number, more = {}) {
  const placedAt = daysAgo(ageDays);
  return {
    asOf: placedAt,
    order: { id: `o-${++orderCount}`, placedAt, currency: 'EUR', totalMinor: 900 },
    ...more,
  };
}

function completed(sender: object, ageDays: number) {
  const properties = { order_id: `o-${++orderCount}`, total: 9, currency: 'EUR' };
  return { ...sender, type: 'track', event: 'Order Completed', timestamp: daysAgo(ageDays), properties };
}

function editedOrder(email: string, ageDays = 400, lateDays = 0) {
  const created = {
    created_at: daysAgo(ageDays),
    processed_at: daysAgo(ageDays),
    updated_at: daysAgo(lateDays),
  };
  return shopifyOrder(7000 + ++orderCount, email, null, { id: orderCount, ...created });
}

async function warningsOf(keyName: string): Promise<string[]> {
  return (await connected.shop.admin.writeKeys.warnings(keyName)).map(({ reason }) => reason);
}

it("loads a buyer's reported orders, oldest first, as backfills", async () => {
  expect(await report('ada', order(400, { history: true }))).toEqual([]);
  expect(await changesOf('ada')).toEqual(['backfill-entered']);
  await report('ada', order(3, { history: true }));
  expect(await changesOf('ada')).toEqual(['backfill-entered', 'backfill-left']);
  expect(await connected.shop.sums('ada')).toMatchObject({ orders: 2, placed: 18 });
});

it('loads an old consent as a backfill, and takes the next decision as news', async () => {
  const consent = (given: boolean) => ({ profile: { consents: { 'email-marketing': given } } });
  await report('bea', { ...consent(true), asOf: daysAgo(730), history: true });
  expect(await changesOf('bea', 'news')).toEqual(['backfill-entered']);
  await report('bea', consent(false));
  expect(await changesOf('bea', 'news')).toEqual(['backfill-entered', 'left']);
});

it('takes an old order for history, also if its report is new, unless the report denies it', async () => {
  await report('cai', order(400));
  await report('cal', order(400, { asOf: daysAgo(0) }));
  await report('cam', order(400, { history: false }));
  expect(await changesOf('cai')).toEqual(['backfill-entered']);
  expect(await changesOf('cal')).toEqual(['backfill-entered']);
  expect(await changesOf('cam')).toEqual(['entered']);
  await report('cai', order(1));
  expect(await changesOf('cai')).toEqual(['backfill-entered', 'left']);
});

it('takes an old consent for history, and a new refund or trait beside an old fact for news', async () => {
  const consents = { 'email-marketing': { given: true, at: daysAgo(730) } };
  await report('cat', { profile: { consents } });
  expect(await changesOf('cat', 'news')).toEqual(['backfill-entered']);
  const old = order(400);
  await report('cat', { ...old, order: { ...old.order, paidMinor: 900 } });
  await report('cat', { asOf: daysAgo(0), order: { ...old.order, paidMinor: 900, refundedMinor: 900 } });
  await report('cat', { profile: { consents, traits: { plan: 'pro' } } });
  const news = (await connected.shop.events('cat')).filter(({ imported }) => !imported);
  expect(news.map(({ type }) => type)).toEqual(['order-reported', 'payment-refunded', 'traits-changed']);
});

it('takes a sign-up or a dated consent for news, although its report also brings an old consent', async () => {
  const consents = { 'email-marketing': { given: true, at: daysAgo(730) } };
  const profiles = {
    'signs-up': { consents, registeredAt: daysAgo(0) },
    agrees: { consents: { ...consents, sms: { given: true, at: daysAgo(0) } } },
    synced: { consents: { ...consents, sms: true, letter: false }, name: 'Syd' },
  };
  for (const [id, profile] of Object.entries(profiles)) {
    await report(id, { profile });
    const events = await connected.shop.events(id);
    expect([id, events.every(({ imported }) => imported)]).toEqual([id, id === 'synced']);
  }
});

it('marks the orders, activity and links of a key for history', async () => {
  const { shop } = connected;
  const words = ['write-key', 'create', 'archive', '--history', '--control', shop.node.controlAddress];
  const key = (await runAt(shop.node, words, { connectAdmin })).stdout.trim();
  const visited = { type: 'page', anonymousId: 'dan-phone', timestamp: daysAgo(400) };
  await shop.post('import', { batch: [completed({ userId: 'dan' }, 400), visited] }, key);
  await shop.post('import', { batch: [{ ...visited, userId: 'dan' }] }, key);
  expect(await changesOf('dan')).toEqual(['backfill-entered']);
  const ids = (await connected.person('dan'))!.customers.map(({ customerId }) => customerId);
  const events = (await connected.tracesOf('"aggregate"'))
    .map((line) => JSON.parse(line))
    .filter(({ customerId, aggregate }) => ids.includes(customerId) && aggregate !== '$segments');
  expect(events.filter(({ type }) => type === 'linked')).toHaveLength(2);
  expect(events.filter(({ imported }) => !imported)).toEqual([]);
  expect(await warningsOf('archive')).toEqual([]);
});

it('takes the old messages of another key for history', async () => {
  await connected.shop.post('batch', { batch: [completed({ userId: 'fay' }, 400)] });
  expect(await changesOf('fay')).toEqual(['backfill-entered']);
  await connected.shop.post('batch', { batch: [completed({ userId: 'fay' }, 3)] });
  expect(await changesOf('fay')).toEqual(['backfill-entered', 'left']);
});

it("takes a shop's edit of an unknown old order for history, and a late webhook for news", async () => {
  const { shop } = connected;
  await connected.send(editedOrder('hal@example.com'));
  expect(await changesOf({ email: 'hal@example.com' })).toEqual(['backfill-entered']);
  await connected.send(editedOrder('hal@example.com', 1, 1));
  expect(await changesOf({ email: 'hal@example.com' })).toEqual(['backfill-entered', 'left']);

  await shop.connect('replay', { vendor: 'shopify' }, 'secret', { isHistory: true });
  await shop.deliver('replay', signed(...editedOrder('ida@example.com'), 'secret'));
  expect(await changesOf({ email: 'ida@example.com' })).toEqual(['backfill-entered']);
  expect(await warningsOf('replay')).toEqual([]);
});

it('refuses a public key for history', async () => {
  const creating = connected.shop.admin.writeKeys.create('public', { isBrowser: true, isHistory: true });
  await expect(creating).rejects.toThrow('cannot load history');
});
