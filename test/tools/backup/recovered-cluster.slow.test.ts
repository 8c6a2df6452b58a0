import { expect, it } from 'vitest';
import { recover } from '../../../src/wiring/recovery.js';
import { silentLogger } from '../../support/open-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { aShop } from './restored-permissions.js';

it('a recovered cluster is told to take over the old backups, which its removals then reach', async () => {
  const [dataDir, repository] = [await temporaryDirectory(), await temporaryDirectory()];
  const old = await aShop({ ephemeral: false, dataDir });
  const oldId = old.node.clusterId;
  for (const id of ['ana', 'ben', 'returned']) await old.subscribe(id);
  await old.client.values.put('ana', 'cart', { items: ['tea'] });
  await old.client.remove('returned');
  await old.client.values.put('returned', 'cart', { items: ['milk'] });
  const backup = await old.backUp(repository);
  const join = [old.node.gossipAddress];
  const lost = await aShop({ ephemeral: false, dataDir: await temporaryDirectory(), join });
  await waitUntil(async () => (await lost.client.clusterId().catch(() => '')) === oldId, 'the join');
  await Promise.all([old.node.stop(), lost.node.stop()]);
  await recover({ dataDirectory: dataDir, acceptLoss: true, forceNewCluster: true, logger: silentLogger });

  const recovered = await aShop({ ephemeral: false, dataDir });
  expect(recovered.node.clusterId).not.toBe(oldId);
  await recovered.client.remove('ana');
  const { stderr } = await recovered.must('backup', repository, '--once');
  expect(stderr).not.toContain('restore that backup');
  expect(stderr).toContain(`--successor-of ${oldId}`);
  expect((await recovered.run('status')).stdout).toContain('--successor-of');

  await recovered.must('backup', repository, '--once', '--successor-of', oldId, '--scrub-after', '0');
  expect((await recovered.run('status')).stdout).not.toContain('--successor-of');
  const target = await aShop();
  await target.must('restore', backup, '--ignore-ledger');
  expect(await target.client.get('ana')).toMatchObject({ status: 'removed' });
  expect(await target.client.values.get('ana', 'cart')).toBeUndefined();
  expect(await target.consenting('ben')).toEqual(['ben']);
  expect(await target.client.values.get('returned', 'cart')).toMatchObject({ value: { items: ['milk'] } });
});
