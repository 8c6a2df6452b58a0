/** Net sales in the list of persons. The state gives them for most persons, and the ledger for the rest. */

import type { Spend } from '../../core/shop/customer-state.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import type { OrdersPage, OrdersRequest } from '../../core/shop/reports.js';

/**
 * Computes net sales from a state's sums. Returns undefined if they depend on which order each refund or cancellation
 * belongs to, because the state does not record that.
 */
export function netSalesInState({ placedMinor, cancelledMinor, refundedMinor }: Spend): number | undefined {
  return refundedMinor === 0 && cancelledMinor >= 0 ? placedMinor - cancelledMinor : undefined;
}

export function lacksNetSales({ spend = [] }: ListedPerson): boolean {
  return spend.some(({ netSalesMinor }) => netSalesMinor === undefined);
}

/**
 * Adds the net sales that the state could not give. They stay absent if the orders cannot be read in full, because one
 * person must not fail the list.
 */
export async function withNetSales(
  row: ListedPerson,
  listOrders: (request: OrdersRequest) => Promise<OrdersPage | undefined>,
): Promise<ListedPerson> {
  if (!lacksNetSales(row)) return row;
  const page = await listOrders({ who: row.id, limit: 1, pageToken: '' }).catch(() => undefined);
  // Ignore orders that are incomplete or belong to another person. A link or a removal may have come between reading
  // the row and reading the orders.
  if (page?.personId !== row.id || page.isPartial) return row;
  const spend = row.spend?.map((sums) => ({
    ...sums,
    netSalesMinor: page.netSales.find(({ currency }) => currency === sums.currency)?.amountMinor ?? 0,
  }));
  return { ...row, spend };
}
