import type { Member } from '../../../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import { RingfoldError } from '../../../core/errors.js';
import type { Clock } from '../../../ports/clock.js';
import type { Ownership } from '../../../ports/engine.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import type { ClusterProposals } from './cluster-proposals.js';
import type { KnownCluster } from './known-cluster.js';

export interface MemberHealthMonitorOptions {
  clock: Clock;
  logger: Logger;
  cluster: KnownCluster;
  ownership: Pick<Ownership, 'map'>;
  groups: Pick<GroupRuntime, 'leads' | 'lastHeardMs'>;
  membership: Pick<Membership, 'members'>;
  proposals: Pick<ClusterProposals, 'propose'>;
  replaceAfterMs: number;
}

/**
 * Proposes status changes while this node leads the cluster group. A member that is silent for too long becomes dead,
 * one that returns becomes active, and a draining one without replicas is removed. Gossip only hints: the record
 * decides.
 */
export class MemberHealthMonitor {
  private readonly options: MemberHealthMonitorOptions;
  private leadingSinceMs: number | undefined;
  private readonly proposed = new Set<string>();
  private readonly emptySinceMs = new Map<string, number>();

  constructor(options: MemberHealthMonitorOptions) {
    this.options = options;
  }

  /** Proposes the status changes that are due, if this node leads the cluster group. Called periodically. */
  poll(): void {
    const { groups, clock, cluster } = this.options;
    if (!groups.leads(CLUSTER_GROUP)) {
      this.leadingSinceMs = undefined;
      // Forget since when draining nodes have been empty. Those times would be stale when this node leads again.
      this.emptySinceMs.clear();
      return;
    }
    this.leadingSinceMs ??= clock.monotonicMs();
    for (const member of cluster.record?.members ?? []) {
      const command = this.commandFor(member);
      if (command !== undefined) this.propose(command);
    }
  }

  private commandFor(member: Member): MemberCommand | undefined {
    const { nodeId, status } = member;
    if (nodeId === this.options.cluster.nodeId) return undefined;
    switch (status) {
      case 'active':
        return this.isSilent(member) ? { kind: 'mark_dead', nodeId } : undefined;
      case 'dead':
        // Do not propose `mark_alive` while the member's software is too old for the cluster: it would be refused.
        if (member.featureLevelMax < (this.options.cluster.record?.featureLevel ?? 0)) return undefined;
        return this.wasHeardLately(nodeId) ? { kind: 'mark_alive', nodeId } : undefined;
      case 'draining':
        return this.hasLeft(nodeId) ? { kind: 'remove', nodeId } : undefined;
      case 'removed':
        return undefined;
    }
  }

  /**
   * Whether the node has been silent for `replaceAfterMs`. The time restarts when this node becomes the leader, because
   * it does not know what the previous leader heard.
   */
  private isSilent({ nodeId, featureLevelMax }: Member): boolean {
    const { clock, cluster, replaceAfterMs } = this.options;
    // An older node still gossips, but it holds up the raise of the store, and stores nothing any more.
    const heardMs = featureLevelMax < cluster.featureLevel ? undefined : this.lastHeardMs(nodeId);
    const since = Math.max(heardMs ?? 0, this.leadingSinceMs!);
    return clock.monotonicMs() - since >= replaceAfterMs;
  }

  /** When gossip or a frame last showed that the node runs, on the monotonic clock. */
  private lastHeardMs(nodeId: string): number | undefined {
    const { membership, clock, groups } = this.options;
    const isAlive = membership.members().some((one) => one.nodeId === nodeId && one.health === 'alive');
    return isAlive ? clock.monotonicMs() : groups.lastHeardMs(nodeId);
  }

  private wasHeardLately(nodeId: string): boolean {
    const heardMs = this.lastHeardMs(nodeId);
    return heardMs !== undefined && this.options.clock.monotonicMs() - heardMs < HEARD_LATELY_MS;
  }

  /**
   * Whether a draining node has been empty for `EMPTY_FOR_MS`. Until then, a replica's removal could still be undone.
   */
  private hasLeft(nodeId: string): boolean {
    if (!this.holdsNothing(nodeId)) {
      this.emptySinceMs.delete(nodeId);
      return false;
    }
    const nowMs = this.options.clock.monotonicMs();
    const sinceMs = this.emptySinceMs.get(nodeId) ?? nowMs;
    this.emptySinceMs.set(nodeId, sinceMs);
    return nowMs - sinceMs >= EMPTY_FOR_MS;
  }

  /** Whether the node has no replicas left. It may remain a learner of the cluster group, to learn of its removal. */
  private holdsNothing(nodeId: string): boolean {
    const { cluster, ownership } = this.options;
    for (let group = 0; group <= ownership.map.ranges.length; group++) {
      const update = cluster.table.get(group);
      if (update === undefined) return false;
      const replica = update.configuration.replicas.find((one) => one.nodeId === nodeId);
      if (replica !== undefined && (group !== CLUSTER_GROUP || replica.role === 'voter')) return false;
    }
    return true;
  }

  private propose(command: MemberCommand): void {
    const { nodeId, kind } = command;
    if (this.proposed.has(nodeId)) return;
    this.proposed.add(nodeId);
    this.options.proposals
      .propose(command)
      .then(() => this.options.logger.warn({ node: nodeId }, MEANING[kind] ?? kind))
      .catch((thrown: unknown) => {
        this.options.logger.warn({ node: nodeId }, `${kind} failed: ${RingfoldError.from(thrown).message}`);
      })
      .finally(() => this.proposed.delete(nodeId));
  }
}

const HEARD_LATELY_MS = 3000;
/** How long a draining node must be empty before it is removed. A configuration change commits or is undone sooner. */
const EMPTY_FOR_MS = 3000;

type MemberCommand = Extract<ClusterCommand, { readonly nodeId: string }>;

const MEANING: Partial<Record<ClusterCommand['kind'], string>> = {
  mark_dead: 'a node did not answer for too long: its replicas are replaced',
  mark_alive: 'a dead node is back',
  remove: 'a node was removed from the cluster',
};
