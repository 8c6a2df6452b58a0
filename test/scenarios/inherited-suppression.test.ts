// A new customer with a removed person's address may be that person under another id.
import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { eventsOf } from '../support/store-requests.js';
import { trackerOn } from '../support/tracker.js';
import { Cluster } from './support/cluster.js';

const SERVER_KEY = { name: 'server', isBrowser: false, key: '', digest: '', rate: 1000, createdAtMs: 0 };
const DAY_MS = 86_400_000;
const ADDRESS = { traits: { email: 'ada@example.com' } };

/** Starts a node on which `ada` has the address, and `bob` has none. */
async function startWithAda() {
  const cluster = new Cluster({ model: builtInModel });
  const [{ node, clock }] = await cluster.start('a');
  const tracker = trackerOn(node, { clock });
  const send = async (type: 'identify' | 'track', messageId: string, fields: object, ageMs = 0) => {
    const timestamp = new Date(clock.nowMs() - ageMs).toISOString();
    await cluster.run(tracker.track(SERVER_KEY, type, { messageId, timestamp, ...fields }));
  };
  await send('identify', 'ada', { userId: 'ada', ...ADDRESS });
  await send('identify', 'bob', { userId: 'bob' });
  return {
    cluster,
    node,
    send,
    async signUpWithAddress(userId: string) {
      const traits = { ...ADDRESS.traits, createdAt: new Date(clock.nowMs()).toISOString() };
      await send('identify', 'registration', { userId, traits });
    },
    async removeAda() {
      await cluster.run(peopleOf(() => node.store).removePerson('ada'));
      await cluster.pass(1000);
    },
    async order(userId: string, orderId: string, ageMs: number) {
      const properties = { order_id: orderId, total: 10, currency: 'EUR' };
      await send('track', orderId, { userId, event: 'Order Completed', properties }, ageMs);
    },
    async countOf(customerId: string, aggregateType: string, type: string) {
      const events = await cluster.run(eventsOf(node.store, customerId, { aggregateType }));
      return events.filter((event) => event.type === type).length;
    },
  };
}

test('a new customer with the address keeps older messages out, although they have no address', async () => {
  const { send, signUpWithAddress, removeAda, countOf } = await startWithAda();
  await removeAda();
  await signUpWithAddress('newcomer');

  await send('identify', 'older', { userId: 'newcomer', anonymousId: 'phone' }, DAY_MS);
  expect(await countOf('newcomer', 'activity', 'identify')).toBe(1);

  await send('identify', 'newer', { userId: 'newcomer', anonymousId: 'phone' });
  expect(await countOf('newcomer', 'activity', 'identify')).toBe(2);
});

test('a customer that was removed alone, and returns with the address, keeps older orders out', async () => {
  const { cluster, node, signUpWithAddress, removeAda, order, countOf } = await startWithAda();
  await removeAda();
  await cluster.run(node.store.remove({ customerId: 'bob' }, anyCall));
  await signUpWithAddress('bob');

  await order('bob', 'older', DAY_MS);
  expect(await countOf('bob', 'customer', 'order-placed')).toBe(0);

  await order('bob', 'newer', 0);
  expect(await countOf('bob', 'customer', 'order-placed')).toBe(1);
});

test('an existing customer that takes the address inherits nothing', async () => {
  const { send, removeAda, order, countOf } = await startWithAda();
  await removeAda();
  await send('identify', 'new-address', { userId: 'bob', ...ADDRESS });

  await order('bob', 'older', DAY_MS);
  expect(await countOf('bob', 'customer', 'order-placed')).toBe(1);
});
