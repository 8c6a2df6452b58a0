/** Writes an order as its shop shows it. */
import { groupBy } from '../../../../../src/lib/collections/group-by.js';
import { sum, totalOf } from '../sales/history.js';
import { iso, major } from '../sales/render.js';
import { hasAmbiguousRefund } from './exceptions.js';
import {
  booksOf,
  dueOf,
  itemsOf,
  keptOf,
  type Order,
  type OrderState,
  outstandingOf,
  refundedBy,
  type Sale,
} from './history.js';

export function orderObject(sale: Sale, state: OrderState): object {
  return sale.order!.vendor === 'shopify' ? shopifyOrder(sale, state) : wooCommerceOrder(sale, state);
}

function shopifyOrder(sale: Sale, state: OrderState): object {
  const order = sale.order!;
  const { email = null, account } = state.buyer;
  const isCancelled = state.status === 'cancelled';
  const lineId = (sku: string) => order.id * 100 + state.lines.findIndex((line) => line.sku === sku);
  const unlistedMinor = isCancelled || subtractsEveryRefund(order) ? 0 : refundedBy(state, 'goodwill');
  return {
    id: order.id,
    name: `#${order.number}`,
    email,
    customer: account === undefined ? null : { id: Number(account), email },
    created_at: iso(order.createdAtMs),
    processed_at: iso(order.placedAtMs),
    updated_at: iso(state.atMs),
    cancelled_at: iso(state.cancelledAtMs) || null,
    financial_status: financialStatus(state),
    currency: sale.currency,
    total_price: major(sale, totalOf(state.lines)),
    current_total_price: major(sale, dueOf(state) + unlistedMinor),
    total_outstanding: major(sale, outstandingOf(state)),
    payment_gateway_names: ['stripe'],
    line_items: state.lines.map((line) => ({
      id: lineId(line.sku),
      sku: line.sku,
      quantity: line.quantity,
      current_quantity: isCancelled ? 0 : keptOf(line),
      price: major(sale, line.priceMinor),
    })),
    refunds: shopifyRefunds(state).map(({ atMs, amountMinor, items, cause }, at) => ({
      id: order.id * 100 + at,
      created_at: iso(atMs),
      processed_at: iso(atMs),
      refund_line_items: items.map((item) => ({
        line_item_id: lineId(item.sku),
        quantity: item.quantity,
        subtotal: Number(major(sale, totalOf([item]))),
        total_tax: 0,
        restock_type: cause === 'return' ? 'return' : 'cancel',
      })),
      transactions:
        amountMinor === 0 ? [] : [{ kind: 'refund', status: 'success', amount: major(sale, amountMinor) }],
      order_adjustments:
        items.length === 0 ? [{ kind: 'refund_discrepancy', amount: major(sale, -amountMinor) }] : [],
    })),
  };
}

/** Shopify does not say whether a refund without items lowers the current total, so half of the orders show each. */
function subtractsEveryRefund(order: Order): boolean {
  return hasAmbiguousRefund(order) || totalOf(order.states[0]!.lines) % 200 === 0;
}

/** One action is one refund, with its items and its money. */
function shopifyRefunds({ refunds }: OrderState) {
  return [...groupBy(refunds, ({ atMs }) => atMs).values()].map((parts) => ({
    ...parts[0]!,
    amountMinor: sum(parts.map(({ amountMinor }) => amountMinor)),
    items: parts.flatMap(({ items }) => items),
  }));
}

function financialStatus(state: OrderState): string {
  if (state.paidMinor === 0) return state.status === 'cancelled' ? 'voided' : 'pending';
  if (outstandingOf(state) > 0) return 'partially_paid';
  if (refundedBy(state) === 0) return 'paid';
  return refundedBy(state) < state.paidMinor ? 'partially_refunded' : 'refunded';
}

/** The export's total and balance both include removed items. */
export function shopifyRows(sale: Sale, state: OrderState): object[] {
  const order = sale.order!;
  const firstRow = {
    Id: order.id,
    'Financial Status': financialStatus(state),
    Currency: sale.currency,
    Total: major(sale, totalOf(state.lines)),
    'Outstanding Balance': major(sale, totalOf(state.lines) - state.paidMinor),
    'Refunded Amount': major(sale, refundedBy(state)),
    'Paid at': iso(state.paidAtMs),
    'Cancelled at': iso(state.cancelledAtMs),
    'Payment Method': 'Stripe',
    'Payment Reference': referenceOf(sale, state) ?? '',
  };
  return state.lines.map(({ sku, quantity, priceMinor }, at) => ({
    Name: `#${order.number}`,
    Email: state.buyer.email,
    'Created at': iso(order.placedAtMs),
    ...(at === 0 && firstRow),
    'Lineitem quantity': quantity,
    'Lineitem sku': sku,
    'Lineitem price': major(sale, priceMinor),
  }));
}

function wooCommerceOrder(sale: Sale, state: OrderState): object {
  const order = sale.order!;
  const utc = (timeMs: number | undefined) => iso(timeMs).slice(0, -1) || null;
  return {
    id: order.id,
    number: order.number,
    status: wooCommerceStatus(state),
    currency: sale.currency,
    total: major(sale, totalOf(itemsOf(state))),
    customer_id: Number(state.buyer.account ?? 0),
    date_created_gmt: utc(order.createdAtMs),
    date_modified_gmt: utc(state.atMs),
    date_paid_gmt: utc(state.paidAtMs),
    payment_method: 'stripe',
    transaction_id: referenceOf(sale, state) ?? '',
    billing: { email: state.buyer.email },
    line_items: itemsOf(state).map((item) => ({
      sku: item.sku,
      quantity: item.quantity,
      total: major(sale, totalOf([item])),
    })),
    refunds: state.refunds
      .filter(({ amountMinor }) => amountMinor > 0)
      .map(({ amountMinor }) => ({ total: major(sale, -amountMinor) })),
  };
}

function wooCommerceStatus(state: OrderState): string {
  if (state.status !== 'open') return state.status === 'trashed' ? 'trash' : state.status;
  if (state.paidMinor === 0) return 'pending';
  if (outstandingOf(state) !== 0) return 'on-hold';
  return dueOf(state) === 0 ? 'refunded' : 'processing';
}

function referenceOf({ charge }: Sale, { paidMinor }: OrderState): string | undefined {
  return paidMinor > 0 ? charge?.id : undefined;
}

/** A report has no status, so it states a failed or trashed order as cancelled. */
export function reportedOrder(sale: Sale, state: OrderState) {
  const { currency } = sale;
  const order = sale.order!;
  const paymentId = referenceOf(sale, state);
  return {
    id: order.vendor === 'shopify' ? `#${order.number}` : order.number,
    placedAt: new Date(order.placedAtMs),
    currency,
    ...booksOf(order, state),
    items: itemsOf(state).map(({ sku, quantity, priceMinor }) => ({
      sku,
      quantity,
      price: { amountMinor: priceMinor, currency },
    })),
    ...(paymentId !== undefined && { paymentId }),
    ...(state.status !== 'open' && { cancelledAt: new Date(state.cancelledAtMs ?? state.atMs) }),
  };
}
