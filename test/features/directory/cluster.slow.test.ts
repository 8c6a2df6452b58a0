/** The list of persons, when other nodes own most partitions. */
import { expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { anOrder } from '../../support/store-requests.js';

it("sorts by the owners' figures, also when an owner has just stopped", async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  const { store } = cluster.nodes[0]!.node;
  const { append, link } = peopleOf(() => store);
  const ids = Array.from({ length: 30 }, (_, at) => `c${at}`);
  for (const [at, id] of ids.entries()) await append(id, anOrder(id, 100 - at));
  await append('guest', anOrder('guest', 1));
  await link('c0', 'guest');
  const request = { sort: 'ordered', descending: true, recount: false, partial: false, limit: 50 } as const;
  const listAt = (at: number) =>
    cluster.patiently(async () => cluster.nodes[at]!.node.store.listPersons(request, anyCall));
  const expected = { count: 30, persons: ids.map((id) => ({ id })) };
  expect(await listAt(0)).toMatchObject(expected);
  await cluster.stop(cluster.nodes[2]!);
  expect(await listAt(1)).toMatchObject(expected);
});
