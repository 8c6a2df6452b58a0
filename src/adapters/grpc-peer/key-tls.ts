/**
 * TLS 1.3 with the cluster key as its pre-shared key (RFC 8446, section 2.2). Neither side shows a certificate. The
 * handshake includes an ECDH exchange, so a key that leaks later does not open recorded traffic.
 */

import type { Socket } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { ChannelCredentials } from '@grpc/grpc-js';
import { boundConnecting } from '../../lib/network/grpc-connect-timeout.js';
import type { ClusterKey, ClusterKeys } from './handshake/cluster-keys.js';
import type { LinkFailure } from './link-failure.js';

/** OpenSSL ties a key from `pskCallback` to SHA-256. Node.js refuses HTTP/2 on a TLS socket without ALPN. */
const SETTINGS = {
  minVersion: 'TLSv1.3' as const,
  ciphers: 'TLS_AES_128_GCM_SHA256',
  ALPNProtocols: ['h2'],
  // No authority is needed, and loading the default ones would delay the first link.
  ca: [],
};
const IDENTITY_PREFIX = 'ringfold key ';

/** Whether a TLS client that names this identity offers a cluster key. */
export function namesClusterKey(identity: string): boolean {
  return identity.startsWith(IDENTITY_PREFIX);
}

function identityOf({ id }: ClusterKey): string {
  return `${IDENTITY_PREFIX}${id.toString('hex')}`;
}

export const MIXED_TLS_ADVICE = 'Set --tls-ca on all nodes or on none';

export interface KeyTlsEvents {
  onSecure(socket: TLSSocket): void;
  /** The handshake has failed, and the socket is closed. */
  onRefused(host: string | undefined, message: string): void;
}

/** Returns a function that answers the TLS handshake on a socket. The caller bounds its time. */
export function keyTlsAcceptor(keys: ClusterKeys, events: KeyTlsEvents): (socket: Socket) => void {
  const byIdentity = new Map(keys.all.map((key) => [identityOf(key), key.tlsSecret]));
  const offeringKey = new WeakSet<TLSSocket>();
  const server = createServer({
    ...SETTINGS,
    pskCallback: (socket, identity) => {
      if (namesClusterKey(identity)) offeringKey.add(socket);
      return byIdentity.get(identity) ?? null;
    },
  });
  // The links report a broken connection. Without a listener, the error would end the process.
  server.on('secureConnection', (socket) => events.onSecure(socket.on('error', () => {})));
  server.on('tlsClientError', ({ code }: NodeJS.ErrnoException, socket) => {
    const host = socket.remoteAddress;
    socket.destroy();
    // Any other error means that the caller has gone away.
    if (!code?.startsWith('ERR_SSL_')) return;
    const message = offeringKey.has(socket)
      ? 'it uses a cluster key that this node does not accept. Set the same --gossip-key on all nodes'
      : `it uses TLS without the cluster key. ${MIXED_TLS_ADVICE}`;
    events.onRefused(host, message);
  });
  return (socket) => server.emit('connection', socket);
}

/** One attempt to open a connection with the key. It keeps the cause of a failure, which grpc-js reduces to a text. */
export class KeyTlsOpener {
  readonly credentials: ChannelCredentials;
  #failure: LinkFailure | undefined;
  readonly #key: ClusterKey;
  /** A host name can have several addresses, which grpc-js tries side by side. */
  readonly #unfinished = new Set<TLSSocket>();

  constructor(key: ClusterKey) {
    this.#key = key;
    // The TLS credentials of grpc-js take no pre-shared key, so this replaces the connector of the plain ones.
    const plain = ChannelCredentials.createInsecure();
    const credentials = Object.create(plain) as ChannelCredentials;
    credentials._createSecureConnector = (...args) => ({
      ...plain._createSecureConnector(...args),
      connect: async (socket) => ({ socket: await this.#secure(socket), secure: false }),
    });
    this.credentials = boundConnecting(credentials);
  }

  /** Undefined unless the TLS handshake has failed. */
  get failure(): LinkFailure | undefined {
    return this.#failure;
  }

  /** Ends the handshakes in progress, which grpc-js does not know of. */
  close(): void {
    for (const socket of this.#unfinished) socket.destroy();
  }

  #secure(plain: Socket): Promise<TLSSocket> {
    const socket = connect({
      ...SETTINGS,
      socket: plain,
      pskCallback: () => ({ identity: identityOf(this.#key), psk: this.#key.tlsSecret }),
      // A server can ignore the key and show a certificate. Without these two, any trusted one would pass.
      checkServerIdentity: () => new Error('a node shows no certificate'),
      rejectUnauthorized: true,
    });
    this.#unfinished.add(socket);
    return new Promise<TLSSocket>((resolve, reject) => {
      socket.once('secureConnect', () => resolve(socket));
      socket.once('close', () => reject(new Error('the connection was closed in the TLS handshake')));
      socket.on('error', (error) => {
        if (this.#unfinished.has(socket)) this.#failure = failureOf(error, socket);
        reject(error);
      });
    }).finally(() => this.#unfinished.delete(socket));
  }
}

function failureOf({ code = '' }: NodeJS.ErrnoException, socket: TLSSocket): LinkFailure | undefined {
  if (socket.authorizationError) {
    const message = `it shows a certificate in place of the cluster key. ${MIXED_TLS_ADVICE}`;
    return { reason: 'key', message };
  }
  if (code.includes('_ALERT_')) {
    const message = "it does not accept this node's cluster key. Set the same --gossip-key on all nodes";
    return { reason: 'key', message };
  }
  if (!/^(ERR_SSL_|ECONNRESET|EPIPE)/.test(code)) return undefined;
  const message =
    'it does not answer in TLS. If it runs an older release, start it with this one. ' +
    'If it has no cluster key, set --gossip-key';
  // A connection that is only closed shows nothing about the other side, which may be a proxy or a stopping node.
  return { reason: code.startsWith('ERR_SSL_') ? 'unencrypted' : 'broken', message };
}
