import type { Identifiers } from '../../../client/people-types.js';
import { isEmail } from '../../../core/email-address.js';
import { RingfoldError } from '../../../core/errors.js';
import { accountOf, asAccount, payerOf } from '../../../sources/person.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import { recentEntries } from '../recent-entries.js';
import type { Remarks } from '../report/remarks.js';
import { customersIn, type Evidence, type ResolvedRecord, readCustomers } from './candidate-customers.js';
import { holderIdOf, type Identities, isUsable } from './identities.js';
import { LINKED, NOT_CLAIMED, refusedIdentifier } from './identity-remarks.js';
import { NOT_CHECKED } from './match-remarks.js';
import { OrderedCalls } from './ordered-calls.js';
import {
  idOf,
  isAccountRow,
  isGuestId,
  isListRow,
  occurrenceOf,
  type PersonRecord,
  personOf,
  type Resolution,
} from './person-record.js';

const REMEMBERED_MAX = 200_000;

/**
 * Keeps an import without `--identify` in step with the node's `identify`. A customer whose id is an email address holds
 * it without a claim, so only dated rows, and addresses of customers with other ids, need a call.
 */
export class AddressClaims {
  readonly #identities: Identities;
  readonly #streams: StoredStreams;
  readonly #remarks: Remarks;
  readonly #isDated: boolean;
  readonly #claimed = recentEntries<true>(REMEMBERED_MAX);

  constructor(identities: Identities, streams: StoredStreams, remarks: Remarks, isDated: boolean) {
    this.#identities = identities;
    this.#streams = streams;
    this.#remarks = remarks;
    this.#isDated = isDated;
  }

  /** Adds the holder of each address that would become a new customer's id. */
  async withHolders(
    evidence: readonly Evidence[],
    records: readonly PersonRecord[],
  ): Promise<readonly Evidence[]> {
    const addresses = records.map((record, at) => (evidence[at]!.own === undefined ? addressOf(record) : ''));
    const wanted = [...new Set(addresses)].filter(Boolean);
    if (wanted.length === 0 || !(await this.#identities.existed())) return evidence;
    const answers = await unlessDenied(Promise.all(wanted.map((email) => this.#identities.ask({ email }))));
    if (answers === undefined) this.#remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    const holderIds = new Map(wanted.map((email, at) => [email, holderIdOf(answers?.[at])]));
    const holders = await readCustomers(this.#streams, [...holderIds.values()], records[0]!.person.vendor);
    return evidence.map((found, at) => ({
      ...found,
      addressHolder: holders.get(holderIds.get(addresses[at]!) ?? ''),
    }));
  }

  /** Call it before the records are written, so that the next import finishes an interrupted one. */
  async claim(all: readonly ResolvedRecord[]): Promise<void> {
    const order = new OrderedCalls();
    const calls = all.flatMap((resolved) => {
      const { record, evidence, resolution } = resolved;
      const email = needsClaim(record, evidence, resolution)
        ? addressOf(record)
        : addressUnderContact(resolved) || this.#datedAddress(resolved);
      return email === ''
        ? []
        : order.run([resolution.customerId, email], () => this.#claimOnce(resolved, email));
    });
    await Promise.all(calls);
    if (all.length > 0 && (await this.#identities.existed()))
      await unlessDenied(Promise.all(all.map((one) => this.#joinAccount(one))));
  }

  /** A webhook may have come first, and have given the vendor's number to a customer with another address. */
  async #joinAccount({ record, resolution: { customerId } }: ResolvedRecord): Promise<void> {
    const { person } = record;
    const account = accountOf(person) ?? payerOf(person);
    if (account === undefined || person.isIdChosen || person.contact === person.email) return;
    const key = JSON.stringify([customerId, account]);
    if (this.#claimed.has(key)) return;
    this.#claimed.set(key, true);
    if (['', customerId].includes(holderIdOf(await this.#identities.ask(account)))) return;
    const email = customerId === person.email ? customerId : undefined;
    if (!(await this.#identify(record, customerId, { ...account, customerId, email })))
      this.#claimed.delete(key);
  }

  /**
   * A dated row is identified as a report is. That links an account to the guest with its address, and a new customer
   * to one that a report has created since the lookup. Empty if the row needs no call.
   */
  #datedAddress({ record, evidence, resolution }: ResolvedRecord): string {
    const { own } = evidence;
    const isNewNumber =
      this.#datedAccount(record) !== undefined &&
      !customersIn(evidence).some(({ numbers }) => numbers.includes(record.person.number));
    if (isNewNumber && own !== 'removed' && !resolution.isAddressOfOther) return addressOf(record);
    if (!this.#isDated || !isListRow(record) || own === 'removed' || resolution.customerId !== idOf(record))
      return '';
    if (isAccountRow(record)) return personOf(record.appends, record.person.source).email;
    return own === undefined ? addressOf(record) : '';
  }

  /** Concurrent imports miss each other's customer numbers in the feed, but meet at the identifier. */
  #datedAccount(record: PersonRecord): Identifiers | undefined {
    return this.#isDated && isListRow(record) && !record.person.isIdChosen
      ? accountOf(record.person)
      : undefined;
  }

  async #claimOnce({ record, evidence, resolution }: ResolvedRecord, email: string): Promise<void> {
    const { customerId } = resolution;
    const key = JSON.stringify([customerId, email]);
    if (this.#claimed.has(key)) return;
    const isClaimed = (await this.#identities.hasProfiles())
      ? await unlessDenied(this.#claim(record, resolution, email))
      : undefined;
    if (isClaimed === undefined && (customerId !== email || evidence.addressHolder !== undefined))
      this.#remarks.add(NOT_CLAIMED, { ...record.appends[0]!, customerId });
    // A later record of a removed person may still be accepted.
    if (isClaimed !== false) this.#claimed.set(key, true);
  }

  async #claim(
    record: PersonRecord,
    { customerId, doubleIds = [], hasForeignId }: Resolution,
    email: string,
  ): Promise<boolean> {
    // The customer's id is about to become a former address. Only a dated export keeps it as an identifier.
    const former =
      this.#isDated &&
      customerId !== email &&
      !hasForeignId &&
      customerId !== record.person.contact &&
      isEmail(customerId) &&
      (await this.#identities.idsToKeepAddress(customerId));
    if (former) await this.#identify(record, customerId, former);
    for (const id of doubleIds) await this.#identify(record, id, { customerId: id, email });
    return await this.#identify(record, customerId, { ...this.#datedAccount(record), customerId, email });
  }

  /** @returns false if the ids are unusable, or belong to a removed person */
  async #identify({ appends, person }: PersonRecord, customerId: string, ids: Identifiers): Promise<boolean> {
    const answer = await this.#identities.identify(
      ids,
      isGuestId(customerId, person),
      occurrenceOf(appends),
      customerId,
    );
    if (!isUsable(answer)) return false;
    const { lineNumber } = appends[0]!;
    for (const linkedId of answer.linked) this.#remarks.add(LINKED, { lineNumber, customerId: linkedId });
    for (const { reason } of answer.refusals)
      this.#remarks.add(refusedIdentifier(reason), { lineNumber, customerId });
    return true;
  }
}

/** Whether the record's address would not lead `identify` to the customer that gets the record. */
function needsClaim(
  record: PersonRecord,
  evidence: Evidence,
  { customerId, doubleIds = [], isAddressOfOther, claimsAddress }: Resolution,
): boolean {
  const email = addressOf(record);
  const { own, addressHolder, byEmail } = evidence;
  if (email === '' || isAddressOfOther || addressHolder?.customerId === customerId) return false;
  if (claimsAddress) return true;
  if (own !== undefined) return doubleIds.length > 0;
  if (customerId === email) return addressHolder !== undefined;
  // Only an address that this import brings is its to claim. A program or an earlier version may have stored it.
  const knowing = [
    ...byEmail,
    ...customersIn(evidence).filter(({ storedEmails }) => storedEmails.includes(email)),
  ];
  return !knowing.some((customer) => customer.customerId === customerId);
}

/** Returns the account's own address if its customer has the sale's contact as its id. Only a claim then leads there. */
function addressUnderContact({ record: { person }, resolution }: ResolvedRecord): string {
  return resolution.buyer === 'account' && resolution.customerId === person.contact
    ? asAccount(person).email
    : '';
}

/** Empty unless the file names the customer by an email address. */
function addressOf(record: PersonRecord): string {
  return idOf(record) === record.person.email ? record.person.email : '';
}

async function unlessDenied<Result>(call: Promise<Result>): Promise<Result | undefined> {
  try {
    return await call;
  } catch (thrown) {
    if (RingfoldError.from(thrown).code === 'PERMISSION_DENIED') return undefined;
    throw thrown;
  }
}
