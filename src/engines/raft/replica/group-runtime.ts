import { RingfoldError } from '../../../core/errors.js';
import type { LeaderUpdate, PeerFrame } from '../../../core/raft/frame.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import type { OutgoingFrames } from '../commit/outgoing-frames.js';
import { ReadRounds } from '../commit/read-index-rounds.js';
import { LeaderAnnouncements } from './leader-announcements.js';
import type { PartitionTable } from './partition-table.js';
import { type MessageBounds, RaftTiming } from './raft-timing.js';
import { RemovedReplicaDetector } from './removed-replica-detector.js';
import type { Replica } from './replica.js';
import { ReplicaMessages, type ReplicaMessagesOptions } from './replica-messages.js';
import { Replicas, type ReplicasOptions } from './replicas.js';
import { Snapshots } from './snapshots.js';

export interface GroupRuntimeOptions
  extends Omit<ReplicasOptions, 'open' | 'rounds' | 'timing'>,
    Pick<ReplicaMessagesOptions, 'hasMissedSplit'> {
  peers: PeerTransport;
  /** A random 32-bit number. */
  seed: number;
  heartbeatMs: number;
  electionTimeoutMs: number;
  confirmEveryRead?: boolean;
  snapshotBytesPerSecond: number;
  messageBounds?: MessageBounds;
  /** Called when the local replica of a group is opened, replaced or removed. */
  onReplica: (group: number, replica: Replica | undefined) => void;
  /** Called for each frame from another node, before its messages are delivered. */
  onFrame: (fromNodeId: string, frame: Pick<PeerFrame<unknown>, 'health' | 'disks'>) => void;
}

/** Ticks are finer than heartbeats so that election timeouts can differ. Each tick wakes the process. */
const TICKS_PER_HEARTBEAT = 2;
const READ_ROUND_TIMEOUT_MS = 150;
/** Time that a linearizable read waits for a majority. Past this limit, the error is `UNAVAILABLE`. */
const READ_WAIT_MAX_MS = 2000;
/** Interval at which a replica that may have been removed asks the others. */
const ASK_AGAIN_MS = 500;

/** A leader announces itself to every node at least every two seconds. One that is silent for this long counts as gone. */
const LEADER_SILENT_MS = 5000;
/**
 * After a local voter loses its leader, `hasLeader` stays true for this many election timeouts: elections are routine.
 */
const ELECTION_GRACE_TIMEOUTS = 2;

/** Runs all Raft groups of a node: ticks them, passes them incoming frames, and tracks their leaders. */
export class GroupRuntime {
  readonly table: PartitionTable;
  readonly replicas: Replicas;
  readonly snapshots: Snapshots;
  readonly frames: OutgoingFrames;
  readonly spread: LeaderAnnouncements;
  readonly timing: RaftTiming;
  private readonly options: GroupRuntimeOptions;
  private readonly rounds: ReadRounds;
  private readonly messages: ReplicaMessages;
  private readonly belonging: RemovedReplicaDetector;
  /** The replicas last passed to `onReplica`. */
  private readonly reported = new Map<number, Replica>();
  private readonly heardMs = new Map<string, number>();
  /** When a leader last announced itself, by group. */
  private readonly announcedMs = new Map<number, number>();
  /** When the replica here last knew a leader, by group. Infinite while it knows one. */
  private readonly ledUntilMs = new Map<number, number>();
  private readonly ticksPerQuestion: number;
  /** The number of changes to the table of leaders that local replicas have caused since the node started. */
  leaderChanges = 0;
  elections = 0;

  constructor(options: GroupRuntimeOptions) {
    const { clock, cluster, frames, heartbeatMs, electionTimeoutMs, seed, messageBounds } = options;
    const tickMs = Math.max(1, Math.round(heartbeatMs / TICKS_PER_HEARTBEAT));
    // The open replicas. `Replicas` fills the map, but the parts that are created before it need to read it.
    const open = new Map<number, Replica>();
    this.options = options;
    this.table = cluster.table;
    this.frames = frames;
    this.ticksPerQuestion = Math.ceil(ASK_AGAIN_MS / tickMs);
    this.timing = new RaftTiming({ tickMs, heartbeatMs, electionTimeoutMs, seed, messageBounds });
    this.spread = new LeaderAnnouncements({ clock, cluster, frames, replicas: open });
    this.rounds = new ReadRounds({
      clock,
      frames,
      replicas: open,
      roundTimeoutMs: READ_ROUND_TIMEOUT_MS,
      waitMaxMs: READ_WAIT_MAX_MS,
      firstRound: seed,
      promise: () => (options.confirmEveryRead ? undefined : this.timing.promise),
    });
    const replicas = new Replicas({ ...options, open, rounds: this.rounds, timing: this.timing });
    this.replicas = replicas;
    this.snapshots = new Snapshots({ ...options, replicas, bytesPerSecond: options.snapshotBytesPerSecond });
    this.messages = new ReplicaMessages({ ...options, replicas, snapshots: this.snapshots });
    this.belonging = new RemovedReplicaDetector(cluster, replicas, frames);
    replicas.follow((group) => this.handleChange(group));
    frames.followUnsent(({ group, message }) => open.get(group)?.log?.raft.reportUnreachable(message.to));
  }

  tick(): void {
    this.timing.tick(this.options.clock.monotonicMs());
    this.replicas.tick();
    if (this.timing.isBeat) this.frames.beat();
    if (this.timing.ticks % this.ticksPerQuestion === 0) this.belonging.askAgain();
  }

  get readRounds(): number {
    return this.rounds.begun;
  }

  receive(fromNodeId: string, bytes: Uint8Array): void {
    const { clock, logger } = this.options;
    this.heardMs.set(fromNodeId, clock.monotonicMs());
    let frame: ReturnType<ReplicaMessages['decode']>;
    try {
      frame = this.messages.decode(bytes);
    } catch (thrown) {
      logger.warn({ from: fromNodeId }, `a frame cannot be read: ${RingfoldError.from(thrown).message}`);
      return;
    }
    this.options.onFrame(fromNodeId, frame);
    for (const update of frame.leaders) {
      this.announcedMs.set(update.group, clock.monotonicMs());
      this.table.update(update);
      this.belonging.askLeader(update);
      void this.belonging.leaveIfNeverAdded(update);
    }
    this.messages.receive(fromNodeId, frame);
    if (frame.readProbe !== undefined)
      this.frames.readConfirmation(fromNodeId, this.rounds.answer(frame.readProbe));
    if (frame.readConfirmation !== undefined) this.rounds.onConfirmation(frame.readConfirmation);
  }

  /** When the last frame from the node arrived, on the monotonic clock. */
  lastHeardMs(nodeId: string): number | undefined {
    return this.heardMs.get(nodeId);
  }

  leads(group: number): boolean {
    return this.replicas.get(group)?.isLeader === true;
  }

  /** Whether the group has shown a working leader lately. The table cannot say: it keeps the last leader for ever. */
  hasLeader(group: number): boolean {
    const { clock, electionTimeoutMs } = this.options;
    const isWithin = (times: ReadonlyMap<number, number>, ageMsMax: number) =>
      clock.monotonicMs() - (times.get(group) ?? Number.NEGATIVE_INFINITY) < ageMsMax;
    const raft = this.replicas.get(group)?.activeLog?.raft;
    if (raft !== undefined && raft.leader !== 0) return true;
    return raft?.isVoter === true
      ? isWithin(this.ledUntilMs, ELECTION_GRACE_TIMEOUTS * electionTimeoutMs)
      : isWithin(this.announcedMs, LEADER_SILENT_MS);
  }

  /** Whether another node has recently reported its replica as damaged. */
  isQuarantined(group: number, replicaId: number): boolean {
    return this.messages.isQuarantined(group, replicaId);
  }

  notOwner(group: number): RingfoldError {
    return this.options.cluster.notOwner(group);
  }

  close(error: RingfoldError): void {
    this.rounds.close(error);
    this.replicas.close(error);
  }

  private handleChange(group: number): void {
    const { clock, cluster, onReplica } = this.options;
    const replica = this.replicas.get(group);
    if (this.reported.get(group) !== replica) {
      if (replica === undefined) this.reported.delete(group);
      else this.reported.set(group, replica);
      onReplica(group, replica);
      // Check the last leader update again, because the replica may have been removed while it was being created.
      const known = this.table.get(group);
      if (known !== undefined) this.belonging.askLeader(known);
    }
    if (replica?.activeLog?.raft.leader) this.ledUntilMs.set(group, Number.POSITIVE_INFINITY);
    else if (this.ledUntilMs.get(group) === Number.POSITIVE_INFINITY)
      this.ledUntilMs.set(group, clock.monotonicMs());
    const update = replica?.leaderUpdate ?? updateFromFollower(replica);
    if (update === undefined || !this.table.update(update)) return;
    this.leaderChanges++;
    if (update.leaderNodeId !== cluster.nodeId) return;
    this.spread.send(update);
    this.elections++;
  }
}

/** Returns what a follower knows about its leader. */
function updateFromFollower(replica: Replica | undefined): LeaderUpdate | undefined {
  const raft = replica?.log?.raft;
  if (raft === undefined) return undefined;
  const { term, leader, configurationIndex, configuration } = raft;
  const leaderNodeId = configuration.replicas.find(({ id }) => id === leader)?.nodeId;
  if (leaderNodeId === undefined) return undefined;
  return { group: replica!.group, term, configurationIndex, leaderNodeId, configuration };
}
