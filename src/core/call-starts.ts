import type { CancelSignal } from '../lib/async/cancellation.js';
import { WaitingLine } from '../lib/async/waiting-line.js';
import { CANCELLED, type Timers, watchCaller } from './call-end.js';

/** The part of a `Clock` that paces new calls. */
interface Clock extends Timers {
  readonly scheduler: { admitCall(): boolean; addCallStart(step: () => void): void };
}

/**
 * Starts the calls of one connection in their order of arrival. They start at once until the node has spent a turn's
 * time on new calls. After that, each takes a step of the scheduler, and connections take turns.
 */
export class CallStarts {
  readonly #clock: Clock;
  readonly #waiting = new WaitingLine();
  #isStepPlanned = false;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns what the call must wait for, if anything. That fails with CANCELLED if the caller goes first. */
  wait(cancellation: CancelSignal): Promise<void> | undefined {
    if (!this.#isStepPlanned) {
      if (this.#clock.scheduler.admitCall()) return undefined;
      this.#planStep();
    }
    // The transports enforce deadlines, so a burst needs no timer for each call here.
    const watch = watchCaller({ cancellation, deadlineMs: Number.POSITIVE_INFINITY }, this.#clock);
    return this.#waiting.wait(watch).then(() => {
      if (this.#isClosed) throw CANCELLED;
    });
  }

  /** Lets no waiting call start. Their cancellations are paced too, and may come after their turns. */
  close(): void {
    this.#isClosed = true;
  }

  #planStep(): void {
    this.#isStepPlanned = true;
    this.#clock.scheduler.addCallStart(() => {
      const start = this.#waiting.takeFirst();
      if (start === undefined) this.#isStepPlanned = false;
      // Plan a step after the last call too, so that a new call cannot overtake it.
      else this.#planStep();
      start?.();
    });
  }
}
