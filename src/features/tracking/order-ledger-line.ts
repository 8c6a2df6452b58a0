/** Converts an order message into a line for the ledger. */

import { moneyOfMajor } from '../../core/shop/sales/major-units.js';
import { type Line, type OpenAmount, STATING_EVENTS } from '../../core/shop/sales/report.js';
import type { Fields } from './message.js';
import type { OrderMessage } from './order-message.js';
import { itemCountOf, majorOf } from './products.js';

export type OrderLine = Pick<Line, 'type' | 'data' | 'metadata' | 'open' | 'role'>;

/**
 * Returns undefined for a refund of nothing.
 * @param canWait whether the model can keep a message until its order arrives. If not, the default currency applies
 *   to a message without an order.
 */
export function orderLineOf(
  order: OrderMessage,
  properties: Fields,
  canWait: boolean,
): OrderLine | undefined {
  const { action, orderId, major, currency, isCurrencyGiven, products } = order;
  if (action === 'completed' || action === 'updated') return placementOf(order, properties);
  const metadata = { properties };
  const hasMoney = major !== undefined && (isCurrencyGiven || !canWait);
  // Some shops send these amounts with a minus sign.
  const money = hasMoney ? moneyOfMajor(Math.abs(major), currency) : undefined;
  if (action === 'cancelled') {
    const data = { orderId, ...(money && { itemCount: itemCountOf(products), total: money }) };
    return { type: STATING_EVENTS.cancellation, data, metadata, open: hasMoney ? undefined : {} };
  }
  if (major === 0) return undefined;
  const data = { orderId, ...(money && { amount: money }) };
  const open = hasMoney && isCurrencyGiven ? undefined : openRefundOf(order);
  return { type: STATING_EVENTS.refund, data, metadata, open };
}

function placementOf(order: OrderMessage, properties: Fields): OrderLine {
  const { action, orderId, major, currency, isCurrencyGiven, products } = order;
  const hasItems = products.length > 0;
  // Map each `product_id` to its `sku`. A stored item keeps only the `sku`, but a refund may name the `product_id`.
  const productIds = products.flatMap(({ ids: [sku, productId] }) => (productId ? [[productId, sku]] : []));
  return {
    type: STATING_EVENTS.order,
    data: {
      orderId,
      ...((hasItems || action === 'completed') && { itemCount: itemCountOf(products) }),
      total: moneyOfMajor(major!, currency),
      ...(hasItems && { items: products.map(({ item }) => item) }),
    },
    // The event holds the products, and the metadata keeps what it has no field for.
    metadata: {
      properties: { ...properties, products: undefined },
      ...(productIds.length > 0 && { productIds }),
    },
    open: isCurrencyGiven ? undefined : { major },
    role: action === 'updated' ? 'update' : undefined,
  };
}

function openRefundOf({ major, products }: OrderMessage): OpenAmount {
  if (major !== undefined) return { major: Math.abs(major) };
  if (products.length === 0) return {};
  const unpriced = products.filter(({ priceMajor }) => priceMajor === undefined);
  return {
    ...(unpriced.length < products.length && { major: Math.abs(majorOf(products)) }),
    products: unpriced.map(({ ids, item }) => ({ skus: ids, quantity: Math.abs(item.quantity) })),
  };
}
