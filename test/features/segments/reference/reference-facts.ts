/** The facts of the reference evaluator. It reads whole streams through a reading, and shares nothing between readings. */
import type { GetRequest, RecordedEvent } from '../../../../src/core/customer-store.js';
import type { Aggregate } from '../../../../src/core/model/aggregate.js';
import type { SalesView } from '../../../../src/core/shop/sales/sales-view.js';
import type { Reading } from '../../../../src/features/base/reading/reading.js';
import type { CustomerIdentity } from '../../../../src/features/identity/customer-identities.js';
import type { PersonHistories } from '../../../../src/features/person-reads/person-histories.js';
import { LinkedCustomers } from '../../../../src/features/person-reads/person-reading.js';
import { parseJsonBytes } from '../../../../src/lib/binary/bytes.js';

export interface FactSources {
  readonly histories: PersonHistories;
  readonly reading: Reading;
  readonly customers: readonly CustomerIdentity[];
}

export class ReferenceFacts {
  readonly nowMs: number;
  readonly #sources: FactSources;
  readonly #asOf: GetRequest['asOf'];
  readonly #loaded = new Map<string, Promise<unknown>>();

  constructor(sources: FactSources, nowMs: number, asOf?: GetRequest['asOf']) {
    this.#sources = sources;
    this.nowMs = nowMs;
    this.#asOf = asOf;
  }

  get customers(): readonly CustomerIdentity[] {
    return this.#sources.customers;
  }

  /** Returns the facts of an earlier time, from the events that were recorded by then. The links are the present ones. */
  at(timeMs: number): ReferenceFacts {
    return new ReferenceFacts(this.#sources, timeMs, { kind: 'time', timeMs });
  }

  /** Returns one state, or one for each customer if the aggregate is not merged. */
  states(aggregate: Aggregate): Promise<unknown[]> {
    return this.#once(`states ${aggregate.type}`, async () => {
      const { histories, reading, customers } = this.#sources;
      // These customers have no cache key, so the node neither stores nor continues their state.
      const person = new LinkedCustomers(customers);
      const { state, ownStates } = await histories.state(person, aggregate, reading, this.#asOf);
      const states = [state, ...(ownStates?.values() ?? [])].filter(({ length }) => length > 0);
      return states.length === 0 ? [aggregate.initial] : states.map((one) => parseJsonBytes(one));
    });
  }

  /** Returns the events that count, without voided orders and copies. Each stream's newest event comes first. */
  events(aggregate: Aggregate): Promise<RecordedEvent[]> {
    return this.#once(`events ${aggregate.type}`, async () => {
      const { histories, reading, customers } = this.#sources;
      if (aggregate.type !== 'customer') return await this.storedEvents(aggregate);
      const counted = await histories.counted(customers, aggregate, reading, this.#asOf);
      if (counted === undefined) {
        const voided = (await this.sales()).flatMap((view) => view.voided);
        const isVoided = ({ customerId, revision }: RecordedEvent) =>
          voided.some((one) => one.customerId === customerId && one.revision === revision);
        return (await this.storedEvents(aggregate)).filter((event) => !isVoided(event));
      }
      const events: RecordedEvent[] = [];
      for await (const page of counted.history.pages('backwards'))
        events.push(...page.flatMap((stored) => counted.unvoidedEventsFor(stored)).reverse());
      return events;
    });
  }

  /** Returns the customers' streams one after the other, each with its newest event first. */
  storedEvents({ type: aggregateType }: Aggregate): Promise<RecordedEvent[]> {
    return this.#once(`stored ${aggregateType}`, async () => {
      const { reading, customers } = this.#sources;
      const all: RecordedEvent[] = [];
      for (const customerId of (await reading.heads(customers, aggregateType)).keys())
        for await (const { events } of reading.events({ customerId, aggregateType, direction: 'backwards' }))
          all.push(...events);
      return all.filter(({ recordedAtMs }) => this.#asOf === undefined || recordedAtMs <= this.nowMs);
    });
  }

  sales(): Promise<SalesView[]> {
    return this.#once('sales', async () => {
      const { histories, reading, customers } = this.#sources;
      const views: SalesView[] = [];
      await histories.visitSales(customers, (view) => void views.push(view), reading, this.#asOf);
      return views;
    });
  }

  #once<Value>(key: string, load: () => Promise<Value>): Promise<Value> {
    if (!this.#loaded.has(key)) this.#loaded.set(key, load());
    return this.#loaded.get(key) as Promise<Value>;
  }
}
