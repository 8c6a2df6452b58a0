import { RingfoldError } from '../core/errors.js';

/** A row as an array. `bytea` is a Uint8Array, integers are numbers, and `json` is parsed. */
export type SqlRow = readonly unknown[];

export interface QueryOptions {
  /** The text is one of a fixed few, and one plan suits all its values. A connection may then prepare it. */
  readonly isReusable: boolean;
}

export interface SqlQueries {
  /** Bytes are sent in PostgreSQL's binary form. Without values, the text may have several statements. @throws DatabaseError */
  query<Row extends SqlRow>(
    text: string,
    values?: readonly unknown[],
    options?: QueryOptions,
  ): Promise<Row[]>;
}

/**
 * Connections to the primary of a PostgreSQL database. Each query is a transaction of its own, and needs no state of its
 * session, so a pooler may stand in between. A query that loses a conflict with another transaction is sent again.
 * Each purpose has its own connections: no read can delay a lease.
 */
export interface SqlDatabase {
  /** Hosts and database, for messages. It has no password. */
  readonly location: string;
  readonly leases: SqlQueries;
  readonly writes: SqlQueries;
  /** Takes `READ_CONNECTIONS` queries at a time. The rare changes of the catalog use them too. */
  readonly reads: SqlQueries;
  /** Begins a read-only transaction. Its first query fixes the moment that all later ones see. @throws DatabaseError */
  openSnapshot(): Promise<SqlSnapshot>;
  /** Replaces all connections, because some may lead to a former primary. Queries in progress finish first. */
  reconnect(): void;
  close(): Promise<void>;
}

export interface SqlSnapshot extends SqlQueries {
  /** Ends the transaction. Idempotent, and never rejects. */
  close(): Promise<void>;
}

export const READ_CONNECTIONS = 4;

/**
 * A column for every statement that writes. It makes the commit wait for the disk, and keeps any other level than `off`.
 * The setting lasts for the transaction only, so it holds behind a pooler, and costs no round trip. The statement must
 * return a row whenever it has changed something.
 */
export const SYNCHRONOUS_COMMIT =
  "set_config('synchronous_commit',replace(current_setting('synchronous_commit'),'off','on'),true)";

/**
 * Takes the place of `SYNCHRONOUS_COMMIT` in statements whose success must outlast a failover. It also turns warnings on,
 * because only a warning reveals that somebody has cancelled a commit's wait for the standby.
 */
export const REPLICATED_COMMIT = `${SYNCHRONOUS_COMMIT} || set_config('client_min_messages', 'warning', true)`;

export interface DatabaseFailure {
  /** PostgreSQL's SQLSTATE; empty if the server has not answered. */
  readonly sqlState: string;
  /** The statement is known to have had no effect. Otherwise its commit may have landed, or may still land. */
  readonly isRolledBack: boolean;
  /** Waiting will not help, unless an operator changes the URL or the server. */
  readonly isMisconfigured: boolean;
}

/**
 * A failure of the database, with the code STORAGE_FULL or UNAVAILABLE. Even a wrong password invites a retry, because
 * a running node has connected before.
 */
export class DatabaseError extends RingfoldError {
  readonly failure: DatabaseFailure;

  constructor(code: 'UNAVAILABLE' | 'STORAGE_FULL', message: string, failure: DatabaseFailure) {
    super(code, message, { retryAfterMs: RETRY_MS });
    this.failure = failure;
  }
}

const RETRY_MS = 100;
