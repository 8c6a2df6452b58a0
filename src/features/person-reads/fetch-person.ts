/**
 * Fetches the short streams of a person from their owners, in two rounds. The first follows the links, and shows the
 * heads. The second brings the events. A head never returns to an earlier value, so if both rounds show the same heads,
 * everything is of one moment. A person who is larger, or who changes meanwhile, needs a reading.
 */
import type { CustomerAtHand } from '../../core/customer-at-hand.js';
import {
  type CustomerReading,
  type Head,
  hasEvents,
  LATEST_EVENTS_MAX,
  ofStream,
  type WantedStream,
} from '../../core/customer-reading.js';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { StateOf } from '../../core/model/aggregate-definition.js';
import { andThen } from '../../lib/async/reply.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { MissingFact, unlessMissing } from '../base/reading/missing-fact.js';
import type { Dependency } from '../base/reading/result-cache.js';
import type { Revised } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import { type CustomerIdentity, followLinks, identityOf } from '../identity/customer-identities.js';
import { inOrder } from '../identity/person-graph.js';
import { mayHavePresumedLinks } from '../identity/presumed-links.js';
import type { IdentityServices } from '../identity/services.js';
import { missingState } from './fold-at-hand.js';
import { PersonAtHand } from './person-at-hand.js';

/** A person with more customers is left to a reading, which caches its results. */
const CUSTOMERS_MAX = 8;

const IDENTITY: readonly WantedStream[] = [{ aggregateType: identity.type, withState: true }];

export interface WantedOfPerson {
  /** The aggregates whose events are needed. */
  readonly eventsOf: ReadonlySet<string>;
  /** Further streams of a customer. Events are left out if the stream is long. */
  more?(customer: { readonly heads: readonly Head[]; readonly isLinked: boolean }): WantedStream[];
}

/** Returns undefined if the person needs a reading. */
export async function fetchPerson(
  services: IdentityServices,
  customerId: string,
  wanted: WantedOfPerson,
  context: CallContext,
): Promise<FetchedPerson | undefined> {
  // A remote store needs a query for each stream's events, so its cached states are cheaper.
  if (services.isStoreRemote()) return undefined;
  const heads = new Map<string, readonly Head[]>();
  const readIdentity = (id: string) =>
    andThen(ask(services, id, IDENTITY, context), (reading) => {
      const customer = identityOf(id, stateIn(reading, identity));
      heads.set(id, reading.heads);
      const isLong = (head: Head) =>
        wanted.eventsOf.has(head.aggregateType) && hasEvents(head) && !isShort(head);
      if (Math.max(heads.size, customer.links.length + 1) > CUSTOMERS_MAX || reading.heads.some(isLong))
        throw new MissingFact('a large person');
      return customer;
    });
  try {
    const start = await readIdentity(customerId);
    const walked =
      start.links.length === 0 ? [start] : await followLinks(start, async (id) => readIdentity(id));
    const readStreams = async ([id, own]: [string, readonly Head[]]) => {
      const isInPerson = walked.some((customer) => customer.customerId === id);
      const streams = isInPerson ? streamsOf(wanted, own, walked.length > 1) : [];
      return new FetchedCustomer(id, await ask(services, id, streams, context));
    };
    const customers = await Promise.all(Array.from(heads, readStreams));
    if (!customers.every(({ customerId: id, reading }) => areSame(reading.heads, heads.get(id)!)))
      return undefined;
    return new FetchedPerson(services, walked, customers);
  } catch (thrown) {
    return unlessMissing(thrown);
  }
}

export class FetchedPerson {
  readonly person: PersonAtHand;
  readonly #services: IdentityServices;
  /** The person's customers, and those that only half a link leads to. */
  readonly #customers: readonly FetchedCustomer[];
  readonly #tick: number;

  constructor(services: IdentityServices, walked: CustomerIdentity[], customers: readonly FetchedCustomer[]) {
    this.person = new PersonAtHand(services, walked.length === 1 ? walked : inOrder(walked), customers);
    this.#services = services;
    this.#customers = customers;
    this.#tick = services.readings.tick();
  }

  /** Returns the states that were wanted of a reserved aggregate, in the person's order. @throws MissingFact */
  reserved<Defined extends Aggregate>(aggregate: Defined): (Revised<StateOf<Defined>> | undefined)[] {
    return this.person.customers.map(({ customerId }) => stateIn(this.#readingOf(customerId), aggregate));
  }

  /** Returns false if the person may be another one with its presumed links, and so needs a reading. */
  async isAsStored(context: CallContext): Promise<boolean> {
    const mayDiffer = mayHavePresumedLinks(this.#services, this.person.customers, context);
    if (typeof mayDiffer === 'boolean') return !mayDiffer;
    if (await mayDiffer) return false;
    // The other ends were read later than the person, who may have been linked to them meanwhile.
    const isUnchanged = async ({ customerId, reading }: FetchedCustomer) =>
      areSame((await ask(this.#services, customerId, [], context)).heads, reading.heads);
    return !(await Promise.all(this.#customers.map(isUnchanged))).includes(false);
  }

  /** What a result depends on that has used the links, the first stream, and the streams of these aggregates. */
  dependencies(aggregateTypes: Iterable<string>): Dependency[] {
    const all: Dependency[] = [];
    const add = (customerId: string, aggregateType: string, isPresenceOnly: boolean) => {
      const head = ofStream(this.#readingOf(customerId).heads, aggregateType);
      all.push({ customerId, aggregateType, isPresenceOnly, head, sinceTick: this.#tick });
      return hasEvents(head);
    };
    const { customers } = this.person;
    for (const { customerId } of this.#customers) add(customerId, identity.type, false);
    for (const type of aggregateTypes) for (const { customerId } of customers) add(customerId, type, false);
    customers.some(({ customerId }) =>
      this.#services.model.aggregates.some(({ type }) => add(customerId, type, true)),
    );
    return all;
  }

  #readingOf(customerId: string): CustomerReading {
    return this.#customers.find((customer) => customer.customerId === customerId)!.reading;
  }
}

class FetchedCustomer implements CustomerAtHand {
  readonly customerId: string;
  readonly reading: CustomerReading;
  readonly streams: readonly Head[];

  constructor(customerId: string, reading: CustomerReading) {
    this.customerId = customerId;
    this.reading = reading;
    this.streams = reading.heads.filter(hasEvents);
  }

  events(aggregateType: string): readonly RecordedEvent[] | undefined {
    const head = ofStream(this.streams, aggregateType);
    if (head === undefined) return [];
    const events = ofStream(this.reading.contents, aggregateType)?.events;
    // An owner sends only the latest of large events.
    return events?.length === head.lastRevision + 1 ? events.toReversed() : undefined;
  }
}

/** @throws MissingFact inside a reading, which must pin the heads itself */
function ask(
  { readings }: IdentityServices,
  customerId: string,
  streams: readonly WantedStream[],
  context: CallContext,
) {
  const answer = readings.peek({ customerId, streams }, context);
  if (answer === undefined) throw new MissingFact('the heads of a customer');
  return answer;
}

function streamsOf(
  { eventsOf, more }: WantedOfPerson,
  heads: readonly Head[],
  isLinked: boolean,
): WantedStream[] {
  const streams: WantedStream[] = Array.from(eventsOf, (aggregateType) => ({ aggregateType, eventsFrom: 0 }));
  for (const stream of more?.({ heads, isLinked }) ?? []) {
    const head = ofStream(heads, stream.aggregateType);
    if (hasEvents(head) && !eventsOf.has(head.aggregateType) && (stream.withState || isShort(head)))
      streams.push(stream);
  }
  return streams;
}

function isShort({ firstRevision, lastRevision }: Head): boolean {
  return firstRevision === 0 && lastRevision < LATEST_EVENTS_MAX;
}

function areSame(heads: readonly Head[], others: readonly Head[]): boolean {
  const isInOthers = ({ aggregateType, token, lastRevision }: Head) => {
    const other = ofStream(others, aggregateType);
    return other?.token === token && other.lastRevision === lastRevision;
  };
  return heads.length === others.length && heads.every(isInOthers);
}

/** @throws MissingFact */
function stateIn<Defined extends Aggregate>(
  { heads, contents }: CustomerReading,
  aggregate: Defined,
): Revised<StateOf<Defined>> | undefined {
  const head = ofStream(heads, aggregate.type);
  if (!hasEvents(head)) return undefined;
  const { state, stateVersion } = ofStream(contents, aggregate.type) ?? {};
  if (state === undefined || stateVersion !== aggregate.stateVersion) throw missingState(aggregate);
  return { state: parseJsonBytes(state), revision: head.lastRevision };
}
