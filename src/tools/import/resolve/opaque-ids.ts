import type { Identifiers } from '../../../client/people-types.js';
import { isEmail } from '../../../core/email-address.js';
import { RingfoldError } from '../../../core/errors.js';
import { accountOf, derivedCustomerId, payerOf, standInOf } from '../../../sources/person.js';
import type { OnRemoved } from '../choices.js';
import { isSale } from '../compare/sales/sale-record.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';
import { customersIn, type Evidence, type EvidenceFinder } from './candidate-customers.js';
import { emailAppends, forContact, omitsEmail, phoneAppends } from './contact-appends.js';
import type { NamedRecord, RecordNames } from './identifier-lookup.js';
import { type Answer, type Identities, isUsable, removedAtMs } from './identities.js';
import { LINKED, PAYER_NOT_STORED, refusedIdentifier } from './identity-remarks.js';
import type { KnownCustomer } from './known-customer.js';
import { NOT_CHECKED } from './match-remarks.js';
import { FileOrder } from './ordered-calls.js';
import type { Resolution } from './person-record.js';
import type { PersonResolver } from './person-resolver.js';
import { idOf, isGuestId, occurrenceOf } from './record-facts.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';
import type { Clearance, Suppressions } from './suppressions.js';

const REMEMBERED_MAX = 200_000;

export interface IdentifyParts {
  readonly identities: Identities;
  readonly suppressions: Suppressions;
  readonly names: RecordNames;
  readonly finder: EvidenceFinder;
  readonly resolver: PersonResolver;
  /** Gets the identified records. */
  readonly sender: ImportTarget;
  readonly onRemoved: OnRemoved | undefined;
}

/** What the resolver has decided for a record. */
interface Choice {
  readonly record: NamedRecord;
  /** It may be provisional. */
  readonly customerId: string;
  /** Other customers that are the same person. */
  readonly doubleIds: readonly string[];
  /** The record's identifiers that may link customers. */
  readonly ids: Identifiers;
  /** An address among the ids of these customers is not theirs. */
  readonly hasForeignId: boolean;
}

/** The real id of the record's customer, or why the record is not stored there. */
type Outcome =
  | { readonly customerId: string; readonly clearance: Clearance }
  | 'suppressed'
  | 'unidentified'
  | RingfoldError;

/**
 * Runs `--identify`. The resolver chooses each record's customer, as it does without that option. `identify` then
 * adopts a stored customer or creates one with an opaque id, claims the identifiers, and links (decision 46).
 */
export class IdentifyStage extends RecordWindows {
  readonly #parts: IdentifyParts;
  /** By provisional id: the real one, or empty until the node has given it. */
  readonly #realIds = recentEntries<string>(REMEMBERED_MAX);
  /** By the real id of a customer that this import has created. */
  readonly #provisionalIds = recentEntries<string>(REMEMBERED_MAX);
  /** By phone number: the first customer of the file with it. */
  readonly #phoneHolderIds = recentEntries<string>(REMEMBERED_MAX);
  /** The answers to calls that need no repeat. */
  readonly #answers = recentEntries<Answer>(REMEMBERED_MAX);
  /** The stored customers that imports have named by their numbers in a shop. */
  readonly #guestIds = recentEntries<true>(REMEMBERED_MAX);
  /** The customers that have an email address, or have got a payer's from this import. */
  readonly #addressedIds = recentEntries<true>(REMEMBERED_MAX);
  #storesPayers = false;
  #plannedCount = 0;

  /**
   * @param target gets what is not identified, and passes it to the sender: lines of an export, and records of customers
   * that plain `remove` has deleted
   */
  constructor(target: ImportTarget, output: ResolveOutput, parts: IdentifyParts) {
    super(target, output);
    this.#parts = parts;
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    return append.exportedRevision === undefined && append.stored === undefined
      ? super.add(append)
      : this.target.add(append);
  }

  protected async pass(window: readonly NumberedAppend[][]): Promise<void> {
    const { names, finder, resolver, identities, suppressions, sender } = this.#parts;
    await identities.existed();
    this.#storesPayers = await identities.hasProfiles();
    const records = await names.name(window, (customerId) => this.#provisionalIds.get(customerId));
    const evidence = (await finder.find(records)).map((found, at) => this.#narrowed(found, records[at]!));
    if (finder.isIncomplete) this.result.remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    for (const { customerId, hasEmail } of evidence.flatMap(customersIn))
      if (hasEmail) this.#addressedIds.set(customerId, true);
    const resolutions = await resolver.resolve(records, evidence);
    const outcomes = await this.#outcomesOf(records, evidence, resolutions);
    for (const [at, outcome] of outcomes.entries()) {
      const record = records[at]!;
      if (this.isAfterStop(record.appends)) return;
      const { lineNumber, text, record: rows } = record.appends[0]!;
      if (outcome instanceof RingfoldError)
        this.badLines.add({ lineNumber, text, record: rows, error: outcome });
      else if (outcome === 'suppressed') this.result.suppressed.add(record.appends);
      else if (outcome === 'unidentified')
        for (const append of unidentified(record, resolutions[at] as Resolution))
          await this.target.add(append);
      else {
        const { customerId, clearance } = outcome;
        suppressions.admit(rows, clearance);
        const contacts = this.#contactsOf(record, resolutions[at] as Resolution);
        for (const append of [...contacts, ...record.appends]) await sender.add({ ...append, customerId });
      }
    }
  }

  /** An opaque id does not show how to reach the customer, so the profile must. */
  #contactsOf(record: NamedRecord, { customerId, isNew }: Resolution): NumberedAppend[] {
    const { finder } = this.#parts;
    const lacksEmail = omitsEmail(record) && finder.hasEmailIndex && !this.#addressedIds.has(customerId);
    if (lacksEmail && this.#storesPayers) {
      this.#addressedIds.set(customerId, true);
      return emailAppends(record);
    }
    if (!this.#storesPayers && (lacksEmail || payerOf(record.person) !== undefined))
      this.result.remarks.add(PAYER_NOT_STORED, record.appends[0]!);
    return isNew && finder.hasPhoneIndex ? phoneAppends(record) : [];
  }

  /** The resolver knows the customers of this import by their provisional ids, and must not meet them twice. */
  #narrowed(evidence: Evidence, { person, isProvisional, removedAtMs, phoneHolder }: NamedRecord): Evidence {
    const isOlder = ({ customerId }: KnownCustomer) => !this.#provisionalIds.has(customerId);
    const { own, byOrder, byNumber, doubles, byEmail, byPhone } = evidence;
    for (const customer of customersIn(evidence))
      if (!person.isIdChosen && customer.numbers.includes(customer.customerId))
        this.#guestIds.set(customer.customerId, true);
    const beginsAnew = own === 'removed' && (removedAtMs > 0 || this.#parts.onRemoved === 'restore');
    return {
      own: beginsAnew || (isProvisional && own !== 'removed') ? undefined : own,
      byOrder: byOrder.filter(isOlder),
      byNumber: byNumber && isOlder(byNumber) ? byNumber : undefined,
      doubles: doubles.filter(isOlder),
      byEmail: byEmail.filter((one) => isOlder(one) && !this.#parts.names.isRival(one, person)),
      byPhone: byPhone
        .concat(phoneHolder !== undefined && own === undefined ? phoneHolder : [])
        .filter(isOlder),
    };
  }

  /** Ends with the first bad record if that stops the import, so that later records create no customers. */
  async #outcomesOf(
    records: readonly NamedRecord[],
    evidence: readonly Evidence[],
    resolutions: readonly (Resolution | RingfoldError)[],
  ): Promise<Outcome[]> {
    for (const [at, record] of records.entries()) {
      const resolution = resolutions[at]!;
      if (record.isProvisional) this.#markProvisional(idOf(record));
      if (
        !(resolution instanceof RingfoldError) &&
        resolution.isNew &&
        resolution.customerId !== idOf(record)
      )
        this.#markProvisional(resolution.customerId);
    }
    const misdirected = await this.#parts.suppressions.misdirected(records, evidence, resolutions);
    const decided: (Choice | Outcome)[] = [];
    for (const [at, resolved] of resolutions.entries()) {
      const record = records[at]!;
      const chosen = record.failure ?? resolved;
      if (chosen instanceof RingfoldError) decided.push(chosen);
      else if (misdirected.has(record)) decided.push('suppressed');
      else if (
        chosen.buyer === 'contact' ||
        (evidence[at]!.own === 'removed' && chosen.customerId === record.fileId)
      )
        decided.push('unidentified');
      else decided.push(this.#choiceOf(record, chosen));
      if (chosen instanceof RingfoldError && !this.badLines.keepsGoing) break;
    }
    const order = new FileOrder();
    return await Promise.all(
      decided.map((choice) => {
        if (typeof choice === 'string' || !('ids' in choice)) return choice;
        const keys = [
          choice.customerId,
          ...choice.doubleIds,
          ...Object.values(choice.ids),
          choice.record.person.contact,
        ];
        return order.run(keys, () => this.#identify(choice));
      }),
    );
  }

  #markProvisional(customerId: string): void {
    if (!this.#realIds.has(customerId)) this.#realIds.set(customerId, '');
  }

  /** A family shares a phone number, so it links nobody whom the resolver keeps apart. */
  #choiceOf(
    record: NamedRecord,
    { customerId, doubleIds = [], isAddressOfOther, hasForeignId = false, claimsAddress }: Resolution,
  ): Choice {
    const { person } = record;
    const holderId = record.phoneHolderId || (this.#phoneHolderIds.get(person.phone) ?? customerId);
    this.#phoneHolderIds.set(person.phone, holderId);
    const ids = {
      ...accountOf(person),
      ...(this.#storesPayers && payerOf(person)),
      email: isAddressOfOther ? '' : person.email,
      phone: [customerId, ...doubleIds].includes(holderId) ? person.phone : '',
    };
    return { record, customerId, doubleIds, ids, hasForeignId: hasForeignId || claimsAddress === true };
  }

  async #identify({ record, customerId: chosenId, doubleIds, ids, hasForeignId }: Choice): Promise<Outcome> {
    if (record.removedAtMs >= occurrenceOf(record.appends).atMs) return 'suppressed';
    for (const id of hasForeignId ? [] : new Set([record.appends[0]!.customerId, chosenId, ...doubleIds]))
      if (isEmail(id) && !this.#realIds.has(id) && (id !== chosenId || id !== ids.email))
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
    for (const doubleId of doubleIds)
      if (this.#realIds.get(doubleId) !== '') await this.#call(record, doubleId, ids);
    const customerId = this.#realIds.get(chosenId) ?? chosenId;
    for (const reason of new Set(answer.refusals.map((refusal) => refusal.reason)))
      this.result.remarks.add(refusedIdentifier(reason), { ...record.appends[0]!, customerId });
    const isGuest = this.#realIds.has(chosenId) || this.#isGuest(chosenId, record.person);
    const identifyAgain = async () => {
      const when = occurrenceOf(record.appends);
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

  #isGuest(chosenId: string, person: NamedRecord['person']): boolean {
    return isGuestId(chosenId, person) || this.#guestIds.has(chosenId);
  }

  /** A stored customer gets the address that is its id before any link, so that the address stays with it after an unlink. */
  async #claimId(record: NamedRecord, customerId: string): Promise<void> {
    const ids = await this.#parts.identities.idsToKeepAddress(customerId);
    if (ids !== undefined) await this.#call(record, customerId, ids);
  }

  async #call({ appends, person }: NamedRecord, chosenId: string, ids: Identifiers): Promise<Answer> {
    const contact = standInOf(person);
    const key = JSON.stringify([chosenId, ids, contact]);
    const earlier = this.#answers.get(key);
    if (earlier !== undefined) return earlier;
    const { identities } = this.#parts;
    const realId = this.#realIds.get(chosenId);
    // A dry run has not created its customers.
    const customerId =
      realId === undefined ? chosenId : (!identities.isDryRun && realId) || idUnlessNamed(ids, person);
    const answer = await identities.identify(
      { customerId, ...ids },
      realId !== undefined || this.#isGuest(chosenId, person),
      occurrenceOf(appends),
      chosenId,
      contact,
    );
    if (!isUsable(answer)) return answer;
    for (const linkedId of answer.linked)
      this.result.remarks.add(LINKED, { ...appends[0]!, customerId: linkedId });
    // For a person who was removed, the answer depends on the record's time.
    if (answer.removedAt === undefined) this.#answers.set(key, answer);
    return answer;
  }
}

/** An order that an earlier import has stored under its contact stays there, and brings nothing of its buyer along. */
function unidentified(
  { appends }: NamedRecord,
  { buyer, customerId }: Resolution,
): readonly NumberedAppend[] {
  if (buyer !== 'contact') return appends;
  return forContact(appends.filter(isSale)).map((append) => ({ ...append, customerId }));
}

/**
 * The node makes the id of a customer with an identifier. A relative may hold the only one that the record has. The id is
 * then all that a removal can suppress, so the next import must derive the same.
 */
function idUnlessNamed(
  ids: Identifiers,
  { phone, name, email, number }: NamedRecord['person'],
): string | undefined {
  return Object.values(ids).some(Boolean) ? undefined : derivedCustomerId(phone, name, email, number);
}
