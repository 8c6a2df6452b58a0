import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { decodeClusterRecord, encodeClusterRecord } from '../../src/codec/cluster-record.js';
import { decodeReplicaPlace } from '../../src/codec/replica-rows.js';
import { encodeFounding } from '../../src/codec/rows.js';
import type { ClusterRecord } from '../../src/core/cluster/cluster-record.js';
import { CLUSTER_GROUP } from '../../src/engines/raft/group-ids.js';
import { FOUNDING_KEY, replicaKey, SlotKeys } from '../../src/partition/rows/keys.js';
import type { KeyValueStore } from '../../src/ports/key-value-store.js';
import { MemoryCluster } from './memory-cluster.js';

type Options = Parameters<typeof MemoryCluster.start>[0];

/** A store that has partitions already founds a cluster that waits for `ringfold upgrade`. */
export async function storeAtPreviousLevel(partitionCount: number): Promise<MemoryStore> {
  const store = new MemoryStore();
  const { storage } = await CheckedStorage.open(store, { unmergedSizeBytesMax: 1024 });
  const batch = storage.batch();
  batch.put(FOUNDING_KEY, encodeFounding({ clusterId: 'c', nodeId: 'n', partitionCount, foundedAtMs: 1 }));
  await storage.commit(batch);
  await storage.close();
  return store;
}

export async function clusterAtPreviousLevel(
  partitionCount: number,
  options: Options,
): Promise<MemoryCluster> {
  const stores = [await storeAtPreviousLevel(partitionCount)];
  return await MemoryCluster.start({ ...options, makeStore: () => stores.pop() ?? new MemoryStore() });
}

/** Changes the cluster record in the store of a stopped node, as if an older release had left it. */
export async function rewriteRecord(store: KeyValueStore, changes: Partial<ClusterRecord>): Promise<void> {
  const { storage } = await CheckedStorage.open(store, { unmergedSizeBytesMax: 1024 });
  const key = new SlotKeys(decodeReplicaPlace(storage.getSync(replicaKey(CLUSTER_GROUP))!).slot).record();
  const batch = storage.batch();
  batch.put(key, encodeClusterRecord({ ...decodeClusterRecord(storage.getSync(key)!), ...changes }));
  await storage.commit(batch);
  await storage.close();
}
