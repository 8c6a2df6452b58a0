/** Writes a statement as its source would: a record of a file, a webhook, a tracked message or a call. */
import { stripeEvent } from '../../../../support/vendor-deliveries.js';
import type { Input } from '../trial.js';
import {
  type Charge,
  type Order,
  orderAt,
  refundsOf,
  returnsOf,
  sum,
  sumUntil,
  type Transfer,
} from './history.js';
import type { Statement } from './statements.js';

export function render(statement: Statement, importOptions: readonly string[] = []): Input {
  const { order, asOfMs } = statement;
  const asOf = new Date(asOfMs);
  const options = ['--as-of', iso(asOfMs), '--on-change', 'correct', ...importOptions];
  const { name: shop, vendor } = statement.shop ?? order.shop;
  switch (statement.kind) {
    case 'shop-row': {
      const shown = { ...order, email: statement.email };
      const records = vendor === 'shopify' ? shopifyRows(shown, asOfMs) : [wooCommerceOrder(shown, asOfMs)];
      return {
        kind: 'file',
        vendor,
        format: vendor === 'shopify' ? 'csv' : 'json',
        options: shop ? [...options, '--source', shop] : options,
        records,
      };
    }
    case 'shop-webhook':
      return vendor === 'shopify'
        ? { kind: 'webhook', vendor, shop, topic: 'orders/updated', payload: shopifyOrder(order, asOfMs) }
        : { kind: 'webhook', vendor, shop, topic: 'order.updated', payload: wooCommerceOrder(order, asOfMs) };
    case 'append': {
      const { items, totalMinor: amountMinor } = orderAt(order, asOfMs);
      const itemCount = sum(items.map(({ quantity }) => quantity));
      const data = { orderId: order.number, itemCount, total: { amountMinor, currency: order.currency } };
      const events = [{ type: 'order-placed', data, occurredAt: asOf }];
      return { kind: 'append', customerId: statement.customerId, events };
    }
    case 'appended-payment':
    case 'appended-refund': {
      const type = statement.kind === 'appended-payment' ? 'payment-received' : 'payment-refunded';
      const amount = { amountMinor: statement.transfer.amountMinor, currency: order.currency };
      const events = [{ type, data: { orderId: order.number, amount }, occurredAt: asOf }];
      return { kind: 'append', customerId: statement.customerId, events };
    }
    case 'charge-webhook':
      return stripeWebhook('charge.updated', stripeCharge(order, statement.charge, asOfMs), asOfMs);
    case 'dispute-webhook':
      return stripeWebhook('charge.dispute.closed', stripeDispute(order, statement.charge), asOfMs);
    case 'provider-row':
      return {
        kind: 'file',
        vendor: 'stripe',
        format: 'csv',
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
        report: { source: charge.provider, ...(hasShop && shop && { shop }), ...who, asOf, payment },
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
      return {
        kind: 'report',
        report: { source: statement.charge.provider, ...statement.who, asOf, refund },
      };
    }
    default: {
      const { kind: event, userId } = statement;
      const messageId = `${shop ?? 'main'}-${order.number}-${asOfMs}`;
      const properties = { order_id: order.internalId ?? order.number, ...trackedProperties(statement) };
      return {
        kind: 'message',
        route: 'track',
        message: { event, userId, messageId, timestamp: iso(asOfMs), properties },
      };
    }
  }
}

export function iso(timeMs: number | undefined): string {
  return timeMs === undefined ? '' : new Date(timeMs).toISOString().replace('.000', '');
}

export function major({ currency }: Pick<Order, 'currency'>, amountMinor: number): string {
  return currency === 'JPY' ? String(amountMinor) : (amountMinor / 100).toFixed(2);
}

function shopifyRows(order: Order, asOfMs: number): object[] {
  const now = orderAt(order, asOfMs);
  const firstRow = {
    ...(order.longId && { Id: order.longId }),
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

function shopifyOrder(order: Order, asOfMs: number): object {
  const now = orderAt(order, asOfMs);
  return {
    id: order.longId,
    name: `#${order.number}`,
    email: order.email,
    created_at: iso(order.placedAtMs),
    updated_at: iso(asOfMs),
    cancelled_at: iso(now.cancelledAtMs) || null,
    financial_status: financialStatus(now),
    currency: order.currency,
    total_price: major(order, now.totalMinor),
    total_outstanding: major(order, now.totalMinor - now.paidMinor),
    payment_gateway_names: ['stripe'],
    line_items: now.items.map(({ sku, quantity, priceMinor }) => ({
      sku,
      quantity,
      price: major(order, priceMinor),
    })),
    refunds: refundsOf(order)
      .filter(({ atMs }) => atMs <= asOfMs)
      .map(({ atMs, amountMinor }) => ({
        created_at: iso(atMs),
        transactions: [{ kind: 'refund', status: 'success', amount: major(order, amountMinor) }],
      })),
  };
}

function stripeWebhook(topic: string, object: object, asOfMs: number): Input {
  return { kind: 'webhook', vendor: 'stripe', topic, payload: stripeEvent(topic, object, asOfMs) };
}

export function stripeTransfer(
  { currency }: Pick<Order, 'currency'>,
  { id, atMs, amountMinor }: Transfer,
): object {
  return { id, created: atMs / 1000, amount: amountMinor, currency: currency.toLowerCase() };
}

function stripeCharge(order: Order, charge: Charge, asOfMs: number): object {
  return {
    ...stripeTransfer(order, charge),
    object: 'charge',
    status: 'succeeded',
    amount_refunded: sumUntil(charge.refunds, asOfMs),
    receipt_email: charge.email,
    description: charge.namesOrder ? `Order #${order.number}` : null,
  };
}

function stripeDispute(order: Order, { id, dispute }: Charge): object {
  return {
    ...stripeTransfer(order, dispute!),
    object: 'dispute',
    charge: id,
    status: dispute!.isLost ? 'lost' : 'won',
  };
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
    id: order.internalId,
    number: order.number,
    status: now.cancelledAtMs === undefined ? openStatus : 'cancelled',
    currency: order.currency,
    total: major(order, now.totalMinor),
    customer_id: 0,
    date_created_gmt: iso(order.placedAtMs).slice(0, -1),
    date_modified_gmt: iso(asOfMs).slice(0, -1),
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
