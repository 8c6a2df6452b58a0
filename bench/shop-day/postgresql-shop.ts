import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';
import { withDirectory } from '../harness.js';
import { CONNECTIONS, Pipelined, postgresql } from '../peers/postgresql.js';
import { SCHEMA, STATEMENTS } from './postgresql-statements.js';
import type { Shop } from './shop.js';

const UPDATE_INTERVAL_MS = 100;
/** The usual settings for short queries on data that fits in memory. */
const SETTINGS = '-c search_path=shop -c jit=off -c random_page_cost=1.1';

/** Starts a server with the shop's tables for the work, and stops it afterwards. */
export function withPostgresqlShop<Result>(work: (shop: Shop) => Promise<Result>): Promise<Result> {
  return withDirectory(async (directory) => {
    const server = await postgresql.start({ directory, customers: 0 });
    const address = { connectionString: server.url, options: SETTINGS };
    // Connections keep their prepared statements while Ringfold has its turn.
    const pool = new pg.Pool({ ...address, max: CONNECTIONS, idleTimeoutMillis: 0 });
    pool.on('error', () => undefined);
    try {
      await pool.query(SCHEMA);
      const pipelined = await Pipelined.connect(address);
      return await work(shopOf(pool, pipelined, server.version)).finally(() => pipelined.end());
    } finally {
      await pool.end();
      await server.stop();
    }
  });
}

function shopOf(pool: pg.Pool, pipelined: Pipelined, version: string): Shop {
  const write = async (name: keyof typeof STATEMENTS, ...values: unknown[]) => {
    await pool.query({ name, text: STATEMENTS[name], values });
  };
  const firstRow = async (name: keyof typeof STATEMENTS, ...values: unknown[]) =>
    (await pipelined.query({ name, text: STATEMENTS[name], values })).rows[0];
  return {
    system: `${postgresql.name} ${version}`,
    how: 'tables for this shop, one prepared statement a call',
    view: ({ anonymousId, userId }, messageId, path) =>
      write('view', anonymousId, userId ?? anonymousId, messageId, path),
    logIn: ({ anonymousId, userId }, _, { name, email, plan }) =>
      write('logIn', anonymousId, userId, name, email, plan),
    order: ({ userId }, _, { orderId, sku, totalMinor }) =>
      write('order', userId, orderId, totalMinor, JSON.stringify([{ sku, priceMinor: totalMinor }])),
    read: ({ anonymousId }) => firstRow('read', anonymousId),
    async withSegments(work) {
      const working = work().then(() => true);
      for (let isDone = false; !isDone; ) {
        isDone = await Promise.race([working, pause(UPDATE_INTERVAL_MS, false)]);
        await write('updateMembers');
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
