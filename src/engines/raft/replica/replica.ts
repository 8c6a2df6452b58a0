import { encodeReplicaState, type ReplicaPlace } from '../../../codec/replica-rows.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SnapshotMetadata } from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import type { SlotKeys } from '../../../partition/rows/keys.js';
import type { Clock } from '../../../ports/clock.js';
import type { PartitionLog, StateMachine } from '../../../ports/partition-log.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import type { GroupCommit } from '../commit/group-commit.js';
import { Raft } from '../consensus/raft.js';
import { CLUSTER_GROUP } from '../groups.js';
import type { Command, CommandCodec } from './command.js';
import { refuseUnlessReplaceable } from './essential-rows.js';
import type { RaftTiming } from './raft-timing.js';
import { ReplicaRows } from './replica-rows.js';
import { type AnyLog, type LogHost, ReplicatedLog } from './replicated-log.js';

/** What a group's log drives, in one slot. */
export interface ReplicatedMachine<Value, Outcome> {
  /** Of its slot. */
  readonly keys: SlotKeys;
  readonly machine: StateMachine<Value, Outcome>;
  readonly codec: CommandCodec<Value>;
  /** Proposals that may wait. */
  readonly waitingMax: number;
  /** Its log; what that has applied already is on disk. */
  attach(log: PartitionLog<Value, Outcome>): void;
  /** Why its rows are not to be trusted, as far as is known when it is opened. */
  readonly quarantine: RingfoldError | undefined;
  /** A row of it was found damaged. Returns what to tell callers. */
  reportDamage(error: RingfoldError): RingfoldError;
  /** Its rows go. Returns the slot of what is to go with them; 0: nothing. */
  endSplitCopy(): number;
  /** Another slot or node has taken its place: whoever reads it is told. */
  retire(error: RingfoldError): void;
}

// biome-ignore lint/suspicious/noExplicitAny: groups of different kinds live in one registry; each knows its own types
export type AnyMachine = ReplicatedMachine<any, any>;

/** The node, as all its replicas see it. */
export interface ReplicaHost extends LogHost {
  readonly nodeId: string;
  readonly storage: Storage;
  readonly groupCommit: GroupCommit;
  readonly clock: Clock;
  readonly timing: RaftTiming;
  readonly logTailBytesPerGroup: number;
  /** Of a term that a replica here is to lead; undefined while other members may not know of marks. */
  readonly newMark: () => number | undefined;
}

/**
 * - `opening`: its rows are being read.
 * - `running`: it takes part in its group.
 * - `switching`: a snapshot is taking the place of its rows. Messages are dropped meanwhile.
 * - `stopped`: its rows are damaged, or the store has failed. It waits to be opened again or replaced.
 * - `gone`: it was removed, or has a successor.
 */
export type ReplicaPhase = 'opening' | 'running' | 'switching' | 'stopped' | 'gone';

/** A group's copy in one slot of this node, from opening to gone. Only `Replicas` moves it from one phase to the next. */
export class Replica {
  readonly group: number;
  readonly replicaId: number;
  readonly slot: number;
  readonly subject: AnyMachine;
  private readonly host: ReplicaHost;
  private ownLog: AnyLog | undefined;
  private reached: Exclude<ReplicaPhase, 'stopped'> = 'opening';

  constructor(
    host: ReplicaHost,
    group: number,
    place: Pick<ReplicaPlace, 'slot' | 'replicaId'>,
    subject: AnyMachine,
  ) {
    assert(place.slot !== 0, 'a replica has a slot');
    this.host = host;
    this.group = group;
    this.replicaId = place.replicaId;
    this.slot = place.slot;
    this.subject = subject;
  }

  get phase(): ReplicaPhase {
    const { reached, log } = this;
    if (reached === 'opening' || reached === 'gone') return reached;
    return log === undefined || log.stopped !== undefined ? 'stopped' : reached;
  }

  /** Undefined: its rows were found damaged when it was opened. */
  get log(): AnyLog | undefined {
    return this.ownLog;
  }

  /** Undefined unless it takes part in its group. */
  get activeLog(): AnyLog | undefined {
    const { phase } = this;
    return phase === 'running' || phase === 'switching' ? this.log : undefined;
  }

  get keys(): SlotKeys {
    return this.subject.keys;
  }

  get isLeader(): boolean {
    return this.activeLog?.raft.role === 'leader';
  }

  /**
   * Reads its rows. If they are damaged it gets no log, and the node's other replicas are still served.
   * @throws STORAGE_FAILED when something cannot be read, STORAGE_DAMAGED when the node cannot go on without it
   */
  async read(): Promise<void> {
    const { subject, host } = this;
    try {
      if (subject.quarantine === undefined) this.ownLog = await this.readLog();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code !== 'STORAGE_DAMAGED') throw error;
      subject.reportDamage(error);
    }
    if (this.group === CLUSTER_GROUP && subject.quarantine !== undefined)
      await refuseUnlessReplaceable(host.storage, host.nodeId, subject.quarantine);
  }

  /** Joins the node's loop. */
  run(): void {
    assert(this.reached === 'opening', 'a replica begins to run once');
    this.reached = 'running';
    if (this.log === undefined) return;
    this.subject.attach(this.log);
    this.host.groupCommit.add(this.log);
  }

  /**
   * Puts term and vote beside the snapshot that `successor` holds, and rests until `finishSwitch` or `cancelSwitch`.
   * @throws UNAVAILABLE when the snapshot is of no use any more
   */
  beginSwitch(batch: RowBatch, successor: Replica, snapshot: SnapshotMetadata): void {
    const { log } = this;
    if (!log?.raft.wantsSnapshot(snapshot)) throw new RingfoldError('UNAVAILABLE', 'the log was faster');
    const hardState = log.pause();
    if (this.reached === 'running') this.reached = 'switching';
    batch.put(successor.keys.replicaState(), encodeReplicaState({ hardState, logStart: snapshot }));
  }

  cancelSwitch(): void {
    if (this.reached === 'switching') this.reached = 'running';
    this.log?.resume();
  }

  /**
   * Hands its log to `successor`, which runs from now on.
   * @param rows of the successor, read after the batch of `beginSwitch` became durable
   * @returns false when it has stopped or gone meanwhile
   */
  finishSwitch(successor: Replica, rows: ReplicaRows, snapshot: SnapshotMetadata): boolean {
    if (this.phase !== 'switching') return false;
    this.subject.retire(new RingfoldError('UNAVAILABLE', 'this copy was replaced by a newer one; try again'));
    this.log!.switchTo(rows, successor.subject.machine, snapshot);
    successor.ownLog = this.log;
    successor.run();
    this.reached = 'gone';
    return true;
  }

  /** One of its rows was found damaged: it stops. */
  quarantine(error: RingfoldError): void {
    this.subject.reportDamage(error);
    this.log?.stop(error);
  }

  /** Leaves the node's loop. Whoever waits for it is told to try again, and why. */
  end(reason: string): void {
    const error = new RingfoldError('UNAVAILABLE', `${reason}; try again`);
    this.reached = 'gone';
    this.log?.close(error);
    this.subject.retire(error);
    if (this.log !== undefined) this.host.groupCommit.remove(this.log);
  }

  private async readLog(): Promise<AnyLog> {
    const { host, group, replicaId, subject } = this;
    const rows = new ReplicaRows(host.storage, subject.keys);
    const persisted = await rows.read(subject.codec);
    const { configuration } = persisted.applied;
    let opened: Raft<Command<unknown>> | undefined;
    const raft = new Raft<Command<unknown>>({
      ...host.timing.raftOptions(group, replicaId, () => opened ?? { configuration, leader: 0 }),
      replicaId,
      persisted,
      payloadSizeBytes: (command) => command.sizeBytes,
      newMark: host.newMark,
    });
    opened = raft;
    host.observer?.restored(group, replicaId, persisted.hardState, raft.lastIndex);
    return new ReplicatedLog({
      group,
      raft,
      entries: persisted.entries,
      configuration,
      codec: subject.codec,
      rows,
      machine: subject.machine,
      clock: host.clock,
      waitingMax: subject.waitingMax,
      tailSizeBytesMax: host.logTailBytesPerGroup,
      loop: host.groupCommit,
      host,
    });
  }
}
