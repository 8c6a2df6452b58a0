import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { encodeFounding } from '../../src/codec/rows.js';
import { FOUNDING_KEY } from '../../src/partition/rows/keys.js';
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
