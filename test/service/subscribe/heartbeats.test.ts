import { describe, expect, it } from 'vitest';
import type { SubscribeRequest, SubscriptionStep } from '../../../src/core/customer-store.js';
import { take } from '../../support/collect.js';
import { grpcPairs } from '../../support/grpc-pair.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { aSubscription } from '../../support/store-requests.js';

const pairs = grpcPairs();

/** Subscribes at the first node, and records what happens once it has caught up. */
async function follow(cluster: MemoryCluster, more: Partial<SubscribeRequest>) {
  const seen = { steps: [] as SubscriptionStep[], timesMs: [] as number[], failure: undefined as unknown };
  const record = async () => {
    for await (const step of cluster.nodes[0]!.node.store.subscribe(aSubscription(more), anyCall)) {
      if (seen.steps.length === 0 && !step.caughtUp) continue;
      seen.steps.push(step);
      seen.timesMs.push(cluster.clock.monotonicMs());
    }
  };
  record().catch((failure) => Object.assign(seen, { failure }));
  await cluster.until(() => seen.steps.length > 0, 'the subscription has caught up');
  return seen;
}

describe('a quiet subscription', () => {
  it('repeats its checkpoint at least every 5 seconds, if its port wants heartbeats', async () => {
    await using cluster = await MemoryCluster.start({ nodes: 1 });
    const silent = await follow(cluster, {});
    const { steps, timesMs } = await follow(cluster, { heartbeats: true, removals: true });
    await cluster.until(() => steps.length === 3, 'two heartbeats have come');
    const heartbeat = { events: [], checkpoint: steps[0]!.checkpoint, caughtUp: false, tellsRemovals: true };
    expect(steps.slice(1)).toEqual([heartbeat, heartbeat]);
    for (const at of [1, 2])
      expect(timesMs[at]! - timesMs[at - 1]!).toSatisfy((ms) => ms >= 4000 && ms <= 5100);
    expect(silent.steps).toHaveLength(1);
  });

  it('sends no heartbeat while a partition is out of reach, and then fails', async () => {
    await using cluster = await MemoryCluster.start({ nodes: 2, settings: { replicationFactor: 1 } });
    const seen = await follow(cluster, { heartbeats: true });
    cluster.isolate(cluster.nodes[1]!);
    await cluster.until(() => seen.failure !== undefined, 'the subscription has failed');
    expect(seen.failure).toMatchObject({ code: 'UNAVAILABLE' });
    // It waits 10 seconds for the partition. A heartbeat may have come before the node noticed the loss.
    expect(cluster.clock.monotonicMs() - seen.timesMs.at(-1)!).toBeGreaterThan(9000);
  });

  it('gets heartbeats at the gRPC port', async () => {
    const { client, store } = await pairs.open();
    await take(client.subscribe(), 1);
    expect(store.calls).toMatchObject([{ request: { heartbeats: true } }]);
  });
});
