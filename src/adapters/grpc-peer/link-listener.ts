import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Server, type ServerDuplexStream } from '@grpc/grpc-js';
import { RingfoldError } from '../../core/errors.js';
import { shortId } from '../../core/short-id.js';
import { addHttp2Options, onHttp2Server } from '../../lib/network/grpc-http2-server.js';
import { formatHostPort, parseHostPort } from '../../lib/network/host-port.js';
import { badListenAddress, type ListenFailure, listenFailureOf } from '../../lib/network/listen-failure.js';
import { whyClientIsRefused } from '../../lib/network/trial-handshake.js';
import type { PeerHandlers } from '../../ports/peer-transport.js';
import { AcceptedLink } from './accepted-link.js';
import { PEER_SERVER_OPTIONS, PEER_SERVICE } from './grpc-options.js';
import type { Established, Wire } from './handshake/identity.js';
import { IncomingConnections } from './incoming-connections.js';
import { keyTlsAcceptor, MIXED_TLS_ADVICE, namesClusterKey } from './key-tls.js';
import type { LinkEnvironment } from './link-environment.js';

/** The first byte of a TLS handshake. HTTP/2 begins with the letter P. */
const TLS_FIRST_BYTE = 0x16;

type TakeSocket = (socket: Socket) => void;

/** The node's own port for other nodes, and the links that they have opened here. */
export class LinkListener {
  private readonly environment: LinkEnvironment;
  private readonly handlers: PeerHandlers;
  /** Each wire has its own server, so that a plain stream can never pass for an encrypted one. */
  private readonly servers: Server[] = [];
  private readonly connections: IncomingConnections;
  private readonly links = new Set<AcceptedLink>();
  /** The authenticated links of each node, oldest first. */
  private readonly linksByNode = new Map<string, AcceptedLink[]>();
  private socket: ListeningSocket | undefined;
  private isClosing = false;

  constructor(environment: LinkEnvironment, handlers: PeerHandlers) {
    this.environment = environment;
    this.handlers = handlers;
    const { clock, bounds } = environment;
    this.connections = new IncomingConnections(clock, bounds.strangersMax, bounds.handshakeMs);
  }

  /** @returns `host:port` with the real port. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
  async listen(address: string): Promise<string> {
    const take =
      this.environment.wire === 'certificates' ? this.serveCertificates() : this.serveByFirstByte();
    this.socket = await listenForSockets(address, (socket) => {
      if (this.connections.add(socket)) take(socket);
    });
    return this.socket.address;
  }

  async close(): Promise<void> {
    this.isClosing = true;
    for (const link of [...this.links]) link.close('it is stopping');
    const closed = this.socket?.close();
    // Wait one turn of the event loop, so that the links can send their last messages.
    await new Promise<void>((resolve) => this.environment.clock.defer(resolve));
    this.connections.destroyAll();
    for (const server of this.servers) server.forceShutdown();
    await closed;
  }

  private serve(wire: Wire, prepare?: (server: Server) => void): TakeSocket {
    const server = new Server(PEER_SERVER_OPTIONS);
    this.servers.push(server);
    prepare?.(server);
    server.addService(PEER_SERVICE, {
      link: (stream: ServerDuplexStream<Buffer, Buffer>) => this.accept(stream, wire),
    });
    return server.createConnectionInjector(this.environment.serverCredentials).injectConnection;
  }

  private serveCertificates(): TakeSocket {
    // This callback accepts no key. It only shows why such a caller is about to hang up.
    const pskCallback = ({ remoteAddress }: TLSSocket, identity: string) => {
      const message = `it encrypts with the cluster key, and this node with certificates. ${MIXED_TLS_ADVICE}`;
      if (namesClusterKey(identity)) this.logRefusedKey(remoteAddress, message);
      return null;
    };
    return this.serve('certificates', (server) => {
      addHttp2Options(server, { pskCallback });
      onHttp2Server(server, (http2) =>
        http2.on('tlsClientError', (_: Error, socket: TLSSocket) => this.logRefusedCertificate(socket)),
      );
    });
  }

  /** A plain connection is read even where it can get no link, so that the handshake can say why. */
  private serveByFirstByte(): TakeSocket {
    const takePlain = this.serve('plain');
    const takeTls = this.environment.wire === 'key' ? this.serveKey() : this.refuseTls;
    return (socket) => {
      socket.once('data', (first: Buffer) => {
        socket.pause().unshift(first);
        if (first[0] === TLS_FIRST_BYTE) takeTls(socket);
        else takePlain(socket);
      });
    };
  }

  private serveKey(): TakeSocket {
    return keyTlsAcceptor(this.environment.identity.keys, {
      onSecure: this.serve('key'),
      onRefused: (host, message) => this.logRefusedKey(host, message),
    });
  }

  private readonly refuseTls: TakeSocket = (socket) => {
    const message =
      'it uses TLS, and this node has no cluster key. Set the same --gossip-key and --tls-ca on all nodes';
    this.logRefusedKey(socket.remoteAddress, message);
    socket.destroy();
  };

  private logRefusedKey(host: string | undefined, message: string): void {
    const from = host ?? 'an unknown host';
    const fields = { from, reason: 'key' };
    this.environment.warnings.warn(`from ${from} key`, fields, `refused a link from ${from}: ${message}`);
  }

  /** Only this side knows the reason, because Node.js closes the connection without a TLS alert. */
  private logRefusedCertificate(socket: TLSSocket): void {
    const reason = whyClientIsRefused(socket);
    if (reason !== undefined)
      this.environment.warnings.warn(
        reason,
        {},
        `the peer port refused a caller's TLS certificate: ${reason}`,
      );
  }

  private accept(stream: ServerDuplexStream<Buffer, Buffer>, wire: Wire): void {
    const link = new AcceptedLink(stream, wire, this.environment, this.handlers, {
      onEstablished: (established, other) => this.established(established, other),
      onOver: (over) => this.over(over),
    });
    this.links.add(link);
  }

  private established(link: AcceptedLink, { nodeId, carriesFrames }: Established): void {
    this.connections.linkEstablished(link.remote);
    const links = this.linksByNode.get(nodeId) ?? [];
    this.linksByNode.set(nodeId, links);
    // The other node has replaced its link for frames. Ignore late frames on the older links, to keep frames in order.
    if (carriesFrames) for (const older of links) older.ignoreFrames();
    links.push(link);
    const { linksPerPeerMax } = this.environment.bounds;
    if (links.length > linksPerPeerMax) links[0]?.close(`node ${shortId(nodeId)} has too many links`);
    this.environment.logger.debug({ nodeId, from: link.remote }, `node ${shortId(nodeId)} has linked`);
  }

  private over(link: AcceptedLink): void {
    this.links.delete(link);
    const { nodeId } = link;
    if (nodeId === undefined) return;
    this.connections.linkOver(link.remote);
    const left = (this.linksByNode.get(nodeId) ?? []).filter((one) => one !== link);
    if (left.length > 0) this.linksByNode.set(nodeId, left);
    else this.linksByNode.delete(nodeId);
    if (link.isCarryingFrames && !this.isClosing) this.handlers.onDisconnected(nodeId);
  }
}

/**
 * A bound port whose connections are passed to gRPC. gRPC's own listener would not report a connection before it
 * speaks.
 */
interface ListeningSocket {
  /** `host:port` with the real port. */
  readonly address: string;
  close(): Promise<void>;
}

/** @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
async function listenForSockets(
  address: string,
  onSocket: (socket: Socket) => void,
): Promise<ListeningSocket> {
  const wanted = parseHostPort(address);
  if (wanted === undefined) throw errorOf(badListenAddress(address), undefined);
  const server = createServer({ noDelay: true }, onSocket);
  try {
    server.listen({ host: wanted.host, port: wanted.port, exclusive: true });
    await once(server, 'listening');
  } catch (thrown) {
    throw errorOf(listenFailureOf(wanted, thrown), thrown);
  }
  // Ignore a failure to accept a connection, as when file descriptors run out. The next attempt may succeed.
  server.on('error', () => {});
  const { port } = server.address() as AddressInfo;
  const close = async (): Promise<void> => {
    const closed = once(server, 'close');
    server.close();
    await closed;
  };
  return { address: formatHostPort({ host: wanted.host, port }), close };
}

function errorOf({ code, message, details }: ListenFailure, cause: unknown): RingfoldError {
  return new RingfoldError(code, message, { cause, details });
}
