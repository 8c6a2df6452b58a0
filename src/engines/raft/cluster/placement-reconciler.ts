import { type GroupView, quorumOf } from '../../../core/cluster/group-view.js';
import {
  nextStep,
  preferredLeader,
  type Step,
  successorOf,
} from '../../../core/cluster/plan-replica-moves.js';
import type { MemberHealth } from '../../../core/cluster-admin.js';
import type { ReplicaId } from '../../../core/raft/types.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { HealthJudge } from '../health/health-judge.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import type { Replica } from '../replica/replica.js';
import type { CurrentPlacement } from './current-placement.js';

export interface ReconcilerOptions {
  clock: Clock;
  logger: Logger;
  groups: Pick<GroupRuntime, 'replicas' | 'isQuarantined'>;
  placement: Pick<CurrentPlacement, 'wantedOf' | 'sites'>;
  founding: { readonly lacksHosts: boolean; reason(): string | undefined };
  membership: Pick<Membership, 'members'>;
  judge: Pick<
    HealthJudge,
    'isSick' | 'isDiskSick' | 'canTakeOver' | 'deservesLeaders' | 'unusableNodeIds' | 'unelectableNodeIds'
  >;
  /** Groups led by this node that can have a replica catching up at the same time. */
  concurrentMovesMax: number;
}

/** The reconciler polls this often even without a change, because time alone can make a step due. */
const POLL_INTERVAL_MS = 1000;

/**
 * Moves each group that this node leads towards the placement, one safe step per poll. It polls when something has
 * changed, and on every tick while replicas are catching up. While this node is sick, it gives its groups to others.
 */
export class Reconciler {
  private readonly options: ReconcilerOptions;
  /** The replica that should lead each group, and since when. The wait begins anew in each term. */
  private readonly preferred = new Map<number, { replica: ReplicaId; term: number; sinceMs: number }>();
  /** The term in which this sick node has begun a transfer, by group. */
  private readonly transferredInTerm = new Map<number, number>();
  /** Groups led here with a replica that is catching up. */
  movesInProgress = 0;
  private isDue = true;
  private polledAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ReconcilerOptions) {
    this.options = options;
    options.groups.replicas.follow(() => this.markChanged());
  }

  /** Reports a change of a group, of the placement, or of a member's health. */
  markChanged(): void {
    this.isDue = true;
  }

  tick(): void {
    if (this.options.judge.isSick) this.stepAside();
    else if (this.transferredInTerm.size > 0) this.transferredInTerm.clear();
    const sincePollMs = this.options.clock.monotonicMs() - this.polledAtMs;
    if (this.isDue || this.movesInProgress > 0 || sincePollMs >= POLL_INTERVAL_MS) this.poll();
  }

  private poll(): void {
    const { groups, concurrentMovesMax, clock, founding } = this.options;
    this.isDue = false;
    this.polledAtMs = clock.monotonicMs();
    const health = this.health();
    const led = [...groups.replicas.all()].filter(isLed);
    let moves = led.filter((replica) => isMoving(replica, health)).length;
    for (const replica of led) {
      // A node cannot open partitions without the record, so the cluster group never waits for other moves.
      const isAllowed =
        replica.group === CLUSTER_GROUP || (moves < concurrentMovesMax && !founding.lacksHosts);
      const step = this.stepFor(replica, health, isAllowed);
      if (step === undefined) continue;
      if (step.kind === 'add_learner') moves++;
      this.take(replica, step);
    }
    this.movesInProgress = moves;
  }

  /**
   * Starts a transfer for each group that another node could lead now. Call it until it returns 0.
   * @returns the number of groups that are still being handed over or have no leader
   */
  handOver(): number {
    const health = this.health();
    let count = 0;
    for (const replica of this.options.groups.replicas.all()) {
      if (replica.log?.stopped === undefined && replica.log?.raft.leader === 0) count++;
      const view = isLed(replica) ? this.viewOf(replica, health) : undefined;
      const successor = view && successorOf(view);
      if (successor === undefined) continue;
      count++;
      if (!replica.log!.raft.isTransferring) replica.log!.transferLeadership(successor);
    }
    return count;
  }

  /** Transfers each group that well voters can run without this node's help. If a transfer fails, it resigns. */
  private stepAside(): void {
    for (const replica of this.options.groups.replicas.all()) {
      const { group, log } = replica;
      if (!isLed(replica) || log!.raft.isTransferring) continue;
      const successor = this.wellSuccessorOf(replica);
      if (successor === undefined) continue;
      const { term } = log!.raft;
      if (this.transferredInTerm.get(group) === term) log!.stepDown();
      else log!.transferLeadership(successor);
      this.transferredInTerm.set(group, term);
    }
  }

  private wellSuccessorOf(led: Replica): ReplicaId | undefined {
    const { judge } = this.options;
    const voters = led.log!.raft.progress().filter(({ replica }) => replica.role === 'voter');
    const able = voters.filter(({ replica, isActive }) => isActive && judge.canTakeOver(replica.nodeId));
    // A vote must reach the disk within an election timeout, so a successor cannot count on a sick disk's vote.
    if (able.length + (judge.isDiskSick ? 0 : 1) < quorumOf(voters.length + 1)) return undefined;
    const view = this.viewOf(led, this.health());
    return (view && successorOf({ ...view, progress: able })) ?? able[0]?.replica.id;
  }

  /** Returns gossip's view, in which unusable nodes count as failed: they get no leaders and no new replicas. */
  private health(): GroupView['health'] {
    const { membership, judge } = this.options;
    const health = new Map<string, MemberHealth>(membership.members().map((one) => [one.nodeId, one.health]));
    for (const nodeId of judge.unusableNodeIds) health.set(nodeId, 'failed');
    return health;
  }

  private stepFor(replica: Replica, health: GroupView['health'], movesAllowed: boolean): Step | undefined {
    const view = this.viewOf(replica, health);
    if (view === undefined) return undefined;
    const preferredSinceMs = this.preferredSince(replica, view);
    return nextStep({ ...view, movesAllowed, preferredSinceMs });
  }

  private viewOf({ group, log }: Replica, health: GroupView['health']): GroupView | undefined {
    const { clock, placement, groups, judge, founding } = this.options;
    const { raft } = log!;
    const wanted = placement.wantedOf(group);
    if (wanted === undefined) return undefined;
    const { configuration } = raft;
    const quarantined = configuration.replicas
      .filter(({ id }) => groups.isQuarantined(group, id))
      .map(({ id }) => id);
    return {
      configuration,
      leader: raft.replicaId,
      progress: raft.progress(),
      commitIndex: raft.commit,
      sites: placement.sites,
      wanted,
      health,
      unelectableNodeIds: founding.reason() ? wanted.voters : judge.unelectableNodeIds,
      quarantined: new Set(quarantined),
      isChangePending: raft.isConfigurationPending || raft.isTransferring,
      hasCommittedInTerm: raft.hasCommittedInTerm,
      movesAllowed: false,
      nowMs: clock.monotonicMs(),
      preferredSinceMs: undefined,
    };
  }

  private preferredSince({ group, log }: Replica, view: GroupView): number | undefined {
    const { term } = log!.raft;
    const replica = preferredLeader(view);
    const known = this.preferred.get(group);
    if (replica === undefined || !this.options.judge.deservesLeaders(view.wanted.voters[0]!)) {
      this.preferred.delete(group);
      return undefined;
    }
    if (known?.replica === replica && known.term === term) return known.sinceMs;
    this.preferred.set(group, { replica, term, sinceMs: view.nowMs });
    return view.nowMs;
  }

  private take({ group, log }: Replica, step: Step): void {
    const { logger } = this.options;
    if (step.kind === 'transfer_leadership') {
      logger.debug({ group, to: step.to }, 'leadership is handed over');
      log!.transferLeadership(step.to);
      return;
    }
    const result = log!.proposeChange(step);
    if (typeof result === 'string') logger.debug({ group, reason: result }, `${step.kind} was not possible`);
    else logger.debug({ group, ...step }, 'a step toward the placement');
  }
}

function isLed({ log }: Replica): boolean {
  return log !== undefined && log.stopped === undefined && log.raft.role === 'leader';
}

/** Whether a learner is catching up. A learner on a failed node does not count, or it would block other moves. */
function isMoving({ log }: Replica, health: GroupView['health']): boolean {
  const { raft } = log!;
  return raft.progress().some(({ replica, state, matchIndex }) => {
    const isBehind = replica.role === 'learner' && (state !== 'replicating' || matchIndex === 0);
    return isBehind && !GONE.has(health.get(replica.nodeId) ?? 'unknown');
  });
}

const GONE: ReadonlySet<MemberHealth> = new Set(['failed', 'left']);
