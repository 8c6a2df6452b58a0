/** `ringfold sql` as a process: signals, crashes, locks, and the optional package. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { filesWith, startSqlNode } from '../sql.js';

const ENDLESS = 'select count(*) from range(1e18::bigint) t(i) where hash(i) = 1';
/** DuckDB checks for an interrupt only between rows, and this row takes hours. */
const DEAF = "select levenshtein(repeat('a', 3e6::int), repeat('b', 3e6::int))";
const SPILL = `set memory_limit = '30MB'; set threads = 1;
  create temp table large as select md5(i::text) from range(1_500_000) t(i); reset memory_limit`;
const NOTE = { type: 'note-added', data: { text: 'text' } };

/** Resolves when the command has printed a first result, and so is about to run the query. */
async function startQuery(address: string, query: string, ...words: string[]) {
  const child = spawnRingfold(['sql', `select 1; ${query}`, '--address', address, ...words]);
  const ended = finished(child);
  await once(child.stdout!, 'data');
  return { child, ended };
}

it('Ctrl-C interrupts an endless query, and leaves no part of the output file', async () => {
  const { node } = await startSqlNode();
  const directory = await temporaryDirectory();
  const { child, ended } = await startQuery(node.address, ENDLESS, '--output', join(directory, 'x.parquet'));
  await waitUntil(async () => (await readdir(directory)).length > 0);
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ exitCode: 130, stderr: 'interrupted\n' });
  expect(await readdir(directory)).toEqual([]);
});

it.runIf(process.platform === 'linux')(
  'Ctrl-C ends a query that ignores it, and deletes what DuckDB has spilled beside a mirror',
  async () => {
    const { node } = await startSqlNode();
    const directory = await temporaryDirectory();
    const query = `${SPILL}; select 'spilled'; ${DEAF}`;
    const { child, ended } = await startQuery(node.address, query, '--mirror', join(directory, 'm.duckdb'));
    await once(child.stdout!, 'data');
    expect(await readdir(directory)).toContain(`m.duckdb.${child.pid}.spill`);
    await waitUntil(isBusy(child));
    child.kill('SIGINT');
    expect(await ended).toMatchObject({ signal: 'SIGINT' });
    expect(await readdir(directory)).toEqual(['m.duckdb']);
  },
);

it('deletes what a killed command has spilled, even if its process id is in use again', async () => {
  const { node, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'm.duckdb');
  // In containers, each command has the same process id.
  for (const reusedPid of [process.ppid, process.pid]) {
    const query = `${SPILL}; select 'spilled'; select sleep_ms(600_000)`;
    const { child, ended } = await startQuery(node.address, query, '--mirror', file);
    await once(child.stdout!, 'data');
    await rows('select 1', '--mirror', file);
    expect(await readdir(`${file}.${child.pid}.spill`)).not.toEqual([]);
    child.kill('SIGKILL');
    await ended;
    for (const name of await readdir(directory))
      await rename(join(directory, name), join(directory, name.replace(`.${child.pid}.`, `.${reusedPid}.`)));
    await rows('select 1', '--mirror', file);
    expect(await readdir(directory)).toEqual(['m.duckdb']);
  }
});

/** Runs statements in another process, which keeps its files open as a BI tool does. Its standard input takes more. */
async function startTool(statements: string): Promise<ChildProcess> {
  const program = `const { DuckDBConnection } = await import('@duckdb/node-api');
    globalThis.connection = await DuckDBConnection.create();
    await connection.run(process.argv[1]);
    console.log('open');
    for await (const more of process.stdin) await connection.run(String(more)).then(() => console.log('done'));`;
  const tool = spawn(process.execPath, ['--input-type=module', '-e', program, statements]);
  onTestFinished(() => void tool.kill('SIGKILL'));
  await once(tool.stdout, 'data');
  return tool;
}

it.each(['read_only', 'read_write'])('updates a mirror that a tool has open as %s', async (mode) => {
  const { client, command, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'm.duckdb');
  await client.append('Qzremoved', NOTE);
  await rows('select 1', '--mirror', file);
  for (const [count, change] of [
    [2, () => client.append('ana', NOTE)],
    [1, () => client.remove('Qzremoved')],
  ] as const) {
    const tool = await startTool(`attach '${file}' (${mode})`);
    await change();
    const updated = await command(['select count(*) as n from events', '--csv', '--mirror', file]);
    expect(updated).toMatchObject({ exitCode: 0, stdout: `n\n${count}\n` });
    expect(updated.stderr.replace(/\s+/g, ' ')).toContain(`(PID ${tool.pid}), which keeps the old copy`);
    expect(await readdir(directory)).toEqual(['m.duckdb']);
  }
  expect(await filesWith(directory, 'Qzremoved')).toEqual([]);
});

it.each(["attach 'FILE'; create view m.own as select 1", "attach 'FILE.update-lock' (type duckdb)"])(
  'names the process that is changing a mirror: %s',
  async (statements) => {
    const { command, rows } = await startSqlNode();
    const file = join(await temporaryDirectory(), 'm.duckdb');
    await rows('select 1', '--mirror', file);
    const tool = await startTool(statements.replace('FILE', file));
    const refused = await command(['from events', '--mirror', file]);
    expect(refused).toMatchObject({ exitCode: 5, stdout: '' });
    expect(refused.stderr).toMatch(new RegExp(`is open in .*\\(PID ${tool.pid}\\)`));
  },
);

it('names a tool that changes its old copy of a mirror, and erases when that tool has ended', async () => {
  const { client, command, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'm.duckdb');
  await client.append('Qzremoved', NOTE);
  await rows('select 1', '--mirror', file);
  const tool = await startTool(`attach '${file}'`);
  await rows('select 1', '--mirror', file);
  tool.stdin!.write('create table m.own as from m.events');
  await once(tool.stdout!, 'data');
  await client.remove('Qzremoved');
  const refused = await command(['from events', '--mirror', file]);
  expect(refused).toMatchObject({ exitCode: 5, stdout: '' });
  expect(refused.stderr).toMatch(new RegExp(`is open in .*\\(PID ${tool.pid}\\)`));
  tool.stdin!.end('detach m');
  await once(tool, 'exit');
  expect(await rows('from events', '--mirror', file)).toEqual([]);
  expect(await filesWith(directory, 'Qzremoved')).toEqual([]);
});

it("does not take erased rows from the log of a killed tool's old copy", async () => {
  const { client, command, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'm.duckdb');
  for (const customerId of ['ana', 'Qzremoved']) await client.append(customerId, NOTE);
  await rows('select 1', '--mirror', file);
  const tool = await startTool(`attach '${file}'`);
  await client.remove('Qzremoved');
  await rows('select 1', '--mirror', file);
  tool.stdin!.write('insert into m.events from m.events');
  await once(tool.stdout!, 'data');
  tool.kill('SIGKILL');
  await once(tool, 'exit');

  const updated = await command(['select customer_id from events', '--csv', '--mirror', file]);
  expect(updated).toMatchObject({ exitCode: 0, stdout: 'customer_id\nana\n' });
  expect(updated.stderr.replace(/\s+/g, ' ')).toContain('its changes are discarded');
  expect(await filesWith(directory, 'Qzremoved')).toEqual([]);
});

it("keeps a killed tool's changes to a database that is no mirror", async () => {
  const { command } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'own.duckdb');
  const tool = await startTool(`attach '${file}'; create table own.notes as select 'Qzkept'`);
  tool.kill('SIGKILL');
  await once(tool, 'exit');
  expect((await command(['select 1', '--mirror', file])).stderr).toContain('is not a mirror');
  expect(await filesWith(directory, 'Qzkept')).toHaveLength(1);
});

it('a mirror survives kills during a load and a rewrite', async () => {
  const { node, client, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const file = join(directory, 'm.duckdb');
  await client.append('Qzremoved', NOTE);
  for (let count = 0; count < 20; count++) await client.append('long', Array(1000).fill(NOTE));
  const killWhen = async (isDue: (child: ChildProcess) => boolean) => {
    const child = spawnRingfold(['sql', ENDLESS, '--address', node.address, '--mirror', file]);
    const ended = finished(child);
    while (!isDue(child) && child.exitCode === null) await new Promise(setImmediate);
    child.kill('SIGKILL');
    expect(await ended).toMatchObject({ signal: 'SIGKILL' });
  };
  const counts = 'select count(*), count(distinct (customer_id, revision)) from events';
  await killWhen(() => existsSync(`${file}.wal`));
  expect(await rows(counts, '--mirror', file)).toEqual([[20_001, 20_001]]);

  await client.remove('Qzremoved');
  await killWhen(({ pid }) => existsSync(`${file}.${pid}.draft`));
  expect(await filesWith(directory, 'Qzremoved')).toContain('m.duckdb');
  expect(await rows(counts, '--mirror', file)).toEqual([[20_000, 20_000]]);
  expect(await readdir(directory)).toEqual(['m.duckdb']);
  expect(await filesWith(directory, 'Qzremoved')).toEqual([]);
});

it('without DuckDB, a node starts and the command says how to install it', async () => {
  const directory = await temporaryDirectory();
  const register = `import { registerHooks } from 'node:module';
    registerHooks({ resolve: (name, context, next) => next(name.replace('@duckdb', '@absent'), context) });`;
  await writeFile(join(directory, 'register.mjs'), register);
  const without = [
    'env',
    `NODE_OPTIONS=${process.env.NODE_OPTIONS} --import=${join(directory, 'register.mjs')}`,
  ];
  const node = spawnRingfold(['start', '--ephemeral', '--json', '--listen', '127.0.0.1:0'], without);
  const { address } = JSON.parse(String((await once(node.stdout!, 'data'))[0]));
  const { exitCode, stderr } = await finished(
    spawnRingfold(['sql', 'select 1', '--address', address], without),
  );
  expect([exitCode, stderr]).toEqual([
    2,
    expect.stringMatching(/not installed.*npm install @duckdb\/node-api/s),
  ]);
});

it('refuses a DuckDB that is too old, and says what to install', async () => {
  const { node } = await startSqlNode();
  const register = join(await temporaryDirectory(), 'register.mjs');
  await writeFile(
    register,
    `import { registerHooks } from 'node:module';
    const old = 'data:text/javascript,export const version = () => "v1.5.6"';
    registerHooks({ resolve: (name, context, next) => next(name === '@duckdb/node-api' ? old : name, context) });`,
  );
  const withOld = ['env', `NODE_OPTIONS=${process.env.NODE_OPTIONS} --import=${register}`];
  const { exitCode, stderr } = await finished(
    spawnRingfold(['sql', 'select 1', '--address', node.address], withOld),
  );
  expect([exitCode, stderr.replace(/\s+/g, ' ')]).toEqual([
    2,
    expect.stringMatching(/2\.0 or later, but has 1\.5\.6.*npm install @duckdb\/node-api@latest/),
  ]);
});

/** True once the process has used another tenth of a second of CPU time. */
function isBusy({ pid }: ChildProcess): () => boolean {
  const ticks = () => Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[13]);
  const before = ticks();
  return () => ticks() > before + 10;
}
