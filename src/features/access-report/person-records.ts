import type { Calls } from '../../api/calls.js';
import type { ConsumerState } from '../../core/access-report.js';
import type { CustomerValue, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Model } from '../../core/model/model.js';
import { IDENTITY_AGGREGATE, isReserved } from '../../core/reserved-names.js';
import type { Person } from '../../core/shop/people.js';
import type { ListedOrder } from '../../core/shop/reports.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { counted } from '../../lib/text/printable.js';
import type { Reading } from '../base/reading/reading.js';
import type { PersonSegments } from '../segments/person-segments.js';
import { checkSize, REPORT_EVENTS_MAX, tooLarge } from './limits.js';

type OfCustomer<Item> = Item & { readonly customerId: string };

interface StoredRecords {
  /** The person's events in their stored form, in order of occurrence. */
  readonly events: RecordedEvent[];
  readonly values: OfCustomer<CustomerValue>[];
}

/** What the store has about a person. A part is undefined if it could not be read. */
export interface PersonRecords extends StoredRecords {
  readonly person: Pick<Person, 'personId' | 'customers' | 'links'>;
  /** The person's state for each aggregate that has events. */
  readonly states: ReadonlyMap<string, Person | undefined>;
  readonly orders: readonly ListedOrder[] | undefined;
  readonly segments: PersonSegments | undefined;
  readonly consumers: readonly OfCustomer<ConsumerState>[] | undefined;
  /** The reason for each part that could not be read. */
  readonly failures: ReadonlyMap<string, string>;
}

/** Errors that a retry would not cure. The report then leaves out the failed part, and still shows the other data. */
const LASTING_FAILURES = [
  'FOLD_FAILED',
  'MODEL_OUTDATED',
  'UNKNOWN_AGGREGATE',
  'UNKNOWN_EVENT',
  'INVALID_ARGUMENT',
];

/**
 * Reads the records for one report, through the caller's own calls. Its events, states, orders and segments come from
 * one reading.
 */
export class RecordsReader {
  readonly #calls: Calls;
  readonly #model: Model;
  readonly #reading: Reading;
  readonly #failures = new Map<string, string>();
  #sizeBytes = 0;

  constructor(calls: Calls, model: Model, reading: Reading) {
    this.#calls = calls;
    this.#model = model;
    this.#reading = reading;
  }

  /** Returns undefined if there is no such person. @throws REQUEST_TOO_LARGE */
  async read(who: string): Promise<PersonRecords | undefined> {
    const lookUp = async (aggregateType: string) =>
      await this.#calls.getPerson({ who, aggregateType }, this.#reading);
    // This lists the customers without folding their events, which may fail or be too many.
    const person = await lookUp(IDENTITY_AGGREGATE);
    if (person.personId === '') return undefined;
    const stored = await this.#stored(person);
    const states = new Map<string, Person | undefined>();
    for (const { aggregateType: type } of stored.events) {
      if (isReserved(type) || states.has(type)) continue;
      const found = await this.#attempt(`the summary of “${type}”`, () => lookUp(type));
      if (found !== undefined) this.#count([found, ...found.customers].map(({ state }) => state));
      states.set(type, found);
    }
    return {
      ...stored,
      person,
      states,
      orders: await this.#attempt('the list of orders', () => this.#orders(who)),
      segments: await this.#attempt('the current segments', () => this.#segments(who)),
      consumers: await this.#attempt('the data of automated processes', () => this.#consumers(person)),
      failures: this.#failures,
    };
  }

  async #segments(customerId: string): Promise<PersonSegments> {
    const { hasStaleDefinitions, ...segments } = await this.#calls.getPersonSegments(
      { customerId },
      this.#reading,
    );
    if (!hasStaleDefinitions) return segments;
    throw new RingfoldError('UNAVAILABLE', "the partition with the segments' definitions is down; try again");
  }

  /** Reads the events and values through `export`, which also covers aggregates that the model no longer knows. */
  async #stored({ customers }: Person): Promise<StoredRecords> {
    const stored: StoredRecords = { events: [], values: [] };
    for (const { customerId } of customers) {
      const isPinned = await this.#pinnedEventsOf(customerId);
      for await (const chunk of this.#calls.export({ customerId, after: NO_BYTES }, this.#reading))
        for (const { events: exported, values = [] } of chunk.customers) {
          const events = exported.filter(isPinned);
          if (stored.events.length + events.length > REPORT_EVENTS_MAX)
            throw tooLarge(counted(REPORT_EVENTS_MAX, 'event'));
          this.#count(events.flatMap((one) => [one.data, one.metadata, one.stateBefore?.state ?? NO_BYTES]));
          this.#count(values.map(({ value }) => value));
          stored.events.push(...events);
          stored.values.push(...values.map((value) => ({ ...value, customerId })));
        }
    }
    stored.events.sort((one, other) => one.occurredAtMs - other.occurredAtMs);
    return stored;
  }

  /**
   * Returns a filter that drops events newer than the reading, so that the history agrees with the states and orders.
   */
  async #pinnedEventsOf(customerId: string): Promise<(event: RecordedEvent) => boolean> {
    const types = [IDENTITY_AGGREGATE, ...this.#model.aggregates.map(({ type }) => type)];
    const heads = await Promise.all(types.map((type) => this.#reading.headToRead(customerId, type)));
    return ({ aggregateType, revision }) =>
      !types.includes(aggregateType) || revision <= (heads[types.indexOf(aggregateType)]?.lastRevision ?? -1);
  }

  async #orders(who: string): Promise<ListedOrder[]> {
    const orders: ListedOrder[] = [];
    let pageToken = '';
    do {
      const page = await this.#calls.listOrders(
        { who, limit: LIMITS.pageItemsMax, pageToken },
        this.#reading,
      );
      orders.push(...page.orders);
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
    return orders;
  }

  async #consumers({ customers }: Person): Promise<OfCustomer<ConsumerState>[]> {
    const all: OfCustomer<ConsumerState>[] = [];
    for (const { customerId } of customers)
      for (const kept of await this.#calls.getConsumerStates({ customerId }, this.#reading)) {
        this.#count([kept.state, ...kept.timers.map(({ data }) => data)]);
        all.push({ ...kept, customerId });
      }
    return all;
  }

  #count(contents: readonly Uint8Array[]): void {
    for (const { length } of contents) this.#sizeBytes += length;
    checkSize(this.#sizeBytes);
  }

  async #attempt<Part>(name: string, read: () => Promise<Part>): Promise<Part | undefined> {
    try {
      return await read();
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError && LASTING_FAILURES.includes(thrown.code))) throw thrown;
      this.#failures.set(name, thrown.message);
      return undefined;
    }
  }
}
