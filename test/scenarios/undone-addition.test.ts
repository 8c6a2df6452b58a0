import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import {
  ERASE_SOON,
  GROUP,
  hasEvents,
  hasNoReplica,
  moveReplica,
  nodesByRole,
  placeOrder,
} from './support/steps.js';

test('a replica leaves when its addition is undone and its id is given to nobody', async () => {
  const cluster = new Cluster({ settings: ERASE_SOON });
  await cluster.start('a', 'b', 'c', 'd');
  const [leader, follower, other, spare] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  await cluster.eventually('the voters have the order', () => [leader, follower, other].every(hasEvents));

  // The leader adds a replica and fills it, but no other voter gets the entry that adds it.
  const lostEntries = cluster.network.drop(
    ({ to, group, message }) => to !== spare.id && group === GROUP && message?.kind === 'append_request',
  );
  await cluster.run(moveReplica(leader, { from: other, to: spare }));
  await cluster.eventually('the new replica is filled', () => hasEvents(spare));
  expect(lostEntries.hasCaught).toBe(true);
  const { replicaId, slot } = spare.disk.placeOf(GROUP);

  // The move is taken back, and the entry is lost with the leader.
  await cluster.run(moveReplica(leader, { from: spare, to: other }));
  await cluster.eventually('all nodes know that the move is taken back', async () => {
    for (const node of cluster.nodes)
      if ((await node.node.admin.describeCluster()).partitions[0]!.placement.includes(spare.id)) return false;
    return true;
  });
  leader.crash();
  const updates = cluster.network.watch(
    ({ from, group, leaderUpdate }) => from !== leader.id && group === GROUP && leaderUpdate !== undefined,
  );
  lostEntries.end();
  await cluster.until('another voter leads', () => updates.length > 0);
  expect(updates[0]!.leaderUpdate!.configuration.nextReplicaId).toBe(replicaId);

  await cluster.eventually('the replica has left', () => hasNoReplica(spare));
  await cluster.eventually('its rows are cleared', () => spare.disk.rows({ slot }).length === 0);
});
