/** A record of the file as the resolve stage sees it, and the customer that is chosen for it. */

import type { RingfoldError } from '../../../core/errors.js';
import { normalEmail } from '../../../core/model/normal-forms.js';
import { isEmail } from '../../../core/shop/email-address.js';
import { plainNumber } from '../../../core/shop/profile/lists/shopify-ids.js';
import type { Person } from '../../../sources/person.js';
import { type Occurrence, occurrenceIn } from '../../../sources/record-time.js';
import { type NumberedAppend, placeOf } from '../imported-append.js';

/** The appends of one record of the file. */
export interface PersonRecord {
  readonly person: Person;
  readonly appends: NumberedAppend[];
  /** The node's refusal, if the record has no usable id. The record is then a bad line. */
  readonly failure?: RingfoldError;
}

/** The customer that gets a record. */
export interface Resolution {
  readonly customerId: string;
  /** The customer is not stored, and has its id from this record. */
  readonly isNew?: boolean;
  /** Other customers that are the same person, and are to be linked. */
  readonly duplicateIds?: readonly string[];
  /** Somebody else has or had the record's email address, so it must link nobody. */
  readonly isAddressOfOther?: boolean;
  /** The customer's id is an address that it has never had, so it must not claim that address. */
  readonly hasForeignId?: boolean;
  /** An earlier release may have stored several people in this customer, so it must claim none of their identifiers. */
  readonly isMixed?: boolean;
  /** Set if the customer must claim the record's email address, which another customer has merely as its id. */
  readonly claimsAddress?: boolean;
  /** For a sale with both a shop account and a contact address: which of the two the chosen customer belongs to. */
  readonly buyer?: 'account' | 'contact';
}

/** Matches a customer id that is a phone number. Unlike a customer number, it begins with `+`, `(` or `0`. */
export const PHONE_ID = /^[+(0][\d ()./-]+$/;
/** The form of the ids that `identify` makes for known customers. */
const OPAQUE_ID = /^cus_[0-9a-f]{32}$/;

export function idOf({ appends }: PersonRecord): string {
  return appends[0]!.customerId;
}

export function orderOf({ appends }: PersonRecord): NumberedAppend | undefined {
  return appends.find(({ events }) => events[0]?.type === 'order-placed');
}

export function isListRow({ appends }: PersonRecord): boolean {
  return appends[0]!.row !== undefined;
}

/** Whether the record is a list's row with a customer id of the user's choice, other than an address. */
export function isAccountRow(record: PersonRecord): boolean {
  return isListRow(record) && record.person.isIdChosen && !isEmail(idOf(record));
}

/** The record's order, or else its payment or its row. */
export function mainAppendOf(record: PersonRecord): NumberedAppend {
  return orderOf(record) ?? record.appends[0]!;
}

export function occurrenceOf(appends: readonly NumberedAppend[]): Occurrence {
  return occurrenceIn(appends.flatMap((append) => append.events));
}

export interface RecordTime extends Occurrence {
  /** When a list's row had its email address, which may be long after the registration. */
  readonly asOf?: Date | undefined;
}

/** @param asOf the time of the export */
export function timeOf(record: PersonRecord, asOf: Date | undefined): RecordTime {
  return { ...occurrenceOf(record.appends), asOf: isListRow(record) ? asOf : undefined };
}

/**
 * Returns the record's person. Without a ready mapping, only its email address is known, from the id or a profile
 * event.
 */
export function personOf(appends: readonly NumberedAppend[], source: string): Person {
  const { person, customerId } = appends[0]!;
  if (person?.vendor !== undefined) return person;
  const inProfile = appends
    .flatMap(({ aggregate, events }) => (aggregate === 'customer' ? events : []))
    .filter(({ type }) => type === 'registered' || type === 'email-changed')
    .map(({ data }) => Object(data).email);
  const email = [customerId, ...inProfile].find((text) => typeof text === 'string' && isEmail(text));
  return {
    email: normalEmail(email ?? ''),
    phone: '',
    writtenPhone: '',
    name: '',
    number: '',
    vendor: undefined,
    source,
    isIdChosen: true,
  };
}

/** Whether the id is an email address, or an opaque id that `identify` has generated. */
export function standsForAddress(customerId: string): boolean {
  return customerId.includes('@') || OPAQUE_ID.test(customerId);
}

/**
 * Whether the id is a guest's: it is opaque, or was taken from an email address, a phone number or a customer number.
 * Any other id is the user's own account id.
 */
export function isGuestId(customerId: string, { number, isIdChosen }: Person): boolean {
  return (
    standsForAddress(customerId) ||
    (!isIdChosen && (plainNumber(customerId) === number || PHONE_ID.test(customerId)))
  );
}

/** Whether a record comes after the given line, in the order of the import. False if there is no such line. */
export function isAfter(
  [first]: readonly NumberedAppend[],
  line: Pick<NumberedAppend, 'lineNumber' | 'record'> | undefined,
): boolean {
  return line !== undefined && placeOf(first!) > placeOf(line);
}
