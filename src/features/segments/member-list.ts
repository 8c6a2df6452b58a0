/** Describes the members of a segment. The index may lag, so each person is evaluated again first. */
import type { RequestOf } from '../../api/calls.js';
import type { SegmentMember } from '../../api/segment-calls.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import { hasDeletedEmail } from '../../core/shop/customer-profile.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { eventTypesBehind } from '../../core/shop/state-dependencies.js';
import { unlessMissing, withFacts } from '../base/reading/missing-fact.js';
import { isAddressId } from '../identity/identifiers.js';
import { linksOf } from '../identity/person-graph.js';
import { fetchPerson, type WantedOfPerson } from '../person-reads/fetch-person.js';
import {
  type Contact,
  consentedContact,
  contactIn,
  namesConsent,
  purposesBehind,
} from './consented-contact.js';
import { evaluate } from './evaluate.js';
import { EvaluatedPerson } from './evaluated-person.js';
import { FactsAtHand } from './facts-at-hand.js';
import { type FactSources, isDataFailure, type PersonFacts } from './person-facts.js';
import { leavesOf, type Predicate } from './predicate.js';
import { withoutDetails } from './rights.js';

type Request = Pick<RequestOf<'listSegmentMembers'>, 'name' | 'viewer'>;

export class MemberList {
  readonly #sources: FactSources;
  readonly #request: Request;
  readonly #predicate: Predicate;
  readonly #context: CallContext;
  readonly #namesConsent: boolean;
  /** The aggregate with the members' contact data. Undefined if the caller may not see all of it. */
  readonly #contacts: Aggregate | undefined;
  readonly #wanted: WantedOfPerson;

  constructor(sources: FactSources, request: Request, predicate: Predicate, context: CallContext) {
    this.#sources = sources;
    this.#request = request;
    this.#predicate = predicate;
    this.#context = context;
    this.#namesConsent = namesConsent(predicate);
    const seesContacts = request.viewer?.seesAllOf(CUSTOMER) !== false;
    this.#contacts = sources.services.model.aggregates.find(({ type }) => seesContacts && type === CUSTOMER);
    const types = leavesOf(predicate).map(({ aggregate }) => aggregate.type);
    this.#wanted = {
      eventsOf: new Set(this.#contacts ? [...types, CUSTOMER] : types),
      more: ({ isLinked }) => (isLinked ? [{ aggregateType: segmentEvents.type, withState: true }] : []),
    };
  }

  /**
   * Describes the member for a customer from the index. Returns undefined if the person no longer meets the condition,
   * or is listed under an earlier one of its customers.
   */
  async memberAt(customerId: string): Promise<SegmentMember | undefined> {
    const atHand = await this.#memberAtHand(customerId).catch(unlessMissing);
    if (atHand !== undefined) return atHand.member;
    return await this.#sources.services.readings.run(this.#context, async (reading) => {
      const person = await EvaluatedPerson.read(this.#sources, customerId, reading);
      // Leave out a person who cannot be evaluated. The segment's `problem` reports such persons.
      const verdict = await person.verdict(this.#predicate).catch(unlessDataFailure);
      return verdict?.holds ? await this.#listed(customerId, person.facts) : undefined;
    });
  }

  /** Describes one person, if it is a member. Unlike a list, this fails if the person cannot be evaluated. */
  personOf(customerId: string): Promise<SegmentMember | undefined> {
    return this.#sources.services.readings.run(this.#context, async (reading) => {
      const person = await EvaluatedPerson.read(this.#sources, customerId, reading);
      const verdict = await withoutDetails(this.#request, () => person.verdict(this.#predicate));
      return verdict?.holds ? await this.#describe(person.facts) : undefined;
    });
  }

  /** Undefined if the person needs a reading. @throws MissingFact */
  async #memberAtHand(customerId: string): Promise<{ member: SegmentMember | undefined } | undefined> {
    const { services } = this.#sources;
    const fetched = await fetchPerson(services, customerId, this.#wanted, this.#context);
    if (fetched === undefined) return undefined;
    const facts = new FactsAtHand(fetched.person, services.clock.nowMs(), () =>
      fetched.reserved(segmentEvents),
    );
    if (facts.firstStream() === undefined || !evaluate(this.#predicate, facts).holds)
      return { member: undefined };
    // A withdrawal of consent behind a presumed link counts at once.
    if (this.#namesConsent && !(await fetched.isAsStored(this.#context))) return undefined;
    return { member: await this.#listed(customerId, facts) };
  }

  async #listed(customerId: string, facts: PersonFacts): Promise<SegmentMember | undefined> {
    const place = facts.customers.findIndex((customer) => customer.customerId === customerId);
    const earlier = place > 0 ? (await withFacts(() => facts.memberships())).slice(0, place) : [];
    if (earlier.some((found) => found?.state.own.includes(this.#request.name))) return undefined;
    return await this.#describe(facts);
  }

  async #describe(facts: PersonFacts) {
    const customerIds = facts.customers.map((customer) => customer.customerId);
    const aggregate = this.#contacts;
    // The address of a linked person also depends on the consents.
    const eventTypes =
      aggregate && customerIds.length === 1 ? eventTypesBehind(aggregate, ['profile']) : undefined;
    const states =
      aggregate && (await withFacts(() => facts.states(aggregate, eventTypes)).catch(unlessDataFailure));
    const builtIn =
      aggregate && hasBuiltInFields(aggregate) ? (states?.[0] as CustomerState | undefined) : undefined;
    const contact = builtIn ? await this.#contactOf(builtIn, facts) : contactIn(states?.[0]);
    return {
      personId: customerIds[0]!,
      customerIds,
      name: contact.name ?? '',
      email: contact.email ?? '',
      phone: contact.phone,
      traits: builtIn?.profile.traits,
    } satisfies SegmentMember;
  }

  async #contactOf(state: CustomerState, facts: PersonFacts): Promise<Contact> {
    // An imported payer may have its address only as its id.
    const ids = facts.customers.map(({ customerId }) => customerId);
    const contact = {
      ...contactIn(state),
      ...(state.profile.email === undefined && !hasDeletedEmail(state) && { email: ids.find(isAddressId) }),
    };
    const purposes = facts.customers.length > 1 ? purposesBehind(this.#predicate, state) : [];
    if (purposes.length === 0) return contact;
    const states = (await withFacts(() => facts.ownStates(this.#contacts!)).catch(unlessDataFailure)) ?? [];
    const customers = states.map((own, at) => ({ ...facts.customers[at]!, state: own }));
    return await consentedContact(contact, { customers, links: linksOf(facts.customers) }, purposes, facts);
  }
}

function unlessDataFailure(thrown: unknown): undefined {
  if (!isDataFailure(thrown)) throw thrown;
  return undefined;
}
