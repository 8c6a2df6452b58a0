import { it } from 'vitest';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { ROLLOUT_SETTINGS, tryRollout } from '../support/rollout-trial.js';
import { oldModel } from '../support/wishlist-models.js';

it('no call fails while a model is rolled out, taken back and rolled out again', async () => {
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    model: oldModel,
    settings: { ...ROLLOUT_SETTINGS, heartbeatMs: 100, electionTimeoutMs: 500 },
  });
  await tryRollout({
    until: cluster.until,
    patiently: cluster.patiently,
    running: () => cluster.running.map(({ node }) => node),
    async restart(at, model) {
      const member = cluster.nodes[at]!;
      await member.node.handOver(500);
      await cluster.stop(member);
      await cluster.restart(member, model);
      // Leaderships would take long to return by themselves.
      for (const [partition, { id }] of cluster.nodes.entries())
        await cluster.patiently(() => member.node.admin.transferLeader(partition, id, anyCall));
    },
  });
});
