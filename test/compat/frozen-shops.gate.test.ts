import { afterAll, beforeAll, describe, it } from 'vitest';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { SINCE } from './freezing/shop.js';
import { FrozenShop } from './frozen-shops.js';
import { frozenDatabase, frozenDirectory, levelsFrom } from './frozen-stores.js';

const programs = installedPostgres();

// first-release-stores.gate.process.test.ts has level 1.
it.for(levelsFrom(2))('a killed directory of level %i opens whole, and takes writes', async (level) => {
  const { dataDir, record } = await frozenDirectory('shop', level);
  const shop = new FrozenShop(level, record);
  await shop.expectTakenOver(await shop.open({ dataDir }));
});

// frozen-shops.slow.test.ts also writes to this cluster, and continues the older chains of backups.
it('the killed directories of a cluster open whole', async () => {
  const { dataDirOf, record } = await frozenDirectory('cluster', 10);
  const shop = new FrozenShop(10, record);
  const stores = await shop.openCluster(dataDirOf);
  for (const store of stores) await shop.expectAnswers(store);
  await stores[2]!.upgrade();
  await shop.expectAnswers(stores[2]!);
});

it.for(levelsFrom(SINCE.backups))('a chain of backups of level %i is restored whole', async (level) => {
  const { root, record } = await frozenDirectory('shop', level);
  const shop = new FrozenShop(level, record);
  await shop.expectRestored(await shop.restore(root, { withRemovals: true }));
});

it("the previous release's chain of backups is continued", async () => {
  const { root, dataDir, record } = await frozenDirectory('shop', PREVIOUS_LEVEL);
  await new FrozenShop(PREVIOUS_LEVEL, record).expectBackupsContinued(root, dataDir);
});

describe.runIf(programs)('on PostgreSQL', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(programs!);
  });
  afterAll(() => server.stop());

  it.for(levelsFrom(SINCE.postgres))('a schema of level %i opens whole, and takes writes', async (level) => {
    const { url, record } = await frozenDatabase('shop', level, server.url);
    const shop = new FrozenShop(level, record);
    await shop.expectTakenOver(await shop.open({ postgres: url }));
  });
});
