import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { SEGMENT_LIMITS } from './limits.js';

/** The reserve is as large as the budget. One condition may use this share of it. */
const RESERVE_SHARE = 0.01;

/**
 * Bounds the events that one person costs, and lets other calls run between their batches. A reserve keeps light
 * conditions working after a heavy one has spent the budget.
 */
export class ReadBudget {
  spentEvents = 0;
  #allowedEvents: number = SEGMENT_LIMITS.readEventsMax;
  readonly #slices: TimeSlice;

  constructor(clock: Clock, context: CallContext) {
    this.#slices = new TimeSlice(clock, 'segmentFacts', context);
  }

  beginCondition(): void {
    const { readEventsMax } = SEGMENT_LIMITS;
    const withShare = this.spentEvents + readEventsMax * RESERVE_SHARE;
    this.#allowedEvents = Math.min(Math.max(readEventsMax, withShare), 2 * readEventsMax);
  }

  /** @throws REQUEST_TOO_LARGE, CANCELLED, DEADLINE_EXCEEDED */
  async spend(eventCount: number): Promise<void> {
    this.spentEvents += eventCount;
    if (this.spentEvents > this.#allowedEvents) {
      // The refused events must not use up the shares of later conditions.
      this.spentEvents = this.#allowedEvents;
      const message =
        `the conditions would read more than ${SEGMENT_LIMITS.readEventsMax} events of this person: ` +
        'use fewer or shorter windows, or compare a value of the state';
      throw new RingfoldError('REQUEST_TOO_LARGE', message);
    }
    if (this.#slices.isOver) await this.#slices.next();
  }
}
