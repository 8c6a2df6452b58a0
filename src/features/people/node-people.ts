/**
 * Identity decides which customers are one person (docs/internals/decisions/0043-links-have-two-halves.md). Events
 * never move between customers: readers follow the links and merge the histories, so a link can be undone.
 *
 * - An identifier belongs to at most one customer: the one that its claim names, if that customer's stream has the
 *   claim too (`identifier-claims.ts`).
 * - A link exists only while both customers have their half of it (`links.ts`). So readers ignore the half that an
 *   interrupted write leaves. They also follow presumed links, which are not stored (`presumed-links.ts`).
 * - The removal of a person suppresses its names before it deletes anything (`remove-person.ts`), and writers guard
 *   against it (`write-for-sender.ts`).
 */

import { checkCustomerId } from '../../core/check-names.js';
import type {
  CallContext,
  ExplainRequest,
  Explanation,
  ReadBatch,
  ReadRequest,
} from '../../core/customer-store.js';
import { invalidArgument, RingfoldError } from '../../core/errors.js';
import { FORWARDER_ID_PREFIX } from '../../core/forwarder-state.js';
import { checkOrdinary } from '../../core/reserved-names.js';
import { type Recipient, type RemovalGuards, writeGuarded } from '../../core/shop/guarded-write.js';
import type {
  Identifier,
  IdentifierChange,
  IdentifierChangeResult,
  IdentifyRequest,
  IdentifyResult,
  LinkRequest,
  LinkResult,
  ListedRefusal,
  People,
  Person,
  PersonRequest,
  RemovePersonRequest,
  RemovePersonResult,
} from '../../core/shop/people.js';
import { overriddenWithdrawals } from '../../core/shop/profile/consent-doubts.js';
import { overfullParts } from '../../core/shop/profile/full-state.js';
import type { Withdrawal } from '../../core/shop/suppression.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { Reading } from '../base/reading/reading.js';
import { InnerContext } from '../base/reserved-streams.js';
import { EarlyNameReads } from '../identify/early-name-reads.js';
import { attemptIdentify, type Identified } from '../identify/identify.js';
import { type IdentityState, identity } from '../identity/aggregates.js';
import { type CustomerIdentity, lostAddresses, wasRemoved } from '../identity/customer-identities.js';
import { ensureIdentity } from '../identity/ensure-identity.js';
import { CUSTOMER_ID, EMAIL, isSameIdentifier, nameOf, normalized } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { unconfirmedDeviceIds } from '../identity/link-evidence.js';
import { isJoined, type JoinOutcome } from '../identity/links.js';
import { hasUntrimmedId, withTrimmedId } from '../identity/normal-customer-id.js';
import type { FirstWrite } from '../identity/own-email-addresses.js';
import { isKnown, linksOf, type PersonOutline, pathBetween } from '../identity/person-graph.js';
import { storePresumedLinkOf, storePresumedLinks } from '../identity/presumed-links.js';
import {
  endContactLinks,
  endDisprovedLinks,
  provisionalLinksOf,
  retractContactOf,
  retractContactsBefore,
} from '../identity/provisional-links.js';
import { findMentions, redactMentions } from '../identity/redact-mentions.js';
import { Marks } from '../identity/sale-marks.js';
import { recordIdentifier } from '../identity/sales-for-removal.js';
import { type IdentityEnvironment, type IdentityServices, identityServices } from '../identity/services.js';
import { isOvertakenAtAddress, linkedStrangers, reusedAddresses } from '../person-reads/doubtful-links.js';
import { PersonHistories, type PersonState } from '../person-reads/person-histories.js';
import { customerIdOf, type LinkedCustomers, readPerson } from '../person-reads/person-reading.js';
import { relatedCustomers } from '../person-reads/related-customers.js';
import { listRefusals } from '../person-reads/review-list.js';
import { idsWithProfile } from '../profiles/profile-streams.js';
import { ProfileWriter } from '../profiles/profile-writer.js';
import type { ProfiledPerson } from '../profiles/reconciler.js';
import { fieldWarning, overfullWarning } from '../profiles/warnings.js';
import { unfinishedRemovalOf } from '../removal/removal-record.js';
import { removePerson, type SettleSales } from '../removal/remove-person.js';

/** A person's events are streamed in batches of about this size. */
const BATCH_BYTES_MAX = 256 * 1024;
const EVENT_BYTES = 400;

const AFTER_LINK = { mayGive: true, isOwnSettled: true, leavesMark: true };

/** For a request that was made from stored data: whether that data is still there. A removal may have refused a write. */
type IsStored = () => Promise<boolean>;

const REMOVED_MEANWHILE: Identified = {
  identified: {
    status: 'suppressed',
    customerId: '',
    linked: [],
    refusals: [],
    removedAtMs: 0,
    hasIdentities: true,
  },
};

/** The calls about people. Any node can answer them, because they only use other calls. */
export class NodePeople implements People {
  readonly services: IdentityServices;
  readonly histories: PersonHistories;
  readonly profiles: ProfileWriter;
  readonly earlyReads: EarlyNameReads;

  constructor(environment: IdentityEnvironment) {
    this.services = identityServices(environment, (id, context) =>
      this.profiles.reconciler.reconcileOrMark(id, context),
    );
    this.earlyReads = new EarlyNameReads(this.services);
    this.histories = new PersonHistories(this.services);
    const settleLinks = async (id: string, context: CallContext) => {
      const person = await readPerson(this.services, id, context);
      await storePresumedLinks(this.services, person, context).catch((thrown) => {
        if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
      });
    };
    this.profiles = new ProfileWriter({
      ...environment,
      calls: this.services.readings.calls,
      updates: this.services.updates,
      drops: this.services.drops,
      optOuts: this.services.optOuts,
      claims: this.services.claims,
      marks: new Marks(this.services),
      personOf: (recipient, context) => this.#profiledPerson(recipient, context),
      settleLinks,
      hasReusedAddress: async (id, context) => {
        const known = (await this.identitiesOf(id, context)).filter(isKnown);
        const isListed = (await reusedAddresses(this.services, known, context)).length > 0;
        return isListed || (await isOvertakenAtAddress(this.services, known, context));
      },
    });
  }

  /**
   * Finds the customers whose profiles make up the person's. The customers need not be read at one moment, because a
   * concurrent link restates the person's profile itself.
   */
  #profiledPerson({ customerId, likelyReads }: Recipient, context: CallContext): Promise<ProfiledPerson> {
    return this.services.readings.glance(context, async (reading) => {
      reading.alwaysWantState(identity.type);
      reading.readAhead(likelyReads?.());
      const { person, disproved } = await readPerson(this.services, customerId, reading);
      const { customers } = person;
      const unconfirmedIds = new Set(unconfirmedDeviceIds(customers));
      const confirmed = customers.filter((customer) => !unconfirmedIds.has(customer.customerId));
      const profiledIds = confirmed.length < 2 ? [] : await idsWithProfile(confirmed, reading);
      return {
        customerIds: confirmed.map((customer) => customer.customerId),
        profiledIds,
        lostAddresses: lostAddresses(confirmed),
        disprovedIds: disproved
          .flatMap((pair) => pair.map((end) => end.customerId))
          .filter((id) => !customers.some((customer) => customer.customerId === id)),
      };
    });
  }

  async identify(
    request: IdentifyRequest,
    caller: CallContext,
    isStored?: IsStored,
  ): Promise<IdentifyResult> {
    return (await this.admit(request, caller, isStored)).identified;
  }

  /** As `identify`, for a caller that writes next. */
  async admit(given: IdentifyRequest, caller: CallContext, isStored?: IsStored): Promise<Identified> {
    const context = new InnerContext(caller);
    // An import has chosen its ids already.
    const request =
      hasUntrimmedId(given) && !given.isImported ? await withTrimmedId(this.services, given, context) : given;
    let [hasPassedOn, attemptCount] = [false, 0];
    return await writeGuarded(context, async (guards) => {
      if (attemptCount++ > 0 && (await isStored?.()) === false) return REMOVED_MEANWHILE;
      const early = await this.earlyReads.take(request, context);
      const { end, joinedIds } = await attemptIdentify(this.services, request, { guards, early }, context);
      const found = typeof end === 'string' ? undefined : end;
      for (const customerId of joinedIds) {
        const likelyReads = customerId === found?.identified.customerId ? found.likelyReads : undefined;
        const { linkedProfiles } = await this.profiles.reconciler.reconcile(
          { customerId, likelyReads, isImported: request.isImported, ...AFTER_LINK },
          context,
        );
        for (const part of overfullParts(linkedProfiles)) this.services.drops.record(part);
      }
      // A handover ends its attempt, so a later one reports it.
      hasPassedOn ||= end === 'passed-on';
      if (found === undefined) return undefined;
      const { identified } = found;
      const { customerId, status } = identified;
      const isWritten = status !== 'suppressed' && !request.isDryRun;
      try {
        // Add the contact to the profile now, because an import writes its records later, when the link to the contact
        // may have ended.
        if (isWritten && request.isImported && identified.usesContact)
          await this.completeProfile(request, identified, context, {
            notRemovedAfter: guards.of(customerId),
            isImported: true,
          });
        for (const name of found.namesWithWithdrawals ?? []) {
          const withdrawals = await this.services.claims.withdrawalsOf(name, context);
          await this.applyWithdrawals(withdrawals, customerId, guards, context);
        }
      } catch (thrown) {
        if (guards.record(customerId, thrown)) return undefined;
        throw thrown;
      }
      return hasPassedOn ? { ...found, identified: { ...identified, formerAddress: 'passed-on' } } : found;
    });
  }

  /** Puts the address that has identified a buyer into a profile without one. */
  async completeProfile(
    request: IdentifyRequest,
    identified: Pick<IdentifyResult, 'customerId' | 'usesContact'>,
    context: CallContext,
    firstWrite?: FirstWrite,
  ): Promise<void> {
    const { customerId, usesContact } = identified;
    const address = buyerAddressOf(request, identified);
    if (address === undefined) return;
    const isAdded = await this.services.ownAddresses.complete(customerId, address, context, { firstWrite });
    if (isAdded && usesContact) await this.checkContact({ customerId }, address, context);
  }

  /**
   * Takes a contact address out of the profile again if the link to its holder has ended since `identify`. Call it
   * after adding a contact to a profile.
   */
  async checkContact(
    { customerId, likelyReads }: Recipient,
    contact: string,
    context: CallContext,
  ): Promise<void> {
    const { ownAddresses, addresses, identities, readings } = this.services;
    const address = { kind: EMAIL, value: contact };
    const person = await readings.glance(context, async (reading) => {
      reading.readAhead(likelyReads?.().filter((one) => one.customerId !== contact));
      return await identities.walkKnown(await identities.read(customerId, reading), reading);
    });
    if (person.some(({ identifiers }) => identifiers.some((one) => isSameIdentifier(one, address)))) return;
    const holder = await addresses.holder(address, context);
    if (!person.some((customer) => customer.customerId === holder?.customerId))
      await ownAddresses.retract(person, new Set([contact]), context);
  }

  /**
   * Stores a removed person's consent withdrawals with the suppression, without creating a customer. They are applied
   * if the person comes back.
   */
  async keepWithdrawals(
    { customerId, identifiers }: IdentifyRequest,
    withdrawals: readonly Withdrawal[],
    context: CallContext,
  ): Promise<void> {
    const names = [
      ...(customerId ? [{ kind: CUSTOMER_ID, value: customerId }] : []),
      ...identifiers.map(normalized),
    ];
    const { claims } = this.services;
    for (const name of names)
      if ((await claims.restrictionOf(name, context)).removedAtMs > 0)
        await claims.keepWithdrawals(name, withdrawals, context);
  }

  async applyWithdrawals(
    withdrawals: readonly Withdrawal[],
    customerId: string,
    guards: RemovalGuards,
    context: CallContext,
  ): Promise<void> {
    if (withdrawals.length === 0) return;
    const consents = withdrawals.map((withdrawal) => ({ ...withdrawal, isGiven: false }));
    const asOfMs = Math.max(...withdrawals.map(({ atMs }) => atMs));
    const statement = { profile: {}, consents, asOfMs, isDated: true };
    const notRemovedAfter = guards.of(customerId);
    await this.profiles.write(
      { customerId, notRemovedAfter, statement, isAccount: false, metadata: {} },
      context,
    );
  }

  /** Whether a removal has suppressed one of the names of a record. */
  async isRecordRemoved(names: readonly string[], context: CallContext): Promise<boolean> {
    const { hiddenIds, claims } = this.services;
    if (names.length === 0 || !(await hiddenIds.load(context))) return false;
    const restrictions = await Promise.all(
      names.map((name) => claims.restrictionOf(recordIdentifier(name), context)),
    );
    return restrictions.some(({ removedAtMs }) => removedAtMs > 0);
  }

  async link(request: LinkRequest, caller: CallContext): Promise<LinkResult> {
    const { identities, links } = this.services;
    const context = new InnerContext(caller);
    const pair = await this.pairOf(request, context);
    if (!pair.some(isKnown))
      throw invalidArgument('both customers are anonymous: link each of them to a known customer');
    for (const customer of pair) await this.checkPresent(customer, context);
    const one = await ensureIdentity(this.services, pair[0], context);
    const other = await ensureIdentity(this.services, pair[1], context);
    const [ofOne, ofOther] = await Promise.all([
      identities.walkKnown(one, context),
      identities.walkKnown(other, context),
    ]);
    const isNew = !ofOne.some(({ customerId }) =>
      ofOther.some((customer) => customer.customerId === customerId),
    );
    // Read before linking, so that the call fails without effect if the person would have too many events.
    const sharedOrders = isNew ? await this.histories.sharedOrders(ofOne, ofOther, context) : [];
    // Order the two by id, so that link(a, b) and link(b, a) write to the same stream first.
    const isOneSecond = !isKnown(one) || (isKnown(other) && one.customerId < other.customerId);
    const [first, second] = isOneSecond ? [other, one] : [one, other];
    const grounds = { by: '', evidence: request.evidence, yieldsToUnlink: request.yieldsToUnlink };
    const hasProvisionalLinks = provisionalLinksOf([...ofOne, ...ofOther]).length > 0;
    if (hasProvisionalLinks && isKnown(second)) {
      const link = { customerId: second.customerId, grounds };
      await retractContactsBefore(this.services, first.customerId, { link }, context);
    }
    const outcome = await links.join(first.customerId, second.customerId, grounds, context);
    if (!isJoined(outcome)) throw refusedLink(outcome, second);
    // Check the provisional links again, because the new link may bring in an email address that disproves one.
    if (hasProvisionalLinks) await endDisprovedLinks(this.services, first.customerId, context);
    const { linkedProfiles: profiles } = await this.profiles.reconciler.reconcile(
      { customerId: first.customerId, ...AFTER_LINK },
      context,
    );
    const person = await this.identitiesOf(request.customerId, context);
    const joinedIds = isNew ? [one.customerId, other.customerId] : [];
    const warnings = (await linkedStrangers(this.services, person, joinedIds, context)).map(differenceText);
    const overridden = this.profiles.streams.keepsTimes ? overriddenWithdrawals(profiles) : [];
    // The warnings of a link have no full stop.
    for (const { message } of [
      ...fieldWarning('withdrawal-overridden', overridden),
      ...overfullParts(profiles).map(overfullWarning),
    ])
      warnings.push(message.slice(0, -1));
    return {
      isChanged: outcome === 'linked',
      personId: person[0]!.customerId,
      sharedOrders,
      remainingPath: [],
      warnings,
    };
  }

  async unlink(request: LinkRequest, caller: CallContext): Promise<LinkResult> {
    const context = new InnerContext(caller);
    // A presumed link must be stored before it can be unlinked.
    await storePresumedLinkOf(this.services, await this.pairOf(request, context), context);
    const pair = await this.pairOf(request, context);
    for (const [at, customer] of pair.entries()) {
      const links = customer.links.filter(({ customerId }) => customerId === pair[1 - at]!.customerId);
      await retractContactOf(this.services, { ...customer, links }, context);
    }
    const isChanged = await this.services.links.unlink(...pair, request.evidence, context);
    if (isChanged && pair.some(({ apart }) => apart.length >= IDENTITY_LIMITS.keptApartMax))
      this.services.drops.record('unlinks');
    // A misspelt id must not look like two customers that are apart.
    if (!isChanged)
      for (const customer of pair)
        if ((await this.services.identities.presence(customer, context)) === 'not_found')
          throw nobody(customer);
    const apart = { customerId: request.customerId, formerPartnerId: request.otherId };
    await this.profiles.reconciler.reconcile({ ...apart, mayGive: true, leavesMark: true }, context);
    const person = await this.identitiesOf(request.customerId, context);
    const remainingPath = pathBetween(linksOf(person), request.customerId, request.otherId);
    return { isChanged, personId: person[0]!.customerId, sharedOrders: [], remainingPath, warnings: [] };
  }

  /**
   * Looks a person up. A person whose removal is not finished is found by all its names, so that the same command can
   * finish it. A customer with nothing but values is a person too, or a removal and an export would miss them.
   */
  async person(request: PersonRequest, caller: CallContext): Promise<Person> {
    const person = await this.services.readings.run(caller, (reading) => this.#personIn(request, reading));
    caller.room?.claim(person.customers.reduce((sum, { state }) => sum + state.length, person.state.length));
    if (person === NOBODY || !request.withRelated) return person;
    const context = new InnerContext(caller);
    const customers = await this.identitiesOf(person.personId, context);
    return { ...person, relatedIds: await relatedCustomers(this.services, customers, context) };
  }

  async #personIn({ who, aggregateType, needsEvents }: PersonRequest, reading: Reading): Promise<Person> {
    const aggregate = this.services.model.aggregate(aggregateType);
    reading.want({ aggregateType, withState: true });
    const withStateOf = async (person: LinkedCustomers) =>
      withState(person.outline, await this.histories.state(person, aggregate, reading));
    const person = await this.find(who, reading, aggregateType);
    if (person !== undefined) return await withStateOf(person);
    const name = typeof who === 'string' ? { kind: CUSTOMER_ID, value: who } : normalized(who);
    const personId =
      (await unfinishedRemovalOf(this.services, name, reading)) ??
      (typeof who === 'string' && !needsEvents && (await this.#hasValues(who, reading)) ? who : undefined);
    if (personId === undefined) return NOBODY;
    const rest = await this.find(personId, reading, aggregateType);
    const last = { customerId: personId, kind: 'account', identifiers: [], state: NO_BYTES } as const;
    return rest === undefined ? { ...NOBODY, personId, customers: [last] } : await withStateOf(rest);
  }

  async #hasValues(customerId: string, context: CallContext): Promise<boolean> {
    if (customerId.startsWith(FORWARDER_ID_PREFIX)) return false;
    const request = {
      customerId,
      names: [],
      namesOnly: true,
      consistency: 'linearizable',
      sessionToken: '',
    } as const;
    return (await this.services.streams.calls.getValues(request, context)).values.length > 0;
  }

  /**
   * Returns the person that has this id or identifier, with its presumed links. Undefined if there is nobody.
   * @param aggregateType a customer that has only this stream exists too, even if the aggregate is reserved
   */
  async find(
    who: PersonRequest['who'],
    reading: Reading,
    aggregateType?: string,
  ): Promise<LinkedCustomers | undefined> {
    const customerId = await customerIdOf(this.services, who, reading);
    if (customerId === undefined) return undefined;
    const { person, exists } = await readPerson(this.services, customerId, reading);
    return exists || (aggregateType && (await reading.head(customerId, aggregateType))) ? person : undefined;
  }

  async *readPerson(request: ReadRequest, caller: CallContext): AsyncIterable<ReadBatch> {
    const { customerId, aggregateType, asStored, direction, limit } = request;
    if (request.fromRevision !== undefined || request.toRevision !== undefined) throw noRevisions();
    this.services.model.aggregate(aggregateType);
    const history = await this.services.readings.run(caller, async (reading) =>
      this.histories.events(
        await this.identitiesOf(customerId, reading),
        { aggregateType, asStored },
        reading,
      ),
    );
    let left = limit;
    for await (const page of history.pages(direction)) {
      const events = page.slice(0, left);
      for (let [start, end] = [0, 0]; start < events.length; start = end) {
        for (let sizeBytes = 0; end < events.length && sizeBytes < BATCH_BYTES_MAX; end++)
          sizeBytes += events[end]!.data.length + events[end]!.metadata.length + EVENT_BYTES;
        yield { events: events.slice(start, end), lastRevision: undefined };
      }
      left -= events.length;
      if (left === 0) return;
    }
  }

  async explainPerson(request: ExplainRequest, caller: CallContext): Promise<Explanation> {
    if (request.atRevision !== undefined) throw noRevisions();
    return await this.services.readings.run(caller, async (reading) =>
      this.histories.explain(await this.identitiesOf(request.customerId, reading), request, reading),
    );
  }

  async changeIdentifier(
    { action, identifier: given }: IdentifierChange,
    caller: CallContext,
  ): Promise<IdentifierChangeResult> {
    const { hiddenIds, claims, addresses } = this.services;
    const identifier = normalized(given);
    if (identifier.value === '') throw invalidArgument(`the ${identifier.kind} identifier is empty`);
    const context = new InnerContext(caller);
    await hiddenIds.loadOrCreate(context);
    if (action !== 'release') await claims.setBlocked(identifier, action === 'block', context);
    if (action !== 'unblock') await endContactLinks(this.services, identifier, context);
    // Redact a removed person's identifier from other customers' refusals, where older software has left it.
    if (action === 'release' && (await claims.restrictionOf(identifier, context)).removedAtMs > 0)
      for (const customerId of await findMentions(this.services, [identifier], context))
        await redactMentions(this.services, customerId, new Set([nameOf(identifier)]), context);
    return {
      releasedFrom: (action === 'unblock' ? undefined : await addresses.release(identifier, context)) ?? '',
    };
  }

  listRefusals(_: object, caller: CallContext): AsyncIterable<readonly ListedRefusal[]> {
    return listRefusals(this.services, new InnerContext(caller));
  }

  async removePerson(
    request: RemovePersonRequest,
    caller: CallContext,
    settleSales?: SettleSales,
  ): Promise<RemovePersonResult> {
    checkOrdinary(request.customerId);
    return await removePerson(this.services, request, settleSales, new InnerContext(caller));
  }

  /** Returns the ids of a person's customers, the person's own id first. It is empty if there is nobody. */
  async customersOf(who: PersonRequest['who'], context: CallContext): Promise<string[]> {
    const person = await this.services.readings.run(context, (reading) => this.find(who, reading));
    return person?.customers.map(({ customerId }) => customerId) ?? [];
  }

  /** Returns the id of the one customer that has this id or identifier, whatever it is linked to. */
  holderOf(who: PersonRequest['who'], context: CallContext): Promise<string | undefined> {
    return this.services.readings.run(context, async (reading) =>
      (await this.find(who, reading)) === undefined
        ? undefined
        : await customerIdOf(this.services, who, reading),
    );
  }

  /** Whether the name has belonged to a removed person, or is the id of a removed customer. */
  async wasRemoved(name: Identifier, caller: CallContext): Promise<boolean> {
    const { hiddenIds, claims, identities } = this.services;
    const context = new InnerContext(caller);
    await hiddenIds.load(context);
    if ((await claims.restrictionOf(name, context)).removedAtMs > 0) return true;
    if (name.kind !== CUSTOMER_ID) return false;
    return (await identities.presence(await identities.read(name.value, context), context)) === 'removed';
  }

  /** Clears what still names a customer after its removal. Its identifiers and links have ended with the removal itself. */
  async forget(customerId: string, state: IdentityState, caller: CallContext): Promise<void> {
    const { hiddenIds, claims, links } = this.services;
    const context = new InnerContext(caller);
    await hiddenIds.load(context);
    await Promise.all([
      claims.erase({ customerId, ...state }, context),
      links.dropHalves({ customerId, ...state }, context),
      retractContactOf(this.services, { customerId, ...state }, context),
    ]);
  }

  private async identitiesOf(customerId: string, context: CallContext): Promise<readonly CustomerIdentity[]> {
    return (await readPerson(this.services, customerId, context)).person.customers;
  }

  private pairOf(
    { customerId, otherId, evidence }: LinkRequest,
    context: CallContext,
  ): Promise<[CustomerIdentity, CustomerIdentity]> {
    for (const id of [customerId, otherId]) {
      checkCustomerId(id);
      checkOrdinary(id);
    }
    if (customerId === otherId)
      throw invalidArgument(`customer ${JSON.stringify(customerId)} is named twice: name two customers`);
    if (evidence.length > IDENTITY_LIMITS.evidenceLengthMax)
      throw invalidArgument(
        `the evidence has ${evidence.length} characters, at most ${IDENTITY_LIMITS.evidenceLengthMax} are allowed`,
      );
    const { identities } = this.services;
    return Promise.all([identities.read(customerId, context), identities.read(otherId, context)]);
  }

  private async checkPresent(customer: CustomerIdentity, context: CallContext): Promise<void> {
    const presence = await this.services.identities.presence(customer, context);
    if (presence !== 'found')
      throw presence === 'removed' ? wasRemoved(customer.customerId) : nobody(customer);
  }
}

/** Returns the address that has identified a buyer, in its normal form. */
export function buyerAddressOf(
  { identifiers, contact = '' }: IdentifyRequest,
  { usesContact }: Pick<IdentifyResult, 'usesContact'>,
): string | undefined {
  const value = usesContact ? contact : identifiers.find(({ kind }) => kind === EMAIL)?.value;
  return value === undefined ? undefined : normalized({ kind: EMAIL, value }).value;
}

const NOBODY: Person = {
  personId: '',
  customers: [],
  links: [],
  conflicts: [],
  state: NO_BYTES,
  stateVersion: 0,
};

function withState(outline: PersonOutline, { state, stateVersion, ownStates }: PersonState): Person {
  const { personId, links, conflicts } = outline;
  const customers = ownStates
    ? outline.customers.map((one) => ({ ...one, state: ownStates.get(one.customerId) ?? NO_BYTES }))
    : outline.customers;
  return { personId, customers, links, conflicts, state, stateVersion };
}

function refusedLink(reason: JoinOutcome, { customerId }: CustomerIdentity): RingfoldError {
  const { knownCustomersMax, anonymousCustomersMax } = IDENTITY_LIMITS;
  if (reason === 'unlinked')
    return invalidArgument('somebody has unlinked these customers: only `link` joins them again');
  if (reason === 'shared-device') {
    const message = `the anonymous customer ${JSON.stringify(customerId)} is linked to another person, and can have one link only: unlink it first`;
    return new RingfoldError('INVALID_ARGUMENT', message, { details: { reason } });
  }
  const limit =
    reason === 'too-many-devices' ? `${anonymousCustomersMax} anonymous` : `${knownCustomersMax} known`;
  const message = `a person has at most ${limit} customers, and this link would make more: unlink some first`;
  return new RingfoldError('REQUEST_TOO_LARGE', message, { details: { reason } });
}

function differenceText({ customerId, holderId, value }: ListedRefusal): string {
  const [one, other, partner] = [customerId, holderId, value].map((id) => JSON.stringify(id));
  return `${one} and ${other} are one person now, but have different email addresses. If they are two people, unlink ${one} from ${partner}`;
}

function nobody({ customerId }: CustomerIdentity): RingfoldError {
  const advice = /[=@]/.test(customerId)
    ? 'a link needs a customer id, which `ringfold person` shows'
    : 'check the id';
  return invalidArgument(`there is no customer ${JSON.stringify(customerId)}: ${advice}`);
}

function noRevisions(): RingfoldError {
  return invalidArgument(
    'a person has no revisions, because each of its customers counts its own: leave the revision out',
  );
}
