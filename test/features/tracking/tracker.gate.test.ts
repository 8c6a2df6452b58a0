import { randomBytes } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import { REPEATS_MAX } from '../../../src/core/retry-budget.js';
import { activity } from '../../../src/core/shop/activity.js';
import { TRACKING_LIMITS } from '../../../src/features/write-keys/tracking-limits.js';
import { ManualClock } from '../../support/manual-clock.js';
import { anyCall } from '../../support/open-node.js';
import { DAY_MS } from '../../support/segments.js';
import { eventsOf } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { openFeatureNode } from '../feature-node.js';

const PAGE = { type: 'page', userId: 'ana' };
const order = (action: string, properties: object) => ({
  type: 'track',
  userId: 'ana',
  event: `Order ${action}`,
  properties,
});
const PLACED = order('Completed', { order_id: 'A', total: 30 });
const aKey = (name: string, isBrowser = false) => ({
  name,
  isBrowser,
  key: newWriteKey(isBrowser, randomBytes),
  rate: 0,
});

/** The tracker uses `store` and `people`, whose calls a test may replace. */
async function openTracker(isBrowser = false) {
  const { node, people, calls, withholdContents, removePerson } = await openFeatureNode(
    createModel([customer, activity]),
  );
  const request = aKey('shop', isBrowser);
  await node.store.createWriteKey(request, anyCall);
  const key = (await node.features.writeKeys.find(request.key))!;
  const [store, clock] = [{ ...node.store }, new ManualClock()];
  await clock.advance(Date.now() - clock.nowMs());
  const tracker = trackerOn(node, { store, people, clock });
  return {
    node,
    store,
    calls,
    clock,
    withholdContents,
    removePerson,
    /** Returns the rejections. */
    send: async (...batch: object[]) => [...(await tracker.track(key, undefined, { batch })).values()],
    sendBody: (body: Record<string, unknown>) => tracker.track(key, undefined, body),
    warnings: () => node.store.listMessageWarnings({ name: 'shop' }, anyCall),
    stored: (aggregateType = 'activity') => eventsOf(node.store, 'ana', { aggregateType }),
  };
}

it.each([
  [order('Completed', { total: 1 }), 'order_id is missing'],
  [order('Completed', { order_id: 'B' }), 'total is missing'],
  [order('Completed', { order_id: 'B', products: 'hat' }), 'must be a list of objects'],
  [order('Refunded', { order_id: 'A', products: [null] }), 'must be a list of objects'],
  [
    order('Completed', { order_id: 'B', products: [{ price: 1 }, { price: '1,5' }] }),
    'price must be a number',
  ],
  [order('Refunded', { order_id: 'A', products: [{ sku: 'hat' }] }), 'a refund of some products needs'],
  [{ ...PAGE, timestamp: 1_700_000_000 }, 'timestamp must be'],
])('rejects message %#, and stores nothing of it', async (message, reason) => {
  const { send, stored } = await openTracker();
  expect(await send(PLACED, message)).toMatchObject([{ detail: expect.stringContaining(reason) }]);
  expect([...(await stored('customer')), ...(await stored())]).toMatchObject([{ type: 'order-placed' }]);
});

it('fails the request if reading a message fails in an unforeseen way', async () => {
  const { send } = await openTracker();
  const message = Object.defineProperty({ ...PAGE }, 'context', {
    get() {
      throw new TypeError('unforeseen');
    },
  });
  await expect(send(message)).rejects.toThrow('unforeseen');
});

it('keeps the time of a message whose sentAt is unreadable', async () => {
  const { send, stored } = await openTracker();
  const timestamp = '2020-01-01T00:00:00Z';
  await send({ ...PAGE, timestamp, sentAt: 'just now' });
  expect(await stored()).toMatchObject([{ occurredAtMs: Date.parse(timestamp) }]);
});

it('corrects a wrong clock, but not the delay of a server', async () => {
  const [server, browser] = [await openTracker(), await openTracker(true)];
  const cases = [
    // Sender, ages of timestamp and sentAt, expected age, warnings.
    [server, 14_000, 13_000, 14_000, 0],
    [browser, 14_000, 13_000, 1000, 0],
    [server, DAY_MS, -8000, DAY_MS, 0],
    [server, 1000, -8000, 9000, 1],
    [server, 2 * DAY_MS, 2 * DAY_MS, 2 * DAY_MS, 1],
    [server, server.clock.nowMs(), server.clock.nowMs() - 1000, 1000, 1],
  ] as const;
  for (const [{ send, stored, clock, warnings }, statedMs, sentMs, expectedMs, count] of cases) {
    const ago = (ms: number) => new Date(clock.nowMs() - ms).toISOString();
    const before = (await warnings()).length;
    await send({ ...PAGE, timestamp: ago(statedMs), sentAt: ago(sentMs) });
    expect(clock.nowMs() - (await stored()).at(-1)!.occurredAtMs).toBe(expectedMs);
    expect(await warnings()).toMatchObject(Array(before + count).fill({ reason: 'wrong-clock' }));
  }
});

describe('a bad side field', () => {
  const nested = (depth: number) => JSON.parse('['.repeat(depth) + ']'.repeat(depth));

  it.each([
    ['tea \ud83c', 'has a broken character, which was replaced'],
    [{ '\udf75': 1 }, 'in its name'],
    [{ email: 'a\ud83c@example.com' }, 'email has a broken character, and was left out'],
    [JSON.parse('{"__proto__":1}'), 'is a forbidden name'],
    [100, 'is nested too deeply'],
    [15_000, 'is nested too deeply'],
  ])('costs no kind of message, and is named: %#', async (value, fault) => {
    const { send, sendBody, stored, warnings } = await openTracker();
    const odd = { odd: typeof value === 'number' ? nested(value) : value, nul: '\0' };
    await send(
      { ...PAGE, properties: odd },
      { ...PAGE, context: odd },
      { ...PAGE, type: 'identify', traits: odd },
      order('Completed', { ...PLACED.properties, ...odd }),
      order('Refunded', { order_id: 'A', ...odd }),
    );
    await sendBody({ batch: [PAGE], context: odd });
    expect(await stored()).toHaveLength(4);
    expect((await stored('customer')).slice(-2)).toMatchObject([
      { type: 'order-placed' },
      { type: 'payment-refunded' },
    ]);
    expect((await warnings()).filter(({ detail }) => detail.includes(fault))).toHaveLength(6);
  });

  it('is left out if it has the wrong type or size', async () => {
    const { sendBody, stored, warnings } = await openTracker();
    const large = { url: 'x'.repeat(TRACKING_LIMITS.messageBytesMax) };
    const cases: [fault: string, fields: object, envelope?: object][] = [
      ['context is not a JSON object', { context: 'web' }],
      ['context is not a JSON object', {}, { context: ['web'] }],
      ['context is too large', { context: large }],
      ['the context of a batch', {}, { context: large }],
      ['properties is not a JSON object', { properties: 'text' }],
      ['name is not readable', { name: { en: 'Home' } }],
      ['anonymousId is not readable', { anonymousId: false }],
      ['anonymousId is not readable', { anonymousId: 'a\ud83c' }],
      ['event has invisible characters', { type: 'track', event: 'Tea\u00a0Se\u200ben\0' }],
    ];
    for (const [fault, fields, envelope] of cases) {
      await sendBody({ batch: [{ ...PAGE, ...fields }], ...envelope });
      expect((await warnings())[0]).toMatchObject({
        reason: 'bad-field',
        detail: expect.stringContaining(fault),
      });
    }
    expect(await warnings()).toHaveLength(cases.length);
    expect((await stored()).map(({ type }) => type)).toEqual([
      ...Array(cases.length - 1).fill('page'),
      'Tea Seen',
    ]);
  });
});

it('does not count an order twice while the earlier orders cannot be read', async () => {
  const { calls, withholdContents, send, stored } = await openTracker();
  await send(PLACED);
  withholdContents();
  calls.read = () => {
    throw new RingfoldError('UNAVAILABLE', 'no leader');
  };
  await expect(send(PLACED)).rejects.toThrow('no leader');
  expect(await stored('customer')).toHaveLength(1);
});

it('stores the first activity of a sender that it knows from an order', async () => {
  const { send, stored } = await openTracker();
  await send(PLACED);
  expect(await send(PAGE)).toEqual([]);
  expect(await stored()).toHaveLength(1);
});

it('keeps that first activity before a later identify of its batch', async () => {
  const { send, stored } = await openTracker();
  await send(PLACED);
  await send({ ...PAGE, name: 'A' }, { type: 'identify', userId: 'ana' }, { ...PAGE, type: 'screen' });
  expect((await stored()).map(({ type }) => type)).toEqual(['page', 'identify', 'screen']);
});

it('searches for retries only on a device with recent activity', async () => {
  const { store, clock, send } = await openTracker(true);
  const [get, read] = [vi.spyOn(store, 'get'), vi.spyOn(store, 'read')];
  await send({ ...PAGE, anonymousId: 'new', messageId: '1' });
  expect(get).not.toHaveBeenCalled();
  await send({ type: 'page', anonymousId: 'old' });
  await clock.advance(DAY_MS);
  await send({ ...PAGE, anonymousId: 'old', messageId: '2' });
  expect(get).toHaveBeenCalledOnce();
  expect(read).not.toHaveBeenCalled();
});

describe('a removal', () => {
  it.each([
    ['a page view', PAGE],
    ['an order', PLACED],
  ])('that overtakes %s leaves nothing of the person', async (_, message) => {
    const { node, store, send, stored, removePerson } = await openTracker();
    const append = vi.spyOn(store, 'append').mockImplementationOnce(async (request, context) => {
      await removePerson('ana');
      return await node.store.append(request, context);
    });
    expect(await send(message)).toEqual([]);
    expect(append).toHaveBeenCalledOnce();
    expect([...(await stored('customer')), ...(await stored())]).toEqual([]);
  });
});

it('stores a batch whose messages together start over more often than one may', async () => {
  const { node, store, send } = await openTracker();
  const conflictsLeft = new Map(['ana', 'ben'].map((id) => [id, REPEATS_MAX]));
  store.append = (request, context) => {
    const left = conflictsLeft.get(request.customerId)!;
    conflictsLeft.set(request.customerId, left - 1);
    if (left > 0) throw new RingfoldError('REVISION_CONFLICT', 'another call was faster');
    return node.store.append(request, context);
  };
  expect(await send(PLACED, { ...order('Completed', { order_id: 'B', total: 1 }), userId: 'ben' })).toEqual(
    [],
  );
  for (const id of conflictsLeft.keys()) expect(await eventsOf(node.store, id)).toHaveLength(1);
});

it('fails a request at its deadline, and begins no further messages', async () => {
  const { node, store, clock, send } = await openTracker();
  const appends: Promise<unknown>[] = [];
  let delay: Promise<void> | undefined;
  store.append = (request) => {
    delay ??= clock.advance(TRACKING_LIMITS.storingMsMax);
    const append = delay.then(() => node.store.append(request, anyCall));
    appends.push(append);
    return append;
  };
  await expect(send(...Array(201).fill(PAGE))).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  await Promise.all(appends);
  await clock.advance(0);
  expect(appends).toHaveLength(200);
});

describe('a write key', () => {
  it.each([-1, 0.5, TRACKING_LIMITS.rateMax + 1])('cannot have the rate %d', async (rate) => {
    const { node } = await openFeatureNode();
    await expect(node.features.writeKeys.createWriteKey({ ...aKey('shop'), rate }, anyCall)).rejects.toThrow(
      'the rate must be a whole number',
    );
  });

  it('is refused past the limit', async () => {
    const { writeKeys } = (await openFeatureNode()).node.features;
    for (let at = 0; at < TRACKING_LIMITS.keysMax; at++)
      await writeKeys.createWriteKey(aKey(`shop-${at}`), anyCall);
    await expect(writeKeys.createWriteKey(aKey('more'), anyCall)).rejects.toThrow('at most 100 write keys');
  });

  it('that is unknown shares its read with others', async () => {
    const { node } = await openFeatureNode();
    const get = vi.spyOn(node.ownCalls, 'get');
    await Promise.all(
      [true, false].map((isBrowser) => node.features.writeKeys.find(newWriteKey(isBrowser, randomBytes))),
    );
    expect(get).toHaveBeenCalledOnce();
  });

  it('that is malformed is known to be wrong without a read', async () => {
    const { node } = await openFeatureNode();
    const get = vi.spyOn(node.ownCalls, 'get');
    expect(await node.features.writeKeys.find('secret')).toBeUndefined();
    expect(get).not.toHaveBeenCalled();
  });
});
