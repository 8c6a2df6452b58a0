import { expect, it } from 'vitest';
import { askMembers } from '../../../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../../../src/cli/status/findings.js';
import { hostOf } from '../../../../src/core/cluster/zones.js';
import { sleep } from '../../../../src/ports/clock.js';
import { MemoryCluster, type MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { anAppend, anOrder } from '../../../support/store-requests.js';

const SEEDS = ['a:7403', 'b:7403', 'c:7403'];
const WAITS = 'the new cluster waits for its replicas on the other hosts';
/** Longer than the wait before a preferred node gets a leadership. */
const SETTLE_MS = 7000;

const append = async ({ node }: MemoryNode, customerId = 'ada') =>
  await node.store.append(anAppend(customerId, [anOrder('one')]), anyCall);

/** Restarts a founder with `--bootstrap`, on host `a`. Nobody has joined it yet. */
async function bootstrap(cluster: MemoryCluster, join = SEEDS): Promise<MemoryNode> {
  const founder = cluster.nodes[0]!;
  await cluster.stop(founder);
  Object.assign(founder.settings, { bootstrap: true, join });
  await cluster.restart(founder, undefined, 'a:7402');
  await cluster.until(() => hostOf(founder.node.record!.members[0]!) === 'a', 'the record has its host');
  return founder;
}

it('takes no write through any node until every group has voters on three hosts', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 1, settings: { partitions: 4 } });
  const founder = await bootstrap(cluster);
  for (const address of ['a:7412', 'a:7422', 'b:7402']) await cluster.add({}, address);
  await sleep(cluster.clock, SETTLE_MS);
  for (const member of cluster.nodes)
    for (const customerId of ['ada', 'bob', 'cy', 'di'])
      await expect(append(member, customerId)).rejects.toThrow(WAITS);
  expect(founder.node.readiness.reasons).toContainEqual(expect.stringContaining(WAITS));
  const check = { kind: 'check', restoreId: 'restore', cutVersions: [] } as const;
  for (const { node } of cluster.nodes)
    await expect(node.store.restoreBackup(check, anyCall)).rejects.toThrow(WAITS);
  const { admin } = founder.node;
  const view = await admin.describeCluster();
  const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
  expect(findingsOf({ ...view, members })).toContainEqual(
    expect.objectContaining({ severity: 'problem', message: expect.stringContaining(WAITS) }),
  );
  expect(founder.node.engine.isPartlyReady).toBe(false);
  expect([0, 1, 2, 3].flatMap((partition) => cluster.holdersOf(partition))).toEqual(
    Array(4).fill(founder.id),
  );

  await cluster.stop(founder);
  await cluster.restart(founder, undefined, 'a:7402');
  await expect(append(founder)).rejects.toThrow(WAITS);

  const joined = cluster.add({}, 'c:7402');
  await cluster.patiently(() => append(founder));
  const hostOfNode = (id: string) =>
    hostOf(founder.node.record!.members.find(({ nodeId }) => nodeId === id)!);
  const hostsOfGroups = [0, 1, 2, 3, 4].map((group) => {
    const { replicas } = raftOf(founder.node).groups.table.get(group)!.configuration;
    return new Set(replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => hostOfNode(nodeId)))
      .size;
  });
  expect(hostsOfGroups).toEqual([3, 3, 3, 3, 3]);
  await joined;
  await cluster.settled();
});

it.each([
  { why: 'it has data', join: SEEDS, replicationFactor: 3, hasData: true },
  { why: 'it keeps one replica', join: SEEDS, replicationFactor: 1, hasData: false },
  { why: 'the seeds share a host', join: ['a:7403', 'a:7413'], replicationFactor: 3, hasData: false },
  { why: 'they are local', join: ['localhost:7403', '127.0.0.1:7413'], replicationFactor: 3, hasData: false },
])('does not wait if $why', async ({ join, replicationFactor, hasData }) => {
  await using cluster = await MemoryCluster.start({ nodes: 1, settings: { replicationFactor } });
  if (hasData) await append(cluster.nodes[0]!, 'bob');
  const founder = await bootstrap(cluster, join);
  expect(await cluster.patiently(() => append(founder))).toMatchObject({ lastRevision: 0 });
});
