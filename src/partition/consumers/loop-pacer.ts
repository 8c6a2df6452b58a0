import { WakeUp } from '../../lib/async/wake-up.js';
import type { PartitionScope } from '../partition-scope.js';

const BURST_ROUNDS_MAX = 50;
const BURST_MS = 10;

/**
 * Connects a job's loop with the work that runs beside it. That work asks for a round, or hands over its error, which
 * the loop then throws. A burst of rounds takes at least `BURST_MS`, so a loop that wakes itself by mistake cannot
 * starve the node's other work.
 */
export class Pacer {
  private readonly scope: Pick<PartitionScope, 'clock' | 'signal' | 'sleep'>;
  private readonly wakeUp = new WakeUp();
  private failure: { thrown: unknown } | undefined;
  private isWoken = false;
  private rounds = 0;
  private burstBeganAtMs: number;

  constructor(scope: Pacer['scope']) {
    this.scope = scope;
    this.burstBeganAtMs = scope.clock.monotonicMs();
  }

  get isEnded(): boolean {
    return this.failure !== undefined || this.scope.signal.aborted;
  }

  /** Asks for another round, also while one is running. */
  readonly wake = (): void => {
    this.isWoken = true;
    this.wakeUp.ring();
  };

  /** Ends the loop with this error, unless an earlier one has. */
  readonly fail = (thrown: unknown): void => {
    this.failure ??= { thrown };
    this.wake();
  };

  /** @throws why the loop has ended */
  check(): void {
    if (this.failure !== undefined) throw this.failure.thrown;
    this.scope.signal.throwIfAborted();
  }

  /** Resolves after `wake`, or when the delay is over. @throws as `check` */
  async nextRound(delayMs: number): Promise<void> {
    const { scope } = this;
    // A timer for a fraction of a millisecond may run before the clock has moved.
    if (!this.isWoken) await scope.sleep(Math.max(1, Math.ceil(delayMs)), this.wakeUp);
    if (++this.rounds === BURST_ROUNDS_MAX) {
      await scope.sleep(Math.max(0, Math.ceil(this.burstBeganAtMs + BURST_MS - scope.clock.monotonicMs())));
      this.rounds = 0;
      this.burstBeganAtMs = scope.clock.monotonicMs();
    }
    this.isWoken = false;
    this.wakeUp.reset();
    this.check();
  }
}
