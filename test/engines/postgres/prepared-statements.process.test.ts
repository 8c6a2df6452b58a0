import { describe, expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../bench/server-process.js';
import { connectionSettings } from '../../../src/adapters/postgres/connection-url.js';
import { PgDatabase } from '../../../src/adapters/postgres/pg-database.js';
import { installedPostgres, PostgresServer, startPgbouncer } from '../../support/postgres-server.js';

const programs = installedPostgres();
const pgbouncer = findProgram('pgbouncer');
const REUSABLE = { isReusable: true };
const SESSION_STATE = `select count(*) + $1, current_setting('plan_cache_mode') from pg_prepared_statements`;

async function connect(route: 'direct' | 'pooled') {
  const server = await PostgresServer.start(programs!, ['fsync=off', 'autovacuum=off']);
  onTestFinished(() => server.stop());
  const pooler = route === 'pooled' ? await startPgbouncer(pgbouncer!, server) : undefined;
  onTestFinished(() => pooler?.stop());
  const database = new PgDatabase(connectionSettings((pooler ?? server).url, {}));
  onTestFinished(() => database.close());
  return database.writes;
}

describe.runIf(programs && pgbouncer)('a reusable statement', () => {
  it('is prepared on a direct connection, until the server forgets it', async () => {
    const { query } = await connect('direct');
    expect(await query(SESSION_STATE, [0], REUSABLE)).toEqual([[1, 'force_generic_plan']]);
    await query('discard all');
    expect(await query(SESSION_STATE, [0], REUSABLE)).toEqual([[0, 'auto']]);
  });

  it("leaves nothing in a pooler's sessions", async () => {
    const { query } = await connect('pooled');
    expect(await query(SESSION_STATE, [0], REUSABLE)).toEqual([[0, 'auto']]);
  });

  it('is planned again when its table has grown', async () => {
    const { query } = await connect('direct');
    const indexScans = async () => {
      const scans = `pg_stat_get_xact_numscans('items_pkey'::regclass)`;
      const rows = await query<[number]>(`select ${scans} from items where id = $1`, [0], REUSABLE);
      return rows[0]![0];
    };
    await query('create table items (id integer primary key); insert into items values (0); analyze items');
    expect(await indexScans()).toBe(0);
    await query('insert into items select generate_series(1, 200000)');
    await expect.poll(indexScans, { interval: 1 }).toBeGreaterThan(0);
  });
});
