import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { KeyedQueue } from '../../../lib/async/keyed-queue.js';
import type { Clock } from '../../../ports/clock.js';

/** Runs one task at a time for each customer. A call that has to wait gives up its place, so other customers go on. */
export class CustomerLocks {
  readonly #queue = new KeyedQueue();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  isBusy(customerId: string): boolean {
    return this.#queue.isBusy(customerId);
  }

  /** @throws DEADLINE_EXCEEDED if the task's turn comes too late; or as `task` */
  run<Result>(customerId: string, context: CallContext, task: () => Promise<Result>): Promise<Result> {
    if (!this.isBusy(customerId)) return this.#queue.run(customerId, task);
    context.place?.waitForCustomer();
    return this.#queue.run(customerId, async () => {
      if (this.#clock.monotonicMs() < context.deadlineMs) return await task();
      throw new RingfoldError(
        'DEADLINE_EXCEEDED',
        'the deadline passed behind other calls for the same customer; try again',
      );
    });
  }
}
