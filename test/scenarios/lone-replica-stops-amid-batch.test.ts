import { expect, test } from 'vitest';
import type { SubscribeRequest } from '../../src/core/customer-store.js';
import { anyCall } from '../support/open-node.js';
import { aSubscription, orderIdOf, stateOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { placeOrders } from './support/customers.js';
import { placeOrder } from './support/steps.js';

test('a lone replica that stops amid a batch accepts the checkpoints and tokens that it gave out', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  const readAll = async (start: SubscribeRequest['start']) => {
    const orderIds: string[] = [];
    for await (const { events, checkpoint, caughtUp } of a.node.store.subscribe(
      aSubscription({ start }),
      anyCall,
    )) {
      orderIds.push(...events.map(orderIdOf));
      if (caughtUp) return { orderIds, checkpoint };
    }
    return expect.fail('the subscription has ended');
  };
  await placeOrder(cluster, a, 'ada', 'first');

  // Two appends share a batch. The first is applied, and a failed read for the second stops the replica.
  const read = a.disk.failReads(({ kind, key }) => kind === 'customer' && key.includes('bob'));
  const applied = placeOrders(a, 'ada', 'second');
  // In one run they would be answered together.
  await Promise.resolve();
  await expect(cluster.run(placeOrders(a, 'bob', 'refused'))).rejects.toThrow('Input/output error');
  expect(a.hasLogged('a replica has stopped')).toBe(true);
  expect(a.disk.rows({ kind: 'commit' }), 'the first append was not durable yet').toHaveLength(1);
  const { sessionToken } = await cluster.run(applied);
  read.end();

  // It still serves reads until it is opened again.
  const { orderIds, checkpoint } = await cluster.run(readAll({ kind: 'beginning' }));
  expect(orderIds).toEqual(['first', 'second']);
  const resumed = await cluster.run(readAll({ kind: 'checkpoint', checkpoint }).catch(String));
  expect(resumed).toMatchObject({ orderIds: [] });
  const found = await cluster.run(
    stateOf(a.node.store, 'ada', { consistency: 'session', sessionToken }).catch(String),
  );
  expect(found).toMatchObject({ state: { orders: { placed: 2 } } });
  await expect(cluster.run(placeOrders(a, 'ada', 'third')), 'it was stopped all along').rejects.toThrow();
});
