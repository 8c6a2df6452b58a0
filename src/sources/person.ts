import { normalEmail, normalPhone } from '../core/model/normal-forms.js';
import { buyerNames } from '../core/shop/buyer-names.js';
import { numberKindOf } from '../core/shop/imported-numbers.js';
import { vendorOf } from '../core/shop/vendors.js';
import { hexText, utf8Bytes } from '../lib/bytes.js';
import { shortSha256 } from '../lib/sha256.js';
import { EMAIL } from './cells.js';
import type { MappedRecord } from './mapped-record.js';
import type { NamedMapping } from './ready/index.js';

/** Fewer digits are a placeholder or an extension. */
export const PHONE_DIGITS_MIN = 7;
/** Other texts, such as `N/A` and `NULL`, stand for a missing number, and must not join their records. */
const VENDOR_NUMBER = /\d|cus_/;

/** What a record says about who its customer is. All appends of the record share one such object. */
export interface Person {
  /** In the normal forms of the built-in indexes; empty if the record has none. */
  readonly email: string;
  readonly phone: string;
  /** Set if the record's address is only a contact beside an account. `email` is that address too, except after `asAccount`. */
  readonly contact?: string;
  /** Beside a contact: the account's own address as the record spells it, or empty. */
  readonly ownEmail?: string;
  /** The phone number as the file spells it. */
  readonly writtenPhone: string;
  readonly name: string;
  /** The shop's own id of the customer; empty if the record has none. */
  readonly number: string;
  /** Set if the store has the number as an identifier only in this form. */
  readonly globalId?: string;
  /** `shopify`, `stripe`, …; undefined for a user's own mapping. */
  readonly vendor: string | undefined;
  /** The value of `--source`. */
  readonly source: string;
  /** Whether the user chose the column of the customer id. */
  readonly isIdChosen: boolean;
}

/** The person's account as an identifier. Each `--source` is a shop, and so a kind, of its own. */
export function accountOf(person: Person): Record<string, string> | undefined {
  return vendorOf(person.vendor).numbers === 'account' ? numberOf(person) : undefined;
}

/** A provider's id of the payer as an identifier. */
export function payerOf(person: Person): Record<string, string> | undefined {
  return vendorOf(person.vendor).numbers === 'payer' ? numberOf(person) : undefined;
}

function numberOf({ vendor = '', source, number, globalId }: Person): Record<string, string> | undefined {
  const kind = number === '' ? undefined : numberKindOf({ vendor, shop: source, number }, shortSha256);
  return kind === undefined ? undefined : { [kind]: globalId ?? number };
}

/** Returns the person as its account names it: with its own address or none, in place of a contact. */
export function asAccount(person: Person): Person {
  return person.contact === undefined ? person : { ...person, email: normalEmail(person.ownEmail ?? '') };
}

/** After `asAccount`: returns the contact if it may stand in for the account's address. */
export function standInOf({ contact, email }: Person): string | undefined {
  return email === '' ? contact : undefined;
}

/** Whether the phone number is the record's only identifier. */
export function hasOnlyPhone({ email, number, phone, isIdChosen }: Person): boolean {
  return phone !== '' && email === '' && number === '' && !isIdChosen;
}

/** An id for a customer who cannot have the record's id. Ids are stored, so the derivation cannot change. */
export function derivedCustomerId(...facts: readonly unknown[]): string {
  return `cus_${hexText(shortSha256(utf8Bytes(JSON.stringify(facts))))}`;
}

/** Only the ready mappings have known names for these columns. */
export function readPerson(
  record: MappedRecord,
  named: NamedMapping,
  customerId: string,
  source: string,
): Person {
  const { vendor } = named;
  const cell = (column: string) => (vendor === undefined ? '' : record.text(column));
  const writtenPhone = cell('phone');
  const phone = normalPhone(writtenPhone);
  const number = vendor === undefined || cell('customerNumber') === '' ? '' : record.code('customerNumber');
  const person: Person = {
    email: normalEmail(EMAIL.exec(cell('email') || customerId)?.[0] ?? ''),
    // Colleagues share a number and differ in the extension, which the index drops.
    phone: phone.length >= PHONE_DIGITS_MIN && !/[\p{L}#]/u.test(writtenPhone) ? phone : '',
    writtenPhone,
    name:
      `${cell('firstName')} ${cell('lastName')}`.trim() ||
      cell('billingName') ||
      (named.name.endsWith('-customers') ? cell('name') : ''),
    // WooCommerce gives all guests the number 0.
    number: number === '0' || (number !== customerId && !VENDOR_NUMBER.test(number)) ? '' : number,
    vendor,
    source,
    isIdChosen: vendor === undefined || named.isIdChosen === true,
  };
  // Only the sales of these vendors can have a contact beside the address of their account.
  if (vendor === undefined || !Object.hasOwn(named.mapping.columns, 'ownEmail')) return person;
  const { address } = buyerNames({
    hasAccount: (accountOf(person) ?? payerOf(person)) !== undefined,
    ownAddress: EMAIL.exec(cell('ownEmail'))?.[0],
    contact: person.email,
  });
  return normalEmail(address) === person.email
    ? person
    : { ...person, contact: person.email, ownEmail: address };
}
