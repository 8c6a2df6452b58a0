import type { RemainingRecords } from '../deletion-details.js';
import { isActive, isCharge, type LedgerEntry } from './sales/ledger-entry.js';
import { placesOrder } from './sales/match-orders.js';
import { mayBeSameOrder, saleNameOf } from './sales/suppression-names.js';
import type { VendorNumber } from './vendor-customer-numbers.js';

/** @param deleted `name` is an order's name from `saleNameOf`, or an account's from `accountTextOf` */
export function remainingRecords(
  entries: readonly LedgerEntry[],
  numbers: readonly Pick<VendorNumber, 'vendor' | 'number'>[],
  deleted: readonly { readonly kind: string; readonly name: string }[],
): RemainingRecords {
  const deletedOrders = deleted.filter(({ kind, name }) => kind === 'order' && name !== '');
  const held = entries.filter(isActive);
  const orders = held.filter(placesOrder).filter((entry) => {
    const sale = saleNameOf(entry);
    return !deletedOrders.some(({ name }) => mayBeSameOrder(sale, name));
  });
  const payments = held.filter((entry) => entry.kind === 'payment' && isCharge(entry));
  const lastSaleAtMs = [...orders, ...payments].reduce((last, { seenAtMs }) => Math.max(last, seenAtMs), 0);
  return {
    orders: new Set(orders.map(({ key, id }) => key ?? id)).size,
    payments: payments.length,
    ...(lastSaleAtMs > 0 && { lastSaleAtMs }),
    accounts: [...new Set(numbers.map(accountTextOf))].filter(
      (text) => !deleted.some(({ name }) => name === text),
    ),
  };
}

export function accountTextOf({ vendor, number }: Pick<VendorNumber, 'vendor' | 'number'>): string {
  return `${vendor} ${number}`;
}
