import type { Cancel, Clock } from '../../ports/clock.js';

/** How long a node that failed to serve a partition is avoided. The time doubles with each failure. */
const AVOID_MS = 250;
const AVOID_MAX_MS = 30_000;
/** The time starts again at `AVOID_MS` after this long without a failure: a subscription may live for years. */
const FORGIVEN_AFTER_MS = 30_000;

interface Failure {
  readonly delayMs: number;
  /** When the node could be asked again; infinite until then. */
  endedAtMs: number;
}

/** The nodes that are not asked for a partition for a while, because they failed to serve it. */
export class AvoidedServers {
  private readonly clock: Clock;
  private readonly onEnd: () => void;
  /** By `partition nodeId`. */
  private readonly failures = new Map<string, Failure>();
  /** Cancelled on close, or they would keep the process alive. */
  private readonly timers = new Set<Cancel>();

  /** @param onEnd called when a node may be asked again */
  constructor(clock: Clock, onEnd: () => void) {
    this.clock = clock;
    this.onEnd = onEnd;
  }

  has(partition: number, nodeId: string): boolean {
    return this.failures.get(`${partition} ${nodeId}`)?.endedAtMs === Number.POSITIVE_INFINITY;
  }

  /** Partitions with the same delay share a timer, so that they return in one stream. */
  add(partitions: readonly number[], nodeId: string): void {
    const nowMs = this.clock.monotonicMs();
    const failures = partitions.map((number) => this.recordFailure(`${number} ${nodeId}`, nowMs));
    for (const [delayMs, together] of Map.groupBy(failures, (failure) => failure.delayMs))
      this.endAfter(delayMs, together);
  }

  close(): void {
    for (const cancel of this.timers) cancel();
  }

  private recordFailure(key: string, nowMs: number): Failure {
    const before = this.failures.get(key);
    const isForgiven = before === undefined || nowMs - before.endedAtMs >= FORGIVEN_AFTER_MS;
    const delayMs = isForgiven ? AVOID_MS : Math.min(2 * before.delayMs, AVOID_MAX_MS);
    const failure = { delayMs, endedAtMs: Number.POSITIVE_INFINITY };
    this.failures.set(key, failure);
    return failure;
  }

  /**
   * Stops avoiding the node after the delay. The timer does not check the clock, because it may fire slightly early,
   * and fires only once.
   */
  private endAfter(delayMs: number, failures: readonly Failure[]): void {
    const cancel = this.clock.schedule(delayMs, () => {
      this.timers.delete(cancel);
      const nowMs = this.clock.monotonicMs();
      for (const failure of failures) failure.endedAtMs = nowMs;
      this.onEnd();
    });
    this.timers.add(cancel);
  }
}
