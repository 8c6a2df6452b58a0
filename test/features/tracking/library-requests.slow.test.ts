/** Requests in the shapes that the official libraries send. libraries.process.test.ts runs those for JavaScript. */
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TRACKING_LIMITS } from '../../../src/features/write-keys/tracking-limits.js';
import { postTracked, TrackedShop } from '../../support/tracked-shop.js';

let shop: TrackedShop;
beforeAll(async () => {
  shop = await TrackedShop.start();
});
afterAll(() => shop.close());

const GZIP = { 'content-encoding': 'gzip' };
const UTC = '2024-05-06T07:08:09.000Z';
const traits = { name: 'Ana' };
const RUDDERSTACK_GO = { channel: 'server', context: { library: { name: 'analytics-go' } } };

interface Shape {
  /** The fields of an `identify`, beside its type and ids. */
  readonly message: object;
  readonly path?: string;
  readonly envelope?: object;
  readonly keyIn?: 'header' | 'header without colon' | 'body';
  readonly isCompressed?: boolean;
}

const SHAPES: Record<string, Shape> = {
  'Segment Ruby': { path: '/v1/import', message: { traits, timestamp: '2024-05-06T09:08:09.000+02:00' } },
  'Segment Java': {
    path: '/v1/import/',
    message: { traits, timestamp: UTC, integrations: {} },
    envelope: { sentAt: UTC, sequence: 1, context: { instanceId: 'one' } },
  },
  'Segment Go': {
    path: '//v1/batch',
    message: { traits, timestamp: '2024-05-06T02:08:09.000123456-05:00' },
    envelope: { sentAt: UTC, messageId: 'batch', context: { library: { name: 'analytics-go' } } },
  },
  'Segment PHP': {
    message: { traits, timestamp: '2024-05-06T07:08:09+00:00', context: { traits: [] } },
    envelope: { sentAt: '2024-05-06T07:08:09+00:00' },
  },
  'Segment Python': {
    keyIn: 'body',
    message: { traits, timestamp: '2024-05-06T07:08:09.000+00:00', anonymousId: null },
  },
  'Segment Swift': {
    path: '/v1/b',
    keyIn: 'body',
    message: { traits, timestamp: UTC, _metadata: { bundled: [] } },
  },
  'Segment Kotlin': { path: '/v1/b', keyIn: 'body', isCompressed: true, message: { traits, timestamp: UTC } },
  'RudderStack Ruby': { isCompressed: true, message: { context: { traits }, timestamp: UTC, sentAt: UTC } },
  'RudderStack Java and PHP': {
    isCompressed: true,
    message: { traits, timestamp: UTC },
    envelope: { sentAt: UTC },
  },
  'RudderStack Go': {
    isCompressed: true,
    message: { ...RUDDERSTACK_GO, traits, originalTimestamp: UTC, sentAt: UTC },
  },
  'RudderStack Python': {
    isCompressed: true,
    message: { context: { traits }, timestamp: '2024-05-06T07:08:09.000123+00:00', anonymousId: null },
  },
  'RudderStack Swift': { message: { context: { traits }, originalTimestamp: UTC } },
  'RudderStack Kotlin': {
    keyIn: 'header without colon',
    message: { context: { traits }, originalTimestamp: UTC },
  },
};

it.each(Object.entries(SHAPES))('stores a batch of %s once, at its time', async (userId, shape) => {
  const { message, envelope, path = '/v1/batch', keyIn = 'header', isCompressed } = shape;
  const { serverKey } = shop;
  const batch = [{ type: 'identify', userId, messageId: 'm', ...message }];
  const text = JSON.stringify({ batch, ...envelope, ...(keyIn === 'body' && { writeKey: serverKey }) });
  const authorization = `Basic ${btoa(keyIn === 'header' ? `${serverKey}:` : serverKey)}`;
  const headers = { ...(isCompressed && GZIP), ...(keyIn !== 'body' && { authorization }) };
  for (let attempt = 0; attempt < 2; attempt++) {
    const { body } = await postTracked(shop.url + path, isCompressed ? gzipSync(text) : text, '', headers);
    expect(body).toEqual({ success: true });
  }
  expect(await shop.client.get(userId)).toMatchObject({ state: { profile: traits } });
  expect(await shop.activity(userId)).toMatchObject([{ occurredAt: new Date(UTC) }]);
});

it("takes RudderStack's beacon, which has the key in its URL", async () => {
  const batch = [{ type: 'page', userId: 'beacon' }];
  await postTracked(`${shop.url}/beacon/v1/batch?writeKey=${shop.browserKey}`, { batch }, '');
  expect(await shop.activity('beacon')).toHaveLength(1);
});

it("links the device of Swift's alias, which has no previousId", async () => {
  await shop.post(
    'b',
    { batch: [{ type: 'alias', userId: 'swift', anonymousId: 'phone-1' }] },
    shop.browserKey,
  );
  expect(await shop.client.person({ anonymous: 'phone-1' })).toMatchObject({ id: 'swift' });
});

it("ignores the anonymous ids that RudderStack's Go library invents", async () => {
  const batch = ['identify', 'page'].map((type) => ({
    ...RUDDERSTACK_GO,
    type,
    userId: 'go',
    anonymousId: `of-${type}`,
  }));
  await shop.post('batch', { batch });
  expect(await shop.client.person({ anonymous: 'of-identify' })).toMatchObject({ id: 'go' });
  expect(await shop.client.person({ anonymous: 'of-page' })).toBeUndefined();
});

it("takes a batch of more than 4 MiB with a server's key in the header", async () => {
  const batch = [...Array(2500).fill(null), { type: 'page', userId: 'large' }];
  const largest = JSON.stringify({ batch }).padEnd(TRACKING_LIMITS.serverBodyBytesMax);
  const answers = [
    await shop.post('batch', largest),
    await shop.post('batch', gzipSync(largest), shop.serverKey, GZIP),
    await shop.post('batch', gzipSync(`${largest} `), shop.serverKey, GZIP),
    await shop.post('batch', gzipSync(largest), '', GZIP),
    await shop.post('batch', { batch: Array(TRACKING_LIMITS.serverBatchMessagesMax + 1).fill(null) }),
  ];
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 413, 413, 413]);
  expect(await shop.activity('large')).toHaveLength(2);
});

it("leaves out Python's NaN, and never takes it for a missing amount", async () => {
  const { body } = await shop.post(
    'batch',
    String.raw`{"batch": [
      {"type": "page", "userId": "python", "properties": {"a": NaN, "b": [-Infinity], "c": "\\\" NaN"}},
      {"type": "identify", "userId": "python", "traits": {"name": NaN, "score": NaN, "plan": "pro"}},
      {"type": "track", "userId": "python", "event": "Order Refunded", "properties": {"order_id": 1, "total": NaN}},
      {"type": "page", "userId": NaN, "anonymousId": "shared"}]}`,
  );
  expect(body.rejected).toMatchObject([{ index: 2 }, { index: 3 }]);
  expect((await shop.activity('python')).map(({ data }) => data)).toEqual([
    { a: null, b: [null], c: '\\" NaN' },
    { plan: 'pro' },
  ]);
});

it('replaces bytes that are not UTF-8, except in an id', async () => {
  const batch = ['latin', 'jörg'].map((userId) => ({ type: 'page', userId, name: 'Café' }));
  const { body } = await shop.post('batch', Buffer.from(JSON.stringify({ batch }), 'latin1'));
  expect(body.rejected).toMatchObject([{ index: 1, reason: 'no-identity' }]);
  expect(await shop.activity('latin')).toMatchObject([{ data: { name: 'Caf\ufffd' } }]);
});

describe('the settings', () => {
  it.each(['/sourceConfig/', '/sourceConfig'])("of RudderStack's libraries are at %s", async (path) => {
    const off = { enabled: false };
    expect(await (await fetch(`${shop.url}${path}?p=npm&writeKey=${shop.browserKey}`)).json()).toMatchObject({
      source: {
        id: 'ringfold',
        enabled: true,
        destinations: [],
        config: { statsCollection: { errors: off, metrics: off } },
      },
    });
    expect((await fetch(shop.url + path)).status).toBe(401);
  });

  it('are given to Kotlin on a server, which would otherwise send to Segment', async () => {
    expect(await (await fetch(`${shop.url}/v1/projects/${shop.serverKey}/settings`)).json()).toMatchObject({
      integrations: { 'Segment.io': { apiHost: `${new URL(shop.url).host}/v1` } },
    });
  });
});

describe('a refused request', () => {
  it('has the fields that the Python and Ruby libraries read', async () => {
    const { body } = await shop.post('batch', { batch: [] }, 'wrong');
    const text = expect.stringContaining('the write key is wrong');
    expect(body).toMatchObject({ code: 'UNAUTHENTICATED', message: text, error: text });
  });

  it('is listed once for its key, without its body', async () => {
    const { key } = await shop.admin.writeKeys.create('refused');
    await shop.post('page', {}, key);
    await shop.post('batch', '{"userId":', key);
    await shop.post('batch', '{"userId":', key);
    await shop.post('v1/batch', { writeKey: key }, '');
    await shop.post('page', { userId: 'ana' }, key, { origin: 'https://example.com' });
    await fetch(`${shop.url}/projects/${key}/settings`);
    const listed = await shop.admin.writeKeys.rejected('refused');
    expect(listed.map(({ reason, excerpt }) => `${reason} ${excerpt}`)).toEqual([
      'refused-request {"method":"GET","path":"/projects/rf_…/settings","status":404}',
      'refused-request {"method":"POST","path":"/v1/page","status":403}',
      'refused-request {"method":"POST","path":"/v1/v1/batch","status":404}',
      'refused-request {"method":"POST","path":"/v1/batch","status":400}',
      'no-identity {}',
    ]);
  });
});
