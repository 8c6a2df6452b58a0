import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { SITES_MAX } from '../../../src/core/shop/webhook-sites.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { type Hook, shopifyOrder, wooOrder } from '../../features/webhooks/connected-shop.js';
import { CHANGED, EMAIL, WOO_CUSTOMER } from '../../features/webhooks/payloads.js';
import { lossMessagesAt, SECRET, WebhookSender } from '../../features/webhooks/webhook-sender.js';
import { anyCall } from '../../support/open-node.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const name = 'woocommerce';
const LIVE = 'https://tea.example/';
const OTHER = 'https://new.tea.example/';
const ORDER = wooOrder(1, EMAIL);
const CUSTOMER: Hook = [name, 'customer.created', WOO_CUSTOMER];
const DELETION: Hook = [name, 'customer.deleted', { id: WOO_CUSTOMER.id }];

let database: Database;
let node: ShopNode;
let sender: WebhookSender;
async function open() {
  node = await openShopNode({ database, model: builtInModel, settings: { partitions: 1 } });
  sender = new WebhookSender(node);
}
beforeEach(async () => {
  database = newDatabase();
  await open();
  await sender.connect(name);
});
afterEach(() => node.close());

const send = (site: string, hook = ORDER) =>
  sender.send(hook, SECRET, { [hook[0] === name ? 'x-wc-webhook-source' : 'x-shopify-shop-domain']: site });
const accept = (sites: string[], hasMoved = false) =>
  node.store.acceptWebhookSites({ name, sites, hasMoved }, anyCall);

async function recreateKey() {
  await node.store.revokeWriteKey({ name }, anyCall);
  await sender.connect(name, 500);
}

/** A deletion names its customer only by the number. */
async function findsNumber(site: string): Promise<boolean> {
  expect(await send(site, DELETION)).toBe('deletion-request');
  const [request] = await node.store.listDeletionRequests({}, anyCall);
  return !request!.personId.startsWith('not-found');
}

it("a copy's webhooks of every topic are rejected and listed, also after a restart", async () => {
  await send(LIVE);
  await node.close();
  await open();
  const hooks: Hook[] = [
    wooOrder(1, 'tester@example.com', CHANGED),
    CUSTOMER,
    DELETION,
    [name, 'order.deleted', { id: 1 }],
  ];
  for (const hook of hooks) expect(await send(OTHER, hook)).toBe('rejected');
  expect(await send(LIVE)).toBe('unchanged');
  expect(await node.store.listDeletionRequests({}, anyCall)).toEqual([]);
  expect((await node.store.listRejectedMessages({ name }, anyCall))[0]).toMatchObject({
    reason: 'other-site',
    detail: expect.stringContaining("new.tea.example, but the key's site is tea.example"),
  });
  expect(await lossMessagesAt(node)).toEqual([
    expect.stringMatching(/4, the latest from new.tea.example.*write-key accept/),
  ]);
});

it('the spelling of an address does not matter, but its path and port do', async () => {
  await send(LIVE, CUSTOMER);
  for (const site of ['http://tea.example', 'https://WWW.Tea.example:443/', `${LIVE}?lang=de`, ''])
    expect(await send(site, CUSTOMER), site).toBe('unchanged');
  for (const site of [`${LIVE}staging/`, 'https://tea.example:8443/'])
    expect(await send(site), site).toBe('rejected');
  expect(await node.store.listMessageWarnings({ name }, anyCall)).toMatchObject([
    { reason: 'site-unchecked' },
  ]);
  expect(await findsNumber('http://www.tea.example/')).toBe(true);
});

it.for([true, false])('a new address keeps the customer numbers only after a move: %s', async (hasMoved) => {
  await send(LIVE, CUSTOMER);
  expect(await accept([OTHER], hasMoved)).toMatchObject({ sites: ['new.tea.example'] });
  expect([await send(LIVE), await send(OTHER)]).toEqual(['rejected', 'stored']);
  await recreateKey();
  expect(await findsNumber(OTHER)).toBe(hasMoved);
});

it('a move that was accepted as another site can be declared later', async () => {
  await send(LIVE, CUSTOMER);
  await send(LIVE);
  await accept([OTHER]);
  await send(OTHER, wooOrder(2, EMAIL));
  await accept([OTHER], true);
  expect(await findsNumber(OTHER)).toBe(true);
});

it("a move gives a key's second shop none of the first one's customer numbers", async () => {
  const second = 'https://coffee.example/';
  await send(LIVE, CUSTOMER);
  await accept([LIVE, second]);
  await send(second);
  for (const _ of ['move', 'repeat']) await accept([OTHER, second], true);
  expect(await findsNumber(second)).toBe(false);
});

it('a key that is created again learns its site again', async () => {
  await send(OTHER, CUSTOMER);
  await recreateKey();
  expect([await send(LIVE), await send(OTHER)]).toEqual(['stored', 'rejected']);
});

it('an older key keeps its customer numbers, even if a copy is the first to send', async () => {
  // Earlier releases stored the numbers under the site's header, and no site with the key.
  const recording = vi.spyOn(node.features.writeKeys, 'learnSite').mockResolvedValue(undefined);
  expect([await send(LIVE, CUSTOMER), await send(OTHER)]).toEqual(['stored', 'stored']);
  recording.mockRestore();
  expect([await send(OTHER), await send(LIVE)]).toEqual(['unchanged', 'rejected']);
  await accept(['tea.example']);
  expect(await findsNumber(LIVE)).toBe(true);
});

it('only one of two sites that begin at once is taken', async () => {
  expect((await Promise.all([send(LIVE), send(OTHER)])).sort()).toEqual(['rejected', 'stored']);
});

it("Shopify's key learns nothing from a test, and takes an app's requests for any shop", async () => {
  await sender.connect('shopify');
  await send('dev.myshopify.com', shopifyOrder(1, EMAIL, null, { test: true }));
  expect(await send('tea.myshopify.com', shopifyOrder(2, EMAIL, null))).toBe('stored');
  expect(await send('dev.myshopify.com', shopifyOrder(3, EMAIL, null))).toBe('rejected');
  const request: Hook = ['shopify', 'customers/redact', { customer: { id: 7, email: EMAIL } }];
  expect(await send('dev.myshopify.com', request)).toBe('deletion-request');
});

it('accepting refuses what cannot work', async () => {
  for (const site of ['', 'https://', '*.example', 'a.example,b.example'])
    await expect(accept([site])).rejects.toThrow('is not the address');
  await expect(accept(Array(SITES_MAX + 1).fill(LIVE))).rejects.toThrow(`1 to ${SITES_MAX}`);
  await expect(accept([LIVE], true)).rejects.toThrow('leave out --moved');
  await expect(accept([LIVE, 'de.example.com'], true)).rejects.toThrow('accept only its main address');
  await sender.connect('stripe');
  await expect(
    node.store.acceptWebhookSites({ name: 'stripe', sites: [LIVE], hasMoved: false }, anyCall),
  ).rejects.toThrow('has no site');
});
