/** frozen-shops.gate.test.ts opens each of these stores and backups. These tests go on to work with them. */
import { it } from 'vitest';
import { SINCE } from './freezing/shop.js';
import { FrozenShop } from './frozen-shops.js';
import { frozenDirectory, levelsFrom } from './frozen-stores.js';

it('the killed directories of a cluster take writes', async () => {
  const { dataDirOf, record } = await frozenDirectory('cluster', 10);
  const shop = new FrozenShop(10, record);
  const stores = await shop.openCluster(dataDirOf);
  await shop.expectTakenOver(stores[2]!);
});

it.for(levelsFrom(SINCE.rowBackups).slice(0, -1))(
  'a chain of backups of level %i is continued',
  async (level) => {
    const { root, dataDir, record } = await frozenDirectory('shop', level);
    await new FrozenShop(level, record).expectBackupsContinued(root, dataDir);
  },
);
