import { CLOCK_SKEW_MS_MAX } from '../../../core/event-time.js';
import type { NumberedAppend } from '../imported-append.js';

const CUSTOMERS_REMEMBERED_MAX = 100_000;

/** Detects events that are older than earlier lines of their customer, and events in the future. */
export class TimeOrder {
  /** The first append that goes back in time. */
  backwards: NumberedAppend | undefined;
  backwardsCount = 0;
  /** The first append with a time in the future. */
  future: NumberedAppend | undefined;
  futureCount = 0;
  readonly #lastMs = new Map<string, number>();
  readonly #futureFromMs: number;

  constructor(nowMs: number) {
    this.#futureFromMs = nowMs + CLOCK_SKEW_MS_MAX;
  }

  /** @param isMapped whether it comes from a table or an API, which often list the newest first */
  add(append: NumberedAppend, isMapped: boolean): void {
    const { customerId, events, aggregate } = append;
    for (const { occurredAt } of events) {
      if (!(occurredAt instanceof Date)) continue;
      const ms = occurredAt.getTime();
      if (ms > this.#futureFromMs) {
        this.future ??= append;
        this.futureCount++;
      }
      // The built-in model orders events by time, so the order of lines does not matter.
      if (isMapped && aggregate === 'customer') continue;
      const lastMs = this.#lastMs.get(customerId);
      if (lastMs === undefined || ms >= lastMs) this.#lastMs.set(customerId, ms);
      else {
        this.backwards ??= append;
        this.backwardsCount++;
      }
    }
    // Bound memory by forgetting all customers. A customer's lines are mostly adjacent, so few are needed again.
    if (this.#lastMs.size > CUSTOMERS_REMEMBERED_MAX) this.#lastMs.clear();
  }
}
