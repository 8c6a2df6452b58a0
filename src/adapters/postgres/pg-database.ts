import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import pg from 'pg';
import { Semaphore } from '../../lib/semaphore.js';
import {
  type DatabaseError,
  READ_CONNECTIONS,
  type SqlDatabase,
  type SqlQueries,
  type SqlRow,
  type SqlSnapshot,
} from '../../ports/sql-database.js';
import { ChannelBoundClient } from './channel-bound-client.js';
import { type ConnectionSettings, type Server, serverText } from './connection-url.js';
import { databaseError, NOT_ADMITTED, READ_ONLY } from './database-errors.js';
import { passwordFor } from './password-file.js';

/** @limit postgres Time for the database to renew a lease or change the catalog. The connection is replaced. */
const LEASE_QUERY_MS_MAX = 3000;
/** @limit postgres Time for the database to answer a read or a write. `UNAVAILABLE`, and the connection is replaced. */
const QUERY_MS_MAX = 15_000;
/** @limit postgres Backups and snapshots that read through one node, each with a connection of its own. `UNAVAILABLE`. */
const SNAPSHOT_CONNECTIONS_MAX = 12;
/** A change of the catalog does not delay the renewal of the lease. */
const LEASE_CONNECTIONS = 2;
const KEEP_ALIVE_MS = 10_000;
/** PostgreSQL has rolled the statement back because of another one: a serialization failure, or a deadlock. */
const CONFLICTS: readonly string[] = ['40001', '40P01'];
const ATTEMPTS_MAX = 10;

/** The driver's parsers, except that a `bigint` is a number: Ringfold stores none above 2^53. */
const TYPES = new pg.TypeOverrides();
TYPES.setTypeParser(pg.types.builtins.INT8, Number);

/** Connects on demand. */
export class PgDatabase implements SqlDatabase {
  readonly location: string;
  readonly leases: Connections;
  readonly writes: Connections;
  readonly reads: Connections;
  private readonly snapshots: Connections;

  constructor(settings: ConnectionSettings) {
    this.location = `${settings.servers.map(serverText).join(',')}/${settings.database}`;
    const shared: Shared = { settings, location: this.location, primary: 0 };
    this.leases = new Connections(shared, LEASE_CONNECTIONS, LEASE_QUERY_MS_MAX);
    this.writes = new Connections(shared, 1, QUERY_MS_MAX);
    this.reads = new Connections(shared, READ_CONNECTIONS, QUERY_MS_MAX);
    this.snapshots = new Connections(shared, SNAPSHOT_CONNECTIONS_MAX, QUERY_MS_MAX);
  }

  async openSnapshot(): Promise<SqlSnapshot> {
    const connection = await this.snapshots.connect();
    const lock = new Semaphore(1);
    const query = <Row extends SqlRow>(text: string, values?: readonly unknown[]) =>
      lock.run(() => connection.query<Row>(text, values));
    const close = async () => {
      await query('rollback').catch(() => undefined);
      connection.release();
    };
    await query('begin isolation level repeatable read read only');
    return { query, close };
  }

  async close(): Promise<void> {
    await Promise.all([this.leases, this.writes, this.reads, this.snapshots].map((one) => one.close()));
  }
}

interface Shared {
  readonly settings: ConnectionSettings;
  readonly location: string;
  /** The place in `settings.servers` of the server that was last found to be the primary. */
  primary: number;
}

/** A pool for each server, of which only the primary's is in use. */
class Connections implements SqlQueries {
  private readonly shared: Shared;
  private readonly pools: readonly { tls: pg.Pool | undefined; plain: pg.Pool | undefined }[];
  private readonly inUse = new Set<Connection>();
  /** Servers that have refused TLS, until connecting to them fails again. */
  private readonly withoutTls = new Set<number>();

  constructor(shared: Shared, connectionsMax: number, queryMsMax: number) {
    const { servers, tls, allowsPlainText } = shared.settings;
    this.shared = shared;
    this.pools = servers.map((server) => {
      const usesTls = tls !== undefined && !server.host.startsWith('/');
      const pool = (withTls: boolean) =>
        newPool(shared.settings, server, withTls, connectionsMax, queryMsMax);
      return {
        tls: usesTls ? pool(true) : undefined,
        plain: !usesTls || allowsPlainText ? pool(false) : undefined,
      };
    });
  }

  async query<Row extends SqlRow>(text: string, values?: readonly unknown[]): Promise<Row[]> {
    for (let attempt = 1; ; attempt++) {
      const connection = await this.connect();
      try {
        return await connection.query<Row>(text, values);
      } catch (thrown) {
        if (attempt === ATTEMPTS_MAX || !CONFLICTS.includes((thrown as DatabaseError).failure.sqlState))
          throw thrown;
      } finally {
        connection.release();
      }
    }
  }

  async connect(): Promise<Connection> {
    const { shared, pools } = this;
    const first = shared.primary;
    let failure: DatabaseError | undefined;
    for (let tried = 0; tried < pools.length; tried++) {
      const at = (first + tried) % pools.length;
      try {
        const connection: Connection = new Connection(await this.connectTo(at), shared.location, () =>
          this.inUse.delete(connection),
        );
        this.inUse.add(connection);
        shared.primary = at;
        return connection;
      } catch (thrown) {
        const error = databaseError(thrown, shared.location, false);
        // That one of several servers is a standby explains nothing.
        if (failure === undefined || failure.failure.sqlState === READ_ONLY) failure = error;
      }
    }
    throw failure;
  }

  /** Ends queries in progress too. */
  async close(): Promise<void> {
    for (const connection of this.inUse) connection.release(true);
    await Promise.allSettled(this.pools.flatMap(({ tls, plain }) => [tls?.end(), plain?.end()]));
  }

  private async connectTo(at: number): Promise<pg.PoolClient> {
    const { tls, plain } = this.pools[at]!;
    let refusal: unknown;
    if (tls !== undefined && !this.withoutTls.has(at)) {
      try {
        return await tls.connect();
      } catch (thrown) {
        if (isNotAdmitted(thrown)) refusal = thrown;
        else if (!/does not support SSL/.test(String(thrown))) throw thrown;
        if (plain === undefined) throw thrown;
        this.withoutTls.add(at);
      }
    }
    return await plain!.connect().catch((thrown: unknown) => {
      this.withoutTls.delete(at);
      // If the server admits neither, its objection to the encrypted connection is the one to mend.
      throw isNotAdmitted(thrown) ? (refusal ?? thrown) : thrown;
    });
  }
}

function isNotAdmitted(thrown: unknown): boolean {
  return thrown instanceof pg.DatabaseError && thrown.code === NOT_ADMITTED;
}

class Connection implements SqlQueries {
  private client: pg.PoolClient | undefined;
  private readonly location: string;
  private readonly onRelease: () => void;

  constructor(client: pg.PoolClient, location: string, onRelease: () => void) {
    this.client = client;
    this.location = location;
    this.onRelease = onRelease;
  }

  /** A failure releases the connection for good: its server may have become a standby, or its query may still run. */
  async query<Row extends SqlRow>(text: string, values: readonly unknown[] = []): Promise<Row[]> {
    if (this.client === undefined)
      throw databaseError(new Error('the connection has ended'), this.location, false);
    try {
      const result = await this.client.query({ text, values: values as unknown[], rowMode: 'array' });
      return result.rows as unknown as Row[];
    } catch (thrown) {
      this.release(true);
      throw databaseError(thrown, this.location, true);
    }
  }

  release(isBroken = false): void {
    this.client?.release(isBroken);
    this.client = undefined;
    this.onRelease();
  }
}

function newPool(
  settings: ConnectionSettings,
  { host, port }: Server,
  withTls: boolean,
  max: number,
  queryMsMax: number,
): pg.Pool {
  const { user, database, options, channelBinding } = settings;
  // The driver names the host only if it is no IP address. Node.js would then check the certificate against localhost.
  const identity = isIP(host) !== 0 && {
    checkServerIdentity: (_: string, certificate: Parameters<typeof checkServerIdentity>[1]) =>
      checkServerIdentity(host, certificate),
  };
  const pool = new pg.Pool({
    ...{ host, port, user, database, options, max },
    password: () => passwordFor(settings, { host, port }),
    ssl: withTls && { ...identity, ...settings.tls },
    enableChannelBinding: channelBinding !== 'disable',
    Client: channelBinding === 'require' ? ChannelBoundClient : pg.Client,
    application_name: settings.applicationName,
    connectionTimeoutMillis: settings.connectTimeoutMs,
    query_timeout: queryMsMax,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    types: TYPES,
    onConnect: checkConnection,
  });
  // An idle connection that breaks just leaves the pool. One in use fails its query.
  pool.on('error', () => undefined);
  return pool;
}

async function checkConnection(client: pg.ClientBase): Promise<void> {
  client.on('error', () => undefined);
  if (client instanceof ChannelBoundClient) client.checkBound();
  const { rows } = await client.query('show transaction_read_only');
  if (rows[0].transaction_read_only === 'off') return;
  throw Object.assign(new pg.DatabaseError('the server is read-only', 0, 'error'), { code: READ_ONLY });
}
