import pg from 'pg';
import { DatabaseError, READ_CONNECTIONS } from '../../ports/sql-database.js';

/** The SQLSTATE with which PostgreSQL refuses a write to a standby. */
export const READ_ONLY = '25006';
/** No rule of pg_hba.conf admits the connection, or the user does not exist. */
export const NOT_ADMITTED = '28000';
const DISK_FULL = '53100';
/**
 * Ends the message of a timeout that follows a successful login. That suggests a full pooler, which admits a client but
 * makes its first statement wait.
 */
export const AFTER_LOGIN = 'after the login';
/** The sessions that a node needs: those for reads, and one each for leases, writes and the watchdog. */
const NODE_SESSIONS = READ_CONNECTIONS + 3;

/** What to do about errors that waiting does not resolve, by SQLSTATE. */
const MISCONFIGURATIONS: Readonly<Record<string, string>> = {
  [NOT_ADMITTED]: "Check the user, sslmode and sslcert in --postgres, and the server's pg_hba.conf",
  '28P01': 'Check the password in --postgres, PGPASSWORD or ~/.pgpass',
  '3D000': 'Create the database, or correct its name in --postgres',
  '42501': 'Grant the rights that `ringfold postgres schema` lists',
  [READ_ONLY]: 'Name the primary in --postgres, or all servers with commas between them',
};

const REMEDIES: Readonly<Record<string, string>> = {
  ...MISCONFIGURATIONS,
  [DISK_FULL]: "Make room on the database's disk",
  '53300': 'Raise max_connections, or connect through a pooler such as pgbouncer',
};

/**
 * Only the message of PostgreSQL's error is passed on, because its detail may quote customers' rows.
 * @param wasSent false while connecting
 */
export function databaseError(thrown: unknown, location: string, wasSent: boolean): DatabaseError {
  const sqlState = thrown instanceof pg.DatabaseError ? (thrown.code ?? '') : '';
  const reason = reasonOf(thrown);
  const remedy =
    REMEDIES[sqlState] ?? poolerRemedy(reason) ?? (wasSent ? undefined : connectionRemedy(reason));
  // An SQLSTATE proves a rollback, except in these classes. For example, 08 comes from a pooler whose own connection
  // broke, and 57 may interrupt a commit.
  const isRefusal = sqlState !== '' && !/^(08|57|58|XX)/.test(sqlState);
  return new DatabaseError(
    sqlState === DISK_FULL ? 'STORAGE_FULL' : 'UNAVAILABLE',
    `PostgreSQL at ${location}: ${reason}${remedy === undefined ? '' : `. ${remedy}`}`,
    {
      sqlState,
      isRolledBack: !wasSent || isRefusal,
      isMisconfigured: sqlState in MISCONFIGURATIONS || (!wasSent && OF_SETTINGS.test(reason)),
    },
  );
}

/** Recognises wrong settings by the error's text, because a pooler, the driver and OpenSSL give them no SQLSTATE. */
const OF_SETTINGS = /password|SASL|authenticat|certificate|SSL|no such (database|user)/i;

/** Returns advice for a pooler's error. It goes by the text, because pgbouncer gives all its errors one SQLSTATE. */
function poolerRemedy(reason: string): string | undefined {
  if (reason.includes('max_client_conn')) return "Raise the pooler's max_client_conn";
  if (!reason.includes('query_wait_timeout') && !reason.endsWith(AFTER_LOGIN)) return undefined;
  return (
    'Behind a pooler such as pgbouncer, its pool is probably full: set pool_mode = transaction, or raise ' +
    `default_pool_size to ${NODE_SESSIONS} for each node. Otherwise check that the server runs`
  );
}

function connectionRemedy(reason: string): string {
  if (/channel binding/.test(reason))
    return 'Connect over TCP to a server with TLS and scram-sha-256, or do without channel_binding in --postgres and PGCHANNELBINDING';
  if (/does not support SSL/.test(reason))
    return 'Turn on TLS in the server. If nobody else can read the network, set sslmode=disable in --postgres';
  if (/certificate|SSL/i.test(reason)) return 'Check sslmode, sslrootcert and sslcert in --postgres';
  if (/password|SASL|authentication/i.test(reason)) return MISCONFIGURATIONS['28P01']!;
  return 'Check that the server runs, and the URL in --postgres';
}

/** Returns an error's message. If all addresses of a host fail, Node.js throws an AggregateError that has none. */
function reasonOf(thrown: unknown): string {
  if (thrown instanceof AggregateError) return reasonOf(thrown.errors[0]);
  return (thrown instanceof Error ? thrown.message : String(thrown)).replace(/\.$/, '');
}
