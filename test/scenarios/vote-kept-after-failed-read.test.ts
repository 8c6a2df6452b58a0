import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import { GROUP, hasEvents, isSnapshot, nodesByRole, ordersOn, placeOrder } from './support/steps.js';

/** Longer than a leader takes to remove a replica that reports damage, but shorter than a failed read is retried. */
const HEARTBEATS = 25;

test('a replica that cannot read for a moment keeps its vote, so the partition survives damage to another', async () => {
  const cluster = new Cluster({ settings: { customerCacheBytes: 0 } });
  await cluster.start('a', 'b', 'c');
  const [leader, unreadable, damaged] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  await cluster.eventually('all replicas have the order', () => cluster.nodes.every(hasEvents));
  const { replicaId } = unreadable.disk.placeOf(GROUP);

  // One follower stops at a failed read. No replacement could arrive quickly.
  const copies = cluster.network.hold((sent) => isSnapshot(sent));
  const failedRead = unreadable.disk.failReads(({ kind }) => kind === 'customer');
  await placeOrder(cluster, leader, 'bob', 'second');
  await cluster.until('a follower has stopped', () => unreadable.hasLogged('a replica has stopped'));
  expect(failedRead.hasCaught).toBe(true);
  const heartbeats = cluster.network.watch(
    ({ to, group, message }) => to === damaged.id && group === GROUP && message?.kind === 'heartbeat',
  );
  await cluster.until('the leader has had time to react', () => heartbeats.length >= HEARTBEATS);

  // The other follower finds a damaged row.
  for (const { key } of damaged.disk.rows({ kind: 'commit' })) damaged.disk.damage(key);
  const reports = cluster.network.watch(
    ({ from, failure }) => from === damaged.id && !!failure?.isQuarantined,
  );
  await ordersOn(cluster, damaged, 'ada').catch(() => undefined);
  await cluster.until('the leader has learned of the damage', () => reports.length > 0);

  failedRead.end();
  copies.end();
  await cluster.settle();
  expect(unreadable.disk.placeOf(GROUP).replicaId).toBe(replicaId);
  await placeOrder(cluster, leader, 'ada', 'third');
  expect(await ordersOn(cluster, damaged, 'bob')).toEqual(['second']);
});
