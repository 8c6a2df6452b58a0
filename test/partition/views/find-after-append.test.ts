import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { times } from '../../support/thorough.js';

const CUSTOMERS = times(90, 10_000);
const CALLERS = 4;

it('finds a customer by email right after its append, at every node', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, model: builtInModel });
  const stores = cluster.nodes.map(({ node }) => node.store);
  const missed: string[] = [];
  let next = 0;
  const caller = async () => {
    while (next < CUSTOMERS) {
      const at = next++;
      // Every node takes appends for every node that is asked.
      const [writer, reader] = [stores[at % 3]!, stores[Math.floor(at / 3) % 3]!];
      const email = `c${at}@example.com`;
      const append = anAppend(`c${at}`, [anEvent('registered', { email })]);
      await cluster.patiently(() => writer.append(append, anyCall));
      const search = {
        index: 'email',
        keys: { equals: email },
        limit: 10,
        pageToken: '',
        isDescending: false,
      };
      const { customers } = await cluster.patiently(() => reader.find(search, anyCall));
      if (customers.map(({ customerId }) => customerId).join() !== `c${at}`) missed.push(email);
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  expect(missed).toEqual([]);
});
