/** Runs the tests that hold for every engine on PostgreSQL: all of test/contract, and the tutorial. */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { findProgram } from '../../../bench/server-process.js';
import { type CodeBlock, codeBlocks, ROOT } from '../../docs/markdown.js';
import { runPage } from '../../docs/run-page.js';
import { hasNamespaces } from '../../support/network-namespaces.js';
import { reportNotInstalled } from '../../support/not-tested.js';
import {
  installedPostgres,
  newestPostgres,
  PostgresServer,
  sql,
  startPgbouncer,
} from '../../support/postgres-server.js';
import { finished } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { isThorough } from '../../support/thorough.js';

const SUITE = { timeout: 1_500_000 };
const TUTORIAL = 'docs/tutorial.md';

const given = process.env.RINGFOLD_TEST_POSTGRES;
const installed = installedPostgres();
const newest = newestPostgres();
const pgbouncer = findProgram('pgbouncer');
if (pgbouncer === undefined) reportNotInstalled('pgbouncer');
/** The other two runs cover both versions, both kinds of connection and both sizes of the cache. */
const needsThirdRun = isThorough || given || !newest || !pgbouncer;

describe('the contract suite passes', () => {
  if (needsThirdRun) {
    it.runIf(given ?? installed)('on the installed PostgreSQL', SUITE, async () => {
      await passContract(given ?? (await startServer(installed!)).url);
    });
  }

  it.runIf(newest)('on the newest PostgreSQL, with a cache that keeps no row', SUITE, async () => {
    await passContract((await startServer(newest!)).url, { RINGFOLD_TEST_CACHE_BYTES: '1' });
  });

  it.runIf(installed && pgbouncer)('through pgbouncer', SUITE, async () => {
    await passContract((await startPooler()).url);
  });
});

describe.runIf(hasNamespaces())('the tutorial runs as printed', () => {
  if (needsThirdRun)
    it.runIf(installed)('on the installed PostgreSQL', async () =>
      runTutorial(await startServer(installed!)),
    );
  it.runIf(newest)('on the newest PostgreSQL', async () => runTutorial(await startServer(newest!)));
  it.runIf(installed && pgbouncer)('through pgbouncer', async () => runTutorial(await startPooler()));
});

async function startServer(programs: string): Promise<PostgresServer> {
  const server = await PostgresServer.start(programs, [
    'fsync=off',
    'wal_level=minimal',
    'max_wal_senders=0',
  ]);
  onTestFinished(() => server.stop());
  return server;
}

async function startPooler() {
  const pooler = await startPgbouncer(pgbouncer!, await startServer(installed!));
  onTestFinished(() => pooler.stop());
  return pooler;
}

async function passContract(url: string, variables: Record<string, string> = {}): Promise<void> {
  const report = join(await temporaryDirectory(), 'report.json');
  const schemaCount = async () => (await sql(url, 'select from pg_namespace')).length;
  const schemasBefore = await schemaCount();
  const options = ['--project=quick', '--reporter=dot', '--reporter=json', `--outputFile=${report}`];
  const vitest = spawn(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'run', ...options, 'test/contract/'],
    {
      cwd: ROOT,
      env: { ...process.env, RINGFOLD_TEST_ENGINE: 'postgres', RINGFOLD_TEST_POSTGRES: url, ...variables },
    },
  );
  onTestFinished(() => void vitest.kill());
  const { exitCode, stdout, stderr } = await finished(vitest);
  expect(exitCode, stdout + stderr).toBe(0);

  const results: JsonTestResults = JSON.parse(readFileSync(report, 'utf8'));
  const files = readdirSync(join(ROOT, 'test/contract')).filter((name) => name.endsWith('.test.ts'));
  expect(results.testResults).toHaveLength(files.length);
  expect(results.numPassedTests).toBe(results.numTotalTests);
  expect(await schemaCount()).toBeGreaterThan(schemasBefore);
}

/** The page's shell has no network, so its nodes connect through a Unix socket. */
async function runTutorial({ directory, port }: { directory: string; port: number }): Promise<void> {
  const url = `postgres://postgres@${encodeURIComponent(directory)}:${port}/postgres`;
  const setUrl: CodeBlock = {
    language: 'sh',
    attributes: {},
    text: `export RINGFOLD_POSTGRES=${url}`,
    line: 1,
  };
  const blocks = codeBlocks(TUTORIAL).map((block) => ({
    ...block,
    text: block.text.replace('--data-dir restored-data', '--postgres-schema restored'),
  }));
  await runPage(TUTORIAL, [setUrl, ...blocks]);

  const eventsIn = (schema: string) =>
    sql(url, `select customer_id, aggregate, revision, type, data from ${schema}.events order by 1, 2, 3`);
  const events = await eventsIn('ringfold');
  expect(events).toHaveLength(23);
  expect(await eventsIn('restored')).toEqual(events);
}
