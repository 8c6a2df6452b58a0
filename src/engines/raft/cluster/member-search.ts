import type { IdentityAnswer } from '../../../codec/peer-request.js';
import type { Member } from '../../../core/cluster/record.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';

export interface MemberSearchOptions {
  clock: Clock;
  logger: Logger;
  membership: Membership;
  clusterId: () => string;
  /** The others, as the record knows them; undefined: the node has joined, and not been told of them yet. */
  members: () => readonly Member[] | undefined;
  /** Where the record has this node, and where it is. */
  ownPlaces: () => { recorded: string | undefined; current: string };
  /** @param address of whoever is there for other nodes */
  identityOf: (address: string) => Promise<IdentityAnswer>;
}

/** Addresses that are asked in one look. */
const ASKED_AT_ONCE_MAX = 8;
/** A node that finds nobody for so long tells its operator. */
const ALONE_MS_MAX = 10_000;

/**
 * Finds members that gossip does not hear. The cluster record has their node-to-node addresses, so a node that has moved
 * asks there where to gossip, and the others learn its new address by that. Any member may answer: when machines get
 * their addresses anew, they often get each other's.
 */
export class MemberSearch {
  private readonly options: MemberSearchOptions;
  private isAsking = false;
  private turn = 0;
  /** Infinity once the operator was told. */
  private aloneSinceMs: number | undefined;

  constructor(options: MemberSearchOptions) {
    this.options = options;
  }

  /** Called now and then. */
  poll(): void {
    const { membership, members } = this.options;
    const heard = new Set(
      membership.members().flatMap(({ nodeId, health }) => (health === 'alive' ? nodeId : [])),
    );
    const all = members();
    const missing = (all ?? []).filter(({ nodeId }) => !heard.has(nodeId));
    this.warnWhenAlone(heard.size === 0 && all?.length !== 0, missing);
    if (this.isAsking || missing.length === 0) return;
    const places = this.placesOf(missing);
    const first = this.turn % places.length;
    this.turn += ASKED_AT_ONCE_MAX;
    const asked = [...places.slice(first), ...places.slice(0, first)].slice(0, ASKED_AT_ONCE_MAX);
    this.isAsking = true;
    // One that does not answer is asked again later.
    void Promise.allSettled(asked.map((address) => this.ask(address))).then(() => {
      this.isAsking = false;
    });
  }

  /** Where members may be: also where this node was before, and not where it is now. */
  private placesOf(missing: readonly Member[]): string[] {
    const { recorded = '', current } = this.options.ownPlaces();
    const places = new Set([...missing.map(({ addresses }) => addresses.peer), recorded]);
    return [...places].filter((address) => address !== '' && address !== current);
  }

  private async ask(address: string): Promise<void> {
    const { identityOf, membership, clusterId } = this.options;
    const answer = await identityOf(address);
    if (answer.clusterId === clusterId() && answer.gossipAddress !== '')
      membership.seek([answer.gossipAddress]);
  }

  private warnWhenAlone(isAlone: boolean, missing: readonly Member[]): void {
    const { clock, logger, clusterId } = this.options;
    const nowMs = clock.monotonicMs();
    if (isAlone && clusterId() !== '') this.aloneSinceMs ??= nowMs;
    else this.aloneSinceMs = undefined;
    if (this.aloneSinceMs === undefined || nowMs - this.aloneSinceMs < ALONE_MS_MAX) return;
    this.aloneSinceMs = Number.POSITIVE_INFINITY;
    const peers = missing.slice(0, ASKED_AT_ONCE_MAX).map(({ addresses }) => addresses.peer);
    logger.warn(
      { peers },
      `no other member of the cluster was found${peers.length > 0 ? ` at ${peers.join(', ')}` : ''}. If their ` +
        'addresses have changed, restart this node with --join and the gossip address of one of them',
    );
  }
}
