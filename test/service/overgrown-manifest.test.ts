import { expect, it } from 'vitest';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { SortedStore } from '../support/sorted-store.js';

class GrowingStore extends SortedStore {
  overgrownManifestBytes: number | undefined;
}

it('a node reports an overgrown MANIFEST for as long as its store does', async () => {
  const store = new GrowingStore();
  const node = await openTestNode({ store, settings: { partitions: 1 } });
  const { responseSerialize, responseDeserialize } = CONTROL_CALLS.describeNode;
  for (const sizeBytes of [5e9, undefined]) {
    store.overgrownManifestBytes = sizeBytes;
    const view = responseDeserialize(responseSerialize(await node.admin.describeNode(anyCall)));
    expect(view.overgrownManifestBytes).toBe(sizeBytes);
  }
  await node.close();
});
