import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Steps } from '../core/model/partial-fold.js';
import type { Clock } from './clock.js';

/** After this time, a call's work yields at its next check, so that lookups and appends can run. */
const TURN_MS = 1;

/** Spreads the long work of a call over turns of the event loop. */
export class TimeSlice {
  private readonly clock: Clock;
  private readonly context: CallContext;
  private endsAtMs: number;

  constructor(clock: Clock, context: CallContext) {
    this.clock = clock;
    this.context = context;
    this.endsAtMs = clock.monotonicMs() + TURN_MS;
  }

  get isOver(): boolean {
    return this.clock.monotonicMs() >= this.endsAtMs;
  }

  /** @throws CANCELLED, DEADLINE_EXCEEDED when nobody waits for the work any more */
  async next(): Promise<void> {
    const { clock, context } = this;
    if (context.isCancelled ?? context.signal?.aborted)
      throw new RingfoldError('CANCELLED', 'the caller has gone');
    if (clock.monotonicMs() >= context.deadlineMs)
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before the events were found');
    await new Promise<void>((resolve) => clock.defer(resolve));
    this.endsAtMs = clock.monotonicMs() + TURN_MS;
  }

  /** Runs the steps of a fold. The request's trace counts them as folding. */
  async run<Result>(steps: Steps<Result>): Promise<Result> {
    const { trace } = this.context;
    trace?.begin('folding');
    try {
      return await this.#runAll(steps);
    } finally {
      trace?.end('folding');
    }
  }

  async #runAll<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      const step = steps.next();
      if (step.done) return step.value;
      if (this.isOver) await this.next();
    }
  }
}
