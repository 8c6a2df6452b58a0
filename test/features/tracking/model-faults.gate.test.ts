import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { connectAdmin } from '../../../src/client/index.js';
import { customer, defineAggregate, enrich, filter, sanitize } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { run } from '../../support/command-line.js';
import { silentLogger } from '../../support/open-node.js';
import { runAt } from '../../support/real-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { CHANGED, EMAIL, SHOPIFY_CUSTOMER, SHOPIFY_ORDER, WOO_ORDER } from '../webhooks/payloads.js';

/** A test mends the model by setting this, as if another node had restarted with the right code. */
let isMended: boolean;
let logged: string[];
let shop: TrackedShop;
beforeEach(() => {
  isMended = false;
  logged = [];
});
afterEach(() => shop.close());

function unlessMended<const Result>(result: Result): Result {
  if (!isMended) throw new TypeError('quotes a secret');
  return result;
}

async function start(options: StartNodeOptions): Promise<void> {
  const logger = { ...silentLogger, warn: (_: object, message: string) => void logged.push(message) };
  shop = await TrackedShop.start({ ...options, logger });
  for (const vendor of ['shopify', 'woocommerce']) await shop.connect(vendor, { vendor }, 's');
}

async function deliver(vendor: 'shopify' | 'woocommerce', topic: string, object: object) {
  const { status, body } = await shop.deliver(vendor, signed(vendor, topic, object, 's'));
  return status === 200 ? body.result : status;
}

async function findings(): Promise<{ severity: string; message: string }[]> {
  const { stdout } = await run(['status', '--json'], {
    adminAt: () => connectAdmin(shop.node.controlAddress),
  });
  return JSON.parse(stdout).findings.filter(({ kind }: { kind: string }) => kind === 'model_failing');
}

const ruling = (events: object) => ({
  aggregates: [customer.extend({ stateVersion: 1, initial: {}, events })],
});
const BROKEN_FILTER = { intake: [filter({ name: 'staff', of: customer, keep: () => unlessMended(true) })] };
const ofOrders = { name: 'region', of: customer, events: ['order-placed'] } as const;

describe('a webhook', () => {
  it.for<[string, StartNodeOptions]>([
    ["stage 'staff' failed on event 'order-placed' (it threw TypeError)", BROKEN_FILTER],
    ["stage 'region' failed", { intake: [enrich({ ...ofOrders, add: () => unlessMended(undefined) })] }],
    [
      'the result of the stages region failed',
      {
        intake: [sanitize({ ...ofOrders, mask: { 'data.itemCount': (count) => (isMended ? count : 'x') } })],
      },
    ],
    ["a rule of 'customer' failed", ruling({ 'order-placed': { allow: () => unlessMended(true) } })],
    ["on event 'email-changed'", ruling({ 'email-changed': { allow: () => unlessMended(true) } })],
  ])('waits for the mend, and status says: %s', async ([cause, model]) => {
    await start(model);
    expect(await deliver('shopify', 'orders/create', SHOPIFY_ORDER)).toBe(503);
    expect(await findings()).toMatchObject([
      { severity: 'problem', message: expect.stringContaining(cause) },
    ]);
    expect(JSON.stringify([await findings(), logged])).not.toContain('secret');
    isMended = true;
    expect(await deliver('shopify', 'orders/create', SHOPIFY_ORDER)).toMatch(/stored|unchanged/);
    expect(await findings()).toEqual([]);
    expect((await runAt(shop.node, ['person', `email=${EMAIL}`, '--json'])).stdout).toContain('"placed":1');
  });

  it.for<StartNodeOptions>([
    ruling({ 'order-placed': { allow: () => 'closed for stocktaking' } }),
    { intake: [sanitize({ ...ofOrders, remove: ['data.total'] })] },
  ])('that the model means to refuse is rejected: %#', async (model) => {
    await start(model);
    expect(await deliver('shopify', 'orders/create', SHOPIFY_ORDER)).toBe('rejected');
    expect(await findings()).toEqual([]);
  });

  it('waits if a rule fails on its opt-out, though another rule refuses the rest', async () => {
    await start(
      ruling({ registered: { allow: () => 'no' }, 'consent-withdrawn': { allow: () => unlessMended(true) } }),
    );
    const optOut = { email_marketing_consent: { state: 'unsubscribed', consent_updated_at: CHANGED } };
    expect(await deliver('shopify', 'customers/update', { ...SHOPIFY_CUSTOMER, ...optOut })).toBe(503);
  });

  it('of WooCommerce is rejected, and status and the log say what to import', async () => {
    await start(BROKEN_FILTER);
    const later = { ...WOO_ORDER, id: 6, number: '6', date_modified_gmt: '2025-04-01T00:00:00' };
    for (const order of [WOO_ORDER, later])
      expect(await deliver('woocommerce', 'order.created', order)).toBe('rejected');
    isMended = true;
    expect(await deliver('woocommerce', 'order.updated', later)).toBe('stored');
    const [finding] = await findings();
    for (const text of [finding!.message, logged.join()])
      expect(text).toMatch(/staff.*import.*2025-03-05T10:00/);
    expect(await shop.admin.writeKeys.rejected('woocommerce')).toHaveLength(2);
  });
});

describe('a tracked message', () => {
  const track = (userId: string, event: string) => ({
    type: 'track',
    userId,
    event,
    messageId: userId + event,
  });
  const typesOf = async (userId: string) => (await shop.activity(userId)).map(({ type }) => type);
  const poisoned = {
    intake: [
      filter({ name: 'bots', of: activity, keep: ({ type }) => type !== 'Poison' || unlessMended(true) }),
    ],
  };

  it('fails its batch, whose other messages are stored once', async () => {
    await start(poisoned);
    const others = Array.from({ length: 200 }, (_, at) => track('bo', `Step ${at}`));
    const batch = [track('ana', 'Poison'), ...others, track('ana', 'Fine')];
    for (let attempt = 0; attempt < 2; attempt++)
      expect((await shop.post('batch', { batch })).status).toBe(503);
    expect(await typesOf('ana')).toEqual(['Fine']);
    expect(await shop.admin.writeKeys.warnings('shop')).toMatchObject([{ reason: 'postponed' }]);
    expect((await shop.post('track', track('cy', 'Fine'))).status).toBe(200);
    expect(await findings()).toMatchObject([{ message: expect.stringContaining('2 failures') }]);
    isMended = true;
    expect((await shop.post('batch', { batch })).body).toEqual({ success: true });
    expect(await typesOf('ana')).toEqual(['Fine', 'Poison']);
    expect(await typesOf('bo')).toHaveLength(200);
    expect(await findings()).toEqual([]);
  });

  it('of a browser learns nothing, and can neither degrade the cluster nor write into its status', async () => {
    await start(poisoned);
    const { status, body } = await shop.post('track', track('ana', 'Poison'), shop.browserKey);
    expect(status).toBe(503);
    expect(JSON.stringify(body)).not.toContain('bots');
    expect(await findings()).toMatchObject([
      { severity: 'warning', message: expect.not.stringContaining('Poison') },
    ]);
  });

  it.for([
    ['an upcaster', { version: 2, defaultVersion: 1, upcast: { 1: unlessMended }, schema: z.object({}) }],
    ['a schema', { schema: z.object({}).refine(() => unlessMended(true)) }],
    ['a rule', { schema: z.object({}), allow: () => unlessMended(true) }],
  ] as const)('waits for %s that throws', async ([part, event]) => {
    const events = { Seen: { ...event, fold: (count: number) => count + 1 } };
    await start({ aggregates: [defineAggregate({ type: 'activity', stateVersion: 1, initial: 0, events })] });
    expect((await shop.post('track', track('ana', 'Seen'))).status).toBe(503);
    expect((await findings())[0]!.message).toContain(`${part} of 'activity' failed on event 'Seen'`);
    isMended = true;
    expect((await shop.post('track', track('ana', 'Seen'))).status).toBe(200);
  });

  it('waits for the fold of a replaced customer', async () => {
    const events = { '*': { fold: (count: number) => unlessMended(count + 1) } };
    await start({ aggregates: [defineAggregate({ type: 'customer', stateVersion: 1, initial: 0, events })] });
    const identify = (name: string) => shop.post('identify', { userId: 'ana', traits: { name } });
    await identify('Ana');
    expect((await identify('Anna')).status).toBe(503);
    expect((await findings())[0]!.message).toContain("a fold or upcaster of 'customer' failed");
    expect(JSON.stringify([await findings(), logged])).not.toContain('secret');
  });
});
