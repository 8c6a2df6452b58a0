/**
 * The same customers in PostgreSQL, and the jobs that it has too. It keeps each customer's events and ready-made state,
 * with an index of email addresses. Its segment is a table that is not kept up to date, and its `delete` leaves the
 * bytes on the disk.
 */
import { join } from 'node:path';
import type pg from 'pg';
import { foldHistory } from '../customers.js';
import { checkThat, closedLoop, type Scale } from '../harness.js';
import { programOf } from '../peers/peer.js';
import { insertEvents, Pipelined, poolOf, postgresql } from '../peers/postgresql.js';
import { PostgresqlServer } from '../peers/postgresql-server.js';
import { idOf } from '../shop-customers.js';
import { Commands } from './commands.js';
import {
  BIG_SALES_MINOR,
  bigSpendersAmong,
  checkState,
  DEVICE_EVERY,
  deviceOf,
  EVENTS_PER_CUSTOMER,
  emailOf,
  historyOf,
  leaverAt,
  scattered,
} from './customers.js';
import type { Done, Job } from './job-cost.js';
import type { LargeStore } from './large-store.js';
import { CALLERS, inBatches, link, load } from './loading-jobs.js';
import type { Measured } from './meter.js';
import { backup, REMOVALS, remove } from './operating-jobs.js';
import {
  CALLS,
  checkSales,
  exportAll,
  find,
  index,
  lookups,
  persons,
  sample,
  segment,
  sql,
} from './reading-jobs.js';

const ORDERS = "events where type = 'order-placed'";
const SALES_MINOR = "sum((data->'total'->>'amountMinor')::int8)";

export class PostgresqlTables implements Measured {
  readonly scale: Scale;
  readonly customers: number;
  readonly directory: string;
  readonly server: PostgresqlServer;
  readonly pool: pg.Pool;
  readonly pipelined: Pipelined;
  readonly commands = new Commands();

  private constructor(options: TableOptions, server: PostgresqlServer, pipelined: Pipelined) {
    ({ scale: this.scale, customers: this.customers, directory: this.directory } = options);
    this.server = server;
    this.pool = poolOf(server.url);
    this.pipelined = pipelined;
  }

  static async start(options: TableOptions): Promise<PostgresqlTables> {
    const server = await PostgresqlServer.start(join(options.directory, 'database'));
    return new PostgresqlTables(options, server, await Pipelined.connect({ connectionString: server.url }));
  }

  get serverPids(): number[] {
    return this.server.pids;
  }

  get commandPids(): number[] {
    return this.commands.pids;
  }

  get awaitsIdle(): boolean {
    return this.scale.name === 'full';
  }

  async lookUp(at: number): Promise<void> {
    const query = { name: 'state', text: 'select state from states where customer = $1', values: [idOf(at)] };
    checkState(at, (await this.pipelined.query(query)).rows[0]?.state);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.pool.end(), this.pipelined.end()]);
    await this.server.stop();
  }
}

type TableOptions = Pick<PostgresqlTables, 'scale' | 'customers' | 'directory'>;

/** The checkpoint makes the job pay for the pages that it has changed. */
function sameAs(
  { name, title, unit }: Job<LargeStore>,
  run: (tables: PostgresqlTables) => Promise<Done>,
): Job<PostgresqlTables> {
  return { name, title, unit, run: (tables) => run(tables).finally(() => tables.pool.query('checkpoint')) };
}

function calls(job: Job<LargeStore>, call: (tables: PostgresqlTables, step: number) => Promise<unknown>) {
  return sameAs(job, async (tables) => {
    const count = CALLS[tables.scale.name];
    await closedLoop(CALLERS, count, (step) => call(tables, step));
    return { count };
  });
}

export const POSTGRESQL_LOADING_JOBS = [
  sameAs(load, async ({ pool, customers }) => {
    await pool.query(`
      create table events (
        customer text not null, revision int4 not null, type text not null, version int4 not null,
        data json not null, occurred_at_ms int8 not null, recorded_at_ms int8 not null,
        primary key (customer, revision)
      );
      create table states (customer text primary key, email text not null, state json not null);
      create index on states (lower(email));
      create table devices (device text primary key, customer text not null);
      create index on devices (customer);`);
    await inBatches(customers, (numbers) => insertCustomers(pool, numbers));
    await pool.query('vacuum analyze');
    return { count: customers };
  }),
  sameAs(link, async ({ pool, customers }) => {
    const count = customers / DEVICE_EVERY;
    await closedLoop(CALLERS, count, (device) => {
      const values = [deviceOf(device * DEVICE_EVERY), idOf(device * DEVICE_EVERY)];
      return pool.query({ name: 'link', text: 'insert into devices values ($1, $2)', values });
    });
    await pool.query('analyze devices');
    return { count };
  }),
];

async function insertCustomers(pool: pg.Pool, numbers: readonly number[]): Promise<void> {
  const histories = numbers.map((at) =>
    historyOf(at).map(({ type, data, occurredAt }, revision) => {
      const times = { occurredAtMs: Number(occurredAt), recordedAtMs: Date.now() };
      return { customer: idOf(at), revision, type, version: 1, data, ...times };
    }),
  );
  await insertEvents(pool, histories.flat());
  const states = numbers.map((at, place) => ({
    customer: idOf(at),
    email: emailOf(at),
    state: foldHistory(idOf(at), histories[place]!),
  }));
  await pool.query('insert into states select * from json_populate_recordset(null::states, $1)', [
    JSON.stringify(states),
  ]);
}

export const POSTGRESQL_JOBS = [
  calls(lookups, (tables, step) => tables.lookUp(scattered(step, tables.customers))),
  calls(persons, async ({ pipelined, customers }, step) => {
    const at = DEVICE_EVERY * scattered(step, customers / DEVICE_EVERY);
    const text = 'select state from devices join states using (customer) where device = $1';
    checkState(at, (await pipelined.query({ name: 'person', text, values: [deviceOf(at)] })).rows[0]?.state);
  }),
  calls(find, async ({ pipelined, customers }, step) => {
    const at = scattered(step, customers);
    const text = 'select customer from states where lower(email) = lower($1)';
    const { rows } = await pipelined.query({ name: 'email', text, values: [emailOf(at)] });
    checkThat(rows.length === 1 && rows[0].customer === idOf(at), `the search for ${emailOf(at)}`);
  }),
  sameAs(exportAll, ({ commands, server, customers }) => {
    const args = [server.url, '-c', 'copy (select row_to_json(events) from events) to stdout'];
    const lines = commands.lines(programOf(postgresql, 'psql'), args);
    return sample(lines, customers, (line) => JSON.parse(line).revision === EVENTS_PER_CUSTOMER - 1);
  }),
  sameAs(sql, async ({ pool, customers }) => {
    const query = `select count(*)::int4 as orders, ${SALES_MINOR}::float8 as minor from ${ORDERS}`;
    checkSales(customers, (await pool.query(query)).rows[0]);
    return { count: customers };
  }),
  sameAs(index, async ({ pool, customers }) => {
    await pool.query("create index on states (lower(state->'profile'->>'name'))");
    return { count: customers };
  }),
  sameAs(segment, async ({ pool, customers }) => {
    const { rowCount } = await pool.query(
      `create table members as select customer from ${ORDERS} group by 1 having ${SALES_MINOR} >= ${BIG_SALES_MINOR}`,
    );
    checkThat(rowCount === bigSpendersAmong(customers), `the segment counts ${rowCount} members`);
    return { count: customers };
  }),
  sameAs(backup, async ({ commands, server, directory, customers }) => {
    const args = ['-d', server.url, '-D', join(directory, 'backup'), '--checkpoint=fast'];
    await commands.run(programOf(postgresql, 'pg_basebackup'), args);
    return { count: customers };
  }),
  sameAs(remove, async ({ pool, customers, scale }) => {
    const text = `with e as (delete from events where customer = $1), d as (delete from devices where customer = $1)
      delete from states where customer = $1`;
    const count = REMOVALS[scale.name];
    await closedLoop(1, count, async (step) => {
      const { rowCount } = await pool.query(text, [idOf(leaverAt(step, customers))]);
      checkThat(rowCount === 1, 'a removal has found no customer');
    });
    return { count };
  }),
];
