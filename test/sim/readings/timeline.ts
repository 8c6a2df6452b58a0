/** What a few customers had stored at each moment of a run. */

export const AGGREGATE_TYPES = ['$identity', 'customer', 'activity'] as const;
export type AggregateType = (typeof AGGREGATE_TYPES)[number];

export interface StoredEvent {
  readonly customerId: string;
  readonly revision: number;
  readonly type: string;
  readonly occurredAtMs: number;
  readonly data: Readonly<Record<string, unknown>>;
}

/** A stream is never changed in place. Two moments share the array exactly if no write to it came between them. */
export type Stream = readonly StoredEvent[];
export type Customer = Readonly<Record<AggregateType, Stream>>;
/** The customers by id. */
export type Customers = Readonly<Record<string, Customer>>;

export interface Moment {
  /** The write that began this moment, in words. */
  readonly cause: string;
  readonly customers: Customers;
}

const NO_EVENTS: Stream = [];
const NO_STREAMS: Customer = { $identity: NO_EVENTS, customer: NO_EVENTS, activity: NO_EVENTS };

/** Each write begins a moment. The caller reports writes in the order in which they take effect. */
export class Timeline {
  readonly customerIds: readonly string[];
  readonly #moments: Moment[];

  constructor(customerIds: readonly string[]) {
    this.customerIds = customerIds;
    const customers = Object.fromEntries(customerIds.map((id) => [id, NO_STREAMS]));
    this.#moments = [{ cause: 'the run begins', customers }];
  }

  /** The number of the current moment. */
  get now(): number {
    return this.#moments.length - 1;
  }

  get customers(): Customers {
    return this.#moments.at(-1)!.customers;
  }

  /** Returns the moment with this number, and all later ones. */
  since(moment: number): readonly Moment[] {
    return this.#moments.slice(moment);
  }

  /** One atomic write, which may add events to several streams. */
  append(customerId: string, added: Partial<Customer>): void {
    const known = this.customers[customerId]!;
    const types = AGGREGATE_TYPES.filter((type) => added[type] !== undefined);
    const streams = types.map((type) => [type, [...known[type], ...added[type]!]]);
    const texts = types.map((type) => eventsText(type, added[type]!));
    this.#change(customerId, `gets ${texts.join(' and ')}`, Object.fromEntries(streams));
  }

  redact(customerId: string, type: AggregateType, revision: number, data: StoredEvent['data']): void {
    const stream = this.customers[customerId]![type];
    this.#change(customerId, `has ${type}/${revision} redacted`, {
      [type]: stream.map((event) => (event.revision === revision ? { ...event, data } : event)),
    });
  }

  remove(customerId: string, types: readonly AggregateType[] = AGGREGATE_TYPES): void {
    const streams = types.map((type) => [type, NO_EVENTS]);
    this.#change(customerId, `loses ${types.join(', ')}`, Object.fromEntries(streams));
  }

  #change(customerId: string, text: string, streams: Partial<Customer>): void {
    const { customers } = this;
    this.#moments.push({
      cause: `${customerId} ${text}`,
      customers: { ...customers, [customerId]: { ...customers[customerId]!, ...streams } },
    });
  }
}

function eventsText(aggregateType: AggregateType, events: Stream): string {
  const { revision, type, data } = events[0]!;
  const more = events.length > 1 ? ` with ${events.length - 1} more` : '';
  return `${aggregateType}/${revision} ${type} ${JSON.stringify(data)}${more}`;
}
