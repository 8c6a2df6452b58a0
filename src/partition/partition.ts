/**
 * A partition is one range of customer hashes, on any engine. `write/` turns requests into log entries and entries into
 * rows. `read/` and `feed/` turn rows into states and events. Background work runs as jobs (`jobs.ts`).
 *
 * - Replicated rows change by log entries, which every replica decides alike.
 * - Readers see a row only once it is durable.
 * - A job reaches the partition only through a scope (`partition-scope.ts`). A split, a restore or damage ends the
 *   scope, so stale work cannot write. The scope of a leader's job also ends with the leadership.
 */

import type { PartitionRestoreStep, RestoredPartition } from '../core/backup-restore.js';
import type { CallContext } from '../core/customer-store.js';
import type { RingfoldError } from '../core/errors.js';
import { isSameRange, type KeyRange } from '../core/key-range.js';
import type { Cursor } from '../core/stream/cursor.js';
import type { LogEntry } from '../core/stream/log-entry.js';
import type { TermMarks } from '../core/stream/term-marks.js';
import type { Cancel } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { PartitionLog } from '../ports/partition-log.js';
import type { Random } from '../ports/random.js';
import { PartitionConsumers } from './consumers/partition-consumers.js';
import type { ReadAhead } from './consumers/read-ahead.js';
import { Eraser } from './erasure/eraser.js';
import { ErasureJob, type ErasureRounds } from './erasure/erasure-job.js';
import { type RemovalEnvironment, Removals } from './erasure/removals.js';
import { RemovedKeysJob } from './erasure/removed-keys-job.js';
import { TotalsCatchUp } from './erasure/totals-catch-up.js';
import { Feeds } from './feed/subscriber-feeds.js';
import type { FeedEnvironment } from './feed/truncation-gaps.js';
import { Histories } from './history/histories.js';
import type { Job, JobRunner } from './jobs.js';
import { type CopyEnvironment, PartitionCopy } from './partition-copy.js';
import { PartitionScope } from './partition-scope.js';
import { CustomerReads } from './read/customer-reads.js';
import { CopyFoldCache, type FoldCache } from './read/fold-cache.js';
import { FoldedStatesJob } from './read/folded-states-job.js';
import { Lookups } from './read/lookup.js';
import { type EncodeSessionToken, Positions } from './read/session-positions.js';
import { StateWatchers } from './read/state-watchers.js';
import { Redactions } from './redaction/redactions.js';
import { PartitionRestore } from './restore/partition-restore.js';
import type { RestoreStatus } from './restore/restore-status.js';
import { type RetentionEnvironment, RetentionJob } from './retention/retention-job.js';
import { refuseOutdatedTruncations } from './retention/truncated-states.js';
import type { SlotKeys } from './rows/keys.js';
import { SplitCopyJob } from './split/copy-job.js';
import { type PartitionSplits, Splitting } from './split/splitting.js';
import { KeyChecks, type KeyEnvironment } from './unique/key-checks.js';
import { RecentKeys } from './unique/recent-keys.js';
import { ExpiryJob } from './values/expiry-job.js';
import type { ViewEnvironment } from './views/derive-step.js';
import { PostingFiltersJob } from './views/posting-filters-job.js';
import { ViewsJob } from './views/views-job.js';
import { CustomerWrites } from './write/customer-writes.js';
import type { Outcome } from './write/outcome.js';
import type { RuleEnvironment } from './write/rule-checked-writes.js';
import { PartitionStateMachine } from './write/state-machine.js';

/** What all partitions of a node share. */
export interface PartitionEnvironment
  extends CopyEnvironment,
    FeedEnvironment,
    ViewEnvironment,
    RemovalEnvironment,
    RetentionEnvironment,
    KeyEnvironment,
    RuleEnvironment {
  jobs: JobRunner;
  /** Jobs of the node's services, which run on every partition beside its own. */
  sharedJobs: readonly Job[];
  random: Random;
  logger: Logger;
  foldCache: FoldCache;
  readAhead: ReadAhead;
  erasureRounds: ErasureRounds;
  /** Whether a split may have left rows of these customers in the files of any partition on this node. */
  hasSplitLeftovers: (range: KeyRange) => boolean;
  sessionToken: EncodeSessionToken;
  splits: PartitionSplits;
  /** A restore has closed or opened a partition. */
  onRestoration: () => void;
}

/**
 * One key range on this node. It puts together the parts that turn requests into log entries, entries into rows, and rows
 * into states and events. None of them knows how the log makes entries durable.
 */
export class Partition {
  readonly number: number;
  /** The range when the cluster was founded. Undefined for a partition that was split off since. */
  readonly foundedRange: KeyRange | undefined;
  readonly copy: PartitionCopy;
  readonly keys: SlotKeys;
  readonly restoration: RestoreStatus;
  /** What the partition's log drives. */
  readonly machine: PartitionStateMachine;
  readonly splitting: Splitting;
  /** The watchers of this copy's states. */
  readonly watchers = new StateWatchers();

  readonly reads: CustomerReads;
  readonly writes: CustomerWrites;
  readonly removals: Removals;
  readonly redactions: Redactions;
  readonly feeds: Feeds;
  readonly histories: Histories;
  readonly consumers: PartitionConsumers;

  readonly views: ViewsJob;
  /** Undefined if no unique index is enforced. */
  readonly recentKeys: RecentKeys | undefined;
  readonly expiry = new ExpiryJob();
  readonly retention: RetentionJob;
  readonly erasure: ErasureJob;
  readonly splitCopy: SplitCopyJob;

  /** The approximate size of its rows on disk, as last measured. */
  sizeBytes = 0;
  private readonly environment: PartitionEnvironment;
  private readonly backupRestore: PartitionRestore;
  private readonly jobs: readonly Job[];

  constructor(
    number: number,
    { range, foundedRange }: { range: KeyRange; foundedRange: KeyRange | undefined },
    slot: number,
    environment: PartitionEnvironment,
  ) {
    const { model, clock, digest, erasureRounds, logger } = environment;
    const { watchers, expiry } = this;
    const copy = new PartitionCopy(number, range, slot, environment);
    this.number = number;
    this.foundedRange = foundedRange;
    this.environment = environment;
    this.copy = copy;
    this.keys = copy.keys;
    this.restoration = copy.restoration;

    const foldCache = new CopyFoldCache(environment.foldCache);
    copy.addCache(foldCache);
    const foldedStates = new FoldedStatesJob();
    const lookups = new Lookups(copy, foldCache, foldedStates);
    const positions = new Positions(copy, environment.sessionToken);
    this.reads = new CustomerReads(copy, model, positions, lookups);
    this.views = new ViewsJob(copy, lookups, environment, (record) => this.consumers.isRunning(record));
    const catchUp = new TotalsCatchUp(this.views);
    this.removals = new Removals(copy, environment, catchUp);
    const { uniqueIndexes } = environment;
    const recentKeys = uniqueIndexes.length === 0 ? undefined : new RecentKeys(uniqueIndexes);
    this.recentKeys = recentKeys;
    this.writes = new CustomerWrites(
      environment,
      copy,
      positions,
      this.reads,
      this.removals,
      (entries, writes) => this.views.pace(entries, writes),
      recentKeys && new KeyChecks(environment, copy, lookups, this.views),
    );
    this.feeds = new Feeds(copy, environment, foundedRange);
    this.histories = new Histories(copy, positions, environment);
    this.consumers = new PartitionConsumers(copy, environment.jobs, this.writes, environment);
    this.backupRestore = new PartitionRestore(copy, model);
    let { published } = copy.restoration;
    copy.followState(() => {
      if (published !== copy.restoration.published) environment.onRestoration();
      published = copy.restoration.published;
    });

    const splitting = new Splitting(copy, environment.splits, watchers);
    const eraser = new Eraser(digest, splitting, clock.monotonicMs());
    this.splitting = splitting;
    this.retention = new RetentionJob(environment, lookups, this.views);
    const hasSplitLeftovers = () => environment.hasSplitLeftovers(this.range);
    this.erasure = new ErasureJob(eraser, copy.checkpoints, erasureRounds, hasSplitLeftovers, logger);
    const { views, retention, erasure } = this;
    this.redactions = new Redactions({ copy, positions, writes: this.writes, catchUp }, environment);
    this.machine = new PartitionStateMachine({
      copy,
      foldCache,
      watchers,
      splitting,
      recentKeys,
      expiry,
      retention,
      erasure,
    });
    this.splitCopy = new SplitCopyJob(splitting, this.machine);
    this.jobs = [
      views,
      new PostingFiltersJob(copy.checkpoints),
      new RemovedKeysJob(),
      expiry,
      foldedStates,
      retention,
      erasure,
      this.splitCopy,
      ...environment.sharedJobs,
    ];
  }

  /** The partition's range of customer hashes. A split narrows it. */
  get range(): KeyRange {
    return this.keys.range;
  }

  /** Why the partition is not served, if it is damaged. */
  get quarantine(): RingfoldError | undefined {
    return this.copy.quarantine;
  }

  /** Whether its files may still have something of customers that a split has moved. */
  get hasSplitLeftovers(): boolean {
    return this.erasure.leftovers.isPending || this.splitting.hasStrayRows;
  }

  /** Opens a scope for a request. */
  scope(): PartitionScope {
    return new PartitionScope(this.copy);
  }

  // ---- life cycle

  /** Reads its range and the state of its restore from the rows. @throws STORAGE_DAMAGED, STORAGE_FAILED */
  load(): void {
    this.splitting.load();
    this.restoration.load();
    // Nothing records whether the customers who left with a split were cleared before the node stopped.
    if (!isSameRange(this.range, this.foundedRange)) this.erasure.leftovers.expectSplit();
  }

  /** Gives the partition its log. The rows of all that the log has applied are on disk. */
  attach(log: PartitionLog<LogEntry, Outcome>): void {
    this.copy.attach(log);
    this.machine.startAt(log.appliedIndex, log.appendIdsUntilMs);
    // Add the jobs only now. A copy that never gets a log is never retired, so the runner would keep it for ever.
    for (const job of this.jobs) this.environment.jobs.add(this.copy, job);
  }

  /** @throws INVALID_MODEL when there are states that the model can neither take nor fold again */
  async checkTruncations(): Promise<void> {
    try {
      await refuseOutdatedTruncations(this.copy, this.environment.model);
    } catch (thrown) {
      const error = this.copy.report(thrown);
      // A damaged partition is not served, but the others are.
      if (this.quarantine === undefined) throw error;
    }
  }

  /** Another copy has taken this one's place, so its rows may be cleared at any time. */
  retire(reason: RingfoldError): void {
    this.copy.retire(reason);
    this.watchers.close();
  }

  /** Whether the partition has anything that a backup would hold. */
  hasRows(): Promise<boolean> {
    return this.backupRestore.hasRows();
  }

  /** Runs one step of a backup's restore on this partition's leader. */
  restoreBackup(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    return this.backupRestore.take(step, context);
  }

  // ---- for services that follow the partition's log

  /** @throws STORAGE_DAMAGED, UNAVAILABLE when this copy must not be read */
  checkServing(): void {
    this.copy.checkServing();
  }

  /** Quarantines the copy if the error shows damage. Returns the error for the caller. */
  reportDamage(thrown: unknown): RingfoldError {
    return this.copy.report(thrown);
  }

  /** The number of requests that this copy has served. */
  get operations(): number {
    return this.copy.operations;
  }

  get appliedIndex(): number {
    return this.copy.log.appliedIndex;
  }

  get marks(): TermMarks {
    return this.copy.log.marks;
  }

  /** Resolves with an index that covers all writes committed before the call, once they are readable here. */
  readIndex(): Promise<number> {
    return this.copy.readIndex();
  }

  /** @throws UNAVAILABLE when the entry takes too long to reach this copy */
  async whenApplied(index: number): Promise<void> {
    await this.copy.log.whenApplied(index);
  }

  /** Calls `listener` after each batch that feeds must see, and when the copy ends. */
  follow(listener: () => void): Cancel {
    return this.copy.followEntries(listener);
  }

  encodeCursor(cursor: Cursor): Uint8Array {
    return this.feeds.encodeCursor(cursor);
  }
}
