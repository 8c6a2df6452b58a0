import type { CallContext, GetRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { ValuePath } from '../../core/model/json-value.js';
import { newestShape } from '../../core/model/newest-shape.js';
import { possiblyCountedAs } from '../../core/shop/sales/possibly-counted.js';
import type { OrderSums, SalesView } from '../../core/shop/sales/sales-view.js';
import { batchesOf } from '../../lib/batches.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { groupBy } from '../../lib/group-by.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { ByEvent, type CountedHistory } from '../identity/counted-history.js';
import type { Member } from '../identity/members.js';
import type { IdentityParts } from '../identity/parts.js';
import { groupsOf, inOrder, linksOf } from '../identity/person-graph.js';
import type { PersonHistories } from '../identity/person-histories.js';
import { isAsStored, presumedPerson } from '../identity/presumed-links.js';
import { StreamGrowth } from '../stream-growth.js';
import { CachedMatches, type MatchedStream } from './cached-matches.js';
import type { FactEvent, FactOrder, Facts } from './evaluate.js';
import { EventMatches, type OnMatches } from './event-matches.js';
import { SEGMENT_LIMITS } from './limits.js';
import type { EventRule } from './rule.js';

export interface FactSources {
  readonly parts: IdentityParts;
  readonly histories: PersonHistories;
}

/** The latest events of a stream are read once for all conditions. Most streams have no more. */
const KEPT_EVENTS_MAX = 64;
const ALL_EVENTS = Number.POSITIVE_INFINITY;

/** One cache for each node. */
const cachedMatches = new WeakMap<PersonHistories, CachedMatches>();

/** Errors that belong to one person's data. Trying again at once does not help. */
export function isDataFailure(thrown: unknown): boolean {
  return ['REQUEST_TOO_LARGE', 'FOLD_FAILED', 'MODEL_OUTDATED'].includes(RingfoldError.from(thrown).code);
}

/** The customers of a person, the one with the person's id first. */
export async function membersOf(
  { parts }: FactSources,
  customerId: string,
  context: CallContext,
): Promise<Member[]> {
  const start = await parts.members.read(customerId, context);
  return start.links.length === 0 ? [start] : inOrder(await parts.members.walk(start, context));
}

/** Bounds the events that one person costs, and lets other calls run between their batches. */
class ReadBudget {
  spentEvents = 0;
  private readonly slices: TimeSlice;

  constructor(clock: Clock, context: CallContext) {
    this.slices = new TimeSlice(clock, context);
  }

  /** @throws REQUEST_TOO_LARGE, CANCELLED, DEADLINE_EXCEEDED */
  async spend(eventCount: number): Promise<void> {
    const { readEventsMax } = SEGMENT_LIMITS;
    this.spentEvents += eventCount;
    if (this.spentEvents > readEventsMax) {
      const message =
        `the conditions would read more than ${readEventsMax} events of this person: ` +
        'use fewer or shorter windows, or compare a value of the state';
      throw new RingfoldError('REQUEST_TOO_LARGE', message);
    }
    if (this.slices.isOver) await this.slices.next();
  }
}

/** Reads a person's states and events when a condition asks for them, and only once. They have the shapes of this node's model. */
export class PersonFacts implements Facts {
  readonly members: readonly Member[];
  readonly nowMs: number;
  /** The facts of earlier times share it. */
  readonly budget: ReadBudget;
  private readonly sources: FactSources;
  private readonly context: CallContext;
  private readonly asOf: GetRequest['asOf'];
  private readonly loaded = new Map<string, unknown>();
  /** The facts of the same customers that `at` was called on. */
  readonly #later: PersonFacts | undefined;

  /** @param past gives the facts of an earlier time, from the events that were recorded by then */
  constructor(
    sources: FactSources,
    members: readonly Member[],
    context: CallContext,
    past?: { timeMs: number; budget: ReadBudget; later?: PersonFacts },
  ) {
    this.sources = sources;
    this.members = members;
    this.context = context;
    this.nowMs = past?.timeMs ?? sources.parts.clock.nowMs();
    this.asOf = past && { kind: 'time', timeMs: past.timeMs };
    this.#later = past?.later;
    this.budget = past?.budget ?? new ReadBudget(sources.parts.clock, context);
  }

  at(timeMs: number): PersonFacts {
    const { sources, members, context, budget } = this;
    return this.once(
      `at ${timeMs}`,
      () => new PersonFacts(sources, members, context, { timeMs, budget, later: this }),
    );
  }

  /** As `at`, for each of the persons that later links have joined into this one. */
  personsAt(timeMs: number): PersonFacts[] {
    const { sources, members, context, budget } = this;
    return this.once(`persons at ${timeMs}`, () => {
      const groupOf = groupsOf(linksOf(members).filter(({ atMs }) => atMs <= timeMs));
      const persons = [...groupBy(members, ({ customerId }) => groupOf(customerId)).values()];
      if (persons.length === 1) return [this.at(timeMs)];
      return persons.map((person) => new PersonFacts(sources, person, context, { timeMs, budget }));
    });
  }

  /** New facts of the person that the customer belongs to by now. */
  async reread(customerId: string): Promise<PersonFacts> {
    const { sources, context } = this;
    return new PersonFacts(sources, await membersOf(sources, customerId, context), context);
  }

  /** The present facts with the customers behind presumed links. Undefined if there are no such links. */
  presumed(): Promise<PersonFacts | undefined> {
    const { sources, context } = this;
    return this.once('presumed', async () => {
      const person = await presumedPerson(sources.parts, this.members[0]!, context);
      return isAsStored(person) ? undefined : new PersonFacts(sources, inOrder(person.members), context);
    });
  }

  /** The same facts, for a verdict with all its reasons. */
  explained(): Facts {
    return {
      nowMs: this.nowMs,
      states: (aggregate) => this.states(aggregate),
      events: (aggregate, afterMs) => this.events(aggregate, afterMs),
      orders: () => this.orders(),
      eventsBehind: (aggregate, path) => this.explain(aggregate, path),
    };
  }

  /** The first stream of the first customer that has events. A person without one is in no segment. */
  async firstStream(): Promise<{ customerId: string; aggregateType: string } | undefined> {
    for (const { customerId } of this.members)
      for (const { type: aggregateType } of this.sources.parts.model.aggregates)
        if (await this.hasStream(customerId, aggregateType)) return { customerId, aggregateType };
    return undefined;
  }

  states(aggregate: Aggregate): Promise<readonly unknown[]> {
    return this.once(`state ${aggregate.type}`, async () => {
      const unchanged =
        this.members.length > 1 && this.#later && (await this.#later.#statesSince(aggregate, this.nowMs));
      if (unchanged) return unchanged;
      const states = (await this.encodedStates(aggregate)).filter(({ length }) => length > 0);
      return states.length === 0 ? [aggregate.initial] : states.map((state) => parseJsonBytes(state));
    });
  }

  /** The present states, if they are loaded and no stream has changed since that time. This saves a second merge. */
  async #statesSince(aggregate: Aggregate, timeMs: number): Promise<readonly unknown[] | undefined> {
    if (this.asOf !== undefined || !this.loaded.has(`state ${aggregate.type}`)) return undefined;
    const states = await this.states(aggregate).catch(() => undefined);
    // Only a lookup that follows the merge knows all of its events.
    const fresh = new PersonFacts(this.sources, this.members, this.context);
    const lookups = await Promise.all(
      this.members.map(({ customerId }) => fresh.lookUp(customerId, aggregate.type).catch(() => undefined)),
    );
    const isOlder = lookups.every(
      (one) => one?.status === 'not_found' || (one?.status === 'found' && one.recordedAtMs <= timeMs),
    );
    return isOlder ? states : undefined;
  }

  /** Undefined if the customer has no events of the aggregate. */
  async ownState(customerId: string, aggregateType: string): Promise<unknown> {
    const found = await this.lookUp(customerId, aggregateType);
    return found.status === 'found' ? parseJsonBytes(found.state) : undefined;
  }

  async *events(aggregate: Aggregate, afterMs: number): AsyncIterable<readonly FactEvent[]> {
    const merged =
      aggregate.type === 'customer' && this.members.length > 1 && (await this.counted(aggregate));
    if (merged) {
      let isFirst = true;
      for await (const page of merged.history.pages('backwards')) {
        const standing = page.flatMap((stored) => merged.standingEventsFor(stored));
        for (const batch of batchesOf(standing, KEPT_EVENTS_MAX)) {
          if (!isFirst) await this.budget.spend(batch.length);
          isFirst = false;
          yield batch.reverse().map(factEvent);
        }
      }
      return;
    }
    let voided: ByEvent<true> | undefined;
    for (const { customerId } of this.members)
      for await (const events of this.recordedAfter(customerId, aggregate.type, afterMs)) {
        // The newest events come first, so only a stream with a voided order pays for the ledger.
        if (aggregate.type === 'customer' && events.some(({ type }) => type === 'order-voided'))
          ({ voided } = await this.sales());
        yield events.filter((event) => !voided?.get(event)).map(factEvent);
      }
  }

  async visitMatches(rule: EventRule, onMatches: OnMatches): Promise<boolean> {
    const { aggregate, withinMs } = rule;
    const { nowMs } = this;
    if (this.members.length > 1 && aggregate.type === 'customer' && !(await this.#mayMatch(rule)))
      return true;
    if (this.asOf !== undefined || (await this.dependsOnOtherEvents(rule))) return false;
    const { histories } = this.sources;
    for (const { customerId } of this.members)
      for await (const events of this.recordedAfter(customerId, aggregate.type, nowMs - withinMs)) {
        if (onMatches(new EventMatches(rule, nowMs).add(events.map(factEvent)))) return true;
        if (events.length < KEPT_EVENTS_MAX || isEnd(events.at(-1)!, nowMs - withinMs)) continue;
        // The cache gives the rest of a long stream.
        if (!cachedMatches.has(histories)) cachedMatches.set(histories, new CachedMatches());
        const rest = this.before(events.at(-1)!);
        if (await cachedMatches.get(histories)!.visit(rule, nowMs, rest, onMatches)) return true;
        break;
      }
    return true;
  }

  async orders(): Promise<readonly FactOrder[]> {
    return (await this.sales()).orders;
  }

  /** A stream's events, newest first. The last batch may have some from before `afterMs`. */
  async *recordedAfter(
    customerId: string,
    aggregateType: string,
    afterMs: number,
  ): AsyncIterable<readonly RecordedEvent[]> {
    const latest = await this.latestEvents(customerId, aggregateType);
    const isKnown = ({ recordedAtMs }: RecordedEvent) =>
      this.asOf === undefined || recordedAtMs <= this.nowMs;
    yield latest.filter(isKnown);
    if (latest.length < KEPT_EVENTS_MAX || isEnd(latest.at(-1)!, afterMs)) return;
    for await (const events of this.read(
      customerId,
      aggregateType,
      ALL_EVENTS,
      latest.at(-1)!.revision - 1,
    )) {
      await this.budget.spend(events.length);
      yield events.filter(isKnown);
      if (events.length === 0 || isEnd(events.at(-1)!, afterMs)) return;
    }
  }

  private latestEvents(customerId: string, aggregateType: string) {
    return this.once(`events ${aggregateType} ${customerId}`, async () => {
      const events: RecordedEvent[] = [];
      for await (const batch of this.read(customerId, aggregateType, KEPT_EVENTS_MAX)) events.push(...batch);
      await this.budget.spend(events.length);
      return events;
    });
  }

  /** False if no stored event in the window can count for the rule, so the histories need not be merged. */
  async #mayMatch({ aggregate, type, withinMs }: EventRule): Promise<boolean> {
    const afterMs = this.nowMs - withinMs;
    const isInWindow = (event: RecordedEvent) => Math.min(event.occurredAtMs, event.recordedAtMs) > afterMs;
    const answers = this.members.map(async ({ customerId }) => {
      // As in a merge, a stream that cannot be folded fails the person.
      if ((await this.lookUp(customerId, aggregate.type)).status !== 'found') return false;
      const latest = await this.latestEvents(customerId, aggregate.type);
      if (latest.length === KEPT_EVENTS_MAX && !isEnd(latest.at(-1)!, afterMs)) return true;
      return possiblyCountedAs(type, latest).some(isInWindow);
    });
    return (await Promise.all(answers)).includes(true);
  }

  /** A later event can void an order, and another customer's event can make one a copy. */
  private async dependsOnOtherEvents({ aggregate, type }: EventRule): Promise<boolean> {
    if (aggregate.type !== 'customer') return false;
    return (
      type === 'order-placed' || (this.members.length > 1 && (await this.counted(aggregate)) !== undefined)
    );
  }

  private before({ customerId, aggregateType, revision }: RecordedEvent): MatchedStream {
    const growth = new StreamGrowth(
      this.sources.parts.streams.calls,
      customerId,
      aggregateType,
      this.context,
    );
    // A condition on events must work although the stream's fold fails.
    const version = () =>
      growth.version().catch((thrown) => (isDataFailure(thrown) ? undefined : Promise.reject(thrown)));
    return {
      customerId,
      growth,
      lastRevision: revision - 1,
      version: () => this.once(`version ${aggregateType} ${customerId}`, version),
      readBackwards: (fromRevision, limit) =>
        this.charged(this.read(customerId, aggregateType, limit, fromRevision)),
    };
  }

  private async *charged(batches: AsyncIterable<readonly RecordedEvent[]>) {
    for await (const events of batches) {
      await this.budget.spend(events.length);
      yield events.map(factEvent);
    }
  }

  private async *read(customerId: string, aggregateType: string, limit: number, fromRevision?: number) {
    const request = { customerId, aggregateType, limit, fromRevision, direction: 'backwards' } as const;
    const { calls } = this.sources.parts.streams;
    const newest = newestShape(this.sources.parts.model);
    for await (const { events } of calls.read(
      { ...request, asStored: true, consistency: 'linearizable', sessionToken: '' },
      this.context,
    ))
      yield events.map(newest);
  }

  /** The events without the copies of orders and payments. Undefined if there can be none. */
  private counted(aggregate: Aggregate): Promise<CountedHistory | undefined> {
    return this.once('counted', async () => {
      const counted = await this.sources.histories.counted(this.members, aggregate, this.context, this.asOf);
      await this.budget.spend(counted?.history.eventCount ?? 0);
      return counted;
    });
  }

  private sales() {
    return this.once('sales', async () => {
      const { sources, members, context, asOf } = this;
      const orders: FactOrder[] = [];
      const voided = new ByEvent<true>();
      const add = (view: SalesView) => {
        for (const order of view.orders) orders.push(factOrder(order));
        for (const event of view.voided) voided.set(event, true);
      };
      await this.budget.spend(await sources.histories.visitSales(members, add, context, asOf));
      return { orders, voided };
    });
  }

  private async encodedStates(aggregate: Aggregate): Promise<Uint8Array[]> {
    const { members, context, asOf } = this;
    if (members.length > 1) {
      const { state, ownStates } = await this.sources.histories.state(members, aggregate, context, asOf);
      return [state, ...(ownStates?.values() ?? [])];
    }
    const found = await this.lookUp(members[0]!.customerId, aggregate.type);
    return found.status === 'found' ? [found.state] : [];
  }

  private async hasStream(customerId: string, aggregateType: string): Promise<boolean> {
    try {
      return (await this.lookUp(customerId, aggregateType)).status === 'found';
    } catch (thrown) {
      if (isDataFailure(thrown)) return true;
      throw thrown;
    }
  }

  private lookUp(customerId: string, aggregateType: string) {
    return this.once(`get ${aggregateType} ${customerId}`, async () =>
      this.sources.parts.streams.calls.get(
        {
          customerId,
          aggregateType,
          asOf: this.asOf,
          needsOwnModel: true,
          consistency: 'linearizable',
          sessionToken: '',
        },
        this.context,
      ),
    );
  }

  /** Empty if they are too many, or if the person has no single state. The value is still worth showing. */
  private async explain({ type: aggregateType }: Aggregate, path: ValuePath) {
    const request = { customerId: this.members[0]!.customerId, aggregateType, path };
    try {
      return (await this.sources.histories.explain(this.members, request, this.context)).events;
    } catch (thrown) {
      if (RingfoldError.from(thrown).retryable) throw thrown;
      return [];
    }
  }

  private once<Value>(key: string, load: () => Value): Value {
    if (!this.loaded.has(key)) this.loaded.set(key, load());
    return this.loaded.get(key) as Value;
  }
}

function isEnd(oldest: RecordedEvent, afterMs: number): boolean {
  return oldest.recordedAtMs <= afterMs || oldest.revision === 0;
}

function factOrder({ currency, netSalesMinor, placedAtMs, cancelledAtMs, placement }: OrderSums): FactOrder {
  const atMs = placedAtMs ?? cancelledAtMs;
  if (placement === undefined) return { currency, netSalesMinor, atMs };
  const { customerId, revision, type, occurredAtMs } = placement;
  return {
    currency,
    netSalesMinor,
    atMs,
    placement: { customerId, aggregateType: 'customer', revision, type, occurredAtMs },
  };
}

function factEvent({
  customerId,
  aggregateType,
  revision,
  type,
  occurredAtMs,
  recordedAtMs,
  data,
}: RecordedEvent): FactEvent {
  const parsedData = () => parseJsonBytes(data);
  return { customerId, aggregateType, revision, type, occurredAtMs, recordedAtMs, parsedData };
}
