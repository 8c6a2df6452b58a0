import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CustomerState } from '../../../src/core/model/index.js';
import { withAddressIds } from '../../support/customer-ids.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';

let shop: TrackedShop;
let number = 1000;

beforeAll(async () => {
  shop = await TrackedShop.start();
});
afterAll(() => shop.close());

type ImportedOrder = [total: number, columns: Record<string, string | number>];

const A_YEAR_BEFORE = { 'Created at': '2023-10-01 12:00:00 +0000', 'Paid at': '2023-10-01 12:00:05 +0000' };
const refunded = (amount: number) => ({
  'Financial Status': 'partially_refunded',
  'Refunded Amount': amount,
});

describe.each([
  ['import', 'link', 'track'],
  ['import', 'track', 'link'],
  ['track', 'import', 'link'],
] as const)('two customers with one order number: %s, %s, %s', (...names) => {
  /** Imports an order for each customer, and tracks messages for the second. Returns the person's sums. */
  async function spendAfter(orders: ImportedOrder[], event: string, totals: (number | undefined)[]) {
    number++;
    const ids = [`a-${number}@example.com`, `b-${number}@example.com`] as const;
    await withAddressIds(shop.client, ...ids);
    const steps = {
      async import() {
        for (const [at, order] of orders.entries()) {
          const file = table([shopifyOrder(ids[at]!, number, ...order)]);
          const { exitCode, output } = await shop.import(file, '--customer-id', 'Email');
          expect(exitCode, output).toBe(0);
        }
      },
      link: () => shop.client.link(...ids),
      async track() {
        for (const total of totals) {
          const message = { userId: ids[1], event, properties: { order_id: number, total } };
          expect((await shop.post('track', message)).body).toEqual({ success: true });
        }
      },
    };
    for (const name of names) await steps[name]();
    const { state }: { state: CustomerState } = Object(await shop.client.person(ids[1]));
    return state.spend.EUR;
  }

  it("cancels the sender's order, although the other is cancelled", async () => {
    const earlier: ImportedOrder = [50, { ...A_YEAR_BEFORE, 'Cancelled at': '2023-10-02 12:00:00 +0000' }];
    const spend = await spendAfter([earlier, [80, {}]], 'Order Cancelled', [undefined]);
    expect(spend).toMatchObject({ placedMinor: 13_000, cancelledMinor: 13_000 });
  });

  it("refunds the sender's order, although the other is refunded", async () => {
    const earlier: ImportedOrder = [50, { ...A_YEAR_BEFORE, ...refunded(50) }];
    const spend = await spendAfter([earlier, [80, {}]], 'Order Refunded', [30]);
    expect(spend).toMatchObject({ placedMinor: 13_000, refundedMinor: 8000 });
  });

  it('counts each refund once if both have the same order', async () => {
    const order: ImportedOrder = [50, refunded(10)];
    // With the same time, the import would find the first customer, and store no copy.
    const copy: ImportedOrder = [50, { ...refunded(10), 'Created at': '2024-09-29 18:17:00 +0000' }];
    const spend = await spendAfter([order, copy], 'Order Refunded', [10, 5]);
    expect(spend).toMatchObject({ placedMinor: 5000, refundedMinor: 1500 });
  });
});
