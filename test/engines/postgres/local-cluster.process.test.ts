import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { BROWSER_PATH, launchBrowser, newPage } from '../../support/browser.js';
import { newSchemaName } from '../../support/postgres-node.js';
import { hasTestDatabase, sql, type TestDatabase, testDatabase } from '../../support/postgres-server.js';
import { finished, ringfoldJson, spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const WAIT_MS_MAX = 90_000;

describe.runIf(hasTestDatabase())('with RINGFOLD_POSTGRES', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await testDatabase();
  });
  afterAll(() => database.stop());

  const spawnOnPostgres = (schema: string, ...words: string[]) =>
    spawnRingfold(words, ['env', `RINGFOLD_POSTGRES=${database.url}`, `RINGFOLD_POSTGRES_SCHEMA=${schema}`]);

  /** Runs `ringfold cluster`, and returns what it has printed when it is ready. */
  async function startCluster(schema: string): Promise<string> {
    const options = ['--nodes=2', `--data-dir=${await temporaryDirectory()}`, '--listen=127.0.0.1:0'];
    const cluster = spawnOnPostgres(schema, 'cluster', ...options, '--', '--partitions=4');
    const ended = finished(cluster);
    onTestFinished(async () => {
      cluster.kill('SIGINT');
      await ended;
    });
    let output = '';
    for (const stream of [cluster.stdout!, cluster.stderr!])
      stream.on('data', (chunk) => {
        output += chunk;
      });
    await waitUntil(
      () => /The console is at \S+\n|^error: /m.test(output),
      () => `${output}\nreadiness`,
    );
    return output;
  }

  it('`ringfold cluster` uses that database and says so, and `backup verify --restore` leaves it alone', async () => {
    const [schema, unused] = [newSchemaName(), newSchemaName()];
    const output = await startCluster(schema);
    expect(output).toMatch(new RegExp(`node 2 .* its data is in PostgreSQL at .*, schema ${schema}\n`));
    const [first, second] = output.matchAll(/listens on ([\d.:]+), for operators on ([\d.:]+)/g);
    await ringfoldJson('append', 'ada', 'tagged', '{"tag":"vip"}', '--address', first![1]!);
    expect(await ringfoldJson('get', 'ada', '--address', second![1]!)).toMatchObject([
      { state: { tags: ['vip'] } },
    ]);
    expect(await sql(database.url, `select customer_id from ${schema}.events`)).toEqual([
      { customer_id: 'ada' },
    ]);

    const backup = join(await temporaryDirectory(), 'backup');
    await ringfoldJson('backup', backup, '--control', first![2]!);
    const { stdout } = await finished(spawnOnPostgres(unused, 'backup', 'verify', backup, '--restore'));
    expect(stdout).toContain('the result equals the cluster');
    expect(await sql(database.url, 'select from pg_namespace where nspname = $1', [unused])).toEqual([]);
  });

  it.each([
    ['--data-dir', true, '--data-dir does not go with --postgres'],
    ['--postgres-schema', false, '--postgres-schema needs --postgres'],
  ])('`ringfold start` refuses %s, a flag of the other engine', async (_, isSet, message) => {
    const [directory, schema] = [await temporaryDirectory(), newSchemaName()];
    const node = spawnRingfold(
      ['start', '--data-dir', directory, '--postgres-schema', schema, '--listen=127.0.0.1:0'],
      ['env', `RINGFOLD_POSTGRES=${isSet ? database.url : ''}`],
    );
    node.stdout!.once('data', () => node.kill());
    const { exitCode, stderr } = await finished(node);
    expect(stderr).toContain(message);
    expect(exitCode).not.toBe(0);
    expect(readdirSync(directory)).toEqual([]);
    expect(await sql(database.url, 'select from pg_namespace where nspname = $1', [schema])).toEqual([]);
  });

  it.runIf(BROWSER_PATH)('the console names the database, and offers neither Drain nor Split', async () => {
    const output = await startCluster(newSchemaName());
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await newPage(browser);
    await page.goto(`${/The console is at (\S+)/.exec(output)![1]}/#/cluster`);
    await page.getByText('Entries behind').waitFor({ timeout: WAIT_MS_MAX });
    expect(await page.innerText('main')).toMatch(/2 nodes · 4 partitions · PostgreSQL at /);
    expect(await page.getByRole('button', { name: /^(Drain|Split)$/ }).count()).toBe(0);
  });
});
