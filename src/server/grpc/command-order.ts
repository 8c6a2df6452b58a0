import { watchCaller } from '../../core/call-end.js';
import type { CallContext } from '../../core/customer-store.js';
import { WaitingLine } from '../../lib/async/waiting-line.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';

const ORDERS = new WeakMap<object, CommandOrder>();

/**
 * Starts the unary commands of one connection in their order of arrival. A large command yields before all of it has
 * started, and a small one would otherwise overtake it. Reads and other connections do not wait.
 */
export class CommandOrder {
  readonly #clock: Clock;
  readonly #waiting = new WaitingLine();
  #holdCount = 0;

  private constructor(clock: Clock) {
    this.#clock = clock;
  }

  static of({ room }: CallContext, clock: Clock): CommandOrder {
    // All calls of a connection have the same room.
    if (room === undefined) return new CommandOrder(clock);
    if (!ORDERS.has(room)) ORDERS.set(room, new CommandOrder(clock));
    return ORDERS.get(room)!;
  }

  /**
   * Returns what the command must wait for, if anything. After that wait, it holds later commands back until `release`.
   * A cancelled command leaves the queue with an error at once, because the memory budget no longer counts its request.
   */
  acquire(context: CallContext): Promise<void> | undefined {
    if (this.#holdCount === 0) {
      this.#holdCount++;
      return undefined;
    }
    return this.#waiting.wait(watchCaller(context, this.#clock));
  }

  /**
   * Starts the first part of a command now, and each other part in a step of the scheduler. Later commands wait for that.
   * @param start must not throw
   */
  startInSteps<Part>(name: string, parts: readonly Part[], start: (part: Part) => void): void {
    if (parts.length === 0) return;
    const slice = new TimeSlice(this.#clock, name);
    let next = 0;
    const step = () => {
      start(parts[next++]!);
      if (next < parts.length) slice.later(step);
      else this.release();
    };
    this.#holdCount++;
    step();
  }

  release(): void {
    const next = this.#holdCount > 1 ? undefined : this.#waiting.takeFirst();
    if (next === undefined) this.#holdCount--;
    else new TimeSlice(this.#clock, 'queuedCommand').later(next);
  }
}
