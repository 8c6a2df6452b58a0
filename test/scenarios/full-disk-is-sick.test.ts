import { expect, it } from 'vitest';
import { Cluster } from './support/cluster.js';
import { letViewsRest, nodesByRole, ordersOn, placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const causesOf = ({ node }: StoryNode) => node.engine.health.sicknesses.map(({ cause }) => cause);

it('a node with a full disk is sick, and answers eventual reads from a copy that keeps up', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, full] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  await letViewsRest(cluster);

  full.disk.isFull = true;
  await placeOrder(cluster, leader, 'ada', 'second');
  await cluster.until('the node is sick', () => causesOf(full).length > 0);
  expect(causesOf(full)).toEqual(['disk_full']);
  expect(await ordersOn(cluster, full, 'ada')).toEqual(['first', 'second']);

  full.disk.isFull = false;
  await cluster.until('the node is well', () => causesOf(full).length === 0);
  await cluster.settle();
});

it.each([
  { ids: ['a'], replicationFactor: 3 },
  { ids: ['a', 'b', 'c'], replicationFactor: 1 },
])('the only copy answers reads from a full disk: %j', async ({ ids, replicationFactor }) => {
  const cluster = new Cluster({ settings: { replicationFactor } });
  await cluster.start(...ids);
  const [full] = await nodesByRole(cluster);
  await placeOrder(cluster, full, 'ada', 'first');

  full.disk.isFull = true;
  await expect(placeOrder(cluster, full, 'ada', 'second')).rejects.toMatchObject({ code: 'STORAGE_FULL' });
  await cluster.until('the node is sick', () => causesOf(full).length > 0);
  await cluster.pass(1000);
  for (const node of cluster.nodes) expect(await ordersOn(cluster, node, 'ada')).toEqual(['first']);
});
