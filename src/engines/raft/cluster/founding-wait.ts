import { hostOf } from '../../../core/cluster/zones.js';
import { FOUNDING_WAIT } from '../../../core/sickness.js';
import { isLoopback, splitHostPort } from '../../../lib/network/host-port.js';
import { CLUSTER_GROUP, groupOf } from '../group-ids.js';
import type { RaftParts } from '../raft-dependencies.js';
import type { CurrentPlacement } from './current-placement.js';
import type { KnownCluster } from './known-cluster.js';

/**
 * A cluster begins on one node. If `--bootstrap` names several hosts, that node takes no calls and keeps every
 * leadership until the groups have their voters there. Otherwise the first writes could be lost with one machine.
 */
export class FoundingWait {
  /** Meanwhile no partition is copied, so that no other node of this host can be elected and take writes. */
  lacksHosts = false;
  readonly #cluster: KnownCluster;
  #hostsToSpan = 0;

  constructor(cluster: KnownCluster) {
    this.#cluster = cluster;
  }

  reason(): string | undefined {
    if (this.#hostsToSpan < 2 || this.#cluster.member(this.#cluster.nodeId)?.joinedAtIndex !== 0) return;
    return FOUNDING_WAIT;
  }

  /** After a restart, the founder waits again only if its cluster still lacks a host, and has no data. */
  async begin(
    seeds: readonly string[],
    resolve: RaftParts['resolve'],
    store: { isEmpty(): Promise<boolean> },
  ) {
    const { record, nodeId } = this.#cluster;
    if ((this.#cluster.member(nodeId)?.joinedAtIndex ?? 0) !== 0 || !(await store.isEmpty())) return;
    // Two names may stand for one host.
    const addresses = await Promise.all(seeds.map(async (seed) => (await resolve(seed)) ?? seed));
    const hosts = addresses.map((address) => splitHostPort(address)?.host ?? address);
    this.#hostsToSpan = new Set(hosts.filter((host) => !isLoopback(host))).size;
    if (record !== undefined && !this.#isShortOfHosts()) this.#hostsToSpan = 0;
  }

  #isShortOfHosts(): boolean {
    const { members, replicationFactor } = this.#cluster.record!;
    const hosts = new Set(members.flatMap((member) => hostOf(member) ?? []));
    return hosts.size < Math.min(this.#hostsToSpan, replicationFactor);
  }

  poll(placement: CurrentPlacement): void {
    if (this.reason() === undefined) return;
    const { table } = this.#cluster;
    this.lacksHosts = this.#isShortOfHosts();
    if (this.lacksHosts) return;
    const hasVoters = (group: number) => {
      const voters = table.get(group)?.configuration.replicas.filter(({ role }) => role === 'voter');
      return placement.wantedOf(group)!.voters.every((id) => voters?.some(({ nodeId }) => nodeId === id));
    };
    if ([CLUSTER_GROUP, ...placement.current.keys().map(groupOf)].every(hasVoters)) this.#hostsToSpan = 0;
  }
}
