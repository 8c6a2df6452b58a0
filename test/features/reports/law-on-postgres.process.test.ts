/** The histories of law.slow.test.ts, on the other engine. */
import { it, onTestFinished } from 'vitest';
import { installedPostgres, PostgresServer } from '../../support/postgres-server.js';
import { PROFILES } from './law/profiles/law.js';
import { batches, runTrials } from './law/run-trials.js';
import { SALES } from './law/sales/law.js';

const installed = installedPostgres();

async function startPostgres(): Promise<string> {
  const server = await PostgresServer.start(installed!, ['fsync=off']);
  onTestFinished(() => server.stop());
  return server.url;
}

it.runIf(installed).for(batches())(
  'every reader gives the sums of histories $first to $last',
  async ({ first, last }) => {
    await runTrials(SALES, first, last, { postgres: await startPostgres() });
  },
);

it.runIf(installed).for(batches())(
  'every reader gives the profiles of histories $first to $last',
  async ({ first, last }) => {
    await runTrials(PROFILES, first, last, { postgres: await startPostgres() });
  },
);
