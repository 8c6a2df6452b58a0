import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runAt } from '../../support/real-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const SECOND = '2025-05-01T10:00:00+00:00';

let shop: TrackedShop;
beforeAll(async () => {
  shop = await TrackedShop.start();
});
afterAll(() => shop.close());

async function send(...batch: object[]): Promise<void> {
  expect((await shop.post('batch', { batch })).body).toEqual({ success: true });
}

const identify = (userId: string | undefined, traits: object, more = {}) => ({
  type: 'identify',
  userId,
  traits,
  timestamp: SECOND,
  ...more,
});
async function stateOf(id: string) {
  const { stdout } = await runAt(shop.node, ['person', id, '--json']);
  return stdout === '' ? undefined : JSON.parse(stdout).state;
}

describe('of two messages with the same time in one batch, the later wins', () => {
  it.for([[['trial', 'pro']], [['pro', 'trial']], [[null, 'pro']], [['pro', 'trial', 'pro']]])(
    'for the plans %j, also when the batch comes again',
    async ([plans]) => {
      const userId = `user-${plans!.join('-')}`;
      const batch = plans!.map((plan) => identify(userId, { plan, name: `On ${plan}` }));
      await send(...batch);
      const first = await shop.client.get(userId);
      expect(first).toMatchObject({
        state: { profile: { name: `On ${plans!.at(-1)}`, traits: { plan: plans!.at(-1) } } },
      });
      await send(...batch);
      expect((await stateOf(userId)).profile).toEqual(Object(first).state.profile);
      for (const { occurredAt } of await shop.activity(userId)) expect(occurredAt).toEqual(new Date(SECOND));
    },
  );

  it('across the chunks of a large batch, and moves nobody else', async () => {
    const others = Array.from({ length: 200 }, (_, at) =>
      identify(`other-${at}`, { plan: 'free' }, { anonymousId: 'null' }),
    );
    await send(identify('far', { plan: 'trial' }), ...others, identify('far', { plan: 'pro' }));
    expect((await stateOf('far')).profile.traits).toEqual({ plan: 'pro' });
    expect((await stateOf('other-199')).changedAtMs.traits).toEqual({ plan: Date.parse(SECOND) });
  });

  it('across a login, and yields to the next millisecond', async () => {
    const device = { anonymousId: 'tablet' };
    await send(identify(undefined, { plan: 'trial' }, device), identify('lou', { plan: 'pro' }, device));
    expect((await stateOf('lou')).profile.traits).toEqual({ plan: 'pro' });
    const next = { timestamp: '2025-05-01T10:00:00.001Z' };
    await send(...[3, 2].map((seats) => identify('mia', { seats })), identify('mia', { seats: 1 }, next));
    expect((await stateOf('mia')).profile.traits).toEqual({ seats: 1 });
  });

  it('for the total of an order', async () => {
    const batch = [50, 40, 30].map((total, at) => ({
      type: 'track',
      userId: 'buyer',
      event: at === 0 ? 'Order Completed' : 'Order Updated',
      properties: { order_id: 'A', total, currency: 'EUR' },
      timestamp: SECOND,
      messageId: `total-${total}`,
    }));
    for (let round = 0; round < 2; round++) {
      await send(...batch);
      expect(JSON.stringify(await stateOf('buyer'))).toContain('"placedMinor":3000');
    }
  });
});

describe('after a removal, a fresh identify', () => {
  const soon = () => ({ timestamp: new Date(Date.now() + 1000).toISOString() });
  async function removed(userId: string): Promise<void> {
    await send(identify(userId, { email: `${userId}@example.com` }));
    expect((await runAt(shop.node, ['remove', '--person', userId, '--yes'])).exitCode).toBe(0);
  }

  it.for([
    ['text', { traits: { createdAt: '2021-03-01T10:00:00Z' } }],
    ['day', { traits: { createdAt: '', created_at: '2021-03-01' } }],
    ['seconds', { traits: { created_at: 1_614_592_800 } }],
    ['context', { context: { traits: { createdAt: 1_614_592_800_000 } } }],
    ['unreadable', { traits: { createdAt: 'last March' } }],
    ['object', { traits: { createdAt: { date: '2021-03-01 10:00:00.000000', timezone: 'UTC' } } }],
  ] as const)('with an earlier registration is suppressed: %s', async ([userId, fields]) => {
    await removed(userId);
    await send(identify(userId, {}, { ...soon(), ...fields }));
    expect(await stateOf(userId)).toBeUndefined();
  });

  it('with a later registration brings the person back, without the old record', async () => {
    await removed('back');
    const createdAt = soon().timestamp;
    await send(
      identify('back', { createdAt, plan: 'new' }, soon()),
      identify('back', { createdAt: '2021-03-01', name: 'Old Name' }, soon()),
    );
    expect((await stateOf('back')).profile).toEqual({ traits: { plan: 'new' } });
  });
});
