import { normalEmail, normalPhone, spelledEmail } from '../core/model/normal-forms.js';
import { buyerNames } from '../core/shop/buyer-emails.js';
import { isPlaceholderId } from '../core/shop/placeholder-ids.js';
import { numberKindOf } from '../core/shop/vendor-customer-numbers.js';
import { vendorOf } from '../core/shop/vendors.js';
import { hexText, utf8Bytes } from '../lib/binary/bytes.js';
import { shortSha256 } from '../lib/binary/sha256.js';
import { EMAIL } from './cells.js';
import type { MappedRecord } from './mapped-record.js';
import type { NamedMapping } from './ready/index.js';

/** A phone number with fewer digits is taken to be a placeholder or an extension. */
export const PHONE_DIGITS_MIN = 7;
/** Matches a real customer number. Texts like `N/A` and `NULL` must not make their records one customer. */
const VENDOR_NUMBER = /\d|cus_/;

/** What a record says about who its customer is. All appends of the record share one such object. */
export interface Person {
  /**
   * The email address and the phone number are normalised as in the built-in indexes. They are empty if the record has
   * none.
   */
  readonly email: string;
  readonly phone: string;
  /**
   * The sale's email address, if it is not that of the buyer's shop account. `email` has the same value until
   * `asAccount` replaces it.
   */
  readonly contact?: string;
  /** If `contact` is set: the shop account's own email address as the record spells it, or an empty string. */
  readonly ownEmail?: string;
  /** Set if `email` is only written on a sale with a local number. It is a contact if the buyer is known by another. */
  readonly mayBeContact?: boolean;
  /** The email address as the file spells it, if that differs from `email` in more than case. */
  readonly writtenEmail?: string;
  /** The phone number as the file spells it. */
  readonly writtenPhone: string;
  readonly name: string;
  /** The shop's own id of the customer; empty if the record has none. */
  readonly number: string;
  /** Set if nothing shows that `number` is the vendor's. It is then no identifier. */
  readonly isNumberLocal?: boolean | undefined;
  /** Shopify's global id for `number`, if the store has the identifier only in that form. */
  readonly globalId?: string;
  /** `shopify`, `stripe`, …; undefined for a user's own mapping. */
  readonly vendor: string | undefined;
  /** The value of `--source`. */
  readonly source: string;
  /** Whether the user chose the column of the customer id. */
  readonly isIdChosen: boolean;
}

/**
 * Returns the person's shop account as an identifier, such as `{ shopify: '7' }`. Each `--source` has its own kind of
 * identifier.
 */
export function accountOf(person: Person): Record<string, string> | undefined {
  return vendorOf(person.vendor).numbers === 'account' ? numberOf(person) : undefined;
}

/** Returns the payment provider's id of the payer as an identifier, such as `{ stripe: 'cus_1' }`. */
export function payerOf(person: Person): Record<string, string> | undefined {
  return vendorOf(person.vendor).numbers === 'payer' ? numberOf(person) : undefined;
}

function numberOf({
  vendor = '',
  source,
  number,
  globalId,
  isNumberLocal,
}: Person): Record<string, string> | undefined {
  const kind =
    number === '' || isNumberLocal ? undefined : numberKindOf({ vendor, shop: source, number }, shortSha256);
  return kind === undefined ? undefined : { [kind]: globalId ?? number };
}

/** Replaces a contact address in `email` with the shop account's own address, which may be empty. */
export function asAccount(person: Person): Person {
  return person.contact === undefined ? person : { ...person, email: normalEmail(person.ownEmail ?? '') };
}

/** Returns the contact address if the shop account has no address of its own. Call it on the result of `asAccount`. */
export function standInOf({ contact, email }: Person): string | undefined {
  return email === '' ? contact : undefined;
}

/** Whether the phone number is the record's only identifier. */
export function hasOnlyPhone({ email, number, phone, isIdChosen }: Person): boolean {
  return phone !== '' && email === '' && number === '' && !isIdChosen;
}

/** An id for a customer who cannot have the record's id. Ids are stored, so the derivation cannot change. */
export function derivedCustomerId(...parts: readonly unknown[]): string {
  return `cus_${hexText(shortSha256(utf8Bytes(JSON.stringify(parts))))}`;
}

/** The id for a vendor's customer whose number is already a stranger's id. Imports and webhooks must agree on it. */
export function idBesideLocalNumber(vendor: string | undefined, shop: string, number: string): string {
  return derivedCustomerId('account', vendor, shop, number);
}

/** Reads who a record's customer is. A user's own mapping gives at most an email address, from the customer id. */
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
  const writtenEmail = EMAIL.exec(cell('email') || customerId)?.[0] ?? '';
  const email = normalEmail(writtenEmail);
  const person: Person = {
    email,
    ...(email !== writtenEmail && email !== spelledEmail(writtenEmail) && { writtenEmail }),
    // Ignore a number with an extension. The index drops extensions, so colleagues would look like one person.
    phone: phone.length >= PHONE_DIGITS_MIN && !/[\p{L}#]/u.test(writtenPhone) ? phone : '',
    writtenPhone,
    name:
      `${cell('firstName')} ${cell('lastName')}`.trim() ||
      cell('billingName') ||
      (named.name.endsWith('-customers') ? cell('name') : ''),
    // WooCommerce gives all guests the number 0.
    number:
      number === '0' || (number !== customerId && (!VENDOR_NUMBER.test(number) || isPlaceholderId(number)))
        ? ''
        : number,
    isNumberLocal: named.hasLocalNumbers,
    vendor,
    source,
    isIdChosen: vendor === undefined || named.isIdChosen === true,
  };
  // Only a mapping with the column `ownEmail` can distinguish a contact address from the account's own.
  if (vendor === undefined || !Object.hasOwn(named.mapping.columns, 'ownEmail')) return person;
  if (person.isNumberLocal && person.email !== '' && cell('ownEmail') === '')
    return { ...person, mayBeContact: true };
  const { address } = buyerNames({
    hasAccount: (accountOf(person) ?? payerOf(person)) !== undefined,
    ownAddress: EMAIL.exec(cell('ownEmail'))?.[0],
    contact: person.email,
  });
  return normalEmail(address) === person.email
    ? person
    : { ...person, contact: person.email, ownEmail: address };
}
