import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../src/client/index.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { secretVariableOf } from '../../src/core/shop/write-keys.js';
import { LocalCluster } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { runRingfold } from '../support/ringfold-process.js';
import { SalesLoad, SECRET, SHOPS } from './sales-load.js';

const release = await Release.build();
const postgres = installedPostgres();

async function upgradeUnderLoad(engineArgs: readonly string[]): Promise<void> {
  for (const shop of SHOPS) vi.stubEnv(secretVariableOf(shop), SECRET);
  onTestFinished(() => void vi.unstubAllEnvs());
  const hosts = new ReleasedHosts(release!);
  const args = ['--tracking-listen', '127.0.0.1:0', ...engineArgs];
  const cluster = await LocalCluster.start(3, { hosts, args });
  const [first, second, third] = cluster.nodes;
  const addresses = cluster.nodes.map(({ process }) => process.address);
  await using released = (await release!.client()).connect({ addresses });
  await using current = connect({ addresses });
  await using load = await SalesLoad.start(cluster, [released, current]);
  await load.advance();
  await load.advance();
  await load.checkAll();

  const steps = [
    [first, 'new'],
    [second, 'new'],
    [first, 'released'],
    [third, 'new'],
    [first, 'new'],
  ] as const;
  for (const [node, build] of steps) {
    await hosts.replace(cluster, node!, build);
    await load.advance();
  }
  await load.checkAll();

  expect(await current.featureLevel()).toBe(PREVIOUS_LEVEL);
  expect(await runRingfold('upgrade', '--control', first!.process.controlAddress)).toMatchObject({
    exitCode: 0,
  });
  await expect.poll(() => current.featureLevel()).toBe(FEATURE_LEVEL);
  await load.advance();
  await hosts.replace(cluster, second!, 'new');
  await load.advance();
  console.log(`${await load.finish()} orders count once, each for its latest buyer`);
}

describe.runIf(release)(
  'orders keep their sums through a rolling upgrade of the previous release',
  { timeout: 600_000 },
  () => {
    it('with Raft', () => upgradeUnderLoad([]));

    it.runIf(postgres)('on PostgreSQL', async () => {
      const server = await PostgresServer.start(postgres!);
      onTestFinished(() => server.stop());
      await upgradeUnderLoad(['--postgres', server.url]);
    });
  },
);
