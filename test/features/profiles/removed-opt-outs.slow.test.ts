/** No removal brings a consent into force. */
import { expect, it } from 'vitest';
import { customer, z } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { onDay } from '../../support/people.js';
import { anEvent, eventsOf } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { aShop } from '../../tools/backup/restored-permissions.js';
import { openFeatureNode } from '../feature-node.js';
import { month, NEWS, openShop } from './opt-out-shop.js';

const EVA = 'eva@example.com';
const REMOVALS = [{}, { aggregate: 'customer' }];

/** A guest agrees in March, signs up, and opts out as the user `eva` in June. */
async function withFormerGuest() {
  const opened = await openShop(0);
  const { client, agree, optOut } = opened;
  const consents = { [NEWS]: { given: true, at: month(3) } };
  const guest = await client.report({ source: 'app', email: EVA, asOf: month(3), profile: { consents } });
  await client.report({
    source: 'app',
    customerId: 'eva',
    email: EVA,
    asOf: month(4),
    profile: { name: 'Eva' },
  });
  await optOut({ customerId: 'eva' });
  expect((await client.person('eva'))!.customers).toHaveLength(2);
  return { ...opened, guestId: guest.customerId, agree };
}

it.for(REMOVALS)('gives an opt-out to the linked guest before the removal %o', async (options) => {
  const { client, guestId, subscribed } = await withFormerGuest();
  await client.remove('eva', options);
  expect(await subscribed()).toEqual([]);
  expect(await client.get(guestId)).toMatchObject({
    state: { consents: { [NEWS]: { withdrawnAtMs: +month(6) } } },
  });
});

it('gives an opt-out to both sides of a customer between two others', async () => {
  const { client, agree, optOut, subscribed } = await openShop(1);
  await optOut({ customerId: 'far' });
  await client.append('middle', [{ type: 'tagged', data: { tag: 'app' } }]);
  for (const id of ['u-1', 'far']) await client.link('middle', id);
  await client.remove('middle');
  expect(await subscribed()).toEqual([]);
  await agree('u-1', month(7));
  expect(await subscribed()).toEqual(['u-1']);
});

it('keeps a consent that has overridden the opt-out of its own source', async () => {
  const { client, optOut, subscribed } = await openShop(1);
  await optOut({ customerId: 'old' });
  await client.link('u-1', 'old');
  await client.report({
    source: 'mailer',
    customerId: 'u-1',
    asOf: month(7),
    profile: { consents: { [NEWS]: true } },
  });
  await client.remove('old');
  expect(await subscribed()).toEqual(['u-1']);
});

it('lists no address whose consent precedes an opt-out that only the events show', async () => {
  const { client, subscribed } = await openShop(1);
  const answer = (type: string, at: number) => ({ type, data: { purpose: NEWS }, occurredAt: month(at) });
  await client.append('old', [answer('consent-withdrawn', 4), answer('consent-given', 5)]);
  await client.link('u-1', 'old');
  await client.remove('old');
  expect(await subscribed()).toEqual([]);
});

const RETURNS = {
  'a report by id': ({ agree }: Shop) => agree('eva', month(3), 'other@example.com'),
  'a report by address': ({ client }: Shop) =>
    client.report({ source: 'app', email: EVA, asOf: month(3), profile: { consents: { [NEWS]: true } } }),
  'a report of another id with the address': ({ agree }: Shop) => agree('eva-2', month(3), EVA),
  'an append': ({ client }: Shop) =>
    client.append('eva', [{ type: 'consent-given', data: { purpose: NEWS }, occurredAt: month(3) }]),
};
type Shop = Awaited<ReturnType<typeof openShop>>;

it.for(Object.entries(RETURNS))(
  "keeps a removed customer's opt-out against %s",
  async ([, sendOldConsent]) => {
    const shop = await openShop(0);
    await shop.agree('eva', month(3), EVA);
    await shop.optOut({ customerId: 'eva' });
    await shop.client.remove('eva');
    await sendOldConsent(shop);
    expect(await shop.subscribed()).toEqual([]);
    await shop.agree('eva', month(7), EVA);
    expect(await shop.subscribed()).toHaveLength(1);
  },
);

it("keeps a removed customer's opt-out through the restore of an earlier backup", async () => {
  const [source, target, repository] = [await aShop(), await aShop(), await temporaryDirectory()];
  await source.subscribe('eva');
  const first = await source.backUp(repository);
  await source.client.append('eva', { type: 'consent-withdrawn', data: { purpose: NEWS } });
  await source.client.remove('eva');
  await source.backUp(repository);
  await target.must('restore', first);
  await target.subscribe('eva');
  expect(await target.consenting('eva')).toEqual([]);
});

it.for(REMOVALS)('hands over the opt-out of a customer whose event the model lacks: %o', async (options) => {
  const onDisk = { ephemeral: false, dataDir: await temporaryDirectory() };
  const events = { 'shop.stamped': { schema: z.strictObject({}), fold: () => ({}) } };
  const extension = customer.extend({ stateVersion: 1, initial: {}, events });
  const earlier = await TrackedShop.startWithoutKeys({ ...onDisk, aggregates: [extension] });
  const answer = (type: string, at: number) => ({ type, data: { purpose: NEWS }, occurredAt: month(at) });
  await earlier.client.append('guest', answer('consent-given', 3));
  await earlier.client.append('eva', [answer('consent-withdrawn', 6), { type: 'shop.stamped', data: {} }]);
  await earlier.client.link('guest', 'eva');
  await earlier.close();

  const { client, consenting } = await aShop(onDisk);
  await client.remove('eva', options);
  expect(await consenting('guest')).toEqual([]);
});

it('leaves the consent of somebody who has shared the address all along', async () => {
  const { client, optOut, subscribed } = await openShop(2);
  await optOut({ customerId: 'u-1' });
  await client.remove('u-1');
  expect(await subscribed()).toEqual(['u-2']);
});

it('removes linked customers with opt-outs at once, and keeps the place of each among its writes', async () => {
  const { node, append, link } = await openFeatureNode(builtInModel);
  await append('al', onDay(1, 'consent-withdrawn', { purpose: NEWS }));
  await append('bo', onDay(2, 'consent-withdrawn', { purpose: NEWS }));
  await link('al', 'bo');
  const removals = ['al', 'bo'].map((customerId) => node.store.remove({ customerId }, anyCall));
  await Promise.all([...removals, append('al', anEvent('tagged', { tag: 'new' }))]);
  expect(await eventsOf(node.store, 'bo')).toEqual([]);
  expect((await eventsOf(node.store, 'al'))[0]).toMatchObject({ type: 'tagged' });
});
