import { expect, it } from 'vitest';
import type { NodeWiring } from '../../src/engines/raft/node-wiring.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anOrder } from '../support/store-requests.js';

const CUSTOMERS = Array.from({ length: 8 }, (_, at) => `customer-${at}`);
const APPENDS = 20;

it('each replica applies and shows what was appended, although no tick comes to look after forgotten work', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  const wirings = cluster.nodes.map(({ node }) => Reflect.get(node, 'wiring') as NodeWiring);
  for (const { tickers } of wirings) for (const ticker of tickers) ticker.stop();
  const appendAndLook = async (customerId: string) => {
    const { store } = cluster.leaderOf(cluster.partitionOf(customerId))!.node;
    for (let at = 0; at < APPENDS; at++) {
      const append = anAppend(customerId, [anOrder(`${at}`)]);
      const { sessionToken, lastRevision: revision } = await store.append(append, anyCall);
      const get = aGet(customerId, { consistency: 'session', sessionToken });
      const found = await Promise.all(wirings.map(({ localStore }) => localStore.get(get, anyCall)));
      for (const one of found) expect(one).toMatchObject({ revision });
    }
    // For this one nobody waits.
    await store.append(anAppend(customerId, [anOrder('last')]), anyCall);
  };
  await Promise.all(CUSTOMERS.map(appendAndLook));
  await cluster.replicasAgree();
});
