import { it } from 'vitest';
import { installedPostgres } from '../../support/postgres-server.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { aShop, revokeAfterBackup } from '../../tools/backup/restored-permissions.js';
import { startServer } from './run-contract.js';

const installed = installedPostgres();

it.runIf(installed)(
  'a restore on PostgreSQL gives no permission back, by the list or by the repository',
  async () => {
    const { url } = await startServer(installed!);
    const shopIn = (postgresSchema: string) => aShop({ postgres: url, postgresSchema });
    const [source, repository] = [await shopIn('source'), await temporaryDirectory()];
    const { first, expectRevoked } = await revokeAfterBackup(source, repository);

    const listed = await shopIn('listed');
    await listed.must('restore', first, '--removals', await source.list());
    await expectRevoked(listed);

    await source.backUp(repository);
    const guarded = await shopIn('guarded');
    guarded.use(await guarded.grant('admin', '--operate'));
    await guarded.must('restore', first);
    await expectRevoked(guarded);
  },
);
