import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../../src/core/errors.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../../src/core/feature-levels.js';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import { sleep } from '../../../../src/ports/clock.js';
import type { MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { clusterAtPreviousLevel } from '../../../support/previous-level.js';
import { raftOf } from '../../../support/raft-node.js';
import { anAppend, anOrder } from '../../../support/store-requests.js';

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

it('a member that has missed the upgrade gets only the record, until it reports newer software', async () => {
  await using cluster = await clusterAtPreviousLevel(1, { nodes: 3 });
  await cluster.settled();
  const [first, , away] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
  const { catalog } = first.node.engine;
  const recorded = () => catalog.record!.members.find(({ nodeId }) => nodeId === away.id)!;
  await cluster.crash(away);
  // A member that was heard a moment ago would be marked alive again.
  await sleep(cluster.clock, 5000);
  const member = { ...recorded(), featureLevelMax: PREVIOUS_LEVEL };
  await cluster.patiently(() => catalog.propose({ kind: 'update_member', member }));
  await cluster.patiently(() => catalog.propose({ kind: 'mark_dead', nodeId: away.id }));
  await cluster.until(() => recorded().status === 'dead', 'the member is dead');
  await cluster.patiently(() => first.node.admin.upgrade({ checkOnly: false }, anyCall));
  await cluster.patiently(() => first.node.store.append(anAppend('ada', [anOrder('one')]), anyCall));

  cluster.network.intercept = (_, request) => {
    if (request.kind === 'proposal') throw new RingfoldError('UNAVAILABLE', 'its report is lost');
    return undefined;
  };
  await cluster.restart(away);
  const appliedIndex = () => away.node.partitions[0]!.scope().appliedIndex;
  await cluster.until(() => away.node.record?.featureLevel === FEATURE_LEVEL, 'it has the record');
  await sleep(cluster.clock, 2000);
  expect(appliedIndex()).toBeLessThan(first.node.partitions[0]!.scope().appliedIndex);

  cluster.network.intercept = undefined;
  await cluster.replicasAgree();
  expect(recorded().featureLevelMax).toBe(FEATURE_LEVEL);
});
