/**
 * Decides whether a common customer number shows that a record belongs to a customer. A number of Shopify or Stripe is
 * enough. For WooCommerce and HubSpot, the name must match too if both sides have an email address. A local number needs
 * the full name, a phone number or an email address.
 */
import { normalPhone } from '../../../core/model/normal-forms.js';
import { fieldOf, isAboutProfile } from '../../../core/shop/profile/lists/list-history.js';
import { isFiledWithOthers } from '../../../core/shop/vendor-customer-numbers.js';
import { hasUniqueNumbers, isProvider, vendorOf } from '../../../core/shop/vendors.js';
import { derivedCustomerId, type Person } from '../../../sources/person.js';
import {
  hasFullName,
  hasName,
  hasRecord,
  type KnownCustomer,
  mayHaveName,
  vendorNumbersIn,
} from './known-customer.js';
import { isListRow, type PersonRecord } from './person-record.js';

export function provesNumber(customer: KnownCustomer, record: PersonRecord): boolean {
  const { person } = record;
  if (isLocalMatch(customer, person)) return provesLocalNumber(customer, record);
  const hasOtherAddress =
    person.contact === undefined && person.email !== '' && person.email !== customer.email;
  if (
    isProvider(person.vendor) &&
    hasOtherAddress &&
    isFiledWithOthers({ vendor: person.vendor!, number: person.number }, customer.events)
  )
    return false;
  return (
    hasUniqueNumbers(vendorOf(person.vendor)) || hasName(customer, person) || hasNoConflict(customer, person)
  );
}

/** Whether the number is local on either side, so that it may come from two systems. */
export function isLocalMatch(customer: KnownCustomer, { number, isNumberLocal }: Person): boolean {
  return isNumberLocal === true || customer.localNumbers.includes(number);
}

/** Whether a list's row has the customer's number, but neither a name nor an email address that it has ever had. */
export function sharesOnlyNumber(customer: KnownCustomer, record: PersonRecord): boolean {
  const { person } = record;
  return (
    isListRow(record) &&
    (customer.numbers.includes(person.number) || customer.customerId === person.number) &&
    !customer.storedEmails.includes(person.email) &&
    !mayHaveName(customer, person)
  );
}

/** Derives a customer id from the record's number. A list's local number needs the name too. These ids are stored. */
export function idFromNumber(record: PersonRecord): string {
  const { vendor, source, number, isNumberLocal, name, phone } = record.person;
  if (!isNumberLocal) return derivedCustomerId(vendor, source, number);
  return isListRow(record)
    ? derivedCustomerId(vendor, source, number, name || phone)
    : localBuyerId(record.person);
}

/** The derived id for sales that name their buyer only by a local number. */
export function localBuyerId({ vendor, source, number }: Person): string {
  return derivedCustomerId(vendor, source, number, '');
}

function provesLocalNumber(customer: KnownCustomer, record: PersonRecord): boolean {
  const { person } = record;
  if (sharesContact(customer, person) || (!isListRow(record) && hasRecord(customer, record))) return true;
  const areLists = isListRow(record) && customer.isRegistered;
  // A stored row may have nothing to compare, as after a redaction.
  if (areLists) return person.email === '' && isAnonymous(customer);
  const meetsVendor =
    hasUniqueNumbers(vendorOf(person.vendor)) &&
    (!person.isNumberLocal || vendorNumbersIn(customer).includes(person.number));
  // A system's sales often name their customer only by its number in that system's list.
  return !meetsVendor && hasNoConflict(customer, person);
}

/** Two long lists have many rows with the same number and first name, so that alone never passes on an address. */
function sharesContact(customer: KnownCustomer, person: Person): boolean {
  const sharesPhone = person.phone !== person.number && customer.phones.includes(person.phone);
  if (person.email === '' && !customer.hasEmail) return sharesPhone || hasName(customer, person);
  const sharesAddress = customer.storedEmails.includes(person.email);
  return hasFullName(customer, person) || ((sharesPhone || sharesAddress) && mayHaveName(customer, person));
}

function isAnonymous({ names, hasEmail, events }: KnownCustomer): boolean {
  const phones = events.filter(isAboutProfile).map((event) => fieldOf(event, 'phone'));
  return (
    names.length === 0 &&
    !hasEmail &&
    !phones.some((phone) => typeof phone === 'string' && normalPhone(phone) !== '')
  );
}

/** Whether one side has no email address, and the names do not conflict. */
function hasNoConflict(customer: KnownCustomer, person: Person): boolean {
  return (person.email === '' || !customer.hasEmail) && mayHaveName(customer, person);
}
