import { expect, it } from 'vitest';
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
  const query = 'select count(*), sum(net_minor) from orders join customers using (customer_id)';
  expect(await rows(query)).toEqual([[CUSTOMERS, 5 * CUSTOMERS]]);
});
