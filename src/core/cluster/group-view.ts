import type { MemberHealth } from '../cluster-admin.js';
import type { Configuration, Replica, ReplicaId, ReplicaProgress } from '../raft/types.js';
import type { WantedReplicas } from './placement.js';
import { crowding, type Site } from './zones.js';

/** What a group's leader knows when it asks for its next step. */
export interface GroupView {
  /** The latest configuration in the log. A node has at most one replica. */
  readonly configuration: Configuration;
  readonly leader: ReplicaId;
  /** The progress of the other replicas. A missing replica has not responded yet. */
  readonly progress: readonly ReplicaProgress[];
  readonly commitIndex: number;
  readonly wanted: WantedReplicas;
  /** Where the members run. Default: unknown. */
  readonly sites?: ReadonlyMap<string, Site>;
  /** The failure detector's view, by node id. A missing node counts as unknown. */
  readonly health: ReadonlyMap<string, MemberHealth>;
  /** Nodes that can vote, but are too slow to take over. Default: none. */
  readonly unelectableNodeIds?: readonly string[];
  /** Replicas that their nodes have reported as damaged. They neither vote nor serve. */
  readonly quarantined: ReadonlySet<ReplicaId>;
  /** A configuration change or a leadership transfer is in progress. */
  readonly isChangePending: boolean;
  /** An entry of the leader's own term has committed. */
  readonly hasCommittedInTerm: boolean;
  /** The node's limit on concurrent moves allows one more. */
  readonly movesAllowed: boolean;
  /** On the monotonic clock. */
  readonly nowMs: number;
  /** Since when `preferredLeader` has returned the same replica at every poll. Undefined if it returns none. */
  readonly preferredSinceMs: number | undefined;
}

/**
 * Entries that a replica may lag behind the commit index and still count as caught up. Under load, some are in flight.
 */
export const CAUGHT_UP_LAG_ENTRIES_MAX = 256;

/** Answers the planner's questions about a view. Its lists do not depend on the order of the view's lists. */
export class Group {
  readonly leader: ReplicaId;
  readonly wanted: WantedReplicas;
  readonly voters: readonly Replica[];
  readonly learners: readonly Replica[];
  /** Voters that the placement does not want: the unreachable, the unfit, and the fit ones, each by crowding. */
  readonly leaving: readonly Replica[];
  private readonly view: GroupView;
  private readonly progress: ReadonlyMap<ReplicaId, ReplicaProgress>;

  constructor(view: GroupView) {
    this.view = view;
    this.leader = view.leader;
    this.wanted = view.wanted;
    this.progress = new Map(view.progress.map((each) => [each.replica.id, each]));
    const replicas = [...view.configuration.replicas].sort((one, other) => one.id - other.id);
    this.voters = replicas.filter(({ role }) => role === 'voter');
    this.learners = replicas.filter(({ role }) => role === 'learner');
    const isLeader = ({ id }: Replica) => id === this.leader;
    const rank = (one: Replica) => (isLeader(one) ? 2 : Number(this.isLive(one)) + Number(this.isFit(one)));
    const siteOf = ({ nodeId }: Replica) => view.sites?.get(nodeId);
    const sites = this.voters.flatMap((voter) => siteOf(voter) ?? []);
    // A voter beside its replacement leaves first, or their host would have two votes until the next copy is done.
    const crowded = (one: Replica) =>
      !siteOf(one) || (isLeader(one) && !this.bestSuccessor) ? 0 : crowding(siteOf(one)!, sites);
    this.leaving = this.voters
      .filter(({ nodeId }) => !view.wanted.voters.includes(nodeId))
      .sort(
        (one, other) =>
          rank(one) - rank(other) ||
          crowded(other) - crowded(one) ||
          Number(isLeader(one)) - Number(isLeader(other)) ||
          one.id - other.id,
      );
  }

  /** Whether the replica can vote. This depends on its contact with the leader, not on the failure detector. */
  isLive({ id }: Replica): boolean {
    if (this.view.quarantined.has(id)) return false;
    return id === this.leader || this.progress.get(id)?.isActive === true;
  }

  isQuarantined({ id }: Replica): boolean {
    return this.view.quarantined.has(id);
  }

  /** Whether the replica could start voting or leading now without causing a delay. */
  isFit(replica: Replica): boolean {
    if (replica.id === this.leader) return this.isLive(replica);
    const progress = this.progress.get(replica.id);
    return (
      this.isLive(replica) &&
      progress?.state === 'replicating' &&
      progress.matchIndex + CAUGHT_UP_LAG_ENTRIES_MAX >= this.view.commitIndex &&
      this.isNodeWell(replica.nodeId)
    );
  }

  isNodeWell(nodeId: string): boolean {
    const health = this.view.health.get(nodeId) ?? 'unknown';
    return health === 'alive' || health === 'unknown';
  }

  replicaOn(nodeId: string): Replica | undefined {
    return this.view.configuration.replicas.find((replica) => replica.nodeId === nodeId);
  }

  /** Learners that should vote and could, in order of preference. */
  get readyLearners(): Replica[] {
    return this.wantedReplicas.filter((replica) => replica.role === 'learner' && this.isFit(replica));
  }

  /** The most preferred voter, besides the leader, that could lead. */
  get bestSuccessor(): Replica | undefined {
    return this.wantedReplicas.find((replica) => this.canSucceed(replica));
  }

  /** The replica that the placement wants as leader, if it does not lead yet but could. */
  get preferredSuccessor(): Replica | undefined {
    const preferred = this.replicaOn(this.wanted.voters[0] ?? '');
    return preferred !== undefined && this.canSucceed(preferred) ? preferred : undefined;
  }

  liveCount(voters: readonly Replica[]): number {
    return voters.filter((voter) => this.isLive(voter)).length;
  }

  private canSucceed(replica: Replica): boolean {
    if (this.view.unelectableNodeIds?.includes(replica.nodeId)) return false;
    return replica.role === 'voter' && replica.id !== this.leader && this.isFit(replica);
  }

  /** The existing replicas on the nodes that should vote. */
  private get wantedReplicas(): Replica[] {
    return this.wanted.voters.flatMap((nodeId) => this.replicaOn(nodeId) ?? []);
  }
}

export function quorumOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}
