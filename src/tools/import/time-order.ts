import type { NumberedAppend } from './imported-append.js';

const CUSTOMERS_REMEMBERED_MAX = 100_000;
const DAY_MS = 24 * 60 * 60_000;

/** Notices events that are older than those before them, and events of the future. */
export class TimeOrder {
  /** The first append that goes back in time. */
  backwards: NumberedAppend | undefined;
  backwardsCount = 0;
  /** The first append with a time that is still to come. */
  future: NumberedAppend | undefined;
  futureCount = 0;
  readonly #lastMs = new Map<string, number>();
  readonly #futureFromMs: number;

  constructor(nowMs: number) {
    this.#futureFromMs = nowMs + DAY_MS;
  }

  /** @param isMapped it comes from a table or an API, which list the newest first as often as not */
  add(append: NumberedAppend, isMapped: boolean): void {
    const { customerId, events, aggregate } = append;
    for (const { occurredAt } of events) {
      if (!(occurredAt instanceof Date)) continue;
      const ms = occurredAt.getTime();
      if (ms > this.#futureFromMs) {
        this.future ??= append;
        this.futureCount++;
      }
      // The built-in model goes by the time.
      if (isMapped && aggregate === 'customer') continue;
      const lastMs = this.#lastMs.get(customerId);
      if (lastMs === undefined || ms >= lastMs) this.#lastMs.set(customerId, ms);
      else {
        this.backwards ??= append;
        this.backwardsCount++;
      }
    }
    // Customers mostly stand together, so what is forgotten here is rarely missed.
    if (this.#lastMs.size > CUSTOMERS_REMEMBERED_MAX) this.#lastMs.clear();
  }
}
