import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Aggregate, customerModel, defineProjection } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import * as jobs from '../../support/job-rounds.js';
import { runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { TestCluster } from '../../support/restoring.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { aWallet, paid, paidTwice } from '../../support/wallet-model.js';

const wallet = (event: object = paid) => aWallet({ events: { paid: { ...event, allow: () => true } } });
const meter = (event: object = paid) =>
  aWallet({ type: 'meter', events: { paid: event }, retain: { maxCount: 1 } });
const totalOf = (of: ReturnType<typeof aWallet>) =>
  defineProjection({
    name: 'total',
    version: 1,
    from: { aggregate: of },
    key: () => 'all',
    initial: 0,
    add: (_, { state }) => state.total,
    merge: (one, other) => one + other,
  });
const countOf = (aggregate: Aggregate, add = (count: number) => count + 1) =>
  defineProjection({ name: 'readings', version: 1, from: { aggregate }, initial: 0, add });

/** Its wallet has a total of 40, and its meter is truncated. */
async function aBackup(): Promise<string> {
  const model = customerModel.withAggregates([wallet(), meter()], [totalOf(wallet()), countOf(meter())]);
  const source = await openTestNode({ settings: { partitions: 1 }, model });
  onTestFinished(() => source.close());
  await source.start({ client: 'node:1', control: 'node:2' });
  for (const aggregateType of ['wallet', 'meter'])
    for (let count = 0; count < 20; count++)
      await source.store.append(
        anAppend('ada', [anEvent('paid', { amount: 2 })], { aggregateType }),
        anyCall,
      );
  const [partition] = source.partitions;
  await waitUntil(async () => {
    await jobs.retain(partition!);
    const scope = partition!.scope();
    return (await scope.page(scope.keys.all('cut'), { limit: 1 })).length > 0;
  }, 'the truncation');
  const backup = join(await temporaryDirectory(), 'backup');
  await runBackup(source, [backup]);
  return backup;
}

const start = (options: StartNodeOptions) => TestCluster.start({ partitions: 1, ...options });

it('a restore builds a changed view again, and refuses what it cannot compute again or guard', async () => {
  const backup = await aBackup();
  const refusalWith = async (options: StartNodeOptions) => {
    const target = await start(options);
    const { exitCode, stderr } = await target.run(['restore', backup]);
    expect([exitCode, (await target.client.get('ada', { aggregate: 'meter' })).status]).toEqual([
      2,
      'not_found',
    ]);
    return stderr.replace(/\s+/g, ' ');
  };
  expect(await refusalWith({ aggregates: [meter()] })).toMatch(
    /rules of aggregate 'wallet'.*--accept-change wallet/,
  );
  expect(await refusalWith({ aggregates: [wallet(), meter(paidTwice)] })).toContain(
    "aggregate 'meter' has changed",
  );
  expect(
    await refusalWith({ aggregates: [wallet(), meter(), countOf(meter(), (count) => count + 2)] }),
  ).toContain("projection 'readings' has changed");

  const doubling = wallet(paidTwice);
  const renamed = countOf(meter(), (readings) => readings + 1);
  const target = await start({ aggregates: [doubling, meter(), totalOf(doubling), renamed] });
  const notes = await target.restore(backup);
  expect([notes.includes("projection 'total'"), notes.includes("'readings'")]).toEqual([true, false]);
  expect((await target.run(['projection', 'total'])).stdout).toContain('80');
  expect((await target.run(['projection', 'readings'])).stdout).toContain('20');
  expect((await target.run(['status'])).stdout).not.toContain('was changed');
});

it('a restore brings the definitions of views that the model lacks, so a later change is refused', async () => {
  const options = { ephemeral: false, dataDir: await temporaryDirectory(), acceptChange: ['wallet'] };
  const target = await start(options);
  await target.restore(await aBackup());
  await target.destroy();
  const doubling = wallet(paidTwice);
  await expect(
    startRealNode({ ...options, aggregates: [doubling, totalOf(doubling)] }),
  ).rejects.toMatchObject({
    code: 'INVALID_MODEL',
    message: expect.stringContaining("projection 'total' has changed"),
  });
});
