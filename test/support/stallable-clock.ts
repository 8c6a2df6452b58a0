import type { Cancel, Clock } from '../../src/ports/clock.js';

/** Another clock, whose timers can be made to rest, as those of a process that was stopped do. */
export class StallableClock implements Clock {
  private readonly clock: Clock;
  /** Timers with at least this delay are held. */
  private heldFromMs = Number.POSITIVE_INFINITY;
  private due: (() => void)[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get scheduler() {
    return this.clock.scheduler;
  }

  nowMs(): number {
    return this.clock.nowMs();
  }

  monotonicMs(): number {
    return this.clock.monotonicMs();
  }

  schedule(delayMs: number, task: () => void): Cancel {
    let isCancelled = false;
    const run = () => {
      if (isCancelled) return;
      if (delayMs >= this.heldFromMs) this.due.push(run);
      else task();
    };
    const cancel = this.clock.schedule(delayMs, run);
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  defer(task: () => void): void {
    this.clock.defer(task);
  }

  /** @param delayMsMin shorter timers still fire */
  stall(delayMsMin = Number.NEGATIVE_INFINITY): void {
    this.heldFromMs = delayMsMin;
  }

  goOn(): void {
    this.heldFromMs = Number.POSITIVE_INFINITY;
    for (const run of this.due.splice(0)) run();
  }
}
