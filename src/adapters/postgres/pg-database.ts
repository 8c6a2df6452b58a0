/**
 * `SqlDatabase` on the `pg` driver. Leases, writes and reads have separate pools, so a slow read cannot delay a lease.
 * Sessions are opened only on the primary (`primary-connector.ts`).
 *
 * A session keeps its place in its pool until the server has finished with it, so a stalled server is not flooded with
 * new connections (`session-watchdog.ts`). Every error says whether its statement may have taken effect.
 */

import { Semaphore } from '../../lib/async/semaphore.js';
import {
  type DatabaseError,
  type QueryOptions,
  READ_CONNECTIONS,
  type SqlDatabase,
  type SqlQueries,
  type SqlRow,
  type SqlSnapshot,
} from '../../ports/sql-database.js';
import type { ConnectionSettings } from './connection-url.js';
import { databaseError, READ_ONLY } from './database-errors.js';
import { PrimaryConnector, RETRY_PAUSE_MS } from './primary-connector.js';
import { answerWithin } from './query-timeout.js';
import type { Session } from './session.js';
import { SessionPool } from './session-pool.js';
import { SessionWatchdog, SUSPECT_AFTER_MS } from './session-watchdog.js';

/** Time for the database to renew a lease. Past this limit, the node reports that it cannot use the database. */
const LEASE_QUERY_MS_MAX = 3000;
/** @limit postgres Time for the database to answer a read or a write. `UNAVAILABLE`. */
const QUERY_MS_MAX = 15_000;
/** @limit postgres Backups and snapshots that read through one node, each with a connection of its own. `UNAVAILABLE`. */
const SNAPSHOT_CONNECTIONS_MAX = 12;
/** PostgreSQL has rolled the statement back because of another one: a serialization failure, or a deadlock. */
const CONFLICTS: readonly string[] = ['40001', '40P01'];
const ATTEMPTS_MAX = 10;
const CLOSE_MS_MAX = 500;

/** Connects on demand. Apart from snapshots it has 7 sessions: four for reads, and one each for leases, writes and the watchdog. */
export class PgDatabase implements SqlDatabase {
  readonly location: string;
  readonly leases: SqlQueries;
  readonly writes: SqlQueries;
  readonly reads: SqlQueries;
  readonly #connector: PrimaryConnector;
  readonly #watchdog: SessionWatchdog;
  readonly #pools: Readonly<Record<'leases' | 'writes' | 'reads' | 'snapshots', SessionPool>>;

  constructor(settings: ConnectionSettings) {
    this.#connector = new PrimaryConnector(settings, () => this.reconnect());
    this.#watchdog = new SessionWatchdog(this.#connector, () => this.reconnect());
    this.location = this.#connector.location;
    const poolOf = (sessionsMax: number) => new SessionPool(this.#connector, this.#watchdog, sessionsMax);
    this.#pools = {
      leases: poolOf(1),
      writes: poolOf(1),
      reads: poolOf(READ_CONNECTIONS),
      snapshots: poolOf(SNAPSHOT_CONNECTIONS_MAX),
    };
    const queriesOf = (pool: SessionPool, timeoutMs: number): SqlQueries => ({
      query: (text, values, options) => this.#query(pool, timeoutMs, text, values, options),
    });
    this.leases = queriesOf(this.#pools.leases, LEASE_QUERY_MS_MAX);
    this.writes = queriesOf(this.#pools.writes, QUERY_MS_MAX);
    this.reads = queriesOf(this.#pools.reads, QUERY_MS_MAX);
  }

  async openSnapshot(): Promise<SqlSnapshot> {
    const pool = this.#pools.snapshots;
    const session = await pool.acquire();
    const lock = new Semaphore(1);
    let isOpen = true;
    const send = async <Row extends SqlRow>(text: string, values?: readonly unknown[]) => {
      if (!isOpen) throw databaseError('the connection has ended', this.location, false);
      return await this.#send<Row>(session, QUERY_MS_MAX, text, values).catch((thrown: unknown) => {
        isOpen = false;
        pool.abandon(session);
        throw thrown;
      });
    };
    const rollBack = async () => {
      await send('rollback');
      isOpen = false;
      pool.discard(session);
    };
    await send('begin isolation level repeatable read read only');
    return {
      query: (text, values) => lock.run(() => send(text, values)),
      close: () => lock.run(rollBack).catch(() => undefined),
    };
  }

  /**
   * Replaces all connections. This happens when one turns read-only or silent, a new one reaches another server, or a
   * fence does not match, because the others may lead to a former primary too.
   */
  reconnect(): void {
    for (const pool of Object.values(this.#pools)) pool.replaceAll();
  }

  /** Closes all connections, including those with a query in progress. */
  async close(): Promise<void> {
    this.#watchdog.close();
    const closed = Promise.all(Object.values(this.#pools).map((pool) => pool.close()));
    await answerWithin(CLOSE_MS_MAX, closed).catch(() => undefined);
    this.#connector.close();
  }

  async #query<Row extends SqlRow>(
    ownPool: SessionPool,
    timeoutMs: number,
    text: string,
    values: readonly unknown[] | undefined,
    options: QueryOptions | undefined,
  ): Promise<Row[]> {
    const { reads } = this.#pools;
    // If the query's own pool is stalled, use the pool for reads. One hung server process must not stop leases or
    // writes.
    const pool = ownPool.isStalled && !reads.hasAbandoned ? reads : ownPool;
    const session = await pool.acquire();
    for (let attempt = 1; ; attempt++) {
      try {
        const rows = await this.#send<Row>(session, timeoutMs, text, values, options);
        pool.release(session);
        return rows;
      } catch (thrown) {
        const { sqlState, isRolledBack } = (thrown as DatabaseError).failure;
        if (attempt < ATTEMPTS_MAX && CONFLICTS.includes(sqlState)) continue;
        // The server is no longer the primary. Replace all sessions, because reads would go on succeeding there.
        if (sqlState === READ_ONLY) this.reconnect();
        // The pause bounds the rate of statements that keep failing.
        if (isRolledBack) setTimeout(() => pool.release(session), RETRY_PAUSE_MS).unref();
        else pool.abandon(session);
        throw thrown;
      }
    }
  }

  async #send<Row extends SqlRow>(
    session: Session,
    timeoutMs: number,
    text: string,
    values: readonly unknown[] | undefined,
    options?: QueryOptions,
  ): Promise<Row[]> {
    const stopWatching = this.#watchdog.watch(session, SUSPECT_AFTER_MS);
    try {
      return await answerWithin(timeoutMs, session.query<Row>(text, values, options));
    } catch (thrown) {
      throw databaseError(thrown, this.location, true);
    } finally {
      stopWatching();
    }
  }
}
