import { expect, test } from 'vitest';
import { replicaKey } from '../../src/partition/rows/keys.js';
import { Cluster } from './support/cluster.js';
import { CLUSTER_GROUP, GROUP, hasEvents, ordersOn, placeOrder } from './support/steps.js';

test.for([
  { subject: 'a partition', group: GROUP },
  { subject: 'the cluster record', group: CLUSTER_GROUP },
])('a replica of $subject that a full disk refused is made when there is room', async ({ group }) => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await placeOrder(cluster, a, 'ada', 'first');

  // The disk of a new node fills up just before the batch that records the replica.
  const b = cluster.add('b');
  const recording = b.disk.holdWrites(({ puts }) => puts.some(({ key }) => key.equals(replicaKey(group))));
  await cluster.run(b.start());
  await cluster.until('the replica is about to be recorded', () => recording.hasCaught);
  b.disk.isFull = true;
  recording.end();
  await cluster.until('the disk refuses the batch', () => b.disk.refusedWrites > 0);
  expect(b.disk.placeOf(group).slot).toBe(0);

  b.disk.isFull = false;
  await cluster.until('the replica is made', () => b.disk.placeOf(group).slot !== 0);
  await cluster.settle();
  expect(hasEvents(b)).toBe(true);
  expect(await ordersOn(cluster, b, 'ada')).toEqual(['first']);
});
