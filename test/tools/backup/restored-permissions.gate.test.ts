import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { removalLogFile } from '../../../src/tools/backup/removals/removal-log-file.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { aShop, revokeAfterBackup } from './restored-permissions.js';

it('a restore of an older backup gives no permission back that the newest one lacks', async () => {
  const [source, repository] = [await aShop(), await temporaryDirectory()];
  const { first, expectRevoked } = await revokeAfterBackup(source, repository);
  const { manifest } = await openBackup(await source.backUp(repository));
  const log = await readFile(removalLogFile(repository, source.node.clusterId), 'utf8');
  expect(log).not.toMatch(/"ana"|"ben"|example/);

  const target = await aShop({ partitions: 3 });
  expect(await target.json('restore', first)).toMatchObject({
    knownUntil: manifest.parts.map(({ takenAt }) => takenAt).sort()[0],
    openedAccounts: ['app', 'ops'],
    openedWriteKeys: ['kept', 'web'],
  });
  await expectRevoked(target);
  await checkedRowsOf(await target.backUp(await temporaryDirectory()));
});
