import { expect, it } from 'vitest';
import { BusyCustomers } from '../../src/partition/write/busy-customers.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, aRemove } from '../support/store-requests.js';

it('finds a customer with a tenth of all appends, and forgets it after ten minutes', () => {
  const busy = new BusyCustomers();
  for (let at = 0; at < 10_000; at++) busy.count(at % 10 === 9 ? 'backend' : `user-${at}`);
  const listed = busy.list(9 * 60_000);
  expect(listed).toMatchObject([{ customerId: 'backend' }]);
  expect(listed[0]!.appends).toBeGreaterThan(1000 - 10_000 / 33);
  expect(listed[0]!.appends).toBeLessThan(1000);
  expect(busy.list(10 * 60_000)).toEqual([]);
});

it('only the leader lists a customer, and no node does after its removal or a split', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, settings: { partitions: 1 } });
  const { store } = cluster.running.find((member) => member !== cluster.leaderOf(0))!.node;
  const listed = async () => {
    const views = await Promise.all(
      cluster.running.map(({ id }) => store.describeNode({ nodeId: id, withBusiest: true }, anyCall)),
    );
    return views.flatMap(({ busiest }) => busiest!.customers.map(({ customerId }) => customerId));
  };
  for (const [id, length] of [
    ['ana', 100],
    ['backend', 110],
    ['quiet', 5],
  ] as const)
    await Promise.all(
      Array.from({ length }, (_, at) => store.append(anAppend(id, [anOrder(`${at}`)]), anyCall)),
    );
  expect(await listed()).toEqual(['backend', 'ana']);

  await store.remove(aRemove('ana'), anyCall);
  expect(await listed()).toEqual(['backend']);
  // A removal in the new partition would not reach the counts of the old one.
  await store.splitPartition({ partition: 0 }, anyCall);
  await cluster.until(() => cluster.leaderOf(1) !== undefined, 'the split is done');
  expect(await listed()).toEqual([]);
});
