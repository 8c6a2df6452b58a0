import { expect, test } from 'vitest';
import { Cluster } from './support/cluster.js';
import { hasEvents, nodesByRole, ordersOn, placeOrder } from './support/steps.js';

test('a read that one disk refuses is no final answer while other replicas are well', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  await cluster.eventually('all replicas have the order', () => cluster.nodes.every(hasEvents));

  // A leader has nobody to pass the read on to, so it asks the caller to try again.
  const atLeader = leader.disk.failReads(({ kind }) => kind === 'commit');
  const refusal = await ordersOn(cluster, leader, 'ada').catch((error: unknown) => error);
  expect(atLeader.hasCaught).toBe(true);
  expect(refusal).toMatchObject({ code: 'UNAVAILABLE', retryable: true });
  atLeader.end();

  // A follower passes it on to the leader.
  const atFollower = follower.disk.failReads(({ kind }) => kind === 'commit');
  const answer = await ordersOn(cluster, follower, 'ada').catch((error: unknown) => error);
  expect(atFollower.hasCaught).toBe(true);
  expect(answer).toEqual(['first']);
});
