/** Writes a statement as its source would: a record of a file, a tracked message or a call. */
import type { Client } from '../../../../src/client/index.js';
import { table } from '../../../support/shop-exports.js';
import { type Charge, type Order, orderAt, refundsOf, returnsOf, sumUntil } from './history.js';
import type { Link, Statement } from './statements.js';

export interface FilePart {
  readonly kind: 'file';
  readonly vendor: 'shopify' | 'woocommerce' | 'stripe';
  readonly options: readonly string[];
  readonly records: readonly object[];
}

export type Input =
  | FilePart
  | Link
  | { readonly kind: 'report'; readonly report: Parameters<Client['report']>[0] }
  | { readonly kind: 'track'; readonly message: object };

export function render(statement: Statement, importOptions: readonly string[] = []): Input {
  const { order, asOfMs } = statement;
  const asOf = new Date(asOfMs);
  const options = ['--as-of', iso(asOfMs), ...importOptions];
  const { name: shop, vendor } = order.shop;
  switch (statement.kind) {
    case 'shop-row': {
      const shown = { ...order, email: statement.email };
      const records = vendor === 'shopify' ? shopifyRows(shown, asOfMs) : [wooCommerceOrder(shown, asOfMs)];
      return { kind: 'file', vendor, options: shop ? [...options, '--source', shop] : options, records };
    }
    case 'provider-row':
      return {
        kind: 'file',
        vendor: 'stripe',
        options,
        records: [stripeRow(order, statement.charge, asOfMs)],
      };
    case 'order-report': {
      const { source, who } = statement;
      return {
        kind: 'report',
        report: { source, ...(shop && { shop }), ...who, asOf, order: reportedOrder(statement) },
      };
    }
    case 'payment-report': {
      const { who, charge, hasSums, hasShop } = statement;
      const payment = {
        id: charge.id,
        currency: order.currency,
        amountMinor: charge.amountMinor,
        paidAt: new Date(charge.atMs),
        ...(charge.namesOrder && { orderId: order.number }),
        ...(hasSums && { refundedMinor: sumUntil(returnsOf(charge), asOfMs) }),
      };
      return {
        kind: 'report',
        report: { source: 'stripe', ...(hasShop && shop && { shop }), ...who, asOf, payment },
      };
    }
    case 'refund-report': {
      const { id, amountMinor } = statement.refund;
      const refund = {
        id,
        currency: order.currency,
        amountMinor,
        refundedAt: asOf,
        paymentId: statement.charge.id,
        ...(statement.hasOrder && { orderId: order.number }),
      };
      return { kind: 'report', report: { source: 'stripe', ...statement.who, asOf, refund } };
    }
    default: {
      const { kind: event, userId } = statement;
      const messageId = `${shop ?? 'main'}-${order.number}-${asOfMs}`;
      const properties = { order_id: order.number, ...trackedProperties(statement) };
      return { kind: 'track', message: { event, userId, messageId, timestamp: iso(asOfMs), properties } };
    }
  }
}

/** @param parts of one vendor */
export function fileOf(parts: readonly FilePart[]): string {
  const records = parts.flatMap((part) => part.records);
  return parts[0]!.vendor === 'woocommerce' ? JSON.stringify(records) : table(records.map(Object));
}

function iso(timeMs: number | undefined): string {
  return timeMs === undefined ? '' : new Date(timeMs).toISOString().replace('.000', '');
}

function major({ currency }: Order, amountMinor: number): string {
  return currency === 'JPY' ? String(amountMinor) : (amountMinor / 100).toFixed(2);
}

function shopifyRows(order: Order, asOfMs: number): object[] {
  const now = orderAt(order, asOfMs);
  const firstRow = {
    'Financial Status': financialStatus(now),
    Currency: order.currency,
    Total: major(order, now.totalMinor),
    'Outstanding Balance': major(order, now.totalMinor - now.paidMinor),
    'Refunded Amount': major(order, now.refundedMinor),
    'Paid at': iso(now.paidAtMs),
    'Cancelled at': iso(now.cancelledAtMs),
    'Payment Method': 'Stripe',
    'Payment Reference': now.paymentId ?? '',
  };
  return now.items.map(({ sku, quantity, priceMinor }, at) => ({
    Name: `#${order.number}`,
    Email: order.email,
    'Created at': iso(order.placedAtMs),
    ...(at === 0 && firstRow),
    'Lineitem quantity': quantity,
    'Lineitem sku': sku,
    'Lineitem price': major(order, priceMinor),
  }));
}

function financialStatus({ totalMinor, paidMinor, refundedMinor }: ReturnType<typeof orderAt>): string {
  if (refundedMinor > 0) return refundedMinor < paidMinor ? 'partially_refunded' : 'refunded';
  if (paidMinor > 0) return paidMinor < totalMinor ? 'partially_paid' : 'paid';
  return 'pending';
}

function wooCommerceOrder(order: Order, asOfMs: number): object {
  const now = orderAt(order, asOfMs);
  const paidStatus = now.refundedMinor === now.totalMinor ? 'refunded' : 'completed';
  const openStatus = now.paidMinor > 0 ? paidStatus : 'pending';
  return {
    number: order.number,
    status: now.cancelledAtMs === undefined ? openStatus : 'cancelled',
    currency: order.currency,
    total: major(order, now.totalMinor),
    customer_id: 0,
    date_created_gmt: iso(order.placedAtMs).slice(0, -1),
    date_paid_gmt: iso(now.paidAtMs).slice(0, -1) || null,
    payment_method: 'stripe',
    transaction_id: now.paymentId ?? '',
    billing: { email: order.email },
    line_items: now.items.map(({ sku, quantity, priceMinor }) => ({
      sku,
      quantity,
      total: major(order, quantity * priceMinor),
    })),
    refunds: refundsOf(order)
      .filter(({ atMs }) => atMs <= asOfMs)
      .map(({ amountMinor }) => ({ total: major(order, -amountMinor) })),
  };
}

function stripeRow(order: Order, charge: Charge, asOfMs: number): object {
  const { dispute } = charge;
  const utc = (timeMs: number) => iso(timeMs).replace('T', ' ').slice(0, -1);
  const refundedMinor = sumUntil(charge.refunds, asOfMs);
  return {
    id: charge.id,
    'Created date (UTC)': utc(charge.atMs),
    Amount: major(order, charge.amountMinor),
    'Amount Refunded': major(order, refundedMinor),
    Currency: order.currency.toLowerCase(),
    Status: refundedMinor === charge.amountMinor ? 'Refunded' : 'Paid',
    'Customer Email': charge.email,
    Description: charge.namesOrder ? `Order #${order.number}` : '',
    ...(dispute !== undefined &&
      dispute.atMs <= asOfMs && {
        'Disputed Amount': major(order, dispute.amountMinor),
        'Dispute Date (UTC)': utc(dispute.atMs),
        'Dispute Status': dispute.isLost ? 'lost' : 'won',
      }),
  };
}

function reportedOrder({ order, asOfMs, hasSums, hasTime }: Statement & { kind: 'order-report' }) {
  const { number, currency, shop } = order;
  const { items, totalMinor, paidMinor, refundedMinor, paymentId, cancelledAtMs } = orderAt(order, asOfMs);
  return {
    id: shop.vendor === 'shopify' ? `#${number}` : number,
    ...(hasTime && { placedAt: new Date(order.placedAtMs) }),
    currency,
    totalMinor,
    items: items.map(({ sku, quantity, priceMinor }) => ({
      sku,
      quantity,
      price: { amountMinor: priceMinor, currency },
    })),
    ...(hasSums && { paidMinor, refundedMinor }),
    ...(paymentId !== undefined && { paymentId }),
    ...(cancelledAtMs !== undefined && { cancelledAt: new Date(cancelledAtMs) }),
  };
}

function trackedProperties(statement: Statement): object {
  const { order, asOfMs } = statement;
  const { currency } = order;
  const amount = (amountMinor: number) => Number(major(order, amountMinor));
  if (statement.kind === 'Order Cancelled') return {};
  if (statement.kind === 'Order Refunded')
    return { total: amount(statement.refund.amountMinor), ...(statement.hasCurrency && { currency }) };
  const { totalMinor, items } = orderAt(order, asOfMs);
  const products = items.map(({ sku, quantity, priceMinor }) => ({
    sku,
    quantity,
    price: amount(priceMinor),
  }));
  return { total: amount(totalMinor), currency, products };
}
