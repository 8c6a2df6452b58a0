import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { WEBHOOK_LIMITS } from '../../../src/features/write-keys/webhook-limits.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { type Hook, shopifyOrder, wooOrder } from './connected-shop.js';
import { EMAIL } from './payloads.js';
import { lossMessagesAt, SECRET, WebhookSender } from './webhook-sender.js';

const AT = '2020-01-01T10:00:00';
const settings = { partitions: 1, heartbeatMs: 100, electionTimeoutMs: 1000 };
const start = (nodes: number) => MemoryCluster.start({ nodes, model: builtInModel, settings });

/** The order is older than the simulator's clock. */
function order(number: number, email = EMAIL): Hook {
  const [vendor, topic, object] = wooOrder(number, email, AT);
  return [vendor, topic, { ...object, date_created_gmt: AT }];
}

it('a webhook that meets an outage is shown at once, and stored as a loss afterwards', async () => {
  await using cluster = await start(3);
  const [first, ...others] = cluster.nodes;
  const sender = new WebhookSender(first!.node);
  await sender.connect('woocommerce');
  await sender.connect('shopify');
  expect(await sender.send(order(1))).toBe('stored');
  for (const other of others) await cluster.crash(other);
  const repeated = shopifyOrder(2, EMAIL, null, { created_at: `${AT}Z`, updated_at: `${AT}Z` });
  for (const hook of [order(1, 'bob@example.com'), repeated])
    expect(await sender.send(hook)).toMatch(/UNAVAILABLE|DEADLINE_EXCEEDED/);
  const loss = `webhooks of 'woocommerce' are lost \\(at least 1\\).* Import .* from ${AT}`;
  expect(await lossMessagesAt(first!.node)).toEqual([expect.stringMatching(`${loss}.*has not stored`)]);

  for (const other of others) await cluster.restart(other);
  await cluster.until(
    () => first!.node.admin.describeThisNode().webhookLosses?.unstored.length === 0,
    'the loss is stored',
  );
  await cluster.crash(first!);
  await cluster.restart(first!);
  await cluster.settled();
  for (const { node } of cluster.nodes)
    expect(await lossMessagesAt(node)).toEqual([expect.stringMatching(`${loss}.*dismiss \\w+\`$`)]);
});

it('a burst over the rate makes one write, and its deletions have their own advice', async () => {
  await using cluster = await start(1);
  const { node } = cluster.nodes[0]!;
  const sender = new WebhookSender(node);
  await sender.connect('woocommerce', 1);
  while ((await sender.send(['woocommerce', 'product.updated', {}])) === 'ignored');
  for (let number = 1; number <= 20; number++)
    expect(await sender.send(order(number))).toBe('RESOURCE_EXHAUSTED');
  await sender.send(['woocommerce', 'order.deleted', { id: 1 }]);
  await sender.send(order(1, 'deleted@site.invalid'));
  await sleep(cluster.clock, 1000);
  expect(node.admin.describeThisNode().webhookLosses).toMatchObject({
    stored: [{ cause: 'rate', count: 20 }, { cause: 'deleted-order' }, { cause: 'deletion-request' }],
    version: 3,
  });
});

it('only the latest small refusals are checked again, and they give the whole period', async () => {
  await using cluster = await start(1);
  const { node } = cluster.nodes[0]!;
  const sender = new WebhookSender(node);
  await sender.connect('woocommerce');
  sender.secret = undefined;
  const { unverifiedMax, unverifiedBytesMax } = WEBHOOK_LIMITS;
  const beforeMs = cluster.clock.nowMs();
  await sender.send(order(1));
  await sleep(cluster.clock, 2000);
  for (let id = 1; id <= unverifiedMax; id++) await sender.send(['woocommerce', 'order.deleted', { id }]);
  await sender.send(order(2, 'x'.repeat(unverifiedBytesMax)));
  sender.secret = SECRET;
  await sender.receiver.verifyAgain();
  const { unstored } = node.admin.describeThisNode().webhookLosses!;
  expect(unstored).toMatchObject([{ count: unverifiedMax }]);
  expect(unstored[0]!.fromMs).toBeLessThan(beforeMs + 1000);
});

it('a node that stops in an outage logs the webhooks that it has not finished', async () => {
  await using cluster = await start(3);
  const [first, ...others] = cluster.nodes;
  const sender = new WebhookSender(first!.node);
  await sender.connect('woocommerce');
  for (const other of others) await cluster.crash(other);
  const sending = sender.send(order(1));
  await cluster.until(
    () => first!.node.features.admission.webhooks.numbers.runningCalls > 0,
    'the webhook has started',
  );
  sender.receiver.close();
  await first!.node.features.deliveryParts.losses.close();
  expect(JSON.stringify(first!.logger)).toMatch(
    new RegExp(`from ${AT}[^"]*will not show this after the restart`),
  );
  await sending;
  expect(await lossMessagesAt(first!.node)).toEqual([expect.stringContaining('at least 1')]);
});

it("all nodes agree on a key's site, and reject another one during an outage too", async () => {
  await using cluster = await start(3);
  const senders = cluster.nodes.map(({ node }) => new WebhookSender(node));
  const send = (at: number) =>
    senders[at]!.send(order(at + 1), SECRET, { 'x-wc-webhook-source': `https://${at}.example/` });
  await senders[0]!.connect('woocommerce');
  const results = await Promise.all([0, 1, 2].map(send));
  expect(results.toSorted()).toEqual(['rejected', 'rejected', 'stored']);
  const other = results.indexOf('rejected');
  await sleep(cluster.clock, 1000);
  for (const node of cluster.nodes.toSpliced(other, 1)) await cluster.crash(node);
  expect(await send(other)).toBe('rejected');
});
