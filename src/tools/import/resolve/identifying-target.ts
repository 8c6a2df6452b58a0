import type { Identifiers } from '../../../client/people-types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { OnRemoved } from '../choices.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';
import type { Evidence, EvidenceFinder } from './evidence.js';
import { type Answer, type Identities, isUsable, removedAtMs } from './identities.js';
import { LINKED, refusedIdentifier } from './identity-remarks.js';
import { NOT_CHECKED, phoneOf } from './joining-target.js';
import type { KnownCustomer } from './known-customer.js';
import type { NamedRecord, RecordNames } from './named-records.js';
import { accountOf } from './person.js';
import { PersonResolver } from './person-resolver.js';
import { isEmail, isGuestId, occurrenceOf } from './record-facts.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';
import type { Clearance, Suppressions } from './suppressions.js';

const REMEMBERED_MAX = 200_000;

export interface IdentifyingParts {
  readonly identities: Identities;
  readonly suppressions: Suppressions;
  readonly names: RecordNames;
  readonly finder: EvidenceFinder;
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
export class IdentifyingTarget extends RecordWindows {
  readonly #parts: IdentifyingParts;
  readonly #resolver: PersonResolver;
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
  readonly #doubleIds = new WeakMap<object, string[]>();
  #plannedCount = 0;

  /**
   * @param target gets what is not identified, and passes it to the sender: lines of an export, and records of customers
   * that plain `remove` has deleted
   */
  constructor(target: ImportTarget, output: ResolveOutput, parts: IdentifyingParts) {
    super(target, output);
    this.#parts = parts;
    this.#resolver = new PersonResolver(
      output.result.remarks,
      parts.onRemoved === 'restore',
      (record, customerId) =>
        this.#doubleIds.set(record, [...(this.#doubleIds.get(record) ?? []), customerId]),
    );
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    return append.exportedRevision === undefined && append.stored === undefined
      ? super.add(append)
      : this.target.add(append);
  }

  protected async pass(window: readonly NumberedAppend[][]): Promise<void> {
    const { names, finder, identities, suppressions, sender } = this.#parts;
    await identities.existed();
    const records = await names.name(window, (customerId) => this.#provisionalIds.get(customerId));
    const evidence = (await finder.find(records)).map((found, at) => this.#narrowed(found, records[at]!));
    if (finder.isIncomplete) this.result.remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    const outcomes = await this.#outcomesOf(records, evidence);
    for (const [at, outcome] of outcomes.entries()) {
      const record = records[at]!;
      if (this.isAfterStop(record.appends)) return;
      const { lineNumber, text, record: rows } = record.appends[0]!;
      if (outcome instanceof RingfoldError)
        this.badLines.add({ lineNumber, text, record: rows, error: outcome });
      else if (outcome === 'suppressed') this.result.suppressed.add(record.appends);
      else if (outcome === 'unidentified') for (const append of record.appends) await this.target.add(append);
      else {
        const { customerId, clearance } = outcome;
        suppressions.admit(rows, clearance);
        const isNew = evidence[at]!.own === undefined && finder.hasPhoneIndex;
        const phone = isNew ? phoneOf(record, this.#namedBy(record, customerId)) : [];
        for (const append of [...phone, ...record.appends]) await sender.add({ ...append, customerId });
      }
    }
  }

  /** The record's own provisional id if that stands for the customer. */
  #namedBy({ appends: [first] }: NamedRecord, customerId: string): string {
    return this.#realIds.get(first!.customerId) === customerId ? first!.customerId : customerId;
  }

  /** The resolver knows the customers of this import by their provisional ids, and must not meet them twice. */
  #narrowed(evidence: Evidence, { person, isProvisional, removedAtMs }: NamedRecord): Evidence {
    const isOlder = ({ customerId }: KnownCustomer) => !this.#provisionalIds.has(customerId);
    const { own, byOrder, byNumber, doubles, byEmail, byPhone } = evidence;
    for (const customer of [own, byNumber, ...byOrder, ...doubles, ...byEmail, ...byPhone])
      if (
        typeof customer === 'object' &&
        !person.isIdChosen &&
        customer.numbers.includes(customer.customerId)
      )
        this.#guestIds.set(customer.customerId, true);
    const beginsAnew = own === 'removed' && (removedAtMs > 0 || this.#parts.onRemoved === 'restore');
    return {
      own: beginsAnew || (isProvisional && own !== 'removed') ? undefined : own,
      byOrder: byOrder.filter(isOlder),
      byNumber: byNumber && isOlder(byNumber) ? byNumber : undefined,
      doubles: doubles.filter(isOlder),
      byEmail: byEmail.filter((one) => isOlder(one) && !this.#parts.names.isRival(one, person)),
      byPhone: byPhone.filter(isOlder),
    };
  }

  /** Ends with the first bad record if that stops the import, so that later records create no customers. */
  async #outcomesOf(records: readonly NamedRecord[], evidence: readonly Evidence[]): Promise<Outcome[]> {
    for (const { isProvisional, appends } of records) {
      const { customerId } = appends[0]!;
      if (isProvisional && !this.#realIds.has(customerId)) this.#realIds.set(customerId, '');
    }
    const decided: (Choice | Outcome)[] = [];
    for (const [at, resolved] of this.#resolver.resolve(records, evidence).entries()) {
      const record = records[at]!;
      const chosen =
        record.failure ?? (typeof resolved === 'string' ? resolved : await this.#ifLinked(resolved));
      if (chosen instanceof RingfoldError) decided.push(chosen);
      else if (evidence[at]!.own === 'removed' && chosen === record.fileId) decided.push('unidentified');
      else decided.push(this.#choiceOf(record, chosen));
      if (chosen instanceof RingfoldError && !this.badLines.keepsGoing) break;
    }
    // Records that share a customer or an identifier take turns in file order, so that the result does not depend on timing.
    const lastOf = new Map<string, Promise<unknown>>();
    return await Promise.all(
      decided.map((choice) => {
        if (typeof choice === 'string' || !('ids' in choice)) return choice;
        const keys = [choice.customerId, ...choice.doubleIds, ...Object.values(choice.ids)].filter(Boolean);
        const outcome = Promise.all(keys.map((key) => lastOf.get(key!))).then(() => this.#identify(choice));
        for (const key of keys) lastOf.set(key!, outcome);
        return outcome;
      }),
    );
  }

  /** Customers that the resolver cannot choose between are no conflict if somebody has linked them. */
  async #ifLinked(error: RingfoldError): Promise<string | RingfoldError> {
    const ids = this.#resolver.rivalsIn(error);
    if (ids === undefined) return error;
    const customers = await this.#parts.identities.customersOf(ids[0]!);
    return ids.every((id) => customers.some(({ customerId }) => customerId === id)) ? ids[0]! : error;
  }

  /** A family shares a phone number, so it links nobody whom the resolver keeps apart. */
  #choiceOf(record: NamedRecord, customerId: string): Choice {
    const { person } = record;
    const doubleIds = this.#doubleIds.get(record) ?? [];
    const holderId = record.phoneHolderId || (this.#phoneHolderIds.get(person.phone) ?? customerId);
    this.#phoneHolderIds.set(person.phone, holderId);
    const account = accountOf(person);
    const isOnlyName = person.email === '' && account === undefined && this.#realIds.has(customerId);
    const phone = isOnlyName || [customerId, ...doubleIds].includes(holderId) ? person.phone : '';
    return { record, customerId, doubleIds, ids: { ...account, email: person.email, phone } };
  }

  async #identify({ record, customerId: chosenId, doubleIds, ids }: Choice): Promise<Outcome> {
    if (record.removedAtMs >= occurrenceOf(record.appends).atMs) return 'suppressed';
    for (const id of new Set([record.appends[0]!.customerId, chosenId, ...doubleIds]))
      if (isEmail(id) && !this.#realIds.has(id) && (id !== chosenId || id !== ids.email))
        await this.#claimId(record, id);
    const answer = await this.#call(record, chosenId, ids);
    if (answer instanceof RingfoldError) return answer;
    if (answer.status === 'suppressed') return 'suppressed';
    if (this.#realIds.get(chosenId) === '') {
      const customerId = answer.customerId || `(new customer ${++this.#plannedCount})`;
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
      const again = await this.#parts.identities.identify({ customerId, ...ids }, isGuest, when, chosenId);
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
    const holder = await this.#parts.identities.ask({ email: customerId });
    if (isUsable(holder) && holder.status === 'created')
      await this.#call(record, customerId, { email: customerId });
  }

  async #call({ appends, person }: NamedRecord, chosenId: string, ids: Identifiers): Promise<Answer> {
    const key = JSON.stringify([chosenId, ids]);
    const earlier = this.#answers.get(key);
    if (earlier !== undefined) return earlier;
    const { identities } = this.#parts;
    const realId = this.#realIds.get(chosenId);
    // A dry run has not created its customers.
    const customerId = realId === undefined ? chosenId : (!identities.isDryRun && realId) || undefined;
    const answer = await identities.identify(
      { customerId, ...ids },
      this.#isGuest(chosenId, person),
      occurrenceOf(appends),
      chosenId,
    );
    if (!isUsable(answer)) return answer;
    for (const linkedId of answer.linked)
      this.result.remarks.add(LINKED, { ...appends[0]!, customerId: linkedId });
    // For a person who was removed, the answer depends on the record's time.
    if (answer.removedAt === undefined) this.#answers.set(key, answer);
    return answer;
  }
}
