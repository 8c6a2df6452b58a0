import type { RangeRow, SplitOff } from '../codec/replica-rows.js';
import type { PartitionRestoreStep, RestoredPartition } from '../core/backup-restore.js';
import type { SnapshotPiece, SnapshotRequest } from '../core/cluster-admin.js';
import type {
  AnswerRoom,
  CallContext,
  Consistency,
  CustomerHistory,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
  RestoreResult,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { FEATURE_LEVELS } from '../core/feature-levels.js';
import { customerHash } from '../core/hash.js';
import type { KeyPage } from '../core/key-pages.js';
import { isSameRange, type KeyRange } from '../core/key-range.js';
import type { Aggregate } from '../core/model/aggregate.js';
import type { Model } from '../core/model/model.js';
import { type Cursor, reachedIndex } from '../core/stream/cursor.js';
import type { HistoryMarks, MarkedPosition } from '../core/stream/history-marks.js';
import type { LogEntry, SplitEntry } from '../core/stream/log-entry.js';
import { type FoldedState, headOf } from '../core/stream/records.js';
import { assert } from '../lib/assert.js';
import type { BackgroundWrites } from '../ports/background-writes.js';
import type { Clock } from '../ports/clock.js';
import type { Digest } from '../ports/digest.js';
import type { PartitionLog } from '../ports/partition-log.js';
import type { Random } from '../ports/random.js';
import type { RowBatch, Storage } from '../ports/storage.js';
import { PartitionConsumers } from './consumers/partition-consumers.js';
import { Eraser } from './erasure/eraser.js';
import { Feed } from './feed/feed.js';
import type { FeedFilter } from './feed/feed-step.js';
import { Histories } from './history/histories.js';
import { checkFeatureLevel } from './history/restore-history.js';
import { explainValue } from './read/explain-value.js';
import type { FoldCache, SlotFoldCache } from './read/fold-cache.js';
import { FoldedStateWriter } from './read/folded-state-writer.js';
import { Interests } from './read/interests.js';
import { type Found, Lookups } from './read/lookup.js';
import { newestShape } from './read/newest-shape.js';
import { Positions } from './read/positions.js';
import { readStream } from './read/stream-reader.js';
import { PartitionRestore } from './restore/partition-restore.js';
import { beingRestored, Restoration } from './restore/restoration.js';
import { RestoredCheckpoints } from './restore/restored-checkpoints.js';
import { restoreStatesBefore, withStatesBefore } from './retention/exported-truncations.js';
import { Retention } from './retention/retention.js';
import { refuseOutdatedTruncations } from './retention/truncated-states.js';
import { CheckpointRows } from './rows/checkpoint-rows.js';
import { type CustomerRecordCache, CustomerRows } from './rows/customer-rows.js';
import { DamageGuard } from './rows/damage-guard.js';
import { type CustomerAddress, customerAddress, SlotKeys } from './rows/keys.js';
import { Leftovers } from './split/leftovers.js';
import { movedOn, Splitting } from './split/splitting.js';
import { Expiries } from './values/expiries.js';
import { readValues, type ValuesSource } from './values/values.js';
import { clearDropped } from './views/clear-dropped.js';
import type { Derived, ViewProblem } from './views/derive-step.js';
import type { DerivedData, DerivedQuery } from './views/derived-data.js';
import type { SharedTimeSlice } from './views/shared-time-slice.js';
import { derivedData } from './views/view-host.js';
import { checkRestoredEventLevels } from './write/customer-event-levels.js';
import { CustomerWrites } from './write/customer-writes.js';
import type { Outcome } from './write/outcome.js';
import { PartitionStateMachine } from './write/state-machine.js';

/** A read whose session token was looked at. */
export type PlacedRead<Request> = Request & {
  /** What must be applied here first, with consistency `session`. */
  session?: MarkedPosition;
  /** Where the state of `notModifiedSince` was answered; undefined when that is not known. */
  held?: MarkedPosition;
  /** A state that was recorded later counts as modified: before a restore, its revision may have been another state. */
  comparableUntilMs?: number;
};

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
export interface PartitionEnvironment {
  storage: Storage;
  model: Model;
  clock: Clock;
  random: Random;
  digest: Digest;
  writes: BackgroundWrites;
  foldCache: FoldCache;
  customerCache: CustomerRecordCache;
  tailSizeBytesMax: number;
  /** @param range of the partition */
  sessionToken: (range: KeyRange, position: MarkedPosition) => string;
  encodeCursor: (cursor: Cursor) => Uint8Array;
  /** What the cluster has agreed to use: entries and rows of later kinds have to wait. */
  featureLevel: () => number;
  /** For those who count events in the background. */
  turns: SharedTimeSlice;
  onViewProblem: (definition: Derived, trouble: ViewProblem) => void;
  splits: PartitionSplits;
  /** The last restore that this node knows to be finished. */
  finishedRestoreId: () => string | undefined;
  /** A restore has closed or opened a partition. */
  onRestoration: () => void;
  /** A row of the partition is damaged: it has stopped serving. */
  onDamage: (partition: number, error: RingfoldError) => void;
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
  private readonly restoredCheckpoints: RestoredCheckpoints;
  /** Its indexes and projections. */
  readonly derived: DerivedData;
  private readonly foldCache: SlotFoldCache;
  private readonly lookups: Lookups;
  private readonly foldedStates: FoldedStateWriter;
  private readonly eraser: Eraser;
  private readonly guard: DamageGuard;
  private readonly positions: Positions;
  private readonly histories: Histories;
  private readonly values: ValuesSource;
  private readonly expiries: Expiries;
  private readonly retention: Retention;
  readonly splitting: Splitting;
  readonly restoration: Restoration;
  private readonly newest: (event: RecordedEvent) => RecordedEvent;
  private log: PartitionLog<LogEntry, Outcome> | undefined;
  /** There may be something removed to be cleared from disk. */
  hasErasures = true;
  /** Of customers that have left with a split. */
  private readonly leftovers: Leftovers;
  private retired: RingfoldError | undefined;
  /** About what its rows take on disk, as they were measured last. */
  sizeBytes = 0;
  /** Requests that it has served. */
  operations = 0;

  constructor(
    number: number,
    { range, foundedRange }: { range: KeyRange; foundedRange: KeyRange | undefined },
    slot: number,
    environment: PartitionEnvironment,
  ) {
    this.number = number;
    this.foundedRange = foundedRange;
    this.keys = new SlotKeys(slot);
    this.keys.range = range;
    this.guard = new DamageGuard(number, () => this.range, environment.onDamage);
    this.environment = environment;
    this.newest = newestShape(environment.model);
    this.positions = new Positions({
      log: () => this.attachedLog,
      encodeToken: (position) => environment.sessionToken(this.range, position),
    });
    const { storage, digest, writes, clock } = environment;
    this.foldCache = environment.foldCache.of(slot);
    const cache = this.foldCache;
    this.rows = new CustomerRows(storage, this.keys, digest, environment.customerCache);
    this.writes = new CustomerWrites(environment, {
      storage,
      keys: this.keys,
      rows: this.rows,
      guard: this.guard,
      log: () => this.attachedLog,
      checkServing: () => this.checkServing(),
      tokenFor: (hash, index) => this.tokenFor(hash, index),
      onDone: () => this.operations++,
    });
    const source = { partition: number, storage, keys: this.keys, rows: this.rows, digest };
    this.histories = new Histories(source, environment);
    this.values = { storage, keys: this.keys, rows: this.rows };
    this.expiries = new Expiries(this.values, (entry) => {
      const deadlineMs = clock.monotonicMs() + OWN_DEADLINE_MS;
      return this.attachedLog.propose(entry, { deadlineMs });
    });
    this.foldedStates = new FoldedStateWriter(this.keys, this.rows, writes, clock);
    const worthStoring = (address: CustomerAddress, type: string, folded: FoldedState) =>
      this.foldedStates.offer(address, type, folded);
    this.lookups = new Lookups({ storage, keys: this.keys, rows: this.rows, cache, clock, worthStoring });
    this.eraser = new Eraser(storage, this.keys, digest, writes, clock, () => this.splitting.copy);
    const wasSplit = () => !isSameRange(this.range, this.foundedRange);
    this.leftovers = new Leftovers({ storage, keys: this.keys }, writes, wasSplit);
    this.keepers = new CheckpointRows(storage, this.keys);
    const host = {
      environment,
      keys: this.keys,
      rows: this.rows,
      keepers: this.keepers,
      guard: this.guard,
      lookups: this.lookups,
      log: () => this.attachedLog,
      partition: this,
    };
    this.derived = derivedData(host);
    this.consumers = new PartitionConsumers(host);
    this.splitting = new Splitting({
      ...{ storage, writes, keys: this.keys, keepers: this.keepers },
      splitOffAt: (...entry) => environment.splits.splitOffAt(number, ...entry),
      putReplica: (...split) => environment.splits.putReplica(number, ...split),
      onNarrowed: () => {
        this.interests.endUnless((customerId) => this.keys.has(customerHash('', customerId)));
        // What it has read is of more customers.
        this.derived.close();
      },
    });
    this.retention = this.retentionOfStreams();
    this.restoration = new Restoration({ ...environment, keys: this.keys });
    this.restoredCheckpoints = new RestoredCheckpoints({
      ...{ model: environment.model, clock, keys: this.keys, rows: this.rows, keepers: this.keepers },
      restoration: this.restoration,
      readBarrier: () => this.attachedLog.readBarrier(),
    });
    this.machine = new PartitionStateMachine({
      keys: this.keys,
      rows: this.rows,
      keepers: this.keepers,
      foldCache: cache,
      guard: this.guard,
      interests: this.interests,
      tailSizeBytesMax: environment.tailSizeBytesMax,
      nowMs: () => clock.nowMs(),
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
        this.interests.close();
        this.derived.close();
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
    this.log = log;
    this.machine.startAt(log.appliedIndex, log.appendIdsUntilMs);
  }

  /** Another copy has taken this one's place: its rows may go at any time. */
  retire(error: RingfoldError): void {
    this.retired = error;
    this.foldedStates.close();
    this.derived.close();
    this.machine.wakeFeeds();
    this.interests.close();
  }

  /** @throws STORAGE_DAMAGED, UNAVAILABLE when this copy is not to be read */
  checkServing(): void {
    this.checkIntact();
    if (this.restoration.isClosed) throw beingRestored();
  }

  private checkIntact(): void {
    if (this.retired !== undefined) throw this.retired;
    this.guard.checkServing();
  }

  // ---- requests

  /** Of what was written. The customer may have left by the time that it is answered: then of the range before that. */
  private tokenFor(hash: number, index: number): string {
    if (this.keys.has(hash)) return this.positions.sessionToken(index);
    const position = { index, mark: this.marks.at(index) };
    return this.environment.sessionToken(this.splitting.formerRange, position);
  }

  getValues(
    request: PlacedRead<GetValuesRequest>,
    hash: number,
    room?: AnswerRoom,
  ): GetValuesResult | Promise<GetValuesResult> {
    this.checkServing();
    const address = customerAddress('', request.customerId, hash);
    const found = () => {
      if (!this.keys.has(hash)) throw movedOn();
      this.operations++;
      room?.check();
      const values = this.guard.run(() => readValues(this.values, address, request));
      room?.claim(values?.reduce((sum, { value }) => sum + value.length, 0) ?? 0);
      return values && { values, sessionToken: this.positions.sessionToken(this.appliedIndex) };
    };
    const barrier = this.barrierOf(request);
    return (barrier === undefined ? found() : undefined) ?? this.getValuesLater(found, barrier);
  }

  private async getValuesLater(
    find: () => GetValuesResult | undefined,
    barrier: Promise<void> | undefined,
  ): Promise<GetValuesResult> {
    await barrier;
    for (;;) {
      // A snapshot may have taken this copy's place meanwhile.
      this.checkServing();
      const found = find();
      if (found !== undefined) return found;
      await this.attachedLog.whenApplied(this.appliedIndex + 1);
    }
  }

  get(request: PlacedRead<GetRequest>, hash: number, room?: AnswerRoom): GetResult | Promise<GetResult> {
    this.checkServing();
    const barrier = this.barrierOf(request);
    return barrier === undefined
      ? this.getApplied(request, hash, room)
      : barrier.then(() => {
          // A snapshot may have taken this copy's place meanwhile.
          this.checkServing();
          return this.getApplied(request, hash, room);
        });
  }

  /** What a read has to wait for, if anything. */
  private barrierOf(request: {
    consistency: Consistency;
    session?: MarkedPosition;
  }): Promise<void> | undefined {
    const { consistency, session } = request;
    if (consistency === 'linearizable') return this.attachedLog.readBarrier();
    if (consistency === 'eventual' || session === undefined) return undefined;
    return this.positions.reach(session);
  }

  private getApplied(
    request: PlacedRead<GetRequest>,
    hash: number,
    room: AnswerRoom | undefined,
  ): GetResult | Promise<GetResult> {
    // Also after the barrier: the partition may have been split since the request came.
    if (!this.keys.has(hash)) throw movedOn();
    this.operations++;
    const { customerId, aggregateType, asOf } = request;
    const aggregate = this.environment.model.aggregate(aggregateType);
    if (asOf === undefined) {
      const cached = this.foldCache.get(customerId, aggregateType);
      if (cached?.current) return this.found(request, cached, room);
    }
    const address = customerAddress('', customerId, hash);
    room?.check();
    return this.guard.run(() => this.find(request, address, aggregate, room));
  }

  async *read(request: PlacedRead<ReadRequest>, hash: number): AsyncIterable<ReadBatch> {
    this.checkServing();
    this.environment.model.aggregate(request.aggregateType);
    await this.barrierOf(request);
    // A snapshot may have taken this copy's place meanwhile.
    this.checkServing();
    if (!this.keys.has(hash)) throw movedOn();
    this.operations++;
    const address = customerAddress('', request.customerId, hash);
    const currentHead = () => headOf(this.rows.published(address), request.aggregateType);
    const head = this.guard.run(currentHead);
    if (head === undefined) return;
    const source = { storage: this.environment.storage, keys: this.keys, currentHead };
    for await (const { events, lastRevision } of this.guard.iterate(
      readStream(source, address, head, request),
    )) {
      if (!this.keys.has(hash)) throw movedOn();
      yield { events: request.asStored ? events : events.map(this.newest), lastRevision };
    }
    if (!this.keys.has(hash)) throw movedOn();
  }

  /** As `DerivedData.read`. */
  readKeys(query: DerivedQuery, context: CallContext): KeyPage | Promise<KeyPage> {
    return this.guard.run(() => this.derived.read(query, context));
  }

  async explain(request: ExplainRequest, hash: number, context: CallContext): Promise<Explanation> {
    const { model, clock } = this.environment;
    const aggregate = model.aggregate(request.aggregateType);
    return await explainValue(this, { aggregate, clock }, request, hash, context);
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
    const source = { storage: this.environment.storage, keys: this.keys, rows: this.rows };
    const chunks = withStatesBefore(source, this.histories.export(customerId, after, lastIndex));
    for await (const chunk of this.guard.iterate(chunks)) {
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
    for await (const chunk of this.guard.iterate(chunks)) {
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
    const { index, ...counts } = await this.guard.run(() => this.histories.restore(history, restoring));
    return { ...counts, sessionToken: this.tokenFor(history.customerHash, index) };
  }

  /** The leader's share of a step of the restore of a whole backup. */
  restoreBackup(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    const restore = new PartitionRestore({
      ...this.environment,
      ...{ keys: this.keys, restoration: this.restoration, restoredCheckpoints: this.restoredCheckpoints },
      log: () => this.attachedLog,
      checkIntact: () => this.checkIntact(),
    });
    return this.guard.run(() => restore.take(step, context));
  }

  /** A subscriber's way through this partition. `encodeCursor` errors aside, `step` may fail with STORAGE_DAMAGED. */
  feed(
    filter: FeedFilter,
    cursor: Cursor,
    encodeCursor = (cursor: Cursor, range: KeyRange) => this.encodeCursor(cursor, range),
  ): Feed {
    this.checkServing();
    const { range } = this;
    const { storage } = this.environment;
    const { restoredAtIndex } = this.restoration;
    const source = {
      partition: this.number,
      storage,
      keys: this.keys,
      tail: () => this.machine.tail,
      appliedIndex: () => this.appliedIndex,
      encodeCursor: (cursor: Cursor) => encodeCursor(cursor, range),
      checkRange: () => {
        if (this.range !== range) throw movedOn();
        // A feed that passed the index of a restore before all its rows are there would miss them.
        if (this.restoration.isClosed || this.restoration.restoredAtIndex !== restoredAtIndex)
          throw beingRestored();
      },
      newest: this.newest,
      isTruncated: (aggregateType: string) => this.retention.appliesTo(aggregateType),
      firstRevisionOf: (customerId: string, aggregateType: string) => {
        const address = customerAddress('', customerId, customerHash('', customerId));
        return headOf(this.rows.published(address), aggregateType)?.firstRevision;
      },
    };
    return new Feed(source, filter, cursor);
  }

  /** Calls `listener` after every batch that brought something new; returns how to stop that. */
  follow(listener: () => void): () => void {
    return this.machine.follow(listener);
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
    return this.retired !== undefined;
  }

  // ---- care

  /** Deletes values whose time is over. For the leader. @throws what proposing fails with: it is tried again */
  async expire(): Promise<void> {
    if (this.quarantine !== undefined || this.retired !== undefined) return;
    await this.guard.run(() => this.expiries.run(this.environment.clock.nowMs()));
  }

  /** Cuts streams that have more events than their aggregate retains. For the leader. @throws as `Retention.run` */
  async retain(): Promise<void> {
    if (this.quarantine !== undefined || this.retired !== undefined) return;
    if (this.environment.featureLevel() < FEATURE_LEVELS.retention) return;
    await this.guard.run(() => this.retention.run());
  }

  /** @throws INVALID_MODEL when there are states that the model can neither take nor fold again */
  async checkTruncations(): Promise<void> {
    const { storage, model } = this.environment;
    try {
      await refuseOutdatedTruncations({ storage, keys: this.keys }, model);
    } catch (thrown) {
      const error = this.guard.note(thrown);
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
    if (this.quarantine !== undefined || this.retired !== undefined) return 0;
    const isOver = () => isStopped() || this.retired !== undefined;
    try {
      if (this.leftovers.isDue) await this.leftovers.clear(isOver, dropLog);
    } catch (error) {
      throw this.guard.note(error);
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
      throw this.guard.note(error);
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
      throw this.guard.note(error);
    }
  }

  /** Clearing goes on as soon as scans have ended that are open. */
  get isErasing(): boolean {
    return this.quarantine === undefined && (this.leftovers.isUrgent || this.eraser.isWaitingForScans);
  }

  /** Why the partition does not serve, if so. */
  get quarantine(): RingfoldError | undefined {
    return this.guard.quarantine;
  }

  quarantineFor(reason: string): void {
    this.guard.quarantineFor(reason);
  }

  /** For those who read this partition's rows themselves. Returns what to tell the caller. */
  reportDamage(thrown: unknown): RingfoldError {
    return this.guard.note(thrown);
  }

  private retentionOfStreams(): Retention {
    const { storage, model, clock } = this.environment;
    return new Retention({
      ...{ storage, model, clock, keys: this.keys, rows: this.rows, keepers: () => this.keepers.published() },
      isBuilding: (aggregateType) => this.derived.isBuilding(aggregateType),
      stateAt: (address, aggregateType, revision) =>
        this.lookups.find(address, model.aggregate(aggregateType), { kind: 'revision', revision }),
      propose: (entry) => {
        // As with indexes: what was read may be of a copy that was replaced.
        this.checkServing();
        return this.attachedLog.propose(entry, { deadlineMs: clock.monotonicMs() + OWN_DEADLINE_MS });
      },
    });
  }

  private find(
    request: PlacedRead<GetRequest>,
    address: CustomerAddress,
    aggregate: Aggregate,
    room: AnswerRoom | undefined,
  ): GetResult | Promise<GetResult> {
    const found = this.lookups.find(address, aggregate, request.asOf);
    return found instanceof Promise
      ? found.then((late) => {
          if (!this.keys.has(address.hash)) throw movedOn();
          return this.answer(request, late, room);
        })
      : this.answer(request, found, room);
  }

  private answer(request: PlacedRead<GetRequest>, found: Found, room: AnswerRoom | undefined): GetResult {
    if (found.status === 'found') return this.found(request, found.folded, room);
    return { sessionToken: this.positions.sessionToken(this.appliedIndex), ...found };
  }

  private found(
    request: PlacedRead<GetRequest>,
    folded: FoldedState,
    room: AnswerRoom | undefined,
  ): GetResult {
    const { revision, stateVersion, recordedAtMs, state } = folded;
    const sessionToken = this.positions.sessionToken(this.appliedIndex);
    const since = request.notModifiedSince;
    const isSame = since?.revision === revision && since.stateVersion === stateVersion;
    const isComparable = recordedAtMs <= (request.comparableUntilMs ?? recordedAtMs);
    if (isSame && isComparable && this.positions.isStateOfHere(since, request.held)) {
      return { status: 'not_modified', revision, stateVersion, recordedAtMs, sessionToken };
    }
    room?.claim(state.length);
    return { status: 'found', state, revision, stateVersion, recordedAtMs, sessionToken };
  }

  private get attachedLog(): PartitionLog<LogEntry, Outcome> {
    assert(this.log !== undefined, 'a partition has a log before it is used');
    return this.log;
  }
}
