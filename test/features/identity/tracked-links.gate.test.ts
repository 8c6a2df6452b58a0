import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import type { Model } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { trackerOn } from '../../support/tracker.js';
import { openFeatureNode } from '../feature-node.js';

const anonymousId = 'tablet';
const email = 'max@example.com';
const ORDER = {
  type: 'track',
  event: 'Order Completed',
  anonymousId,
  properties: { order_id: '1001', total: 30, currency: 'EUR' },
};
const page = (userId: string) => ({ type: 'page', userId, anonymousId });

async function openShop(model: Model = createModel([customer, activity])) {
  const opened = await openFeatureNode(model);
  const { node } = opened;
  const tracker = trackerOn(node);
  const sender = async (name: string, isBrowser: boolean) => {
    const key = newWriteKey(isBrowser, randomBytes);
    await node.store.createWriteKey({ name, isBrowser, key, rate: 0 }, anyCall);
    return async (...batch: object[]) =>
      expect(await tracker.track((await node.features.writeKeys.find(key))!, undefined, { batch })).toEqual(
        new Map(),
      );
  };
  const shop = { ...opened, server: await sender('shop', false), browser: await sender('site', true) };
  await shop.server({ type: 'identify', userId: 'ana', traits: { name: 'Ana' }, timestamp: '2020-01-01' });
  return shop;
}

describe('a link that only a browser has claimed', () => {
  const MAX = { type: 'identify', anonymousId, traits: { name: 'Max' } };

  it.each(['012', '021', '102', '201'])(
    "brings no profile, and yields to a server's, in the order %s",
    async (order) => {
      const { browser, server, person } = await openShop();
      const steps = [
        () => browser(page('ana')),
        () => server(ORDER, MAX),
        () => server({ type: 'identify', userId: 'max', anonymousId }),
      ];
      for (const at of `${order}0`) {
        await steps[Number(at)]!();
        expect((await person('ana')).state.profile).toEqual({ name: 'Ana' });
      }
      expect((await person('ana')).ids).toEqual(['ana']);
      expect((await person('max')).state).toMatchObject({ profile: { name: 'Max' }, orders: { placed: 1 } });
    },
  );

  it.each(['ana', 'ana-2'])('is firm once a server has named the device for %s', async (userId) => {
    const { browser, server, person, identify, link } = await openShop();
    await identify({ customerId: 'ana-2' });
    await link('ana', 'ana-2');
    await browser(page('ana'));
    await server(MAX);
    expect((await person('ana')).state.profile.name).toBe('Ana');
    await server(page(userId));
    await server(page('ben'));
    expect((await person('ana')).state.profile.name).toBe('Max');
  });

  it("does not yield to another browser's, nor to a person that was unlinked from the device", async () => {
    const { browser, server, person, identify, unlink } = await openShop();
    const { linked } = await identify({ customerId: 'max', anonymous: anonymousId });
    await unlink('max', linked[0]!);
    await browser(page('ana'));
    await browser(page('ben'));
    await server(page('max'));
    expect((await person({ anonymous: anonymousId })).personId).toBe('ana');
  });
});

describe("a guest's order on somebody else's device", () => {
  const GUEST_ORDER = { ...ORDER, messageId: 'm-1', context: { traits: { email } } };

  it('is his, and stays out after his removal', async () => {
    const { server, person, removePerson } = await openShop();
    await server(page('ana'));
    const before = await person('ana');
    await server(GUEST_ORDER);
    const { personId, state } = await person({ email });
    expect(state).toMatchObject({ profile: { email }, orders: { placed: 1 } });
    await removePerson(personId);
    await server(GUEST_ORDER);
    expect((await person({ email })).ids).toEqual([]);
    expect(await person('ana')).toEqual(before);
  });

  it('claims no address from a browser, with a user id, or if the address is blocked', async () => {
    const { server, browser, person, change } = await openShop();
    await browser(GUEST_ORDER);
    await server({ ...GUEST_ORDER, userId: 'ana' });
    expect((await person({ email })).ids).toEqual([]);
    await change('block', { email });
    await server({ ...GUEST_ORDER, messageId: 'm-2', properties: { order_id: '1002', total: 1 } });
    expect((await person('ana')).state.profile).toEqual({ name: 'Ana' });
  });
});

describe("a guest's address in the context", () => {
  const context = { traits: { email } };
  const PLAIN = { ...ORDER, messageId: 'm-1', timestamp: '2024-01-02' };
  const PLACED = { ...PLAIN, context };
  const REFUND = { ...ORDER, event: 'Order Refunded', messageId: 'm-2' };
  const LOG_IN = { type: 'identify', userId: 'max', anonymousId, timestamp: '2024-01-03' };

  it('lets a refund with only the device reach the order', async () => {
    const { server, person } = await openShop(builtInModel);
    await server(page('ana'));
    await server(PLACED, REFUND);
    await server(REFUND, { ...REFUND, messageId: 'm-3', anonymousId: 'other' });
    expect((await person({ email })).state.spend.EUR).toMatchObject({
      placedMinor: 3000,
      refundedMinor: 3000,
    });
    expect((await person('ana')).state.spend).toEqual({});
  });

  it('leaves an order with the device that has it, and sends its refund there', async () => {
    const { server, person } = await openShop();
    await server(page('ana'), PLAIN);
    await server(PLACED, { ...REFUND, context });
    expect((await person('ana')).state.spend.EUR).toMatchObject({ placedMinor: 3000, refundedMinor: 3000 });
    expect((await person({ email })).state).toBeUndefined();
  });

  it('counts an order once that is sent again with only the device', async () => {
    const { server, person } = await openShop(builtInModel);
    await server(page('ana'));
    await server(PLACED);
    await server({ ...PLAIN, messageId: 'm-2' });
    expect((await person({ email })).state.spend.EUR).toMatchObject({ placedMinor: 3000 });
    expect((await person('ana')).state.spend).toEqual({});
  });

  it("stores an order with a warning if the device's guests cannot be searched", async () => {
    const { node, people, fail, server, person } = await openShop(builtInModel);
    await server(page('ana'));
    fail('findReachable', 'UNAVAILABLE');
    const key = newWriteKey(false, randomBytes);
    await node.store.createWriteKey({ name: 'till', isBrowser: false, key, rate: 0 }, anyCall);
    await trackerOn(node, { people }).track((await node.features.writeKeys.find(key))!, 'track', PLAIN);
    expect((await person('ana')).state.orders.placed).toBe(1);
    expect(await node.store.listMessageWarnings({ name: 'till' }, anyCall)).toMatchObject([
      { reason: 'not-searched' },
    ]);
  });

  it("does not bring back the messages of a removed person's device", async () => {
    const { clock, server, person, removePerson } = await openShop();
    await server(page('ana'));
    await removePerson('ana');
    await server(PLACED, { ...ORDER, context });
    expect((await person({ email })).ids).toEqual([]);
    clock.jump(1000);
    const timestamp = new Date(clock.nowMs()).toISOString();
    await server({ ...ORDER, context, timestamp, properties: { order_id: '1002', total: 5 } }, PLACED);
    expect((await person({ email })).state.orders.placed).toBe(1);
  });

  it('gives the order to the first account that logs in there, until an unlink', async () => {
    const { server, person, unlink } = await openShop();
    await server(PLACED);
    const { personId } = await person({ email });
    await server(LOG_IN);
    await server(page('ana'));
    expect((await person('max')).state.orders.placed).toBe(1);
    expect((await person('ana')).ids).toEqual(['ana']);
    await unlink('max', personId);
    await server(LOG_IN);
    expect((await person('max')).ids).toEqual(['max']);
  });

  const traits = { email: 'other@example.com' };
  it.each<[string, number, object[]]>([
    ['logs in afterwards', 1, [PLACED, LOG_IN]],
    ['was there first', 0, [LOG_IN, PLACED, page('max')]],
    ['has another address', 0, [PLACED, { ...LOG_IN, traits }, page('max')]],
    ['follows an identified guest', 0, [PLACED, { type: 'identify', anonymousId, ...context }, LOG_IN]],
  ])('an account that %s gets %i orders of the same batch', async (_, placed, batch) => {
    const { server, person } = await openShop();
    await server(...batch);
    expect((await person('max')).state.orders.placed).toBe(placed);
  });

  it('gives it neither to a browser, nor to a user whom a browser named before', async () => {
    const [after, before] = [await openShop(), await openShop()];
    await after.server(PLACED);
    for (const { browser } of [after, before]) await browser(page('ana'));
    await before.server(PLACED, page('ana'));
    for (const { person } of [after, before]) expect((await person('ana')).state.orders.placed).toBe(0);
  });
});

describe('an alias', () => {
  const alias = (userId: string, previousId: string) => ({ type: 'alias', userId, previousId });

  it.each(['link', 'unlink'] as const)(
    'between two accounts is listed for review until a call of %s',
    async (call) => {
      const shop = await openShop();
      await shop.server(alias('bo', 'ana'), alias('bo', 'ana'));
      expect((await shop.person('bo')).ids).toEqual(['ana', 'bo']);
      expect(await shop.review()).toMatchObject([
        { reason: 'aliased-accounts', customerId: 'ana', holderId: 'bo' },
      ]);
      await shop[call]('ana', 'bo');
      expect(await shop.review()).toEqual([]);
    },
  );

  it('of a guest is listed only if the guest has an account', async () => {
    const { server, identify, review } = await openShop();
    const { customerId } = await identify({ email });
    await server(alias('ana', customerId));
    expect(await review()).toEqual([]);
    await server(alias('bo', customerId));
    expect(await review()).toHaveLength(2);
  });
});
