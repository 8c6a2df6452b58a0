import { expect, test } from 'vitest';
import { segmentsOf } from '../support/segments.js';
import { Cluster } from './support/cluster.js';
import { nodesByRole, placeOrder } from './support/steps.js';

test('the count of a segment outlasts a failed read while other replicas are well', async () => {
  const cluster = new Cluster();
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const { define, get } = segmentsOf(() => follower.node.store);
  await cluster.run(define('buyers', { did: 'order-placed' }));
  await placeOrder(cluster, leader, 'ada', 'first');
  await cluster.eventually('ada is counted', async () => (await get('buyers')).count === 1);

  const reads = leader.disk.failReads(({ kind }) => kind === 'posting');
  const answer = get('buyers').catch((error: unknown) => error);
  await cluster.until('the leader fails to read the count', () => reads.hasCaught);
  reads.end();

  expect(await cluster.run(answer)).toMatchObject({ status: 'live', count: 1 });
});
