import type { Logger } from '../../../src/ports/logger.js';
import { RowNotLoaded } from '../../../src/ports/remote-rows.js';
import type { SqlDatabase, SqlQueries } from '../../../src/ports/sql-database.js';
import type { FeatureSet, NodeFeatures } from '../../../src/service/node-features.js';
import { silentLogger } from '../../support/open-node.js';
import { newSchemaName, openPostgresNodeWith } from '../../support/postgres-node.js';
import type { Database, EngineUnderTest, NodeOptions } from './engine-under-test.js';

/** With 1, only rows that are held stay in memory. That shows each read which does not load its rows. */
const CACHE_BYTES = Number(process.env.RINGFOLD_TEST_CACHE_BYTES ?? 1024 * 1024);

/** A schema of its own in the database that RINGFOLD_TEST_POSTGRES names. */
class PostgresSchema implements Database {
  private readonly name = newSchemaName();
  private held: { release: () => void; done: Promise<unknown> }[] = [];
  private isHolding = false;

  async openNode<Features extends NodeFeatures>(
    featureSet: FeatureSet<Features>,
    { logger = silentLogger, settings, ...options }: NodeOptions,
  ) {
    const url = process.env.RINGFOLD_TEST_POSTGRES;
    if (url === undefined) throw new Error('set RINGFOLD_TEST_POSTGRES to the URL of a database');
    return await openPostgresNodeWith(featureSet, {
      ...options,
      url,
      schema: this.name,
      hasPeers: false,
      settings: { storeCacheBytes: CACHE_BYTES, customerCacheBytes: CACHE_BYTES, ...settings },
      logger: failingOnUnloadedRows(logger),
      wrap: (database) => this.holding(database),
    });
  }

  holdWrites(): void {
    this.isHolding = true;
  }

  get writesUnderWay(): number {
    return this.held.length;
  }

  async releaseWrite(): Promise<void> {
    const { release, done } = this.held.shift()!;
    release();
    await done;
  }

  async releaseWrites(): Promise<void> {
    this.isHolding = false;
    while (this.held.length > 0) await this.releaseWrite();
  }

  private holding(database: SqlDatabase): SqlDatabase {
    const query: SqlQueries['query'] = (text, values) => {
      if (!this.isHolding) return database.writes.query(text, values);
      let release = () => {};
      const released = new Promise<void>((resolve) => {
        release = resolve;
      });
      const answer = released.then(() => database.writes.query<never>(text, values));
      this.held.push({ release, done: answer.catch(() => undefined) });
      return answer;
    };
    const { location, leases, reads } = database;
    return {
      location,
      leases,
      reads,
      writes: { query },
      reconnect: () => database.reconnect(),
      openSnapshot: () => database.openSnapshot(),
      close: () => database.close(),
    };
  }
}

/** A job that meets such a row just starts again, and only its log would show it. */
function failingOnUnloadedRows(logger: Logger): Logger {
  const { message: unloaded } = new RowNotLoaded(new Uint8Array(0));
  const debug: Logger['debug'] = (fields, message) => {
    if (message.includes(unloaded)) void Promise.reject(new Error(message));
    logger.debug(fields, message);
  };
  return Object.assign(Object.create(logger), { debug });
}

export const postgresEngine: EngineUnderTest = { newDatabase: () => new PostgresSchema() };
