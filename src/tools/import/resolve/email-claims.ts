import type { Identifiers } from '../../../client/people-types.js';
import { isEmail } from '../../../core/shop/email-address.js';
import { isIdOfAddress } from '../../../lib/network/email-spellings.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import { lruCache } from '../lru-cache.js';
import type { Remarks } from '../report/remarks.js';
import { customersIn, type Evidence, type ResolvedRecord, readCustomers } from './candidate-customers.js';
import { holderIdOf, type Identities, isUsable } from './identity-calls.js';
import { LINKED, refusedIdentifier } from './identity-remarks.js';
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
 * Claims email addresses as identifiers for `GivenIds`, so that tracking and reports find the same customers. A customer
 * whose id is an email address holds that address without a claim. So a call is needed only for a customer with another
 * id, and for the rows of a list with `--as-of`.
 */
export class AddressClaims {
  readonly #identities: Identities;
  readonly #streams: StoredStreams;
  readonly #remarks: Remarks;
  readonly #isDated: boolean;
  readonly #claimed = lruCache<true>(REMEMBERED_MAX);

  constructor(identities: Identities, streams: StoredStreams, remarks: Remarks, isDated: boolean) {
    this.#identities = identities;
    this.#streams = streams;
    this.#remarks = remarks;
    this.#isDated = isDated;
  }

  /** If a record's email address would become a new customer's id, adds the customer that has it as an identifier. */
  async withHolders(
    evidence: readonly Evidence[],
    records: readonly PersonRecord[],
  ): Promise<readonly Evidence[]> {
    const addresses = records.map((record, at) => (evidence[at]!.own === undefined ? addressOf(record) : ''));
    const wanted = [...new Set(addresses)].filter(Boolean);
    if (wanted.length === 0 || !(await this.#identities.existed())) return evidence;
    const answers = await Promise.all(wanted.map((email) => this.#identities.ask({ email })));
    const holderIds = new Map(wanted.map((email, at) => [email, holderIdOf(answers[at])]));
    const holders = await readCustomers(this.#streams, [...holderIds.values()], undefined);
    return evidence.map((found, at) => ({
      ...found,
      addressHolder: holders.get(holderIds.get(addresses[at]!) ?? ''),
    }));
  }

  /**
   * Claims the identifiers of the records. Call it before they are written, so that a second import can complete an
   * interrupted one.
   */
  async claim(all: readonly ResolvedRecord[]): Promise<void> {
    const order = new OrderedCalls();
    const calls = all.flatMap((resolved) => {
      const { record, evidence, resolution } = resolved;
      const email = needsClaim(record, evidence, resolution)
        ? addressOf(record)
        : this.#datedAddress(resolved);
      return email === ''
        ? []
        : order.run([resolution.customerId, email], () => this.#claimOnce(resolved, email));
    });
    await Promise.all(calls);
  }

  /**
   * Returns the email address to claim for a list's row with `--as-of`, or an empty string if there is none. The claim
   * links the row's customer to a guest with that address, even to one that a report has created since the lookup.
   */
  #datedAddress({ record, evidence, resolution }: ResolvedRecord): string {
    const { own } = evidence;
    if (!this.#isDated || !isListRow(record) || own === 'removed' || resolution.customerId !== idOf(record))
      return '';
    if (isAccountRow(record)) return personOf(record.appends, record.person.source).email;
    return own === undefined ? addressOf(record) : '';
  }

  async #claimOnce({ record, resolution }: ResolvedRecord, email: string): Promise<void> {
    const { customerId } = resolution;
    const key = JSON.stringify([customerId, email]);
    if (this.#claimed.has(key)) return;
    const isClaimed = await this.#claim(record, resolution, email);
    // Do not remember a refused claim: a later record of a removed person may be accepted.
    if (isClaimed) this.#claimed.set(key, true);
  }

  async #claim(
    record: PersonRecord,
    { customerId, hasForeignId }: Resolution,
    email: string,
  ): Promise<boolean> {
    // The customer's id is its previous email address. With `--as-of`, keep that address as an identifier too.
    const former =
      this.#isDated &&
      !isIdOfAddress(customerId, email) &&
      !hasForeignId &&
      isEmail(customerId) &&
      (await this.#identities.idsToKeepAddress(customerId));
    if (former) await this.#identify(record, customerId, former);
    return await this.#identify(record, customerId, { customerId, email });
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

/**
 * Whether the chosen customer must claim the record's email address, because `identify` would not find it by that
 * address.
 */
function needsClaim(
  record: PersonRecord,
  evidence: Evidence,
  { customerId, isAddressOfOther, claimsAddress }: Resolution,
): boolean {
  const email = addressOf(record);
  const { own, addressHolder, byEmail } = evidence;
  if (email === '' || isAddressOfOther || addressHolder?.customerId === customerId) return false;
  if (claimsAddress) return true;
  if (own !== undefined) return false;
  if (isIdOfAddress(customerId, email)) return addressHolder !== undefined;
  // Claim only an address that is new to this customer, not one that a program or an earlier import has stored.
  const knowing = [
    ...byEmail,
    ...customersIn(evidence).filter(({ storedEmails }) => storedEmails.includes(email)),
  ];
  return !knowing.some((customer) => customer.customerId === customerId);
}

/** Returns the record's email address if the file uses it as the customer id, or else an empty string. */
function addressOf(record: PersonRecord): string {
  return idOf(record) === record.person.email ? record.person.email : '';
}
