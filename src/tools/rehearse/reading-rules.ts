/**
 * Tries rules with `reads` on the states that the customer's other aggregates had when each event was stored. Their
 * current states would refuse every invoice of a subscription that has ended since.
 *
 * Histories come stream by stream, so a customer's streams are kept until the next customer begins. Only the time of
 * recording orders the events of different streams. Within one millisecond any order is possible, so an event counts
 * as refused only if every order refuses it.
 */
import type { CustomerHistory, RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { Model } from '../../core/model/model.js';
import { type NewEvent, type ReadStream, rulesOf } from '../../core/model/rules.js';
import { StreamReplay } from './stream-replay.js';

/** The size of the streams that are kept for one customer. The rules are not tried on a larger customer. */
const CUSTOMER_BYTES_MAX = 64 * 1024 * 1024;
/** The approximate size of a kept event, besides its data and metadata. */
const EVENT_BYTES = 500;
/** An event is not tried if the appends of its millisecond allow more orders than this. */
const ORDERS_MAX = 64;

/** A stored event whose rule waits for the customer's other streams. */
export interface WaitingEvent extends NewEvent {
  readonly aggregate: Aggregate;
  readonly revision: number;
  readonly recordedAtMs: number;
  /** Called if the states are known. `check` throws if the rule refuses the event. */
  attempt(check: () => void): void;
}

export class ReadingRules {
  readonly #model: Model;
  /** The aggregates that have `reads`, or are read. */
  readonly #types: ReadonlySet<string>;
  readonly #streams = new Map<string, RecordedEvent[]>();
  #waiting: WaitingEvent[] = [];
  #sizeBytes = 0;
  #customerId = '';
  #customerHash = -1;
  /** The removals under the current hash, which all precede its events. */
  #removed: { customerId: string; aggregateType: string }[] = [];

  constructor(model: Model) {
    this.#model = model;
    this.#types = new Set(
      model.aggregates.flatMap((aggregate) => {
        const readTypes = rulesOf(aggregate)?.readTypes ?? [];
        return readTypes.length === 0 ? [] : [aggregate.type, ...readTypes];
      }),
    );
  }

  /** Call it before any of the history's events is passed to `wait`. */
  addHistory({ customerId, customerHash, removals, events }: CustomerHistory): void {
    if (customerId !== this.#customerId) this.finishCustomer();
    if (customerHash !== this.#customerHash) this.#removed = [];
    this.#customerId = customerId;
    this.#customerHash = customerHash;
    for (const { aggregateType } of removals) this.#removed.push({ customerId, aggregateType });
    for (const event of events) {
      if (!this.#types.has(event.aggregateType)) continue;
      this.#sizeBytes += EVENT_BYTES + event.data.length + event.metadata.length;
      if (this.#fits) this.#streams.getOrInsertComputed(event.aggregateType, () => []).push(event);
    }
  }

  wait(event: WaitingEvent): void {
    if (this.#fits) this.#waiting.push(event);
  }

  finishCustomer(): void {
    if (this.#fits)
      for (const [aggregate, events] of Map.groupBy(this.#waiting, ({ aggregate }) => aggregate))
        this.#tryStream(aggregate, events);
    this.#streams.clear();
    this.#waiting = [];
    this.#sizeBytes = 0;
  }

  get #fits(): boolean {
    return this.#sizeBytes <= CUSTOMER_BYTES_MAX;
  }

  #tryStream(aggregate: Aggregate, events: readonly WaitingEvent[]): void {
    const rules = rulesOf(aggregate)!;
    const own = this.#replay(aggregate.type);
    const others = rules.readTypes.map((type) => this.#replay(type));
    for (const event of events) {
      const state = own.stateBefore(event.revision);
      const possible = others.map((other) => other.possibleAt(event.recordedAtMs, ORDERS_MAX + 1));
      const orderCount = possible.reduce((product, { length }) => product * length, 1);
      if (state === undefined || orderCount === 0 || orderCount > ORDERS_MAX) continue;
      event.attempt(() => {
        let refusal: unknown;
        for (const streams of combinations(possible)) {
          try {
            return rules.check(state, [event], streams);
          } catch (thrown) {
            refusal = thrown;
          }
        }
        throw refusal;
      });
    }
  }

  #replay(type: string): StreamReplay {
    const wasRemoved = this.#removed.some(
      ({ customerId, aggregateType }) => customerId === this.#customerId && aggregateType === type,
    );
    return new StreamReplay(this.#model.aggregate(type), this.#streams.get(type) ?? [], wasRemoved);
  }
}

/** Lists every way to take one entry of each list. */
function combinations(lists: readonly (readonly ReadStream[])[]): ReadStream[][] {
  return lists.reduce<ReadStream[][]>(
    (taken, list) => taken.flatMap((entries) => list.map((entry) => [...entries, entry])),
    [[]],
  );
}
