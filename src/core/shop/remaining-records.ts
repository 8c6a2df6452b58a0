import type { RemainingRecords } from './deletion-details.js';
import type { Identifier } from './people.js';
import { isActive, isCharge, type LedgerEntry } from './sales/ledger-entry.js';
import { placesOrder } from './sales/match-orders.js';
import { isSameById } from './sales/order-identity.js';
import { mayBeSameOrder, saleNameOf } from './sales/suppression-names.js';
import { VENDOR_NAMES } from './vendors.js';

/** @param deleted `name` is an order's name from `saleNameOf`, or an account's from `accountsAmong` */
export function remainingRecords(
  entries: readonly LedgerEntry[],
  identifiers: readonly Identifier[],
  deleted: readonly { readonly kind: string; readonly name: string }[],
): RemainingRecords {
  const deletedOrders = deleted.filter(({ kind, name }) => kind === 'order' && name !== '');
  const held = entries.filter(isActive);
  const isDeleted = (entry: LedgerEntry) =>
    deletedOrders.some(({ name }) => mayBeSameOrder(saleNameOf(entry), name));
  const placings = held.filter(placesOrder);
  const anonymised = placings.filter(isDeleted);
  // A renumbered order has an entry for each of its numbers.
  const orders = placings.filter(
    (entry) => !anonymised.some((one) => one === entry || isSameById(one, entry)),
  );
  const payments = held.filter((entry) => entry.kind === 'payment' && isCharge(entry));
  const lastSaleAtMs = [...orders, ...payments].reduce((last, { seenAtMs }) => Math.max(last, seenAtMs), 0);
  return {
    orders: new Set(orders.map(({ key, id }) => key ?? id)).size,
    payments: payments.length,
    ...(lastSaleAtMs > 0 && { lastSaleAtMs }),
    accounts: accountsAmong(identifiers).filter((text) => !deleted.some(({ name }) => name === text)),
  };
}

/** Returns the vendors' customer numbers, such as `stripe cus_42`. Their kinds begin with the vendor's name. */
export function accountsAmong(identifiers: readonly Identifier[]): string[] {
  return identifiers.flatMap(({ kind, value }) =>
    VENDOR_NAMES.filter((name) => name === kind.split('-')[0]).map((name) => `${name} ${value}`),
  );
}
