import type { ReplicaPlace } from '../../../codec/replica-rows.js';
import { decodeSplitCopy } from '../../../codec/replica-rows.js';
import { RingfoldError } from '../../../core/errors.js';
import type { GroupMessage, LeaderUpdate, ReplicaFailure } from '../../../core/raft/frame.js';
import type { SnapshotMetadata } from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Logger } from '../../../ports/logger.js';
import type { RowBatch } from '../../../ports/storage.js';
import { CLUSTER_GROUP, groupOf } from '../groups.js';
import type { Command } from './command.js';
import { FailedReads } from './failed-reads.js';
import { type AnyMachine, Replica, type ReplicaHost } from './replica.js';
import { ReplicaBelonging, type ReplicaHere } from './replica-belonging.js';
import { ReplicaMessages } from './replica-messages.js';
import { ReplicaPlaces } from './replica-places.js';
import { ReplicaRows } from './replica-rows.js';
import type { SlotRegistry } from './slot-registry.js';
import { putMissedSplit } from './split-off.js';

export interface ReplicasOptions extends Omit<ReplicaHost, 'send' | 'onStopped'> {
  /** Replicas are made here only when it is written down whose node this is. */
  isMember: () => boolean;
  writes: BackgroundWrites;
  slots: SlotRegistry;
  logger: Logger;
  /** Undefined: this node does not know yet what the group is about. */
  machineOf: (group: number, slot: number) => AnyMachine | undefined;
  send: (nodeId: string, message: GroupMessage<Command<unknown>>) => void;
  sendFailure: (nodeId: string, trouble: ReplicaFailure) => void;
  /** Tells another node what the replica here, which leads, has to tell of its group. */
  sendLeaderUpdate: (nodeId: string, group: number) => void;
  /** A replica's role, leader or configuration has changed; or it is new, or gone. */
  onChange: (group: number) => void;
  /** A leader offers a snapshot. */
  onSnapshotOffer: (replica: Replica, fromNodeId: string) => void;
  onQuarantined: (group: number, nodeId: string, replicaId: number) => void;
  /** As in ReplicaMessagesOptions. */
  hasMissedSplit: (group: number) => boolean;
}

/** The replicas of this node: opened, made, replaced by snapshots, and removed. */
export class Replicas {
  readonly messages: ReplicaMessages;
  private readonly options: ReplicasOptions;
  private readonly replicas = new Map<number, Replica>();
  private readonly places: ReplicaPlaces;
  private readonly host: ReplicaHost;
  private readonly belonging: ReplicaBelonging;
  /** Groups whose replica is being made, switched or removed, until that has ended. */
  private readonly inTransition = new Map<number, Promise<void>>();
  private opening: Promise<void> = Promise.resolve();
  private readonly failedReads: FailedReads;
  private isClosed = false;

  constructor(options: ReplicasOptions) {
    this.options = options;
    const { storage, writes, groupCommit, nodeId, clock, logger } = options;
    this.places = new ReplicaPlaces(storage, writes);
    this.belonging = new ReplicaBelonging(nodeId, options.send);
    this.failedReads = new FailedReads(
      clock,
      (group) => this.openStopped(group),
      (group, error) => this.warn(group, error),
    );
    this.messages = new ReplicaMessages({
      ...options,
      replicaOf: (group) => this.replicas.get(group),
      places: this.places,
      failedReads: this.failedReads,
      isStoreStopped: () => groupCommit.stoppedBy !== undefined || this.isClosed,
      onUnknown: (group, replicaId) => void this.make(group, replicaId),
      onRemoved: (group, replicaId) => {
        this.remove(group, replicaId).catch((error: unknown) => this.warn(group, error));
      },
    });
    this.host = {
      ...options,
      send: (log, message) => this.messages.send(log, message),
      onStopped: ({ group, raft }, error) => {
        logger.error({ group, replica: raft.replicaId }, `a replica has stopped: ${error.message}`);
        if (error.code === 'STORAGE_FAILED') this.failedReads.note(group);
      },
    };
  }

  get(group: number): Replica | undefined {
    return this.replicas.get(group);
  }

  all(): IterableIterator<Replica> {
    return this.replicas.values();
  }

  /** Opens what there is on disk. `groups` limits it to some; a group that is open already is passed. */
  open(groups?: (group: number) => boolean): Promise<void> {
    return this.openAfterOthers(groups, (_, error) => {
      throw error;
    });
  }

  /** As `open`, in a node that runs already: what cannot be read is tried again, and does not keep the others waiting. */
  openReadable(groups?: (group: number) => boolean): Promise<void> {
    return this.openAfterOthers(groups, (group, error) => {
      if (error.code !== 'STORAGE_FAILED') throw error;
      this.warn(group, error);
      this.failedReads.note(group);
    });
  }

  /** The store was opened anew after a failure: everything is read again from there. */
  async reopen(): Promise<void> {
    const closed = [...this.replicas.keys()];
    for (const replica of [...this.replicas.values()]) this.end(replica, 'the store was opened anew');
    // What is being made, switched or removed finds its replica gone, and leaves what there is to be opened.
    await Promise.all(this.inTransition.values());
    await this.openReadable((group) => group === CLUSTER_GROUP);
    await this.openReadable();
    // Where that was not possible yet, others serve. The cluster record is what it was.
    for (const group of closed)
      if (group !== CLUSTER_GROUP && !this.replicas.has(group)) this.options.onChange(group);
  }

  private openAfterOthers(
    groups: ((group: number) => boolean) | undefined,
    onFailed: (group: number, error: RingfoldError) => void,
  ): Promise<void> {
    // One after the other: what one call opens, the next one must find open.
    const opened = this.opening.then(async () => {
      await this.places.load();
      for (const group of this.places.groups()) {
        // Made, switched or removed since the rows were read, or while others were opened.
        const place = this.places.of(group);
        if (place.slot === 0 || this.replicas.has(group) || this.inTransition.has(group)) continue;
        if (groups?.(group) === false) continue;
        await this.inTransitionOf(group, () => this.openReplica(group, place)).catch((error: unknown) =>
          onFailed(group, RingfoldError.from(error)),
        );
      }
    });
    this.opening = opened.catch(() => undefined);
    return opened;
  }

  tick(): void {
    for (const { log } of this.replicas.values()) log?.tick();
  }

  /** A node's process seems to have ended, and its replicas with it. */
  markGone(nodeId: string): void {
    for (const { log } of this.replicas.values()) {
      const gone = log?.raft.configuration.replicas.find((replica) => replica.nodeId === nodeId);
      if (gone !== undefined) log!.raft.reportGone(gone.id);
    }
  }

  /** The news may say that the replica here was removed. */
  askWhetherRemoved(news: LeaderUpdate): void {
    const replica = this.here(news.group);
    if (replica !== undefined) this.belonging.askLeader(replica, news);
  }

  /** To be called now and then. */
  askAgain(updateOf: (group: number) => LeaderUpdate | undefined): void {
    for (const group of this.places.groups()) this.belonging.askAgain(this.here(group)!, updateOf(group));
  }

  /**
   * The replica goes if its addition was undone. Others may yet add it, under the same id: that is not remembered, and it
   * comes back as one that has nothing.
   */
  async leaveIfNeverAdded(news: LeaderUpdate): Promise<void> {
    const { group, term } = news;
    const replica = this.replicas.get(group);
    if (replica === undefined || this.inTransition.has(group)) return;
    if (!this.belonging.wasNeverAdded(replica, news)) return;
    const { replicaId } = replica;
    this.options.observer?.undone(group, replicaId, term);
    const { removedReplicaId } = this.places.of(group);
    await this.inTransitionOf(group, () => this.discard(group, removedReplicaId)).then(
      () => this.options.logger.debug({ group, replica: replicaId }, 'an unused replica was removed'),
      (error: unknown) => this.warn(group, error),
    );
  }

  /** Opened or not. */
  private here(group: number): ReplicaHere | undefined {
    const { slot, replicaId } = this.places.of(group);
    return this.replicas.get(group) ?? (slot === 0 ? undefined : { group, replicaId, log: undefined });
  }

  /** The snapshot in `slot` takes the place of what the replica has. The slot's rows are durable. */
  async switchTo(replica: Replica, slot: number, metadata: SnapshotMetadata): Promise<void> {
    const { group, replicaId } = replica;
    const subject = this.options.machineOf(group, slot);
    if (subject === undefined || replica.phase !== 'running' || this.inTransition.has(group))
      throw replacedMeanwhile();
    // It would begin from nothing, and not from the snapshot.
    if (subject.quarantine !== undefined) throw subject.quarantine;
    const successor = new Replica(this.host, group, { slot, replicaId }, subject);
    try {
      await this.inTransitionOf(group, () => this.replace(replica, successor, metadata));
    } finally {
      // The successor may be in place although a group that was split off could not be opened.
      this.options.onChange(group);
    }
  }

  private async replace(replica: Replica, successor: Replica, snapshot: SnapshotMetadata): Promise<void> {
    const { slots, storage } = this.options;
    const { group, replicaId, slot, subject } = successor;
    let child: number | undefined;
    try {
      await this.places.put(group, { ...this.places.of(group), slot, replicaId }, (batch) => {
        replica.beginSwitch(batch, successor, snapshot);
        // It reads rows and may throw. What is put before that is written, so the slots change only after it.
        child = putMissedSplit(batch, storage, replica, subject.keys);
        slots.switchOn(batch, slot);
        slots.discard(batch, replica.slot);
        const copySlot = replica.subject.endSplitCopy();
        if (child === undefined) this.discardSplitCopies(batch, replica.slot, copySlot);
      });
    } catch (thrown) {
      replica.cancelSwitch();
      const error = RingfoldError.from(thrown);
      // The next snapshot would meet the same row.
      if (error.code === 'STORAGE_DAMAGED') replica.quarantine(error);
      throw error;
    }
    const rows = new ReplicaRows(storage, subject.keys);
    try {
      await rows.read(subject.codec);
      if (!replica.finishSwitch(successor, rows, snapshot)) throw replacedMeanwhile();
    } catch (thrown) {
      replica.log?.stop(RingfoldError.from(thrown));
      // The new group's replica is on disk all the same.
      if (child !== undefined) this.failedReads.note(groupOf(child));
      throw thrown;
    }
    this.replicas.set(group, successor);
    if (child !== undefined) await this.openSplitOff(groupOf(child), false);
  }

  /**
   * Opens the replica of a group that was split off from another one here; its rows are durable.
   * @param isComplete it has all that the group begins with: if all have voted for it, it leads at once
   */
  async openSplitOff(group: number, isComplete: boolean): Promise<void> {
    try {
      const place = this.places.stored(group);
      this.places.note(group, place);
      if (this.replicas.has(group) || this.inTransition.has(group)) return;
      await this.inTransitionOf(group, () => this.openReplica(group, place));
    } catch (thrown) {
      this.failedReads.note(group);
      throw thrown;
    }
    const log = this.replicas.get(group)?.log;
    if (!isComplete || log === undefined || log.raft.role === 'leader') return;
    if (log.raft.hardState.votedFor !== log.raft.replicaId) return;
    log.raft.takeUpLeadership();
    log.pump();
  }

  /** What is on disk is not all known yet. */
  get areSomeToBeOpened(): boolean {
    return this.inTransition.size > 0 || this.places.groups().some((group) => !this.replicas.has(group));
  }

  /** The replica is in its group no more. */
  async remove(group: number, replicaId: number): Promise<void> {
    if (this.here(group)?.replicaId !== replicaId || this.inTransition.has(group)) return;
    await this.inTransitionOf(group, () => this.discard(group, replicaId));
    this.options.logger.debug({ group, replica: replicaId }, 'a replica was removed from this node');
  }

  close(error: RingfoldError): void {
    this.isClosed = true;
    this.failedReads.close();
    for (const { log } of this.replicas.values()) log?.close(error);
  }

  private async make(group: number, replicaId: number): Promise<void> {
    if (this.inTransition.has(group)) return;
    await this.inTransitionOf(group, async () => {
      const { slots, logger } = this.options;
      // Another one of this node can only have come after the old one's removal was committed.
      const old = this.here(group);
      if (old !== undefined) await this.discard(group, old.replicaId);
      const slot = await slots.allocate();
      const place = { slot, replicaId, removedReplicaId: this.places.of(group).removedReplicaId };
      try {
        await this.places.put(group, place, (batch) => slots.switchOn(batch, slot));
      } finally {
        slots.abandon(slot);
      }
      await this.openReplica(group, place);
      logger.debug({ group, replica: replicaId }, 'a replica was added to this node');
    }).catch((error: unknown) => {
      this.warn(group, error);
      // It may be made and not open: nobody would make it again.
      if (RingfoldError.from(error).code === 'STORAGE_FAILED') this.failedReads.note(group);
    });
  }

  /** The replica that is here goes, with all its rows. */
  private async discard(group: number, removedReplicaId: number): Promise<void> {
    const { slots } = this.options;
    const replica = this.replicas.get(group);
    if (replica !== undefined) this.end(replica, 'the partition has moved to other nodes');
    // Another slot than where it was read from, when it stopped while it was being switched to a snapshot.
    const before = this.places.of(group);
    assert(removedReplicaId >= before.removedReplicaId, 'what was removed stays so');
    const discarded = new Set([before.slot, replica?.slot ?? 0]);
    discarded.delete(0);
    await this.places.put(group, { slot: 0, replicaId: 0, removedReplicaId }, (batch) => {
      const copySlot = replica?.subject.endSplitCopy() ?? 0;
      for (const slot of discarded) {
        slots.discard(batch, slot);
        this.discardSplitCopies(batch, slot, copySlot);
      }
    });
    this.failedReads.forget(group);
    this.options.onChange(group);
  }

  /** The part that was to be split off goes with the whole: the copy just completed, and the one its rows name. */
  private discardSplitCopies(batch: RowBatch, slot: number, copySlot: number): void {
    if (copySlot !== 0) this.options.slots.discard(batch, copySlot);
    try {
      const row = this.options.storage.getSync(new SlotKeys(slot).splitCopy());
      if (row !== undefined) this.options.slots.discard(batch, decodeSplitCopy(row).slot);
    } catch {
      // A replica that cannot be read has to go all the same.
    }
  }

  private end(replica: Replica, reason: string): void {
    replica.end(reason);
    this.replicas.delete(replica.group);
  }

  private async openReplica(group: number, place: ReplicaPlace): Promise<void> {
    const subject = this.options.machineOf(group, place.slot);
    if (subject === undefined) return;
    const replica = new Replica(this.host, group, place, subject);
    await replica.read();
    replica.run();
    this.replicas.set(group, replica);
    replica.log?.pump();
    this.options.onChange(group);
  }

  /**
   * A read failed, and with it the replica: it begins anew from its rows, as after a restart. By then others may have
   * replaced it, or the store was opened anew with all that is in it.
   */
  private async openStopped(group: number): Promise<void> {
    const { groupCommit, writes } = this.options;
    while (this.inTransition.has(group)) await this.inTransition.get(group);
    if (this.isClosed || groupCommit.stoppedBy !== undefined) return;
    const stopped = this.replicas.get(group);
    if (stopped === undefined) return await this.open((one) => one === group);
    if (stopped.log?.stopped === undefined || stopped.subject.quarantine !== undefined) return;
    const { log } = stopped;
    await this.inTransitionOf(group, async () => {
      groupCommit.remove(log);
      // What it had in a batch is on disk after this one.
      await writes.write(() => undefined);
      if (this.replicas.get(group) !== stopped) return;
      await this.openReplica(group, this.places.of(group));
      stopped.end('this copy is being opened anew');
    });
  }

  private async inTransitionOf(group: number, work: () => Promise<void>): Promise<void> {
    assert(!this.inTransition.has(group), 'a replica is made, switched or removed by one at a time');
    let end = () => {};
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    this.inTransition.set(group, ended);
    try {
      await work();
    } finally {
      this.inTransition.delete(group);
      end();
    }
  }

  private warn(group: number, error: unknown): void {
    if (this.isClosed) return;
    const reason = RingfoldError.from(error).message;
    this.options.logger.warn({ group }, `a replica could not be made, opened or removed: ${reason}`);
  }
}

function replacedMeanwhile(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the replica was replaced meanwhile');
}
