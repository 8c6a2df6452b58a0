/** A first load derives states and orders from the feed, with the same result as lookups and a later update. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect, type SubscribeOptions } from '../../../src/client/index.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { orderEvent, startSqlNode } from '../sql.js';

const rowsOf = (...tables: string[]) =>
  `${tables.map((name) => `select t::VARCHAR from ${name} t`).join(' union all ')} order by 1`;
const SALES = rowsOf('customers', 'orders', 'order_items', 'payments');
const items = [{ sku: 'tea', quantity: 1, price: { amountMinor: 500, currency: 'EUR' } }];

it('looks up only the streams that the feed has not given whole', async () => {
  const { client, command } = await startSqlNode({ partitions: 1 });
  const mirror = ['--mirror', join(await temporaryDirectory(), 'copy.duckdb')];
  await command([SALES, ...mirror]);
  await client.append('back', orderEvent('order-placed', 'old', 1));
  await client.remove('back');
  const ids = ['back', ...Array.from({ length: 12 }, (_, at) => `buyer-${at}`)];
  await client.append('gone', { type: 'registered', data: { name: 'Gone' } });
  for (const id of ids)
    await client.append(id, [
      { type: 'registered', data: { name: `"${id}" 👋` } },
      orderEvent('order-placed', 'one', 500, { items }),
      orderEvent('payment-received', 'one', 500),
      orderEvent('payment-refunded', 'one', id.length),
    ]);
  await client.link('buyer-1', 'buyer-2');

  /** The load receives the changes of `meanwhile` just before it has caught up. */
  const load = async (query: string, meanwhile?: () => Promise<unknown>) => {
    const lookedUp: string[] = [];
    const watching: typeof connect = (options) => {
      const real = connect(options);
      const [getMany, subscribe] = [real.getMany.bind(real), real.subscribe.bind(real)];
      return Object.assign(real, {
        getMany: (asked: string[], more: object) => lookedUp.push(...asked) && getMany(asked, more),
        subscribe(filter: SubscribeOptions) {
          const feed = subscribe(filter);
          const all = feed[Symbol.asyncIterator]();
          async function* delayed() {
            for await (const item of { [Symbol.asyncIterator]: () => all }) {
              if (item.kind === 'caughtUp' && meanwhile) {
                await meanwhile();
                yield (await all.next()).value;
              }
              yield item;
            }
          }
          return Object.assign(feed, { [Symbol.asyncIterator]: delayed });
        },
      });
    };
    const { stdout, stderr } = await command([query, '--json'], { connect: watching });
    expect(stdout, stderr).toContain('buyer-7');
    expect(stdout).toBe((await command([query, '--json', ...mirror])).stdout);
    return lookedUp;
  };

  // The other one is the partition's last stream.
  expect((await load(rowsOf('states', 'events'))).sort()).toEqual(['back', expect.any(String)]);
  expect(await load(SALES, () => client.remove('gone'))).toHaveLength(3);
  await load(SALES, () => client.append('buyer-3', orderEvent('order-cancelled', 'one', 500)));
  await load(SALES, () => client.redact('buyer-4', 0, 'name'));

  // These tables leave the events of folded streams out, and read them again for a link or a later change.
  const orders = rowsOf('customers', 'orders');
  await client.append('copy', orderEvent('order-placed', 'one', 500));
  await client.link('copy', 'buyer-5');
  await load(orders);
  await load(orders, () => client.append('buyer-6', orderEvent('order-cancelled', 'one', 500)));
  await load(orders, () => client.redact('buyer-8', 0, 'name'));
  await load(orders, () => client.remove('buyer-9'));
});
