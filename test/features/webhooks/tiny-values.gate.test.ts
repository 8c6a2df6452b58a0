import { afterAll, beforeAll, expect, it } from 'vitest';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { SHOPIFY_CUSTOMER, SHOPIFY_ORDER, STRIPE_CHARGE, WOO_ORDER } from './payloads.js';

let shop: TrackedShop;
beforeAll(async () => {
  shop = await TrackedShop.start();
  for (const vendor of ['shopify', 'stripe', 'woocommerce']) await shop.connect(vendor, { vendor }, 's');
});
afterAll(() => shop.close());

const names = (count: number) => Array.from({ length: count }, (_, at) => `n${at}`);
const fields = (count: number) => Object.fromEntries(names(count).map((name) => [name, 1]));

it.for([
  [
    '20,000 objects',
    'shopify',
    'orders/create',
    { ...SHOPIFY_ORDER, note_attributes: Array(20_001).fill({}) },
  ],
  ['10,000 field names', 'stripe', 'charge.succeeded', { ...STRIPE_CHARGE, metadata: fields(10_001) }],
  [
    '2,000,000 cells',
    'woocommerce',
    'order.created',
    { ...WOO_ORDER, ...fields(1000), x: Array(2000).fill(null) },
  ],
  ['5,000 parts', 'shopify', 'customers/create', { ...SHOPIFY_CUSTOMER, tags: names(5001).join() }],
] as const)('a webhook with over %s is rejected by that limit', async ([limit, vendor, topic, object]) => {
  expect((await shop.deliver(vendor, signed(vendor, topic, object, 's'))).body).toEqual({
    result: 'rejected',
  });
  expect((await shop.admin.writeKeys.rejected(vendor))[0]!.detail).toContain(limit);
});

it('a report with very many traits changes the known ones, and tries only the first new ones', async () => {
  const report = (traits: object) =>
    shop.client.report({ source: 'crm', customerId: 'ana', profile: { traits: { ...traits } } });
  await report({ plan: 'trial', gone: 1 });
  // Only eight of these fit, so the short trait after them would find room.
  const long = Object.fromEntries(names(300).map((name) => [name, 'x'.repeat(990)]));
  const { warnings } = await report({ ...long, short: 1, plan: 'pro', gone: null });
  expect(warnings).toMatchObject([{ code: 'too-many-traits', message: expect.stringContaining('283 more') }]);
  const { traits } = Object(await shop.client.get('ana')).state.profile;
  expect(Object.keys(traits)).toEqual([...names(8), 'plan']);
  expect(traits.plan).toBe('pro');
});

it.for([
  ['consents', /consents must have at most \d+ purposes/],
  ['traits', /traits must have at most 10000 traits/],
] as const)('a report with too many %s is refused before each is checked', async ([part, text]) => {
  const profile = { [part]: fields(10_001) };
  await expect(shop.client.report({ source: 'crm', customerId: 'bo', profile })).rejects.toThrow(text);
});

it('a tracked order with too many products is stored without them', async () => {
  const properties = { order_id: 'A', total: 5, products: Array(5001).fill({}) };
  expect((await shop.post('track', { userId: 'cy', event: 'Order Completed', properties })).status).toBe(200);
  expect(await shop.admin.writeKeys.warnings('shop')).toMatchObject([{ reason: 'bad-products' }]);
});
