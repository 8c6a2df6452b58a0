import { expect, it, onTestFinished, vi } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { secretVariableOf } from '../../../src/core/write-keys.js';
import { WEBHOOK_LIMITS } from '../../../src/features/webhooks/limits.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { wooOrder } from './connected-shop.js';
import { CHANGED, EMAIL, WOO_ORDER } from './payloads.js';
import { lossMessagesAt, WebhookSender } from './webhook-sender.js';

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
    await node.deliveryParts.deletions.add('woocommerce', `customer-${at}`, anyCall);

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
