import type { CallContext } from '../../core/customer-store.js';
import type { Identifier, IdentifyRequest } from '../../core/shop/people.js';
import { DEVICE_EVIDENCE } from '../../core/shop/provisional-link-evidence.js';
import type { Reading } from '../base/reading/reading.js';
import { areLinked, type CustomerIdentity, halfOf } from '../identity/customer-identities.js';
import { EMAIL, PHONE } from '../identity/identifiers.js';
import {
  BROWSER_EVIDENCE,
  CONTEXT_EVIDENCE,
  confirms,
  isByBrowser,
  isByContext,
} from '../identity/link-evidence.js';
import { type DeviceLink, type Grounds, isJoined, type JoinOutcome } from '../identity/links.js';
import { isKnown } from '../identity/person-graph.js';
import {
  disprovedLinksOf,
  endDisprovedLinks,
  endLinksInTheWay,
  sideOf,
} from '../identity/provisional-links.js';
import type { IdentityServices } from '../identity/services.js';
import { likelyReadsOf, storedPerson } from '../person-reads/person-reading.js';
import type { Refusals } from './refused-identifiers.js';

/** Makes and ends the links of the customer that one attempt of `identify` is about, and records what has changed. */
export class SubjectLinks {
  /** One customer of each person whose profiles this call, or an earlier try of it, may have linked. */
  readonly joinedIds = new Set<string>();
  /** The customers that this attempt has linked to the subject. */
  readonly linked: string[] = [];
  #aloneAt: number | undefined;
  /** This attempt has given the customer an email address, or has linked a known customer to it. */
  #hasNewNames = false;
  /** This attempt has written to the subject since it has read it. */
  #isSubjectStale = false;
  /** Whether the request has a usable email address of the subject's own. */
  readonly #hasAddress: boolean;
  readonly #services: IdentityServices;
  readonly #request: IdentifyRequest;
  readonly #refusals: Refusals;
  readonly #context: CallContext;

  constructor(
    services: IdentityServices,
    request: IdentifyRequest,
    { refusals, hasAddress }: { refusals: Refusals; hasAddress: boolean },
    context: CallContext,
  ) {
    this.#services = services;
    this.#request = request;
    this.#refusals = refusals;
    this.#hasAddress = hasAddress;
    this.#context = context;
  }

  /** The revision of `$identity`, if this call has created the customer (see `Recipient.aloneAt`). */
  get aloneAt(): number | undefined {
    return this.#aloneAt;
  }

  /**
   * Ends the provisional links that the customers' own addresses disprove. If two calls add an address and such a link
   * at once, at least one of them sees both in this check.
   * @param isNewBuyer this attempt has created the subject, with only a link to its contact
   */
  async endDisproved(subject: CustomerIdentity, { isNewBuyer = false } = {}): Promise<void> {
    if (this.#hasNewNames || subject.links.some(({ isAnonymous }) => !isAnonymous)) {
      // Store the refusals first, because a refused own address can disprove a link too.
      await this.#refusals.store(subject);
      const disproved = await this.#inspectPerson(
        subject,
        (person, reading) => disprovedLinksOf(this.#services, person, reading),
        isNewBuyer,
      );
      if (disproved.length > 0) await endDisprovedLinks(this.#services, subject.customerId, this.#context);
    }
  }

  /** Whether the customer, or one that is linked to it without a provisional link, has an own address. */
  hasOwnAddress(customer: CustomerIdentity): Promise<boolean> {
    return this.#inspectPerson(customer, (person, reading) =>
      this.#services.ownAddresses.existFor(sideOf(person[0]!, person), reading),
    );
  }

  /** Reads a customer and the known customers of its person anew, together if their links are unchanged. */
  #inspectPerson<Result>(
    earlier: CustomerIdentity,
    inspect: (person: CustomerIdentity[], reading: Reading) => Promise<Result>,
    isNewBuyer = false,
  ): Promise<Result> {
    const { readings, identities, model } = this.#services;
    const { customerId } = earlier;
    const links = earlier.links.filter(({ isAnonymous }) => !isAnonymous);
    return readings.glance(this.#context, async (reading) => {
      reading.readAhead(likelyReadsOf(model, { ...earlier, links }, []));
      // A new buyer has no devices to skip. Its whole walk is cached, which shortens that of the sale's writer.
      const person = isNewBuyer
        ? (await storedPerson(this.#services, customerId, reading)).walked
        : await identities.walkKnown(await identities.read(customerId, reading), reading);
      return await inspect(person, reading);
    });
  }

  async join(subject: CustomerIdentity, other: CustomerIdentity, evidence: Identifier): Promise<void> {
    const { kind } = evidence;
    let partner = other;
    let outcome = await this.link(subject, other, kind, this.markOf(other));
    const guest = outcome === 'shared-device' ? await this.#guestBehind(other, subject) : undefined;
    if (guest !== undefined) {
      partner = guest;
      outcome = await this.link(subject, guest, kind, DEVICE_EVIDENCE);
      await this.endDisproved(subject);
    } else if (await this.#makesWay(subject, other, kind, outcome))
      outcome = await this.link(subject, other, kind, '');
    if (outcome === 'linked') this.linked.push(partner.customerId);
    if (!isJoined(outcome)) this.#refusals.add(evidence, outcome);
  }

  /** Ends the provisional links that alone have made a guard refuse a stronger link. Returns whether there were any. */
  async #makesWay(
    subject: CustomerIdentity,
    other: CustomerIdentity,
    by: string,
    outcome: JoinOutcome,
  ): Promise<boolean> {
    const isContested = outcome === 'shared-identifier' || outcome === 'too-many-customers';
    if (!isContested || by === PHONE) return false;
    return await endLinksInTheWay(this.#services, [subject.customerId, other.customerId], by, this.#context);
  }

  async link(
    subject: CustomerIdentity,
    other: CustomerIdentity,
    by: string,
    evidence: string,
  ): Promise<JoinOutcome> {
    const grounds = { by, evidence, isImported: this.#request.isImported };
    const isSettled =
      areLinked(subject, other) && !confirms(grounds, halfOf(other, subject.customerId)!, !isKnown(other));
    if (!isSettled && (await this.#linkAsRead(subject, other, grounds))) return 'linked';
    const outcome = isSettled
      ? 'unchanged'
      : await this.#services.links.join(subject.customerId, other.customerId, grounds, this.#context);
    // Restate the profile for an existing link too, because an earlier try may have failed just after linking. Existing
    // links to devices are skipped, because that would cost too much.
    const isNew = outcome === 'linked' || outcome === 'confirmed';
    if ((isNew || (outcome === 'unchanged' && isKnown(other))) && (await this.#mayHaveProfile(other)))
      this.joinedIds.add(subject.customerId);
    this.#hasNewNames ||= isNew && isKnown(other);
    return outcome;
  }

  async #linkAsRead(subject: CustomerIdentity, other: CustomerIdentity, grounds: Grounds): Promise<boolean> {
    const isCurrent = !this.#isSubjectStale;
    this.#isSubjectStale = true;
    const link = isCurrent
      ? await this.#services.links.joinAsRead(subject, other, grounds, this.#context)
      : undefined;
    if (link !== undefined) this.recordDeviceLink(subject, link);
    return link !== undefined;
  }

  markOf(other: Pick<CustomerIdentity, 'links'>): string {
    if (this.#request.isFromBrowser) return BROWSER_EVIDENCE;
    // A user who was logged in on the device before the guest came is another person.
    return this.#request.isFromContext && !other.links.some(isByBrowser) ? CONTEXT_EVIDENCE : '';
  }

  /** Returns the guest who was the first to use the device, if nothing says that the account is somebody else. */
  async #guestBehind(
    device: CustomerIdentity,
    account: CustomerIdentity,
  ): Promise<CustomerIdentity | undefined> {
    const { identities, ownAddresses } = this.#services;
    if (account.kind !== 'account' || this.#request.isFromBrowser || !device.links.some(isByContext))
      return undefined;
    if (this.#hasAddress) return undefined;
    const [, ...owners] = await identities.walkKnown(device, this.#context);
    if (owners.some(({ kind }) => kind === 'account')) return undefined;
    const person = await identities.walkKnown(account, this.#context);
    return (await ownAddresses.existFor(person, this.#context)) ? undefined : owners[0];
  }

  /**
   * Whether the customer may have a profile. Few devices do, and this check is cheaper than restating the person's
   * profile.
   */
  async #mayHaveProfile(customer: CustomerIdentity): Promise<boolean> {
    if (isKnown(customer)) return true;
    if (this.#request.isFromBrowser) return false;
    return (
      (await this.#services.identities.statusOf(customer.customerId, 'customer', this.#context)) === 'found'
    );
  }

  /** Drops the half of a link that the subject was created with, and that its partner never got. */
  async withdraw(subject: CustomerIdentity, partnerId: string): Promise<void> {
    await this.#services.links.withdraw(subject, partnerId, this.#context);
    this.#isSubjectStale = true;
  }

  recordCreation(subject: CustomerIdentity): void {
    this.#aloneAt = subject.revision;
  }

  /** Records that the attempt has claimed an identifier for the subject. */
  recordClaim({ kind }: Identifier): void {
    this.#hasNewNames ||= kind === EMAIL;
    this.#isSubjectStale = true;
  }

  /** Records the link between an address's holder and the customer whose id is that address. */
  recordPair({ customerId }: CustomerIdentity, pair: readonly string[]): void {
    this.joinedIds.add(pair[0]!);
    this.#hasNewNames = true;
    if (pair.includes(customerId)) this.linked.push(...pair.filter((id) => id !== customerId));
  }

  recordDeviceLink(subject: CustomerIdentity, { mayHaveProfile }: DeviceLink): void {
    if (!mayHaveProfile) return;
    this.#aloneAt = undefined;
    if (!this.#request.isFromBrowser) this.joinedIds.add(subject.customerId);
  }
}
