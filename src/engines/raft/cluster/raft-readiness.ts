import { voterCountOf } from '../../../core/cluster/placement.js';
import { shortId } from '../../../core/short-id.js';
import type { Clock } from '../../../ports/clock.js';
import type { Ownership } from '../../../ports/engine.js';
import type { Membership } from '../../../ports/membership.js';
import type { GroupCommit } from '../commit/group-commit.js';
import { CLUSTER_GROUP, groupOf } from '../group-ids.js';
import type { HealthJudge } from '../health/health-judge.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import type { KnownCluster } from './known-cluster.js';

/**
 * A new node waits this long for partitions to get their voters, and is then ready without them. A new cluster needs a
 * few seconds, but one that grows may copy its data for hours.
 */
const VOTERS_WAIT_MS_MAX = 20_000;

export interface RaftReadinessOptions {
  clock: Clock;
  cluster: KnownCluster;
  ownership: Pick<Ownership, 'map' | 'owns' | 'ownerOf' | 'hasContact'>;
  groups: GroupRuntime;
  judge: Pick<HealthJudge, 'isSick' | 'isWell'>;
  groupCommit: Pick<GroupCommit, 'stoppedBy'>;
  membership: Pick<Membership, 'members' | 'isLongestRunning'>;
  /** The node started with an empty store. */
  isNew: boolean;
}

/** Decides whether a node gets callers, and whether an orchestrator may stop the next node. */
export class RaftReadiness {
  readonly #options: RaftReadinessOptions;
  #hasKnownAllLeaders = false;
  #awaitsVoters: boolean;
  #admittedAtMs: number | undefined;

  constructor(options: RaftReadinessOptions) {
    this.#options = options;
    this.#awaitsVoters = options.isNew;
  }

  /**
   * Records whether all partitions have ever had leaders. It runs periodically, so that readiness does not depend on
   * when it was last asked for.
   */
  poll(): void {
    this.#hasKnownAllLeaders ||= !this.#options.ownership.map.isEmpty && this.leaderlessPartitions === 0;
    const { cluster, clock } = this.#options;
    if (!this.#awaitsVoters || cluster.member(cluster.nodeId) === undefined) return;
    this.#admittedAtMs ??= clock.monotonicMs();
    this.#awaitsVoters =
      this.#partitionsLackingVoters() > 0 && clock.monotonicMs() - this.#admittedAtMs < VOTERS_WAIT_MS_MAX;
  }

  get leaderlessPartitions(): number {
    const { ownership } = this.#options;
    return ownership.map.inOrder.filter((partition) => !ownership.hasContact(partition)).length;
  }

  get unreadyReasons(): string[] {
    const reasons = this.#ownReasons();
    const leaderless = this.leaderlessPartitions;
    if (leaderless > 0) reasons.push(`partitions without a known leader: ${leaderless}`);
    return reasons;
  }

  /**
   * Whether the node should get callers although some partitions have no leader. Kubernetes uses one probe to route
   * callers, to pace a rolling restart and to allow evictions. Full readiness would leave a Service without endpoints
   * while most partitions work.
   *
   * - A node that cannot count towards a majority never passes, so that the disruption budget counts it as missing.
   * - The node must have known all leaders at some moment since its start. A rolling restart during an outage then
   *   stops at its first pod, and interrupts no further partitions.
   * - The node must hear a majority of the members. In a split network all pods run, and the budget would allow an
   *   eviction.
   * - While members are down, the longest running node is exempt from the last two rules. So one endpoint remains even
   *   if all nodes have restarted, and it is never a pod that an update has just restarted.
   *
   * If a split network leaves a single node with working partitions on one side, all pods pass. That needs a
   * replication factor of 1, with which no eviction is safe anyway.
   */
  get isPartlyReady(): boolean {
    const { cluster, ownership, membership } = this.#options;
    if (this.#ownReasons().length > 0 || this.leaderlessPartitions === ownership.map.inOrder.length)
      return false;
    if (this.#hasSteppedAside()) return false;
    const heard = membership.members().filter(({ health }) => health === 'alive' || health === 'suspect');
    const upIds = new Set([cluster.nodeId, ...heard.map(({ nodeId }) => nodeId)]);
    const members = cluster.record?.members.filter(({ status }) => status !== 'removed') ?? [];
    const upCount = members.filter(({ nodeId }) => upIds.has(nodeId)).length;
    const isLastResort = membership.isLongestRunning === true && upCount < members.length;
    if (this.#hasKnownAllLeaders) return 2 * upCount > members.length || isLastResort;
    // Until gossip reports another node, even a node that has just started looks like the longest running one.
    return isLastResort && upCount > 1;
  }

  /** Whether this node is sick, and has left its partitions to well nodes. If it had to keep some, it is better than none. */
  #hasSteppedAside(): boolean {
    const { judge, ownership } = this.#options;
    const partitions = ownership.map.inOrder;
    if (!judge.isSick || partitions.some((partition) => ownership.owns(partition))) return false;
    return partitions.some((partition) => judge.isWell(ownership.ownerOf(partition) ?? ''));
  }

  /** Why this node cannot count towards a majority. */
  #ownReasons(): string[] {
    const { groupCommit, groups } = this.#options;
    const reasons: string[] = [];
    if (groupCommit.stoppedBy !== undefined) reasons.push(groupCommit.stoppedBy.message);
    const behind = [...groups.replicas.all()].filter(
      ({ activeLog }) => activeLog?.raft.isVoter && activeLog.raft.needsSnapshot,
    );
    if (behind.length > 0) reasons.push(`replicas that are still catching up: ${behind.length}`);
    const lacking = this.#awaitsVoters ? this.#partitionsLackingVoters() : 0;
    if (lacking > 0) reasons.push(`partitions that are still getting their voters: ${lacking}`);
    for (const nodeId of this.#votingPredecessors())
      reasons.push(
        `node ${shortId(nodeId)} had this address before, and its replicas are not rebuilt yet. ` +
          `If its data is lost, run \`ringfold drain ${shortId(nodeId)}\``,
      );
    return reasons;
  }

  /** Counts the partitions with fewer voters than the members allow. This node counts even before it is admitted. */
  #partitionsLackingVoters(): number {
    const { cluster, ownership, groups } = this.#options;
    const memberCount = 1 + cluster.others().filter(({ status }) => status === 'active').length;
    const wanted = voterCountOf(Math.min(cluster.record?.replicationFactor ?? 1, memberCount));
    if (wanted === 1) return 0;
    return ownership.map.inOrder.filter((partition) => {
      const replicas = groups.table.get(groupOf(partition))?.configuration.replicas ?? [];
      return replicas.filter(({ role }) => role === 'voter').length < wanted;
    }).length;
  }

  /**
   * Returns the earlier nodes at this node's address that are still voters. A node that has lost its disk joins under a
   * new id, while its groups still list the old one.
   */
  #votingPredecessors(): string[] {
    const { cluster, ownership, groups, isNew } = this.#options;
    const members = cluster.record?.members ?? [];
    const own = members.find(({ nodeId }) => nodeId === cluster.nodeId);
    if (!isNew || own === undefined) return [];
    const isVoter = (nodeId: string) =>
      [CLUSTER_GROUP, ...ownership.map.inOrder.map(groupOf)].some((group) =>
        groups.table
          .get(group)
          ?.configuration.replicas.some((replica) => replica.nodeId === nodeId && replica.role === 'voter'),
      );
    return members
      .filter((member) => member !== own && member.addresses.peer === own.addresses.peer)
      .map(({ nodeId }) => nodeId)
      .filter(isVoter);
  }
}
