import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import { createModel } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { customer } from '../../../src/core/shop/customer.js';
import type { VendorName } from '../../../src/core/shop/vendors.js';
import { ADMISSION_LIMITS } from '../../../src/features/base/admission/limits.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { startTrackingServer } from '../../../src/server/tracking/tracking-server.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { sampleOf } from '../../support/exposition.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall, openTestNode, silentLogger } from '../../support/open-node.js';
import { orderReport } from '../../support/reports.js';
import { trackerOn } from '../../support/tracker.js';
import { signed } from '../../support/vendor-deliveries.js';
import { SHOPIFY_ORDER, WOO_ORDER } from '../webhooks/payloads.js';
import { occupy } from './occupy.js';

const { callsMin, messagesMin, waitingBytesMax } = ADMISSION_LIMITS;
const model = createModel([customer, activity]);
const range = (length: number) => Array.from({ length }, (_, at) => at);
const order = (node: ShopNode, customerId: string, id = customerId, context = anyCall) =>
  node.store.report({ report: orderReport({ id }, { customerId }) }, context);

async function open() {
  const node = await openTestNode({ model, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  await onceBuilt(() => order(node, 'first'));
  return node;
}

async function createKey(node: ShopNode): Promise<string> {
  const key = newWriteKey(false, randomBytes);
  await node.store.createWriteKey({ name: 'shop', isBrowser: false, key, rate: 0 }, anyCall);
  return key;
}

it('a report that is refused or cancelled in the queue stores nothing', async () => {
  const node = await open();
  const release = occupy(node.features.admission.reports);
  const caller = new AbortController();
  const cancelled = order(node, 'ana', '1', { ...anyCall, signal: caller.signal });
  caller.abort();
  await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' });
  const hurried = order(node, 'ana', '1', { ...anyCall, deadlineMs: systemClock.monotonicMs() + 100 });
  await expect(hurried).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED', retryAfterMs: 1000 });
  const patient = order(node, 'ana', '1');
  release();
  expect(await patient).toMatchObject({ status: 'stored' });
});

it("a busy customer's reports do not hold up another's", async () => {
  await using cluster = await MemoryCluster.start({ nodes: 1, model, settings: { partitions: 1 } });
  const { node } = cluster.running[0]!;
  await cluster.patiently(() => order(node, 'first'));
  let storedCount = 0;
  const busy = range(3 * callsMin).map((at) => order(node, 'first', `o-${at}`).then(() => storedCount++));
  await order(node, 'other');
  const storedBefore = storedCount;
  await Promise.all(busy);
  expect(storedBefore).toBeLessThan(callsMin / 2);
});

it("the tracking port answers a refusal with 503, and keeps WooCommerce's webhook", async () => {
  const node = await open();
  const { store } = node;
  const { people, sales, admission, deliveryParts } = node.features;
  const writeKey = await createKey(node);
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  node.meter(metrics);
  const environment = { RINGFOLD_WEBHOOK_SECRET_SHOPIFY: 's', RINGFOLD_WEBHOOK_SECRET_WOOCOMMERCE: 's' };
  const server = await startTrackingServer({
    store,
    people,
    sales,
    admission,
    deliveryParts,
    metrics,
    keys: node.features.writeKeys,
    clock: systemClock,
    digest: sha256Digest,
    logger: silentLogger,
    budget: new MemoryBudget(systemClock, silentLogger),
    secretSources: { environment, directory: '' },
    listen: '127.0.0.1:0',
  });
  onTestFinished(() => server.close(0));
  const post = async (path: string, request: RequestInit) => {
    const { status, headers } = await fetch(`${server.url}/v1/${path}`, { method: 'POST', ...request });
    return [status, headers.get('retry-after')];
  };
  const deliver = (vendor: VendorName, topic: string, object: object) =>
    post(`webhooks/${vendor}`, signed(vendor, topic, object, 's'));
  for (const vendor of ['shopify', 'woocommerce'] as const)
    await store.createWriteKey(
      { name: vendor, isBrowser: false, key: '', rate: 0, webhook: { vendor } },
      anyCall,
    );
  const sample = async (name: string, labels: Record<string, string>) =>
    sampleOf(await metrics.text(), `ringfold_admission_${name}`, labels);

  occupy(admission.tracking);
  const release = occupy(admission.webhooks);
  const tracked = post('page', { body: JSON.stringify({ writeKey, userId: 'ana', name: 'x'.repeat(5000) }) });
  const shopify = deliver('shopify', 'orders/create', SHOPIFY_ORDER);
  const woo = deliver('woocommerce', 'order.created', WOO_ORDER);
  await expect.poll(() => sample('calls', { queue: 'webhooks', state: 'waiting' })).toBe(2);
  await expect.poll(() => sample('waiting_bytes', { queue: 'tracking' })).toBeGreaterThan(5000);
  admission.close();
  expect(await tracked).toEqual([503, '1']);
  expect(await shopify).toEqual([503, '1']);
  expect(await sample('refusals_total', { queue: 'tracking', reason: 'stopping' })).toBe(1);

  const restBytes = waitingBytesMax - admission.webhooks.numbers.waitingBytes - 1100;
  const filler = {
    deadlineMs: anyCall.deadlineMs,
    isRefusedLast: true,
    sizeBytes: () => restBytes,
    isCancelled: () => false,
  };
  void admission.webhooks.run(filler, async () => {});
  expect(await deliver('woocommerce', 'order.updated', WOO_ORDER)).toEqual([503, '1']);
  expect(await store.listMessageWarnings({ name: 'woocommerce' }, anyCall)).toMatchObject([
    { reason: 'postponed' },
  ]);
  expect(node.admin.describeThisNode().webhookLosses?.stored).toMatchObject([
    { keyName: 'woocommerce', cause: 'unavailable', count: 1 },
  ]);
  release();
  expect(await woo).toEqual([200, null]);
});

it('the steps of a call report its progress, and pass nodes whose queues are closed and busy', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3, model, settings: { partitions: 3 } });
  const [node, ...others] = cluster.running.map((member) => member.node);
  await cluster.patiently(() => order(node!, 'first'));
  for (const { admission } of others.map(({ features }) => features)) {
    occupy(admission.reports);
    admission.close();
  }
  const results = await Promise.all(range(callsMin + 8).map((at) => order(node!, `buyer-${at}`)));
  expect(results.filter(({ status }) => status !== 'stored')).toEqual([]);

  let steps = 0;
  const place = { recordStep: () => steps++, waitForCustomer: () => {} };
  await node!.features.people.identify({ customerId: 'ana', identifiers: [] }, { ...anyCall, place });
  expect(steps).toBeGreaterThan(1);
});

it('messages that wait for a partition do not hold up those of other partitions', async () => {
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    model,
    settings: { partitions: 3, electionTimeoutMs: 3000 },
  });
  await cluster.until(
    () => new Set(range(3).flatMap((at) => cluster.leaderOf(at) ?? [])).size === 3,
    'each node leads',
  );
  const leaderOf = (userId: string) => cluster.leaderOf(cluster.partitionOf(userId))!;
  const { node } = leaderOf('near');
  const far = range(50)
    .map((at) => `far-${at}`)
    .find((id) => leaderOf(id).node !== node)!;
  const key = (await node.features.writeKeys.find(await createKey(node)))!;
  const tracker = trackerOn(node, { clock: cluster.clock });
  const track = (userId: string) => tracker.track(key, 'page', { userId });
  await Promise.all([track('near'), track(far)]);

  cluster.isolate(leaderOf(far));
  const stuck = Promise.allSettled(range(messagesMin + 10).map(() => track(far)));
  await track('near');
  expect(node.features.admission.tracking.numbers.runningCalls).toBe(messagesMin + 10);
  await stuck;
});
