import { isSameLine, lineKey } from '../../../core/shop/sales/same-line.js';
import { saleEventOf } from '../compare/sales/planned-stream.js';
import { lineOf } from '../compare/sales/sale-record.js';
import type { NumberedAppend } from '../imported-append.js';
import type { KnownCustomer } from './known-customer.js';
import type { PersonRecord } from './person-record.js';
import { orderOf } from './record-facts.js';

export function hasOrder({ events }: KnownCustomer, order: NumberedAppend, matches = isSameLine): boolean {
  const stored = events.find(({ appendId }) => appendId === order.appendId);
  return stored !== undefined && matches(saleEventOf(stored), lineOf(order));
}

/** Empty unless the record is a shop's order. */
export function orderKeyOf(record: PersonRecord): string {
  const order = record.person.isIdChosen ? undefined : orderOf(record);
  return order === undefined ? '' : lineKey(order.appendId, lineOf(order));
}
