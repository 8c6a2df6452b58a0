import type { Cancel, Clock } from '../../src/ports/clock.js';
import { ManualClock } from '../support/manual-clock.js';
import { repeatUntil } from '../support/wait-until.js';

const STEP_MS = 250;

/**
 * A clock whose timers fire only inside `runUntil`, so a node does no background work between two lines of a test.
 * The time of day moves only by `jump`.
 */
export class SteppedClock implements Clock {
  private readonly timers = new ManualClock();
  readonly scheduler = this.timers.scheduler;
  private dateMs: number;

  constructor(nowMs: number) {
    this.dateMs = nowMs;
  }

  nowMs(): number {
    return this.dateMs;
  }

  monotonicMs(): number {
    return this.timers.monotonicMs() + this.dateMs;
  }

  schedule(delayMs: number, task: () => void): Cancel {
    return this.timers.schedule(delayMs, task);
  }

  defer(task: () => void): void {
    this.timers.defer(task);
  }

  jump(durationMs: number): void {
    this.dateMs += durationMs;
  }

  /** Runs timers until the condition holds. Real time passes between the steps, since a database may need it. */
  async runUntil(what: string, condition: () => Promise<boolean>): Promise<void> {
    await repeatUntil(async () => {
      await this.timers.advance(STEP_MS);
      return await condition();
    }, what);
  }
}
