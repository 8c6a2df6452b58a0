import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';
import { storeUnmarked } from './earlier-version.js';

let shop: ImportedShop;
let email: string;
let no = 3000;

beforeAll(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 1 }));
});
afterAll(() => shop.close());
beforeEach(() => {
  email = `buyer${++no}@example.com`;
});

const exported = (total: number, more: Record<string, string | number> = {}) =>
  table([shopifyOrder(email, no, total, more)]);
const asOf = (day: number) => ['--as-of', `2024-11-0${day}T00:00:00Z`];
const CORRECT = ['--on-change', 'correct'];
const CANCELLED = { 'Cancelled at': '2024-10-09 08:00:00 +0000' };

describe('a dated export', () => {
  it('needs consent for an edit, and then outranks every older one', async () => {
    await shop.import(exported(90), ...asOf(1));
    expect(await shop.import(exported(60), ...asOf(3))).toMatchObject({ exitCode: 4, events: 0 });
    await shop.import(exported(60), ...asOf(3), ...CORRECT);
    expect(await shop.import(exported(70, CANCELLED), ...asOf(2))).toMatchObject({ exitCode: 0 });
    expect(await shop.import(exported(90))).toMatchObject({ exitCode: 0, events: 0 });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, placed: 60, paid: 60, cancelled: 0 });
  });

  it('takes back a refund and a cancellation that it lacks only on request', async () => {
    await shop.import(exported(90, { ...CANCELLED, 'Refunded Amount': 5 }), ...asOf(1));
    expect((await shop.import(exported(90), ...asOf(2))).output).toContain('denial-ignored');
    expect(await shop.sums(email)).toMatchObject({ cancelled: 90, refunded: 5 });
    await shop.import(exported(90), ...asOf(2), ...CORRECT);
    expect(await shop.sums(email)).toMatchObject({ cancelled: 0, refunded: 0, items: 1 });
  });

  it('does not lower what an undated file has stored after its date', async () => {
    await shop.import(exported(90, { 'Refunded Amount': 25 }));
    expect((await shop.import(exported(90, { 'Refunded Amount': 5 }), ...asOf(1))).output).toContain(
      'undated-stays',
    );
    expect(await shop.sums(email)).toMatchObject({ refunded: 25 });
  });

  it('leaves a removed customer out, and restores one on request', async () => {
    await shop.import(exported(90), ...asOf(1));
    await shop.byAddress.remove(email);
    expect(await shop.import(exported(90), ...asOf(2))).toMatchObject({ exitCode: 1, events: 0 });
    await shop.import(exported(90), ...asOf(2), '--on-removed', 'restore');
    await shop.import(exported(90, { 'Refunded Amount': 5 }), ...asOf(3));
    expect(await shop.import(exported(90, { 'Refunded Amount': 5 }))).toMatchObject({
      exitCode: 0,
      events: 0,
    });
    expect(await shop.sums(email)).toMatchObject({ orders: 1, paid: 90, refunded: 5 });
  });
});

describe('an import that another writer overtakes', () => {
  /** Lets the other writer act between the import's decision and its appends. */
  async function importOvertaken(stdin: string, write: () => Promise<unknown>, ...words: string[]) {
    const client = connect({ address: shop.node.address });
    const appendMany = client.appendMany.bind(client);
    let writing: Promise<unknown> | undefined;
    client.appendMany = async (items, options) => {
      if (items.some(({ events }) => JSON.stringify(events).includes('payment-received')))
        writing ??= write();
      await writing;
      return await appendMany(items, options);
    };
    expect(await run(['import', '-', ...words], { stdin, connect: () => client })).toMatchObject({
      exitCode: 0,
    });
    expect(writing).toBeDefined();
  }

  it('compares a line again that has met its revision by chance', async () => {
    const data = { orderId: `#${no}`, amount: { amountMinor: 9000, currency: 'EUR' } };
    await importOvertaken(exported(90), () =>
      shop.byAddress.append(email, { type: 'payment-received', data }),
    );
    expect(await shop.sums(email)).toMatchObject({ orders: 1, paid: 90 });
  });

  it('yields to a newer export of the same order', async () => {
    await importOvertaken(exported(90), () => shop.import(exported(60), ...asOf(2)), ...asOf(1), ...CORRECT);
    expect(await shop.sums(email)).toMatchObject({ orders: 1, placed: 60, paid: 60 });
  });
});

describe('an undated export', () => {
  it('corrects a cancellation together with its order', async () => {
    await shop.import(exported(90, CANCELLED));
    expect(await shop.import(exported(60, CANCELLED), ...CORRECT)).toMatchObject({ exitCode: 0 });
    expect(await shop.sums(email)).toMatchObject({ placed: 60, cancelled: 60, paid: 60 });
  });

  it('corrects a payment whose outstanding balance an earlier version has ignored', async () => {
    await storeUnmarked(shop.client, exported(90, { 'Paid at': '2024-10-08 12:00:00 +0000' }));
    expect((await shop.import(exported(90, { 'Outstanding Balance': 10 }))).output).toContain(
      'amount-misread',
    );
    expect(await shop.sums(email)).toMatchObject({ paid: 80 });
  });
});
