import { fieldOf, GIVEN, WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import type { Head, NumberedAppend, SourceRecord } from '../imported-append.js';
import { digestOf, OccurrenceCounter } from '../occurrence-counter.js';

/** A mapping can take the purpose from a column, so a file can have any number of them. */
const PURPOSES_MAX = 20;

/** Counts the distinct customers of a file's used rows, as figures that the shop shows too. */
export class HeadCounts {
  /** In the rows of a customer list. */
  readonly persons = { count: 0 };
  /** With an order or a payment. */
  readonly buyers = { count: 0 };
  readonly #consents = new Map<string, Record<'yes' | 'no', { count: number }>>();
  readonly #added = new OccurrenceCounter(Number.POSITIVE_INFINITY);
  readonly #refused = new OccurrenceCounter(Number.POSITIVE_INFINITY);

  /** In the rows of a customer list, sorted by purpose. */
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

  /** Takes back what a bad record has added. Its customer still counts if another record has it. */
  refuse({ heads = [] }: SourceRecord): void {
    for (const { figure, digest } of heads)
      if (this.#refused.next(digest) === this.#added.countOf(digest)) figure.count--;
  }

  #count(figure: Head['figure'], name: string, { customerId, record }: NumberedAppend): void {
    const digest = digestOf(`${name}\0${customerId}`);
    if (this.#added.next(digest) - this.#refused.countOf(digest) === 1) figure.count++;
    record.heads ??= [];
    record.heads.push({ figure, digest });
  }
}
