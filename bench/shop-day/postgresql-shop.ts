import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';
import { builtProgram, withDirectory } from '../harness.js';
import { CONNECTIONS, Pipelined, postgresql } from '../peers/postgresql.js';
import { pidsOf, ServerProcess } from '../server-process.js';
import type { Day } from './days.js';
import { type Message, writesAsMessages } from './messages.js';
import type { ServiceOptions } from './postgresql-service.js';
import { queryOf, queryOfMessages, SCHEMA } from './postgresql-statements.js';
import { Sender } from './sender.js';
import type { Shop } from './shop.js';

const UPDATE_INTERVAL_MS = 100;
/** The usual settings for short queries on data that fits in memory. */
const SETTINGS = '-c search_path=shop -c jit=off -c random_page_cost=1.1';
/** Otherwise PostgreSQL may plan the statement for a batch again for the lengths of its arrays. */
const SERVICE_SETTINGS = `${SETTINGS} -c plan_cache_mode=force_generic_plan`;
const WRITE_KEY = 'the-shops-write-key';

/** The way by which messages reach the tables. */
interface Entrance extends AsyncDisposable {
  readonly how: string;
  readonly pids: readonly number[];
  send(message: Message): Promise<void>;
}

/** Starts a server with the shop's tables for the work, and stops it afterwards. */
export function withPostgresqlShop<Result>(day: Day, work: (shop: Shop) => Promise<Result>): Promise<Result> {
  return withDirectory(async (directory) => {
    const server = await postgresql.start({ directory, customers: 0 });
    const address = { connectionString: server.url, options: SETTINGS };
    // Connections keep their prepared statements while Ringfold has its turn.
    const poolOptions = { ...address, max: CONNECTIONS, idleTimeoutMillis: 0 };
    const pool = new pg.Pool(poolOptions);
    pool.on('error', () => undefined);
    try {
      await pool.query(SCHEMA);
      await using entrance = day.isDirect ? direct(pool) : await startService(day, poolOptions);
      const pipelined = await Pipelined.connect(address);
      const shop: Shop = {
        system: `${postgresql.name} ${server.version}`,
        how: entrance.how,
        pids: [...server.pids, ...entrance.pids],
        ...writesAsMessages(entrance.send),
        ...queriesOf(pool, pipelined),
      };
      return await work(shop).finally(() => pipelined.end());
    } finally {
      await pool.end();
      await server.stop();
    }
  });
}

function direct(pool: pg.Pool): Entrance {
  return {
    how: 'tables for this shop, one prepared statement a call through pg',
    pids: [],
    send: async (message) => void (await pool.query(queryOfMessages([message]))),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

async function startService(day: Day, pool: pg.PoolConfig): Promise<Entrance> {
  const options: ServiceOptions = { pool: { ...pool, options: SERVICE_SETTINGS }, writeKey: WRITE_KEY };
  const service = new ServerProcess(process.execPath, [
    builtProgram('shop-day/postgresql-service.js'),
    JSON.stringify(options),
  ]);
  const sender = new Sender(day, [await service.firstLine()], WRITE_KEY);
  return {
    how: 'tables for this shop; writes through a node:http service, one statement a request; reads through pg',
    pids: pidsOf([service]),
    send: sender.send,
    async [Symbol.asyncDispose]() {
      await sender[Symbol.asyncDispose]();
      await service.stop();
    },
  };
}

function queriesOf(
  pool: pg.Pool,
  pipelined: Pipelined,
): Pick<Shop, 'read' | 'withSegments' | 'maintain' | 'countMembers' | 'countViews'> {
  const firstRow = async (...query: Parameters<typeof queryOf>) =>
    (await pipelined.query(queryOf(...query))).rows[0];
  return {
    read: ({ anonymousId }) => firstRow('read', anonymousId),
    async withSegments(work) {
      const working = work().then(() => true);
      for (let isDone = false; !isDone;) {
        isDone = await Promise.race([working, pause(UPDATE_INTERVAL_MS, false)]);
        await pool.query(queryOf('updateMembers'));
      }
    },
    // A run is too short for autovacuum, which would do this during a real day.
    maintain: async () =>
      void (await pool.query('vacuum analyze users, devices, page_views, orders, changed, members')),
    countMembers: async (segment) => (await firstRow('countMembers', segment)).count,
    countViews: async ({ anonymousId, userId }) =>
      (await firstRow('countViews', userId ?? anonymousId)).count,
  };
}
