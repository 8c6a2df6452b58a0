/** The histories of law.slow.test.ts, on the other engine. */
import { it, onTestFinished } from 'vitest';
import { installedPostgres, PostgresServer } from '../../support/postgres-server.js';
import { batches, runTrials } from './law/run-trials.js';

const installed = installedPostgres();

it.runIf(installed).for(batches())(
  'every reader gives the sums of histories $first to $last',
  async ({ first, last }) => {
    const server = await PostgresServer.start(installed!, ['fsync=off']);
    onTestFinished(() => server.stop());
    await runTrials(first, last, { postgres: server.url });
  },
);
