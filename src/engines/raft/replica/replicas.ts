/**
 * The life cycle of a node's replicas. A replica is a Raft log (`replicated-log.ts`) and a state machine. Its rows are
 * in a slot, which is a numbered prefix of the store's keys.
 *
 * A node has at most one replica of a group. A snapshot is written into a new slot, and one batch then switches to it,
 * so a crash leaves either the old rows or the new ones. Slots are never reused. A partition's damaged replica neither
 * votes nor serves, while the node's other replicas continue.
 */

import type { ReplicaPlace } from '../../../codec/replica-rows.js';
import { decodeSplitCopy } from '../../../codec/replica-rows.js';
import { RingfoldError } from '../../../core/errors.js';
import type { ReplicaId, SnapshotMetadata } from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { RowBatch } from '../../../ports/storage.js';
import { CLUSTER_GROUP, groupOf } from '../group-ids.js';
import { LogHost, type LogHostOptions } from './log-host.js';
import { FailedReads } from './reopen-after-failed-read.js';
import { type AnyMachine, Replica, type ReplicaHost } from './replica.js';
import { ReplicaRows } from './replica-rows.js';
import { ReplicaSlotMap } from './replica-slot-map.js';
import type { SlotRegistry } from './slot-registry.js';
import { findUnnamedCopies, holdsNoReplica, putMissedSplit } from './split-off-replica.js';

/** The verdict on a data directory that is an old copy (`old-copy/`). */
export interface OldReplicas {
  /** Whether the directory was ever found to be one. The node may then have had replicas of which no row is left. */
  readonly hasLostWrites: boolean;
  /** Whether the replica may have forgotten votes or entries, and must be replaced. */
  isOld(group: number, replicaId: ReplicaId): boolean;
  /** Whether the node went on with the group from an old copy, as its only voter. */
  isKept(group: number): boolean;
}

export interface ReplicasOptions
  extends Omit<ReplicaHost, 'nodeId' | 'logs'>,
    Omit<LogHostOptions, 'failedReads'> {
  /** The open replicas by group. Only `Replicas` changes this map. */
  open: Map<number, Replica>;
  writes: BackgroundWrites;
  slots: SlotRegistry;
  oldReplicas: OldReplicas;
  /** Creates the state machine for a slot. Returns undefined until the node knows the group's range. */
  machineOf: (group: number, slot: number) => AnyMachine | undefined;
}

/** A replica on this node's disk. It has no log while it is quarantined or cannot be opened. */
export type StoredReplica = Pick<Replica, 'group' | 'replicaId' | 'log'>;

/** Opens, creates, replaces and removes the replicas of this node. */
export class Replicas {
  readonly places: ReplicaSlotMap;
  readonly failedReads: FailedReads;
  readonly logs: LogHost;
  private readonly options: ReplicasOptions;
  private readonly replicas: Map<number, Replica>;
  private readonly host: ReplicaHost;
  /** Groups whose replica is being created, switched or removed. Each promise resolves when that ends. */
  private readonly inTransition = new Map<number, Promise<void>>();
  private opening: Promise<void> = Promise.resolve();
  /** Slots that may hold a split's copy whose row is damaged, by replica slot. Set before the first replica opens. */
  private unnamedCopies: Map<number, number[]> | undefined;
  private isClosed = false;

  constructor(options: ReplicasOptions) {
    this.options = options;
    this.replicas = options.open;
    this.places = new ReplicaSlotMap(options.storage, options.writes);
    this.failedReads = new FailedReads(
      options.clock,
      (group) => this.openStopped(group),
      (group, error) => this.warn(group, error),
    );
    this.logs = new LogHost({ ...options, failedReads: this.failedReads });
    this.host = { ...options, nodeId: options.cluster.nodeId, logs: this.logs };
  }

  /** Whether nothing can be written, either until the store reopens or for good. */
  get isStoreStopped(): boolean {
    return this.options.groupCommit.stoppedBy !== undefined || this.isClosed;
  }

  /** Calls `listener` when a replica is opened or removed, or its role, leader or configuration changes. */
  follow(listener: (group: number) => void): void {
    this.logs.follow(listener);
  }

  get(group: number): Replica | undefined {
    return this.replicas.get(group);
  }

  all(): IterableIterator<Replica> {
    return this.replicas.values();
  }

  /** Opens the stored replicas that are not open yet. `groups` selects some of them. */
  open(groups?: (group: number) => boolean): Promise<void> {
    return this.openAfterOthers(groups, (_, error) => {
      throw error;
    });
  }

  /** Like `open`, for a running node. A replica that cannot be read is retried later and does not block the others. */
  openReadable(groups?: (group: number) => boolean): Promise<void> {
    return this.openAfterOthers(groups, (group, error) => {
      if (error.code !== 'STORAGE_FAILED') throw error;
      this.warn(group, error);
      this.failedReads.retryLater(group);
    });
  }

  /** Reads all replicas again after the store was reopened. */
  async reopen(): Promise<void> {
    const closed = [...this.replicas.keys()];
    for (const replica of [...this.replicas.values()]) this.end(replica, 'the store was opened anew');
    // A transition in progress finds its replica gone, and leaves the stored rows for the calls below.
    await Promise.all(this.inTransition.values());
    await this.openReadable((group) => group === CLUSTER_GROUP);
    await this.openReadable();
    // Report the replicas that could not be opened, so that other nodes serve. The last cluster record stays in use.
    for (const group of closed)
      if (group !== CLUSTER_GROUP && !this.replicas.has(group)) this.logs.onChange(group);
  }

  private openAfterOthers(
    groups: ((group: number) => boolean) | undefined,
    onFailed: (group: number, error: RingfoldError) => void,
  ): Promise<void> {
    // Calls run one at a time, so that each sees what the previous one opened.
    const opened = this.opening.then(async () => {
      await this.places.load();
      this.unnamedCopies ??= findUnnamedCopies(
        this.options.storage,
        this.options.slots,
        this.places.groups().map((group) => this.places.of(group).slot),
      );
      for (const group of this.places.groups()) {
        // The place can have changed since it was loaded, or while other groups were opened.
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

  /** Takes the replicas of an old copy out of their groups. Their rows stay until their leaders have removed them. */
  suspendOld(): void {
    for (const replica of [...this.replicas.values()]) this.suspendIfOld(replica);
  }

  /** Reports that a node's process seems to have ended. */
  markGone(nodeId: string): void {
    for (const { log } of this.replicas.values()) {
      const gone = log?.raft.configuration.replicas.find((replica) => replica.nodeId === nodeId);
      if (gone !== undefined) log!.raft.reportGone(gone.id);
    }
  }

  /** Removes a replica whose addition was undone. Its id is not marked as removed: a later leader may add it again, empty. */
  async removeUndone({ group, replicaId }: Replica, term: number): Promise<void> {
    if (this.inTransition.has(group)) return;
    this.options.observer?.undone(group, replicaId, term);
    const { removedReplicaId } = this.places.of(group);
    await this.inTransitionOf(group, () => this.discard(group, removedReplicaId)).then(
      () => this.options.logger.debug({ group, replica: replicaId }, 'an unused replica was removed'),
      (error: unknown) => this.warn(group, error),
    );
  }

  /** Returns the group's replica on this node, open or not. */
  stored(group: number): StoredReplica | undefined {
    const { slot, replicaId } = this.places.of(group);
    return this.replicas.get(group) ?? (slot === 0 ? undefined : { group, replicaId, log: undefined });
  }

  /** Replaces the replica's rows with the snapshot in `slot`, which is already durable. */
  async switchTo(replica: Replica, slot: number, metadata: SnapshotMetadata): Promise<void> {
    const { group, replicaId } = replica;
    const state = this.options.machineOf(group, slot);
    if (state === undefined || replica.phase !== 'running' || this.inTransition.has(group))
      throw replacedMeanwhile();
    // A quarantined successor would start empty instead of from the snapshot.
    if (state.quarantine !== undefined) throw state.quarantine;
    const successor = new Replica(this.host, group, { slot, replicaId }, state);
    try {
      await this.inTransitionOf(group, () => this.replace(replica, successor, metadata));
    } finally {
      // Notify even after an error: the switch may have succeeded, and only the opening of a split-off group failed.
      this.logs.onChange(group);
    }
  }

  private async replace(replica: Replica, successor: Replica, snapshot: SnapshotMetadata): Promise<void> {
    const { slots, storage } = this.options;
    const { group, replicaId, slot, state } = successor;
    let child: number | undefined;
    try {
      await this.places.put(group, { ...this.places.of(group), slot, replicaId }, (batch) => {
        replica.beginSwitch(batch, successor, snapshot);
        // `putMissedSplit` can throw, and earlier puts would still be written. So change the slots only after it.
        child = putMissedSplit(batch, storage, replica, state.keys);
        slots.switchOn(batch, slot);
        slots.discard(batch, replica.slot);
        const copySlot = replica.state.endSplitCopy();
        if (child === undefined) this.discardSplitCopies(batch, replica.slot, copySlot);
      });
    } catch (thrown) {
      replica.cancelSwitch();
      const error = RingfoldError.from(thrown);
      // Quarantine the replica, because the next snapshot would fail on the same damaged row.
      if (error.code === 'STORAGE_DAMAGED') replica.quarantine(error);
      throw error;
    }
    const rows = new ReplicaRows(storage, state.keys);
    try {
      await rows.read(state.codec);
      if (!replica.finishSwitch(successor, rows, snapshot)) throw replacedMeanwhile();
    } catch (thrown) {
      replica.log?.stop(RingfoldError.from(thrown));
      // The new group's replica is on disk even though the switch failed.
      if (child !== undefined) this.failedReads.retryLater(groupOf(child));
      throw thrown;
    }
    this.replicas.set(group, successor);
    if (child !== undefined) await this.openSplitOff(groupOf(child), false);
  }

  /**
   * Opens the replica of a group that was just split off on this node. Its rows are durable.
   * @param isComplete the replica has all of the group's initial state, so it leads at once if it holds the votes
   */
  async openSplitOff(group: number, isComplete: boolean): Promise<void> {
    try {
      const place = this.places.stored(group);
      this.places.remember(group, place);
      if (this.replicas.has(group) || this.inTransition.has(group)) return;
      await this.inTransitionOf(group, () => this.openReplica(group, place));
    } catch (thrown) {
      this.failedReads.retryLater(group);
      throw thrown;
    }
    const log = this.replicas.get(group)?.log;
    if (!isComplete || log === undefined || log.raft.role === 'leader') return;
    if (log.raft.hardState.votedFor !== log.raft.replicaId) return;
    log.raft.takeUpLeadership();
    log.pump();
  }

  /** Whether some stored replicas are not open yet. */
  get areSomeToBeOpened(): boolean {
    return this.inTransition.size > 0 || this.places.groups().some((group) => !this.replicas.has(group));
  }

  /** Removes a replica that is no longer in its group. */
  async remove(group: number, replicaId: number): Promise<void> {
    if (this.stored(group)?.replicaId !== replicaId || this.inTransition.has(group)) return;
    await this.inTransitionOf(group, () => this.discard(group, replicaId));
    this.options.logger.debug({ group, replica: replicaId }, 'a replica was removed from this node');
  }

  removeInBackground(group: number, replicaId: number): void {
    this.remove(group, replicaId).catch((error: unknown) => this.warn(group, error));
  }

  close(error: RingfoldError): void {
    this.isClosed = true;
    this.failedReads.close();
    for (const { log } of this.replicas.values()) log?.close(error);
  }

  /** Creates an empty replica: a learner, or a voter that missed its split. */
  async make(group: number, replicaId: number): Promise<void> {
    if (this.inTransition.has(group)) return;
    await this.inTransitionOf(group, async () => {
      const { slots, logger } = this.options;
      // A newer replica on this node implies that the old one's removal is committed.
      const old = this.stored(group);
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
      // The replica may be stored but not open, and no message would create it again.
      if (RingfoldError.from(error).code === 'STORAGE_FAILED') this.failedReads.retryLater(group);
    });
  }

  /** Removes the local replica and discards all its rows. */
  private async discard(group: number, removedReplicaId: number): Promise<void> {
    const { slots } = this.options;
    const replica = this.replicas.get(group);
    if (replica !== undefined) this.end(replica, 'the partition has moved to other nodes');
    // The stored slot and the open replica's slot differ if the replica stopped while switching to a snapshot.
    const before = this.places.of(group);
    assert(removedReplicaId >= before.removedReplicaId, 'what was removed stays so');
    const discarded = new Set([before.slot, replica?.slot ?? 0]);
    discarded.delete(0);
    await this.places.put(group, { slot: 0, replicaId: 0, removedReplicaId }, (batch) => {
      const copySlot = replica?.state.endSplitCopy() ?? 0;
      for (const slot of discarded) {
        slots.discard(batch, slot);
        this.discardSplitCopies(batch, slot, copySlot);
      }
    });
    this.failedReads.forget(group);
    this.logs.onChange(group);
  }

  /** Discards a split's copies together with their source: the one just completed, and the one that the rows name. */
  private discardSplitCopies(batch: RowBatch, slot: number, copySlot: number): void {
    if (copySlot !== 0) this.options.slots.discard(batch, copySlot);
    try {
      const row = this.options.storage.getSync(new SlotKeys(slot).splitCopy());
      if (row !== undefined) this.options.slots.discard(batch, decodeSplitCopy(row).slot);
    } catch {
      // The row that names the copy is unreadable. Discard every slot that may be the copy, or it would keep data that
      // is removed later.
      for (const unnamed of this.unnamedCopies?.get(slot) ?? [])
        if (holdsNoReplica(this.options.storage, unnamed)) this.options.slots.discard(batch, unnamed);
    }
  }

  private end(replica: Replica, reason: string): void {
    replica.end(reason);
    this.replicas.delete(replica.group);
  }

  private suspendIfOld(replica: Replica): void {
    const { group, replicaId, log } = replica;
    if (!this.options.oldReplicas.isOld(group, replicaId)) return;
    const reason = "this node's data directory is an old copy";
    // The node needs even an old record, to find the other nodes and to answer `status`.
    if (group === CLUSTER_GROUP) log?.stop(new RingfoldError('UNAVAILABLE', `${reason}; try another node`));
    else this.end(replica, reason);
    this.logs.onChange(group);
  }

  private async openReplica(group: number, place: ReplicaPlace): Promise<void> {
    if (group !== CLUSTER_GROUP && this.options.oldReplicas.isOld(group, place.replicaId)) return;
    const state = this.options.machineOf(group, place.slot);
    if (state === undefined) return;
    const replica = new Replica(this.host, group, place, state);
    await replica.read();
    replica.run();
    this.replicas.set(group, replica);
    this.suspendIfOld(replica);
    replica.log?.pump();
    this.logs.onChange(group);
  }

  /**
   * Reopens a replica that stopped on a failed read, as after a restart. By now it may have been replaced, or reopened
   * together with the whole store.
   */
  private async openStopped(group: number): Promise<void> {
    const { groupCommit, writes } = this.options;
    while (this.inTransition.has(group)) await this.inTransition.get(group);
    if (this.isStoreStopped) return;
    const stopped = this.replicas.get(group);
    if (stopped === undefined) return await this.open((one) => one === group);
    if (stopped.log?.stopped === undefined || stopped.state.quarantine !== undefined) return;
    const { log } = stopped;
    await this.inTransitionOf(group, async () => {
      groupCommit.remove(log);
      // Wait until any batch with its rows is durable.
      await writes.write(() => undefined);
      if (this.replicas.get(group) !== stopped) return;
      await this.openReplica(group, this.places.of(group));
      stopped.end('this copy is being opened anew');
    });
  }

  private async inTransitionOf(group: number, work: () => Promise<void>): Promise<void> {
    assert(!this.inTransition.has(group), 'a replica is made, switched or removed by one at a time');
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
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
