import { expect, test } from 'vitest';
import { HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { Cluster } from './support/cluster.js';
import { SHORT_LOG } from './support/log-entries.js';
import { splitWhileWaitingForSlot } from './support/split-without-copy.js';
import { nodesByRole } from './support/steps.js';

test('a replica that applies a split while it waits for a slot takes part in the next split', async () => {
  const cluster = new Cluster({ settings: SHORT_LOG });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  await splitWhileWaitingForSlot(cluster, { leader, follower });
  await cluster.settle();

  const { child } = await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.eventually('the second split is done', async () => {
    const { partitions } = await leader.node.admin.describeCluster();
    return partitions.some(({ partition, start, end }) => partition === child && end > start);
  });
  expect(await cluster.partition(0, leader)).toMatchObject({ start: 0, end: HASH_SPACE_SIZE / 4 });
});
