import { expect, it, vi } from 'vitest';
import { FEATURE_LEVEL } from '../../../../src/core/feature-levels.js';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import type { MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { clusterAtPreviousLevel } from '../../../support/previous-level.js';
import { raftOf } from '../../../support/raft-node.js';

const useNewFeature = ({ node }: MemoryNode) => node.engine.catalog.requireLevel(FEATURE_LEVEL, 'fly');
const clusterLogOf = ({ node }: MemoryNode) => raftOf(node).groups.replicas.get(CLUSTER_GROUP)!.log!;

it('every node asks for an upgrade that is missing, and none for one that is done', async () => {
  await using cluster = await clusterAtPreviousLevel(1, { nodes: 3 });
  for (const member of cluster.running)
    await expect(cluster.patiently(() => useNewFeature(member))).rejects.toThrow(
      'cannot fly yet: run `ringfold upgrade`',
    );
  await cluster.patiently(() => cluster.running[0]!.node.admin.upgrade({ checkOnly: false }, anyCall));
  expect(cluster.running.map(({ node }) => node.record!.featureLevel)).toEqual(Array(3).fill(FEATURE_LEVEL));
  for (const member of cluster.running) await useNewFeature(member);
});

it('a node that has not heard of the upgrade yet refuses with an error that clients retry', async () => {
  await using cluster = await clusterAtPreviousLevel(1, { nodes: 3 });
  const lagging = cluster.running.find((member) => clusterLogOf(member).raft.role !== 'leader')!;
  const deafness = vi.spyOn(clusterLogOf(lagging), 'step').mockImplementation(() => undefined);
  const other = cluster.running.find((member) => member !== lagging)!;
  await cluster.patiently(() => other.node.admin.upgrade({ checkOnly: false }, anyCall));
  await expect(useNewFeature(lagging)).rejects.toMatchObject({ code: 'UNAVAILABLE', retryable: true });
  deafness.mockRestore();
  await cluster.patiently(() => useNewFeature(lagging));
});
