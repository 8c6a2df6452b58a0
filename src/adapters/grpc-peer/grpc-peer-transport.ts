/**
 * The transport between nodes. A link is one gRPC stream on its own connection, which the sender opens on demand. It
 * carries frames, which are one-way and may be lost, and calls, which are answered (`calls/`).
 *
 * Nothing is delivered before the link's handshake has succeeded (`handshake/`). Frames to one node arrive in order and
 * at most once. A broken link is never repaired: its calls fail, and a new link replaces it. Large messages are split
 * into packets, so that heartbeats do not wait behind them. `link-limits.ts` limits every queue.
 */

import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { RingfoldError } from '../../core/errors.js';
import { assert } from '../../lib/assert.js';
import { boundConnecting } from '../../lib/network/grpc-connect-timeout.js';
import type { TlsSource } from '../../lib/network/tls-watcher.js';
import { type NodePem, renewedFrom } from '../../lib/network/tls-watcher.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type {
  PeerCallOptions,
  PeerHandlers,
  PeerTarget,
  PeerTraffic,
  PeerTransport,
} from '../../ports/peer-transport.js';
import type { Random } from '../../ports/random.js';
import { AddressLinks } from './address-links.js';
import { ClusterKeys } from './handshake/cluster-keys.js';
import type { LinkIdentity, Wire } from './handshake/identity.js';
import type { LinkEnvironment } from './link-environment.js';
import { PEER_BOUNDS, type PeerBounds } from './link-limits.js';
import { LinkListener } from './link-listener.js';
import { PeerLinks } from './peer-links.js';
import type { ReconnectingLink } from './reconnecting-link.js';
import { ThrottledWarnings } from './throttled-warnings.js';

export interface GrpcPeerTransportOptions {
  /** `host:port`; port 0 lets the system choose. */
  listen: string;
  self: Pick<LinkIdentity, 'nodeId' | 'clusterId' | 'admitsPreviousRelease'>;
  /**
   * The cluster's keys, 32 bytes each. The first is used, and all are accepted. They encrypt the links, unless `tls`
   * does. Without either, links are plain and every caller is trusted.
   */
  keys: readonly Uint8Array[];
  /** Encrypts, and authenticates both sides by certificates. It can replace the keys or add to them. */
  tls?: TlsSource;
  clock: Clock;
  logger: Logger;
  random: Random;
  bounds?: Partial<PeerBounds>;
}

/**
 * Nodes talk over gRPC: one stream for each peer and direction, on a connection of its own, and another for bulk.
 * @throws INVALID_CONFIGURATION for keys that cannot be used
 */
export function grpcPeerTransport(options: GrpcPeerTransportOptions): PeerTransport {
  return new GrpcPeerTransport(options);
}

class GrpcPeerTransport implements PeerTransport {
  readonly isAuthenticated: boolean;
  private readonly listenAddress: string;
  private readonly environment: LinkEnvironment;
  private readonly peers: PeerLinks;
  private readonly addresses: AddressLinks;
  private listener: LinkListener | undefined;
  private boundAddress: string | undefined;
  private closing: Promise<void> | undefined;

  constructor(options: GrpcPeerTransportOptions) {
    this.isAuthenticated = wireOf(options) !== 'plain';
    this.listenAddress = options.listen;
    this.environment = environmentOf(options);
    this.peers = new PeerLinks(this.environment);
    this.addresses = new AddressLinks(this.environment);
  }

  async start(handlers: PeerHandlers): Promise<void> {
    assert(this.listener === undefined, 'a transport starts once');
    this.listener = new LinkListener(this.environment, handlers);
    this.boundAddress = await this.listener.listen(this.listenAddress);
    const address = this.boundAddress;
    this.environment.logger.info({ address }, `listening for other nodes on ${address}`);
  }

  get address(): string {
    assert(this.boundAddress !== undefined, 'the address is known after the start');
    return this.boundAddress;
  }

  get traffic(): Readonly<PeerTraffic> {
    return this.environment.traffic;
  }

  setPeers(addresses: ReadonlyMap<string, string>): void {
    if (this.closing === undefined) this.peers.set(addresses);
  }

  send(nodeId: string, frame: Uint8Array): boolean {
    if (this.closing !== undefined) return false;
    const isQueued = this.peers.sendFrame(nodeId, frame);
    if (!isQueued) this.environment.traffic.framesDropped++;
    return isQueued;
  }

  async call(target: PeerTarget, request: Uint8Array, options: PeerCallOptions): Promise<Uint8Array> {
    return await this.slotOf(target, options).call(request, options);
  }

  /** Returns a streaming call that is sent only when its iteration begins. */
  stream(target: PeerTarget, request: Uint8Array, options: PeerCallOptions): AsyncIterable<Uint8Array> {
    return { [Symbol.asyncIterator]: () => this.slotOf(target, options).stream(request, options) };
  }

  close(): Promise<void> {
    this.closing ??= this.closeAll();
    return this.closing;
  }

  private async closeAll(): Promise<void> {
    this.peers.close('this node is stopping');
    this.addresses.close('this node is stopping');
    await this.listener?.close();
  }

  /** @throws UNAVAILABLE, RESOURCE_EXHAUSTED */
  private slotOf(target: PeerTarget, options: PeerCallOptions): ReconnectingLink {
    if (this.closing !== undefined) {
      throw new RingfoldError('UNAVAILABLE', 'this node is stopping and calls no other any more');
    }
    const isBulk = options.isBulk === true;
    return 'nodeId' in target
      ? this.peers.slotFor(target.nodeId, isBulk)
      : this.addresses.slotFor(target.address, isBulk);
  }
}

function environmentOf(options: GrpcPeerTransportOptions): LinkEnvironment {
  const { self, keys, tls, clock, logger, random } = options;
  return {
    identity: {
      nodeId: self.nodeId,
      clusterId: self.clusterId,
      admitsPreviousRelease: self.admitsPreviousRelease,
      keys: new ClusterKeys(keys),
      random,
    },
    bounds: { ...PEER_BOUNDS, ...options.bounds },
    clock,
    logger,
    warnings: new ThrottledWarnings(logger, clock),
    wire: wireOf(options),
    tls,
    ...linkCredentials(tls),
    traffic: { framesSent: 0, framesReceived: 0, framesDropped: 0, sentBytes: 0, receivedBytes: 0 },
  };
}

function wireOf({ keys, tls }: GrpcPeerTransportOptions): Wire {
  if (tls !== undefined) return 'certificates';
  return keys.length > 0 ? 'key' : 'plain';
}

interface LinkCredentials {
  readonly channelCredentials: ChannelCredentials;
  readonly serverCredentials: ServerCredentials;
}

/**
 * Both sides show a certificate (mTLS); the accepting one's must name the address under which it is reached. The
 * authorities must be the cluster's own, because any holder of one of their certificates is accepted as a node.
 */
function linkCredentials(tls: TlsSource | undefined): LinkCredentials {
  if (tls === undefined) {
    return {
      channelCredentials: boundConnecting(ChannelCredentials.createInsecure()),
      serverCredentials: ServerCredentials.createInsecure(),
    };
  }
  const { certificate, privateKey, certificateAuthorities } = tls.current;
  assert(certificateAuthorities !== undefined, 'links use TLS only with certificate authorities');
  const pair = { private_key: privateKey, cert_chain: certificate };
  let latest = openingWith(tls.current);
  tls.follow((pem) => {
    latest = openingWith(pem);
  });
  return {
    channelCredentials: boundConnecting(latest, () => latest),
    serverCredentials: renewedFrom(tls, ServerCredentials.createSsl(certificateAuthorities, [pair], true)),
  };
}

function openingWith({ certificateAuthorities, privateKey, certificate }: NodePem): ChannelCredentials {
  return ChannelCredentials.createSsl(certificateAuthorities, privateKey, certificate);
}
