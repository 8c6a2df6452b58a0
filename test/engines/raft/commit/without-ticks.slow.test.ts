import { expect, it } from 'vitest';
import { MemoryCluster } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { aGet, anAppend, anOrder } from '../../../support/store-requests.js';

const CUSTOMERS = Array.from({ length: 8 }, (_, at) => `customer-${at}`);
const APPENDS = 20;
const TICK_MS = 50;

it('each replica applies and shows what was appended, although no tick comes to pick up forgotten work', async () => {
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    settings: { heartbeatMs: 2 * TICK_MS, electionTimeoutMs: 20 * TICK_MS },
  });
  for (const { clock } of cluster.nodes) clock.stall(TICK_MS);
  const appendAndRead = async (customerId: string) => {
    const { store } = cluster.leaderOf(cluster.partitionOf(customerId))!.node;
    for (let at = 0; at < APPENDS; at++) {
      const append = anAppend(customerId, [anOrder(`${at}`)]);
      const { sessionToken, lastRevision: revision } = await store.append(append, anyCall);
      const get = aGet(customerId, { consistency: 'session', sessionToken });
      const found = await Promise.all(cluster.nodes.map(({ node }) => node.store.get(get, anyCall)));
      for (const one of found) expect(one).toMatchObject({ revision });
    }
    // No read waits for this one.
    await store.append(anAppend(customerId, [anOrder('last')]), anyCall);
  };
  await Promise.all(CUSTOMERS.map(appendAndRead));
  await cluster.replicasAgree();
  expect(cluster.nodes.map(({ node }) => node.proxiedRequests)).toEqual([0, 0, 0]);
  for (const { clock } of cluster.nodes) clock.goOn();
});
