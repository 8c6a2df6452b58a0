import { expect, it, onTestFinished } from 'vitest';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';

it("stores an order that shares only its number with a linked customer's tracked order", async () => {
  const shop = await TrackedShop.start();
  onTestFinished(() => shop.close());
  const email = 'ana@example.com';
  const properties = { order_id: '1001', total: 30, currency: 'EUR' };
  const batch = [
    { type: 'track', anonymousId: 'device', event: 'Order Completed', properties },
    { type: 'identify', userId: 'u-17', anonymousId: 'device', traits: { email } },
  ];
  await shop.post('batch', { batch });
  const order = shopifyOrder(email, 1001, 45, { 'Cancelled at': '2024-10-02 12:00:00 +0000' });
  expect(await shop.import(table([order]), '--identify')).toMatchObject({ exitCode: 0 });
  expect(await shop.sums('u-17')).toMatchObject({ placed: 45, cancelled: 45 });
});
