import { decodePeerFrame } from '../../../codec/peer-frame.js';
import { RingfoldError } from '../../../core/errors.js';
import type { GroupMessage, PeerFrame } from '../../../core/raft/frame.js';
import type { Message } from '../../../core/raft/types.js';
import type { Clock } from '../../../ports/clock.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { OutgoingFrames } from '../commit/outgoing-frames.js';
import { CLUSTER_GROUP, partitionOf } from '../group-ids.js';
import { Command, type CommandCodec } from './command.js';
import { isFromRemoved, isFromUndone } from './removed-replica-detector.js';
import type { Replica } from './replica.js';
import type { OldReplicas, Replicas } from './replicas.js';
import type { AnyLog } from './replicated-log.js';
import type { Snapshots } from './snapshots.js';

export interface ReplicaMessagesOptions {
  clock: Clock;
  cluster: KnownCluster;
  replicas: Replicas;
  oldReplicas: OldReplicas;
  snapshots: Pick<Snapshots, 'fetch'>;
  frames: OutgoingFrames;
  /** Whether the group was split off without this node creating its replica. */
  hasMissedSplit: (group: number) => boolean;
}

/** Time for which a report of a damaged replica is believed. */
const QUARANTINE_REPORT_MS = 10_000;
const LEADER_MESSAGE_KINDS: ReadonlySet<Message<unknown>['kind']> = new Set([
  'append_request',
  'heartbeat',
  'snapshot_offer',
]);

/** Delivers messages from other nodes to the local replicas, and answers for replicas that are missing or stopped. */
export class ReplicaMessages {
  private readonly options: ReplicaMessagesOptions;
  /** When each `group/replica` of another node was last reported as damaged. */
  private readonly quarantinedAtMs = new Map<string, number>();

  constructor(options: ReplicaMessagesOptions) {
    this.options = options;
  }

  decode(frame: Uint8Array): PeerFrame<Command<unknown>> {
    return decodePeerFrame(frame, (group, bytes) => Command.fromBytes(bytes, this.codecOf(group)));
  }

  receive(fromNodeId: string, { messages, troubles }: PeerFrame<Command<unknown>>): void {
    for (const message of messages) this.receiveMessage(fromNodeId, message);
    for (const { group, replica, isQuarantined } of troubles) {
      if (isQuarantined) this.recordQuarantined(group, fromNodeId, replica);
      else if (!this.leadsAlone(group)) this.options.replicas.removeInBackground(group, replica);
    }
  }

  isQuarantined(group: number, replicaId: number): boolean {
    const sinceMs = this.quarantinedAtMs.get(`${group}/${replicaId}`);
    return sinceMs !== undefined && this.options.clock.monotonicMs() - sinceMs < QUARANTINE_REPORT_MS;
  }

  /**
   * Whether the local replica leads as its group's only voter, with rows that have lost nothing. Another leader can then
   * only be an old copy from before the group moved here. Obeying it would discard the only rows with the later writes.
   */
  private leadsAlone(group: number): boolean {
    const { replicas, oldReplicas } = this.options;
    return replicas.get(group)?.activeLog?.isOnlyVoter === true && !oldReplicas.isKept(group);
  }

  private recordQuarantined(group: number, nodeId: string, replicaId: number): void {
    const { replicas, clock } = this.options;
    const members = replicas.get(group)?.log?.raft.configuration.replicas ?? [];
    if (members.some((one) => one.id === replicaId && one.nodeId === nodeId))
      this.quarantinedAtMs.set(`${group}/${replicaId}`, clock.monotonicMs());
  }

  private receiveMessage(fromNodeId: string, received: GroupMessage<Command<unknown>>): void {
    const { group, message } = received;
    const { replicas, frames } = this.options;
    if (LEADER_MESSAGE_KINDS.has(message.kind) && this.leadsAlone(group)) return;
    const replica = replicas.get(group);
    if (replica === undefined || replica.replicaId !== message.to)
      this.receiveForAnother(fromNodeId, received);
    else if (replica.activeLog === undefined) this.receiveForStopped(fromNodeId, replica);
    else if (isFromRemoved(replica, fromNodeId, message))
      frames.failure(fromNodeId, { group, replica: message.from, isQuarantined: false });
    else if (isFromUndone(replica, message)) frames.leaders(fromNodeId, [replica.leaderUpdate!]);
    else this.step(fromNodeId, replica, replica.activeLog, message);
  }

  private step(fromNodeId: string, replica: Replica, log: AnyLog, message: Message<Command<unknown>>): void {
    // A follower ignores vote responses, such as the answer to its question whether it was removed. It must not adopt
    // their term, because it would then seem to have heard from that term's leader.
    if (message.kind === 'vote_response' && log.raft.role === 'follower') return;
    this.options.replicas.logs.recordSender(replica.group, message.from, fromNodeId);
    try {
      log.step(message);
    } catch (thrown) {
      // The message broke an invariant, so one of the two replicas has lost state. Stop only this replica.
      log.stop(notSound(thrown));
      return;
    }
    if (message.kind === 'snapshot_offer' && log.raft.takeSnapshotOffer() !== undefined)
      this.options.snapshots.fetch(replica, fromNodeId);
  }

  private receiveForStopped(fromNodeId: string, { group, replicaId, state }: Replica): void {
    const { replicas, frames } = this.options;
    // Do not report the replica as damaged after a full disk or a recent failed read, because both can be temporary.
    if (replicas.isStoreStopped) return;
    if (state.quarantine === undefined && replicas.failedReads.mayPass(group)) return;
    frames.failure(fromNodeId, { group, replica: replicaId, isQuarantined: true });
  }

  /** Handles a message for a replica that is not open: it was removed, must be created, or cannot be read. */
  private receiveForAnother(
    fromNodeId: string,
    { group, message, isToLearner }: GroupMessage<Command<unknown>>,
  ): void {
    const { replicas, frames, cluster, hasMissedSplit, oldReplicas } = this.options;
    const { places, failedReads } = replicas;
    const { slot, replicaId, removedReplicaId } = places.of(group);
    if (replicas.isStoreStopped || message.to <= removedReplicaId || message.to < replicaId) return;
    if (message.to === replicaId) {
      if (slot !== 0 && (failedReads.isLasting(group) || oldReplicas.isOld(group, replicaId)))
        frames.failure(fromNodeId, { group, replica: replicaId, isQuarantined: true });
      return;
    }
    // Replicas are created only after the node has stored which cluster it belongs to.
    if (cluster.clusterId === '') return;
    // A split may have created a replica whose place cannot be read yet. A new one would orphan its rows.
    if (slot === 0 && failedReads.has(group)) {
      if (!isToLearner && failedReads.isLasting(group))
        frames.failure(fromNodeId, { group, replica: message.to, isQuarantined: true });
      return;
    }
    // The voter may have been among the lost writes. Unless a split can still create it here, it must be replaced.
    if (!isToLearner && oldReplicas.hasLostWrites) {
      if (this.isFounded(group) || hasMissedSplit(group))
        frames.failure(fromNodeId, { group, replica: message.to, isQuarantined: true });
      return;
    }
    // A voter that lost its disk must not vote as if it were new. A voter that a split never created here has promised
    // nothing, so it starts empty and keeps its vote. Without it, the group would survive one failure fewer.
    if (!isToLearner && !(hasMissedSplit(group) && places.wasNeverHere(group))) return;
    replicas.logs.recordSender(group, message.from, fromNodeId);
    void replicas.make(group, message.to);
  }

  /** Whether the group exists since the cluster's founding, and not since a split. */
  private isFounded(group: number): boolean {
    const foundedCount = this.options.cluster.record?.foundedPartitionCount ?? 0;
    return group === CLUSTER_GROUP || partitionOf(group) < foundedCount;
  }

  private codecOf(group: number): CommandCodec<unknown> {
    return this.options.replicas.get(group)?.state.codec ?? UNKNOWN_CODEC;
  }
}

/** For a group without a local replica. Its commands are never decoded. */
const UNKNOWN_CODEC: CommandCodec<unknown> = {
  encode: () => new Uint8Array(0),
  decode: () => {
    throw new RingfoldError('INTERNAL', 'a command of an unknown group was looked at');
  },
  sizeBytes: () => 0,
};

/** Returns the error of a replica that contradicts its group. It is retryable, so that callers try another replica. */
function notSound(thrown: unknown): RingfoldError {
  const { message } = RingfoldError.from(thrown);
  return new RingfoldError(
    'UNAVAILABLE',
    `this node's copy of the partition does not fit what others say of it, and serves no more; another node has it: ${message}`,
    { cause: thrown },
  );
}
