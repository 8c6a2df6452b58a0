/**
 * Describes the members of a segment. The index may lag, so each person is evaluated again first. A crash may have left a
 * withdrawal unstored, so a list that names a consent also asks whether one is due.
 */
import type { RequestOf } from '../../api/calls.js';
import type { SegmentMember } from '../../api/segment-calls.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { type Contact, contactIn } from '../../core/shop/person-contact.js';
import { countingPurposes } from '../../core/shop/profile/due-consents.js';
import type { StatedTimes } from '../../core/shop/profile/facts.js';
import { eventTypesBehind } from '../../core/shop/state-dependencies.js';
import { unlessMissing, withFacts } from '../base/reading/missing-fact.js';
import type { Reading } from '../base/reading/reading.js';
import type { Revised } from '../base/reserved-streams.js';
import { unconfirmedDeviceIds } from '../identity/link-evidence.js';
import { linksOf } from '../identity/person-graph.js';
import { statedTimes } from '../identity/stated-times.js';
import { fetchPerson, type WantedOfPerson } from '../person-reads/fetch-person.js';
import type { PersonAtHand } from '../person-reads/person-at-hand.js';
import type { BoundProfile } from '../profiles/inherited-opt-outs.js';
import type { ReadProfile } from '../profiles/profile-streams.js';
import type { Reconciler } from '../profiles/reconciler.js';
import { consentedContact, purposesBehind, purposesNamed } from './consented-contact.js';
import { evaluate } from './evaluate.js';
import { EvaluatedPerson } from './evaluated-person.js';
import { FactsAtHand } from './facts-at-hand.js';
import { type FactSources, isDataFailure, type PersonFacts } from './person-facts.js';
import { leavesOf, type Predicate } from './predicate.js';
import { withoutDetails } from './rights.js';

type Request = Pick<RequestOf<'listSegmentMembers'>, 'name' | 'viewer'>;

export interface ListSources extends FactSources {
  readonly reconciler: Reconciler;
}

/** The person's state shows a consent that its answers or its addresses' opt-outs have ended. */
const DUE = Symbol('a withdrawal is due');

type Described = SegmentMember | typeof DUE | undefined;

export class MemberList {
  readonly #sources: ListSources;
  readonly #request: Request;
  readonly #predicate: Predicate;
  readonly #context: CallContext;
  /** The consents that the condition names. */
  readonly #purposes: readonly string[];
  /** The aggregate with the members' contact data. Undefined if the caller may not see all of it. */
  readonly #contacts: Aggregate | undefined;
  readonly #wanted: WantedOfPerson;

  constructor(sources: ListSources, request: Request, predicate: Predicate, context: CallContext) {
    this.#sources = sources;
    this.#request = request;
    this.#predicate = predicate;
    this.#context = context;
    this.#purposes = purposesNamed(predicate);
    const seesContacts = request.viewer?.seesAllOf(CUSTOMER) !== false;
    this.#contacts = sources.services.model.aggregates.find(({ type }) => seesContacts && type === CUSTOMER);
    const types = leavesOf(predicate).map(({ aggregate }) => aggregate.type);
    const answers = this.#purposes.length > 0 ? [{ aggregateType: statedTimes.type, withState: true }] : [];
    this.#wanted = {
      eventsOf: new Set(this.#contacts ? [...types, CUSTOMER] : types),
      more: ({ isLinked }) =>
        isLinked ? [...answers, { aggregateType: segmentEvents.type, withState: true }] : answers,
    };
  }

  /**
   * Describes the member for a customer from the index. Returns undefined if the person no longer meets the condition,
   * or is listed under an earlier one of its customers.
   */
  memberAt(customerId: string): Promise<SegmentMember | undefined> {
    return this.#reconciled(customerId, async () => {
      const atHand = await this.#memberAtHand(customerId).catch(unlessMissing);
      if (atHand !== undefined) return atHand.member;
      return await this.#sources.services.readings.run(this.#context, async (reading) => {
        const person = await EvaluatedPerson.read(this.#sources, customerId, reading);
        // Leave out a person who cannot be evaluated. The segment's `problem` reports such persons.
        const verdict = await person.verdict(this.#predicate).catch(unlessDataFailure);
        if (!verdict?.holds) return undefined;
        return await this.#listed(customerId, person.facts, await this.#profilesIn(person.facts, reading));
      });
    });
  }

  /** Describes one person, if it is a member. Unlike a list, this fails if the person cannot be evaluated. */
  personOf(customerId: string): Promise<SegmentMember | undefined> {
    return this.#reconciled(customerId, () =>
      this.#sources.services.readings.run(this.#context, async (reading) => {
        const person = await EvaluatedPerson.read(this.#sources, customerId, reading);
        const verdict = await withoutDetails(this.#request, () => person.verdict(this.#predicate));
        if (!verdict?.holds) return undefined;
        return await this.#describe(person.facts, await this.#profilesIn(person.facts, reading));
      }),
    );
  }

  /** Stores a withdrawal that is due, and describes the person again. If that write fails, the person is left out. */
  async #reconciled(customerId: string, describe: () => Promise<Described>) {
    const member = await describe();
    if (member !== DUE) return member;
    await this.#sources.reconciler.reconcile({ customerId }, this.#context).catch(() => {
      // A list must work on a node that cannot write. If it cannot read either, `describe` says so.
    });
    const again = await describe();
    return again === DUE ? undefined : again;
  }

  async #profilesIn({ customers }: PersonFacts, reading: Reading): Promise<readonly ReadProfile[]> {
    if (this.#purposes.length === 0) return [];
    // An unconfirmed device leads to no profile but its own.
    const unconfirmedIds = unconfirmedDeviceIds(customers);
    const start = customers.find(({ customerId }) => !unconfirmedIds.includes(customerId)) ?? customers[0]!;
    return await this.#sources.reconciler.profilesIn(start.customerId, reading);
  }

  /** Undefined if the person needs a reading. @throws MissingFact */
  async #memberAtHand(customerId: string): Promise<{ member: Described } | undefined> {
    const { services } = this.#sources;
    const fetched = await fetchPerson(services, customerId, this.#wanted, this.#context);
    if (fetched === undefined) return undefined;
    const facts = new FactsAtHand(fetched.person, services.clock.nowMs(), () =>
      fetched.reserved(segmentEvents),
    );
    if (facts.firstStream() === undefined || !evaluate(this.#predicate, facts).holds)
      return { member: undefined };
    if (this.#purposes.length === 0) return { member: await this.#listed(customerId, facts, []) };
    // A withdrawal of consent behind a presumed link counts at once.
    if (!(await fetched.isAsStored(this.#context))) return undefined;
    const profiles = profilesOf(
      fetched.person,
      services.model.aggregate(CUSTOMER),
      fetched.reserved(statedTimes),
    );
    return { member: await this.#listed(customerId, facts, profiles) };
  }

  async #listed(
    customerId: string,
    facts: PersonFacts,
    profiles: readonly ReadProfile[],
  ): Promise<Described> {
    const place = facts.customers.findIndex((customer) => customer.customerId === customerId);
    const earlier = place > 0 ? (await withFacts(() => facts.memberships())).slice(0, place) : [];
    if (earlier.some((found) => found?.state.own.includes(this.#request.name))) return undefined;
    return await this.#describe(facts, profiles);
  }

  /** @param profiles the person's, if the condition names a consent */
  async #describe(facts: PersonFacts, profiles: readonly ReadProfile[]): Promise<Described> {
    const { reconciler } = this.#sources;
    const bound =
      profiles.length === 0
        ? []
        : await reconciler.unlessWithdrawalIsDue(profiles, this.#purposes, this.#context);
    if (bound === undefined) return DUE;
    const customerIds = facts.customers.map((customer) => customer.customerId);
    const aggregate = this.#contacts;
    // The address of a linked person also depends on the consents.
    const eventTypes =
      aggregate && customerIds.length === 1 ? eventTypesBehind(aggregate, ['profile']) : undefined;
    const states =
      aggregate && (await withFacts(() => facts.states(aggregate, eventTypes)).catch(unlessDataFailure));
    const builtIn =
      aggregate && hasBuiltInFields(aggregate) ? (states?.[0] as CustomerState | undefined) : undefined;
    const contact = builtIn ? await this.#contactOf(builtIn, facts, bound) : contactIn(states?.[0]);
    return {
      personId: customerIds[0]!,
      customerIds,
      name: contact.name ?? '',
      email: contact.email ?? '',
      phone: contact.phone,
      traits: builtIn?.profile.traits,
    } satisfies SegmentMember;
  }

  async #contactOf(
    state: CustomerState,
    facts: PersonFacts,
    profiles: readonly BoundProfile[],
  ): Promise<Contact> {
    const purposes = purposesBehind(this.#predicate, state);
    if (purposes.length === 0) return contactIn(state, facts.customers);
    // An imported payer may have its address only as its id. Identifiers are left out, because nothing checks their opt-outs.
    const contact = contactIn(
      state,
      facts.customers.map(({ customerId }) => ({ customerId })),
    );
    if (facts.customers.length === 1) return contact;
    const counting = countingPurposes(profiles, purposes);
    const customers = facts.customers.map((customer) => {
      const at = profiles.findIndex(({ customerId }) => customerId === customer.customerId);
      const { state: own, times = {} } = profiles[at] ?? {};
      return { ...customer, state: own, times, countingPurposes: counting[at] ?? [] };
    });
    return await consentedContact(contact, { customers, links: linksOf(facts.customers) }, purposes, facts);
  }
}

/** Returns the profiles that `reconcile` weighs. */
function profilesOf(
  person: PersonAtHand,
  aggregate: Aggregate,
  times: readonly (Revised<StatedTimes> | undefined)[],
): ReadProfile[] {
  const { customers } = person;
  const partOf = (field: string) =>
    person.states(aggregate, eventTypesBehind(aggregate, [field]))[0] as CustomerState | undefined;
  // The list folds these two parts of the person anyway, and a whole state would take a fold of every order.
  const stateOf = (customerId: string) =>
    (customers.length === 1
      ? { profile: partOf('profile')?.profile, consents: partOf('consents')?.consents }
      : person.ownState(customerId, aggregate)) as CustomerState | undefined;
  const unconfirmedIds = unconfirmedDeviceIds(customers);
  return customers
    .map(({ customerId }, at) => ({ customerId, state: stateOf(customerId), times: times[at]?.state ?? {} }))
    .filter(({ customerId }) => !unconfirmedIds.includes(customerId));
}

function unlessDataFailure(thrown: unknown): undefined {
  if (!isDataFailure(thrown)) throw thrown;
  return undefined;
}
