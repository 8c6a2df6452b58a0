import { watchCaller } from '../../../core/call-end.js';
import type { CallContext } from '../../../core/customer-store.js';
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

  /** @throws CANCELLED or DEADLINE_EXCEEDED if the caller goes before the task's turn; or as `task` */
  run<Result>(customerId: string, context: CallContext, task: () => Promise<Result>): Promise<Result> {
    if (this.isBusy(customerId)) context.place?.waitForCustomer();
    return this.#queue.run(customerId, task, watchCaller(context, this.#clock));
  }
}
