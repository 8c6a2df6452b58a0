/** A later file is damaged, has a new address, or has its fields in another order. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop } from '../../support/shop-exports.js';

let shop: ImportedShop;
beforeAll(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 2 }));
});
afterAll(() => shop.close());

const list = (...rows: string[]) =>
  ['Customer ID,First Name,Last Name,Email,Phone,Accepts Email Marketing,Tags,Total Orders', ...rows].join(
    '\n',
  );

it('changes nothing by a short row, or by a last row that is cut off', async () => {
  const whole = list(
    '1,Ida,Berg,ida@example.com,+4930555101,yes,vip,1',
    '2,Kim,Berg,kim@example.com,+4930555103,yes,vip,1',
  );
  const states = () =>
    Promise.all(
      ['ida@example.com', 'kim@example.com'].map(
        async (email) => (await shop.client.person({ email }))?.state,
      ),
    );
  await shop.import(whole);
  const before = await states();
  const agreed = { consents: { 'email-marketing': { givenAtMs: expect.any(Number) } } };
  expect(before).toMatchObject([agreed, agreed]);
  const short = list('1,Ida,Berg,ida@example.com', '2,Kim,Berg,kim@example.c');
  expect(await shop.import(short)).toMatchObject({ exitCode: 2, events: 0 });
  expect(await states()).toEqual(before);
  expect(await shop.import(whole)).toMatchObject({ exitCode: 0, events: 0 });
});

it('keeps the opaque id of a customer whose address changes', async () => {
  const idAfterImport = async (email: string) => {
    await shop.import(list(`'8100002,Jon,Moss,${email},,yes,,0`));
    return (await shop.client.person({ email }))!.id;
  };
  const id = await idAfterImport('jon.moss@example.com');
  expect(id).toMatch(/^cus_[0-9a-f]{32}$/);
  expect(await idAfterImport('j.moss@example.org')).toBe(id);
});

it('takes a line with its fields in another order for a repeat', async () => {
  const line = (data: object) => JSON.stringify({ customerId: 'ana', type: 'loyalty-points-earned', data });
  expect(await shop.import(line({ points: 5, reason: 'review' }))).toMatchObject({ events: 1 });
  expect(await shop.import(line({ reason: 'review', points: 5 }))).toMatchObject({
    exitCode: 0,
    events: 0,
    repeatedEvents: 1,
  });
});
