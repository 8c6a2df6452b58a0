/** The right sums. The oracle sees only the final state of each sale, and no statement or delivery. */
import { sum } from '../sales/history.js';
import { booksOf, itemsOf, refundedOf, type Sale, stateOf } from './history.js';

export interface Sums {
  readonly netSalesMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
}

/** The shop and the provider state the same money, so the higher sum counts. */
export function rightSumsOf({ order, charge }: Sale): Sums {
  const charged = charge && stateOf(charge);
  const lostMinor = charged?.dispute?.status === 'lost' ? charged.dispute.amountMinor : 0;
  const books = order && booksOf(order, stateOf(order));
  const paidMinor = Math.max(books?.paidMinor ?? 0, charge?.amountMinor ?? 0);
  const refundedMinor = Math.max(books?.refundedMinor ?? 0, charged ? refundedOf(charged) + lostMinor : 0);
  if (order === undefined) return { netSalesMinor: 0, paidMinor, refundedMinor };
  const { totalMinor } = books!;
  const cancelledMinor = stateOf(order).status === 'open' ? 0 : totalMinor;
  return { netSalesMinor: totalMinor - Math.max(cancelledMinor, refundedMinor), paidMinor, refundedMinor };
}

/** The items of a live order, like `1001 2 tea`. */
export function rightItemsOf({ order }: Sale): string[] {
  if (order === undefined || stateOf(order).status !== 'open') return [];
  return itemsOf(stateOf(order)).map(({ quantity, sku }) => `${order.number} ${quantity} ${sku}`);
}

export function addUp(all: readonly Sums[]): Sums {
  return {
    netSalesMinor: sum(all.map((one) => one.netSalesMinor)),
    paidMinor: sum(all.map((one) => one.paidMinor)),
    refundedMinor: sum(all.map((one) => one.refundedMinor)),
  };
}
