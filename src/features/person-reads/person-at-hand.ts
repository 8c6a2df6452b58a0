/**
 * A person whose streams are short and in memory. It gives what `PersonHistories` gives from a reading, by the same
 * rules, but without a call or a cache. A method throws `MissingFact` if it needs a stream that is not at hand, or if a
 * fold fails.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type { CustomerAtHand } from '../../core/customer-at-hand.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { countedAtMs } from '../../core/event-time.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import { foldedEvent, parsedEvent } from '../../core/model/folded-event.js';
import { type ActivityState, isBuiltInActivity } from '../../core/shop/activity.js';
import { type SalesView, viewsOf } from '../../core/shop/sales/sales-view.js';
import { type EventTypes, eventTypesBehind } from '../../core/shop/state-dependencies.js';
import { headOf } from '../../core/stream/records.js';
import { flatMap } from '../../lib/collections/flat-map.js';
import { LedgerLoader } from '../base/ledger-loader.js';
import { MissingFact } from '../base/reading/missing-fact.js';
import { identity } from '../identity/aggregates.js';
import { type CustomerIdentity, identityOf } from '../identity/customer-identities.js';
import type { IdentityServices } from '../identity/services.js';
import { combinedActivity } from './combined-activity.js';
import { CountedEvents } from './counted-history.js';
import { FoldsAtHand } from './fold-at-hand.js';
import {
  comparableTimes,
  isMerged,
  isOneHistory,
  mergeContextOf,
  mergedOrder,
  sharedTopicOf,
} from './merge-events.js';
import type { FirstStream } from './person-reading.js';

type Services = Pick<IdentityServices, 'model' | 'clock' | 'newest'>;

const NONE: readonly never[] = [];

/** The merged events of several customers, and which of them count. */
interface Merged {
  readonly events: readonly RecordedEvent[];
  readonly counted: CountedEvents;
}

export class PersonAtHand {
  /** As `inOrder` sorts them. */
  readonly customers: readonly CustomerIdentity[];
  readonly #services: Services;
  readonly #rows: readonly CustomerAtHand[];
  readonly #folds: FoldsAtHand;
  readonly #untilMs: number;
  /** By the events that were folded: some types, or all of an aggregate. */
  #states: Map<EventTypes | Aggregate, readonly unknown[]> | undefined;
  #shaped: Map<string, readonly RecordedEvent[]> | undefined;
  #merged: Map<Aggregate, Merged> | undefined;
  #counted: { readonly events: readonly RecordedEvent[] | undefined } | undefined;

  /** @param untilMs leaves out the events that were recorded later */
  constructor(
    services: Services,
    customers: readonly CustomerIdentity[],
    rows: readonly CustomerAtHand[],
    folds = new FoldsAtHand(services.clock),
    untilMs = Number.POSITIVE_INFINITY,
  ) {
    this.#services = services;
    this.customers = customers;
    this.#rows = rows;
    this.#folds = folds;
    this.#untilMs = untilMs;
  }

  /** Returns the person of a customer without stored links, or else undefined. */
  static ifAlone(services: Services, customer: CustomerAtHand): PersonAtHand | undefined {
    const folds = new FoldsAtHand(services.clock);
    const own = identityOf(customer.customerId, folds.reserved(customer, identity));
    return own.links.length === 0 ? new PersonAtHand(services, [own], [customer], folds) : undefined;
  }

  /** Returns some of the customers, as they were at an earlier time. */
  at(timeMs: number, customers = this.customers): PersonAtHand {
    const isAsNow = ({ streams }: CustomerAtHand) => streams.every((head) => head.lastRecordedAtMs <= timeMs);
    if (customers === this.customers && timeMs <= this.#untilMs && this.#rows.every(isAsNow)) return this;
    return new PersonAtHand(this.#services, customers, this.#rows, this.#folds, timeMs);
  }

  /** For each customer: its stream of a reserved aggregate, folded from the events. */
  reserved<Defined extends Aggregate>(aggregate: Defined) {
    return this.customers.map(({ customerId }) => this.#folds.reserved(this.#rowsOf(customerId), aggregate));
  }

  firstStream(): FirstStream | undefined {
    for (const { customerId } of this.customers)
      for (const { type: aggregateType } of this.#services.model.aggregates)
        if (this.#hasEvents(customerId, aggregateType)) return { customerId, aggregateType };
    return undefined;
  }

  /** A stream's events in their newest shape, oldest first. It may be empty if none was recorded after `afterMs`. */
  events(customerId: string, aggregateType: string, afterMs?: number): readonly RecordedEvent[] {
    const stored = this.#stored(customerId, aggregateType, afterMs);
    if (stored.length === 0) return stored;
    const key = `${aggregateType} ${customerId}`;
    this.#shaped ??= new Map();
    if (!this.#shaped.has(key)) this.#shaped.set(key, stored.map(this.#services.newest));
    return this.#shaped.get(key)!;
  }

  /** Returns one customer's own state, or undefined if it has no events of the aggregate. */
  ownState(customerId: string, aggregate: Aggregate, eventTypes?: EventTypes): unknown {
    const events = this.#stored(customerId, aggregate.type);
    return events.length === 0 ? undefined : this.#folds.fold(aggregate, events, eventTypes);
  }

  /**
   * One state, or one for each customer with events if the aggregate is not merged. None without events.
   * @param eventTypes from `eventTypesBehind`. The other parts of the state may be wrong.
   */
  states(aggregate: Aggregate, eventTypes?: EventTypes): readonly unknown[] {
    this.#states ??= new Map();
    let states = this.#states.get(aggregate) ?? this.#states.get(eventTypes ?? aggregate);
    if (states === undefined) {
      states = this.#fold(aggregate, eventTypes);
      this.#states.set(eventTypes ?? aggregate, states);
    }
    return states;
  }

  /** The events of `customer` without copies and voided orders. Undefined unless several customers have events. */
  countedEvents(aggregate: Aggregate): readonly RecordedEvent[] | undefined {
    if (this.customers.length === 1) return undefined;
    this.#counted ??= { events: this.#count(aggregate) };
    return this.#counted.events;
  }

  sales(): Iterable<SalesView> {
    const loader = new LedgerLoader('outlines');
    for (const { customerId } of this.customers) loader.add(this.events(customerId, CUSTOMER));
    return viewsOf(loader.ledger);
  }

  #count(aggregate: Aggregate): RecordedEvent[] | undefined {
    const holderIds = this.#holdersOf(aggregate);
    if (holderIds.length > 1 && isMerged(aggregate)) {
      const { events, counted } = this.#merge(aggregate, holderIds);
      return flatMap(events, (stored) => counted.unvoidedEventsFor(stored));
    }
    this.#checkedStates(aggregate, holderIds);
    return undefined;
  }

  #fold(aggregate: Aggregate, eventTypes: EventTypes | undefined): unknown[] {
    const holderIds = this.#holdersOf(aggregate);
    if (holderIds.length === 0 || !isMerged(aggregate) || isOneHistory(this.customers, holderIds))
      return holderIds.map((id) => this.ownState(id, aggregate, eventTypes));
    const own = aggregate.type === CUSTOMER ? [] : this.#checkedStates(aggregate, holderIds);
    const combined = isBuiltInActivity(aggregate) ? combinedActivity(own as ActivityState[]) : undefined;
    if (combined !== undefined) return [combined];
    const { events, counted } = this.#merge(aggregate, holderIds);
    const folded = flatMap(events, (stored) => counted.eventsFor(stored)).map(comparableTimes());
    const parse = hasAuthorCode(aggregate) ? foldedEvent : parsedEvent;
    return [this.#folds.fold(aggregate, folded, eventTypes, parse)];
  }

  #merge(aggregate: Aggregate, holderIds: readonly string[]): Merged {
    this.#merged ??= new Map();
    const known = this.#merged.get(aggregate);
    if (known !== undefined) return known;
    const streams = holderIds.toSorted().map((id) => this.events(id, aggregate.type));
    const order = mergedOrder(streams.map((events) => events.map(countedAtMs)));
    const next = streams.map((events) => events.values());
    const merged = {
      events: Array.from(order, (at) => next[at]!.next().value!),
      counted: new CountedEvents(),
    };
    if (aggregate.type === CUSTOMER) {
      const own = this.#checkedStates(aggregate, holderIds);
      const context = mergeContextOf(
        this.customers,
        holderIds.filter((_, at) => Object(own[at]).closed),
      );
      const events = needsLedger(streams) ? merged.events : merged.events.filter((event) => !isSale(event));
      for (const pass of merged.counted.decide(aggregate, context)) if (pass) events.forEach(pass);
    }
    this.#merged.set(aggregate, merged);
    return merged;
  }

  /**
   * Folds each customer's own stream, because a reading fails a linked person for an unknown event or a user's fold that
   * throws. The state of a built-in customer says only whether it is closed.
   */
  #checkedStates(aggregate: Aggregate, holderIds: readonly string[]): unknown[] {
    const eventTypes = eventTypesBehind(aggregate, ['closed']);
    return holderIds.map((id) => this.ownState(id, aggregate, eventTypes));
  }

  #holdersOf({ type }: Aggregate): string[] {
    const holderIds: string[] = [];
    for (const { customerId } of this.customers)
      if (this.#hasEvents(customerId, type)) holderIds.push(customerId);
    return holderIds;
  }

  #hasEvents(customerId: string, aggregateType: string): boolean {
    const head = headOf(this.#rowsOf(customerId), aggregateType);
    if (head === undefined) return false;
    return head.lastRecordedAtMs <= this.#untilMs || this.#stored(customerId, aggregateType).length > 0;
  }

  #stored(customerId: string, aggregateType: string, afterMs = Number.NEGATIVE_INFINITY) {
    const customer = this.#rowsOf(customerId);
    const head = headOf(customer, aggregateType);
    if (head === undefined || head.lastRecordedAtMs <= afterMs) return NONE;
    const events = customer.events(aggregateType);
    if (events === undefined) throw new MissingFact(`the events of ${aggregateType}`);
    if (head.lastRecordedAtMs <= this.#untilMs) return events;
    return events.filter(({ recordedAtMs }) => recordedAtMs <= this.#untilMs);
  }

  #rowsOf(customerId: string): CustomerAtHand {
    return this.#rows.find((customer) => customer.customerId === customerId)!;
  }
}

function isSale(event: RecordedEvent): boolean {
  return sharedTopicOf(event) === 'sales';
}

/** The sales of a single customer count as they are stored, unless it has voided an order. */
function needsLedger(streams: readonly (readonly RecordedEvent[])[]): boolean {
  return (
    streams.filter((events) => events.some(isSale)).length > 1 ||
    streams.some((events) => events.some(({ type }) => type === 'order-voided'))
  );
}
