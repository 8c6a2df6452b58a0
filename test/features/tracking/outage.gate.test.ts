import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { createModel } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { customer } from '../../../src/core/shop/customer.js';
import { WRITE_KEYS_STREAM } from '../../../src/core/shop/write-keys.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { aGet } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';

const CALM = { heartbeatMs: 100, electionTimeoutMs: 1000 };

it.each([WRITE_KEYS_STREAM.customerId, '$ringfold/digest-keys'])(
  'tracking stores what it can while the partition of %s has no majority',
  async (hiddenId) => {
    await using cluster = await MemoryCluster.start({
      nodes: 5,
      model: createModel([customer, activity]),
      settings: { partitions: 10, ...CALM },
    });
    const lost = cluster.holdersOf(cluster.partitionOf(hiddenId)).slice(0, 2);
    const [key, revoked] = [newWriteKey(false, randomBytes), newWriteKey(false, randomBytes)];
    const { store } = cluster.byId(lost[0]!).node;
    const { people } = cluster.byId(lost[0]!).node.features;
    await store.createWriteKey({ name: 'shop', isBrowser: false, key, rate: 0 }, anyCall);
    await store.createWriteKey({ name: 'old', isBrowser: false, key: revoked, rate: 0 }, anyCall);
    await store.revokeWriteKey({ name: 'old' }, anyCall);
    await cluster.replicasAgree();

    // A user needs two partitions: its own, and the one that says whether it was removed.
    const survives = (id: string) =>
      !lost.every((nodeId) => cluster.holdersOf(cluster.partitionOf(id)).includes(nodeId));
    const userIds = Array.from({ length: 250 }, (_, number) => `user-${number}`);
    const storable = userIds.filter((value) =>
      [value, ...people.services.hiddenIds.of({ kind: 'customer', value })].every(survives),
    );
    expect(storable.length).toBeGreaterThan(0);
    for (const nodeId of lost) await cluster.crash(cluster.byId(nodeId));

    // This node has read no key before the outage.
    const { node } = cluster.running[0]!;
    const batch = userIds.map((userId) => ({ type: 'page', userId, messageId: userId }));
    const isStored = async (userId: string) => {
      const found = await node.store.get(aGet(userId, { aggregateType: 'activity' }), anyCall);
      return found.status === 'found' && found.revision === 0;
    };
    const send = async () =>
      trackerOn(node, { clock: cluster.clock }).track((await node.features.writeKeys.find(key))!, undefined, {
        batch,
      });
    await cluster.until(async () => {
      await expect(send()).rejects.toThrow();
      return (await Promise.all(storable.map((userId) => isStored(userId).catch(() => false)))).every(
        Boolean,
      );
    }, 'the users of the other partitions are stored');
    expect(
      await Promise.resolve(node.features.writeKeys.find(revoked)).catch(() => undefined),
    ).toBeUndefined();
  },
);
