import { Queue } from '../../lib/collections/queue.js';
import type { Scheduler } from '../../ports/scheduler.js';

const ORDERS = new WeakMap<object, CommandOrder>();

/**
 * Starts the unary commands of one connection in their order of arrival. A large command yields before all of it has
 * started, and a small one would otherwise overtake it. Reads and other connections do not wait.
 */
export class CommandOrder {
  readonly #scheduler: Scheduler;
  readonly #waiting = new Queue<() => void>();
  #holdCount = 0;

  private constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  static of(connection: object, scheduler: Scheduler): CommandOrder {
    if (!ORDERS.has(connection)) ORDERS.set(connection, new CommandOrder(scheduler));
    return ORDERS.get(connection)!;
  }

  /** Returns what the command must wait for, if anything. After that wait, it holds later commands back. */
  acquire(): Promise<void> | undefined {
    if (this.#holdCount > 0) return new Promise((resolve) => this.#waiting.push(resolve));
    this.hold();
    return undefined;
  }

  /** Holds later commands back until one more `release`. */
  hold(): void {
    this.#holdCount++;
  }

  release(): void {
    const next = this.#holdCount === 1 ? this.#waiting.shift() : undefined;
    if (next === undefined) this.#holdCount--;
    else this.#scheduler.add(this.#scheduler.lane('queuedCommand'), next);
  }
}
