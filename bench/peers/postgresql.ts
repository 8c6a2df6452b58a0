import pg from 'pg';
import {
  checkState,
  customerNames,
  foldHistory,
  historyOf,
  orderEvent,
  ordersOf,
  revenueCheck,
  type StoredEvent,
  writerNames,
} from '../customers.js';
import { checkThat } from '../harness.js';
import {
  type Connection,
  eachOf,
  type Holding,
  type Operation,
  type Peer,
  type PeerOptions,
  type RunningPeer,
} from './peer.js';
import { POSTGRESQL, PostgresqlServer } from './postgresql-server.js';

/** More only makes its processes wait for each other on a small machine. */
export const CONNECTIONS = 32;
/** Of those that carry many queries at a time; faster for reads, slower for inserts, which would wait in turn. */
const PIPELINED_CONNECTIONS = 8;
const CUSTOMERS_PER_FILL = 100;
const ORDERS_PER_FILL = 20_000;

export interface RunningPostgresql extends RunningPeer {
  readonly url: string;
  /** The size of a schema's tables and their indexes. */
  schemaSizeBytes(schema: string): Promise<number>;
}

/** One node as shipped but for its memory; commits wait for the disk. */
export const postgresql: Omit<Peer, 'start'> & { start(options: PeerOptions): Promise<RunningPostgresql> } = {
  ...POSTGRESQL,

  async start(options) {
    const { directory, orders = 0 } = options;
    const server = await PostgresqlServer.start(directory);
    const { url } = server;
    const pool = poolOf(url);
    try {
      await fill(pool, options);
      await fillOrders(pool, orders);
      await pool.query('vacuum analyze');
      const pipelined = await Pipelined.connect({ connectionString: url });
      return {
        ...(await running(pool, pipelined, server, options)),
        url,
        target: { client: 'postgresql', address: url },
        schemaSizeBytes: (schema) => schemaSizeBytes(pool, schema),
      };
    } catch (error) {
      await pool.end();
      await server.stop();
      throw error;
    }
  },
};

export async function connectToPostgresql(url: string, holding: Holding): Promise<Connection> {
  const pool = poolOf(url);
  const appended = { count: 0 };
  return {
    lookup: readyMadeState(await Pipelined.connect({ connectionString: url }), 'pipelined', holding),
    append: insert(pool, holding.customers, appended),
    check: () => checkAppended(pool, appended.count),
  };
}

export function poolOf(url: string): pg.Pool {
  // Connections keep their prepared statements while other systems have their turns.
  const pool = new pg.Pool({ connectionString: url, max: CONNECTIONS, idleTimeoutMillis: 0 });
  return pool.on('error', () => undefined);
}

export async function checkAppended(pool: pg.Pool, appended: number): Promise<void> {
  const { rows } = await pool.query<{ found: number }>(
    "select count(*)::int4 as found from events where customer like 'writer-%'",
  );
  const { found } = rows[0]!;
  checkThat(found === appended, `PostgreSQL has ${found} of ${appended} appended events`);
}

/** Inserts the events with one statement. */
export async function insertEvents(
  pool: pg.Pool,
  events: readonly (StoredEvent & { customer: string; revision: number })[],
): Promise<void> {
  const rows = events.map(({ occurredAtMs, recordedAtMs, ...columns }) => ({
    occurred_at_ms: occurredAtMs,
    recorded_at_ms: recordedAtMs,
    ...columns,
  }));
  await pool.query('insert into events select * from json_populate_recordset(null::events, $1)', [
    JSON.stringify(rows),
  ]);
}

/** Whoever sends queries: a pool, which gives each query a connection for itself, or connections that are shared. */
type Queries = Pick<pg.Pool, 'query'>;

/** Connections on which queries do not wait for the answers of those before. */
export class Pipelined {
  private readonly clients: readonly pg.Client[];
  private next = 0;

  private constructor(clients: readonly pg.Client[]) {
    this.clients = clients;
  }

  static async connect(address: pg.ClientConfig): Promise<Pipelined> {
    const clients = Array.from(
      { length: PIPELINED_CONNECTIONS },
      () => new pg.Client({ ...address, pipeline: true }),
    );
    // A lost connection also fails its queries, which report it.
    for (const client of clients) client.on('error', () => undefined);
    await Promise.all(clients.map((client) => client.connect()));
    return new Pipelined(clients);
  }

  readonly query = ((config: pg.QueryConfig) =>
    this.clients[this.next++ % this.clients.length]!.query(config)) as Queries['query'];

  async end(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.end()));
  }
}

async function running(
  pool: pg.Pool,
  pipelined: Pipelined,
  server: PostgresqlServer,
  options: PeerOptions,
): Promise<RunningPeer> {
  const { customers, orders = 0 } = options;
  const appended = { count: 0 };
  return {
    version: await server.version(),
    pids: server.pids,
    lookups: [
      foldedEvents(pool, 'pool', options),
      foldedEvents(pipelined, 'pipelined', options),
      readyMadeState(pipelined, 'pipelined', options),
    ],
    appends: [insert(pool, customers, appended)],
    finds: [foundByEmail(pipelined, customers)],
    revenues: orders === 0 ? [] : [revenue(pool, orders)],
    check: () => checkAppended(pool, appended.count),
    async stop() {
      await Promise.all([pool.end(), pipelined.end()]);
      await server.stop();
    },
  };
}

async function schemaSizeBytes(pool: pg.Pool, schema: string): Promise<number> {
  const { rows } = await pool.query<{ size: string }>(
    "select sum(pg_total_relation_size(oid)) as size from pg_class where relnamespace = $1::regnamespace and relkind = 'r'",
    [schema],
  );
  return Number(rows[0]!.size);
}

function insert(pool: pg.Pool, customers: number, appended: { count: number }): Operation {
  const writers = writerNames(customers);
  return {
    how: 'insert of an event, synchronous_commit',
    call: async () => {
      const at = appended.count++;
      const { type, version, data, occurredAtMs, recordedAtMs } = orderEvent(at);
      await pool.query({
        name: 'append',
        text: 'insert into events values ($1, $2, $3, $4, $5, $6, $7)',
        values: [
          writers[at % customers],
          Math.floor(at / customers),
          type,
          version,
          JSON.stringify(data),
          occurredAtMs,
          recordedAtMs,
        ],
      });
    },
  };
}

export interface EventRow {
  type: string;
  version: number;
  data: unknown;
  occurred_at_ms: string;
  recorded_at_ms: string;
}

export function eventOfRow({ type, version, data, occurred_at_ms, recorded_at_ms }: EventRow): StoredEvent {
  return { type, version, data, occurredAtMs: Number(occurred_at_ms), recordedAtMs: Number(recorded_at_ms) };
}

function foldedEvents(queries: Queries, how: string, { customers, eventCount }: Holding): Operation {
  const names = customerNames(customers);
  return {
    how: `query of the events, folded by the client, ${how}`,
    call: async (at) => {
      const name = names[at % customers]!;
      const { rows } = await queries.query<EventRow>({
        name: 'events',
        text:
          'select type, version, data, occurred_at_ms, recorded_at_ms from events' +
          ' where customer = $1 order by revision',
        values: [name],
      });
      checkState(name, foldHistory(name, rows.map(eventOfRow)), eventCount);
    },
  };
}

function readyMadeState(queries: Queries, how: string, { customers, eventCount }: Holding): Operation {
  const names = customerNames(customers);
  return {
    how: `query of a ready-made state, ${how}`,
    call: async (at) => {
      const name = names[at % customers]!;
      const { rows } = await queries.query({
        name: 'state',
        text: 'select state from states where customer = $1',
        values: [name],
      });
      checkState(name, rows[0]?.state, eventCount);
    },
  };
}

function foundByEmail(queries: Queries, customers: number): Operation {
  const names = customerNames(customers);
  return {
    how: 'query with an index on lower(email), pipelined',
    call: async (at) => {
      const name = names[at % customers]!;
      const { rows } = await queries.query({
        name: 'email',
        text: 'select customer from customers where lower(email) = lower($1)',
        values: [`${name}@example.com`],
      });
      checkThat(rows.length === 1 && rows[0].customer === name, `whom the email of ${name} finds`);
    },
  };
}

function revenue(pool: pg.Pool, orders: number): Operation {
  const check = revenueCheck(orders);
  return {
    how: 'select sum(amount) group by day, index-only',
    call: async () => {
      const { rows } = await pool.query<{ day: string; sum: string }>({
        name: 'revenue',
        text: 'select day::text, sum(amount_minor) from orders group by orders.day order by orders.day',
      });
      check(rows.map(({ day, sum }) => [day, Number(sum)]));
    },
  };
}

/** The index has all that the sums need: after a vacuum, the table is not read. */
async function fillOrders(pool: pg.Pool, orders: number): Promise<void> {
  await pool.query(
    'create table orders (buyer text not null, day date not null, amount_minor int8 not null)',
  );
  await eachOf(Math.ceil(orders / ORDERS_PER_FILL), 2, async (part) => {
    const from = part * ORDERS_PER_FILL;
    const some = ordersOf(from, Math.min(orders, from + ORDERS_PER_FILL));
    await pool.query('insert into orders select * from unnest($1::text[], $2::date[], $3::int8[])', [
      some.map(({ buyer }) => buyer),
      some.map(({ day }) => day),
      some.map(({ amountMinor }) => amountMinor),
    ]);
  });
  await pool.query('create index on orders (day) include (amount_minor)');
}

async function fill(pool: pg.Pool, { customers, eventCount }: PeerOptions): Promise<void> {
  await pool.query(`
    create table events (
      customer text not null, revision int4 not null, type text not null, version int4 not null,
      data json not null, occurred_at_ms int8 not null, recorded_at_ms int8 not null,
      primary key (customer, revision)
    );
    create table states (customer text primary key, state json not null);
    create table customers (customer text primary key, email text not null);`);
  const names = customerNames(customers);
  await eachOf(Math.ceil(customers / CUSTOMERS_PER_FILL), 4, async (part) => {
    const some = names.slice(part * CUSTOMERS_PER_FILL, (part + 1) * CUSTOMERS_PER_FILL);
    const events = some.flatMap((customer) =>
      historyOf(customer, eventCount).map((event, revision) => ({ customer, revision, ...event })),
    );
    const states = some.map((customer) => ({
      customer,
      state: foldHistory(customer, historyOf(customer, eventCount)),
    }));
    await insertEvents(pool, events);
    await pool.query('insert into states select * from json_populate_recordset(null::states, $1)', [
      JSON.stringify(states),
    ]);
  });
  await pool.query("insert into customers select customer, customer || '@example.com' from states");
  await pool.query('create index on customers (lower(email))');
}
