import type { RecordedEvent } from '../../../client/types.js';
import { normalEmail, normalPhone } from '../../../core/model/normal-forms.js';
import { REDACTED } from '../../../core/redaction.js';
import { isIdOwnAddress } from '../../../core/shop/address-periods.js';
import { isSameName, wordsOf } from '../../../core/shop/person-names.js';
import { fieldOf, isAboutProfile, ListHistory } from '../../../core/shop/profile/lists/list-history.js';
import { hasStandIn } from '../../../core/shop/provisional-link-evidence.js';
import { holderNumberIn } from '../../../core/shop/vendor-customer-numbers.js';
import type { Person } from '../../../sources/person.js';
import { storedEventOf } from '../compare/lists/list-events.js';
import type { StoredStream } from '../compare/stored-streams.js';
import { isListRow, mainAppendOf, type PersonRecord } from './person-record.js';
import { mayBeSamePhone } from './phone-numbers.js';

/** Limits the values kept per customer. A shop's walk-in customer can have another name in each of a million orders. */
const UNITED_VALUES_MAX = 100;

/** A customer that a record may belong to: a stored one, or one from an earlier record of the file. */
export interface KnownCustomer {
  readonly customerId: string;
  /** All names that the customer has had. */
  readonly names: readonly string[];
  /** Whether the customer has ever had an email address. */
  readonly hasEmail: boolean;
  /** The addresses in its events, in normal form. */
  readonly storedEmails: readonly string[];
  /** The current address in normal form, or empty. */
  readonly email: string;
  /** Set if the current email address is only borrowed from a sale's contact, and so may be somebody else's. */
  readonly hasStandIn?: boolean;
  /** Whether a list or a program has registered the customer. */
  readonly isRegistered: boolean;
  /** All phone numbers that the customer has had, in normal form. */
  readonly phones: readonly string[];
  /** The customer's numbers at the vendor of the file, and in files that resemble that vendor's. */
  readonly numbers: readonly string[];
  /** The `numbers` that are only local. */
  readonly localNumbers: readonly string[];
  readonly mergedInto?: unknown;
  /** The ids of its stored orders. */
  readonly orderIds?: ReadonlySet<unknown>;
  /** Empty unless the customer is stored. */
  readonly events: readonly RecordedEvent[];
}

export function storedCustomer(
  customerId: string,
  { events, state }: StoredStream,
  vendor: string | undefined,
): KnownCustomer {
  const profile = events.filter(isAboutProfile);
  const ofVendor = events.filter(({ metadata }) => metadata.source === vendor);
  const numbersIn = (some: readonly RecordedEvent[]) =>
    texts(some.map(({ metadata }) => holderNumberIn(metadata)));
  const numbers = numbersIn(ofVendor);
  const proven = new Set(numbersIn(ofVendor.filter(({ metadata }) => metadata.localNumber === undefined)));
  const merge = events.findLast(({ type }) => type === 'merged-into');
  return {
    customerId,
    // Ignore redacted names. They would differ from the record's name, and the record would get a second customer.
    names: texts(profile.map((event) => fieldOf(event, 'name'))).filter(
      (name) => JSON.stringify(name) !== REDACTED,
    ),
    hasEmail: customerId.includes('@') || profile.some((event) => fieldOf(event, 'email') !== undefined),
    email: normalEmail(String(Object(state).profile?.email ?? (customerId.includes('@') ? customerId : ''))),
    storedEmails: texts(texts(profile.map((event) => fieldOf(event, 'email'))).map(normalEmail)),
    hasStandIn: hasStandIn(state),
    isRegistered: profile.some(({ type }) => type === 'registered'),
    // Older versions stored the phone number of an order only as the customer id.
    phones: texts([
      ...profile.map((event) => fieldOf(event, 'phone')),
      customerId.includes('@') ? '' : customerId,
    ]).map(normalPhone),
    numbers,
    localNumbers: numbers.filter((number) => !proven.has(number)),
    mergedInto: merge && fieldOf(merge, 'customerId'),
    orderIds: new Set(
      events.filter(({ type }) => type === 'order-placed').map((event) => fieldOf(event, 'orderId')),
    ),
    events,
  };
}

export function customerOfFile(customerId: string, record: PersonRecord): KnownCustomer {
  const { name, email, phone, number, isNumberLocal } = record.person;
  return {
    customerId,
    names: texts([name]),
    hasEmail: email !== '',
    email,
    storedEmails: texts([email]),
    isRegistered: isListRow(record),
    phones: texts([phone]),
    numbers: texts([number]),
    localNumbers: isNumberLocal ? texts([number]) : [],
    events: [],
  };
}

/** Adds what a later record says about the same customer. */
export function united(known: KnownCustomer, later: KnownCustomer): KnownCustomer {
  const all = (field: 'names' | 'phones' | 'numbers' | 'localNumbers' | 'storedEmails') =>
    known[field].length >= UNITED_VALUES_MAX ? known[field] : texts([...known[field], ...later[field]]);
  return {
    ...known,
    names: all('names'),
    phones: all('phones'),
    numbers: all('numbers'),
    localNumbers: all('localNumbers'),
    storedEmails: all('storedEmails'),
    hasEmail: known.hasEmail || later.hasEmail,
    email: known.email || later.email,
    isRegistered: known.isRegistered || later.isRegistered,
  };
}

export function vendorNumbersIn({ numbers, localNumbers }: KnownCustomer): string[] {
  return numbers.filter((number) => !localNumbers.includes(number));
}

/** Whether the customer's id is an email address that its profile has never had, such as a sale's contact address. */
export function hasForeignId({ customerId, storedEmails }: KnownCustomer): boolean {
  return customerId.includes('@') && !isIdOwnAddress(customerId, storedEmails);
}

/**
 * Whether an earlier import has stored the record for this customer. A list's rows all have the same append id, so they
 * are compared by name.
 */
export function hasRecord(customer: KnownCustomer, record: PersonRecord): boolean {
  const { appendId, row } = mainAppendOf(record);
  if (row === undefined) return customer.events.some((event) => event.appendId === appendId);
  if (!customer.events.some(({ type }) => type === 'registered')) return false;
  if (record.person.name !== '') return hasName(customer, record.person);
  const isNameless = (event: RecordedEvent) =>
    event.type === 'registered' &&
    fieldOf(event, 'name') === undefined &&
    fieldOf(event, 'phone') !== undefined;
  return customer.names.length === 0 || customer.events.some(isNameless);
}

/** Like `hasRecord`, but a row must also be from the same list. A user's own mapping has the name only in its event. */
export function wasImportedTo(customer: KnownCustomer, record: PersonRecord): boolean {
  const { row, events } = mainAppendOf(record);
  if (row === undefined) return hasRecord(customer, record);
  const [name = record.person.name] = texts(events.filter(isAboutProfile).map((one) => fieldOf(one, 'name')));
  const isOnList = new ListHistory(customer.events.map(storedEventOf), row).own.length > 0;
  return isOnList && mayHaveName(customer, { name });
}

/** Whether the customer has had this name. `W. Claes` and `Claes, Wim` are both Wim Claes. */
export function hasName({ names }: Pick<KnownCustomer, 'names'>, { name }: Pick<Person, 'name'>): boolean {
  return names.some((other) => isSameName(name, other));
}

/** Like `hasName`, but a single word or initials do not count on either side. */
export function hasFullName({ names }: KnownCustomer, person: Person): boolean {
  const isFull = (name: string) => wordsOf(name).filter((word) => !/^[a-z]$/.test(word)).length > 1;
  return isFull(person.name) && hasName({ names: names.filter(isFull) }, person);
}

/** Like `hasName`, but also true if either name is missing. */
export function mayHaveName(customer: KnownCustomer, person: Pick<Person, 'name'>): boolean {
  return person.name === '' || customer.names.length === 0 || hasName(customer, person);
}

/**
 * Whether the customer has the person's phone number. If they match only without the country code, the names must match
 * too.
 */
export function hasPhone(customer: KnownCustomer, person: Person): boolean {
  const isLike = (phone: string) => mayBeSamePhone(phone, person.phone);
  return (
    customer.phones.includes(person.phone) || (customer.phones.some(isLike) && hasName(customer, person))
  );
}

function texts(values: readonly unknown[]): string[] {
  return [...new Set(values.filter((value): value is string => typeof value === 'string' && value !== ''))];
}
