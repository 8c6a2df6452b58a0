import { isSameLine, lineKey } from '../../../core/shop/sales/match-imported-order.js';
import { REPORTED_FIELD } from '../../../core/shop/sales/stored-report.js';
import { vendorOf } from '../../../core/shop/vendors.js';
import type { Person } from '../../../sources/person.js';
import { saleEventOf } from '../compare/sales/planned-ledger.js';
import { lineOf } from '../compare/sales/sale-record.js';
import type { NumberedAppend } from '../imported-append.js';
import { hasName, type KnownCustomer, mayHaveName } from './known-customer.js';
import { orderOf, type PersonRecord } from './person-record.js';

export function hasOrder({ events }: KnownCustomer, order: NumberedAppend, matches = isSameLine): boolean {
  const stored = events.find(({ appendId }) => appendId === order.appendId);
  return stored !== undefined && matches(saleEventOf(stored), lineOf(order));
}

/** Whether the order has moved from this customer to another buyer. */
export function hasLostOrder({ events }: KnownCustomer, { appendId }: NumberedAppend): boolean {
  const statements = events.map(({ metadata }) => Object(metadata[REPORTED_FIELD]));
  return statements.findLast(({ id, by }) => id === appendId && by !== 'ledger')?.move === 'out';
}

/**
 * Whether the record gives a stored order to a different buyer. A new email address alone does not, if the customer
 * number or the name still matches. WooCommerce is the exception, because there the billing email identifies the buyer.
 */
export function namesOtherBuyer(person: Person, holder: KnownCustomer): boolean {
  const { vendor, number, email, isIdChosen } = person;
  const hasNumbers = number !== '' && holder.numbers.length > 0;
  if (hasNumbers && !holder.numbers.includes(number)) return true;
  // A different id from `--customer-id` is more likely a wrong column than a new buyer, so the names decide.
  if (isIdChosen || email === '' || holder.storedEmails.includes(email)) return !mayHaveName(holder, person);
  return vendorOf(vendor).numbers === 'site' || !(hasNumbers || hasName(holder, person));
}

/**
 * Returns a key that finds the same order again in the file. Empty if there is no order, or if the user chose the id
 * column.
 */
export function orderKeyOf(record: PersonRecord): string {
  const order = record.person.isIdChosen ? undefined : orderOf(record);
  return order === undefined ? '' : lineKey(order.appendId, lineOf(order));
}
