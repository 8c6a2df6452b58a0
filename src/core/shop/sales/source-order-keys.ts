/**
 * The keys by which a plain append finds out whether a source has its sale too. An appended order has no internal id,
 * so it is matched only by its number (`match-orders.ts`).
 */
import { isKnownSource } from '../vendors.js';
import { indexKeyOf, orderKey } from './payment-references.js';
import { entryKindOf, type SaleEvent } from './report.js';
import { parseSaleData } from './sale-data.js';
import { storedReportOf } from './stored-report.js';

/** Stands in for the append id, which an index does not get. Only a derived id can make an event count as a source's. */
const ANY_DERIVED_ID = '00000000-0000-8000-8000-000000000000';

/** Stands for the order of a payment that names none. No order has this key, because `orderKey` trims an id. */
export const NO_ORDER_KEY = ' ';

/** Returns the keys of an event that may be a source's. Raise the index's version when an order's keys change. */
export function sourceOrderKeysOf(event: Omit<SaleEvent, 'appendId'>): string[] {
  const { type, metadata, occurredAtMs, isImported } = event;
  // Most appends end here, before their data is parsed.
  if (!isImported && Object.keys(metadata).length === 0) return [];
  const { data } = event;
  const { entrance, source, lines } = storedReportOf({
    type,
    data,
    metadata,
    occurredAtMs,
    isImported,
    appendId: ANY_DERIVED_ID,
  });
  const order = lines.find((line) => entryKindOf(line.type) === 'order');
  if (entrance === 'append') return [];
  if (order !== undefined) return [...orderKeysIn(order.data), ...orderKeysIn(data)];
  // A shop's money comes with its order, and the index `payment` has the charges. Other money may be for an appended order.
  const mayLackOrder = entrance === 'tracking' || (entrance === 'file' && !isKnownSource(source));
  return mayLackOrder ? [orderKeysIn(data)[0] ?? NO_ORDER_KEY] : [];
}

/** Returns the key of an event's order id, if it has one. */
export function orderKeysIn(data: unknown): string[] {
  const { orderId } = parseSaleData(data);
  return orderId === undefined ? [] : [indexKeyOf(orderKey(orderId))];
}
