import { hostOf } from '../../../core/cluster/zones.js';
import { isLoopback, splitHostPort } from '../../../lib/network/host-port.js';
import { CLUSTER_GROUP, groupOf } from '../group-ids.js';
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
    return 'the new cluster waits for its replicas on the other hosts of --join. Check their nodes';
  }

  /** After a restart, the founder waits again only if its cluster is still on one host, and has no data. */
  async begin(seeds: readonly string[], store: { isEmpty(): Promise<boolean> }): Promise<void> {
    if (new Set(this.#cluster.record?.members.map(hostOf)).size > 1 || !(await store.isEmpty())) return;
    const hosts = seeds.map((seed) => splitHostPort(seed)?.host ?? seed);
    this.#hostsToSpan = new Set(hosts.filter((host) => !isLoopback(host))).size;
  }

  poll(placement: CurrentPlacement): void {
    if (this.reason() === undefined) return;
    const { record, table } = this.#cluster;
    const hosts = new Set(record!.members.flatMap((member) => hostOf(member) ?? []));
    this.lacksHosts = hosts.size < Math.min(this.#hostsToSpan, record!.replicationFactor);
    if (this.lacksHosts) return;
    const hasVoters = (group: number) => {
      const voters = table.get(group)?.configuration.replicas.filter(({ role }) => role === 'voter');
      return placement.wantedOf(group)!.voters.every((id) => voters?.some(({ nodeId }) => nodeId === id));
    };
    if ([CLUSTER_GROUP, ...placement.current.keys().map(groupOf)].every(hasVoters)) this.#hostsToSpan = 0;
  }
}
