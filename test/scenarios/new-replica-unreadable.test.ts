import { expect, test } from 'vitest';
import { Cluster, replicaOn } from './support/cluster.js';
import { GROUP, hasEvents, ordersOn, placeOrder } from './support/steps.js';

test('a new replica that cannot be read at first is opened later, without a restart', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await placeOrder(cluster, a, 'ada', 'first');

  // A node opens all its replicas when it first gets the cluster record, so that must be over.
  const b = cluster.add('b');
  const partitionMessages = cluster.network.drop(({ group }) => group === GROUP);
  await cluster.run(b.start());
  await cluster.run(b.node.joined);

  const failedRead = b.disk.failReads(
    ({ kind, slot }) => kind === 'replicaState' && slot === b.disk.placeOf(GROUP).slot,
  );
  partitionMessages.end();
  await cluster.until('the new replica cannot be read', () => failedRead.hasCaught);
  failedRead.end();
  const { replicaId } = b.disk.placeOf(GROUP);
  expect(await cluster.run(replicaOn(b))).toBeUndefined();

  await cluster.eventually('the replica is opened and filled', () => hasEvents(b));
  await cluster.settle();
  expect(b.disk.placeOf(GROUP).replicaId).toBe(replicaId);
  expect(await ordersOn(cluster, b, 'ada')).toEqual(['first']);
});
