import { fieldOf, GIVEN, WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import type { CountedCustomer, NumberedAppend, SourceRecord } from '../imported-append.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';

/** Limits the counted consent purposes. A mapping can read them from a column, so a file can have any number. */
const PURPOSES_MAX = 20;

/** Counts the distinct customers in a file's used rows, so that the user can compare the counts with the shop's. */
export class CustomerCounts {
  /** The customers that have a row in a customer list. */
  readonly persons = { count: 0 };
  /** The customers that have an order or a payment. */
  readonly buyers = { count: 0 };
  readonly #consents = new Map<string, Record<'yes' | 'no', { count: number }>>();
  readonly #added = new OccurrenceCounter(Number.POSITIVE_INFINITY);
  readonly #refused = new OccurrenceCounter(Number.POSITIVE_INFINITY);

  /** How many customers of a list say yes and no to each consent purpose, sorted by purpose. */
  get consents() {
    return [...this.#consents].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  add(append: NumberedAppend): void {
    const { row, events } = append;
    if (events.some(({ type }) => type === 'order-placed' || type === 'payment-received'))
      this.#count(this.buyers, 'buyer', append);
    if (row === undefined) return;
    this.#count(this.persons, 'person', append);
    const answers = new Map<string, 'yes' | 'no'>();
    for (const [purpose, refusal] of row.refusals) if (refusal === 'no') answers.set(purpose, 'no');
    for (const [type, answer] of [
      [GIVEN, 'yes'],
      [WITHDRAWN, 'no'],
    ] as const)
      for (const event of events)
        if (event.type === type) answers.set(String(fieldOf({ data: event.data }, 'purpose')), answer);
    for (const [purpose, answer] of answers) {
      if (!this.#consents.has(purpose) && this.#consents.size < PURPOSES_MAX)
        this.#consents.set(purpose, { yes: { count: 0 }, no: { count: 0 } });
      const figure = this.#consents.get(purpose)?.[answer];
      if (figure !== undefined) this.#count(figure, `${answer} ${purpose}`, append);
    }
  }

  /** Subtracts a refused record from the counts. Its customer still counts if it has another record. */
  refuse({ countedCustomers = [] }: SourceRecord): void {
    for (const { figure, digest } of countedCustomers)
      if (this.#refused.next(digest) === this.#added.countOf(digest)) figure.count--;
  }

  #count(figure: CountedCustomer['figure'], name: string, { customerId, record }: NumberedAppend): void {
    const digest = digestOf(`${name}\0${customerId}`);
    if (this.#added.next(digest) - this.#refused.countOf(digest) === 1) figure.count++;
    record.countedCustomers ??= [];
    record.countedCustomers.push({ figure, digest });
  }
}
