import { expect, test } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { findByEmail, placeOrders, register } from './support/customers.js';

test('the first query for a built-in index does not disturb the step that is under way', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  await cluster.run(placeOrders(a, 'ada', 'tea'));
  await cluster.run(findByEmail(a, 'ada@example.com'));

  // The job's next step looks for customers who have left. Meanwhile the query has the views loaded again.
  const keys = a.disk.holdWrites(({ puts }) => puts.some(({ kind }) => kind === 'posting'));
  await cluster.run(register(a, 'ada', 'ada@example.com'));
  await cluster.until('the job saves the key', () => keys.hasCaught);
  const request = { index: 'order', keys: { equals: 'tea' }, limit: 10, pageToken: '', isDescending: false };
  const query = a.node.queries.find(request, anyCall);
  await cluster.pass(0);
  keys.end();

  expect((await cluster.run(query)).customers).toMatchObject([{ customerId: 'ada' }]);
  expect(await cluster.run(findByEmail(a, 'ada@example.com'))).toEqual(['ada']);
  expect(a.log.filter((line) => line.includes('do not go on'))).toEqual([]);
});
