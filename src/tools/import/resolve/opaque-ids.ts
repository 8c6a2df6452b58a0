import type { Identifiers } from '../../../client/people-types.js';
import { RingfoldError } from '../../../core/errors.js';
import { isEmail } from '../../../core/shop/email-address.js';
import { isIdOfAddress } from '../../../lib/network/email-spellings.js';
import { accountOf, derivedCustomerId, payerOf, standInOf } from '../../../sources/person.js';
import { isSale } from '../compare/sales/sale-record.js';
import type { NumberedAppend } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';
import type { OnRemoved } from '../option-values.js';
import type { Remarks } from '../report/remarks.js';
import {
  customersIn,
  type Evidence,
  type EvidenceFinder,
  type ResolvedRecord,
} from './candidate-customers.js';
import { emailAppends, forContact, omitsEmail, phoneAppends } from './contact-appends.js';
import type { IdentifierLookup, LookedUpRecord } from './identifier-lookup.js';
import { type Answer, holderIdOf, type Identities, isUsable, removedAtMs } from './identity-calls.js';
import { ADDRESS_PASSED_ON, LINKED, refusedIdentifier } from './identity-remarks.js';
import { hasName, type KnownCustomer } from './known-customer.js';
import { OrderedCalls } from './ordered-calls.js';
import { idOf, isAfter, isGuestId, type Resolution, timeOf } from './person-record.js';
import { type Clearance, precedesRemoval } from './suppressions.js';

const REMEMBERED_MAX = 200_000;
const REMOVED_MAX = 10_000;

interface Parts {
  readonly identities: Identities;
  readonly identifiers: IdentifierLookup;
  readonly finder: EvidenceFinder;
  readonly remarks: Remarks;
  readonly onRemoved: OnRemoved | undefined;
  readonly asOf: Date | undefined;
  /** Whether the import continues after a bad line. */
  readonly keepsGoing: boolean;
}

type Resolved = ResolvedRecord<LookedUpRecord>;

/** The records of a window in file order, and the evidence for each at the same index. */
export interface Candidates {
  readonly records: readonly LookedUpRecord[];
  readonly evidence: readonly Evidence[];
}

/** The appends of a record with their final customer id. */
export interface AssignedRecord {
  readonly appends: readonly NumberedAppend[];
  /** Set if `identify` has accepted the record, so that it needs no further check for a removed person. */
  readonly clearance?: Clearance;
}

/** A record is either assigned to a customer, or dropped because its person was removed, or a bad line. */
export type Outcome = AssignedRecord | 'suppressed' | RingfoldError;

/** What the resolver has decided for a record. */
interface Choice {
  readonly record: LookedUpRecord;
  /** The id of the chosen customer, which may be provisional. */
  readonly customerId: string;
  /** Other customers that are the same person. */
  readonly duplicateIds: readonly string[];
  /** The record's identifiers that may link customers. */
  readonly ids: Identifiers;
  /** Set if one of these customer ids is somebody else's email address, so that it must not be claimed. */
  readonly hasForeignId: boolean;
}

/** The real id of the record's customer, or why the record is not stored there. */
type Identification =
  { readonly customerId: string; readonly clearance: Clearance } | 'suppressed' | RingfoldError;

/**
 * Assigns customer ids. The node's `identify` finds the chosen customer or creates it, claims the record's identifiers,
 * and links customers. A new guest gets an opaque id. The resolver runs before that call, so it knows such a guest under
 * a provisional id, such as its email address.
 *
 * The resolver comes first because a file has evidence that no identifier carries: a stored order, a name, or a phone
 * number without its country code. All of a record's events go to one customer, and an order goes to the customer who
 * has it already. So `get` never counts an order twice, and a repeated import meets its own append ids.
 *
 * A stored customer is adopted only when a file names it. A pass over the whole store would make a small import slow,
 * and would decide who owns a shared address without any evidence.
 */
export class OpaqueIds {
  readonly #parts: Parts;
  /** Maps a provisional id to the real one, which is empty until the node has answered. */
  readonly #realIds = lruCache<string>(REMEMBERED_MAX);
  /** Maps the real id of each customer that this import has created to its provisional id. */
  readonly #provisionalIds = lruCache<string>(REMEMBERED_MAX);
  /** Maps a phone number to the first customer of the file that has it. */
  readonly #phoneHolderIds = lruCache<string>(REMEMBERED_MAX);
  /** Caches the answers of `identify`, so that records with the same ids share one call. */
  readonly #answers = lruCache<Answer>(REMEMBERED_MAX);
  /** The stored customers whose id is their customer number in a shop. */
  readonly #guestIds = lruCache<true>(REMEMBERED_MAX);
  /** The customers whose profile has an email address, or is getting one from this import. */
  readonly #addressedIds = lruCache<true>(REMEMBERED_MAX);
  /** A record for each customer that plain `remove` has deleted. The next import identifies those that do not fit. */
  readonly #removed = lruCache<Resolved>(REMOVED_MAX);
  #plannedCount = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Finds the stored customers that each record may belong to. It stores nothing. */
  async lookUp(window: readonly NumberedAppend[][]): Promise<Candidates> {
    const { identifiers, finder, identities } = this.#parts;
    // The first answer is cached, so ask before this import creates identifiers of its own.
    await identities.existed();
    const records = await identifiers.find(window, (customerId) => this.#provisionalIds.get(customerId));
    for (const record of records) if (record.isProvisional) this.#markProvisional(idOf(record));
    const evidence = (await finder.find(records)).map((found, at) => this.#narrowed(found, records[at]!));
    for (const { customerId, hasEmail } of evidence.flatMap(customersIn))
      if (hasEmail) this.#addressedIds.set(customerId, true);
    const usable = records.map((record, at) =>
      record.failure && evidence[at]!.own ? { ...record, failure: undefined, hasRefusedId: true } : record,
    );
    return { records: usable, evidence };
  }

  /**
   * Claims identifiers for the chosen customers, and returns an outcome for each accepted record. The list ends early
   * if the node refuses a record and that stops the import.
   * @param all includes the rejected records, because an accepted one may have joined a customer that they introduced
   */
  async assign(accepted: readonly Resolved[], all: readonly Resolved[]): Promise<Outcome[]> {
    for (const { record, resolution } of all)
      if (resolution.isNew && resolution.customerId !== idOf(record))
        this.#markProvisional(resolution.customerId);
    const calls = new OrderedCalls();
    const results = await Promise.all(
      accepted.map((resolved) => {
        if (isRemoved(resolved)) this.#removed.set(resolved.resolution.customerId, resolved);
        // A sale that stays under its contact address claims no identifiers.
        if (isRemoved(resolved) || resolved.resolution.buyer === 'contact') return undefined;
        if (resolved.resolution.isMixed || resolved.record.hasRefusedId) return undefined;
        const choice = this.#choiceOf(resolved.record, resolved.resolution);
        const { customerId, duplicateIds, ids, record } = choice;
        const keys = [customerId, ...duplicateIds, ...Object.values(ids), record.person.contact];
        return calls.run(keys, () => this.#identify(choice));
      }),
    );
    const refused = accepted.find((_, at) => results[at] instanceof RingfoldError);
    const stop = this.#parts.keepsGoing ? undefined : refused?.record.appends[0];
    const upToStop = accepted.filter(({ record }) => !isAfter(record.appends, stop));
    return upToStop.map(({ record, resolution }, at) => {
      const result = results[at];
      if (result === undefined) return { appends: unidentified(record, resolution) };
      if (result === 'suppressed' || result instanceof RingfoldError) return result;
      const { customerId, clearance } = result;
      const appends = [...this.#contactsOf(record, resolution), ...record.appends];
      return { appends: appends.map((append) => ({ ...append, customerId })), clearance };
    });
  }

  /** Gives a removed customer its identifiers, once it is certain that new events have created it again. */
  async end(): Promise<void> {
    for (const { record, resolution } of this.#removed.values()) {
      const { customerId, buyer } = resolution;
      if (buyer !== 'contact' && holderIdOf(await this.#parts.identities.ask({ customerId })) !== '')
        await this.#identify(this.#choiceOf(record, resolution));
    }
  }

  /** Returns appends that put the email address or phone number into the profile, since an opaque id shows neither. */
  #contactsOf(record: LookedUpRecord, { customerId, isNew }: Resolution): NumberedAppend[] {
    const { finder } = this.#parts;
    const lacksEmail = omitsEmail(record) && finder.hasEmailIndex && !this.#addressedIds.has(customerId);
    if (lacksEmail) {
      this.#addressedIds.set(customerId, true);
      return emailAppends(record);
    }
    return isNew && finder.hasPhoneIndex ? phoneAppends(record) : [];
  }

  /**
   * Removes the candidates that this import has created, which the resolver already knows by their provisional ids.
   * Also removes matches by email address that belong to another shop account.
   */
  #narrowed(
    evidence: Evidence,
    { person, isProvisional, removedAtMs, phoneHolder, hasFormerAddress }: LookedUpRecord,
  ): Evidence {
    const isOlder = ({ customerId }: KnownCustomer) => !this.#provisionalIds.has(customerId);
    const { own, byOrder, byNumber, duplicates, byEmail, byPhone } = evidence;
    for (const customer of customersIn(evidence))
      if (!person.isIdChosen && customer.numbers.includes(customer.customerId))
        this.#guestIds.set(customer.customerId, true);
    // The node has chosen a former address's owner by date. A list dates a change too late, so a name can overrule that.
    const mayOwnAddress = (one: KnownCustomer) =>
      !hasFormerAddress || (!isProvisional && hasName(one, person));
    const beginsAnew = own === 'removed' && (removedAtMs > 0 || this.#parts.onRemoved === 'restore');
    return {
      own: beginsAnew || (isProvisional && own !== 'removed') ? undefined : own,
      byOrder: byOrder.filter(isOlder),
      byNumber: byNumber && isOlder(byNumber) ? byNumber : undefined,
      duplicates: duplicates.filter(isOlder),
      byEmail: byEmail.filter(
        (one) =>
          mayOwnAddress(one) &&
          isOlder(one) &&
          !this.#parts.identifiers.hasOtherAccount(one.customerId, one, person),
      ),
      byPhone: byPhone
        .concat(phoneHolder !== undefined && own === undefined ? phoneHolder : [])
        .filter(isOlder),
    };
  }

  #markProvisional(customerId: string): void {
    if (!this.#realIds.has(customerId)) this.#realIds.set(customerId, '');
  }

  /**
   * Selects the identifiers to claim. Families share phone numbers, so only the first customer with a number claims it.
   */
  #choiceOf(
    record: LookedUpRecord,
    { customerId, duplicateIds = [], isAddressOfOther, hasForeignId = false, claimsAddress }: Resolution,
  ): Choice {
    const { person } = record;
    const holderId = record.phoneHolderId || (this.#phoneHolderIds.get(person.phone) ?? customerId);
    this.#phoneHolderIds.set(person.phone, holderId);
    const ids = {
      ...accountOf(person),
      ...payerOf(person),
      email: isAddressOfOther ? '' : person.email,
      phone: [customerId, ...duplicateIds].includes(holderId) ? person.phone : '',
    };
    return { record, customerId, duplicateIds, ids, hasForeignId: hasForeignId || claimsAddress === true };
  }

  async #identify({
    record,
    customerId: chosenId,
    duplicateIds,
    ids,
    hasForeignId,
  }: Choice): Promise<Identification> {
    if (precedesRemoval(record.appends, record.removedAtMs)) return 'suppressed';
    for (const id of hasForeignId ? [] : new Set([record.appends[0]!.customerId, chosenId, ...duplicateIds]))
      if (isEmail(id) && !this.#realIds.has(id) && (id !== chosenId || !isIdOfAddress(id, ids.email ?? '')))
        await this.#claimId(record, id);
    const answer = await this.#call(record, chosenId, ids);
    if (answer instanceof RingfoldError) return answer;
    if (answer.status === 'suppressed') return 'suppressed';
    if (this.#realIds.get(chosenId) === '') {
      const isPlanned = this.#parts.identities.isDryRun && answer.status === 'created';
      const customerId = isPlanned ? `(new customer ${++this.#plannedCount})` : answer.customerId;
      this.#realIds.set(chosenId, customerId);
      if (answer.status === 'created') this.#provisionalIds.set(customerId, chosenId);
    }
    for (const duplicateId of duplicateIds)
      if (this.#realIds.get(duplicateId) !== '') await this.#call(record, duplicateId, ids);
    const customerId = this.#realIds.get(chosenId) ?? chosenId;
    for (const reason of new Set(answer.refusals.map((refusal) => refusal.reason)))
      this.#parts.remarks.add(refusedIdentifier(reason), { ...record.appends[0]!, customerId });
    const isGuest = this.#realIds.has(chosenId) || this.#isGuest(chosenId, record.person);
    const identifyAgain = async () => {
      const when = timeOf(record, this.#parts.asOf);
      const again = await this.#parts.identities.identify(
        { customerId, ...ids },
        isGuest,
        when,
        chosenId,
        standInOf(record.person),
      );
      if (again instanceof RingfoldError) throw again;
      return isUsable(again) ? 'identified' : 'suppressed';
    };
    return { customerId, clearance: { followsRemovalAtMs: removedAtMs(answer), identifyAgain } };
  }

  #isGuest(chosenId: string, person: LookedUpRecord['person']): boolean {
    return isGuestId(chosenId, person) || this.#guestIds.has(chosenId);
  }

  /**
   * Claims the email address that is a stored customer's id. This precedes any link, so that it keeps the address after
   * an unlink.
   */
  async #claimId(record: LookedUpRecord, customerId: string): Promise<void> {
    const ids = await this.#parts.identities.idsToKeepAddress(customerId);
    if (ids !== undefined) await this.#call(record, customerId, ids);
  }

  async #call({ appends, person }: LookedUpRecord, chosenId: string, ids: Identifiers): Promise<Answer> {
    const contact = standInOf(person);
    const key = JSON.stringify([chosenId, ids, contact]);
    const earlier = this.#answers.get(key);
    if (earlier !== undefined) return earlier;
    const { identities } = this.#parts;
    const realId = this.#realIds.get(chosenId);
    // A dry run creates no customers, so it has no real id to send for a new one.
    const customerId =
      realId === undefined ? chosenId : (!identities.isDryRun && realId) || idUnlessNamed(ids, person);
    const answer = await identities.identify(
      { customerId, ...ids },
      realId !== undefined || this.#isGuest(chosenId, person),
      timeOf({ appends, person }, this.#parts.asOf),
      chosenId,
      contact,
    );
    if (!isUsable(answer)) return answer;
    if (answer.formerAddress === 'passed-on')
      this.#parts.remarks.add(ADDRESS_PASSED_ON, { ...appends[0]!, customerId: answer.customerId });
    for (const linkedId of answer.linked)
      this.#parts.remarks.add(LINKED, { ...appends[0]!, customerId: linkedId });
    // Do not cache the answer for a person who was removed, because it depends on the record's time.
    if (answer.removedAt === undefined) this.#answers.set(key, answer);
    return answer;
  }
}

/** Whether plain `remove` has deleted the record's customer. */
function isRemoved({ record, evidence, resolution }: Resolved): boolean {
  return evidence.own === 'removed' && resolution.customerId === record.fileId;
}

/**
 * Returns the appends of a record that skips `identify`. A sale under its contact address loses the buyer's profile
 * data.
 */
function unidentified(
  { appends }: LookedUpRecord,
  { buyer, customerId }: Resolution,
): readonly NumberedAppend[] {
  const kept = buyer === 'contact' ? forContact(appends.filter(isSale)) : appends;
  return kept.map((append) => ({ ...append, customerId }));
}

/**
 * Derives a customer id for a record without identifiers, as when a relative holds its phone number. A removal can then
 * suppress only this id, so every import must derive the same. For other records the node generates the id.
 */
function idUnlessNamed(
  ids: Identifiers,
  { phone, name, email, number }: LookedUpRecord['person'],
): string | undefined {
  return Object.values(ids).some(Boolean) ? undefined : derivedCustomerId(phone, name, email, number);
}
