import type { LeaderUpdate } from '../../../core/raft/frame.js';
import type { Configuration, Message, ReplicaId } from '../../../core/raft/types.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { OutgoingFrames } from '../commit/outgoing-frames.js';
import type { Command } from './command.js';
import type { Replica } from './replica.js';
import type { Replicas, StoredReplica } from './replicas.js';

/**
 * Finds local replicas that are no longer in their groups. A replica that was removed while it was unreachable does not know
 * it. A voter finds out when it campaigns, but a learner or an unopened replica never campaigns. Such a replica sends a
 * pre-vote as a question, and a replica that knows of the removal reports it.
 */
export class RemovedReplicaDetector {
  private readonly cluster: KnownCluster;
  private readonly replicas: Replicas;
  private readonly frames: OutgoingFrames;

  constructor(cluster: KnownCluster, replicas: Replicas, frames: OutgoingFrames) {
    this.cluster = cluster;
    this.replicas = replicas;
    this.frames = frames;
  }

  /**
   * Asks the leader whether the local replica was removed, if the leader's configuration omits it. That configuration
   * alone is no proof, because it may be uncommitted.
   */
  askLeader({ group, leaderNodeId, configuration }: LeaderUpdate): void {
    const replica = this.replicas.stored(group);
    const leader = configuration.replicas.find(({ nodeId }) => nodeId === leaderNodeId);
    if (replica === undefined || leader === undefined || this.isNamed(replica, configuration)) return;
    if (replica.replicaId < configuration.nextReplicaId) this.ask(replica, leader);
  }

  /**
   * Called periodically, because any message can be lost. Repeats unanswered questions. A replica that has no leader and may
   * not campaign asks all replicas that it knows.
   */
  askAgain(): void {
    for (const group of this.replicas.places.groups()) {
      const update = this.cluster.table.get(group);
      if (update !== undefined) this.askLeader(update);
      const replica = this.replicas.stored(group)!;
      const raft = replica.log?.raft;
      if (raft === undefined || raft.role !== 'follower' || raft.leader !== 0) continue;
      const { replicas } = raft.configuration;
      const mayCampaign = replicas.some(({ id, role }) => id === raft.replicaId && role === 'voter');
      if (!mayCampaign) for (const other of replicas) this.ask(replica, other);
    }
  }

  /** Removes the local replica if the leader's own update proves that its addition was undone. */
  async leaveIfNeverAdded(update: LeaderUpdate): Promise<void> {
    const replica = this.replicas.get(update.group);
    if (replica !== undefined && this.wasNeverAdded(replica, update))
      await this.replicas.removeUndone(replica, update.term);
  }

  /**
   * Whether the replica's addition was undone. Ids only grow along a log, and a leader has every entry committed before
   * its term (§3.6). If the leader has not assigned the replica's id yet, the change that added the replica was never
   * committed. If the replica has not reached the leader's term either, none of its votes or acknowledgements has
   * counted.
   */
  private wasNeverAdded(replica: Replica, { term, leaderNodeId, configuration }: LeaderUpdate): boolean {
    const { replicaId, log } = replica;
    if (log === undefined || leaderNodeId === '') return false;
    if (this.isNamed(replica, configuration) || replicaId < configuration.nextReplicaId) return false;
    // A replica in term 0 has nothing to discard, and may be waiting for its leader's first message.
    return log.raft.term > 0 && log.raft.term < term;
  }

  private isNamed({ replicaId }: StoredReplica, { replicas }: Configuration): boolean {
    return replicas.some(({ id, nodeId }) => id === replicaId && nodeId === this.cluster.nodeId);
  }

  private ask(
    { group, replicaId: from, log }: StoredReplica,
    other: { id: ReplicaId; nodeId: string },
  ): void {
    if (other.nodeId === this.cluster.nodeId) return;
    const term = (log?.raft.term ?? 0) + 1;
    const body = { kind: 'vote_request', isPreVote: true, isTransfer: false } as const;
    const message = { ...body, from, to: other.id, term, last: { index: 0, term: 0 } };
    this.frames.message(other.nodeId, { group, message, isToLearner: false });
  }
}

/**
 * Whether the sender was removed without knowing it. This includes a replica whose addition never committed, and whose
 * id the next leader gave to another node.
 */
export function isFromRemoved(
  { log }: Replica,
  fromNodeId: string,
  { from, kind }: Message<Command<unknown>>,
): boolean {
  if (kind !== 'vote_request' || log === undefined || log.raft.isConfigurationPending) return false;
  const { replicas, nextReplicaId } = log.raft.configuration;
  const isMember = replicas.some(({ id, nodeId }) => id === from && nodeId === fromNodeId);
  return from < nextReplicaId && replicas.length > 0 && !isMember;
}

/** Whether the sender's id was never assigned by this leader. A leader update answers it (see `wasNeverAdded`). */
export function isFromUndone({ log }: Replica, message: Message<Command<unknown>>): boolean {
  if (message.kind !== 'vote_request' || !message.isPreVote || log?.raft.role !== 'leader') return false;
  return message.from >= log.raft.configuration.nextReplicaId;
}
