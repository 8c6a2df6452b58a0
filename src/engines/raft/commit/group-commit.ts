/**
 * The node's single write loop. It collects the work of all sources into one batch, makes it durable with one fsync,
 * and then lets them answer. Work for the next batch accumulates meanwhile, so load makes batches larger instead of
 * queues longer.
 *
 * One batch is in flight at a time. A failed commit fails all waiting work, and stops all writes. After a full disk,
 * `storage-supervisor.ts` reopens the store. Other failures are fatal. Outgoing messages (`outgoing-frames.ts`) and the
 * confirmations of reads (`read-index-rounds.ts`) are batched across groups in the same way.
 */

import { RingfoldError } from '../../../core/errors.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import type { CountedBatch, RowBatch, Storage } from '../../../ports/storage.js';
import { BatchGathering } from '../../batch-gathering.js';
import type { CommitMeter } from '../../engine-metrics.js';
import type { OutgoingFrames } from './outgoing-frames.js';
import type { StorageSupervisor } from './storage-supervisor.js';

/** A source of rows for the group commit: a group's log, or background work. */
export interface BatchSource {
  readonly hasWork: boolean;
  /** Whether `prepare` has something to do. */
  readonly canPrepare?: boolean;
  /** The size of the rows that wait for `collect`. */
  readonly preparedBytes?: number;
  /** Computes a few more rows for the next batch. Other work may run between two calls, and before `collect`. */
  prepare?(): void;
  /** Adds rows until the batch reaches `sizeBytesMax`. The rest waits for the next batch. */
  collect(batch: RowBatch, sizeBytesMax: number): void;
  /** The collected rows are durable. A source with more work must ask for another batch. */
  settle(): void;
  /** The commit failed. The collected rows may or may not be durable. */
  fail(error: RingfoldError): void;
}

export interface GroupCommitOptions {
  storage: Pick<Storage, 'batch' | 'commit' | 'entryLog'> & Pick<StorageSupervisor, 'handleFailure'>;
  clock: Clock;
  batchSizeBytesMax: number;
  /** The messages to other nodes. They are sent before each commit, so that those nodes work while this one writes. */
  frames: Pick<OutgoingFrames, 'flush' | 'hold'>;
}

/** The commits that have succeeded since the node started. */
export interface CommitTotals {
  count: number;
  durationMs: number;
  sizeBytes: number;
  lastDurationMs: number;
  /** Another commit is waiting for the disk. */
  isInFlight: boolean;
}

/** Rows that no caller waits for get their own batch after this long without another write. */
const PATIENCE_MS = 5;
/**
 * Under load, rows that no caller waits for skip this many batches. By then their partition usually has more to write.
 */
const BATCHES_PASSED_MAX = 4;
/** If fewer sources than this need a batch, it also takes all the rows that could wait. */
const SMALL_BATCH_SOURCES = 3;
/** This many commits in a row, with pauses shorter than `PATIENCE_MS`, count as load. */
const LOAD_COMMITS_MIN = 4;
/**
 * After this many lookups between two batches, the commit must not block the main thread, because more lookups will
 * probably arrive meanwhile. A lone caller that reads before it writes makes fewer.
 */
const BUSY_LOOKUPS_MIN = 8;

/** Writes the rows of all logs and background work, one batch at a time. */
export class GroupCommit {
  private readonly options: GroupCommitOptions;
  private readonly sources = new Set<BatchSource>();
  private background: BatchSource | undefined;
  /** Sources that asked for a batch, in order. One that does not fit into a batch comes first in the next. */
  private readonly due = new Set<BatchSource>();
  /** Sources that can wait, in order, each with the batch count at which it started waiting. */
  private readonly patient = new Map<BatchSource, number>();
  private batches = 0;
  private commitsInARow = 0;
  private committedAtMs = Number.NEGATIVE_INFINITY;
  private cancelTimer: Cancel | undefined;
  private isScheduled = false;
  #lookupsSinceBatch = 0;
  private turn: Promise<void> = Promise.resolve();
  private failure: RingfoldError | undefined;
  /** Set once the node has metrics. */
  meter: CommitMeter | undefined;
  /** Keeps commits off the main thread, where a hang would stop the whole process. */
  isDiskInDoubt = false;
  readonly totals: CommitTotals = {
    count: 0,
    durationMs: 0,
    sizeBytes: 0,
    lastDurationMs: 0,
    isInFlight: false,
  };

  constructor(options: GroupCommitOptions) {
    this.options = options;
  }

  /** Registers a source, which is then notified of every failure. */
  add(source: BatchSource): void {
    this.sources.add(source);
  }

  /** Unregisters a source. It is still notified of the outcome of a batch that it is in. */
  remove(source: BatchSource): void {
    this.sources.delete(source);
    this.due.delete(source);
    this.patient.delete(source);
  }

  /** Registers the source whose rows come first in a batch. If another source writes the same row, the other's wins. */
  addBackground(source: BatchSource): void {
    this.background = source;
    this.add(source);
  }

  /** Whether commits follow each other closely. Work that no caller waits for is then postponed. */
  get isUnderLoad(): boolean {
    if (this.commitsInARow < LOAD_COMMITS_MIN) return false;
    return this.isScheduled || this.options.clock.monotonicMs() - this.committedAtMs < PATIENCE_MS;
  }

  /** The error that has stopped writes, if any. */
  get stoppedBy(): RingfoldError | undefined {
    return this.failure;
  }

  /** Requests a batch for work that a caller waits for. Requests of one event loop turn share a batch. */
  wake(source: BatchSource): void {
    this.due.add(source);
    this.begin();
  }

  /** Requests a batch, with no urgency, for work that no caller waits for. */
  wakeSoon(source: BatchSource): void {
    if (this.failure !== undefined || this.due.has(source) || this.patient.has(source)) return;
    this.patient.set(source, this.batches);
    if (!this.isScheduled) this.scheduleNextPatient();
  }

  recordLookup(): void {
    this.#lookupsSinceBatch++;
  }

  /** Resumes writing after the store was reopened. */
  resume(): void {
    this.failure = undefined;
    this.begin();
  }

  /** Writes what is waiting, then refuses further writes. */
  async close(): Promise<void> {
    for (const source of this.patient.keys()) this.due.add(source);
    this.begin();
    while (this.isScheduled) {
      await this.nextTurn();
      await this.turn;
    }
    this.failure ??= new RingfoldError('UNAVAILABLE', 'the node has stopped');
    this.patient.clear();
    this.cancelTimer?.();
  }

  private begin(): void {
    if (this.isScheduled || this.failure !== undefined || this.due.size === 0) return;
    this.isScheduled = true;
    this.options.clock.defer(() => {
      this.turn = this.run();
    });
  }

  private scheduleNextPatient(): void {
    if (this.cancelTimer !== undefined || this.patient.size === 0) return;
    this.cancelTimer = this.options.clock.schedule(PATIENCE_MS, () => {
      this.cancelTimer = undefined;
      if (this.isScheduled) return;
      for (const source of this.patient.keys()) this.due.add(source);
      this.begin();
    });
  }

  private async run(): Promise<void> {
    const { frames, clock } = this.options;
    while (this.failure === undefined && this.due.size > 0) {
      await this.commitOne();
      if (this.due.size === 0 && !this.isUnderLoad) break;
      // Requests that arrived meanwhile join the next batch, and acknowledgements share a frame with its entries.
      frames.hold();
      await this.nextTurn();
      // A backlog of calls starts only a few in each turn, and a commit costs as much as several appends.
      if (clock.scheduler.isBusy) await this.nextTurn();
    }
    frames.flush();
    this.isScheduled = false;
    this.scheduleNextPatient();
  }

  private async commitOne(): Promise<void> {
    const { storage, clock, frames, batchSizeBytesMax } = this.options;
    const contributors: BatchSource[] = [];
    try {
      await this.#prepare();
      this.totals.isInFlight = true;
      if (storage.entryLog?.isInUse === false) {
        // Heartbeats must not be held while the log's files are created.
        frames.flush();
        await storage.entryLog.begin();
      }
      const batch = storage.batch();
      batch.mustNotBlock =
        this.isDiskInDoubt || this.#lookupsSinceBatch >= BUSY_LOOKUPS_MIN || clock.scheduler.isBusy;
      this.#lookupsSinceBatch = 0;
      clock.scheduler.record('commit', () => this.collect(batch, batchSizeBytesMax, contributors));
      const hasSent = frames.flush();
      // An empty batch needs no commit: its decisions depend only on rows that are already durable.
      if (batch.sizeBytes > 0) {
        // Wait one turn, so that HTTP/2 writes the frames to its socket before a small commit blocks this thread.
        if (hasSent) await this.nextTurn();
        const startedAtMs = clock.monotonicMs();
        await clock.scheduler.record('disk', () => storage.commit(batch));
        this.recordCommit(batch, startedAtMs);
      }
    } catch (error) {
      this.stop(RingfoldError.from(error), contributors);
      return;
    } finally {
      this.totals.isInFlight = false;
    }
    clock.scheduler.record('commit', () => {
      for (const source of contributors) source.settle();
    });
  }

  /** Lets the sources take turns to prepare rows, until none has more or the batch is due. */
  async #prepare(): Promise<void> {
    const { clock, frames, batchSizeBytesMax } = this.options;
    let gathering: BatchGathering | undefined;
    let sizeBytes = 0;
    for (const source of this.due) {
      if (!source.canPrepare) continue;
      gathering ??= new BatchGathering(clock, this.totals.lastDurationMs);
      sizeBytes -= source.preparedBytes!;
      clock.scheduler.record('apply', () => source.prepare!());
      sizeBytes += source.preparedBytes!;
      // A Set visits what is added during the loop. The sources that get no turn stay first for the next batch.
      if (this.due.delete(source)) this.due.add(source);
      if (sizeBytes >= batchSizeBytesMax) return;
      if (!gathering.slice.isOver) continue;
      if (gathering.hasEnded) return;
      frames.flush();
      await gathering.slice.next();
    }
  }

  private recordCommit({ sizeBytes, rowCount }: CountedBatch, startedAtMs: number): void {
    const nowMs = this.options.clock.monotonicMs();
    this.commitsInARow = startedAtMs - this.committedAtMs < PATIENCE_MS ? this.commitsInARow + 1 : 1;
    this.committedAtMs = nowMs;
    this.totals.count++;
    this.totals.durationMs += nowMs - startedAtMs;
    this.totals.lastDurationMs = nowMs - startedAtMs;
    this.totals.sizeBytes += sizeBytes;
    this.meter?.(nowMs - startedAtMs, sizeBytes, rowCount);
  }

  private nextTurn(): Promise<void> {
    return new Promise((resolve) => this.options.clock.defer(resolve));
  }

  private collect(batch: RowBatch, sizeBytesMax: number, contributors: BatchSource[]): void {
    const { due, patient, background } = this;
    this.batches++;
    const sinceMax = this.batches - (due.size < SMALL_BATCH_SOURCES ? 0 : BATCHES_PASSED_MAX);
    for (const [source, since] of patient) {
      if (since > sinceMax) break;
      due.add(source);
    }
    const take = (source: BatchSource) => {
      due.delete(source);
      patient.delete(source);
      if (!source.hasWork) return;
      contributors.push(source);
      source.collect(batch, sizeBytesMax);
    };
    if (background !== undefined && due.has(background)) take(background);
    for (const source of due) {
      if (batch.sizeBytes >= sizeBytesMax) return;
      take(source);
    }
  }

  /** Fails all waiting work, both in the batch and behind it. */
  private stop(error: RingfoldError, contributors: readonly BatchSource[]): void {
    this.failure = error;
    this.due.clear();
    this.patient.clear();
    // A contributor may have been removed while its batch was in flight.
    for (const source of new Set([...this.sources, ...contributors])) source.fail(error);
    this.options.storage.handleFailure(error);
  }
}
