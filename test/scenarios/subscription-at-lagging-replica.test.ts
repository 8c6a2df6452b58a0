import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { aRemove, aSubscription, orderIdOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { GROUP, hasEvents, nodesByRole, ordersOn, placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

async function firstOrdersSentBy({ node }: StoryNode): Promise<string[]> {
  for await (const { events } of node.store.subscribe(aSubscription(), anyCall))
    if (events.length > 0) return events.map(orderIdOf);
  return [];
}

test('a replica that lags sends a subscriber nothing that was removed before it subscribed', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, lagging] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'removed');
  await cluster.eventually('the follower has the order', () => hasEvents(lagging));

  cluster.network.drop(
    ({ to, group, message }) => to === lagging.id && group === GROUP && message?.kind === 'append_request',
  );
  await cluster.run(leader.node.store.remove(aRemove('ada'), anyCall));
  await placeOrder(cluster, leader, 'bob', 'kept');
  expect(await ordersOn(cluster, lagging, 'ada'), 'the follower has missed the removal').toEqual(['removed']);

  expect(await cluster.run(firstOrdersSentBy(lagging))).toEqual(['kept']);
});
