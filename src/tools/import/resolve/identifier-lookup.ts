import type { Identifiers } from '../../../client/people-types.js';
import { RingfoldError } from '../../../core/errors.js';
import { isEmail } from '../../../core/shop/email-address.js';
import type { RefusalReason } from '../../../core/shop/people.js';
import { canonicalJson } from '../../../lib/json/canonical-json.js';
import { isIdOfAddress } from '../../../lib/network/email-spellings.js';
import { accountOf, derivedCustomerId, hasOnlyPhone, type Person, payerOf } from '../../../sources/person.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { NumberedAppend } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';
import type { OnRemoved } from '../option-values.js';
import type { Remarks } from '../report/remarks.js';
import { readCustomers } from './candidate-customers.js';
import {
  type Answer,
  holderIdOf,
  type Identities,
  importedIdOf,
  isUsable,
  removedAtMs,
} from './identity-calls.js';
import { refusedIdentifier } from './identity-remarks.js';
import { hasRecord, type KnownCustomer, vendorNumbersIn, wasImportedTo } from './known-customer.js';
import { idFromNumber } from './number-match.js';
import {
  isGuestId,
  isListRow,
  mainAppendOf,
  type PersonRecord,
  PHONE_ID,
  personOf,
  timeOf,
} from './person-record.js';

const REMEMBERED_MAX = 200_000;

/** A record after the lookup. Its appends have the id of the customer that was found, or else an id for a new one. */
export interface LookedUpRecord extends PersonRecord {
  /** The customer id in the file, or the id that an earlier import has given to a customer who was removed since. */
  readonly fileId: string;
  /** Whether the customer id is a placeholder for the opaque id that the node generates. */
  readonly isProvisional: boolean;
  /** Set if `identify` refuses the id, such as `0`, but a customer is stored under it. That customer gets the record. */
  readonly hasRefusedId?: boolean;
  /** When the person with the file's id was removed; 0 if never. */
  readonly removedAtMs: number;
  /** Whether somebody has given the email address up, so that only the node can say whose it was at the record's time. */
  readonly hasFormerAddress: boolean;
  /** The customer that has the phone number. Empty if it is free. */
  readonly phoneHolderId: string;
  /**
   * The customer with `phoneHolderId`, if the record has no email address. Its `phones` include the record's number.
   */
  readonly phoneHolder: KnownCustomer | undefined;
}

/** The customers that hold the ids of a record. A customer id is empty if nobody holds that identifier. */
interface Holders {
  readonly appends: NumberedAppend[];
  /** The record's person, without the identifiers that the node refuses as junk or blocked. */
  readonly person: Person;
  readonly ofId: Answer;
  readonly ownId: string;
  readonly byAccount: string;
  readonly byEmail: string;
  readonly hasFormerAddress: boolean;
  readonly byPayer: string;
  readonly byPhone: string;
  /** The ids under which an earlier import would have created the customer, had the identifiers been free then too. */
  readonly importedIds: readonly string[];
  readonly removedAtMs: number;
  /** Set if a ready mapping has taken the customer id from an email address or phone number that the node refuses. */
  readonly isIdUnusable: boolean;
  readonly refusal: RingfoldError | undefined;
}

interface Options {
  readonly source: string;
  readonly asOf?: Date;
  readonly onRemoved?: OnRemoved;
}

/** Asks the node which customers hold the ids and identifiers of records. It stores nothing. */
export class IdentifierLookup {
  readonly #identities: Identities;
  readonly #streams: StoredStreams;
  readonly #remarks: Remarks;
  readonly #options: Options;
  /** Maps a customer id to the first shop account that the file gives it. */
  readonly #accounts = lruCache<string>(REMEMBERED_MAX);

  constructor(identities: Identities, streams: StoredStreams, remarks: Remarks, options: Options) {
    this.#identities = identities;
    this.#streams = streams;
    this.#remarks = remarks;
    this.#options = options;
  }

  /** @param provisionalIdOf the provisional id of a customer that this import has created */
  async find(
    records: readonly NumberedAppend[][],
    provisionalIdOf: (customerId: string) => string | undefined,
  ): Promise<LookedUpRecord[]> {
    const asked = new Map<string, Promise<Answer>>();
    const ask = (ids: Identifiers) => {
      const key = JSON.stringify(ids);
      if (!asked.has(key)) asked.set(key, this.#identities.ask(ids));
      return asked.get(key)!;
    };
    const all = await Promise.all(
      records.map(async (appends) => this.#atRecordTime(await this.#holdersOf(appends, ask))),
    );
    const stored = await this.#storedCustomers(all);
    const removedIds = await this.#removedAmong(all.flatMap(({ importedIds }) => importedIds));
    return all.map((holders) => {
      const { appends, person, ofId, byPhone, refusal, removedAtMs } = holders;
      const fileId = appends[0]!.customerId;
      const holderId = this.#holderOf(holders, stored);
      const newId = holderId === undefined ? this.#newId(holders, stored) : undefined;
      const mayBeRemoved = newId !== undefined && removedAtMs === 0 && !holders.hasFormerAddress;
      const removedId = mayBeRemoved ? holders.importedIds.find((id) => removedIds.has(id)) : undefined;
      const madeId = holderId === undefined ? newId : provisionalIdOf(holderId);
      const namedId =
        removedId ?? madeId ?? holderId ?? (holders.isIdUnusable ? unnamedCustomerId(holders) : undefined);
      const customerId = namedId ?? fileId;
      const phoneHolder = person.email === '' ? stored.get(byPhone) : undefined;
      if (accountOf(person) !== undefined && !this.#accounts.has(customerId))
        this.#accounts.set(customerId, person.number);
      const isNameless = namedId === undefined;
      const failure = ofId instanceof RingfoldError ? ofId : refusal;
      return {
        person,
        fileId: removedId ?? fileId,
        removedAtMs,
        hasFormerAddress: holders.hasFormerAddress,
        isProvisional: madeId !== undefined && removedId === undefined,
        appends: customerId === fileId ? appends : appends.map((append) => ({ ...append, customerId })),
        phoneHolderId: provisionalIdOf(byPhone) ?? byPhone,
        phoneHolder: phoneHolder && { ...phoneHolder, phones: [...phoneHolder.phones, person.phone] },
        failure: isNameless && (this.#isAddress(fileId, person) || failure === ofId) ? failure : undefined,
      };
    });
  }

  /** Whether the customer belongs to a different shop account than the record does. */
  hasOtherAccount(customerId: string, stored: KnownCustomer | undefined, person: Person): boolean {
    if (accountOf(person) === undefined) return false;
    const all = [stored ? vendorNumbersIn(stored) : [], this.#accounts.get(customerId) ?? []].flat();
    return all.length > 0 && !all.includes(person.number);
  }

  async #holdersOf(appends: NumberedAppend[], ask: (ids: Identifiers) => Promise<Answer>): Promise<Holders> {
    const person = personOf(appends, this.#options.source);
    const [ofId, ...others] = await Promise.all([
      ask({ customerId: appends[0]!.customerId }),
      ...[accountOf(person), { email: person.email }, { phone: person.phone }, payerOf(person)].map((ids) =>
        ids === undefined || Object.values(ids)[0] === '' ? undefined : ask(ids),
      ),
    ]);
    const refusals = others.map((answer) => (answer instanceof RingfoldError ? answer : undefined));
    const refusal = refusals.find((error) => error !== undefined);
    if (refusal !== undefined)
      this.#remarks.add(refusedIdentifier((refusal.details.reason ?? 'junk') as RefusalReason), appends[0]!);
    const [ownId = '', byAccount = '', byEmail = '', byPhone = '', byPayer = ''] = [ofId, ...others].map(
      holderIdOf,
    );
    const usable = {
      ...person,
      ...((refusals[0] ?? refusals[3]) && { number: '' }),
      ...(refusals[1] && { email: '' }),
      ...(refusals[2] && { phone: '' }),
    };
    const fileId = appends[0]!.customerId;
    const isPlaceholder = person.vendor !== undefined && refusals[1]?.details.reason === 'junk';
    return {
      appends: isPlaceholder ? withoutEmail(appends) : appends,
      person: usable,
      ofId,
      ownId,
      byAccount,
      byEmail,
      hasFormerAddress:
        others[1] !== undefined && isUsable(others[1]) && others[1].formerAddress !== undefined,
      byPayer,
      byPhone,
      importedIds: others
        .filter((_, at) => at !== 2 || hasOnlyPhone(usable))
        .map(importedIdOf)
        .filter(Boolean),
      removedAtMs: Math.max(removedAtMs(ofId), hasOnlyPhone(usable) ? removedAtMs(others[2]!) : 0),
      isIdUnusable:
        person.vendor !== undefined &&
        !(ofId instanceof RingfoldError) &&
        this.#isAddress(fileId, person) &&
        refusals[isEmail(fileId) ? 1 : 2] !== undefined,
      refusal,
    };
  }

  /** Replaces the holder of a former address, and the customer whose id it is, by its owner at the record's time. */
  async #atRecordTime(holders: Holders): Promise<Holders> {
    if (!holders.hasFormerAddress) return holders;
    const { appends, person, ownId } = holders;
    const answer = await this.#identities.askAt(person.email, timeOf(holders, this.#options.asOf));
    const byEmail = holderIdOf(answer);
    if (ownId !== byEmail && (await this.#staysWithFormerOwner(holders)))
      return { ...holders, byEmail: '', person: { ...person, email: '' } };
    const isNamedByAddress = isIdOfAddress(appends[0]!.customerId, person.email) && person.number === '';
    return {
      ...holders,
      byEmail,
      // A payer's number takes precedence over an address that has passed on.
      byAccount: holders.byAccount || holders.byPayer,
      ownId: isIdOfAddress(ownId, person.email) && ownId !== byEmail ? '' : ownId,
      removedAtMs: isNamedByAddress ? removedAtMs(answer) : holders.removedAtMs,
    };
  }

  /**
   * Whether the record is already stored under its address as the id. Without a date it would go to the address's next
   * owner, who would get a stranger's consent.
   */
  async #staysWithFormerOwner(holders: Holders): Promise<boolean> {
    const { person, ownId } = holders;
    const isDatedRow = isListRow(holders) && this.#options.asOf !== undefined;
    if (!person.isIdChosen || isDatedRow || !isIdOfAddress(ownId, person.email)) return false;
    const own = (await readCustomers(this.#streams, [ownId], person.vendor)).get(ownId);
    return own !== undefined && wasImportedTo(own, holders);
  }

  /**
   * A plain `remove` frees a customer's identifiers, so they do not lead to the append ids that keep its events out.
   * Returns those of the ids whose customer was removed.
   */
  async #removedAmong(customerIds: readonly string[]): Promise<Set<string>> {
    if (this.#options.onRemoved === 'restore' || !(await this.#identities.existed())) return new Set();
    const streams = await this.#streams.read(
      [...new Set(customerIds)].map((customerId) => ({ customerId, aggregate: 'customer' })),
    );
    const removedIds = new Set<string>();
    for (const [{ customerId }, { status, events }] of streams) {
      // New events may have created the customer again, in an import that has not come to its end.
      const isBack =
        Boolean(events[0]?.revision) && (await this.#identities.identifiersOf(customerId)).length === 0;
      if (status === 'removed' || isBack) removedIds.add(customerId);
    }
    return removedIds;
  }

  /** Reads only the customers whose shop accounts or email addresses matter. */
  async #storedCustomers(all: readonly Holders[]): Promise<Map<string, KnownCustomer>> {
    const ids = all.flatMap(({ person, ownId, byEmail, byPhone, isIdUnusable }) => [
      isIdUnusable ? ownId : '',
      ...(accountOf(person) === undefined ? [] : [ownId, byEmail]),
      person.email === '' ? byPhone : '',
    ]);
    return await readCustomers(this.#streams, ids, all[0]!.person.vendor);
  }

  /**
   * Returns the stored customer that the record's ids find. The file's own id takes precedence, because an earlier
   * import would have stored the record there.
   */
  #holderOf(holders: Holders, stored: ReadonlyMap<string, KnownCustomer>): string | undefined {
    const { appends, person, byAccount, byEmail, byPayer, byPhone } = holders;
    // An earlier import may have stored many people under one placeholder. Only their stored records stay there.
    const shared = holders.isIdUnusable ? stored.get(holders.ownId) : undefined;
    const ownId = shared === undefined || hasRecord(shared, holders) ? holders.ownId : '';
    const fileId = appends[0]!.customerId;
    if (!isGuestId(fileId, person)) return ownId || undefined;
    // A phone number suffices only if neither side has another identifier. Otherwise the resolver compares the names.
    const ofPhone = stored.get(byPhone);
    const isPhoneAlone = person.number === '' && ofPhone?.hasEmail === false && ofPhone.numbers.length === 0;
    const fits = (id: string) => id === byAccount || !this.hasOtherAccount(id, stored.get(id), person);
    return [ownId, byAccount, byEmail, byPayer, person.email === '' && isPhoneAlone ? byPhone : ''].find(
      (id) => id !== '' && fits(id),
    );
  }

  /** Returns a provisional id for a new customer. Undefined if it keeps the file's id, or has no usable identifier. */
  #newId(
    { appends, person, hasFormerAddress }: Holders,
    stored: ReadonlyMap<string, KnownCustomer>,
  ): string | undefined {
    const fileId = appends[0]!.customerId;
    const hasAccount = accountOf(person) !== undefined;
    if (!this.#isAddress(fileId, person))
      return (hasAccount || person.contact !== undefined) && !person.isIdChosen ? fileId : undefined;
    // The address cannot stand for the new customer, because it may be its former holder's id.
    if (hasFormerAddress && isIdOfAddress(fileId, person.email))
      return `${fileId} (new owner ${person.number})`;
    const isFree = isEmail(fileId) ? person.email !== '' : person.phone !== '';
    if (isFree && !this.hasOtherAccount(fileId, stored.get(fileId), person)) return fileId;
    if (hasAccount) return `${person.vendor} ${person.number}`;
    return person.email || (person.number === '' && person.phone) || undefined;
  }

  /**
   * Whether the id is an email address or a phone number, which no new customer may have as its id. In a column
   * that the user has chosen, a text like `0042` is no phone number.
   */
  #isAddress(customerId: string, { isIdChosen, number, writtenPhone }: Person): boolean {
    if (isIdChosen) return isEmail(customerId);
    return (
      isEmail(customerId) ||
      (customerId !== number && (PHONE_ID.test(customerId) || customerId === writtenPhone))
    );
  }
}

function withoutEmail(appends: readonly NumberedAppend[]): NumberedAppend[] {
  return appends
    .filter(({ events }) => events[0]?.type !== 'email-changed')
    .map((append) => ({
      ...append,
      events: append.events.map((event) => {
        if (event.type !== 'registered') return event;
        const { email: _, ...data } = Object(event.data);
        return { ...event, data };
      }),
    }));
}

/** Derives a customer id for a record without a usable identifier. The next import derives the same id. */
function unnamedCustomerId(record: PersonRecord): string {
  const { vendor, number } = record.person;
  if (number !== '') return idFromNumber(record);
  const { appendId, events, row } = mainAppendOf(record);
  const first = events[0];
  return derivedCustomerId(vendor, appendId, first?.occurredAt, row && canonicalJson(first?.data ?? null));
}
