/**
 * A payment, refund, cancellation or change belongs to its order, and stays out if the order was removed. A removal
 * suppresses no name for a part that it has never seen. But if the order had moved to the removed customer, the former
 * holder still has a voided entry. That entry shows the removal, because a move gives the order to its new holder first.
 */
import { isSameCharge } from './choose-payment-holder.js';
import { isActive, type LedgerEntry } from './ledger-entry.js';
import { areOtherShops, placesOrder } from './match-orders.js';
import { type Holding, isCopy, isSameEntry } from './order-holders.js';
import { isSameCheckout } from './order-identity.js';

/** Whether the entry is part of an order that has left the person, and that none of the customers has now. */
export function isPartOfRemovedOrder(main: LedgerEntry, holdings: readonly Holding[]): boolean {
  if (main.key === undefined || placesOrder(main)) return false;
  const ofPerson = holdings.flatMap(({ isLinked, entries }) => (isLinked ? entries : []));
  const isNamed = (entry: LedgerEntry) => placesOrder(entry) && entry.key === main.key;
  const left = ofPerson.filter((one) => one.move === 'out' && isNamed(one) && !areOtherShops(one, main));
  if (left.length === 0) return false;
  // The person may have another order with this number, or a payment that has stayed behind.
  const mayOwnPart = (entry: LedgerEntry) =>
    entry.numbers.some((number) => main.numbers.includes(number)) ||
    isSameCharge(entry, main) ||
    isSameEntry(entry, main);
  if (ofPerson.some((entry) => isActive(entry) && mayOwnPart(entry))) return false;
  // The number alone proves nothing about another customer's order.
  const isLeftOrder = (entry: LedgerEntry) =>
    left.some(
      (one) =>
        isCopy(entry, one) ||
        (isNamed(entry) && (isSameCheckout(entry, one) || (entry.id === one.id && entry.atMs === one.atMs))),
    );
  return !holdings.some(({ entries }) => entries.some((entry) => isActive(entry) && isLeftOrder(entry)));
}
