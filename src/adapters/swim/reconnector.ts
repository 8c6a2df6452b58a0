import { isIP } from 'node:net';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort, type HostPort, parseHostPort } from '../../lib/network/host-port.js';
import type { Prng } from '../../lib/numbers/prng.js';
import type { Logger } from '../../ports/logger.js';
import { GOSSIP_BOUNDS } from './gossip-limits.js';
import type { HostTable } from './host-table.js';
import type { AddressFamily, resolveHostPort } from './resolve-host.js';

export interface ReconnectorOptions {
  logger: Logger;
  prng: Prng;
  family: AddressFamily;
  ownHost: string;
  /** A warning is logged once no other node has answered for this long. */
  warnIntervalMs: number;
  table: HostTable;
  /** Resolves a name to its current address, or to undefined. */
  resolve: typeof resolveHostPort;
  /** Exchanges the full member list with these hosts. */
  contact: (hosts: readonly string[]) => void;
}

/**
 * Keeps contacting missing nodes: seeds that do not answer yet, and nodes that failed. swim never probes a failed node
 * again, so without this the halves of a healed network would stay apart.
 */
export class Reconnector {
  private readonly options: ReconnectorOptions;
  /** The last address that each seed's name resolved to. */
  private readonly hostOfSeed = new Map<string, string | undefined>();
  private readonly unresolved = new Set<string>();
  private isResolving = false;
  /** Since when no other node has answered, on the monotonic clock. Infinite once the warning has been logged. */
  private aloneSinceMs: number | undefined;

  constructor(options: ReconnectorOptions) {
    this.options = options;
  }

  /** Adds seeds, and returns whether any is new. @throws INVALID_CONFIGURATION for an address that is not host:port */
  add(addresses: readonly string[]): boolean {
    const hasNew = addresses.some((address) => !this.hostOfSeed.has(address));
    for (const address of addresses) {
      const seed = parseSeed(address);
      const host = isIP(seed.host) === 0 ? this.hostOfSeed.get(address) : formatHostPort(seed);
      // Move the seed to the end of the map, because the oldest seeds are evicted first.
      this.hostOfSeed.delete(address);
      this.hostOfSeed.set(address, host);
    }
    for (const oldest of this.hostOfSeed.keys()) {
      if (this.hostOfSeed.size <= GOSSIP_BOUNDS.seedsMax) break;
      this.hostOfSeed.delete(oldest);
    }
    return hasNew;
  }

  get seeds(): readonly string[] {
    return [...this.hostOfSeed.keys()];
  }

  /** Contacts some missing nodes, and one healthy node in case it knows others. */
  round(nowMs: number): void {
    const { prng, table, contact } = this.options;
    const live = table.liveHosts();
    this.warnWhenAlone(live.length === 0, nowMs);
    const seedHosts = [...this.hostOfSeed.values()].filter((host) => host !== undefined);
    const missing = new Set([...seedHosts, ...table.failedHosts()].filter((host) => this.isMissing(host)));
    const targets = prng.shuffled([...missing]).slice(0, GOSSIP_BOUNDS.seekTargetsMax);
    if (live.length > 0) targets.push(prng.pick(live));
    if (targets.length > 0) contact(targets);
    void this.contactByName();
  }

  /** Warns once for each period alone, so that an operator notices a mistyped address. */
  private warnWhenAlone(isAlone: boolean, nowMs: number): void {
    const { warnIntervalMs, logger } = this.options;
    if (!isAlone || this.hostOfSeed.size === 0) {
      this.aloneSinceMs = undefined;
      return;
    }
    this.aloneSinceMs ??= nowMs;
    if (nowMs - this.aloneSinceMs < warnIntervalMs) return;
    this.aloneSinceMs = Number.POSITIVE_INFINITY;
    logger.warn(
      { seeds: this.seeds },
      `no node answers at ${this.seeds.join(', ')}; still trying. Check that these are gossip addresses (UDP), that the nodes have the same --gossip-key, and that no firewall is in between`,
    );
  }

  private isMissing(host: string): boolean {
    const { table, ownHost } = this.options;
    const known = table.get(host);
    return host !== ownHost && (known === undefined || known.state === 2);
  }

  /** Resolves the names of missing seeds again, and contacts each seed that has a new address. */
  private async contactByName(): Promise<void> {
    if (this.isResolving) return;
    this.isResolving = true;
    const names = this.seeds.filter((seed) => isIP(parseSeed(seed).host) === 0);
    const missing = names.filter((seed) => this.isMissing(this.hostOfSeed.get(seed) ?? ''));
    for (const seed of this.options.prng.shuffled(missing).slice(0, GOSSIP_BOUNDS.seekTargetsMax)) {
      await this.resolveAndContact(seed);
    }
    this.isResolving = false;
  }

  private async resolveAndContact(seed: string): Promise<void> {
    const host = await this.options.resolve(parseSeed(seed), this.options.family);
    if (host === undefined) {
      this.warnUnresolved(seed);
      return;
    }
    this.unresolved.delete(seed);
    const isNew = this.hostOfSeed.get(seed) !== host;
    if (this.hostOfSeed.has(seed)) this.hostOfSeed.set(seed, host);
    // Contact only a new address, because `round` contacts the known ones.
    if (isNew && this.isMissing(host)) this.options.contact([host]);
  }

  private warnUnresolved(seed: string): void {
    if (this.unresolved.has(seed) || this.unresolved.size >= GOSSIP_BOUNDS.seedsMax) return;
    this.unresolved.add(seed);
    const message = `'${seed}' cannot be resolved; still trying`;
    this.options.logger.warn({ seed }, message);
  }
}

/** @throws INVALID_CONFIGURATION */
export function parseSeed(address: string): HostPort {
  const parsed = parseHostPort(address);
  if (parsed === undefined || parsed.port === 0) {
    const message = `cannot look for a node at '${address}': it must be host:port, like 10.0.0.7:7403`;
    throw new RingfoldError('INVALID_CONFIGURATION', message, { details: { address } });
  }
  return parsed;
}
