import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ROLES } from '../../../src/core/access/roles.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { postTracked } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode({ trackingListen: '127.0.0.1:0' });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await shop.stop();
});

it('an order message in activity shows a masked account what the order shows', async () => {
  const { writeKeys } = shop.adminWith(shop.rootToken);
  const shown = { order_id: 'A', total: 5, products: [{ sku: 'mug', quantity: 1 }] };
  const properties = {
    ...shown,
    email: 'secret@example.com',
    shipping_address: { street: 'secret' },
    products: [{ ...shown.products[0], engraving: 'secret' }],
  };
  for (const [isBrowser, events] of [
    [false, ['Order Updated', 'order_updated', 'Completed Order', 'CANCELED-ORDER']],
    [true, ['Order Completed', 'Order Refunded']],
  ] as const) {
    const { key } = await writeKeys.create(`key-${isBrowser}`, { isBrowser });
    const batch = events.map((event) => ({ type: 'track', userId: 'ana', event, properties }));
    await postTracked(`${shop.node.trackingUrl}/v1/batch`, { batch }, key);
  }
  const aggregate = 'activity';
  const token = await shop.grant('analyst', { ...ROLES.analyst, segments: true });
  const analyst = shop.clientWith(token);
  const events = await collect(analyst.read('ana', { aggregate }));
  expect(events.map(({ data }) => data)).toEqual(Array(6).fill(shown));
  const { state } = Object(await analyst.get('ana', { aggregate }));
  expect(state.types.order_updated.lastData).toEqual(shown);
  expect(JSON.stringify(state)).not.toContain('secret');
  expect(JSON.stringify(await shop.root.get('ana', { aggregate }))).toContain('secret');

  const preview = async (field: string) => {
    const condition = { did: 'Order Updated', aggregate, where: { [field]: 'x' } };
    return (await shop.command(token, ['segments', 'preview', JSON.stringify(condition)])).stderr;
  };
  expect(await preview('email')).toContain('masked');
  expect(await preview('order_id')).not.toContain('error');
});

it('dismissing a deletion request needs the right to remove or to operate', async () => {
  const { writeKeys } = shop.adminWith(shop.rootToken);
  vi.stubEnv('RINGFOLD_WEBHOOK_SECRET_SHOP', 's');
  await writeKeys.create('shop', { webhook: { vendor: 'shopify' } });
  for (const id of [1, 2]) {
    const { headers, body } = signed('shopify', 'customers/delete', { id }, 's');
    await postTracked(`${shop.node.trackingUrl}/v1/webhooks/shop`, body, '', headers);
  }
  const [first, second] = (await writeKeys.deletions()).map(({ identifier }) => identifier) as [
    string,
    string,
  ];
  const support = await shop.grant('support', ROLES.support);
  for (const action of ['release', 'block'])
    expect((await shop.command(support, ['identifiers', action, first])).stderr).toContain('--remove');
  const response = await fetch(`${shop.node.httpUrl}/v1/identifiers/${first.replace('=', '/')}`, {
    method: 'DELETE',
    headers: { authorization: `Bearer ${support}` },
  });
  expect(response.status).toBe(403);
  expect(await writeKeys.deletions()).toHaveLength(2);
  await shop.command(await shop.grant('eraser', { remove: ['*'] }), ['identifiers', 'release', first]);
  await shop.command(await shop.grant('operator', { operate: true }), ['identifiers', 'block', second]);
  expect(await writeKeys.deletions()).toEqual([]);
});
