import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connectAdmin, type WebhookSettings } from '../../../src/client/index.js';
import { WEBHOOK_LIMITS } from '../../../src/features/write-keys/webhook-limits.js';
import { run } from '../../support/command-line.js';
import { runAt } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed, stripeEvent } from '../../support/vendor-deliveries.js';
import { SHOPIFY_CUSTOMER, SHOPIFY_ORDER, STRIPE_CHARGE, STRIPE_DISPUTE, WOO_ORDER } from './payloads.js';

const SECRET = ' a secret, with spaces';

let shop: TrackedShop;
beforeAll(async () => {
  shop = await TrackedShop.start();
});
afterAll(() => shop.close());

const command = (...words: string[]) =>
  run(['write-key', ...words], { adminAt: () => connectAdmin(shop.node.controlAddress) });
const orderOf = (id: number, change = {}) => ({
  ...SHOPIFY_ORDER,
  id,
  name: `#${id}`,
  email: `buyer${id}@example.com`,
  customer: { id },
  ...change,
});

async function ringfold(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runAt(shop.node, words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** Creates a key. The returned function gives a delivery's result, or its status if that is not 200. */
async function senderOf(name: string, vendor: 'shopify' | 'stripe', more: Partial<WebhookSettings> = {}) {
  await shop.connect(name, { vendor, ...more }, SECRET);
  return async (topic: string, object: object, secret = SECRET) => {
    const { status, body } = await shop.deliver(name, signed(vendor, topic, object, secret));
    return status === 200 ? body.result : status;
  };
}

describe('a webhook key', () => {
  it('has a path, topics and a variable of its own, until it is revoked', async () => {
    const created = await command('create', 'eu-shop', '--from', 'shopify', '--shop', 'eu');
    expect(created.stdout).toBe('/v1/webhooks/eu-shop\n');
    expect(created.stderr).toMatch(/orders\/updated.*RINGFOLD_WEBHOOK_SECRET_EU_SHOP/s);
    expect((await command('create', 'eu-shop', '--from', 'shopify', '--shop', 'eu')).exitCode).toBe(0);
    expect((await command('create', 'eu-shop', '--from', 'stripe')).stderr).toContain('exists');
    expect((await command('create', 'EU.shop', '--from', 'stripe')).stderr).toContain('already reads');
    expect((await command('create', 'us', '--shop', 'us')).stderr).toContain('--from');
    expect((await command('create', 'payments', '--from', 'stripe')).stderr).toContain('refund.failed');
    for (const name of ['payments', 'eu-shop']) await command('revoke', name);
    expect((await shop.post('webhooks/eu-shop', {}, '')).status).toBe(404);
  });

  it.for([
    [{ vendor: 'ebay' }, 'one of shopify'],
    [{ vendor: 'stripe', shop: 'x'.repeat(1000) }, "shop's name"],
    [{ vendor: 'stripe', source: 'eu' }, 'source'],
    [{ vendor: 'stripe', mapping: '{' }, 'not JSON'],
    [{ vendor: 'stripe', mapping: '{}' }, 'mapping.'],
    [{ vendor: 'stripe', mapping: 'x'.repeat(WEBHOOK_LIMITS.mappingBytesMax + 1) }, 'at most'],
  ] as const)('refuses bad settings: %#', async ([webhook, text]) => {
    await expect(shop.admin.writeKeys.create('bad', { webhook })).rejects.toThrow(text);
  });

  it('and a tracking key cannot replace each other', async () => {
    const { key } = await shop.admin.writeKeys.create('apart', { webhook: { vendor: 'stripe' } });
    expect(key).toBe('');
    for (const writeKey of [key, 'apart'])
      expect((await shop.post('page', { userId: 'x', writeKey }, '')).status).toBe(401);
    expect((await shop.post('webhooks/shop', {})).status).toBe(404);
  });

  it('gets and rotates its secret in a file, without a restart', async () => {
    const webhookSecrets = await temporaryDirectory();
    const own = await TrackedShop.start({ webhookSecrets });
    onTestFinished(() => own.close());
    await own.admin.writeKeys.create('woo', { webhook: { vendor: 'woocommerce' } });
    const statusWith = async (secret: string) =>
      (await own.deliver('woo', signed('woocommerce', 'order.created', WOO_ORDER, secret))).status;
    expect((await own.deliver('woo', { headers: {}, body: 'webhook_id=1' })).status).toBe(200);
    expect(await statusWith(SECRET)).toBe(503);
    expect((await own.admin.writeKeys.rejected('woo'))[0]!.detail).toContain('RINGFOLD_WEBHOOK_SECRET_WOO');
    await writeFile(join(webhookSecrets, 'woo'), `old\r\n${SECRET}\n`);
    await expect.poll(() => statusWith(SECRET)).toBe(200);
    expect([await statusWith('old'), await statusWith('other')]).toEqual([200, 401]);
    await writeFile(join(webhookSecrets, 'woo'), SECRET);
    await expect.poll(() => statusWith('old')).toBe(401);
  });
});

describe('a delivery', () => {
  it('is answered, counted and listed by its result', async () => {
    const send = await senderOf('counted', 'shopify');
    expect(await send('orders/create', orderOf(11), 'wrong')).toBe(401);
    expect((await command('list')).stdout).toMatch(/counted +none +1 refused/);
    expect(await send('orders/create', orderOf(11))).toBe('stored');
    expect(await send('orders/updated', orderOf(11))).toBe('unchanged');
    expect(await send('products/create', {})).toBe('ignored');
    expect(await send('orders/create', orderOf(12, { test: true }))).toBe('rejected');
    expect(await send('orders/create', { note: 'x'.repeat(WEBHOOK_LIMITS.bodyBytesMax) })).toBe(413);
    const { keys } = Object(await (await fetch(`${shop.node.controlHttpUrl}/v1/cluster/write-keys`)).json());
    expect(keys.find(({ name }: { name: string }) => name === 'counted').deliveries).toEqual({
      lastAt: expect.any(String),
      counts: { refused: 2, stored: 1, unchanged: 1, ignored: 1, rejected: 1 },
    });
    expect((await command('rejected', 'counted')).stdout).toMatch(/413.*test-mode.*"id":"12".*401/s);
    expect(await (await fetch(`http://${shop.node.metricsAddress}/metrics`)).text()).toContain(
      'ringfold_webhooks_total{key="counted",result="refused"} 2',
    );
  });

  it("of a refund waits for its payment for a limited time, and finds the payment's customer", async () => {
    const send = await senderOf('disputes', 'stripe');
    const topic = 'charge.dispute.closed';
    const id = 'ch_3PqRsT1234567890';
    const dispute = { ...STRIPE_DISPUTE, charge: id };
    expect(await send(topic, dispute)).toBe(503);
    expect(await shop.admin.writeKeys.warnings('disputes')).toMatchObject([{ reason: 'postponed' }]);
    expect(await send(topic, stripeEvent(topic, dispute, Date.now() - WEBHOOK_LIMITS.waitingMsMax))).toBe(
      'rejected',
    );
    expect(await send('charge.succeeded', { ...STRIPE_CHARGE, id, amount_refunded: 0 })).toBe('stored');
    expect(await send(topic, dispute)).toBe('stored');
    expect(await ringfold('person', 'stripe=cus_Ann', '--json')).toContain('"refundedMinor":4000');
  });

  it('of a mapped topic is stored once, and never in a reserved aggregate', async () => {
    const events = [{ type: 'cart-seen', key: 'id', data: { note: 'note' } }];
    const into = (aggregate: string) => ({
      mapping: JSON.stringify({ customerId: 'user', aggregate, events }),
    });
    const send = await senderOf('carts', 'shopify', into('activity'));
    const cart = { id: 1, user: 'carter', note: 'tea' };
    expect(
      await send('carts/create', cart),
      JSON.stringify(await shop.admin.writeKeys.rejected('carts')),
    ).toBe('stored');
    expect(await send('carts/create', cart)).toBe('unchanged');
    expect(await send('carts/create', { ...cart, note: 'coffee' })).toBe('rejected');
    expect(await shop.activity('carter')).toHaveLength(1);
    const sendReserved = await senderOf('reserved', 'shopify', into('$identity'));
    expect(await sendReserved('carts/create', cart)).toBe('rejected');
    expect((await shop.admin.writeKeys.rejected('reserved'))[0]!.detail).toContain('only Ringfold');
  });

  it('leaves no value in a rejection that names nobody', async () => {
    const send = await senderOf('nameless', 'shopify');
    expect(await send('orders/create', orderOf(21, { email: null, total_price: 'Ann Lee' }))).toBe(
      'rejected',
    );
    const { stdout } = await command('rejected', 'nameless');
    expect(stdout).toContain('total_price');
    expect(stdout).not.toContain('Ann Lee');
  });
});

describe('a request to delete a customer', () => {
  const open = async (name: string) =>
    (await shop.admin.writeKeys.deletions()).filter(({ keyName }) => keyName === name);

  it('is listed until the removal, after which only a new order brings the person back', async () => {
    const send = await senderOf('erasing', 'shopify');
    const id = 31313131;
    const { email } = orderOf(id);
    await send('orders/create', orderOf(id));
    expect(await send('orders/updated', orderOf(id, { total_price: 'many' }))).toBe('rejected');
    for (const _ of [1, 2]) expect(await send('customers/delete', { id })).toBe('deletion-request');
    const [request, ...others] = await open('erasing');
    const { personId } = request!;
    expect(others).toEqual([]);
    expect((await command('deletions')).stdout).toContain(`erasing: ${personId}`);
    expect(await ringfold('person', personId, '--json')).toContain(email);

    await ringfold('remove', '--person', personId, '--yes');
    const updated_at = new Date(Date.now() + 1000).toISOString();
    expect(await send('orders/updated', orderOf(id, { updated_at }))).toBe('suppressed');
    expect(await send('customers/update', { ...SHOPIFY_CUSTOMER, id, email, updated_at })).toBe('suppressed');
    expect(await send('customers/delete', { id })).toBe('suppressed');
    const exported = await ringfold('export');
    expect(exported).toContain('deletion-requests');
    for (const text of [personId, String(id), SECRET]) expect(exported).not.toContain(text);
    expect([await open('erasing'), await shop.admin.writeKeys.rejected('erasing')]).toEqual([[], []]);

    const later = { id: 9032, name: '#32', created_at: updated_at, updated_at };
    expect(await send('orders/create', orderOf(id, later))).toBe('stored');
    expect(await open('erasing')).toEqual([]);
    await send('customers/delete', { id });
    expect(await open('erasing')).toHaveLength(1);
  });

  it('waits for an unknown customer, and can be dismissed and made again', async () => {
    const send = await senderOf('keeping', 'shopify');
    for (const _ of [1, 2]) expect(await send('customers/delete', { id: 41 })).toBe('deletion-request');
    expect(await open('keeping')).toMatchObject([{ personId: 'not-found/keeping/41' }]);
    await send('orders/create', orderOf(41));
    expect(await ringfold('person', 'not-found/keeping/41', '--json')).toContain(orderOf(41).email);
    for (const _ of [1, 2]) {
      await send('customers/delete', { id: 41 });
      const [request] = await open('keeping');
      await ringfold('identifiers', 'release', request!.identifier);
      expect(await open('keeping')).toEqual([]);
    }
  });
});
