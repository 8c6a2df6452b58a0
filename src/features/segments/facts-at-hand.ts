import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { EventTypes } from '../../core/shop/state-dependencies.js';
import { flatMap } from '../../lib/collections/flat-map.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import { MissingFact } from '../base/reading/missing-fact.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import type { PersonAtHand } from '../person-reads/person-at-hand.js';
import { ActivitySummary } from './activity-type-overflow.js';
import { type KnownVerdict, knownVerdict } from './cached-verdicts.js';
import { lastWithdrawalIn } from './consented-contact.js';
import type { Leaf, Verdict } from './evaluate.js';
import { type FactEvent, MatchTally } from './event-matches.js';
import {
  type EarlierMoment,
  type PersonFacts,
  partKey,
  partsAt,
  SaleFacts,
  type Search,
  searchIn,
} from './person-facts.js';
import type { EventPredicate } from './predicate.js';

/** The facts of several times share a person, and so its sales, if no event was recorded in between. */
const SALES = new WeakMap<PersonAtHand, SaleFacts>();

const NONE: readonly never[] = [];

/** Lets other work run between the conditions of one person. Each condition is short, but there can be thousands. */
export class ConditionPauses {
  readonly #slice: TimeSlice;
  /** An evaluation starts again after a pause, so it must decide a condition before the next one. */
  #hasProgress = false;

  constructor(slice: TimeSlice) {
    this.#slice = slice;
  }

  /** @throws MissingFact until the next time slice, if this one is over */
  run(evaluate: () => Verdict): Verdict {
    if (this.#hasProgress && this.#slice.isOver) {
      this.#hasProgress = false;
      throw new MissingFact('the next time slice', this.#slice.next());
    }
    const verdict = evaluate();
    this.#hasProgress = true;
    return verdict;
  }
}

/**
 * The facts of a person whose streams are short and in memory. It fetches nothing: after a `MissingFact` other than a
 * pause, the work must be done in a reading.
 */
export class FactsAtHand implements PersonFacts {
  readonly customers: readonly CustomerIdentity[];
  readonly nowMs: number;
  readonly verdicts = new Map<Leaf, KnownVerdict>();
  readonly memberships: PersonFacts['memberships'];
  readonly #person: PersonAtHand;
  readonly #pauses: ConditionPauses | undefined;
  #earlier: Map<string, FactsAtHand> | undefined;

  constructor(
    person: PersonAtHand,
    nowMs: number,
    memberships: PersonFacts['memberships'],
    pauses?: ConditionPauses,
  ) {
    this.#person = person;
    this.customers = person.customers;
    this.nowMs = nowMs;
    this.memberships = memberships;
    this.#pauses = pauses;
  }

  get isKnown(): boolean {
    return this.customers.some(isKnown);
  }

  wasTrue(moment: EarlierMoment, test: (facts: PersonFacts) => boolean): boolean {
    return partsAt(this.customers, moment).some((part) => test(this.#at(moment.timeMs, part)));
  }

  #at(timeMs: number, part: readonly CustomerIdentity[] | undefined): FactsAtHand {
    const key = partKey(timeMs, part);
    this.#earlier ??= new Map();
    if (!this.#earlier.has(key))
      this.#earlier.set(
        key,
        new FactsAtHand(this.#person.at(timeMs, part), timeMs, this.memberships, this.#pauses),
      );
    return this.#earlier.get(key)!;
  }

  remembered(leaf: Leaf, evaluate: () => Verdict): Verdict {
    const known = this.verdicts.get(leaf);
    if (known !== undefined) {
      const { holds, untilMs } = known;
      return {
        kind: leaf.kind,
        text: leaf.text,
        holds,
        untilMs,
        value: undefined,
        events: NONE,
        parts: NONE,
      };
    }
    const verdict = this.#pauses?.run(evaluate) ?? evaluate();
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

  search<Found>(search: Search<Found>): readonly Found[] {
    const { customers = this.customers, aggregateTypes, afterMs } = search;
    return flatMap(customers, ({ customerId }) =>
      aggregateTypes.map((aggregateType) => {
        const found = search.begin();
        searchIn(this.#person.events(customerId, aggregateType, afterMs).toReversed(), search, found);
        return found;
      }),
    );
  }

  lastWithdrawalMs(customerId: string, purpose: string): number {
    return lastWithdrawalIn(this.#person.events(customerId, CUSTOMER), purpose);
  }

  /** Returns the events of one type that count for the person, each stream's newest first. */
  #eventsOf(aggregate: Aggregate, type: string, afterMs?: number): FactEvent[] {
    const found: FactEvent[] = [];
    const add = (events: readonly RecordedEvent[], voided?: SaleFacts['voided']) => {
      for (let at = events.length - 1; at >= 0; at--)
        if (events[at]!.type === type && !voided?.get(events[at]!)) found.push(events[at]!);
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
    let sales = SALES.get(this.#person);
    if (sales !== undefined) return sales;
    sales = new SaleFacts();
    for (const view of this.#person.sales()) sales.add(view);
    SALES.set(this.#person, sales);
    return sales;
  }
}
