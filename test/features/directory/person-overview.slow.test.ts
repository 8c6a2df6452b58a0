/** A person with included parts through the client, HTTP and the command line, on one real node with accounts. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { ordered } from '../../support/shop-events.js';

const include = { aggregates: ['activity'], segments: true, orders: 1 };
const sums = { count: 2, netSales: [{ currency: 'EUR', amountMinor: 3000 }], isPartial: false };
const parts = {
  aggregates: { activity: { state: { events: 1 }, customers: [] } },
  segments: ['buyers'],
  orders: { ...sums, latest: [{ id: 'B' }] },
};

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode();
  const { root } = shop;
  await root.identify({ customerId: 'ana', email: 'marker@example.com' });
  await root.append('ana', ordered('A', 1000, 'EUR', '2020-01-01'));
  await root.append('guest', ordered('B', 2000, 'EUR', '2020-02-01'));
  await root.append('guest', { type: 'identify', data: { name: 'marker' } }, { aggregate: 'activity' });
  await root.link('ana', 'guest');
  await root.segments.define('buyers', { state: 'orders.placed', gte: 2 });
});
afterAll(() => shop.stop());

it('has the parts that were requested, and no others', async () => {
  const { root } = shop;
  expect(await root.person({ email: 'marker@example.com' }, { include })).toMatchObject(parts);
  expect(await root.person('ana', { include: { orders: 0 } })).toStrictEqual({
    ...(await root.person('ana')),
    orders: { ...sums, latest: [] },
  });
  expect(await root.person('nobody', { include })).toBeUndefined();
});

it('is the same over HTTP and on the command line', async () => {
  const headers = { authorization: `Bearer ${shop.rootToken}` };
  const line = 'GET /v1/persons/ana?include=activity&segments=true&orders=1';
  expect((await askHttp(shop.node.httpUrl!, line, { headers })).json).toMatchObject(parts);
  const words = 'person ana --include activity --segments --orders 1'.split(' ');
  expect(JSON.parse((await shop.command(shop.rootToken, [...words, '--json'])).stdout)).toMatchObject(parts);
  expect((await shop.command(shop.rootToken, words)).stdout).toContain(
    'Segments: buyers\n\n2 orders, net sales EUR 30.00',
  );
});

it('applies the right and the mask of each part', async () => {
  const tracker = shop.clientWith(await shop.grant('tracker', { read: ['activity'] }));
  for (const part of [{ aggregates: ['customer'] }, { segments: true }, { orders: 0 }])
    await expect(tracker.person('ana', { aggregate: 'activity', include: part })).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
    });
  const masked = shop.clientWith(await shop.grant('masked', { read: ['*'], masked: true }));
  const person = await masked.person('ana', { include });
  expect(person).toMatchObject(parts);
  expect(JSON.stringify(person)).not.toContain('marker');
});

it.each([
  [{ orders: -1 }, 'from 0 to 1000'],
  [{ orders: 1001 }, 'from 0 to 1000'],
  [{ segment: true }, 'segments'],
  [['activity'], 'must be an object'],
  [{ aggregates: ['cart'] }, 'cart'],
  [{ aggregates: Array(17).fill('activity') }, 'at most 16'],
])('refuses to include %j', async (wrong, message) => {
  await expect(shop.root.person('ana', { include: wrong as never })).rejects.toThrow(message);
});
