import { expect, it } from 'vitest';
import { batchesOf } from '../../../src/lib/async/batches.js';
import { orderEvent, startSqlNode } from '../sql.js';

/** DuckDB has another way to insert 122,880 rows or more. */
const CUSTOMERS = 124_000;
const BATCH = 1000;

it('loads more customers than fit in a row group of DuckDB', { timeout: 300_000 }, async () => {
  const { client, rows } = await startSqlNode();
  const events = orderEvent('order-placed', 'one', 5);
  for (let first = 0; first < CUSTOMERS; first += BATCH)
    await client.appendMany(
      Array.from({ length: BATCH }, (_, at) => ({ customerId: `c${first + at}`, events })),
    );
  const query =
    'select count(*), sum(total_minor - cancelled_minor) from orders join customers using (customer_id)';
  expect(await rows(query)).toEqual([[CUSTOMERS, 5 * CUSTOMERS]]);
});

it('has each linked customer once, if a person spans two pages of lookups', {
  timeout: 120_000,
}, async () => {
  const { client, rows } = await startSqlNode();
  // A page has 2,000 customers.
  const persons = Array.from({ length: 1200 }, (_, at) => [`o'neil-${at}`, `guest-${at}`] as const);
  const events = orderEvent('order-placed', 'one', 5);
  await client.appendMany(persons.flat().map((customerId) => ({ customerId, events })));
  for (const batch of batchesOf(persons, 50))
    await Promise.all(batch.map(([one, other]) => client.link(one, other)));
  const query = 'select count(*), count(distinct customer_id), count(distinct person_id) from customers';
  expect(await rows(query)).toEqual([[2400, 2400, 1200]]);
});
