import { Queue } from '../../lib/collections/queue.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';

/** Reading the clock for each item would add a few percent to a cached lookup. */
const ITEMS_PER_CHECK = 4;

/** Items that arrived together. */
interface Arrival {
  readonly items: readonly unknown[];
  readonly start: (item: unknown) => void;
  readonly stepItemsMax: number;
  next: number;
}

/** Starts items in their order of arrival, as the scheduler allows. With no backlog, the first ones start at once. */
export class Backlog {
  waitingCount = 0;
  readonly #clock: Clock;
  readonly #name: string;
  readonly #onStep: () => void;
  readonly #arrivals = new Queue<Arrival>();
  #isStepPlanned = false;

  /** @param onStep called after each step */
  constructor(clock: Clock, name: string, onStep: () => void) {
    this.#clock = clock;
    this.#name = name;
    this.#onStep = onStep;
  }

  /**
   * @param start must not throw
   * @param stepItemsMax ends a step even if time is left, because the cost of async work shows only between steps
   */
  add<Item>(items: readonly Item[], start: (item: Item) => void, stepItemsMax: number): void {
    if (items.length > 0)
      this.#arrivals.push({ items, start: start as Arrival['start'], stepItemsMax, next: 0 });
    this.waitingCount += items.length;
    if (this.#isStepPlanned) return;
    if (this.waitingCount === 1) this.#startNext();
    else this.#step(new TimeSlice(this.#clock, this.#name));
    this.#onStep();
  }

  /** Drops all that waits. */
  clear(): void {
    this.#arrivals.replace([]);
    this.waitingCount = 0;
  }

  #step(slice: TimeSlice): void {
    for (let left = this.#arrivals.first?.stepItemsMax ?? 0; left > 0 && this.waitingCount > 0; left--) {
      this.#startNext();
      if (left % ITEMS_PER_CHECK === 0 && slice.isOver) break;
    }
    this.#isStepPlanned = this.waitingCount > 0;
    if (!this.#isStepPlanned) return;
    slice.later(() => {
      this.#step(slice);
      this.#onStep();
    });
  }

  #startNext(): void {
    const arrival = this.#arrivals.first!;
    const item = arrival.items[arrival.next++];
    if (arrival.next === arrival.items.length) this.#arrivals.shift();
    this.waitingCount--;
    arrival.start(item);
  }
}
