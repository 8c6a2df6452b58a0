import type { RangeRow, SplitOff } from '../codec/replica-rows.js';
import type { PartitionRestoreStep, RestoredPartition } from '../core/backup-restore.js';
import type { SnapshotPiece, SnapshotRequest } from '../core/cluster-admin.js';
import type {
  AnswerRoom,
  CallContext,
  CustomerHistory,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  RestoreResult,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { FEATURE_LEVELS } from '../core/feature-levels.js';
import { customerHash } from '../core/hash.js';
import { isSameRange, type KeyRange } from '../core/key-range.js';
import type { Model } from '../core/model/model.js';
import { type Cursor, reachedIndex } from '../core/stream/cursor.js';
import type { HistoryMarks, MarkedPosition } from '../core/stream/history-marks.js';
import type { LogEntry, SplitEntry } from '../core/stream/log-entry.js';
import type { PartitionLog } from '../ports/partition-log.js';
import type { Random } from '../ports/random.js';
import type { RowBatch } from '../ports/storage.js';
import { PartitionConsumers } from './consumers/partition-consumers.js';
import { type CopyEnvironment, PartitionCopy } from './copy.js';
import { Eraser } from './erasure/eraser.js';
import { Feed } from './feed/feed.js';
import type { FeedFilter } from './feed/feed-step.js';
import { Histories } from './history/histories.js';
import { checkFeatureLevel } from './history/restore-history.js';
import type { JobRunner } from './jobs.js';
import { CustomerReads, type PlacedRead } from './read/customer-reads.js';
import type { FoldCache } from './read/fold-cache.js';
import { FoldedStateWriter } from './read/folded-state-writer.js';
import { Interests } from './read/interests.js';
import { Lookups } from './read/lookup.js';
import { Positions } from './read/positions.js';
import { PartitionRestore } from './restore/partition-restore.js';
import { beingRestored, type Restoration } from './restore/restoration.js';
import { restoreStatesBefore, withStatesBefore } from './retention/exported-truncations.js';
import { Retention } from './retention/retention.js';
import { refuseOutdatedTruncations } from './retention/truncated-states.js';
import type { CheckpointRows } from './rows/checkpoint-rows.js';
import type { CustomerRows } from './rows/customer-rows.js';
import type { SlotKeys } from './rows/keys.js';
import { PartitionScope } from './scope.js';
import { Leftovers } from './split/leftovers.js';
import { movedOn } from './split/moved-on.js';
import { Splitting } from './split/splitting.js';
import { Expiries } from './values/expiries.js';
import { clearDropped } from './views/clear-dropped.js';
import type { ViewEnvironment } from './views/derive-step.js';
import { ViewsJob } from './views/views-job.js';
import { checkRestoredEventLevels } from './write/customer-event-levels.js';
import { CustomerWrites } from './write/customer-writes.js';
import type { Outcome } from './write/outcome.js';
import { PartitionStateMachine } from './write/state-machine.js';

export type { PlacedRead };

/** Of what the leader proposes by itself: the deletion of an expired value, the cut of a stream. */
const OWN_DEADLINE_MS = 5000;

/** What a partition does not know of its group, and of others. */
export interface PartitionSplits {
  /** As in SplittingOptions. */
  splitOffAt: (partition: number, entry: SplitEntry, rangeEnd: number) => SplitOff | undefined;
  putReplica: (
    partition: number,
    splitOff: SplitOff,
    keys: SlotKeys,
    range: RangeRow,
    batch: RowBatch,
  ) => boolean;
  /** The new partition's replica is durable. */
  open: (partition: Partition, child: number) => void;
}

/** What all partitions of a node share. */
export interface PartitionEnvironment extends CopyEnvironment, ViewEnvironment {
  jobs: JobRunner;
  model: Model;
  random: Random;
  foldCache: FoldCache;
  /** @param range of the partition */
  sessionToken: (range: KeyRange, position: MarkedPosition) => string;
  encodeCursor: (cursor: Cursor) => Uint8Array;
  /** What the cluster has agreed to use: entries and rows of later kinds have to wait. */
  featureLevel: () => number;
  splits: PartitionSplits;
  /** A restore has closed or opened a partition. */
  onRestoration: () => void;
}

/**
 * One key range: turns requests into log entries, entries into rows, rows into states and events. It knows nothing
 * of how its log makes entries durable.
 */
export class Partition {
  readonly number: number;
  /** As the cluster was founded; undefined: it was split off since. */
  readonly foundedRange: KeyRange | undefined;
  readonly keys: SlotKeys;
  /** What the partition's log drives. */
  readonly machine: PartitionStateMachine;
  /** Appends, writes of values and removals. */
  readonly writes: CustomerWrites;
  /** Who keeps states of this copy. */
  readonly interests = new Interests();
  private readonly environment: PartitionEnvironment;
  private readonly rows: CustomerRows;
  private readonly keepers: CheckpointRows;
  readonly consumers: PartitionConsumers;
  private readonly backupRestore: PartitionRestore;
  /** Its indexes and projections. */
  readonly views: ViewsJob;
  readonly copy: PartitionCopy;
  readonly reads: CustomerReads;
  readonly lookups: Lookups;
  private readonly foldedStates: FoldedStateWriter;
  private readonly eraser: Eraser;
  private readonly positions: Positions;
  private readonly histories: Histories;
  private readonly expiries: Expiries;
  private readonly retention: Retention;
  readonly splitting: Splitting;
  readonly restoration: Restoration;
  /** There may be something removed to be cleared from disk. */
  hasErasures = true;
  /** Of customers that have left with a split. */
  private readonly leftovers: Leftovers;
  /** About what its rows take on disk, as they were measured last. */
  sizeBytes = 0;

  constructor(
    number: number,
    { range, foundedRange }: { range: KeyRange; foundedRange: KeyRange | undefined },
    slot: number,
    environment: PartitionEnvironment,
  ) {
    this.number = number;
    this.foundedRange = foundedRange;
    const copy = new PartitionCopy(number, range, slot, environment);
    this.copy = copy;
    this.keys = copy.keys;
    this.environment = environment;
    this.positions = new Positions(copy, environment.sessionToken);
    const { storage, digest, writes, clock } = environment;
    const cache = environment.foldCache.of(slot);
    this.rows = copy.customers;
    this.writes = new CustomerWrites(environment, copy, this.positions);
    const source = { partition: number, storage, keys: this.keys, rows: this.rows, digest };
    this.histories = new Histories(source, environment);
    this.expiries = new Expiries(copy, (entry) => {
      const deadlineMs = clock.monotonicMs() + OWN_DEADLINE_MS;
      return this.attachedLog.propose(entry, { deadlineMs });
    });
    this.foldedStates = new FoldedStateWriter(this.keys, this.rows, writes, clock);
    this.lookups = new Lookups(copy, cache, this.foldedStates);
    this.reads = new CustomerReads(copy, environment.model, this.positions, this.lookups);
    this.eraser = new Eraser(storage, this.keys, digest, writes, clock, () => this.splitting.copy);
    const wasSplit = () => !isSameRange(this.range, this.foundedRange);
    this.leftovers = new Leftovers({ storage, keys: this.keys }, writes, wasSplit);
    this.keepers = copy.checkpoints;
    const host = {
      environment,
      keys: this.keys,
      rows: this.rows,
      keepers: this.keepers,
      guard: { run: <Result>(read: () => Result) => this.scope().read(read) },
      lookups: this.lookups,
      log: () => this.attachedLog,
      partition: this,
    };
    this.views = new ViewsJob(copy, this.lookups, environment);
    environment.jobs.add(copy, this.views);
    this.consumers = new PartitionConsumers(host);
    this.splitting = new Splitting({
      ...{ storage, writes, keys: this.keys, keepers: this.keepers },
      splitOffAt: (...entry) => environment.splits.splitOffAt(number, ...entry),
      putReplica: (...split) => environment.splits.putReplica(number, ...split),
      copy,
      onNarrowed: (narrowed) => {
        copy.narrow(narrowed);
        this.forgetDeparted();
      },
      onOpened: () => {
        copy.endScopes(movedOn());
        this.forgetDeparted();
      },
    });
    this.retention = this.retentionOfStreams();
    this.restoration = copy.restoration;
    this.backupRestore = new PartitionRestore(copy, environment.model);
    this.machine = new PartitionStateMachine({
      keys: this.keys,
      rows: this.rows,
      keepers: this.keepers,
      foldCache: cache,
      copy,
      interests: this.interests,
      onRemoval: () => {
        this.hasErasures = true;
      },
      onExpiry: (atMs) => this.expiries.note(atMs),
      splitting: this.splitting,
      onLeftover: () => {
        this.leftovers.note();
      },
      onForgotten: () => this.leftovers.markForgotten(),
      onSplit: (child) => {
        this.leftovers.note();
        environment.splits.open(this, child);
      },
      restoration: this.restoration,
      onRestoration: () => {
        // All of them have seen an empty partition.
        copy.endScopes(beingRestored());
        this.interests.close();
        this.expiries.note(0);
        environment.onRestoration();
      },
      retention: this.retention,
    });
  }

  /** Which hashes it has. Less once it is split. */
  get range(): KeyRange {
    return this.keys.range;
  }

  /** Gives the partition its log; what that has applied already is on disk. */
  attach(log: PartitionLog<LogEntry, Outcome>): void {
    this.copy.attach(log);
    this.machine.startAt(log.appliedIndex, log.appendIdsUntilMs);
  }

  /** Another copy has taken this one's place: its rows may go at any time. */
  retire(error: RingfoldError): void {
    this.copy.retire(error);
    this.foldedStates.close();
    this.copy.wakeFeeds();
    this.interests.close();
  }

  /** @throws STORAGE_DAMAGED, UNAVAILABLE when this copy is not to be read */
  checkServing(): void {
    this.copy.checkServing();
  }

  /** Opens a scope for a request. */
  scope(): PartitionScope {
    return new PartitionScope(this.copy);
  }

  private forgetDeparted(): void {
    this.interests.endUnless((customerId) => this.keys.has(customerHash('', customerId)));
  }

  get operations(): number {
    return this.copy.operations;
  }

  private async *iterate<Item>(items: AsyncIterable<Item>): AsyncIterable<Item> {
    const scope = this.scope();
    try {
      yield* items;
    } catch (thrown) {
      throw scope.report(thrown);
    }
  }

  // ---- requests

  getValues(...call: Parameters<CustomerReads['values']>) {
    return this.reads.values(...call);
  }

  get(request: PlacedRead<GetRequest>, hash: number, room?: AnswerRoom) {
    return this.reads.get(request, hash, room);
  }

  read(...call: Parameters<CustomerReads['read']>) {
    return this.reads.read(...call);
  }

  async explain(request: ExplainRequest, hash: number, context: CallContext): Promise<Explanation> {
    return await this.reads.explain(request, hash, context);
  }

  /** Of one customer, or of all, as of the call. @throws UNAVAILABLE when the partition is split meanwhile */
  async *export({
    customerId,
    after,
    lastHash = this.range.end - 1,
  }: ExportRequest): AsyncIterable<ExportChunk> {
    const { range } = this;
    // The rows of those who leave are cleared from then on: who comes next is not known any more.
    const checkWhole = () => {
      this.checkServing();
      if (this.range !== range || range.end !== lastHash + 1) throw movedOn();
    };
    const lastIndex = await this.readIndex();
    checkWhole();
    const chunks = withStatesBefore(this.copy, this.histories.export(customerId, after, lastIndex));
    for await (const chunk of this.iterate(chunks)) {
      checkWhole();
      yield chunk;
    }
    // The rows of a copy that was replaced meanwhile are being cleared: their end is not that of the export.
    checkWhole();
  }

  /**
   * All that is stored, or what is new since an earlier snapshot, as of one moment after the call.
   * @throws INVALID_ARGUMENT when `since` is no position of this partition's history; UNAVAILABLE when the partition is split
   * meanwhile
   */
  async *snapshot({ since, removalsOnly }: SnapshotRequest): AsyncIterable<SnapshotPiece> {
    const { range } = this;
    // Append ids of removed customers are read as they are by now.
    const checkWhole = () => {
      this.checkServing();
      if (this.range !== range) throw movedOn();
    };
    await this.readIndex();
    const { writes, clock } = this.environment;
    const chunks = this.histories.snapshot({ since, removalsOnly, writes, clock, marks: () => this.marks });
    for await (const chunk of this.iterate(chunks)) {
      checkWhole();
      // The rows may not know of a split yet.
      if (chunk.moment !== undefined && chunk.moment.end !== range.end) throw movedOn();
      yield chunk;
    }
    checkWhole();
  }

  async restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    this.checkServing();
    if (!this.keys.has(history.customerHash)) throw movedOn();
    checkFeatureLevel(this.environment.featureLevel(), FEATURE_LEVELS.restoredHistories, 'restore histories');
    if (history.values !== undefined)
      checkFeatureLevel(this.environment.featureLevel(), FEATURE_LEVELS.customerValues, 'keep values');
    checkRestoredEventLevels(history.events, this.environment.model, this.environment.featureLevel());
    const restoring = {
      stampedAtMs: this.environment.clock.nowMs(),
      principal: context.principal,
      keepsAudits: this.environment.featureLevel() >= FEATURE_LEVELS.accounts,
      keepsImportMarks: this.environment.featureLevel() >= FEATURE_LEVELS.importedEvents,
      keepsVersions: this.environment.featureLevel() >= FEATURE_LEVELS.keptVersions,
      propose: (entry: LogEntry) => this.attachedLog.propose(entry, context),
      caughtUp: () => this.readIndex(),
    };
    if (history.events.some(({ stateBefore }) => stateBefore !== undefined)) {
      const what = 'restore streams without their oldest events';
      checkFeatureLevel(this.environment.featureLevel(), FEATURE_LEVELS.retention, what);
      await restoreStatesBefore(history, restoring);
    }
    const { index, ...counts } = await this.scope().read(() => this.histories.restore(history, restoring));
    return { ...counts, sessionToken: this.positions.writeToken(history.customerHash, index) };
  }

  /** The leader's share of a step of the restore of a whole backup. */
  restoreBackup(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    return this.backupRestore.take(step, context);
  }

  /** A subscriber's way through this partition. `encodeCursor` errors aside, `step` may fail with STORAGE_DAMAGED. */
  feed(
    filter: FeedFilter,
    cursor: Cursor,
    encodeCursor = (cursor: Cursor, range: KeyRange) => this.encodeCursor(cursor, range),
  ): Feed {
    const scope = this.scope();
    return new Feed(scope, this.environment.model, filter, cursor, (after) =>
      encodeCursor(after, scope.range),
    );
  }

  /** Calls `listener` after every batch that brought something new; returns how to stop that. */
  follow(listener: () => void): () => void {
    return this.copy.followEntries(listener);
  }

  get appliedIndex(): number {
    return this.attachedLog.appliedIndex;
  }

  /** What tells the history of this partition from that of another copy of it. */
  get marks(): HistoryMarks {
    return this.attachedLog.marks;
  }

  /** With what the cursor can be judged by. @param range that the cursor is of */
  encodeCursor(cursor: Cursor, range = this.range): Uint8Array {
    const { fromIndex, sentEvents, scan, appliedIndexMin, inherited } = cursor;
    const mark = this.marks.at(reachedIndex(cursor));
    const named = { mark, range: this.namedRange(range) };
    return this.environment.encodeCursor({
      fromIndex,
      sentEvents,
      scan,
      appliedIndexMin,
      inherited,
      ...named,
    });
  }

  /** Positions name a range that is not as the cluster was founded. */
  private namedRange(range: KeyRange): KeyRange | undefined {
    return isSameRange(range, this.foundedRange) ? undefined : range;
  }

  /**
   * Up to where the partition was committed at some moment after the call; all of that is readable here.
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  async readIndex(): Promise<number> {
    return await this.readIndexNow();
  }

  /** As `readIndex`, without a turn of the event loop where nothing has to be waited for. */
  readIndexNow(): number | Promise<number> {
    this.checkServing();
    const barrier = this.attachedLog.readBarrier();
    return barrier === undefined ? this.appliedIndex : barrier.then(() => this.appliedIndex);
  }

  /** Resolves when the commit has reached this copy. @throws UNAVAILABLE when it takes too long */
  async whenApplied(index: number): Promise<void> {
    await this.attachedLog.whenApplied(index);
  }

  /** Proposes to give the hashes from `atHash` on to a new partition. @throws UNAVAILABLE when a replica is not ready */
  async split(
    split: Pick<SplitEntry, 'child' | 'atHash' | 'ready' | 'leader'>,
    deadlineMs: number,
  ): Promise<void> {
    const stampedAtMs = this.environment.clock.nowMs();
    const entry: SplitEntry = { kind: 'split', space: '', customerId: '', actor: '', stampedAtMs, ...split };
    const outcome = await this.attachedLog.propose(entry, { deadlineMs });
    if (outcome.kind === 'refused') throw outcome.error;
    if (outcome.kind === 'split' && outcome.isApplied) return;
    throw new RingfoldError(
      'UNAVAILABLE',
      'not all replicas have a copy of the part that is to be split off',
    );
  }

  /** Resolves when the rows of all that is applied by now are on disk. @throws UNAVAILABLE when that takes long */
  async whenDurable(): Promise<void> {
    await this.attachedLog.whenApplied(this.machine.lastIndex);
  }

  /** Another copy has taken this one's place. */
  get isRetired(): boolean {
    return this.copy.isRetired;
  }

  // ---- care

  /** Deletes values whose time is over. For the leader. @throws what proposing fails with: it is tried again */
  async expire(): Promise<void> {
    if (this.quarantine !== undefined || this.copy.isRetired) return;
    await this.scope().read(() => this.expiries.run(this.environment.clock.nowMs()));
  }

  /** Cuts streams that have more events than their aggregate retains. For the leader. @throws as `Retention.run` */
  async retain(): Promise<void> {
    if (this.quarantine !== undefined || this.copy.isRetired) return;
    if (this.environment.featureLevel() < FEATURE_LEVELS.retention) return;
    await this.scope().read(() => this.retention.run());
  }

  /** @throws INVALID_MODEL when there are states that the model can neither take nor fold again */
  async checkTruncations(): Promise<void> {
    try {
      await refuseOutdatedTruncations(this.copy, this.environment.model);
    } catch (thrown) {
      const error = this.copy.report(thrown);
      // A damaged partition is not served; the others are.
      if (this.quarantine === undefined) throw error;
    }
  }

  /**
   * Clears removed streams from disk. Returns how many. What is removed meanwhile is for the next time, and so is what
   * could not be cleared.
   */
  async erase(
    isStopped: () => boolean = () => false,
    dropLog: () => Promise<boolean> = async () => true,
  ): Promise<number> {
    if (this.quarantine !== undefined || this.copy.isRetired) return 0;
    const isOver = () => isStopped() || this.copy.isRetired;
    try {
      if (this.leftovers.isDue) await this.leftovers.clear(isOver, dropLog);
    } catch (error) {
      throw this.copy.report(error);
    }
    await this.clearDropped(isOver);
    if (!this.hasErasures) return 0;
    this.hasErasures = false;
    try {
      const { streams, isDone } = await this.eraser.run(isOver, dropLog);
      this.hasErasures ||= !isDone;
      if (streams > 0) this.machine.tail.forgetRemovedCustomers();
      return streams;
    } catch (error) {
      this.hasErasures = true;
      throw this.copy.report(error);
    }
  }

  private async clearDropped(isStopped: () => boolean): Promise<void> {
    const { keepers } = this;
    if (!keepers.hasDropped) return;
    const { storage, writes } = this.environment;
    const options = { storage, writes, keys: this.keys, keepers: () => keepers.published() };
    keepers.hasDropped = false;
    try {
      keepers.hasDropped ||= !(await clearDropped(options, isStopped));
    } catch (error) {
      keepers.hasDropped = true;
      throw this.copy.report(error);
    }
  }

  /** Clearing goes on as soon as scans have ended that are open. */
  get isErasing(): boolean {
    return this.quarantine === undefined && (this.leftovers.isUrgent || this.eraser.isWaitingForScans);
  }

  /** Why the partition does not serve, if so. */
  get quarantine(): RingfoldError | undefined {
    return this.copy.quarantine;
  }

  quarantineFor(reason: string): void {
    this.copy.quarantineFor(reason);
  }

  /** For those who read this partition's rows themselves. Returns what to tell the caller. */
  reportDamage(thrown: unknown): RingfoldError {
    return this.copy.report(thrown);
  }

  private retentionOfStreams(): Retention {
    const { storage, model, clock } = this.environment;
    return new Retention({
      ...{ storage, model, clock, keys: this.keys, rows: this.rows, keepers: () => this.keepers.published() },
      isBuilding: (aggregateType) => this.views.isBuilding(aggregateType),
      stateAt: (address, aggregateType, revision) =>
        this.lookups.find(address, model.aggregate(aggregateType), { kind: 'revision', revision }),
      propose: (entry) => {
        // As with indexes: what was read may be of a copy that was replaced.
        this.checkServing();
        return this.attachedLog.propose(entry, { deadlineMs: clock.monotonicMs() + OWN_DEADLINE_MS });
      },
    });
  }

  private get attachedLog(): PartitionLog<LogEntry, Outcome> {
    return this.copy.log;
  }
}
