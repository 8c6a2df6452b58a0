import { describe, expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../bench/server-process.js';
import { schemaScript } from '../../../src/engines/postgres/schema.js';
import { installedPostgres, PostgresServer, sql, startPgbouncer } from '../../support/postgres-server.js';
import { TestCluster } from '../../support/restoring.js';

const programs = installedPostgres();
const pgbouncer = findProgram('pgbouncer');

const EVENT = { type: 'tagged', data: { tag: 'x' } } as const;
const CUSTOMERS = Array.from({ length: 50 }, (_, at) => `c${at}`);

/** Records the setting with which each change of a table is committed. */
const RECORD_COMMITS = `create table commits_seen (change text, setting text);
create function record_commit() returns trigger language plpgsql as $$ begin
  insert into commits_seen values (lower(tg_op) || ' ' || tg_table_name, current_setting('synchronous_commit'));
  return null;
end $$;
${['cluster', 'nodes', 'partitions']
  .map(
    (table) => `create constraint trigger recorded after insert or update or delete on ringfold.${table}
      initially deferred for each row execute function record_commit();`,
  )
  .join('\n')}`;

async function startDatabase(settings: readonly string[], isPooled: boolean) {
  const server = await PostgresServer.start(programs!, settings);
  onTestFinished(() => server.stop());
  if (!isPooled) return { server, url: server.url };
  const pooler = await startPgbouncer(pgbouncer!, server, ['server_login_retry = 1']);
  onTestFinished(() => pooler.stop());
  return { server, url: pooler.url };
}

describe.runIf(programs).each(pgbouncer ? [false, true] : [false])('behind a pooler: %s', (isPooled) => {
  it('a crash loses no acknowledged append, although synchronous_commit is off', async () => {
    // The long delay keeps the server from flushing an asynchronous commit before the crash.
    const settings = ['synchronous_commit=off', 'wal_writer_delay=10s'];
    const { server, url } = await startDatabase(settings, isPooled);
    const { client } = await TestCluster.start({ postgres: url, partitions: 2 });
    for (const id of CUSTOMERS) await client.append(id, EVENT);
    await server.halt('SIGQUIT');
    await server.resume(settings);
    const stored = await sql(server.url, "select from ringfold.events where type = 'tagged'");
    expect(stored).toHaveLength(CUSTOMERS.length);
  });

  it.each([
    ['off', 'on'],
    ['local', 'local'],
    ['remote_apply', 'remote_apply'],
  ])('with synchronous_commit=%s, every change is committed with %s', async (given, used) => {
    const { server, url } = await startDatabase([`synchronous_commit=${given}`], isPooled);
    await sql(server.url, schemaScript('ringfold', false));
    await sql(server.url, RECORD_COMMITS);
    const cluster = await TestCluster.start({ postgres: url, partitions: 8 }, 2);
    await cluster.client.append('ana', EVENT);
    expect((await cluster.run(['access', 'grant', 'ops', '--operate'])).exitCode).toBe(0);
    await cluster.destroy();
    const seen = await sql(server.url, 'select distinct change, setting from commits_seen order by change');
    const changes = ['delete nodes', 'insert cluster', 'insert nodes', 'insert partitions'];
    const updates = ['update cluster', 'update nodes', 'update partitions'];
    expect(seen).toEqual([...changes, ...updates].map((change) => ({ change, setting: used })));
    expect(await sql(url, 'show synchronous_commit')).toEqual([{ synchronous_commit: given }]);
  });
});
