import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StartNodeOptions } from '../../src/embedded.js';
import { askHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../support/shop-exports.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const FIXTURES = fileURLToPath(new URL('./fixtures/imported-at-level-6/', import.meta.url));
const FILES = [
  ...['shopify-orders.csv', 'stripe-payments.csv', 'stripe-charges.json'],
  ...['woocommerce-orders.csv', 'woocommerce-orders.json'],
];
const CUSTOMERS = ['ines', 'jan', 'kira', 'lev', 'mo', 'nell', 'otto', 'pam', 'rui'].map(
  (name) => `${name}@example.com`,
);

const text = (file: string) => readFileSync(join(FIXTURES, file), 'utf8');
const total = { amountMinor: 100, currency: 'EUR' };
const items = [{ sku: 'P-1', quantity: 1 }];
const placed = { type: 'order-placed', data: { orderId: 'A-1', itemCount: 1, total, items } };

describe('files that commit 4faa682 has imported', () => {
  it('give the sums and items of a first import when they are imported again', async () => {
    const [old, fresh] = [await oldShop(), await shopWith({})];
    for (const file of FILES) {
      expect(await fresh.import(text(file))).toMatchObject({ exitCode: 0 });
      expect(await old.import(text(file))).toMatchObject({ exitCode: 0 });
    }
    expect(await contents(old)).toEqual(await contents(fresh));
    expect(await contents(old)).toMatchObject([
      { paid: 26, lines: ['2 Kettle', '1 Sieve'] },
      { paid: 45, refunded: 6 },
      { placed: 500, paid: 150 },
      { paid: 80, refunded: 20 },
      { paid: 33, refunded: 3 },
      { paid: 12.8, refunded: 3 },
      { items: 5, refunded: 4 },
      { items: 0, cancelled: 12 },
      { paid: 19, refunded: 5 },
    ]);
    for (const file of FILES) {
      const again = await old.import(text(file));
      expect(again, again.output).toMatchObject({ exitCode: 0, events: 0, correctedEvents: 0 });
    }
  });

  it('are no change where it has read a mapping of the user differently', async () => {
    const old = await oldShop();
    const again = (file: string, content = text(file)) =>
      old.import(content, '--mapping', join(FIXTURES, file.replace(/\.\w+$/, '.mapping.json')));
    for (const correctedEvents of [2, 0])
      expect(await again('bills.csv')).toMatchObject({ exitCode: 0, correctedEvents });
    expect(await old.sums('vic')).toMatchObject({ orders: 1, items: 6, placed: 9.5, paid: 9.5 });
    expect(await again('bills.csv', text('bills.csv').replace('7.00', '8.00'))).toMatchObject({
      exitCode: 4,
    });
    expect(await again('visits.jsonl')).toMatchObject({
      exitCode: 0,
      events: 0,
      changedEvents: 1,
      output: expect.stringContaining('An earlier version stored 1 event'),
    });
  });

  it('say what no event can correct', async () => {
    const old = await oldShop();
    const { output } = await old.import(text('woocommerce-orders.json'));
    expect(output).toContain('ringfold remove 0');
    expect(output).toContain('The stored time stays');
    expect((await old.import(text('woocommerce-orders.csv'))).output).toContain('The stored count stays');
  });

  it('do not count twice with the file of the other side', async () => {
    const old = await oldShop();
    const time = '2024-09-02 11:00:04';
    const charge = stripePayment('ines@example.com', 'ch_ines', 26, { 'Created date (UTC)': time });
    expect(await old.import(table([{ ...charge, Description: 'Order #71' }]))).toMatchObject({ exitCode: 0 });
    expect(await old.sums('ines@example.com')).toMatchObject({ paid: 26 });
    // The stored charge has no description, which proves nothing.
    const paid = { 'Paid at': '2024-09-06 11:00:03 +0000', 'Refunded Amount': 5 };
    const order = table([shopifyOrder('mo@example.com', 75, 33, paid)]);
    expect(await old.import(order)).toMatchObject({
      exitCode: 4,
      output: expect.stringContaining('--on-overlap'),
    });
    expect(await old.sums('mo@example.com')).toMatchObject({ paid: 33, refunded: 3 });
    expect(await old.import(order, '--on-overlap', 'merge')).toMatchObject({ exitCode: 0 });
    expect(await old.sums('mo@example.com')).toMatchObject({ paid: 33, refunded: 5 });
  });
});

describe("that commit's store", () => {
  it('takes the items of a model file, and leaves out those that this model lacks', async () => {
    const old = await oldShop({ model: [join(FIXTURES, 'own-customer.ts')] });
    const line = JSON.stringify({ customerId: 'sam', ...placed });
    for (const events of [1, 0]) expect(await old.import(line)).toMatchObject({ exitCode: 0, events });
    expect(await old.events('sam')).toMatchObject([placed]);
    const file = table([shopifyOrder('tom@example.com', 90, 14)]);
    const leftOut = { exitCode: 0, output: expect.stringContaining('model does not take them') };
    expect(await old.import(file)).toMatchObject({ ...leftOut, events: 3 });
    expect(await old.import(file)).toMatchObject({ ...leftOut, events: 0 });
  });

  it('lists and searches its customers', async () => {
    const { node, client } = await oldShop();
    await client.append('zoe', { type: 'registered', data: { name: 'Zoë Quill' } });
    const ask = async (path: string) => (await askHttp(node.httpUrl!, `GET /v1/${path}`)).json;
    await expect
      .poll(() => ask('persons?sort=orders&descending'))
      .toMatchObject({ count: (await client.list().toArray()).length });
    expect((await ask('persons?descending')).persons[0]).toMatchObject({ name: 'Zoë Quill', orders: 0 });
    await expect
      .poll(() => ask('search?q=quill+zoe'))
      .toMatchObject({ customers: [{ customerId: 'zoe' }], failures: [] });
    expect(await ask('segments')).toEqual({ segments: [] });
  });
});

async function oldShop(options: StartNodeOptions = {}): Promise<ImportedShop> {
  const root = await temporaryDirectory();
  const input = brotliDecompressSync(readFileSync(join(FIXTURES, 'store.tar.br')));
  execFileSync('tar', ['-x', '-C', root], { input });
  return await shopWith({ ephemeral: false, dataDir: join(root, 'store'), ...options });
}

async function shopWith(options: StartNodeOptions): Promise<ImportedShop> {
  const shop = new ImportedShop(await startRealNode(options));
  onTestFinished(() => shop.close());
  return shop;
}

function contents(shop: ImportedShop) {
  return Promise.all(
    CUSTOMERS.map(async (id) => ({ ...(await shop.sums(id)), lines: await shop.items(id) })),
  );
}
