import type { Cancel, Clock } from '../../ports/clock.js';

/** So many steps of a feed, of which the filter wants nothing, make one without events. */
const STEPS_MAX = 32;
/** Later than this after the last one that was sent, one of them is enough. */
const SILENCE_MS_MAX = 1000;

/** Decides when a subscriber is told that only its checkpoint has moved on, so that a filter does not lose ground. */
export class SilentProgress {
  private readonly clock: Clock;
  private steps = 0;
  private sentAtMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.sentAtMs = clock.monotonicMs();
  }

  /** A step of a feed has brought nothing to send. */
  passed(): void {
    this.steps++;
  }

  /** The subscriber was sent the checkpoint, with events or without. */
  sent(): void {
    this.steps = 0;
    this.sentAtMs = this.clock.monotonicMs();
  }

  get isDue(): boolean {
    return this.steps >= STEPS_MAX || (this.steps > 0 && this.leftMs <= 0);
  }

  /** Rings when it will be due, if there is anything to tell. */
  whenDue(ring: () => void): Cancel {
    return this.steps === 0 ? () => undefined : this.clock.schedule(Math.max(0, this.leftMs), ring);
  }

  private get leftMs(): number {
    return this.sentAtMs + SILENCE_MS_MAX - this.clock.monotonicMs();
  }
}
