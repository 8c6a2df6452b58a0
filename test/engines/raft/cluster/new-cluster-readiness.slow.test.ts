import { expect, it } from 'vitest';
import { MemoryCluster, type MemoryNode } from '../../../support/memory-cluster.js';

const passes = ({ node: { readiness } }: MemoryNode) => readiness.isReady || readiness.isPartlyReady;

it('the last node of a new cluster is ready only once all partitions have their voters', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 1, settings: { partitions: 8 } });
  await cluster.add();
  const last = await cluster.add();
  await cluster.until(() => cluster.nodes.every(passes), 'all nodes pass /readyz?partial');
  const { partitions } = await last.node.admin.describeCluster();
  const voterCounts = partitions.map(
    ({ replicas }) => replicas.filter(({ role }) => role === 'voter').length,
  );
  expect(voterCounts).toEqual(Array(8).fill(3));
});

it('a new node does not wait for ever for voters that a stopped node keeps away', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 1, settings: { partitions: 1 } });
  await cluster.crash(await cluster.add());
  const { node } = await cluster.add();
  const reason = 'partitions that are still getting their voters: 1';
  await cluster.until(() => node.readiness.reasons.includes(reason), 'the node waits for voters');
  await cluster.until(() => node.readiness.isReady, 'the node is ready', 30_000);
});
