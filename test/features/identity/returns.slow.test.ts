/** What brings a removed person back, at every entrance: docs/reference/people.md. */
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { ConnectedShop, shopifyCustomer, soon } from '../webhooks/connected-shop.js';

const LAST_YEAR = '2025-03-01T10:00:00Z';
let store: ConnectedShop;
let number = 4100;
let userId: string;
let email: string;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());
beforeEach(async () => {
  userId = `dora${++number}`;
  email = `${userId}@example.com`;
  await report({ registeredAt: LAST_YEAR });
  await store.erase(email);
});

function report(more: object = {}) {
  const profile = { name: 'Dora', ...more };
  return store.shop.client.report({ source: 'app', customerId: userId, email, asOf: soon(), profile });
}

async function track(...messages: object[]): Promise<void> {
  const batch = messages.map((message) => ({ userId, timestamp: soon(), ...message }));
  expect((await store.shop.post('batch', { batch })).status).toBe(200);
}

const profileMessage = (more: object = {}) => ({
  type: 'identify',
  traits: { name: 'Dora', email, ...more },
});

async function identifyOverHttp(more: object = {}) {
  const response = await fetch(`${store.shop.node.httpUrl}/v1/persons`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ customerId: userId, identifiers: { email }, ...more }),
  });
  return await response.json();
}

async function expectSuppressed(ids: Record<string, string>): Promise<void> {
  expect(await store.shop.client.identify(ids)).toMatchObject({ status: 'suppressed', customerId: '' });
}

const REPEATS: Record<string, () => Promise<unknown>> = {
  'identify by id and address': () => expectSuppressed({ customerId: userId, email }),
  'identify by id': () => expectSuppressed({ customerId: userId }),
  'identify by address': () => expectSuppressed({ email, anonymous: `device-${number}` }),
  'identify under a new id': () => expectSuppressed({ customerId: `new-${userId}`, email }),
  'identify with a contact': () =>
    store.shop.client.identify({ customerId: `n${number}` }, { contact: email }),
  'identify over HTTP': async () => expect(await identifyOverHttp()).toMatchObject({ status: 'suppressed' }),
  'the command': async () => {
    const { stdout, stderr } = await store.run('identify', `customerId=${userId}`, `email=${email}`);
    expect([stdout, stderr]).toEqual(['suppressed\n', expect.stringContaining('registeredAt')]);
  },
  'a tracked identify': () => track(profileMessage()),
  'a tracked identify without a user': () =>
    track({ ...profileMessage(), userId: undefined, anonymousId: `device-${number}` }),
  'a tracked identify with an old registration': () => track(profileMessage({ createdAt: LAST_YEAR })),
  'other tracked messages': () =>
    track(
      { type: 'alias', previousId: `device-${number}` },
      { type: 'group', groupId: 'acme' },
      { type: 'track', event: 'Signed In', context: { traits: { email } } },
    ),
  'a webhook': () => store.send(shopifyCustomer(number, email, 'subscribed', { updated_at: soon() })),
  'a webhook without a registration': () =>
    store.send(shopifyCustomer(number, email, 'subscribed', { created_at: null, updated_at: soon() })),
  'a new list': () =>
    store.shop.import(
      `Customer ID,First Name,Email,Accepts Email Marketing\n${number},Dora,${email},yes\n`,
      '--identify',
      '--as-of',
      new Date().toISOString(),
    ),
};

it.for(Object.keys(REPEATS))('%s leaves the person removed', async (way) => {
  await REPEATS[way]!();
  expect(await report()).toMatchObject({ status: 'suppressed' });
  expect(await store.tracesOf(email)).toEqual([]);
});

const RETURNS: Record<string, () => Promise<unknown>> = {
  'identify with a time': async () => {
    await store.shop.client.identify({ customerId: userId, email }, { occurredAt: soon() });
    await report();
  },
  'identify over HTTP with a time': async () => {
    await identifyOverHttp({ occurredAt: soon() });
    await report();
  },
  'a reported registration': () => report({ registeredAt: soon() }),
  'a tracked registration': () => track(profileMessage({ createdAt: soon() })),
  'an order behind the profile in a batch': () =>
    track(profileMessage(), {
      type: 'track',
      event: 'Order Completed',
      properties: { order_id: `${number}`, total: 5, currency: 'EUR' },
    }),
};

it.for(Object.keys(RETURNS))('%s brings the person back', async (way) => {
  await RETURNS[way]!();
  expect((await store.person({ email }))?.state?.profile.name).toBe('Dora');
  expect(await store.shop.client.identify({ customerId: userId, email })).toMatchObject({ status: 'found' });
});

it.for(['call', 'message'])('a %s without a registration works as ever for somebody else', async (way) => {
  const { client } = store.shop;
  const customerId = `ben${number}@example.com`;
  await client.append(customerId, { type: 'tagged', data: { tag: 'imported' } });
  if (way === 'call') await client.identify({ customerId, email });
  else
    await track(
      { type: 'page', userId: customerId },
      { ...profileMessage({ name: 'Ben' }), userId: customerId },
    );
  expect((await store.person({ email }))?.customers).toMatchObject([{ customerId, kind: 'account' }]);
});
