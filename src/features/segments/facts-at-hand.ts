import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { EventTypes } from '../../core/shop/state-dependencies.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import type { PersonAtHand } from '../identity/person-at-hand.js';
import { isKnown } from '../identity/person-graph.js';
import { ActivitySummary } from './activity-type-overflow.js';
import { type KnownVerdict, knownVerdict } from './cached-verdicts.js';
import { lastWithdrawalIn } from './consented-contact.js';
import type { Leaf, Verdict } from './evaluate.js';
import { type FactEvent, factEvent, MatchTally } from './event-matches.js';
import { type PersonFacts, SaleFacts, type Search, searchIn } from './person-facts.js';
import type { EventPredicate } from './predicate.js';

/**
 * The facts of a person whose streams are short and in memory. It fetches nothing: after a `MissingFact`, the work must
 * be done in a reading.
 */
export class FactsAtHand implements PersonFacts {
  readonly customers: readonly CustomerIdentity[];
  readonly nowMs: number;
  readonly verdicts = new Map<Leaf, KnownVerdict>();
  readonly memberships: PersonFacts['memberships'];
  readonly #person: PersonAtHand;
  #sales: SaleFacts | undefined;

  constructor(person: PersonAtHand, nowMs: number, memberships: PersonFacts['memberships']) {
    this.#person = person;
    this.customers = person.customers;
    this.nowMs = nowMs;
    this.memberships = memberships;
  }

  get isKnown(): boolean {
    return this.customers.some(isKnown);
  }

  at(timeMs: number, customers?: readonly CustomerIdentity[]): PersonFacts {
    return new FactsAtHand(this.#person.at(timeMs, customers), timeMs, this.memberships);
  }

  remembered(leaf: Leaf, evaluate: () => Verdict): Verdict {
    const verdict = evaluate();
    this.verdicts.set(leaf, knownVerdict(leaf, verdict, this.nowMs));
    return verdict;
  }

  firstStream() {
    return this.#person.firstStream();
  }

  states(aggregate: Aggregate, eventTypes?: EventTypes): readonly unknown[] {
    const states = this.#person.states(aggregate, eventTypes);
    return states.length === 0 ? [aggregate.initial] : states;
  }

  ownStates(aggregate: Aggregate): readonly unknown[] {
    return this.customers.map(({ customerId }) => this.#person.ownState(customerId, aggregate));
  }

  activity(aggregate: Aggregate, type: string) {
    return new ActivitySummary(type).add(this.#eventsOf(aggregate, type)).entry;
  }

  matches(predicate: EventPredicate): MatchTally {
    const { aggregate, type, withinMs } = predicate;
    const tally = new MatchTally(predicate, this.nowMs);
    tally.add(this.#eventsOf(aggregate, type, this.nowMs - withinMs));
    return tally;
  }

  orders() {
    return this.#saleFacts().orders;
  }

  search<Found>(search: Search<Found>): Found {
    const { customerId, aggregateType, afterMs } = search;
    searchIn(this.#person.events(customerId, aggregateType, afterMs).toReversed(), search);
    return search.found;
  }

  lastWithdrawalMs(customerId: string, purpose: string): number {
    return lastWithdrawalIn(this.#person.events(customerId, CUSTOMER), purpose);
  }

  /** Returns the events of one type that count for the person, each stream's newest first. */
  #eventsOf(aggregate: Aggregate, type: string, afterMs?: number): FactEvent[] {
    const found: FactEvent[] = [];
    const add = (events: readonly RecordedEvent[], voided?: SaleFacts['voided']) => {
      for (let at = events.length - 1; at >= 0; at--)
        if (events[at]!.type === type && !voided?.get(events[at]!)) found.push(factEvent(events[at]!));
    };
    const isCustomer = aggregate.type === CUSTOMER;
    const counted = isCustomer ? this.#person.countedEvents(aggregate) : undefined;
    if (counted !== undefined) add(counted);
    else
      for (const { customerId } of this.customers) {
        const events = this.#person.events(customerId, aggregate.type, afterMs);
        const hasVoids = isCustomer && events.some((event) => event.type === 'order-voided');
        add(events, hasVoids ? this.#saleFacts().voided : undefined);
      }
    return found;
  }

  #saleFacts(): SaleFacts {
    if (this.#sales !== undefined) return this.#sales;
    const sales = new SaleFacts();
    for (const view of this.#person.sales()) sales.add(view);
    this.#sales = sales;
    return sales;
  }
}
