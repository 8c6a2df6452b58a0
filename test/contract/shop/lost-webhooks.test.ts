import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { WEBHOOK_LIMITS } from '../../../src/features/write-keys/webhook-limits.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { type Hook, wooOrder } from '../../features/webhooks/connected-shop.js';
import { CHANGED, EMAIL, PLACED } from '../../features/webhooks/payloads.js';
import { SECRET, WebhookSender } from '../../features/webhooks/webhook-sender.js';
import { anyCall } from '../../support/open-node.js';
import { type Database, newDatabase, openShopNode } from '../engine.js';

const UNREADABLE: Hook = ['woocommerce', 'order.created', { id: 1 }];

let database: Database;
let node: ShopNode;
let sender: WebhookSender;
const open = async () => {
  node = await openShopNode({ database, model: builtInModel, settings: { partitions: 1 } });
  sender = new WebhookSender(node);
};
beforeEach(async () => {
  database = newDatabase();
  await open();
});
afterEach(() => node.close());

const losses = async () => (await node.admin.describeNode(anyCall)).webhookLosses;
const dismiss = (id: string) => node.store.dismissWebhookLoss({ id }, anyCall);

it('a loss survives its key and a restart, and a dismissal covers only what was seen', async () => {
  await sender.connect('woocommerce');
  expect(await sender.send(UNREADABLE)).toBe('rejected');
  const [seen] = (await losses())!.stored;
  await sender.send(UNREADABLE);
  await dismiss(seen!.id);
  await node.store.revokeWriteKey({ name: 'woocommerce' }, anyCall);
  await node.close();
  await open();
  await expect
    .poll(losses)
    .toMatchObject({ stored: [{ cause: 'rejected', count: 2, fromMs: seen!.fromMs }] });
  const { id } = (await losses())!.stored[0]!;
  await dismiss(id);
  await dismiss(id);
  expect(await losses()).toEqual({ stored: [], unstored: [], version: 3 });
});

it('the list of losses is bounded, and drops none', async () => {
  const { lossesMax } = WEBHOOK_LIMITS;
  for (const round of [1, 2]) {
    for (let at = 0; at < 2 * lossesMax; at++)
      node.features.deliveryParts.losses.record(`${round}-${at}`, 'rate', 5);
    await node.features.deliveryParts.losses.store();
  }
  expect((await losses())!.stored.slice(lossesMax)).toMatchObject([{ keyName: '*', count: 3 * lossesMax }]);
});

describe('a refused signature', () => {
  it.for([undefined, 'an old secret'])('is a loss only if it turns out to be right: %s', async (secret) => {
    await sender.connect('woocommerce');
    const refuseAndMend = async (hook: Hook, signedWith: string) => {
      sender.secret = secret;
      expect(await sender.send(hook, signedWith)).toBe(secret ? 'UNAUTHENTICATED' : 'UNAVAILABLE');
      await sender.receiver.verifyAgain();
      sender.secret = SECRET;
      await Promise.all([sender.receiver.verifyAgain(), sender.receiver.verifyAgain()]);
      await node.features.deliveryParts.losses.store();
    };
    await refuseAndMend(wooOrder(1, EMAIL, PLACED), 'a guess');
    expect(await losses()).toBeUndefined();
    await refuseAndMend(wooOrder(2, EMAIL, CHANGED), SECRET);
    expect((await losses())!.stored).toMatchObject([
      { cause: 'unverified', count: 1, fromMs: Date.parse(CHANGED) },
    ]);
  });
});
