import { expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { aRemove, aSubscription, orderIdOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, STAYING, tracesOf } from './support/customers.js';
import { GROUP, nodesByRole, placeOrder } from './support/steps.js';

test('a replica that is still writing a split sends nothing of the customers who have left', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const [leaving, removed] = LEAVING as [string, string];
  const request = { ...aSubscription(), removals: true };
  const steps = follower.node.store.subscribe(request, anyCall)[Symbol.asyncIterator]();
  const received: string[] = [];
  const receive = async (...wanted: string[]) => {
    while (!wanted.every((item) => received.includes(item))) {
      const step = await cluster.run(steps.next(), `the subscriber has ${wanted}`);
      if (step.done) expect.fail('the subscription has ended');
      const { events, removals = [] } = step.value;
      received.push(...removals.map(() => 'removal'), ...events.map(orderIdOf));
    }
  };
  await placeOrder(cluster, leader, removed, 'first');
  await receive('first');

  // The subscriber falls behind: its node fetches only one step ahead.
  await placeOrder(cluster, leader, STAYING[0]!, 'fetched');
  await cluster.eventually('the follower has the order', () =>
    tracesOf('fetched', follower).includes('commit'),
  );
  await cluster.run(leader.node.store.remove(aRemove(removed), anyCall));
  await placeOrder(cluster, leader, leaving, 'leaving');
  await placeOrder(cluster, leader, STAYING[0]!, 'staying');
  await cluster.eventually('the follower has all orders', () =>
    tracesOf('staying', follower).includes('commit'),
  );

  // The follower learns of the split from the cluster record before it gets the entry.
  const lag = cluster.network.drop(
    ({ to, group, message }) =>
      to === follower.id &&
      group === GROUP &&
      message?.kind === 'append_request' &&
      message.entries.length > 0,
  );
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.eventually(
    'the follower knows the new partition',
    async () => (await follower.node.admin.describeCluster()).partitions.length === 2,
  );
  const split = follower.disk.holdWrites(({ puts }) => puts.some(({ kind }) => kind === 'range'));
  lag.end();
  await cluster.until('the replica has applied the split', () => split.hasCaught);
  // The split ends the feed. No other node answers, so the subscription returns to the follower's own replica.
  const calls = cluster.network.drop((sent) => sent.from === follower.id && sent.request !== undefined);
  await receive('staying');

  calls.end();
  split.end();
  await placeOrder(cluster, leader, leaving, 'last');
  await receive('last');
  expect(received.toSorted()).toEqual(['fetched', 'first', 'last', 'leaving', 'removal', 'staying']);
});
