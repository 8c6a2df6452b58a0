import { dateOf } from '../../../lib/time/temporal.js';
import { type NumberedAppend, placeOf } from '../imported-append.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';

const EVENTS_SHOWN_MAX = 10;
const TYPES_MAX = 1000;

/** An event as it would be stored. */
export interface PreviewedEvent {
  readonly customerId: string;
  readonly aggregate?: string;
  readonly type: string;
  readonly occurredAt?: string;
  readonly data: unknown;
  readonly metadata?: unknown;
}

/** Counts the events that a dry run would have written, and keeps the first of them. */
export class ImportPreview {
  customers = 0;
  /** The first events, in the order of the import. */
  readonly #first: { place: number; event: PreviewedEvent }[] = [];
  readonly #counts = new Map<string, number>();
  /** The sums by event type and currency, in minor units. */
  readonly #sums = new Map<string, number>();
  readonly #seen = new OccurrenceCounter();

  add(append: NumberedAppend): void {
    const { customerId, aggregate, events } = append;
    const place = placeOf(append);
    if (this.#seen.next(digestOf(customerId)) === 1) this.customers++;
    for (const { type, data, occurredAt, metadata } of events) {
      if (this.#counts.size < TYPES_MAX || this.#counts.has(type)) {
        this.#counts.set(type, (this.#counts.get(type) ?? 0) + 1);
      }
      this.#addSum(type, data);
      // Insert by place, because batches are answered in any order.
      const at = this.#first.findLastIndex((other) => other.place <= place) + 1;
      if (at === EVENTS_SHOWN_MAX) continue;
      const event = {
        customerId,
        ...(aggregate !== 'customer' && { aggregate }),
        type,
        ...(occurredAt !== undefined && { occurredAt: dateOf(occurredAt).toISOString() }),
        data,
        ...(metadata !== undefined && { metadata }),
      };
      this.#first.splice(at, 0, { place, event });
      this.#first.splice(EVENTS_SHOWN_MAX);
    }
  }

  get firstEvents(): PreviewedEvent[] {
    return this.#first.map(({ event }) => event);
  }

  get counts(): Record<string, number> {
    return Object.fromEntries([...this.#counts].sort());
  }

  get sums(): Record<string, number> {
    return Object.fromEntries([...this.#sums].sort());
  }

  #addSum(type: string, data: unknown): void {
    const { total, amount = total } = (data ?? {}) as { total?: unknown; amount?: unknown };
    const { amountMinor, currency } = (amount ?? {}) as { amountMinor?: unknown; currency?: unknown };
    if (typeof amountMinor !== 'number' || typeof currency !== 'string') return;
    const name = `${type} ${currency}`;
    if (this.#sums.size < TYPES_MAX || this.#sums.has(name)) {
      this.#sums.set(name, (this.#sums.get(name) ?? 0) + amountMinor);
    }
  }
}
