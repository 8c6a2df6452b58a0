import { type TroubledEvent, UNTIL_RETRIED_MS } from '../../core/consumers.js';
import { customerHash } from '../../core/hash.js';
import {
  type ConsumedStream,
  type PendingRefusal,
  writeTargets,
} from '../../core/stream/consumer-stream-state.js';
import { batchesOf, mapInBatches } from '../../lib/async/batches.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { PartitionScope } from '../partition-scope.js';
import type { ProgressTracker } from './progress-tracker.js';
import { retried, skipped } from './stream-progress.js';
import type { StreamName } from './stream-reads.js';
import type { FailureCounts } from './stream-schedule.js';

/** Rows that an operator's command has in memory at a time. */
const RESOLVED_AT_ONCE = 500;

type Action = 'retry' | 'skip';
/** A failed event, with its last refused write if that is why it is parked. */
export type ListedFailure = TroubledEvent & { refused?: Pick<PendingRefusal, 'write' | 'cause'> };
export type HeldFailure = Omit<TroubledEvent, 'isParked' | 'retryAtMs'>;

/** A consumer's failed events in a partition, as operators see and resolve them. */
export class FailedEvents {
  private readonly progress: ProgressTracker;
  private readonly scope: PartitionScope;
  private readonly held = new Map<TroubledEvent, (action: Action) => void>();

  constructor(scope: PartitionScope, progress: ProgressTracker) {
    this.progress = progress;
    this.scope = scope;
  }

  get counts(): FailureCounts {
    const { waitingCount, parkedCount } = this.progress.tracked.failureCounts;
    return { waitingCount: waitingCount + this.held.size, parkedCount };
  }

  get neededOptions(): string | undefined {
    return this.progress.tracked.neededOptions;
  }

  /** Returns up to `countMax` events. Events that hold up the position come first. */
  async events(countMax: number): Promise<ListedFailure[]> {
    const { progress } = this;
    const events = [...this.held.keys()];
    const names = [...progress.tracked.failing()];
    const read = (name: StreamName) =>
      progress.held.during(name, () => this.eventsOf(name, progress.get(name)));
    for (const batch of batchesOf(names, RESOLVED_AT_ONCE)) {
      if (events.length >= countMax) break;
      events.push(...(await Promise.all(batch.map(read))).flat());
    }
    return events.slice(0, countMax);
  }

  /** Returns the customers whose streams keep a failed write to one of the targets. */
  async writersTo(isTarget: (customerHash: number) => boolean, countMax: number): Promise<string[]> {
    const { progress } = this;
    const customerIds = new Set<string>();
    for (const name of [...this.held.keys(), ...progress.tracked.writersTo(isTarget)]) {
      if (customerIds.size >= countMax) break;
      // Read the row, because a customer's removal deletes it without notifying the consumer.
      const targetIds = await progress.held.during(name, () => writeTargets(progress.get(name)));
      if (targetIds.some((id) => isTarget(customerHash('', id)))) customerIds.add(name.customerId);
    }
    return [...customerIds];
  }

  /** Shows a failure that cannot be stored, until the delay is over or an operator says what to do. */
  async hold(failure: HeldFailure, delayMs: number): Promise<Action> {
    const event = {
      ...failure,
      isParked: false,
      retryAtMs: this.shownTime(this.scope.clock.nowMs() + delayMs),
    };
    const decided = new WakeUp();
    let action: Action = 'retry';
    this.held.set(event, (chosen) => {
      action = chosen;
      this.held.delete(event);
      decided.ring();
    });
    await this.scope.sleep(event.retryAtMs === 0 ? Number.POSITIVE_INFINITY : delayMs, decided);
    this.held.delete(event);
    return action;
  }

  /** Goes on showing a failure during the next attempt, which may be long. Undefined: an operator has skipped it meanwhile. */
  async holdDuring<Result>(failure: HeldFailure, attempt: Promise<Result>): Promise<Result | undefined> {
    const event = { ...failure, isParked: false, retryAtMs: this.scope.clock.nowMs() };
    let isSkipped = false;
    this.held.set(event, (action) => {
      if (action !== 'skip') return;
      isSkipped = true;
      this.held.delete(event);
    });
    const result = await attempt.finally(() => this.held.delete(event));
    return isSkipped ? undefined : result;
  }

  /** Retries or skips the failed events of one customer, or of all. Resolves with their number. */
  async resolve(action: Action, customerId: string | undefined): Promise<number> {
    const isMeant = (name: StreamName) => customerId === undefined || name.customerId === customerId;
    const names = [...this.progress.tracked.failing()].filter(isMeant);
    const held = [...this.held].filter(([event]) => isMeant(event));
    for (const [, end] of held) end(action);
    const counts = await mapInBatches(names, RESOLVED_AT_ONCE, (name) =>
      this.progress.held.during(name, () => this.resolveStream(action, name)),
    );
    return counts.reduce((sum, count) => sum + count, held.length);
  }

  private async resolveStream(action: Action, name: StreamName): Promise<number> {
    const before = this.progress.get(name);
    const count = this.eventsOf(name, before).length;
    if (count === 0) return 0;
    const stream = action === 'retry' ? retried(before, this.scope.clock.nowMs()) : skipped(before);
    const isDecided = new Promise((resolve) => this.progress.change(name, stream, resolve));
    this.progress.forgetLater(name);
    return (await isDecided) === 'written' ? count : 0;
  }

  /**
   * Returns the retry time that operators see. 0 stands for no further attempt, so an attempt that is due at once is
   * shown with the present time.
   */
  private shownTime(retryAtMs: number): number {
    const nowMs = this.scope.clock.nowMs();
    return retryAtMs - nowMs > UNTIL_RETRIED_MS / 2 ? 0 : retryAtMs || nowMs;
  }

  private eventsOf(name: StreamName, stream: ConsumedStream): ListedFailure[] {
    const { customerId, aggregateType } = name;
    const { nextRevision, waiting, timers, parked } = stream;
    const common = { customerId, aggregateType, revision: nextRevision, timer: '', isParked: false };
    const events: ListedFailure[] = [];
    if (waiting !== undefined && waiting.attempts > 0)
      events.push({ ...common, ...waiting, retryAtMs: this.shownTime(waiting.retryAtMs) });
    for (const { name: timer, attempts, message, dueAtMs, refusal } of timers)
      if (attempts > 0)
        events.push({
          ...common,
          revision: refusal?.origin.revision ?? nextRevision,
          timer,
          attempts,
          message,
          retryAtMs: this.shownTime(dueAtMs),
        });
    for (const { revision, timer, attempts, message, cause, writes } of parked)
      events.push({
        ...common,
        revision,
        timer: timer?.name ?? '',
        isParked: true,
        attempts,
        message,
        retryAtMs: 0,
        ...(cause && { refused: { write: writes.at(-1)!, cause } }),
      });
    // Correct the schedule if no failure is left: a customer's removal deletes the row without notifying the consumer.
    if (events.length === 0) this.progress.tracked.update(name, stream);
    return events;
  }
}
