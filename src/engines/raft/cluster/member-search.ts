import type { Member } from '../../../core/cluster/cluster-record.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import type { KnownCluster } from './known-cluster.js';
import type { Introductions } from './node-introductions.js';

export interface MemberSearchOptions {
  clock: Clock;
  logger: Logger;
  membership: Membership;
  cluster: KnownCluster;
  introductions: Pick<Introductions, 'profile' | 'ask'>;
}

/** Addresses asked per poll. */
const ASKED_AT_ONCE_MAX = 8;
/** A node that finds no other member for this long logs a warning. */
const ALONE_MS_MAX = 10_000;

/**
 * Finds members that gossip has lost. The cluster record has their peer addresses, so a node that has moved asks there
 * for a gossip address, and the others learn its new address from its gossip. Any member may answer, because machines
 * that get new addresses often get each other's.
 */
export class MemberSearch {
  private readonly options: MemberSearchOptions;
  private isAsking = false;
  private askedCount = 0;
  /** Since when gossip has shown no other member. Infinity once the warning is logged. */
  private aloneSinceMs: number | undefined;

  constructor(options: MemberSearchOptions) {
    this.options = options;
  }

  /** Asks at the recorded addresses of the members that gossip has lost. Called periodically. */
  poll(): void {
    const { membership, cluster } = this.options;
    const heard = new Set(
      membership.members().flatMap(({ nodeId, health }) => (health === 'alive' ? nodeId : [])),
    );
    // Undefined if the node has joined but has not received the record yet.
    const all = cluster.record && cluster.others();
    const missing = (all ?? []).filter(({ nodeId }) => !heard.has(nodeId));
    this.warnWhenAlone(heard.size === 0 && all?.length !== 0, missing);
    if (this.isAsking || missing.length === 0) return;
    const candidates = this.addressesOf(missing);
    const first = this.askedCount % candidates.length;
    this.askedCount += ASKED_AT_ONCE_MAX;
    const asked = [...candidates.slice(first), ...candidates.slice(0, first)].slice(0, ASKED_AT_ONCE_MAX);
    this.isAsking = true;
    // A later poll asks again if there is no answer.
    void Promise.allSettled(asked.map((address) => this.ask(address))).then(() => {
      this.isAsking = false;
    });
  }

  /** Returns the addresses where members may be. They include this node's old address, but not its current one. */
  private addressesOf(missing: readonly Member[]): string[] {
    const { cluster, introductions } = this.options;
    const recorded = cluster.member(cluster.nodeId)?.addresses.peer ?? '';
    const current = introductions.profile.addresses.peer;
    const candidates = new Set([...missing.map(({ addresses }) => addresses.peer), recorded]);
    return [...candidates].filter((address) => address !== '' && address !== current);
  }

  private async ask(address: string): Promise<void> {
    const { introductions, membership, cluster } = this.options;
    const answer = await introductions.ask({ address });
    if (answer.clusterId === cluster.clusterId && answer.gossipAddress !== '')
      membership.seek([answer.gossipAddress]);
  }

  private warnWhenAlone(isAlone: boolean, missing: readonly Member[]): void {
    const { clock, logger, cluster } = this.options;
    const nowMs = clock.monotonicMs();
    if (isAlone && cluster.clusterId !== '') this.aloneSinceMs ??= nowMs;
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
