/**
 * Matches records to customers by phone number. The rules are strict, because families share numbers and a wrong match
 * cannot be undone.
 */

import type { Person } from '../../../sources/person.js';
import { hasName, hasPhone, type KnownCustomer, mayHaveName } from './known-customer.js';
import { isListRow, type PersonRecord, PHONE_ID } from './person-record.js';

export function sharesPhone(customer: KnownCustomer, person: Person): boolean {
  return (
    customer.mergedInto === undefined &&
    hasPhone(customer, person) &&
    // If both have a customer number, the shop treats them as two customers.
    (person.number === '' || customer.numbers.length === 0) &&
    (!person.isIdChosen || PHONE_ID.test(customer.customerId))
  );
}

/**
 * Whether the record may join a customer with the same phone number. If one side has an email address, the other must
 * consist only of orders under the same name. Otherwise a relative's consents or address could end up in that profile.
 */
export function mayJoinByPhone(customer: KnownCustomer, record: PersonRecord): boolean {
  const { person } = record;
  if (customer.hasEmail)
    return person.email === '' && person.number === '' && !isListRow(record) && hasName(customer, person);
  if (person.email === '') return mayHaveName(customer, person);
  const { isRegistered, numbers, names } = customer;
  const isSameName = names.length > 0 && names.every((name) => hasName({ names: [name] }, person));
  return !isRegistered && numbers.length === 0 && isSameName;
}

/** Chooses among the customers that share the record's phone number. Undefined if none or several fit. */
export function ownerByPhone(
  customers: readonly KnownCustomer[],
  record: PersonRecord,
): KnownCustomer | undefined {
  const { person } = record;
  const possible = customers.filter((customer) => mayJoinByPhone(customer, record));
  const named = possible.filter((one) =>
    person.name === '' ? one.names.length === 0 : hasName(one, person),
  );
  const phoneOnly = named.filter(({ hasEmail, numbers }) => !hasEmail && numbers.length === 0);
  // Without a name, the record could belong to anybody who has the number.
  const isOpen = person.name === '' && customers.length > 1;
  return [isOpen ? [] : possible, named, phoneOnly].find(({ length }) => length === 1)?.[0];
}

/** Detects a customer in which an earlier release may have mixed up several people who share a phone number. */
export function mayBeSeveralPeople(customer: KnownCustomer, person: Person): boolean {
  const { customerId, storedEmails, names } = customer;
  return (
    PHONE_ID.test(customerId) &&
    storedEmails.length > 1 &&
    names.some((name) => !hasName({ names: [name] }, person))
  );
}
