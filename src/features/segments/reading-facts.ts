import { eventCountOf, LATEST_EVENTS_MAX } from '../../core/customer-reading.js';
import type { GetRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { ValuePath } from '../../core/model/json-value.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import type { EventTypeActivity } from '../../core/shop/activity.js';
import { possiblyCountedAs } from '../../core/shop/sales/candidate-events.js';
import { batchesOf } from '../../lib/async/batches.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { FetchedFacts, withFacts } from '../base/reading/missing-fact.js';
import type { Reading } from '../base/reading/reading.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import type { ByEvent, CountedHistory } from '../person-reads/counted-history.js';
import { type FirstStream, firstStreamOf, LinkedCustomers } from '../person-reads/person-reading.js';
import { ActivitySummary } from './activity-type-overflow.js';
import { type MatchedStream, visitCachedMatches } from './cached-matches.js';
import { type KnownVerdict, knownVerdict, standsAt, VERDICT_BYTES, withEvents } from './cached-verdicts.js';
import { lastWithdrawalMs } from './consented-contact.js';
import type { FactOrder, Facts, Leaf, Verdict } from './evaluate.js';
import { EventMatches, type FactEvent, MatchTally, type OnMatches } from './event-matches.js';
import {
  type EarlierMoment,
  type FactSources,
  isDataFailure,
  type PersonFacts,
  partKey,
  partsAt,
  SaleFacts,
  type Search,
  searchIn,
} from './person-facts.js';
import type { EventPredicate } from './predicate.js';
import { ReadBudget } from './read-budget.js';

/** This many of a stream's latest events are read once and shared by all conditions. Most streams are no longer. */
const KEPT_EVENTS_MAX = LATEST_EVENTS_MAX;
const ALL_EVENTS = Number.POSITIVE_INFINITY;

const NONE: readonly never[] = [];

/** The cached verdicts of single conditions on one aggregate. They are freed together with their definitions. */
interface Verdicts {
  readonly basis: string;
  readonly byLeaf: WeakMap<Leaf, KnownVerdict>;
  /** The verdicts are added after the entry is cached, so it has its own `Reading.pagedAtTick`. */
  pagedAtTick?: number | undefined;
}

/** The facts of a person in a reading. Each is fetched when it is first asked for. */
export class ReadingFacts implements PersonFacts {
  readonly customers: readonly CustomerIdentity[];
  readonly nowMs: number;
  /** The limit on events read. It is shared with the facts of earlier times. */
  readonly budget: ReadBudget;
  readonly #sources: FactSources;
  readonly #reading: Reading;
  readonly verdicts = new Map<Leaf, KnownVerdict>();
  readonly #asOf: GetRequest['asOf'];
  /** The reads that several facts share. */
  readonly #loaded = new Map<string, unknown>();
  readonly #fetched = new FetchedFacts();
  readonly #matches = new FetchedFacts<Leaf>();
  /** The verdicts so far, which an evaluation that starts again need not repeat. Undefined while one waits for a fact. */
  readonly #decided = new Map<Leaf, Verdict | undefined>();
  readonly #person: LinkedCustomers;

  /** @param past gives the facts of an earlier time, from the events that were recorded by then */
  constructor(
    sources: FactSources,
    person: LinkedCustomers,
    reading: Reading,
    past?: { timeMs: number; budget: ReadBudget },
  ) {
    this.#sources = sources;
    this.#person = person;
    this.customers = person.customers;
    this.#reading = reading;
    this.nowMs = past?.timeMs ?? sources.services.clock.nowMs();
    this.#asOf = past && { kind: 'time', timeMs: past.timeMs };
    this.budget = past?.budget ?? new ReadBudget(sources.services.clock, reading);
  }

  get isKnown(): boolean {
    return this.customers.some(isKnown);
  }

  wasTrue(moment: EarlierMoment, test: (facts: PersonFacts) => boolean): boolean {
    return this.#fetched.get(JSON.stringify(moment), async () => {
      for (const part of partsAt(this.customers, moment)) {
        const facts = this.#at(moment.timeMs, part);
        if (await withFacts(() => test(facts))) return true;
      }
      return false;
    });
  }

  #at(timeMs: number, part: readonly CustomerIdentity[] | undefined): ReadingFacts {
    const sources = this.#sources;
    const reading = this.#reading;
    const { budget } = this;
    return this.#once(`at ${partKey(timeMs, part)}`, () => {
      const person = part === undefined ? this.#person : new LinkedCustomers(part);
      return new ReadingFacts(sources, person, reading, { timeMs, budget });
    });
  }

  remembered(leaf: Leaf, evaluate: () => Verdict): Verdict {
    let verdict = this.#decided.get(leaf);
    if (verdict !== undefined) return verdict;
    if (!this.#decided.has(leaf)) this.budget.beginCondition();
    this.#decided.set(leaf, undefined);
    const isCached = this.#asOf === undefined && this.#person.cacheKey !== undefined;
    verdict = isCached ? this.#cachedOr(leaf, evaluate) : evaluate();
    this.#decided.set(leaf, verdict);
    this.#matches.forget(leaf);
    return verdict;
  }

  #cachedOr(leaf: Leaf, evaluate: () => Verdict): Verdict {
    const { nowMs } = this;
    const cached = this.#verdictsOn(leaf.aggregate);
    const known = cached.byLeaf.get(leaf);
    if (known === undefined || !standsAt(known, nowMs)) {
      const verdict = evaluate();
      const found = knownVerdict(leaf, verdict, nowMs);
      cached.byLeaf.set(leaf, found);
      cached.pagedAtTick = this.#reading.pagedAtTick ?? cached.pagedAtTick;
      this.verdicts.set(leaf, found);
      return verdict;
    }
    this.#reading.inherit(cached.pagedAtTick);
    this.verdicts.set(leaf, known);
    const { holds, untilMs } = known;
    return { kind: leaf.kind, text: leaf.text, holds, untilMs, value: undefined, events: NONE, parts: NONE };
  }

  /**
   * Returns the cached verdicts for one aggregate. They are cached by aggregate, because a condition reads no other
   * streams.
   */
  #verdictsOn({ type }: Aggregate): Verdicts {
    return this.#fetched.get(`verdicts ${type}`, () => {
      const person = this.#person;
      const { leaves, additiveTypes } = this.#sources.definitions.latest;
      const add = (
        { basis, byLeaf: earlier, pagedAtTick }: Verdicts,
        events: readonly RecordedEvent[],
      ): Verdicts => {
        const byLeaf = new WeakMap<Leaf, KnownVerdict>();
        for (const leaf of leaves) {
          const known = earlier.has(leaf) && withEvents(leaf, earlier.get(leaf)!, events, this.nowMs);
          if (known) byLeaf.set(leaf, known);
        }
        return { basis, byLeaf, pagedAtTick };
      };
      const how = person.derivation<Verdicts>(`verdicts ${type}`, () => leaves.length * VERDICT_BYTES);
      return this.#reading.derive(
        { growth: { aggregateTypes: additiveTypes, add }, ...how },
        async (part) => {
          await part.heads(this.customers, type);
          return { basis: person.basis, byLeaf: new WeakMap() };
        },
      );
    });
  }

  /** The same facts, for one verdict with all its reasons. */
  explained(): Facts {
    const matches = new FetchedFacts<Leaf>();
    const decided = new Map<Leaf, Verdict>();
    return {
      ...this.#uncached(),
      matches: (predicate) => matches.get(predicate, () => this.#tally(predicate, true)),
      remembered(leaf, evaluate) {
        if (!decided.has(leaf)) decided.set(leaf, evaluate());
        matches.forget(leaf);
        return decided.get(leaf)!;
      },
      eventsBehind: (aggregate, path) =>
        this.#fetched.get(JSON.stringify([aggregate.type, path]), () => this.#explain(aggregate, path)),
    };
  }

  /** The facts for a condition on a built-in field of an extended customer. They need none of the extension's folds. */
  withoutExtension(): Facts {
    const fold = async () => [await this.#sources.histories.builtInState(this.customers, this.#reading)];
    return { ...this.#uncached(), states: () => this.#fetched.get('built-in state', fold) };
  }

  #uncached(): Facts {
    return {
      nowMs: this.nowMs,
      isKnown: this.isKnown,
      states: (aggregate) => this.states(aggregate),
      activity: (aggregate, type) => this.activity(aggregate, type),
      matches: (predicate) => this.matches(predicate),
      orders: () => this.orders(),
    };
  }

  firstStream(): FirstStream | undefined {
    const reading = this.#reading;
    const asOf = this.#asOf;
    const hadEvents = async (customerId: string, aggregateType: string) => {
      if ((await reading.presence(customerId, aggregateType)) !== 'found') return false;
      if (asOf === undefined) return true;
      const found = await reading
        .state(customerId, aggregateType, asOf)
        .catch((thrown) => (isDataFailure(thrown) ? undefined : Promise.reject(thrown)));
      return found === undefined || found.status === 'found';
    };
    return this.#fetched.get('first stream', () =>
      firstStreamOf(this.#sources.services.model, this.customers, hadEvents),
    );
  }

  states(aggregate: Aggregate): readonly unknown[] {
    return this.#fetched.get(`state ${aggregate.type}`, async () => {
      const reading = this.#reading;
      const asOf = await this.#asOfFor(aggregate.type);
      const { state, ownStates } = await this.#sources.histories.state(
        this.#person,
        aggregate,
        reading,
        asOf,
      );
      const states = [state, ...(ownStates?.values() ?? [])].filter(({ length }) => length > 0);
      return states.length === 0 ? [aggregate.initial] : states.map((one) => parseJsonBytes(one));
    });
  }

  /**
   * Returns the `asOf` for a lookup. Undefined if no stream has changed since then, so that the current state is
   * reused.
   */
  async #asOfFor(aggregateType: string): Promise<GetRequest['asOf']> {
    if (this.#asOf === undefined) return undefined;
    const heads = await this.#reading.heads(this.customers, aggregateType);
    return [...heads.values()].some(({ lastRecordedAtMs }) => lastRecordedAtMs > this.nowMs)
      ? this.#asOf
      : undefined;
  }

  memberships() {
    const { streams } = this.#sources.services;
    return this.#fetched.get('memberships', () =>
      Promise.all(
        this.customers.map(({ customerId }) => streams.get(customerId, segmentEvents, this.#reading)),
      ),
    );
  }

  lastWithdrawalMs(customerId: string, purpose: string): Promise<number> {
    return lastWithdrawalMs(customerId, purpose, this.#reading);
  }

  activity(aggregate: Aggregate, type: string): EventTypeActivity | undefined {
    return this.#fetched.get(`activity ${type}`, async () => {
      const summary = new ActivitySummary(type);
      for await (const batch of this.#events(aggregate, Number.NEGATIVE_INFINITY)) summary.add(batch);
      return summary.entry;
    });
  }

  matches(predicate: EventPredicate): MatchTally {
    return this.#matches.get(predicate, () => this.#tally(predicate, false));
  }

  orders(): readonly FactOrder[] {
    return this.#fetched.get('sales', () => this.#sales()).orders;
  }

  search<Found>(search: Search<Found>): readonly Found[] {
    const { name, customers = this.customers, aggregateTypes, afterMs } = search;
    return this.#fetched.get(JSON.stringify([name, aggregateTypes, afterMs]), async () => {
      const all: Found[] = [];
      for (const { customerId } of customers)
        for (const aggregateType of aggregateTypes) {
          const found = search.begin();
          for await (const events of this.#recordedAfter(customerId, aggregateType, afterMs))
            if (searchIn(events, search, found)) break;
          all.push(found);
        }
      return all;
    });
  }

  async #tally(predicate: EventPredicate, isExplained: boolean): Promise<MatchTally> {
    const { aggregate, withinMs } = predicate;
    const tally = new MatchTally(predicate, this.nowMs, isExplained);
    if (isExplained || !(await this.#visitMatches(predicate, (matches) => tally.include(matches))))
      for await (const batch of this.#events(aggregate, this.nowMs - withinMs)) if (tally.add(batch)) break;
    return tally;
  }

  /** Batches that have at least the events that were recorded after `afterMs`. The newest tend to come first. */
  async *#events(aggregate: Aggregate, afterMs: number): AsyncIterable<readonly FactEvent[]> {
    const merged =
      aggregate.type === 'customer' && this.customers.length > 1 && (await this.#counted(aggregate));
    if (merged) {
      let isFirst = true;
      for await (const page of merged.history.pages('backwards')) {
        const counting = page.flatMap((stored) => merged.unvoidedEventsFor(stored));
        for (const batch of batchesOf(counting, KEPT_EVENTS_MAX)) {
          if (!isFirst) await this.budget.spend(batch.length);
          isFirst = false;
          yield batch.reverse();
        }
      }
      return;
    }
    let voided: ByEvent<true> | undefined;
    for (const customerId of await this.#holdersOf(aggregate))
      for await (const events of this.#recordedAfter(customerId, aggregate.type, afterMs)) {
        // Load the ledger only on meeting `order-voided`. Events come newest first, so that precedes the voided order.
        if (aggregate.type === 'customer' && events.some(({ type }) => type === 'order-voided'))
          ({ voided } = await this.#sales());
        yield events.filter((event) => !voided?.get(event));
      }
  }

  /**
   * Visits the matching events, and reads only the latest ones if the earlier matches are cached. Returns false, without
   * a visit, if the whole window must be read: for an earlier time, or if events can void or copy each other.
   */
  async #visitMatches(predicate: EventPredicate, onMatches: OnMatches): Promise<boolean> {
    const { aggregate, withinMs } = predicate;
    const { nowMs } = this;
    if (this.customers.length > 1 && aggregate.type === 'customer' && !(await this.#mayMatch(predicate)))
      return true;
    if (this.#asOf !== undefined || (await this.#dependsOnOtherEvents(predicate))) return false;
    for (const customerId of await this.#holdersOf(aggregate))
      for await (const events of this.#recordedAfter(customerId, aggregate.type, nowMs - withinMs)) {
        if (onMatches(new EventMatches(predicate, nowMs).add(events))) return true;
        if (events.length < KEPT_EVENTS_MAX || isEnd(events.at(-1)!, nowMs - withinMs)) continue;
        // The cache gives the rest of a long stream.
        const rest = this.#before(events.at(-1)!);
        if (await visitCachedMatches(predicate, nowMs, rest, this.#reading, onMatches)) return true;
        break;
      }
    return true;
  }

  /** A stream's events, newest first. The last batch may have some from before `afterMs`. */
  async *#recordedAfter(
    customerId: string,
    aggregateType: string,
    afterMs: number,
  ): AsyncIterable<readonly RecordedEvent[]> {
    const head = await this.#reading.head(customerId, aggregateType);
    if (head === undefined || head.lastRecordedAtMs <= afterMs) return;
    const latest = await this.#latestEvents(customerId, aggregateType);
    const isRecorded = ({ recordedAtMs }: RecordedEvent) =>
      this.#asOf === undefined || recordedAtMs <= this.nowMs;
    yield latest.filter(isRecorded);
    if (latest.length < KEPT_EVENTS_MAX || isEnd(latest.at(-1)!, afterMs)) return;
    for await (const events of this.#read(
      customerId,
      aggregateType,
      ALL_EVENTS,
      latest.at(-1)!.revision - 1,
    )) {
      await this.budget.spend(events.length);
      yield events.filter(isRecorded);
      if (events.length === 0 || isEnd(events.at(-1)!, afterMs)) return;
    }
  }

  /** Returns the ids of the customers that have events of the aggregate. */
  async #holdersOf({ type }: Aggregate): Promise<Iterable<string>> {
    return (await this.#reading.heads(this.customers, type)).keys();
  }

  #latestEvents(customerId: string, aggregateType: string) {
    return this.#once(`events ${aggregateType} ${customerId}`, async () => {
      const events: RecordedEvent[] = [];
      for await (const batch of this.#read(customerId, aggregateType, KEPT_EVENTS_MAX)) events.push(...batch);
      await this.budget.spend(events.length);
      return events;
    });
  }

  /** False if no stored event in the window can count for the predicate, so the histories need not be merged. */
  async #mayMatch({ aggregate, type, withinMs }: EventPredicate): Promise<boolean> {
    const afterMs = this.nowMs - withinMs;
    const isInWindow = (event: RecordedEvent) => Math.min(event.occurredAtMs, event.recordedAtMs) > afterMs;
    const answers = this.customers.map(async ({ customerId }) => {
      // As in a merge, a stream that cannot be folded fails the person.
      if ((await this.#reading.state(customerId, aggregate.type, this.#asOf)).status !== 'found')
        return false;
      const latest = await this.#latestEvents(customerId, aggregate.type);
      if (latest.length === KEPT_EVENTS_MAX && !isEnd(latest.at(-1)!, afterMs)) return true;
      return possiblyCountedAs(type, latest).some(isInWindow);
    });
    return (await Promise.all(answers)).includes(true);
  }

  /**
   * Whether other events can change whether an event matches. A later event can void an order, and another customer's
   * event can make one a copy.
   */
  async #dependsOnOtherEvents({ aggregate, type }: EventPredicate): Promise<boolean> {
    if (aggregate.type !== 'customer') return false;
    return (
      type === 'order-placed' || (this.customers.length > 1 && (await this.#counted(aggregate)) !== undefined)
    );
  }

  #before({ customerId, aggregateType, revision }: RecordedEvent): MatchedStream {
    return {
      customerId,
      lastRevision: revision - 1,
      readBackwards: (fromRevision, limit) =>
        this.#charged(this.#read(customerId, aggregateType, limit, fromRevision)),
    };
  }

  async *#charged(batches: AsyncIterable<readonly RecordedEvent[]>) {
    for await (const events of batches) {
      await this.budget.spend(events.length);
      yield events;
    }
  }

  async *#read(customerId: string, aggregateType: string, limit: number, fromRevision?: number) {
    const request = { customerId, aggregateType, limit, fromRevision, direction: 'backwards' } as const;
    for await (const { events } of this.#reading.events(request)) yield events;
  }

  /** The events without the copies of orders and payments. Undefined if there can be none. */
  #counted(aggregate: Aggregate): Promise<CountedHistory | undefined> {
    return this.#once('counted', async () => {
      const counted = await this.#sources.histories.counted(
        this.customers,
        aggregate,
        this.#reading,
        this.#asOf,
      );
      await this.budget.spend(counted?.history.eventCount ?? 0);
      return counted;
    });
  }

  #sales() {
    return this.#once('sales', async () => {
      const reading = this.#reading;
      const { customers } = this;
      const { histories } = this.#sources;
      const sales = new SaleFacts();
      const heads = await reading.heads(customers, 'customer');
      const asOf = await this.#asOfFor('customer');
      await this.budget.spend(eventCountOf(heads.values()));
      await histories.inTurn(heads, reading, () =>
        histories.visitSales(customers, (view) => sales.add(view), reading, asOf),
      );
      return sales;
    });
  }

  /**
   * Returns the events behind a value of the state. If they are too many, or the person has no single state, it returns
   * none, so that the value can still be shown.
   */
  async #explain({ type: aggregateType }: Aggregate, path: ValuePath) {
    const request = { customerId: this.customers[0]!.customerId, aggregateType, path };
    try {
      return (await this.#sources.histories.explain(this.customers, request, this.#reading)).events;
    } catch (thrown) {
      if (RingfoldError.from(thrown).retryable) throw thrown;
      return [];
    }
  }

  #once<Value>(key: string, load: () => Value): Value {
    if (!this.#loaded.has(key)) this.#loaded.set(key, load());
    return this.#loaded.get(key) as Value;
  }
}

function isEnd(oldest: RecordedEvent, afterMs: number): boolean {
  return oldest.recordedAtMs <= afterMs || oldest.revision === 0;
}
