import { expect, it, onTestFinished, vi } from 'vitest';
import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { secretVariableOf } from '../../../src/core/shop/write-keys.js';
import { WEBHOOK_LIMITS } from '../../../src/features/write-keys/webhook-limits.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { startTrackingServer } from '../../../src/server/tracking/tracking-server.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall, openTestNode, silentLogger } from '../../support/open-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { occupy } from '../admission/occupy.js';
import { wooOrder } from './connected-shop.js';
import { CHANGED, EMAIL, WOO_ORDER } from './payloads.js';
import { lossMessagesAt, SECRET, WebhookSender } from './webhook-sender.js';

it('a deletion request that finds the list full is a loss, and WooCommerce gets no error', async () => {
  const node = await openTestNode({ model: builtInModel, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const sender = new WebhookSender(node);
  await sender.connect('woocommerce');
  await sender.connect('shopify');
  const anonymise = (number: number) => sender.send(wooOrder(number, 'deleted@site.invalid', CHANGED));
  await sender.send(wooOrder(1, EMAIL));
  await sender.send(wooOrder(2, 'bob@example.com'));
  expect(await anonymise(1)).toBe('deletion-request');
  for (let at = 1; at < WEBHOOK_LIMITS.deletionRequestsMax; at++)
    await node.features.deliveryParts.deletions.add('woocommerce', `customer-${at}`, anyCall);

  expect(await anonymise(1)).toBe('deletion-request');
  expect(await lossMessagesAt(node)).toEqual([]);
  expect(await anonymise(2)).toBe('rejected');
  expect(await sender.send(['shopify', 'customers/delete', { id: 7 }])).toBe('RESOURCE_EXHAUSTED');
  expect(await lossMessagesAt(node)).toEqual([
    expect.stringMatching(/'woocommerce'.*write-key deletions.*anonymised from 2025-03-05/),
    expect.stringMatching(/'shopify'.*write-key deletions/),
  ]);
});

it('the tracking port reports a refused webhook by itself once it has the secret', async () => {
  const shop = await TrackedShop.start();
  onTestFinished(() => shop.close());
  await shop.connect('woo', { vendor: 'woocommerce' }, '');
  const { status } = await shop.deliver('woo', signed('woocommerce', 'order.created', WOO_ORDER, 's'));
  expect(status).toBe(503);
  vi.stubEnv(secretVariableOf('woo'), 's');
  await expect
    .poll(async () => (await shop.admin.describeNode()).webhookLosses?.stored)
    .toMatchObject([{ keyName: 'woo', cause: 'unverified', count: 1 }]);
});

/** Opens a tracking port on a node in memory. */
async function openPort(node: ShopNode) {
  const { store } = node;
  const { people, sales, admission, deliveryParts } = node.features;
  const { clock } = deliveryParts;
  const server = await startTrackingServer({
    store,
    people,
    sales,
    admission,
    deliveryParts,
    clock,
    metrics: new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false }),
    keys: node.features.writeKeys,
    digest: sha256Digest,
    logger: silentLogger,
    budget: new MemoryBudget(clock, silentLogger),
    secretSources: { environment: { [secretVariableOf('woocommerce')]: SECRET }, directory: '' },
    listen: '127.0.0.1:0',
  });
  const request = { method: 'POST', ...signed('woocommerce', 'order.deleted', { id: 1 }, SECRET) };
  return {
    deliver: () => fetch(`${server.url}/v1/webhooks/woocommerce`, request),
    [Symbol.asyncDispose]: () => server.close(0),
  };
}

it('a node that could not read the key reports its webhook after the outage', async () => {
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    model: builtInModel,
    settings: { partitions: 1 },
    hasRealIo: true,
  });
  const leader = cluster.leaderOf(0)!;
  const follower = cluster.nodes.find((member) => member !== leader)!;
  await using port = await openPort(follower.node);
  cluster.isolate(follower);
  await cluster.patiently(() => new WebhookSender(leader.node).connect('woocommerce'));
  expect((await port.deliver()).status).toBe(503);
  cluster.network.heal();
  await cluster.until(
    async () => (await leader.node.admin.describeNode(anyCall)).webhookLosses?.stored.length === 1,
    'the loss is stored',
  );
});

it('a stopping node stores the loss of a webhook that is still queued', async () => {
  const node = await openTestNode({ model: builtInModel, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  await new WebhookSender(node).connect('woocommerce');
  {
    await using port = await openPort(node);
    occupy(node.features.admission.webhooks);
    port.deliver().catch(() => undefined);
    await expect.poll(() => node.features.admission.webhooks.numbers.waitingCalls).toBe(1);
    node.features.admission.close();
  }
  expect(node.admin.describeThisNode().webhookLosses?.stored).toMatchObject([{ count: 1 }]);
});
