import { RingfoldError } from '../../../core/errors.js';
import { WakeUp } from '../../../lib/async/wake-up.js';
import { SCANS_INTERVAL_MS } from '../../../partition/erasure/erasure-job.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import { type Clock, within } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { LogErasure } from '../../../ports/partition-log.js';
import { groupOf } from '../group-ids.js';
import type { ReplicatedLog } from './replicated-log.js';
import type { SlotRegistry } from './slot-registry.js';

type DroppableLog = Pick<ReplicatedLog<never, unknown>, 'dropApplied' | 'hasDropped'>;

export interface EraseScheduleOptions {
  groups: {
    replicas: { get(group: number): { log: DroppableLog | undefined } | undefined };
    snapshots: { sentNow(group: number): ReadonlySet<unknown> };
  };
  slots: Pick<SlotRegistry, 'clear'>;
  writes: BackgroundWrites;
  clock: Clock;
  logger: Logger;
  /** Removed data is gone from disk within this time, unless clearing it takes more than half of it. */
  withinMs: number;
}

/** The most batches that erasure waits for a log to drop its entries. After that, it tries again in a later round. */
const BATCHES_MAX = 10;

/** Erases removed data where only this engine keeps it: in logs, and in the slots of replicas that have left. */
export class EraseSchedule implements LogErasure {
  private readonly options: EraseScheduleOptions;
  private readonly stopping = new AbortController();
  /** For each log, the snapshots that were in flight when erasure first tried to drop its entries. */
  private readonly awaited = new WeakMap<DroppableLog, ReadonlySet<unknown>>();
  private readonly wakeUp = new WakeUp();
  private running: Promise<void> | undefined;

  constructor(options: EraseScheduleOptions) {
    this.options = options;
  }

  start(): void {
    this.running = this.clearSlotsRegularly();
  }

  /** Clears the discarded slots now. Call it when a request waits for that. */
  hurry(): void {
    this.wakeUp.ring();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.wakeUp.ring();
    await this.running;
  }

  /**
   * Drops the applied entries of a partition's log. Returns false if that is not possible yet, because the log is
   * paused, the node is busy, or a snapshot is in flight.
   */
  async dropApplied(partition: number): Promise<boolean> {
    const { groups, writes } = this.options;
    const group = groupOf(partition);
    const log = groups.replicas.get(group)?.log;
    if (log === undefined || this.awaitsSnapshots(log, groups.snapshots.sentNow(group))) return false;
    log.dropApplied();
    for (let batches = 0; batches < BATCHES_MAX && !log.hasDropped; batches++) {
      await writes.write(() => undefined);
    }
    // The deletion is in a batch now, and is on disk after the next one.
    await writes.write(() => undefined);
    return log.hasDropped;
  }

  /**
   * Whether erasure must wait, because the receiver of a snapshot needs the entries after it. Wait only for snapshots
   * already in flight, or a slow follower could block erasure for ever.
   */
  private awaitsSnapshots(log: DroppableLog, inFlight: ReadonlySet<unknown>): boolean {
    const awaited = this.awaited.get(log) ?? inFlight;
    const left = new Set([...awaited].filter((snapshot) => inFlight.has(snapshot)));
    if (left.size > 0) this.awaited.set(log, left);
    else this.awaited.delete(log);
    return left.size > 0;
  }

  private async clearSlotsRegularly(): Promise<void> {
    const { clock, withinMs } = this.options;
    const { signal } = this.stopping;
    for (let delayMs = withinMs / 2; ;) {
      await within(clock, delayMs, this.wakeUp.rung());
      if (signal.aborted) return;
      this.wakeUp.reset();
      const nextRoundAtMs = clock.monotonicMs() + withinMs / 2;
      const waitsForScans = await this.clearSlots();
      const untilRoundMs = Math.max(0, nextRoundAtMs - clock.monotonicMs());
      delayMs = waitsForScans ? Math.min(SCANS_INTERVAL_MS, untilRoundMs) : untilRoundMs;
    }
  }

  /** Clears the slots of replicas that have left. Returns true if a slot still waits for open scans to end. */
  private async clearSlots(): Promise<boolean> {
    try {
      return !(await this.options.slots.clear(this.stopping.signal));
    } catch (error) {
      if (this.stopping.signal.aborted) return false;
      const { code, message } = RingfoldError.from(error);
      this.options.logger.warn({ code }, `clearing replicas that have left failed: ${message}`);
      // Trying again every second would only repeat the warning.
      return false;
    }
  }
}
