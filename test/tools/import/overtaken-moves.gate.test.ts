/** An import moves an order to another buyer, while another writer appends to one of the two customers. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';

let shop: ImportedShop;
beforeEach(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 2 }));
});
afterEach(() => shop.close());

const NOTE = { type: 'note-added', data: { text: 'hello' } };

/** Runs `overtake` between the import's plan and its first write. */
async function importOvertaken(stdin: string, overtake: () => Promise<unknown>): Promise<void> {
  const client = connect({ address: shop.node.address });
  const appendMany = client.appendMany.bind(client);
  let overtaking: Promise<unknown> | undefined;
  client.appendMany = async (items, options) => {
    overtaking ??= overtake();
    await overtaking;
    return await appendMany(items, options);
  };
  const words = ['import', '-', '--as-of', '2024-11-02T00:00:00Z', '--on-change', 'correct'];
  expect(await run(words, { stdin, connect: () => client })).toMatchObject({ exitCode: 0 });
}

it.for(['former', 'new'] as const)(
  'all parts of the order move, however many events the %s buyer gets',
  async (which) => {
    for (let count = 1; count <= 6; count++) {
      const buyers = { former: `ana${count}@example.com`, new: `ben${count}@example.com` };
      const orderOf = (email: string) => table([shopifyOrder(email, count, 50, { 'Refunded Amount': 10 })]);
      await shop.import(orderOf(buyers.former), '--as-of', '2024-11-01T00:00:00Z');
      await importOvertaken(orderOf(buyers.new), () =>
        shop.client.append(buyers[which], new Array(count).fill(NOTE)),
      );
      expect([await shop.sums(buyers.former), await shop.sums(buyers.new)], `${count} events`).toMatchObject([
        { orders: 0, placed: 0, paid: 0, refunded: 0 },
        { orders: 1, placed: 50, paid: 50, refunded: 10 },
      ]);
    }
  },
);
