/**
 * Early releases imported an order's contact address as the buyer's own, so a buyer can hold the address of a gift's
 * recipient. This takes it back. In a file, a buyer's former address looks the same, so the stored events decide.
 */

import type { ImportedProfileReport } from '../../../client/report-types.js';
import type { CallOptions, Client } from '../../../client/types.js';
import { normalEmail } from '../../../core/model/normal-forms.js';
import { fieldOf, isAboutProfile } from '../../../core/shop/profile/lists/list-history.js';
import { storedNumber } from '../../../core/shop/profile/lists/shopify-ids.js';
import { internalIdIn } from '../../../core/shop/sales/payment-references.js';
import { NEVER_REMOVED } from '../../../core/stream/removal-guard.js';
import { isIdOfAddress } from '../../../lib/network/email-spellings.js';
import { counted } from '../../../lib/text/printable.js';
import { accountOf, asAccount, type Person } from '../../../sources/person.js';
import type { Remark } from '../../../sources/remark.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import { unlessRefused } from '../import-store.js';
import type { Remarks } from '../report/remarks.js';
import { customersIn, readCustomers } from './candidate-customers.js';
import { holderIdOf, type Identities } from './identity-calls.js';
import { hasName, type KnownCustomer, mayHaveName } from './known-customer.js';
import type { Candidates } from './opaque-ids.js';
import { hasOrder } from './order-match.js';
import { occurrenceOf, orderOf, type PersonRecord } from './person-record.js';

const MENDED: Remark = {
  code: 'contact-mended',
  text: (count) =>
    `An earlier release had taken the contact address of ${counted(count, 'order')} for the buyer's own. This is now corrected. ` +
    "Check the buyer's consents and name, which may have come with that address. If it was the buyer's former address, " +
    'give it back with `ringfold identify`, so that opt-outs and removals find the buyer by it.',
};
const STAYS: Remark = {
  code: 'contact-stays',
  text: (count) =>
    `An earlier release has taken the contact address of ${counted(count, 'order')} for the buyer's own. An import with --as-of and ` +
    '--on-change correct corrects that, if its account may link customers and is not masked.',
};
const DOUBTFUL: Remark = {
  code: 'contact-doubtful',
  text: (count) =>
    `The contact address of ${counted(count, 'order')} finds the buyer, who has another address. Unless it is the buyer's former one, ` +
    'check the orders of that person, and use `ringfold unlink` or `ringfold identifiers release`.',
};

interface Parts {
  readonly client: Client;
  readonly identities: Identities;
  readonly streams: StoredStreams;
  readonly callOptions: CallOptions;
  readonly remarks: Remarks;
  /** Whether the options allow corrections. */
  readonly corrects: boolean;
}

/** A buyer whose profile has had an address only from an order that names it as its contact. */
interface Misreading {
  readonly buyer: KnownCustomer;
  readonly person: Person;
  readonly contact: string;
  readonly placedAtMs: number;
  /** False if a release that knows contacts may have stored it, when it was the buyer's own. */
  readonly isCertain: boolean;
}

export class MisreadContacts {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns whether the store has changed. Makes no call unless a candidate's events show a misreading. */
  async mend({ records, evidence }: Candidates): Promise<boolean> {
    let hasChanged = false;
    for (const [at, record] of records.entries()) {
      if (!record.person.ownEmail) continue;
      const found = customersIn(evidence[at]!).flatMap((one) => misreadingOf(record, one) ?? [])[0];
      if (found === undefined) continue;
      const remark = await this.#mendOne(found, records).catch((thrown) => unlessRefused(thrown) ?? STAYS);
      const where = { ...record.appends[0]!, customerId: found.buyer.customerId };
      if (remark !== undefined) this.#parts.remarks.add(remark, where);
      hasChanged ||= remark === MENDED;
    }
    return hasChanged && !this.#parts.identities.isDryRun;
  }

  /** Each step is decided from the store, so the next import finishes an interrupted correction. */
  async #mendOne(found: Misreading, records: readonly PersonRecord[]): Promise<Remark | undefined> {
    const { client, identities, callOptions, corrects } = this.#parts;
    const { buyer, person, contact } = found;
    if (holderIdOf(await identities.ask(accountOf(person)!)) !== buyer.customerId) return undefined;
    const holderId = holderIdOf(await identities.ask({ email: contact }));
    const isHeld = holderId === buyer.customerId;
    const guest = isHeld ? undefined : await this.#linkedByAddress(found, holderId);
    // A guest with the buyer's name has most likely ordered with the buyer's other address.
    const isLinked = guest !== undefined && !hasName(guest, person);
    if (!isHeld && !isLinked && buyer.email !== contact) return undefined;
    if (!found.isCertain) return corrects ? DOUBTFUL : undefined;
    if (!corrects) return STAYS;
    const isDoubtful = isHeld ? hasGuestOrders(found, records) : isLinked && mayHaveName(guest, person);
    if (!identities.isDryRun) {
      if (buyer.email === contact && !(await this.#restoreAddress(found))) return undefined;
      if (isHeld && !isDoubtful) await client.identifiers.release({ email: contact }, callOptions);
      if (isLinked && !isDoubtful) await client.unlink(buyer.customerId, holderId, callOptions);
    }
    return isDoubtful ? DOUBTFUL : MENDED;
  }

  /** Returns the contact's holder, if an email address has linked it to the buyer. */
  async #linkedByAddress(
    { buyer, person }: Misreading,
    holderId: string,
  ): Promise<KnownCustomer | undefined> {
    if (holderId === '') return undefined;
    const { client, callOptions } = this.#parts;
    const isLinked = (await client.person(buyer.customerId, callOptions))?.links.some(
      ({ customerIds, by }) =>
        by === 'email' && customerIds.includes(holderId) && customerIds.includes(buyer.customerId),
    );
    const holder = isLinked ? await this.#read(holderId, person) : undefined;
    return holder?.storedEmails.includes(person.email) ? undefined : holder;
  }

  /** States the own address as the order's webhook would. Returns false if a later statement has confirmed the contact. */
  async #restoreAddress({ buyer, person, contact, placedAtMs }: Misreading): Promise<boolean> {
    const { client, callOptions } = this.#parts;
    const report: ImportedProfileReport = {
      source: person.vendor!,
      customerId: buyer.customerId,
      asOf: new Date(placedAtMs + 1),
      profile: { email: person.ownEmail },
      import: { metadata: { source: person.vendor }, notRemovedAfter: NEVER_REMOVED },
    };
    await client.report(report, callOptions);
    return (await this.#read(buyer.customerId, person))?.email !== contact;
  }

  async #read(customerId: string, { vendor }: Person): Promise<KnownCustomer | undefined> {
    return (await readCustomers(this.#parts.streams, [customerId], vendor)).get(customerId);
  }
}

/** Whether a guest's orders may have reached the buyer through the contact. They would claim it again after a release. */
function hasGuestOrders({ buyer, person, contact }: Misreading, records: readonly PersonRecord[]): boolean {
  const isInWindow = records.some((record) => {
    const order = asAccount(record.person).email === contact ? orderOf(record) : undefined;
    return order !== undefined && hasOrder(buyer, order);
  });
  const hasOtherName = person.name !== '' && buyer.names.some((name) => !hasName({ names: [name] }, person));
  const hasUnnumbered = buyer.events.some(
    ({ type, metadata }) => type === 'order-placed' && storedNumber(metadata) !== person.number,
  );
  return isInWindow || (hasOtherName && hasUnnumbered);
}

function misreadingOf(record: PersonRecord, buyer: KnownCustomer): Misreading | undefined {
  const person = asAccount(record.person);
  const { contact = '' } = person;
  const order = orderOf(record);
  const placedAtMs = order && occurrenceOf([order]).atMs;
  if (order === undefined || placedAtMs === undefined || accountOf(person) === undefined) return undefined;
  if (isIdOfAddress(buyer.customerId, contact) || !buyer.storedEmails.includes(contact)) return undefined;
  const statements = buyer.events.filter(
    (event) => isAboutProfile(event) && event.metadata.restated !== true,
  );
  const naming = (address: string) =>
    statements.filter((event) => normalEmail(String(fieldOf(event, 'email'))) === address);
  const [stated, ...others] = naming(contact);
  const isOnlyFromOrder =
    stated?.type === 'email-changed' &&
    stated.occurredAt.getTime() === placedAtMs &&
    storedNumber(stated.metadata) === person.number &&
    others.length === 0;
  if (!isOnlyFromOrder) return undefined;
  const hadOwn = naming(person.email).some(({ revision }) => revision < stated.revision);
  // The releases that know contacts also store an order's internal id.
  const orderId = fieldOf(order.events[0]!, 'orderId');
  const hasId = buyer.events.some(
    (event) =>
      event.type === 'order-placed' &&
      fieldOf(event, 'orderId') === orderId &&
      internalIdIn(event.metadata) !== undefined,
  );
  if (hasId && !hadOwn) return undefined;
  return { buyer, person, contact, placedAtMs, isCertain: hadOwn || order.internalId !== undefined };
}
