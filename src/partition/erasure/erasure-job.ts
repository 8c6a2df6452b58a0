/**
 * Removal has two steps. The log entry hides the data from the readers of each copy that applies it, and leaves an
 * erasure row (`apply-remove.ts`). This job then clears the data from each copy's log, rows and files (`eraser.ts`).
 *
 * The erasure row is deleted last, so the work survives a restart. A tombstone and the append ids remain, under a
 * digest of the customer's id. They keep revisions from being reused, and late retries from bringing data back.
 *
 * A node that cannot keep the deadline goes on erasing, and reports the age of its oldest erasure row. That row may
 * have come with a copy of a replica. The age leaves out deleted values, truncated events, and removals that a damaged
 * or lagging replica has not applied.
 */

import { NO_DEADLINE } from '../../codec/rows.js';
import type { ErasureStatus } from '../../core/cluster-admin.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Job } from '../jobs.js';
import type { PartitionScope } from '../partition-scope.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import { BusyTime } from './busy-time.js';
import { clearDroppedViews } from './dropped-views.js';
import { ERASURES_PER_COMPACTION_MAX, type Eraser } from './eraser.js';
import { SplitLeftovers } from './split-leftovers.js';

/** Work that waits for scans to end is tried again after this time. */
export const SCANS_INTERVAL_MS = 1000;
const RETRY_MS_MAX = 5000;
const TIMER_SLACK_MS = 50;
/** The share of time that erasure takes is measured over this many deadlines, so that one long round counts little. */
const MEASURED_DEADLINES = 10;
/** Partitions that erase at the same time share a compaction. Each has its erasures in memory meanwhile. */
const PARTITIONS_AT_ONCE_MAX = 8;

/** When the partitions of a node erase: in common rounds, so that the disk is mostly left alone. */
export class ErasureRounds extends Semaphore {
  private readonly clock: Clock;
  private readonly startedAtMs: number;
  readonly intervalMs: number;
  /** The time spent on clearing removed data. */
  readonly busy: BusyTime;
  readonly #withinMs: number;

  /** @param withinMs removed data is gone from disk within this time, unless clearing it takes more than half of it */
  constructor(clock: Clock, withinMs: number) {
    super(PARTITIONS_AT_ONCE_MAX);
    this.clock = clock;
    this.startedAtMs = clock.monotonicMs();
    this.intervalMs = withinMs / 2;
    this.busy = new BusyTime(clock, MEASURED_DEADLINES * withinMs);
    this.#withinMs = withinMs;
  }

  /** @param jobs the jobs of all copies in the node's files */
  statusOf(jobs: readonly Pick<ErasureJob, 'oldestAtMs'>[]): ErasureStatus {
    const oldestAtMs = Math.min(...jobs.map((job) => job.oldestAtMs));
    return {
      oldestAgeMs: Math.max(0, Math.ceil(this.clock.nowMs() - oldestAtMs)),
      withinMs: this.#withinMs,
      busyMs: Math.round(this.busy.recentMs),
      measuredMs: this.busy.windowMs,
    };
  }

  /** When the first round after `afterMs` begins, on the monotonic clock. */
  nextAtMs(afterMs = this.clock.monotonicMs()): number {
    const { startedAtMs, intervalMs } = this;
    const atMs = startedAtMs + (Math.floor((afterMs - startedAtMs) / intervalMs) + 1) * intervalMs;
    // Rounding errors may return `afterMs` itself.
    return atMs > afterMs ? atMs : atMs + intervalMs;
  }
}

/** Clears from disk what a partition must no longer hold: removed data, customers that have left, and dropped views. */
export class ErasureJob implements Job {
  readonly name = 'erasure';
  readonly on = 'replica';
  readonly retryMs: number;
  readonly eraser: Eraser;
  readonly leftovers = new SplitLeftovers();
  private readonly checkpoints: CheckpointRows;
  private readonly rounds: ErasureRounds;
  private readonly logger: Logger;
  private readonly wakeUp = new WakeUp();
  private roundAtMs: number;
  /** Whether the last attempt has left work that must not wait for the next round. */
  private isHurried: boolean | undefined;
  readonly #hasSplitLeftovers: () => boolean;
  /** The time of the oldest erasure that has met the leftovers of a split. */
  #inLeftoversAtMs = NO_DEADLINE;

  /** @param hasSplitLeftovers whether a split may have left rows of this partition's customers in the node's files */
  constructor(
    eraser: Eraser,
    checkpoints: CheckpointRows,
    rounds: ErasureRounds,
    hasSplitLeftovers: () => boolean,
    logger: Logger,
  ) {
    this.#hasSplitLeftovers = hasSplitLeftovers;
    this.eraser = eraser;
    this.checkpoints = checkpoints;
    this.rounds = rounds;
    this.logger = logger;
    this.roundAtMs = rounds.nextAtMs();
    // A failure must not cost more than one round, however short the promised time is.
    this.retryMs = Math.min(RETRY_MS_MAX, rounds.intervalMs);
  }

  /** Whether work is left that should continue once the open scans have ended, ahead of the next round. */
  get isUnfinished(): boolean {
    return this.leftovers.isUrgent || this.eraser.isWaitingForScans;
  }

  /** As `Eraser.oldestAtMs`, but an erasure counts until the rows that a split has left behind are cleared too. */
  get oldestAtMs(): number {
    const { oldestAtMs } = this.eraser;
    const isInLeftovers = this.#inLeftoversAtMs < oldestAtMs && this.#hasSplitLeftovers();
    return isInLeftovers ? this.#inLeftoversAtMs : oldestAtMs;
  }

  /** Starts the next round now. Call it when a request waits for the erasure. */
  hurry(): void {
    this.wakeUp.ring();
  }

  async run(scope: PartitionScope): Promise<void> {
    const { clock } = scope;
    this.isHurried ??= this.isUnfinished;
    await this.eraser.load(scope);
    for (;;) {
      const untilRoundMs = Math.max(0, this.roundAtMs - clock.monotonicMs());
      // An erasure that has missed its round, as during a restart or a copy, does not wait for the next one.
      const untilDueMs = this.isHurried ? 0 : this.eraser.oldestAtMs + this.rounds.intervalMs - clock.nowMs();
      const delayMs = Math.min(untilRoundMs, Math.max(SCANS_INTERVAL_MS, untilDueMs));
      await scope.sleep(delayMs, this.wakeUp);
      // A timer may fire a little early.
      const isRegular = delayMs === untilRoundMs && this.roundAtMs - clock.monotonicMs() < TIMER_SLACK_MS;
      const beganAtMs = Math.max(clock.monotonicMs(), isRegular ? this.roundAtMs : 0);
      await this.rounds.run(async () => {
        while ((await this.round(scope)) >= ERASURES_PER_COMPACTION_MAX);
      });
      this.roundAtMs = this.rounds.nextAtMs(beganAtMs);
      this.isHurried = this.isUnfinished;
    }
  }

  /** Clears what can be cleared now, up to a bound. Returns the number of removed streams among that. */
  async round(scope: PartitionScope): Promise<number> {
    await this.#clearDropped(scope);
    await this.leftovers.clear(scope, this.checkpoints, this.eraser.splitting);
    const { oldestAtMs } = this;
    this.#inLeftoversAtMs =
      oldestAtMs !== NO_DEADLINE && this.#hasSplitLeftovers() ? oldestAtMs : NO_DEADLINE;
    const streams = await this.rounds.busy.measure(() =>
      this.eraser.clear(scope, () => this.#clearDropped(scope)),
    );
    if (streams > 0)
      this.logger.info({ partition: scope.partition, streams }, 'removed streams cleared from disk');
    return streams;
  }

  async #clearDropped(scope: PartitionScope): Promise<void> {
    if (!this.checkpoints.hasDropped) return;
    this.checkpoints.hasDropped = false;
    try {
      for (const keys of this.eraser.splitting.slots) await clearDroppedViews(scope, keys);
    } catch (thrown) {
      this.checkpoints.hasDropped = true;
      throw thrown;
    }
  }
}
