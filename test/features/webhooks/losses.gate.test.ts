import { expect, it, onTestFinished } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import { customer, filter } from '../../../src/core/model/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { patiently } from '../../support/wait-until.js';
import { ConnectedShop, type Hook, wooOrder } from './connected-shop.js';
import { CHANGED, EMAIL } from './payloads.js';

it("a webhook that the model has lost is in status and the metrics after the model's mend, until it is dismissed", async () => {
  const options = { ephemeral: false, dataDir: await temporaryDirectory(), partitions: 1 };
  const withStage = (keep: () => boolean) => ({
    ...options,
    intake: [filter({ name: 'staff', of: customer, keep })],
  });
  const broken = () => {
    throw new TypeError('broken');
  };
  const vendors = await ConnectedShop.start(withStage(broken));
  const results = await vendors.send(wooOrder(1, EMAIL, CHANGED)).finally(() => vendors.shop.close());
  expect(results).toEqual(['rejected']);

  await using node = await startRealNode({ ...withStage(() => true), trackingListen: '127.0.0.1:0' });
  const command = (...words: string[]) => run(words, { adminAt: () => connectAdmin(node.controlAddress) });
  const status = async () => (await command('status', '--json')).stdout;
  const metrics = async () => (await fetch(`http://${node.metricsAddress}/metrics`)).text();
  await expect.poll(metrics).toContain('ringfold_lost_webhooks{key="woocommerce",cause="model"} 1');
  const [, id] = (await status()).match(/webhooks_lost.*import .* from 2025-03-05T10:00.*dismiss (\w+)/)!;
  expect((await command('write-key', 'dismiss', 'other')).stderr).toContain("knows no loss 'other'");
  expect(await command('write-key', 'dismiss', id!)).toMatchObject({ exitCode: 0 });
  expect(await status()).not.toContain('webhooks_lost');
  expect(await metrics()).not.toContain('ringfold_lost_webhooks{');
});

it('a deletion is a loss if its order may still count', async () => {
  const vendors = await ConnectedShop.start();
  const { admin, client } = vendors.shop;
  onTestFinished(() => vendors.shop.close());
  const losses = async () => (await admin.describeNode()).webhookLosses?.stored;
  const deletion = (id: number): Hook => ['woocommerce', 'order.deleted', { id }];
  await vendors.send(wooOrder(1, EMAIL), wooOrder(2, 'gone@example.com'), wooOrder(3, EMAIL));
  await vendors.erase('gone@example.com');
  expect(await vendors.send(wooOrder(3, 'gone@example.com', CHANGED))).toEqual(['suppressed']);
  expect(await vendors.send(...[1, 1, 2, 3].map(deletion))).toEqual([
    'stored',
    'unchanged',
    'unchanged',
    'unchanged',
  ]);
  expect(await losses()).toBeUndefined();

  // A report lacks the shop's id, like an order of an earlier release.
  const order = { id: '4', currency: 'EUR', totalMinor: 100, itemCount: 1 };
  await patiently(() => client.report({ source: 'woocommerce', asOf: CHANGED, email: EMAIL, order }));
  const final: Hook = ['shopify', 'orders/delete', { id: 9 }];
  await vendors.send(deletion(4), final, final);
  expect(await losses()).toMatchObject([
    { keyName: 'woocommerce', cause: 'deleted-order', count: 1 },
    { keyName: 'shopify', cause: 'deleted-order', count: 1 },
  ]);
});
