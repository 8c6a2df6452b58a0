import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { isIP, type Socket } from 'node:net';

/** The time limit for connecting. It leaves time for a lost first packet, which the system sends again after 1 s. */
const CONNECT_MS_MAX = 3_000;
/** The diagnostics channel on which Node.js announces each socket of `net.connect`. */
const NEW_SOCKETS = 'net.client.socket';

/** The part of grpc-js's connector interface that is used here. */
interface Connector {
  waitForReady(): Promise<void>;
  connect(socket: Socket): Promise<{ socket: Socket }>;
  destroy(): void;
  /** Only with TLS. */
  connectionOptions?: { servername?: string };
}

interface Credentials<Args extends unknown[]> {
  _createSecureConnector(...args: Args): Connector;
}

/**
 * Bounds the connection attempts of grpc-js, which does not track a socket while it connects. An address that drops
 * packets would keep the process alive for 130 s after the channel was closed, and a hung node would be awaited for
 * ever. With these credentials an attempt fails after CONNECT_MS_MAX, ends when its channel is closed, and never keeps
 * the process alive.
 *
 * @param latest gives the credentials for each new connection, if certificates are renewed
 */
export function boundConnecting<Args extends unknown[], Bound extends Credentials<Args>>(
  credentials: Bound,
  latest: () => Bound = () => credentials,
): Bound {
  const bound = Object.create(credentials) as Bound;
  bound._createSecureConnector = (...args) =>
    bounded(credentials._createSecureConnector(...args), (socket) =>
      withoutAddressAsName(latest()._createSecureConnector(...args)).connect(socket),
    );
  return bound;
}

/**
 * Drops the TLS server name if it is an IP address. SNI takes names only (RFC 6066), and Node.js warns about addresses.
 * The certificate must still name the host.
 */
function withoutAddressAsName(connector: Connector): Connector {
  const { connectionOptions } = connector;
  if (isIP(connectionOptions?.servername ?? '') !== 0) delete connectionOptions!.servername;
  return connector;
}

function bounded(connector: Connector, connect: Connector['connect']): Connector {
  const attempts = new Set<Socket>();
  const begin = (socket: Socket) => {
    socket.unref();
    attempts.add(socket);
    const giveUp = () => {
      // A live node sends first, so silence means that it hangs.
      if (attempts.delete(socket) && socket.bytesRead === 0)
        socket.destroy(new Error(`nobody answered within ${CONNECT_MS_MAX} ms`));
    };
    // `setImmediate` lets the socket first read any data that arrived while this process was busy.
    setTimeout(() => setImmediate(giveUp), CONNECT_MS_MAX).unref();
    socket.once('close', () => attempts.delete(socket));
  };
  return Object.assign(Object.create(connector) as Connector, {
    connect,
    waitForReady: () =>
      new Promise<void>((resolve, reject) => {
        connector.waitForReady().then(() => withSocketMadeAfter(resolve, begin), reject);
      }),
    destroy: () => {
      for (const socket of attempts) if (socket.bytesRead === 0) socket.destroy();
      connector.destroy();
    },
  });
}

/**
 * Passes the socket that grpc-js is about to create to `begin`. `resolve` lets grpc-js continue, and it creates its
 * socket two microtasks later. The subscription covers exactly that moment, so it cannot catch another socket.
 */
function withSocketMadeAfter(resolve: () => void, begin: (socket: Socket) => void): void {
  let made: Socket | undefined;
  const note = (message: unknown) => {
    made = (message as { socket: Socket }).socket;
  };
  queueMicrotask(() => queueMicrotask(() => subscribe(NEW_SOCKETS, note)));
  resolve();
  queueMicrotask(() =>
    queueMicrotask(() => {
      unsubscribe(NEW_SOCKETS, note);
      if (made !== undefined) begin(made);
    }),
  );
}
