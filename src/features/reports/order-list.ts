/** Sorts a person's orders, newest first, and divides them into pages. */
import { z } from 'zod';
import { RingfoldError } from '../../core/errors.js';
import type { ListedOrder, OrdersPage, OrdersRequest } from '../../core/shop/reports.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import type { OrderSums, SalesView } from '../../core/shop/sales/sales-view.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';

/**
 * @limit people Copies among a person's events that the list of orders names. It names the newest. The sums leave
 * out all copies.
 */
const COPIES_MAX = 5000;

export interface OrderList extends Pick<OrdersPage, 'orders' | 'netSales' | 'copies'> {
  /** How many events the person's streams have ever had. It tells which of two lists is newer. */
  readonly revisionCount: number;
}

/**
 * A page token names the next order, because an offset would shift with every new order. `skip` counts the orders with
 * the same time and id that were already returned.
 */
const TOKEN = z.object({
  placedAtMs: z.number().optional(),
  id: z.string(),
  skip: z.int().min(0),
  revisionCount: z.number(),
});
type Place = Pick<ListedOrder, 'placedAtMs' | 'id'>;

/** Builds the list of orders from a ledger's sales, one sale at a time. */
export class OrderListBuilder {
  readonly #orders: ListedOrder[] = [];
  readonly #netSales = new Map<string, number>();
  readonly #copies = new Set<SaleEvent>();

  add(view: SalesView): void {
    const netSales = this.#netSales;
    for (const order of view.orders) {
      const { currency, netSalesMinor } = order;
      this.#orders.push(listed(order));
      if (currency !== undefined) netSales.set(currency, (netSales.get(currency) ?? 0) + netSalesMinor);
    }
    for (const event of [...view.surplus, ...view.voided, ...view.correctedCopies()]) this.#copies.add(event);
  }

  list(revisionCount: number): OrderList {
    return {
      revisionCount,
      orders: this.#orders.sort(newestFirst),
      netSales: [...this.#netSales.keys()]
        .sort()
        .map((currency) => ({ currency, amountMinor: this.#netSales.get(currency)! })),
      copies: [...this.#copies]
        .sort((one, other) => other.occurredAtMs - one.occurredAtMs)
        .slice(0, COPIES_MAX)
        .map(({ customerId, revision }) => ({ customerId, revision })),
    };
  }
}

/** Returns one page of the list. @throws INVALID_ARGUMENT for a malformed page token */
export function pageOf(
  { orders, netSales, copies, revisionCount }: OrderList,
  { limit, pageToken }: OrdersRequest,
) {
  const start = pageToken === '' ? 0 : startOf(orders, pageToken);
  const end = start + limit;
  return {
    orders: orders.slice(start, end),
    orderCount: orders.length,
    netSales,
    copies: pageToken === '' ? copies : [],
    nextPageToken: end < orders.length ? tokenOf(orders, end, revisionCount) : '',
  };
}

function listed(order: OrderSums): ListedOrder {
  const dated = (atMs: number | undefined) => (atMs === UNDATED_AT_MS ? undefined : atMs);
  return {
    id: order.id ?? '',
    shop: order.shop,
    customerId: order.customerId,
    placedAtMs: dated(order.placedAtMs),
    cancelledAtMs: dated(order.cancelledAtMs),
    currency: order.currency ?? '',
    totalMinor: order.totalMinor,
    cancelledMinor: order.cancelledMinor,
    paidMinor: order.paidMinor,
    refundedMinor: order.refundedMinor,
    netSalesMinor: order.netSalesMinor,
    itemCount: order.itemCount,
    sources: order.sources,
    isDoubtful: order.isDoubtful,
  };
}

function newestFirst(one: Place, other: Place): number {
  return (
    (other.placedAtMs ?? 0) - (one.placedAtMs ?? 0) || Number(other.id > one.id) - Number(other.id < one.id)
  );
}

/** Returns how many orders sort before the given time and id. */
function countBefore(orders: readonly ListedOrder[], place: Place): number {
  let [low, high] = [0, orders.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (newestFirst(orders[middle]!, place) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function tokenOf(orders: readonly ListedOrder[], at: number, revisionCount: number): string {
  const { placedAtMs, id } = orders[at]!;
  const skip = at - countBefore(orders, orders[at]!);
  return Buffer.from(JSON.stringify({ placedAtMs, id, skip, revisionCount })).toString('base64url');
}

/** Whether the list is at least as new as the one that the token came from. */
export function canContinue({ revisionCount }: OrderList, pageToken: string): boolean {
  return revisionCount >= parsed(pageToken).revisionCount;
}

function startOf(orders: readonly ListedOrder[], pageToken: string): number {
  const place = parsed(pageToken);
  return countBefore(orders, place) + place.skip;
}

function parsed(pageToken: string): z.infer<typeof TOKEN> {
  try {
    return TOKEN.parse(JSON.parse(Buffer.from(pageToken, 'base64url').toString()));
  } catch (cause) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the page token is not from a list of orders: begin with the first page',
      { cause },
    );
  }
}
