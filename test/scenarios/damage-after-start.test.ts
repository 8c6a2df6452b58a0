import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import { hasEvents, nodesByRole, ordersOn, placeOrder } from './support/steps.js';

test('damage is no final answer at a node that has not yet heard of the other replicas', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  await cluster.eventually('all replicas have the order', () => cluster.nodes.every(hasEvents));

  await cluster.run(follower.stop());
  follower.disk.damage(follower.disk.rows({ kind: 'commit' })[0]!.key);
  cluster.network.isolate(follower.id);
  await cluster.run(follower.start());

  const refusal = await ordersOn(cluster, follower, 'ada').catch((error: unknown) => error);
  expect(follower.hasLogged('partition no longer served')).toBe(true);
  expect(refusal).toMatchObject({ code: 'UNAVAILABLE', cause: { code: 'STORAGE_DAMAGED' } });
});
