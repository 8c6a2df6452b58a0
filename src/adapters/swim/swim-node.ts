/**
 * `swim` 0.6.0 depends on `msgpack` ^1 and `farmhash` ^2, whose C++ code does not compile on current Node.js. So
 * package.json overrides them with `@msgpack/msgpack` and `murmurhash`. Neither does any work: this file replaces
 * swim's codec, and nothing uses the hash.
 *
 * npm ignores the overrides of a dependency, so the package bundles `swim`. `npm ci` refuses a bundled package whose
 * version is outside the range that `swim` asks for. Both replacements must therefore stay in those ranges, which rules
 * out `msgpackr` and `farmhash-modern`.
 */
import Swim from 'swim';
import { GOSSIP_BOUNDS, type SwimOptions } from './gossip-limits.js';
import {
  encodeMessage,
  type GossipMessage,
  type GossipMeta,
  type HostState,
  MESSAGE_TYPE,
} from './gossip-message.js';

/** The number of other nodes that are asked to probe after a direct probe has failed. */
const RELAYS = 3;
const SUSPECT = 1;

export interface SwimNodeOptions {
  /** `ip:port` where others reach this node. */
  host: string;
  meta: GossipMeta;
  /** Higher than that of any earlier process at this address. */
  incarnation: number;
  /** The first probe's number. It differs between processes, so that an old answer cannot match a new probe. */
  firstSequence: number;
  options: SwimOptions;
  /** The bytes that encryption and its header add to a datagram. */
  overheadBytes: number;
  send: (message: Buffer, toHost: string) => void;
  /** Called when swim learns of a change of another host. */
  onUpdate: (state: HostState) => void;
}

/** Wraps npm `swim`, and replaces its socket, its codec and its handling of suspects. */
export class SwimNode {
  private readonly swim: Swim<GossipMeta>;

  constructor(options: SwimNodeOptions) {
    this.swim = makeSwim(options);
    const { membership, net, failureDetector } = this.swim;
    failureDetector.seq = options.firstSequence;
    useOwnCodec(this.swim);
    useOwnSocket(net, options.send);
    suspectOnlyOnce(membership);
    membership.on('update', (state: HostState) => {
      if (state.host !== options.host) options.onUpdate(state);
    });
  }

  get incarnation(): number {
    return this.swim.membership.local.incarnation;
  }

  start(): void {
    // With no hosts, `bootstrap` only starts swim. The reconnector contacts the other nodes.
    this.swim.bootstrap([], () => {});
  }

  /** Passes a validated message to swim. */
  deliver({ kind, data }: GossipMessage, fromHost: string): void {
    this.swim.net.emit(kind, data, fromHost);
  }

  /** Exchanges the full member list with these hosts. */
  sync(hosts: readonly string[]): void {
    this.swim.membership.sync(hosts);
  }

  announce(meta: GossipMeta): void {
    this.swim.membership.updateMeta(meta);
  }

  /** Sends this node's state directly to these hosts, without waiting for gossip to spread it. */
  send(hosts: readonly string[]): void {
    const { membership, net } = this.swim;
    const message = { type: MESSAGE_TYPE.update, data: membership.local.data() };
    for (const host of hosts) net.sendMessages([message], host);
  }

  forget(host: string): void {
    const { membership } = this.swim;
    clearTimeout(membership.hostToSuspectTimeout[host]);
    for (const table of [
      membership.hostToSuspectTimeout,
      membership.hostToMember,
      membership.hostToIterable,
      membership.hostToFaulty,
    ]) {
      delete table[host];
    }
  }

  stop(): void {
    this.swim.leave();
  }
}

function makeSwim({ host, meta, incarnation, options, overheadBytes }: SwimNodeOptions): Swim<GossipMeta> {
  return new Swim<GossipMeta>({
    local: { host, meta, incarnation },
    // This codec of swim loads no native code. It is replaced at once.
    codec: 'json',
    interval: options.probeIntervalMs,
    pingTimeout: options.probeTimeoutMs,
    pingReqTimeout: options.relayedProbeTimeoutMs,
    suspectTimeout: options.suspectTimeoutMs,
    pingReqGroupSize: RELAYS,
    // Otherwise a node that hears of its earlier process would adopt that process's metadata.
    preferCurrentMeta: true,
    udp: { type: 'udp4', maxDgramSize: GOSSIP_BOUNDS.datagramBytesMax - overheadBytes },
  });
}

function useOwnCodec(swim: Swim<GossipMeta>): void {
  swim.codec = {
    encode: (message) => encodeMessage(message as object),
    // Incoming messages are decoded and validated before swim sees them.
    decode: () => {
      throw new Error('swim decodes nothing by itself');
    },
  };
}

/** Replaces swim's socket, which listens on all interfaces, throws on malformed datagrams, and lacks IPv6. */
function useOwnSocket(net: Swim.Net, send: SwimNodeOptions['send']): void {
  net.udpSocket.close();
  net.listen = (callback) => callback();
  net.close = () => {};
  net.sendBuffer = send;
}

/**
 * Starts a suspect's timer only once. swim restarts it at each failed probe, so with many members and a short interval
 * it would never expire. A suspicion that was refuted or is settled is ignored.
 */
function suspectOnlyOnce(membership: Swim.Membership<GossipMeta>): void {
  membership.suspectListener = (probed) => {
    const known = membership.hostToMember[probed.host];
    if (known === undefined || known.incarnation !== probed.incarnation) return;
    const isRunning = membership.hostToSuspectTimeout[probed.host] !== undefined;
    if (known.state === SUSPECT && isRunning) return;
    membership.onSuspect(known);
  };
}
