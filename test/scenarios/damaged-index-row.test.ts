import { expect, test } from 'vitest';
import { Cluster, replicaOn } from './support/cluster.js';
import { findByEmail, MODEL_WITH_EMAIL_INDEX, register } from './support/customers.js';
import { nodesByRole } from './support/steps.js';

const EMAIL = 'ada@example.com';

test('a replica is replaced when a search meets a damaged row of an index', async () => {
  const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX });
  await cluster.start('a', 'b', 'c');
  const [leader] = await nodesByRole(cluster);
  const { replicaId } = (await cluster.run(replicaOn(leader)))!;
  await cluster.run(register(leader, 'ada', EMAIL));
  expect(await cluster.run(findByEmail(leader, EMAIL))).toEqual(['ada']);

  // Nothing but a search reads this row.
  const postings = leader.disk.rows({ kind: 'posting' });
  expect(postings).toHaveLength(1);
  leader.disk.damage(postings[0]!.key);
  const reads = leader.disk.watchReads(({ kind }) => kind === 'posting');
  await cluster.run(Promise.allSettled([findByEmail(leader, EMAIL)]));
  expect(reads, 'the search has read the row').not.toEqual([]);

  await cluster.eventually('the node has a new replica', async () => {
    const replica = await replicaOn(leader);
    return replica !== undefined && replica.replicaId !== replicaId;
  });
  await cluster.settle();
  expect(await cluster.run(findByEmail(leader, EMAIL))).toEqual(['ada']);
});
