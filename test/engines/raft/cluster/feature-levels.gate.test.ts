import { expect, it, vi } from 'vitest';
import { CheckedStorage } from '../../../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../../../src/adapters/memory/memory-store.js';
import { encodeFounding } from '../../../../src/codec/rows.js';
import { FEATURE_LEVEL } from '../../../../src/core/feature-levels.js';
import { createModel, customer, defineIndex } from '../../../../src/core/model/index.js';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import { FOUNDING_KEY } from '../../../../src/partition/rows/keys.js';
import { MemoryCluster, type MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { aWrite } from '../../../support/store-requests.js';

const byEmail = defineIndex({
  name: 'email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
const model = createModel([customer], [byEmail]);
const everything = { keys: {}, limit: 10, pageToken: '', isDescending: false };

/** Each needs a level above the first. */
const CALLS: Record<string, (member: MemoryNode) => Promise<unknown>> = {
  'a value': ({ node }) => node.store.write(aWrite('ada', [{ name: 'cart', value: 1 }]), anyCall),
  'a search': ({ node }) => node.queries.find({ ...everything, index: 'email' }, anyCall),
  'a change of accounts': ({ node }) => node.store.changeAccess({ kind: 'turn_off' }, anyCall),
  'a split': ({ node }) => node.admin.splitPartition({ partition: 0, atHash: 1000 }),
};

/** A store that already has partitions founds its cluster at the first level. */
async function clusterOfFirstLevel(): Promise<MemoryCluster> {
  const first = new MemoryStore();
  const { storage } = await CheckedStorage.open(first, { unmergedSizeBytesMax: 1024 });
  const batch = storage.batch();
  batch.put(FOUNDING_KEY, encodeFounding({ clusterId: 'c', nodeId: 'n', partitionCount: 1, foundedAtMs: 1 }));
  await storage.commit(batch);
  await storage.close();
  const stores = [first];
  return await MemoryCluster.start({ nodes: 3, model, makeStore: () => stores.pop() ?? new MemoryStore() });
}

const clusterLogOf = ({ node }: MemoryNode) => raftOf(node).groups.replicas.get(CLUSTER_GROUP)!.log!;

it('every node asks for an upgrade that is missing, and none for one that is done', async () => {
  await using cluster = await clusterOfFirstLevel();
  for (const member of cluster.running) {
    for (const call of Object.values(CALLS))
      await expect(cluster.patiently(() => call(member))).rejects.toThrow('run `ringfold upgrade`');
    const redaction = {
      customerId: 'ada',
      aggregateType: 'customer',
      revision: 0,
      path: ['name'],
      replacement: new Uint8Array(),
    };
    await expect(cluster.patiently(() => member.node.store.redact(redaction, anyCall))).rejects.toThrow(
      'cannot redact events yet',
    );
  }
  await cluster.patiently(() => cluster.running[0]!.node.admin.upgrade({ checkOnly: false }, anyCall));
  expect(cluster.running.map(({ node }) => node.record!.featureLevel)).toEqual(Array(3).fill(FEATURE_LEVEL));
});

it('a node that has not heard of the upgrade yet refuses with an error that clients retry', async () => {
  await using cluster = await clusterOfFirstLevel();
  const lagging = cluster.running.find((member) => clusterLogOf(member).raft.role !== 'leader')!;
  const deafness = vi.spyOn(clusterLogOf(lagging), 'step').mockImplementation(() => undefined);
  const other = cluster.running.find((member) => member !== lagging)!;
  await cluster.patiently(() => other.node.admin.upgrade({ checkOnly: false }, anyCall));
  for (const call of Object.values(CALLS))
    await expect(call(lagging)).rejects.toMatchObject({ code: 'UNAVAILABLE', retryable: true });
  deafness.mockRestore();
  for (const call of Object.values(CALLS)) await cluster.patiently(() => call(lagging));
});
