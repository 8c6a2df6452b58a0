import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Recipient, RemovalGuards } from '../../core/shop/guarded-write.js';
import type { Identifier, IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import { CONTACT_EVIDENCE } from '../../core/shop/provisional-link-evidence.js';
import { NEVER_REMOVED } from '../../core/stream/removal-guard.js';
import { startedEarly } from '../../lib/async/started-early.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { AddressHandover, formerAddressOf, type Ownership } from './address-handover.js';
import { type Beginning, identity } from './aggregates.js';
import type { ClaimLookup } from './claim-lookup.js';
import { areLinked, type CustomerIdentity, halfOf } from './customer-identities.js';
import type { CheckedRestriction, Claimant } from './identifier-claims.js';
import { ANONYMOUS, CUSTOMER_ID, EMAIL, isAddressId, isSameIdentifier, nameOf } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';
import { isFreeDevice, isJoined, type LinkRecord } from './links.js';
import { NameReads, type ReadName } from './name-reads.js';
import { createCustomer, type Stake } from './new-customer.js';
import { claimedAddresses } from './own-email-addresses.js';
import { isKnown } from './person-graph.js';
import { likelyReadsOf } from './person-reading.js';
import { retractContactsBefore } from './provisional-links.js';
import { Refusals } from './refused-identifiers.js';
import { recordNamedSale } from './related-customers.js';
import { givenNames, namesNobody } from './requested-identifiers.js';
import type { IdentityServices } from './services.js';
import { SubjectLinks } from './subject-links.js';
import { TakeBack } from './undo-unguarded-writes.js';
import { isDeviceId } from './visitors.js';

const CONTACT_GROUNDS = { by: EMAIL, evidence: CONTACT_EVIDENCE };

/** An identifier that no guard has refused, with its restriction. */
type Usable = Identifier & CheckedRestriction & { readonly lookup: ClaimLookup };

/**
 * The customer to which a new customer's first entry links it: an existing device, or one that a pending claim creates.
 */
type Partner = { readonly name: Usable; readonly customerId: string } & (
  | { readonly device: CustomerIdentity; readonly stake?: undefined }
  | { readonly stake: Stake }
);

/** One attempt of `identify`. Every step can be repeated, so a retry finishes what a failure has left. */
export class Identification {
  readonly links: SubjectLinks;
  /** See `IdentifyResult.formerAddress`. */
  formerAddress: IdentifyResult['formerAddress'];
  /** The customer as this attempt has read or created it. Later steps may have changed it. */
  #subject: CustomerIdentity | undefined;
  private readonly services: IdentityServices;
  private readonly guards: RemovalGuards;
  private readonly request: IdentifyRequest;
  private readonly context: CallContext;
  readonly #refusals: Refusals;
  /**
   * Undoes this attempt's writes if the person is removed meanwhile. A removal does not reach a customer that is not
   * linked to the person yet, so no guard protects those writes.
   */
  readonly #takeBack = new TakeBack<ReadonlySet<string>>();
  private usable: readonly Usable[] = [];
  /**
   * The contact address of the request's sale, which may be somebody else's. Undefined if the request also has the
   * customer's own address.
   */
  private contact: Usable | undefined;
  private usesContact = false;
  private hasKeys = true;
  /** Another caller has completed the claim by which this attempt has created the subject. */
  #isCreator = false;
  /** A removal has kept one of the request's names from the subject. */
  #hasSkippedName = false;
  #reads!: NameReads;
  /** The final check for a removal, if it has begun. No write that needs it may follow. */
  #finalCheck: Promise<Set<string> | false> | undefined;

  constructor(
    services: IdentityServices,
    request: IdentifyRequest,
    guards: RemovalGuards,
    context: CallContext,
  ) {
    this.guards = guards;
    this.services = services;
    this.request = request;
    this.context = context;
    this.#refusals = new Refusals(services, this.#takeBack, context);
    this.links = new SubjectLinks(services, request, this.#refusals, context);
  }

  /**
   * Returns the names in the request that may have a removed person's withdrawals. After a lifting, the restored
   * customer has them, unless a full restore has left that customer out.
   */
  namesWithWithdrawals({ status }: IdentifyResult): readonly Identifier[] {
    return this.usable.filter(
      ({ kind, removedAtMs, hasUnclaimedWithdrawals }) =>
        kind !== ANONYMOUS && (removedAtMs > 0 || (hasUnclaimedWithdrawals && status === 'created')),
    );
  }

  /** Whether the person has every name in the request, apart from junk and blocked ones. */
  get hasAllNames(): boolean {
    return (
      !this.#hasSkippedName &&
      this.formerAddress === undefined &&
      this.#refusals.all.every(({ reason }) => reason === 'junk' || reason === 'blocked')
    );
  }

  /** See `Recipient.likelyReads`. Only the identified customer has them. */
  likelyReadsFor(customerId: string): Recipient['likelyReads'] {
    const subject = this.#subject;
    if (subject?.customerId !== customerId) return undefined;
    const contacts = this.usesContact ? [this.contact!.value] : [];
    return () => likelyReadsOf(this.services.model, subject, [...claimedAddresses(subject), ...contacts]);
  }

  /** Returns undefined if a removal has overtaken the attempt. The next attempt then sees its suppression. */
  run(early?: NameReads): Promise<IdentifyResult | undefined> {
    const attempt = this.attempt(early).catch((thrown) => {
      if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
      return undefined;
    });
    return this.#takeBack.after(attempt, () => this.#finalCheck ?? this.suppressedSince());
  }

  /** Returns the names that were suppressed after this attempt had checked them, if there are any. */
  private async suppressedSince(): Promise<Set<string> | false> {
    const names = this.checkedNames;
    const restrictions = await Promise.all(
      names.map((one) => this.services.claims.restrictionAt(one.lookup.hiddenIds, this.context)),
    );
    const suppressed = names.filter((one, at) => restrictions[at]!.removedAtMs > one.removedAtMs);
    return suppressed.length > 0 && new Set(suppressed.map(nameOf));
  }

  private get checkedNames(): readonly Usable[] {
    return this.contact === undefined ? this.usable : [...this.usable, this.contact];
  }

  /** Registers an identity that this attempt has created, so that it is undone if a removal overtakes the attempt. */
  private markBegun(customerId: string): void {
    this.#takeBack.add(async (suppressed) => {
      // As in `attempt`, a suppressed device alone does not suppress a customer that has a stronger name.
      const isOnlyDevice = this.checkedNames.every(
        (one, at) => !suppressed.has(nameOf(one)) || (at > 0 && one.kind === ANONYMOUS),
      );
      const customer = await this.services.identities.read(customerId, this.context);
      if (!isOnlyDevice || !isKnown(customer)) await this.services.claims.takeBack(customer, this.context);
    });
  }

  private async attempt(early: NameReads | undefined): Promise<IdentifyResult | undefined> {
    const { services, request, context } = this;
    const names = givenNames(request, this.links.marksLinks);
    const { given } = names;
    if (request.isDryRun) this.hasKeys = await services.hiddenIds.load(context);
    else await services.hiddenIds.loadOrCreate(context);
    this.#reads = early ?? new NameReads(services, request, names, context);
    let usable = this.screen(await this.#reads.given);
    if (usable.length === 0) throw namesNobody(this.#refusals.all[0]);
    this.usable = usable;
    this.links.hasAddress = usable.some(({ kind }) => kind === EMAIL);
    if (this.#reads.contact !== undefined) [this.contact] = this.screen([await this.#reads.contact]);
    let found = await this.find(usable[0]!);
    if (found !== undefined && isDeviceId(found.customerId)) {
      found = await this.#reviveDevice(usable[0]!, found);
      if (found === undefined) return undefined;
    }
    // A caller may pass the id that it got for a visitor, together with what the visitor has revealed since.
    const visitor = usable[0]!.kind === CUSTOMER_ID && found?.kind === 'anonymous' ? found : undefined;
    if (visitor !== undefined && usable.slice(1).some(({ kind }) => kind !== ANONYMOUS)) {
      usable = usable.slice(1);
      found = await this.find(usable[0]!);
    }
    const [naming, ...rest] = usable as [Usable, ...Usable[]];
    const ownership = await this.#settleOwnership(naming, found);
    if (ownership.kind === 'passed') {
      const { successor } = ownership;
      return request.isDryRun
        ? this.result(successor ? 'found' : 'created', successor?.customerId ?? '', naming.removedAtMs)
        : undefined;
    }
    if (naming.kind === EMAIL && ownership.kind === 'removed')
      return this.result('suppressed', '', ownership.untilMs);
    if (naming.kind === EMAIL && ownership.kind === 'former') found = ownership.holder;
    const others = rest.filter((one) => this.usable.includes(one));
    if (visitor === undefined && this.mayBeNew(naming, found)) {
      const created = await this.create(naming, others);
      if (created !== undefined) return created;
      this.#reads.forgetNamed();
      found = await this.find(naming);
    }
    const isNew = found === undefined || (await services.identities.presence(found, context)) !== 'found';
    // An existing customer who shares a removed person's address or device is somebody else. A new one may be that
    // person.
    const shared = others.filter((one) => one.kind !== ANONYMOUS && one.removedAtMs > 0);
    const mayBeRemoved = shared.length > 0 && (isNew || (await this.isBare(found!, naming)));
    const deciding = mayBeRemoved ? [naming, ...shared] : [naming];
    const removedAtMs = Math.max(found?.removedAtMs ?? 0, ...deciding.map((one) => one.removedAtMs));
    const hasBegunAnew = (found?.removedAtMs ?? 0) === removedAtMs;
    if (!this.isAfter(removedAtMs) || (request.isPassive && !hasBegunAnew))
      return this.result('suppressed', '', removedAtMs);
    if (await this.hasRemovedContact(found)) return this.result('suppressed', '', this.contact!.removedAtMs);
    if (request.isDryRun)
      return this.result(isNew ? 'created' : 'found', found?.customerId ?? '', removedAtMs);

    const { subject, isCreated } = await this.establish(naming, found, removedAtMs, isNew);
    if (subject === undefined) return undefined;
    this.#subject = subject;
    if (isKnown(subject)) {
      await this.attachAll(subject, others);
      if (visitor !== undefined) await this.links.join(subject, visitor, visitor.identifiers[0] ?? given[0]!);
    }
    if (given.length === 1 && naming.kind === CUSTOMER_ID && !request.isPassive)
      await services.claims.restore(subject, context);
    await this.#refusals.store(subject);
    if (request.namedSale) await recordNamedSale(services, subject, request.namedSale, context);
    return this.result(
      (isNew && isCreated) || this.#isCreator ? 'created' : 'found',
      subject.customerId,
      removedAtMs,
    );
  }

  /**
   * Begins a removed device's customer again. A caller may have kept an expired visitor's id, which would otherwise
   * become an account and take its user's identifiers. Returns undefined if the guard has refused the write.
   */
  async #reviveDevice(name: Usable, customer: CustomerIdentity): Promise<CustomerIdentity | undefined> {
    const { identities, catalog } = this.services;
    const { customerId, revision } = customer;
    if (revision !== undefined || name.removedAtMs > 0 || catalog.featureLevel < FEATURE_LEVELS.visitorExpiry)
      return customer;
    if ((await identities.statusOf(customerId, identity.type, this.context)) === 'not_found') return customer;
    if (this.request.isDryRun) return { ...customer, kind: 'anonymous' };
    const begun = await identities.begin(
      customer,
      this.beginningOf('anonymous', 0),
      this.guards,
      this.context,
    );
    if (begun !== undefined) this.markBegun(customerId);
    this.#reads.forgetNamed();
    return begun;
  }

  /** Decides whose the request's email address is at the data's time, and leaves out an address that is not the account's. */
  async #settleOwnership(naming: Usable, found: CustomerIdentity | undefined): Promise<Ownership> {
    const { services, request, context } = this;
    const address = this.checkedNames.find(({ kind }) => kind === EMAIL);
    const staysRemoved = request.isPassive && naming.removedAtMs > (found?.removedAtMs ?? 0);
    if (!address || staysRemoved || !this.isAfter(Math.max(naming.removedAtMs, address.removedAtMs)))
      return { kind: 'claimed' };
    const role = address === naming ? 'name' : address === this.contact ? 'contact' : 'own';
    const use = { address, role, account: role === 'name' ? undefined : found } as const;
    const ownership = await new AddressHandover(services, request, use, context).settle();
    this.formerAddress = formerAddressOf(ownership, use);
    if (ownership.kind === 'former') address.lookup.record(ownership.holder);
    if (ownership.kind === 'lost') this.#refusals.add(address, 'shared-identifier');
    if (role !== 'name' && (ownership.kind === 'lost' || ownership.kind === 'removed')) {
      this.usable = this.usable.filter((one) => one !== address);
      this.contact = undefined;
    }
    return ownership;
  }

  /** Whether to try `create`. Imports often name customers that have events, and must mark their links. */
  private mayBeNew(naming: Usable, found: CustomerIdentity | undefined): boolean {
    const { isDryRun, isImported, namedSale } = this.request;
    if (isDryRun || isImported || namedSale || naming.kind === ANONYMOUS) return false;
    if (
      this.guards.of(naming.value) !== NEVER_REMOVED ||
      this.checkedNames.some((one) => one.removedAtMs > 0)
    )
      return false;
    return naming.kind === CUSTOMER_ID ? found!.revision === undefined : found === undefined;
  }

  /**
   * Begins a customer with one entry, which also has its first identifier and its half of a link. Returns undefined if the
   * customer is not new. The order of the writes is that of any claim and any link:
   * docs/internals/decisions/0043-links-have-two-halves.md.
   */
  private async create(naming: Usable, others: readonly Usable[]): Promise<IdentifyResult | undefined> {
    const { services, context } = this;
    const isNamed = naming.kind === CUSTOMER_ID;
    const claimant = isNamed ? this.#namedClaimant(naming) : this.newClaimant(naming);
    const { customerId, beginning } = claimant;
    const isBlank = !isNamed || (await this.#reads.named()).isBlank;
    if (isBlank === false) return undefined;
    // Any caller can complete a claim. So a claim may create a named customer only if that never had an event.
    const takesName = isBlank && services.catalog.featureLevel >= FEATURE_LEVELS.namedClaims;
    const name = isNamed ? others.find(({ kind }) => takesName && kind !== ANONYMOUS) : naming;
    const freeName = name && (await this.#isFree(name)) ? name : undefined;
    if (!isNamed && freeName === undefined) return undefined;
    let rest = others.filter((one) => one !== freeName);
    const steps = [
      freeName && this.#stake(freeName, claimant),
      this.#partnerAmong(rest, isBlank === true && !isAddressId(customerId)),
    ] as const;
    // Wait for both even if one fails, because the check for a removal must follow every claim.
    await Promise.allSettled(steps);
    const [stake, partner] = await Promise.all(steps);
    if (freeName !== undefined && stake === undefined) {
      await this.#finish(partner?.stake);
      return undefined;
    }
    const isContact = partner !== undefined && partner.name === this.contact;
    const grounds = isContact
      ? CONTACT_GROUNDS
      : { by: ANONYMOUS, evidence: this.links.markOf({ links: [] }) };
    const record = services.links.recordOf(grounds, context);
    const links = partner ? [{ customerId: partner.customerId, isAnonymous: !isContact, ...record }] : [];
    let subject = await createCustomer(services, { customerId, beginning, stake, links }, context);
    if (subject === undefined) {
      // Finish the pending claims now. If the attempt ends early, `Claims.takeBack` can remove only finished ones.
      const holder = await this.#finish(stake);
      await this.#finish(partner?.stake);
      this.#isCreator = !isNamed && holder !== undefined;
      this.links.hasNewNames ||= holder !== undefined && name!.kind === EMAIL;
      return undefined;
    }
    if (stake === undefined) this.markBegun(customerId);
    else name!.lookup.record(subject);
    this.#subject = subject;
    this.links.aloneAt = subject.revision;
    if (partner && (await this.#completeLink(subject, partner, record))) {
      rest = rest.filter((one) => one !== partner.name);
      if (isContact) this.usesContact = true;
      else this.links.linked.push(partner.customerId);
    } else if (partner) {
      await services.links.withdraw(subject, partner.customerId, context);
      await this.#finish(partner.stake);
      subject = { ...subject, links: [] };
      this.links.isSubjectStale = true;
    }
    // Only the strongest name needs the final check for a removal. The other names were claimed under a guard, and a
    // new device was linked from the start, so a removal of this customer has suppressed this name too.
    if (rest.length === 0) this.usable = [naming];
    if (this.usesContact && rest.length + this.#refusals.all.length === 0) {
      this.links.isNewBuyer = true;
      this.#finalCheck = startedEarly(this.suppressedSince());
      await this.links.endDisproved(subject);
    } else {
      await this.attachAll(subject, rest);
      await this.#refusals.store(subject);
    }
    return this.result('created', customerId, 0);
  }

  async #isFree(identifier: Usable): Promise<boolean> {
    return (await identifier.lookup.claim()) === undefined && (await this.find(identifier)) === undefined;
  }

  /** Makes the first write of a claim that begins its customer. Returns undefined if the identifier is no longer free. */
  async #stake(identifier: Usable, claimant: Claimant): Promise<Stake | undefined> {
    const { lookup } = identifier;
    lookup.invalidate();
    const claim = await this.services.claims.stake(lookup, identifier, claimant, this.context);
    if (claim !== undefined) this.markBegun(claimant.customerId);
    return claim && { identifier, claim };
  }

  async #finish(stake: Stake | undefined): Promise<CustomerIdentity | undefined> {
    return stake && (await this.services.claims.finish(stake.identifier, stake.claim, this.context));
  }

  /**
   * Returns the customer of the name that `attachAll` would take next, if no guard can refuse its link to a new customer.
   * @param lacksAddress the new customer has no own address, so a contact counts
   */
  async #partnerAmong(names: readonly Usable[], lacksAddress: boolean): Promise<Partner | undefined> {
    const name = this.contact ?? names[0];
    if (name === undefined || names.some(({ kind }) => kind !== ANONYMOUS)) return undefined;
    if (name === this.contact && !lacksAddress) return undefined;
    const device = await name.lookup.holder();
    if (device !== undefined)
      return isFreeDevice(device) ? { name, customerId: device.customerId, device } : undefined;
    if (!(await this.#isFree(name))) return undefined;
    const stake = await this.#stake(name, this.newClaimant(name));
    return stake && { name, customerId: stake.claim.state.customerId, stake };
  }

  /** Gives the partner its half. Returns false if another caller has changed or begun the partner. */
  async #completeLink(subject: CustomerIdentity, partner: Partner, record: LinkRecord): Promise<boolean> {
    const { services, context } = this;
    if (partner.stake !== undefined) {
      const { customerId, stake } = partner;
      const links = [{ customerId: subject.customerId, isAnonymous: false, ...record }];
      const beginning = stake.claim.state.beginning!;
      return (await createCustomer(services, { customerId, beginning, stake, links }, context)) !== undefined;
    }
    const link = await services.links.completeAt(partner.device, subject, record, context);
    if (link === undefined) partner.name.lookup.invalidate();
    else this.links.recordDeviceLink(subject, link);
    return link !== undefined;
  }

  /** Returns the identifiers that are neither junk nor blocked. */
  private screen(names: readonly ReadName[]): Usable[] {
    const usable: Usable[] = [];
    for (const { identifier, stored: one } of names) {
      if (one === undefined || one.restriction.isBlocked)
        this.#refusals.add(identifier, one === undefined ? 'junk' : 'blocked');
      else
        usable.push({
          kind: identifier.kind,
          value: identifier.value,
          lookup: one.lookup,
          ...one.restriction,
        });
    }
    return usable;
  }

  private async find(identifier: Usable): Promise<CustomerIdentity | undefined> {
    if (identifier.kind === CUSTOMER_ID) return (await this.#reads.named()).customer;
    return await this.services.addresses.holder(identifier, this.context, identifier.lookup);
  }

  /** Whether the customer has nothing but its name, as after a call that failed before it could link the customer. */
  private async isBare(customer: CustomerIdentity, naming: Identifier): Promise<boolean> {
    const { identities } = this.services;
    return (
      customer.refusals.length + customer.apart.length === 0 &&
      customer.identifiers.every((one) => isSameIdentifier(one, naming)) &&
      (await identities.walk(customer, this.context)).length === 1 &&
      (await identities.presence({ ...customer, isIdentified: false }, this.context)) !== 'found'
    );
  }

  /** Makes sure that the customer which `naming` names has an identity. There is no subject if its guard has refused. */
  private async establish(
    naming: Usable,
    found: CustomerIdentity | undefined,
    removedAtMs: number,
    isNew: boolean,
  ) {
    if (found === undefined) return await this.holderOrNew({ ...naming, removedAtMs });
    if (found.isIdentified && found.removedAtMs === removedAtMs) return { subject: found, isCreated: false };
    const { isGuest, isPassive } = this.request;
    // Anybody can send a page view, so that must not turn an imported guest into an account.
    const keepsKind = naming.kind !== CUSTOMER_ID || (isPassive && !isNew);
    const kind = isGuest ? 'guest' : keepsKind ? found.kind : 'account';
    const subject = await this.services.identities.begin(
      found,
      { kind, removedAtMs, isIdentified: true, sinceMs: isNew ? this.services.clock.nowMs() : undefined },
      this.guards,
      this.context,
    );
    if (subject !== undefined && found.revision === undefined) this.markBegun(found.customerId);
    return { subject, isCreated: true };
  }

  private async holderOrNew(identifier: Usable) {
    const holder = await identifier.lookup.holder();
    if (holder !== undefined) return { subject: holder, isCreated: false };
    const claimant = this.newClaimant(identifier);
    const subject = await this.take(identifier, claimant);
    const isCreated = subject.customerId === claimant.customerId;
    if (isCreated) this.markBegun(subject.customerId);
    return { subject, isCreated };
  }

  #namedClaimant({ value: customerId }: Usable): Claimant & { beginning: Beginning } {
    return {
      customerId,
      beginning: this.beginningOf(this.request.isGuest ? 'guest' : 'account', 0),
      isNamed: true,
    };
  }

  private newClaimant({ kind, removedAtMs }: Usable): Claimant & { beginning: Beginning } {
    const isDevice = kind === ANONYMOUS;
    const customerId = `${isDevice ? 'anon' : 'cus'}_${asBuffer(this.services.random.uuid()).toString('hex')}`;
    return { customerId, beginning: this.beginningOf(isDevice ? 'anonymous' : 'guest', removedAtMs) };
  }

  private beginningOf(kind: Beginning['kind'], removedAtMs: number): Beginning {
    return { kind, sinceMs: Math.max(1, this.services.clock.nowMs()), removedAtMs, isIdentified: true };
  }

  private take(identifier: Usable, claimant: Claimant): Promise<CustomerIdentity> {
    const { kind, value } = identifier;
    return this.services.claims.take({ kind, value }, identifier, claimant, this.context, identifier.lookup);
  }

  private async attachAll(subject: CustomerIdentity, identifiers: readonly Usable[]): Promise<void> {
    await this.settleAddress(subject);
    const names = identifiers.filter(({ kind }) => kind !== ANONYMOUS);
    for (const identifier of names) await this.attach(subject, identifier);
    if (this.contact !== undefined && !this.usesContact) await this.attachContact(subject, this.contact);
    // End disproved links first, because they decide whether a device already belongs to the subject's person.
    if (names.length > 0 || this.contact !== undefined) await this.links.endDisproved(subject);
    for (const device of identifiers.slice(names.length)) await this.attach(subject, device);
  }

  /** Whether a suppressed contact keeps the data out. It does so only while the account has no own address. */
  private async hasRemovedContact(found: CustomerIdentity | undefined): Promise<boolean> {
    const { contact } = this;
    if (!contact?.removedAtMs || (found !== undefined && (await this.links.hasOwnAddress(found))))
      return false;
    if (!this.isAfter(contact.removedAtMs)) return true;
    return this.request.isPassive === true && (await this.find(contact)) === undefined;
  }

  /** Gives the contact to a separate guest and links that, so that the link can be ended if it proves wrong. */
  private async attachContact(subject: CustomerIdentity, contact: Usable): Promise<void> {
    if (!this.isAfter(contact.removedAtMs) || (await this.links.hasOwnAddress(subject))) return;
    await this.services.addresses.settle(contact, this.context, contact.lookup);
    const { subject: guest, isCreated } = await this.holderOrNew(contact);
    // Check the limit here, because the link's guard would read the whole person for each further account.
    const isFull =
      guest.links.filter(({ isAnonymous }) => !isAnonymous).length + 1 >= IDENTITY_LIMITS.knownCustomersMax;
    const outcome =
      isFull && halfOf(guest, subject.customerId) === undefined
        ? 'too-many-customers'
        : await this.links.link(subject, guest, EMAIL, CONTACT_EVIDENCE);
    this.usesContact = isJoined(outcome);
    if (outcome === 'linked' && !isCreated) this.links.linked.push(guest.customerId);
    // Accounts that stay apart despite a contact need no review.
    if (outcome === 'too-many-customers') this.#refusals.add(contact, outcome);
  }

  /**
   * If a customer has the request's email address as its id, gives it the claim or a link to the holder. This precedes
   * other links, so that the customer keeps the address after an unlink.
   */
  private async settleAddress(subject: CustomerIdentity): Promise<void> {
    const { customerId } = subject;
    const address = this.usable.find(({ kind }) => kind === EMAIL);
    if (address === undefined || !this.isAfter(address.removedAtMs)) return;
    const pair = await this.services.addresses.settle(address, this.context, address.lookup);
    if (pair.length > 0) this.links.joinedIds.add(pair[0]!);
    else if (halfOf(subject, address.value) !== undefined) this.links.joinedIds.add(customerId);
    this.links.hasNewNames ||= pair.length > 0;
    if (pair.includes(customerId)) this.links.linked.push(...pair.filter((id) => id !== customerId));
  }

  /** Gives an identifier to the subject, or links the subject to the identifier's holder. */
  private async attach(subject: CustomerIdentity, identifier: Usable): Promise<void> {
    const { kind, removedAtMs } = identifier;
    const staysFree = removedAtMs > subject.removedAtMs && this.request.isPassive;
    if (!this.isAfter(removedAtMs) || (staysFree && (await identifier.lookup.holder()) === undefined)) {
      this.#hasSkippedName = true;
      return;
    }
    // A device always has a customer of its own, so that unlinking it takes its events along.
    if (kind === ANONYMOUS && !staysFree)
      return await this.links.join(subject, (await this.holderOrNew(identifier)).subject, identifier);
    let holder = await identifier.lookup.holder();
    if (holder === undefined) {
      if (subject.identifiers.length >= IDENTITY_LIMITS.identifiersMax)
        return this.#refusals.add(identifier, 'too-many-identifiers');
      if (kind === EMAIL) await this.#retractContacts(subject, identifier);
      holder = await this.take(identifier, { customerId: subject.customerId });
      this.links.hasNewNames ||= kind === EMAIL;
      this.links.isSubjectStale = true;
    }
    if (holder.customerId === subject.customerId) return;
    if (isKnown(holder) && !areLinked(subject, holder))
      await this.#retractContacts(subject, identifier, holder);
    await this.links.join(subject, holder, identifier);
  }

  /** Precedes a write that may disprove a provisional link. It reads nothing if neither customer has a known partner. */
  async #retractContacts(
    subject: CustomerIdentity,
    identifier: Usable,
    holder?: CustomerIdentity,
  ): Promise<void> {
    const hasPartner = [...subject.links, ...(holder?.links ?? [])].some(({ isAnonymous }) => !isAnonymous);
    if (!this.links.marksLinks || (!hasPartner && this.links.linked.length === 0)) return;
    // An address that the request attaches later counts already, because it may confirm the link.
    const own = this.usable.find(
      (one) => one.kind === EMAIL && (one === identifier || one.removedAtMs === 0),
    );
    const link = holder && { customerId: holder.customerId, grounds: { by: identifier.kind, evidence: '' } };
    await retractContactsBefore(
      this.services,
      subject.customerId,
      { address: own?.value, link },
      this.context,
    );
  }

  private isAfter(removedAtMs: number): boolean {
    const { occurredAtMs } = this.request;
    return removedAtMs === 0 || occurredAtMs === undefined || occurredAtMs > removedAtMs;
  }

  private result(status: IdentifyResult['status'], customerId: string, removedAtMs: number): IdentifyResult {
    const { linked } = this.links;
    const { hasKeys: hasIdentities, usesContact, contact } = this;
    const refusals = this.#refusals.all;
    const tombstones = this.usable[0]?.tombstones ?? [];
    // Below feature level 9, a contact is an identifier like any other.
    const isClaimed = !this.links.marksLinks && Boolean(this.request.contact) && refusals.length === 0;
    return {
      status,
      customerId,
      linked,
      refusals,
      removedAtMs: Math.max(removedAtMs, usesContact ? contact!.removedAtMs : 0),
      hasIdentities,
      ...(tombstones.length > 0 && { tombstones }),
      ...(this.formerAddress && { formerAddress: this.formerAddress }),
      ...((usesContact || isClaimed) && { usesContact: true }),
    };
  }
}
