import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import { CLUSTER_GROUP, discardedSlots, ordersOn, placeOrder } from './support/steps.js';

test('a node that cannot read the cluster record in a snapshot fetches another snapshot', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await placeOrder(cluster, a, 'ada', 'first');

  const b = cluster.add('b');
  const failedRead = b.disk.failReads(
    ({ kind, slot }) => kind === 'record' && b.disk.rows({ kind, slot }).length > 0,
  );
  await cluster.run(b.start());
  await cluster.until('the record in the snapshot cannot be read', () => failedRead.hasCaught);
  failedRead.end();
  const unreadSlot = failedRead.caught[0]!.slot;
  expect(discardedSlots(b)).toContain(unreadSlot);

  await cluster.run(b.node.joined, 'the node knows its cluster');
  expect(b.disk.placeOf(CLUSTER_GROUP).slot).not.toBe(unreadSlot);
  await cluster.settle();
  expect(await ordersOn(cluster, b, 'ada')).toEqual(['first']);
});
