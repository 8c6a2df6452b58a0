import { expect, it } from 'vitest';
import type { CustomerStore } from '../../src/core/customer-store.js';
import type { Ticker } from '../../src/ports/ticker.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anOrder } from '../support/store-requests.js';

const CUSTOMERS = Array.from({ length: 8 }, (_, at) => `customer-${at}`);
const APPENDS = 20;

it('each replica applies and shows what was appended, although no tick comes to look after forgotten work', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  for (const { node } of cluster.nodes)
    for (const ticker of Reflect.get(node.engine, 'tickers') as Ticker[]) ticker.stop();
  const localStores = cluster.nodes.map(({ node }) => Reflect.get(node, 'localStore') as CustomerStore);
  const appendAndLook = async (customerId: string) => {
    const { store } = cluster.leaderOf(cluster.partitionOf(customerId))!.node;
    for (let at = 0; at < APPENDS; at++) {
      const append = anAppend(customerId, [anOrder(`${at}`)]);
      const { sessionToken, lastRevision: revision } = await store.append(append, anyCall);
      const get = aGet(customerId, { consistency: 'session', sessionToken });
      const found = await Promise.all(localStores.map((localStore) => localStore.get(get, anyCall)));
      for (const one of found) expect(one).toMatchObject({ revision });
    }
    // For this one nobody waits.
    await store.append(anAppend(customerId, [anOrder('last')]), anyCall);
  };
  await Promise.all(CUSTOMERS.map(appendAndLook));
  await cluster.replicasAgree();
});
