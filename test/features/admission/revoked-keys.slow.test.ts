import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { createModel } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { customer } from '../../../src/core/shop/customer.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { startTrackingServer } from '../../../src/server/tracking/tracking-server.js';
import { anyCall, openTestNode, silentLogger } from '../../support/open-node.js';
import { signed } from '../../support/vendor-deliveries.js';
import { SHOPIFY_ORDER, WOO_ORDER } from '../webhooks/payloads.js';
import { occupy } from './occupy.js';

async function open() {
  const node = await openTestNode({ model: createModel([customer, activity]), settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const { people, sales, admission, deliveryParts, writeKeys: keys } = node.features;
  const environment = { RINGFOLD_WEBHOOK_SECRET_SHOPIFY: 's', RINGFOLD_WEBHOOK_SECRET_WOOCOMMERCE: 's' };
  const server = await startTrackingServer({
    store: node.store,
    people,
    sales,
    admission,
    deliveryParts,
    keys,
    metrics: new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false }),
    clock: systemClock,
    digest: sha256Digest,
    logger: silentLogger,
    budget: new MemoryBudget(systemClock, silentLogger),
    secretSources: { environment, directory: '' },
    listen: '127.0.0.1:0',
  });
  onTestFinished(() => server.close(0));
  const post = async (path: string, request: RequestInit) =>
    (await fetch(`${server.url}/v1/${path}`, { method: 'POST', ...request })).status;
  return { node, store: node.store, admission, post };
}

it('refuses a waiting tracking request whose key is revoked, and stores that of another key', async () => {
  const { store, admission, post } = await open();
  const release = occupy(admission.tracking);
  const statuses: Promise<number>[] = [];
  for (const name of ['leaked', 'kept']) {
    const writeKey = newWriteKey(false, randomBytes);
    await store.createWriteKey({ name, isBrowser: false, key: writeKey, rate: 0 }, anyCall);
    statuses.push(post('page', { body: JSON.stringify({ writeKey, userId: name }) }));
  }
  await expect.poll(() => admission.tracking.numbers.waitingCalls).toBe(2);
  await store.revokeWriteKey({ name: 'leaked' }, anyCall);
  release();
  expect(await Promise.all(statuses)).toEqual([401, 200]);
  const lookup = { aggregateType: 'activity', consistency: 'linearizable', sessionToken: '' } as const;
  expect((await store.get({ ...lookup, customerId: 'leaked' }, anyCall)).status).not.toBe('found');
});

it("refuses waiting webhooks even if their key is created again, and reports WooCommerce's as lost", async () => {
  const { node, store, admission, post } = await open();
  const create = (vendor: string) =>
    store.createWriteKey({ name: vendor, isBrowser: false, key: '', rate: 0, webhook: { vendor } }, anyCall);
  await create('shopify');
  await create('woocommerce');
  const release = occupy(admission.webhooks);
  const statuses = [
    post('webhooks/shopify', signed('shopify', 'orders/create', SHOPIFY_ORDER, 's')),
    post('webhooks/woocommerce', signed('woocommerce', 'order.created', WOO_ORDER, 's')),
  ];
  await expect.poll(() => admission.webhooks.numbers.waitingCalls).toBe(2);
  for (const name of ['shopify', 'woocommerce']) await store.revokeWriteKey({ name }, anyCall);
  await create('shopify');
  release();
  expect(await Promise.all(statuses)).toEqual([401, 401]);
  expect(node.admin.describeThisNode().webhookLosses?.stored).toMatchObject([
    { keyName: 'woocommerce', cause: 'revoked', count: 1 },
  ]);
});
