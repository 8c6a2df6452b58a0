/** Net sales in the list of persons. The state gives them for most persons, and the ledger for the rest. */
import type { ListedPerson } from '../../core/person-directory.js';
import type { OrdersPage, OrdersRequest } from '../../core/reports.js';
import type { Spend } from '../../core/shop/customer-state.js';

/** Undefined if they depend on which order each refund or cancellation belongs to. The state does not know that. */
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
  // A count reads the row and the orders apart, and a link or a removal may come between them.
  if (page?.personId !== row.id || page.isPartial) return row;
  const spend = row.spend?.map((sums) => ({
    ...sums,
    netSalesMinor: page.netSales.find(({ currency }) => currency === sums.currency)?.amountMinor ?? 0,
  }));
  return { ...row, spend };
}
