/** Handles an email address that has passed from one person to another, as an office address can. */

import type { Evidence } from './candidate-customers.js';
import { hasName, hasRecord, type KnownCustomer, mayHaveName } from './known-customer.js';
import { idFromNumber } from './number-match.js';
import { isListRow, type PersonRecord, type Resolution } from './person-record.js';

/** The addresses in a list's rows, by customer number. */
export function currentAddresses(records: readonly PersonRecord[]): ReadonlyMap<string, string> {
  return new Map(records.filter(isListRow).map(({ person }) => [person.number, person.email]));
}

/**
 * Whether a list's row is about somebody else. Both the name and the customer number must differ, because one buyer
 * often uses several names.
 */
export function isOtherAccount(customer: KnownCustomer, record: PersonRecord): boolean {
  const { person } = record;
  return (
    isListRow(record) &&
    person.number !== '' &&
    customer.numbers.length > 0 &&
    !customer.numbers.includes(person.number) &&
    !mayHaveName(customer, person)
  );
}

/** Returns the record's customer if its address leads to somebody else, who had the address at another time. */
export function successorOf(
  record: PersonRecord,
  { own, byEmail, byNumber }: Evidence,
  addresses: ReadonlyMap<string, string>,
): Resolution | undefined {
  const { person } = record;
  const holder = own ?? byEmail[0];
  if (holder === undefined || holder === 'removed' || person.email === '' || person.isIdChosen)
    return undefined;
  const isOther = isOtherAccount(holder, record);
  if (isOther && byNumber !== undefined && hasName(byNumber, person))
    return { customerId: byNumber.customerId, isAddressOfOther: true };
  const listed = holder.numbers.map((number) => addresses.get(number)).find(Boolean);
  if ((listed ?? holder.email) === person.email || mayHaveName(holder, person)) return undefined;
  const successor = byEmail.find((customer) => hasName(customer, person));
  if (successor !== undefined && !hasRecord(holder, record))
    return { customerId: successor.customerId, isAddressOfOther: true };
  if (!isOther) return undefined;
  const customerId = idFromNumber(record);
  return { customerId, isNew: true, isAddressOfOther: true };
}
