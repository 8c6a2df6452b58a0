/**
 * Failure detection by SWIM gossip. The package `swim` runs the protocol, and `swim-node.ts` replaces its socket, codec
 * and suspicion timer.
 *
 * A datagram is authenticated (if the cluster has a key), validated and admitted before the package sees it, so none
 * can crash the process. The package knows only addresses, which `host-table.ts` maps to node ids. It never probes a
 * failed node again, so `reconnector.ts` does. The result is only a hint: the cluster record decides who is a member.
 */

import { createSocket } from 'node:dgram';
import { invalidConfiguration, RingfoldError } from '../../core/errors.js';
import { assert } from '../../lib/assert.js';
import { formatHostPort } from '../../lib/network/host-port.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { GossipMember, GossipProfile, Membership } from '../../ports/membership.js';
import type { Random } from '../../ports/random.js';
import { type DatagramSeal, datagramSeal } from './datagram-encryption.js';
import { DropLog, type GossipCounters } from './gossip-counters.js';
import { GOSSIP_BOUNDS, SWIM_DEFAULTS, type SwimOptions } from './gossip-limits.js';
import { profileProblem } from './gossip-message.js';
import { type CreateSocket, GossipSocket } from './gossip-socket.js';
import { ownAddress } from './own-address.js';
import { parseSeed } from './reconnector.js';
import { RunningGossip } from './running-gossip.js';

export interface SwimMembershipOptions {
  /** `host:port` to receive on; port 0 lets the system choose. */
  listen: string;
  /** Name or address that others reach this node by, when it is not the one it listens on. */
  advertise?: string;
  profile: GossipProfile;
  /** 32 bytes each. The first is used, and all are accepted. Without keys, anyone can read and forge gossip. */
  keys: readonly Uint8Array[];
  clock: Clock;
  logger: Logger;
  random: Random;
  options?: Partial<SwimOptions>;
  /** Default: UDP sockets of node:dgram. */
  createSocket?: CreateSocket;
}

export interface SwimMembership extends Membership {
  readonly counters: GossipCounters;
}

/** Membership by SWIM gossip over UDP, with npm `swim`. @throws INVALID_CONFIGURATION: wrong keys */
export function swimMembership(options: SwimMembershipOptions): SwimMembership {
  return new GossipingMembership(options);
}

class GossipingMembership implements SwimMembership {
  readonly counters: DropLog;
  private readonly wiring: SwimMembershipOptions;
  private readonly options: SwimOptions;
  private readonly seal: DatagramSeal;
  private readonly listeners = new Set<() => void>();
  private profile: GossipProfile;
  private seeds: string[] = [];
  private starting: Promise<void> | undefined;
  private closing: Promise<void> | undefined;
  private socket: GossipSocket | undefined;
  private gossip: RunningGossip | undefined;
  private boundAddress: string | undefined;
  private lastMembers = '[]';
  private isNotifying = false;

  constructor(wiring: SwimMembershipOptions) {
    this.wiring = wiring;
    this.options = { ...SWIM_DEFAULTS, ...wiring.options };
    this.seal = datagramSeal(wiring.keys);
    this.profile = wiring.profile;
    const { warnIntervalMs } = this.options;
    this.counters = new DropLog({ clock: wiring.clock, logger: wiring.logger, warnIntervalMs });
  }

  get address(): string {
    assert(this.boundAddress !== undefined, 'the gossip address is asked for after the start');
    return this.boundAddress;
  }

  get traffic(): { received: number; dropped: number } {
    return { received: this.counters.datagramsReceived, dropped: this.counters.receivedDropped };
  }

  start(): Promise<void> {
    if (this.closing !== undefined) return Promise.reject(closedError());
    this.starting ??= this.open();
    return this.starting;
  }

  announce(self: GossipProfile): void {
    assert(self.nodeId === this.profile.nodeId, 'a node keeps its id while it runs');
    checkProfile(self);
    this.profile = self;
    if (this.closing === undefined) this.gossip?.announce(self);
  }

  members(): readonly GossipMember[] {
    return this.gossip?.members() ?? [];
  }

  get isLongestRunning(): boolean {
    return this.gossip?.isLongestRunning ?? false;
  }

  follow(listener: () => void): () => void {
    // Each call gets its own wrapper, so that a listener can be registered twice.
    const own = () => listener();
    this.listeners.add(own);
    return () => void this.listeners.delete(own);
  }

  seek(addresses: readonly string[]): void {
    for (const address of addresses) parseSeed(address);
    if (this.closing !== undefined) return;
    if (this.gossip === undefined) this.seeds = [...this.seeds, ...addresses].slice(-GOSSIP_BOUNDS.seedsMax);
    else this.gossip.seek(addresses);
  }

  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  private async open(): Promise<void> {
    checkProfile(this.profile);
    const { listen, advertise, clock, random, logger } = this.wiring;
    const { family, bound, advertisedHost } = await ownAddress(listen, advertise);
    const socket = new GossipSocket({
      family,
      createSocket: this.wiring.createSocket ?? createSocket,
      seal: this.seal,
      drops: this.counters,
      onMessages: (messages, fromHost) => this.gossip?.receive(messages, fromHost),
    });
    const port = await socket.bind(bound);
    const ownHost = formatHostPort({ host: advertisedHost, port });
    this.socket = socket;
    this.boundAddress = ownHost;
    this.gossip = new RunningGossip({
      clock,
      logger,
      random,
      drops: this.counters,
      options: this.options,
      family,
      ownHost,
      profile: this.profile,
      overheadBytes: this.seal.overheadBytes,
      send: (message, toHost) => socket.send(message, toHost),
      onChange: () => this.notifySoon(),
    });
    this.gossip.start();
    this.gossip.seek(this.seeds);
    this.seeds = [];
  }

  private async shutDown(): Promise<void> {
    // A failed start has already reported its error to its caller.
    await this.starting?.catch(() => {});
    await this.gossip?.stop();
    await this.socket?.close();
  }

  /** Changes in one turn of the event loop are reported together. */
  private notifySoon(): void {
    if (this.isNotifying) return;
    this.isNotifying = true;
    this.wiring.clock.defer(() => {
      this.isNotifying = false;
      const members = JSON.stringify(this.members());
      if (members === this.lastMembers) return;
      this.lastMembers = members;
      for (const listener of [...this.listeners]) listener();
    });
  }
}

function checkProfile(profile: GossipProfile): void {
  const problem = profileProblem(profile);
  if (problem === undefined) return;
  throw invalidConfiguration(
    `node ${profile.nodeId.slice(0, 40)} cannot tell others its profile: ${problem}`,
  );
}

function closedError(): RingfoldError {
  return new RingfoldError('CLOSED', 'gossip was closed; it cannot be started again');
}
