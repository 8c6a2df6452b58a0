import type { Cancel, Clock } from '../../ports/clock.js';

/** An empty step is sent after this many steps in which the filter matched nothing. */
const STEPS_MAX = 32;
/** After this long without a sent step, one step without a match is enough. */
const SILENCE_MS_MAX = 1000;

/** Decides when to send a checkpoint without events, so that a filtered subscription does not resume far behind. */
export class SilentProgress {
  private readonly clock: Clock;
  private steps = 0;
  private sentAtMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.sentAtMs = clock.monotonicMs();
  }

  /** Call when a step of a feed had nothing to send. */
  passed(): void {
    this.steps++;
  }

  /** Call when a checkpoint was sent, with or without events. */
  sent(): void {
    this.steps = 0;
    this.sentAtMs = this.clock.monotonicMs();
  }

  get isDue(): boolean {
    return this.steps >= STEPS_MAX || (this.steps > 0 && this.leftMs <= 0);
  }

  /** Calls `ring` when a checkpoint becomes due, if there is progress to send. */
  whenDue(ring: () => void): Cancel {
    return this.steps === 0 ? () => undefined : this.clock.schedule(Math.max(0, this.leftMs), ring);
  }

  private get leftMs(): number {
    return this.sentAtMs + SILENCE_MS_MAX - this.clock.monotonicMs();
  }
}
