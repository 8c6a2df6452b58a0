/**
 * Runs test/contract on PostgreSQL. A pooler allows least, so the usual run goes through one. It has time only for the
 * files that test the engine. newest.process.test.ts and the thorough mode run all of them.
 */
import { describe, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../bench/server-process.js';
import { SUITE } from '../../contract/run-contract.js';
import { reportNotInstalled } from '../../support/not-tested.js';
import { installedPostgres, startPgbouncer } from '../../support/postgres-server.js';
import { isThorough } from '../../support/thorough.js';
import { ENGINE_FILES, passContractOn, startServer } from './run-contract.js';

const given = process.env.RINGFOLD_TEST_POSTGRES;
const installed = installedPostgres();
const pgbouncer = findProgram('pgbouncer');
if (pgbouncer === undefined) reportNotInstalled('pgbouncer');

describe('the contract suite passes', () => {
  it.runIf(installed && pgbouncer)('through pgbouncer', SUITE, async () => {
    const pooler = await startPgbouncer(pgbouncer!, await startServer(installed!));
    onTestFinished(() => pooler.stop());
    await passContractOn(pooler.url, {}, isThorough ? undefined : ENGINE_FILES);
  });

  if (isThorough || given || !pgbouncer) {
    it.runIf(given ?? installed)('on the installed PostgreSQL', SUITE, async () => {
      await passContractOn(given ?? (await startServer(installed!)).url);
    });
  }
});
