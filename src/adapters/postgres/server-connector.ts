import { isIP, type Socket } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import pg from 'pg';
import { ChannelBoundClient, UNBOUND } from './channel-bound-client.js';
import type { ConnectionSettings, Server } from './connection-url.js';
import { NOT_ADMITTED } from './database-errors.js';
import { passwordFor } from './password-file.js';
import { answerWithin } from './query-timeout.js';
import { Session } from './session.js';

/** The driver's parsers, except that a `bigint` is a number: Ringfold stores none above 2^53. */
const TYPES = new pg.TypeOverrides();
TYPES.setTypeParser(pg.types.builtins.INT8, Number);

/** No new login starts while this many are stalled. A single one may be the fault of its connection alone. */
const STALLED_LOGINS_MAX = 2;
/**
 * Time that a node waits for two stalled logins before it tries that server again. Past this limit, the node abandons
 * the logins.
 */
const STALLED_LOGIN_MS_MAX = 60_000;

/** Logs in to one server, with TLS if it can. */
export class ServerConnector {
  readonly #settings: ConnectionSettings;
  readonly #server: Server;
  readonly #sessions = new Set<Session>();
  /** Logins that the server has begun and not finished in time, as when a system catalog is locked. */
  #stalledCount = 0;
  #tls: ConnectionOptions | undefined;

  constructor(settings: ConnectionSettings, server: Server) {
    this.#settings = settings;
    this.#server = server;
    this.#tls = settings.tls;
  }

  /** Opens a session. It throws the driver's errors untranslated. */
  async connect(): Promise<Session> {
    const { tls, allowsPlainText, channelBinding } = this.#settings;
    if (this.#stalledCount >= STALLED_LOGINS_MAX)
      throw new Error('the server has not finished earlier logins');
    if (tls === undefined || this.#server.host.startsWith('/'))
      return await this.#logIn(this.#newClient(false), this.#server.host.startsWith('/'));
    try {
      return await this.#logIn(this.#newClient(true), false);
    } catch (refusal) {
      const lacksTls = /does not support SSL/.test(String(refusal));
      if (lacksTls && channelBinding === 'require') throw new Error(UNBOUND);
      if (!(lacksTls || isNotAdmitted(refusal)) || !allowsPlainText) throw refusal;
      return await this.#logIn(this.#newClient(false), true).catch((thrown: unknown) => {
        // If the server refuses both attempts, report why it refused the encrypted one.
        throw isNotAdmitted(thrown) && isNotAdmitted(refusal) ? refusal : thrown;
      });
    }
  }

  disconnectAll(): void {
    for (const session of this.#sessions) session.disconnect();
  }

  /** @param isReachable whether the server is known to receive the connection even if it sends nothing */
  async #logIn(client: pg.Client, isReachable: boolean): Promise<Session> {
    const socket = client.connection.stream as Socket;
    const session = new Session(client);
    this.#sessions.add(session);
    client.once('end', () => this.#sessions.delete(session));
    const login = client.connect();
    try {
      await answerWithin(this.#settings.connectTimeoutMs, login);
      if (client instanceof ChannelBoundClient) client.checkBound();
      return session;
    } catch (thrown) {
      if (isReachable || socket.bytesRead > 0) void this.#disconnectAfter(login, session);
      else session.disconnect();
      throw thrown;
    }
  }

  async #disconnectAfter(login: Promise<unknown>, session: Session): Promise<void> {
    this.#stalledCount++;
    await answerWithin(STALLED_LOGIN_MS_MAX, login).catch(() => undefined);
    this.#stalledCount--;
    session.disconnect();
  }

  /** Like libpq, it reads the certificates for each login. */
  #latestTls(): ConnectionOptions | undefined {
    try {
      const tls = this.#settings.reloadTls();
      // A file in ~/.postgresql that is missing for a moment must not turn off the check of the server.
      if (tls?.ca !== undefined || this.#tls?.ca === undefined) this.#tls = tls;
    } catch {
      // A renewal may be half done. The earlier certificates serve until the files fit again.
    }
    return this.#tls;
  }

  #newClient(withTls: boolean): pg.Client {
    const settings = this.#settings;
    const { host, port } = this.#server;
    // The driver names the host only if it is no IP address. Node.js would then check the certificate against localhost.
    const identity = isIP(host) !== 0 && {
      checkServerIdentity: (_: string, certificate: Parameters<typeof checkServerIdentity>[1]) =>
        checkServerIdentity(host, certificate),
    };
    const Client = settings.channelBinding === 'require' ? ChannelBoundClient : pg.Client;
    return new Client({
      host,
      port,
      user: settings.user,
      database: settings.database,
      options: settings.options,
      password: () => passwordFor(settings, this.#server),
      ssl: withTls && { ...identity, ...this.#latestTls() },
      enableChannelBinding: settings.channelBinding !== 'disable',
      application_name: settings.applicationName,
      keepAlive: settings.keepAliveMs !== undefined,
      keepAliveInitialDelayMillis: settings.keepAliveMs,
      types: TYPES,
    });
  }
}

function isNotAdmitted(thrown: unknown): boolean {
  return thrown instanceof pg.DatabaseError && thrown.code === NOT_ADMITTED;
}
