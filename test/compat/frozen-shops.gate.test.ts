import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { FILES } from './freezing/archive.js';
import { SINCE } from './freezing/shop.js';
import { FrozenShop } from './frozen-shops.js';
import { frozenDatabase, frozenDirectory } from './frozen-stores.js';
import type { OpenedStore } from './opened-store.js';

const programs = installedPostgres();

/** first-release-stores.gate.process.test.ts has level 1. */
const levelsFrom = (first: number) =>
  Array.from({ length: PREVIOUS_LEVEL - first + 1 }, (_, at) => first + at);

it.for(levelsFrom(2))('a killed directory of level %i opens whole, and takes writes', async (level) => {
  const { dataDir, record } = await frozenDirectory('shop', level);
  const shop = new FrozenShop(level, record);
  await shop.expectTakenOver(await shop.open({ dataDir }));
});

it('the killed directories of a cluster open whole, and take writes', async () => {
  const { dataDirOf, record } = await frozenDirectory('cluster', 10);
  const shop = new FrozenShop(10, record);
  // The nodes come back at other addresses, which they learn from the first one.
  const stores: OpenedStore[] = [];
  for (const number of [0, 1, 2]) {
    const seeds = stores.slice(0, 1).map(({ node }) => node.gossipAddress);
    stores.push(await shop.open({ dataDir: dataDirOf(number), join: seeds }));
  }
  for (const store of stores) await shop.expectAnswers(store);
  await shop.expectTakenOver(stores[2]!);
});

it.for(levelsFrom(SINCE.backups))('a chain of backups of level %i is restored whole', async (level) => {
  const { root, record } = await frozenDirectory('shop', level);
  const shop = new FrozenShop(level, record);
  await shop.expectRestored(await shop.restore(root, { withRemovals: true }));
});

it.for(levelsFrom(SINCE.rowBackups))('a chain of backups of level %i is continued', async (level) => {
  const { root, dataDir, record } = await frozenDirectory('shop', level);
  const shop = new FrozenShop(level, record);
  const source = await shop.open({ dataDir });
  const backups = join(root, FILES.backups);
  await source.run(['backup', backups, '--once']);
  const { stdout } = await source.run(['backup', 'list', backups, '--json']);
  expect(stdout.match(/"incremental":true/g)).toHaveLength(2);
  await shop.expectAnswers(await shop.restore(root, { withRemovals: false }));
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
