import { readFile } from 'node:fs/promises';
import { beforeAll, expect, it } from 'vitest';
import { runOn } from '../../support/backup-repository.js';
import { ConnectedShop, shopifyCustomer, stripeCharge, stripeCustomer, wooOrder } from './connected-shop.js';

const ANONYMISED = ['deleted@site.invalid', '2026-06-01T10:00:00Z'] as const;

let shop: ConnectedShop;

beforeAll(async () => {
  shop = await ConnectedShop.start({ partitions: 1 });
  return () => shop.shop.close();
});

async function requestsOf(email: string) {
  const id = await shop.idOf({ email });
  return (await shop.shop.admin.writeKeys.deletions()).filter(({ personId }) => personId === id);
}

it("a shop's retention differs from an erasure, also after the request was dismissed", async () => {
  const email = 'rita@example.com';
  await shop.send(wooOrder(770011, email), wooOrder(770012, email));
  await shop.send(wooOrder(770011, ...ANONYMISED), wooOrder(770011, ...ANONYMISED));
  const [request] = await requestsOf(email);
  expect(request).toMatchObject({
    deleted: [{ kind: 'order', id: '770011' }],
    remaining: { orders: 1, payments: 0 },
  });
  expect((await runOn(shop.shop.node, ['write-key', 'deletions'])).stdout).toContain(
    'deleted: the buyer of order 770011 (order.updated)\n  remains: 1 order, last on 20',
  );
  await shop.run('identifiers', 'release', request!.identifier);
  await shop.send(wooOrder(770012, ...ANONYMISED));
  expect(await requestsOf(email)).toMatchObject([
    { deleted: [{ id: '770011' }, { id: '770012' }], remaining: { orders: 0 } },
  ]);
  await shop.erase(email);
  expect(await shop.tracesOf('"770011')).toEqual([]);
});

it('a deleted duplicate leaves the other account and its payment', async () => {
  const email = 'dov@example.com';
  await shop.send(
    stripeCustomer('cus_DovEmpty', email),
    stripeCustomer('cus_DovPaying', email),
    stripeCharge('ch_dov', 'cus_DovPaying', email),
    ['stripe', 'customer.deleted', { id: 'cus_DovEmpty', email }],
  );
  expect(await requestsOf(email)).toMatchObject([
    {
      deleted: [{ kind: 'customer', id: 'cus_DovEmpty', topic: 'customer.deleted' }],
      remaining: { orders: 0, payments: 1, accounts: ['stripe cus_DovPaying'] },
    },
  ]);
});

it("WooCommerce's default erasure lists nobody, so the guide names the setting", async () => {
  const email = 'eli@example.com';
  const user = { id: 88, email, role: 'customer', date_created_gmt: '2025-01-05T09:00:00' };
  const erased = {
    ...user,
    date_modified_gmt: '2026-06-01T09:00:00',
    billing: { first_name: '', email: '' },
  };
  expect(await shop.send(wooOrder(31, email), ['woocommerce', 'customer.updated', erased])).toEqual([
    'stored',
    'stored',
  ]);
  expect(await requestsOf(email)).toEqual([]);
  await shop.send(wooOrder(31, ...ANONYMISED));
  expect(await requestsOf(email)).toMatchObject([{ remaining: { accounts: ['woocommerce 88'] } }]);
  await shop.send(['woocommerce', 'customer.deleted', { id: 88 }]);
  // The buyer and the account are two linked customers, and each has a request.
  expect((await requestsOf(email)).map(({ remaining }) => remaining?.accounts)).toEqual([[], []]);
  expect(await readFile('docs/guides/connect-a-shop.md', 'utf8')).toContain(
    'woocommerce_erasure_request_removes_order_data',
  );
});

it('a removal without --person warns if identifiers can bring the customer back', async () => {
  await shop.send(shopifyCustomer(91, 'noa@example.com'));
  const id = (await shop.idOf({ email: 'noa@example.com' }))!;
  expect(await shop.run('remove', id, '--yes', '--receipt')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('not suppressed'),
    stderr: expect.stringContaining('--person'),
  });
  await shop.shop.client.append('plain', { type: 'tagged', data: { tag: 'new' } });
  expect(await shop.run('remove', 'plain', '--yes')).toMatchObject({ exitCode: 0, stderr: '' });
});
