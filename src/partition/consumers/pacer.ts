import { WakeUp } from '../../lib/wake-up.js';
import type { Clock } from '../../ports/clock.js';

const BURST_ROUNDS_MAX = 50;
const BURST_MS = 10;

/**
 * Decides when a loop runs its next round. However often it is woken, and by whom, a burst of rounds takes at least
 * `BURST_MS` of the clock. So a loop that wakes itself by mistake cannot spin and starve the node's other work.
 */
export class Pacer {
  private readonly clock: Clock;
  private readonly wakeUp = new WakeUp();
  private isWoken = false;
  private rounds = 0;
  private burstBeganAtMs: number;

  constructor(clock: Clock) {
    this.clock = clock;
    this.burstBeganAtMs = clock.monotonicMs();
  }

  /** Asks for another round, also while one is running. */
  readonly wake = (): void => {
    this.isWoken = true;
    this.wakeUp.ring();
  };

  /** Resolves after `wake`, or when the delay is over. */
  async nextRound(delayMs: number): Promise<void> {
    const { clock } = this;
    if (!this.isWoken) {
      // A timer for a fraction of a millisecond may run before the clock has moved.
      const cancel = clock.schedule(Math.max(1, Math.ceil(delayMs)), this.wake);
      await this.wakeUp.rung();
      cancel();
    }
    if (++this.rounds === BURST_ROUNDS_MAX) {
      const leftMs = Math.ceil(this.burstBeganAtMs + BURST_MS - clock.monotonicMs());
      await new Promise<void>((resolve) => clock.schedule(Math.max(0, leftMs), resolve));
      this.rounds = 0;
      this.burstBeganAtMs = clock.monotonicMs();
    }
    this.isWoken = false;
    this.wakeUp.reset();
  }
}
