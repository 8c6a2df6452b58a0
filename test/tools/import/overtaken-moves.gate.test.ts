/** An import moves an order to another buyer, while another writer appends to one of the two customers. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { customer, filter } from '../../../src/core/model/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';

let shop: ImportedShop;
beforeEach(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 2 }));
});
afterEach(() => shop.close());

const [ANA, BEN] = ['ana@example.com', 'ben@example.com'];
const NOTE = { type: 'note-added', data: { text: 'hello' } };
const [EARLIER, LATER] = ['2024-11-01T00:00:00Z', '2024-11-02T00:00:00Z'];
const NOTHING = { orders: 0, placed: 0, paid: 0, refunded: 0 };

/** Runs `beforeWrite` before each of the import's writes, which count from 0. Returns how many appends have conflicted. */
async function importOvertaken(stdin: string, beforeWrite: (place: number) => unknown): Promise<number> {
  const client = connect({ address: shop.node.address });
  const appendMany = client.appendMany.bind(client);
  let [writeCount, conflictCount] = [0, 0];
  client.appendMany = async (items, options) => {
    await beforeWrite(writeCount++);
    const outcomes = await appendMany(items, options);
    conflictCount += outcomes.filter(({ ok }) => !ok).length;
    return outcomes;
  };
  const words = ['import', '-', '--as-of', LATER, '--on-change', 'correct'];
  expect(await run(words, { stdin, connect: () => client })).toMatchObject({ exitCode: 0 });
  return conflictCount;
}

const addNotes = (customerId: string, count: number) =>
  shop.byAddress.append(customerId, new Array(count).fill(NOTE));

it.for(['former', 'new'] as const)(
  'all parts of the order move, however many events the %s buyer gets',
  async (which) => {
    for (let count = 1; count <= 6; count++) {
      const buyers = { former: `ana${count}@example.com`, new: `ben${count}@example.com` };
      const orderOf = (email: string) => table([shopifyOrder(email, count, 50)]);
      await shop.import(orderOf(buyers.former), '--as-of', EARLIER);
      // Only the store has the refund, so the file cannot bring it back.
      const refund = { orderId: `#${count}`, amount: { amountMinor: 1000, currency: 'EUR' } };
      await shop.byAddress.append(buyers.former, { type: 'payment-refunded', data: refund });
      await importOvertaken(orderOf(buyers.new), (place) => place === 0 && addNotes(buyers[which], count));
      expect([await shop.sums(buyers.former), await shop.sums(buyers.new)], `${count} events`).toMatchObject([
        NOTHING,
        { orders: 1, placed: 50, paid: 50, refunded: 10 },
      ]);
    }
  },
);

it('an order leaves its former buyer although only its billing name has to be sent again', async () => {
  const named = (email: string, name: string) => shopifyOrder(email, 2, 50, { 'Billing Name': name });
  const unpaid = { 'Financial Status': 'pending', 'Paid at': '', 'Outstanding Balance': 20 };
  await shop.import(table([named(ANA, 'Ana')]), '--as-of', EARLIER);
  // The first two notes let the second order match by chance. The next two make its name conflict again.
  const file = table([shopifyOrder(BEN, 1, 20, unpaid), named(BEN, 'Ben')]);
  await importOvertaken(file, (place) => place < 2 && addNotes(BEN, 2));
  expect([await shop.sums(ANA), await shop.sums(BEN)]).toMatchObject([NOTHING, { placed: 70, paid: 50 }]);
});

it("the import's own batches do not keep overtaking each other at one former buyer", async () => {
  const buyers = Array.from({ length: 24 }, (_, at) => `buyer${at}@example.com`);
  await shop.import(table(buyers.map((_, at) => shopifyOrder(ANA, at + 1, 50))), '--as-of', EARLIER);
  const file = table(buyers.map((email, at) => shopifyOrder(email, at + 1, 50)));
  // A batch conflicts once at most: after it has waited for another one. It has at least one order.
  expect(await importOvertaken(file, () => undefined)).toBeLessThan(buyers.length);
  expect(await shop.sums(ANA)).toMatchObject(NOTHING);
});

it("a refund stays with the former buyer if a filter drops the new buyer's copy, and each import says so", async () => {
  let dropsRefunds = false;
  const keep = ({ type }: { type: string }) => !dropsRefunds || type !== 'payment-refunded';
  await shop.close();
  shop = new ImportedShop(
    await startRealNode({ partitions: 2, intake: [filter({ name: 'no-refunds', of: customer, keep })] }),
  );
  const orderOf = (email: string) => table([shopifyOrder(email, 1, 50)]);
  await shop.import(orderOf(ANA), '--as-of', EARLIER);
  const refund = { orderId: '#1', amount: { amountMinor: 1000, currency: 'EUR' } };
  await shop.byAddress.append(ANA, { type: 'payment-refunded', data: refund });
  dropsRefunds = true;
  for (const attempt of ['first', 'second']) {
    const { exitCode, output } = await shop.import(orderOf(BEN), '--as-of', LATER, '--on-change', 'correct');
    expect(await shop.sums(ANA), attempt).toMatchObject({ refunded: 10 });
    expect(output, attempt).toContain('a filter of the model drops a stored payment-refunded');
    expect(exitCode, attempt).not.toBe(0);
  }
});
