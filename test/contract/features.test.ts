import { expect, it, onTestFinished } from 'vitest';
import { SHOP_CALLS, type ShopCallName } from '../../src/api/shop-calls.js';
import { createModel } from '../../src/core/model/index.js';
import { NO_FEATURES } from '../../src/service/node-features.js';
import { Shop } from '../../src/service/shop/shop.js';
import { anyCall } from '../support/open-node.js';
import { aGet } from '../support/store-requests.js';
import { aWallet } from '../support/wallet-model.js';
import { newDatabase, openNode } from './engine.js';

async function openStore() {
  const node = await newDatabase().openNode(NO_FEATURES, { model: createModel([aWallet()]) });
  onTestFinished(() => node.close());
  return node;
}

it("the store's contract runs on the features that it is asked for", async () => {
  const node = await openNode();
  onTestFinished(() => node.close());
  expect(node.features instanceof Shop).toBe(process.env.RINGFOLD_TEST_FEATURES !== 'none');
});

it("a node without features refuses each of the shop's calls", async () => {
  const { store } = await openStore();
  for (const name of Object.keys(SHOP_CALLS) as ShopCallName[])
    await expect(
      async () => store[name]({ customerId: 'ana' } as never, anyCall),
      name,
    ).rejects.toMatchObject({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringContaining(`${name} needs the shop`),
    });
});

it("a node without features has none of the shop's aggregates and indexes", async () => {
  const node = await openStore();
  expect(node.admin.describeThisNode().derived).toEqual([]);
  for (const aggregateType of ['customer', '$identity'])
    await expect(async () => node.store.get(aGet('ana', { aggregateType }), anyCall)).rejects.toMatchObject({
      code: 'UNKNOWN_AGGREGATE',
    });
});
