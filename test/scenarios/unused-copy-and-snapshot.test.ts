import { expect, test } from 'vitest';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import { Cluster, replicaOn } from './support/cluster.js';
import { LEAVING, STAYING } from './support/customers.js';
import { leaveBehind, SHORT_LOG } from './support/log-entries.js';
import { splitWhileWaitingForSlot } from './support/split-without-copy.js';
import { GROUP, nodesByRole, ordersOn, placeOrder } from './support/steps.js';

const CHILD_GROUP = groupOf(1);
const CUSTOMER = LEAVING[0]!;

test('a snapshot makes no replica of the new partition on a node that has passed the split', async () => {
  const cluster = new Cluster({ settings: SHORT_LOG });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, CUSTOMER, 'first');

  // The follower passes the split without a copy, and hears nothing from the new partition.
  const fromChild = cluster.network.drop(
    ({ to, group, message }) => to === follower.id && group === CHILD_GROUP && message !== undefined,
  );
  await splitWhileWaitingForSlot(cluster, { leader, follower });
  expect(follower.disk.placeOf(CHILD_GROUP).slot).toBe(0);

  // The old partition's log grows beyond the end of the new one's. Then the follower needs a snapshot.
  for (let count = 0; count < 10; count++) await placeOrder(cluster, leader, STAYING[0]!, `order-${count}`);
  const { slot } = follower.disk.placeOf(GROUP);
  await leaveBehind(cluster, { leader, follower }, STAYING[0]!);
  await cluster.until('the follower has a snapshot', () => follower.disk.placeOf(GROUP).slot !== slot);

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

  await placeOrder(cluster, leader, CUSTOMER, 'second');
  await cluster.eventually("the follower's replica of the new partition has caught up", async () => {
    return (await replicaOn(follower, 1))?.appliedIndex === (await replicaOn(leader, 1))?.commitIndex;
  });
  expect(await ordersOn(cluster, follower, CUSTOMER)).toEqual(['first', 'second']);
});
