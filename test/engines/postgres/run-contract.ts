import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { ROOT } from '../../docs/markdown.js';
import { PostgresServer, sql } from '../../support/postgres-server.js';
import { finished } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** The options of a test that runs the whole suite. */
export const SUITE = { timeout: 1_500_000 };

/** Starts a server without durability, which stops when the test ends. */
export async function startServer(programs: string): Promise<PostgresServer> {
  const server = await PostgresServer.start(programs, [
    'fsync=off',
    'wal_level=minimal',
    'max_wal_senders=0',
  ]);
  onTestFinished(() => server.stop());
  return server;
}

const ALL_FILES = readdirSync(join(ROOT, 'test/contract')).filter((name) => name.endsWith('.test.ts'));
/** These features reach the engine only through calls that the other files test. */
const ABOVE_THE_ENGINE =
  /^(access-report|directory|explain|extension-faults|fold-problems|histories|identify|masks|persons|previous-model|replaced-model|reports|rules|segment-.*|stages|tracked-orders|tracking|webhooks)\.test/;
export const ENGINE_FILES = ALL_FILES.filter((name) => !ABOVE_THE_ENGINE.test(name));

/** Runs files of test/contract on this database, and fails if a test fails or is left out. */
export async function passContract(
  url: string,
  variables: Record<string, string> = {},
  files = ALL_FILES,
): Promise<void> {
  const report = join(await temporaryDirectory(), 'report.json');
  const schemaCount = async () => (await sql(url, 'select from pg_namespace')).length;
  const schemasBefore = await schemaCount();
  const options = ['--project=quick', '--reporter=dot', '--reporter=json', `--outputFile=${report}`];
  const vitest = spawn(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'run', ...options, ...files.map((name) => `test/contract/${name}`)],
    {
      cwd: ROOT,
      env: {
        ...process.env,
        VITEST_MAX_WORKERS: undefined,
        RINGFOLD_TEST_ENGINE: 'postgres',
        RINGFOLD_TEST_POSTGRES: url,
        ...variables,
      },
    },
  );
  onTestFinished(() => void vitest.kill());
  const { exitCode, stdout, stderr } = await finished(vitest);
  expect(exitCode, stdout + stderr).toBe(0);

  const results: JsonTestResults = JSON.parse(readFileSync(report, 'utf8'));
  expect(results.testResults).toHaveLength(files.length);
  expect(results.numPassedTests).toBe(results.numTotalTests);
  expect(await schemaCount()).toBeGreaterThan(schemasBefore);
}
