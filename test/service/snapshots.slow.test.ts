import { expect, it } from 'vitest';
import { decodeHistories } from '../../src/client/calls/encoded-histories.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder } from '../support/store-requests.js';

const PARTITIONS = 6;

async function customersAt({ admin }: RingfoldNode): Promise<string[]> {
  const found: string[] = [];
  for (let partition = 0; partition < PARTITIONS; partition++)
    for await (const { histories } of admin.snapshot({ partition }, anyCall))
      for (const { events, customerId } of decodeHistories(histories))
        if (events.length > 0) found.push(customerId);
  return found.toSorted();
}

it('every node gives a snapshot of every partition, whoever holds it', async () => {
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    settings: { partitions: PARTITIONS, replicationFactor: 1 },
  });
  const customers = Array.from({ length: 40 }, (_, at) => `c${at}`);
  for (const customer of customers)
    await cluster.patiently(() =>
      cluster.running[0]!.node.store.append(anAppend(customer, [anOrder('1')]), anyCall),
    );
  for (const { node } of cluster.running) {
    expect(node.partitions.length).toBeLessThan(PARTITIONS);
    expect(await customersAt(node)).toEqual(customers.toSorted());
  }
});
