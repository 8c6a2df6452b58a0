import { expect, test } from 'vitest';
import { eventsOf, orderIdsOf } from '../support/store-requests.js';
import { Cluster, replicaOn } from './support/cluster.js';
import { LEAVING, placeOrders, STAYING } from './support/customers.js';
import { CHILD_GROUP, leaveBehind, PARTITION_GROUP, SHORT_LOG } from './support/log-entries.js';
import { splitWhileWaitingForSlot } from './support/split-without-copy.js';
import type { StoryNode } from './support/story-node.js';

const CUSTOMER = LEAVING[0]!;

test('a snapshot makes no replica of the new partition on a node that has passed the split', async () => {
  const cluster = new Cluster({ settings: SHORT_LOG });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = (await cluster.placement()) as [StoryNode, StoryNode];
  await cluster.run(placeOrders(leader, CUSTOMER, 'first'));

  // The follower passes the split without a copy, and hears nothing from the new partition.
  const fromChild = cluster.network.drop(
    ({ to, group, message }) => to === follower.id && group === CHILD_GROUP && message !== undefined,
  );
  await splitWhileWaitingForSlot(cluster, { leader, follower });
  expect(follower.disk.placeOf(CHILD_GROUP).slot).toBe(0);

  // The old partition's log grows beyond the end of the new one's. Then the follower needs a snapshot.
  for (let count = 0; count < 10; count++)
    await cluster.run(placeOrders(leader, STAYING[0]!, `order-${count}`));
  const { slot } = follower.disk.placeOf(PARTITION_GROUP);
  await leaveBehind(cluster, { leader, follower }, STAYING[0]!);
  await cluster.until(
    'the follower has a snapshot',
    () => follower.disk.placeOf(PARTITION_GROUP).slot !== slot,
  );

  // A replica made of a leftover copy would acknowledge an index of the old log, which stops the leader.
  const acknowledgements = cluster.network.watch(
    ({ from, group, message }) =>
      from === follower.id &&
      group === CHILD_GROUP &&
      message?.kind === 'append_response' &&
      !message.isRejected,
  );
  fromChild.end();
  await cluster.until("the follower answers the new partition's leader", () => acknowledgements.length > 0);
  expect(leader.log.filter((line) => line.startsWith('error'))).toEqual([]);

  await cluster.run(placeOrders(leader, CUSTOMER, 'second'));
  await cluster.eventually("the follower's replica of the new partition has caught up", async () => {
    return (await replicaOn(follower, 1))?.appliedIndex === (await replicaOn(leader, 1))?.commitIndex;
  });
  const events = await cluster.run(eventsOf(follower.node.store, CUSTOMER, { consistency: 'eventual' }));
  expect(orderIdsOf(events)).toEqual(['first', 'second']);
});
