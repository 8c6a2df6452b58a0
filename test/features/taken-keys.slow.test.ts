/** What the shop's writers make of a key that another customer has. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { customer, defineIndex, z } from '../../src/core/model/index.js';
import { activity } from '../../src/core/shop/activity.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { runOn } from '../support/backup-repository.js';
import { askHttp } from '../support/http-api.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { day, orderReport } from '../support/reports.js';
import { emailChanged, login, uniqueIndex } from '../support/unique-index.js';
import { ConnectedShop, shopifyCustomer, shopifyOrder, wooOrder } from './webhooks/connected-shop.js';

const email = 'taken@example.com';
const phone = '+49301234567';
const byPhone = uniqueIndex('mobile', ({ profile }) => [profile.phone]);
const NEWS = { type: 'consent-given', data: { purpose: 'news' }, occurredAt: new Date(day(1)) };
const WITHDRAWN = { withdrawnAtMs: expect.any(Number) };
const PERSONAL = /holder-1|taken@|301234567/;

/** The customer `holder-1` has the email address and the phone number. */
async function open(...aggregates: NonNullable<StartNodeOptions['aggregates']>) {
  const logger = new RecordingLogger();
  const connected = await ConnectedShop.start({ aggregates, logger });
  const { shop } = connected;
  onTestFinished(() => shop.close());
  const { client } = shop;
  await client.append('holder-1', [emailChanged(email), { type: 'phone-changed', data: { phone } }]);
  const stateOf = async (who: Parameters<ConnectedShop['person']>[0]) => (await connected.person(who))?.state;
  return { connected, shop, client, logger, stateOf };
}

describe('a report', () => {
  const profile = (customerId: string, fields: object) => ({
    source: 'crm',
    customerId,
    asOf: day(2),
    profile: fields,
  });

  it('of a profile with a taken key stores only its withdrawals', async () => {
    const { client, stateOf } = await open(login);
    await client.append('bob', NEWS);
    await expect(
      client.report(profile('bob', { email, name: 'Bob', consents: { news: false } })),
    ).rejects.toMatchObject({
      code: 'KEY_TAKEN',
      message: expect.stringMatching(/'holder-1'.*withdrawals .* were stored/),
    });
    expect(await stateOf('bob')).toMatchObject({ consents: { news: WITHDRAWN } });
    expect((await stateOf('bob'))!.profile).toEqual({});
  });

  it('in a list is refused alone', async () => {
    const { shop } = await open(login);
    const json = [profile('bob', { email }), profile('cy', { name: 'Cy' })];
    expect((await askHttp(shop.node.httpUrl!, 'POST /v1/reports', { json })).json).toMatchObject([
      { status: 'refused', problem: { status: 409, code: 'KEY_TAKEN' } },
      { status: 'stored' },
    ]);
  });

  it("of an order is stored without its buyer's taken address", async () => {
    const { client, stateOf } = await open(login);
    const report = orderReport({}, { customerId: 'bob', email });
    expect(await client.report(report)).toMatchObject({ status: 'stored' });
    expect(await client.report(report)).toMatchObject({ status: 'unchanged' });
    expect(await stateOf('bob')).toMatchObject({ orders: { placed: 1 } });
    expect((await stateOf('bob'))!.profile).toEqual({});
  });

  it("of a guest's new account is refused, although the two are linked", async () => {
    const { client, connected } = await open(login);
    const guest = { email: 'guest@example.com' };
    const { customerId: holder } = await client.report(orderReport({}, { customerId: undefined, ...guest }));
    await expect(client.report(profile('bob', guest))).rejects.toMatchObject({ details: { holder } });
    expect((await connected.person('bob'))!.customers).toHaveLength(2);
  });

  it("registers a guest's account if the index leaves guests out", async () => {
    const accounts = uniqueIndex('login', (state) => (state.registeredAtMs ? [state.profile.email] : []));
    const { client } = await open(accounts);
    const guest = { email: 'guest@example.com' };
    await client.report(orderReport({}, { customerId: undefined, ...guest }));
    expect(await client.report(profile('bob', guest))).toMatchObject({ status: 'stored' });
    await expect(client.report(profile('cy', guest))).rejects.toMatchObject({ code: 'KEY_TAKEN' });
  });
});

describe('a webhook', () => {
  it('with a taken key is rejected, keeps its opt-out, and names neither key nor holder', async () => {
    const { connected, shop, logger, stateOf } = await open(byPhone);
    const bob = 'bob@example.com';
    const at = '2025-02-01T10:00:00Z';
    const optOut = { email_marketing_consent: { state: 'unsubscribed', consent_updated_at: at } };
    const changed = shopifyCustomer(7, bob, '', { phone, updated_at: at, ...optOut });
    expect(await connected.send(shopifyCustomer(7, bob), changed)).toEqual(['stored', 'rejected']);
    expect(await stateOf({ email: bob })).toMatchObject({
      consents: { 'email-marketing': WITHDRAWN },
    });
    const rejected = await shop.admin.writeKeys.rejected('shopify');
    expect(rejected).toMatchObject([
      { reason: 'refused-by-model', detail: expect.stringMatching(/'mobile'.*withdrawals/) },
    ]);
    expect(JSON.stringify([rejected, logger.lines])).not.toMatch(PERSONAL);
  });

  it("stores an order whose buyer's address is taken", async () => {
    const { connected, stateOf } = await open(login);
    await connected.send(shopifyOrder(1, email, null), wooOrder(2, email));
    expect(await stateOf({ email })).toMatchObject({ orders: { placed: 2 } });
  });

  it('stores an order whose billing name is taken', async () => {
    const { connected, stateOf } = await open(uniqueIndex('name', ({ profile }) => [profile.name]));
    await connected.send(wooOrder(1, 'a@example.com'), wooOrder(2, 'b@example.com'));
    expect(await stateOf({ email: 'b@example.com' })).toMatchObject({ orders: { placed: 1 } });
  });

  it('leaves a move open that would take a key, and the cluster finishes it once the key is free', async () => {
    const emptied = uniqueIndex('emptied', ({ orders, profile, tags }) =>
      tags.includes('first') || (tags.includes('second') && orders.placed === 0) ? [profile.name ?? ''] : [],
    );
    const { connected, client, stateOf } = await open(emptied);
    const [former, latest] = ['former@example.com', 'latest@example.com'];
    const tag = (type: string, name: string) => ({ type, data: { tag: name } });
    await connected.send(wooOrder(1, former));
    const formerId = (await connected.idOf({ email: former }))!;
    await client.append(formerId, [tag('tagged', 'second'), { type: 'name-changed', data: { name: 'X' } }]);
    await client.append('holder-1', [tag('tagged', 'first'), { type: 'name-changed', data: { name: 'X' } }]);
    expect(await connected.send(wooOrder(1, latest, '2025-04-01T10:00:00Z'))).toEqual(['stored']);
    expect(await client.orders({ email: latest })).toMatchObject([{ isDoubtful: true }]);
    await client.append('holder-1', tag('untagged', 'first'));
    await expect.poll(async () => (await stateOf(formerId))!.orders.placed).toBe(0);
  });
});

describe('a tracked message', () => {
  it.for(['server', 'browser'] as const)('of a %s with a taken key is rejected alone', async (sender) => {
    const coupons = defineIndex({
      name: 'coupon',
      version: 1,
      of: activity,
      unique: true,
      eventKeys: ({ data }) => [Object(data).coupon],
    });
    const { shop, logger } = await open(coupons);
    const track = (userId: string, coupon: string) => ({
      type: 'track',
      userId,
      event: 'Redeemed',
      properties: { coupon },
    });
    await shop.post('track', track('holder-1', 'A'));
    const key = sender === 'server' ? shop.serverKey : shop.browserKey;
    const { status, body } = await shop.post('batch', { batch: [track('bob', 'A'), track('cy', 'B')] }, key);
    expect(status).toBe(200);
    const rejected = await shop.admin.writeKeys.rejected(sender === 'server' ? 'shop' : 'site');
    expect(rejected).toMatchObject([
      { reason: 'refused-by-model', detail: expect.stringContaining("'coupon'") },
    ]);
    expect(JSON.stringify([body, rejected, logger.lines])).not.toContain('holder-1');
    expect(await shop.client.find('coupon', 'B').toArray()).toHaveLength(1);
  });

  it('with a taken trait changes no profile', async () => {
    const { shop, stateOf } = await open(
      uniqueIndex('card', ({ profile }) => [profile.traits?.card as string]),
    );
    const identify = (userId: string) => shop.post('identify', { userId, traits: { card: '7', name: 'N' } });
    expect([await identify('ana'), await identify('bob')]).toMatchObject([{ status: 200 }, { status: 400 }]);
    expect(await shop.admin.writeKeys.rejected('shop')).toMatchObject([{ reason: 'refused-by-model' }]);
    expect((await stateOf('bob'))?.profile.name).toBeUndefined();
  });

  it('waits if the index fails, and nothing quotes the failure', async () => {
    const failing = uniqueIndex('card', ({ profile }) => {
      if (profile.name) throw new Error(`cannot read ${phone}`);
      return [];
    });
    const { shop, logger } = await open(failing);
    const { status, body } = await shop.post('identify', { userId: 'bob', traits: { name: 'Bob' } });
    expect(status).toBe(503);
    const warnings = await shop.admin.writeKeys.warnings('shop');
    expect(warnings).toMatchObject([{ reason: 'postponed' }]);
    const findings = (await runOn(shop.node, ['status', '--json'])).stdout;
    expect(findings).toContain("the unique index 'card' failed");
    expect(JSON.stringify([body, warnings, findings, logger.lines])).not.toMatch(PERSONAL);
  });
});

it('linked customers keep their own keys, and one inherits the withdrawal of the other', async () => {
  const { client, stateOf } = await open(login, byPhone);
  await client.append('holder-1', NEWS);
  await client.report({
    source: 'crm',
    customerId: 'bob',
    asOf: day(2),
    profile: { email: 'bob@example.com' },
  });
  await client.link('bob', 'holder-1');
  await client.report({ source: 'crm', customerId: 'bob', profile: { consents: { news: false } } });
  await client.remove('bob');
  expect(await stateOf('holder-1')).toMatchObject({
    profile: { email },
    consents: { news: WITHDRAWN },
  });
  await client.remove('holder-1');
  await client.append('cy', emailChanged(email));
});

it('a customer that the index has left out can still withdraw a consent, order and be removed', async () => {
  const extended = customer.extend({
    stateVersion: 1,
    initial: { host: '' },
    events: {
      linked: {
        schema: z.object({ url: z.string() }),
        fold: (_, { data }) => ({ host: new URL(data.url).host }),
      },
    },
  });
  const hosts = defineIndex({
    name: 'host',
    version: 1,
    of: extended,
    unique: true,
    keys: ({ host }) => [host || undefined],
  });
  const { client, shop } = await open(extended, hosts);
  await client.append('bob', [{ type: 'linked', data: { url: 'https://example.com' } }, NEWS]);
  await client.redact('bob', 0, 'url');
  await client.report({ source: 'crm', customerId: 'bob', profile: { consents: { news: false } } });
  await client.report(orderReport({}, { customerId: 'bob' }));
  expect((await shop.events('bob')).map(({ type }) => type)).toEqual(
    expect.arrayContaining(['consent-withdrawn', 'order-placed']),
  );
  await client.remove('bob');
});
