import { afterEach, beforeEach, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel } from '../../../src/core/model/model.js';
import { customer } from '../../../src/core/shop/customer.js';
import type { VendorName } from '../../../src/core/shop/vendors.js';
import { Reporter } from '../../../src/features/reports/reporter.js';
import { WebhookReceiver } from '../../../src/features/webhooks/webhook-receiver.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { SHOPIFY_ORDER, WOO_ORDER } from '../../features/webhooks/payloads.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { signed } from '../../support/vendor-deliveries.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const model = createModel([customer]);
let database: Database;
let node: ShopNode;
beforeEach(async () => {
  database = newDatabase();
  node = await openShopNode({ database, model });
});
afterEach(() => node.close());

const createKey = (vendor: VendorName) =>
  node.store.createWriteKey(
    { name: vendor, isBrowser: false, key: '', rate: 0, webhook: { vendor } },
    anyCall,
  );

class OnceUnavailable extends Reporter {
  #attempts = 0;

  override async reportSale(...call: Parameters<Reporter['reportSale']>) {
    if (this.#attempts++ === 0) throw new RingfoldError('UNAVAILABLE', 'no leader');
    return await super.reportSale(...call);
  }
}

async function store(vendor: VendorName, topic: string, object: object, Kind = Reporter) {
  const { deliveryParts, writeKeys: keys, sales } = node.features;
  await createKey(vendor);
  const reporter = new Kind(deliveryParts, sales);
  const receiver = new WebhookReceiver({
    ...deliveryParts,
    reporter,
    keys,
    logger: silentLogger,
    secrets: { of: async () => [] },
  });
  const { headers, body } = signed(vendor, topic, object, 'secret');
  return await receiver.store(
    (await keys.findWebhook(vendor))!,
    { headers, body: Buffer.from(body) },
    { destroyed: false },
  );
}

it('a node retries only for a vendor that does not', async () => {
  await expect(store('shopify', 'orders/create', SHOPIFY_ORDER, OnceUnavailable)).rejects.toThrow(
    'no leader',
  );
  expect(await store('woocommerce', 'order.created', WOO_ORDER, OnceUnavailable)).toBe('stored');
});

it('a deletion request survives its key and a restart', async () => {
  await store('shopify', 'orders/create', SHOPIFY_ORDER);
  await store('shopify', 'customers/delete', SHOPIFY_ORDER.customer);
  await node.store.revokeWriteKey({ name: 'shopify' }, anyCall);
  await node.close();
  node = await openShopNode({ database, model });
  expect(await node.store.listDeletionRequests({}, anyCall)).toMatchObject([
    { keyName: 'shopify', deleted: [{ kind: 'customer' }], remaining: { orders: 1 } },
  ]);
});
