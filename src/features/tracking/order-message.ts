/** Reads the order events of Segment's e-commerce specification. */
import { ITEM_NAME_LENGTH_MAX, type Money, type OrderItem } from '../../core/shop/customer-events.js';
import { decimalsOf } from '../../lib/money.js';
import { shorten } from '../../lib/shorten.js';
import { type Fields, idIn, invalidMessage, isFields } from './message.js';
import { textOf } from './traits.js';

export type OrderAction = 'completed' | 'refunded' | 'cancelled';

export interface OrderMessage {
  readonly action: OrderAction;
  readonly orderId: string;
  readonly properties: Fields;
}

/** The amounts of an order message. */
export interface OrderAmounts {
  /** Undefined if the message has neither an amount nor the prices of all its products. */
  readonly total: Money | undefined;
  readonly itemCount: number;
  readonly items: readonly OrderItem[];
}

const ORDER_EVENT = /^order[ _-]?(completed|refunded|cancell?ed)$/i;
const DECIMAL = /^-?\d{1,15}(\.\d{1,20})?$/;
/** The specification's default. */
const CURRENCY_DEFAULT = 'USD';
const SKU_LENGTH_MAX = 256;
/** The price of a unit may be a fraction of the minor unit. */
const PRICE_FRACTIONS = 10_000;

/** Returns undefined for any other event. @throws Rejection */
export function readOrder(event: string, properties: Fields): OrderMessage | undefined {
  const word = ORDER_EVENT.exec(event)?.[1]?.toLowerCase();
  if (word === undefined) return undefined;
  const orderId = (idIn(properties, 'order_id') ?? idIn(properties, 'orderId'))?.trim();
  if (!orderId) throw invalidMessage('properties.order_id is missing');
  const order = { action: word === 'canceled' ? 'cancelled' : (word as OrderAction), orderId, properties };
  // This check comes before `identify`, so that a bad order creates no customer.
  if (amountsOf(order).total === undefined && order.action === 'completed')
    throw invalidMessage('properties.total is missing');
  return order;
}

/** @param orderCurrency applies if the message names none. @throws Rejection */
export function amountsOf({ properties }: OrderMessage, orderCurrency = CURRENCY_DEFAULT): OrderAmounts {
  const currency = textOf(properties.currency)?.toUpperCase() ?? orderCurrency;
  const decimals = decimalsOf(currency);
  if (decimals === undefined)
    throw invalidMessage('properties.currency must be an ISO 4217 code, such as EUR');
  const products = properties.products ?? [];
  if (!Array.isArray(products) || !products.every(isFields))
    throw invalidMessage('properties.products must be a list of objects');
  const items = products.map((product) => itemOf(product, currency, decimals));
  const field = ['total', 'revenue', 'value', 'amount'].find((name) => properties[name] != null);
  const minor = field === undefined ? sumOf(items) : shifted(properties[field], decimals, field);
  return {
    total: minor === undefined ? undefined : { amountMinor: Math.round(minor), currency },
    itemCount: Math.max(1, Math.ceil(items.reduce((sum, { quantity }) => sum + quantity, 0))),
    items,
  };
}

function itemOf(product: Fields, currency: string, decimals: number): OrderItem {
  const sku = textOf(product.sku) ?? textOf(product.product_id);
  const name = textOf(product.name);
  const price = textOf(product.price) && shifted(product.price, decimals, 'products[].price');
  return {
    ...(sku && { sku: shorten(sku, SKU_LENGTH_MAX) }),
    ...(name && { name: shorten(name, ITEM_NAME_LENGTH_MAX) }),
    quantity: shifted(product.quantity ?? 1, 0, 'products[].quantity'),
    ...(typeof price === 'number' && {
      price: { amountMinor: Math.round(price * PRICE_FRACTIONS) / PRICE_FRACTIONS, currency },
    }),
  };
}

function sumOf(items: readonly OrderItem[]): number | undefined {
  if (items.length === 0 || items.some(({ price }) => price === undefined)) return undefined;
  return items.reduce((sum, { price, quantity }) => sum + price!.amountMinor * quantity, 0);
}

/** Moves the decimal point in the text, because 1.005 × 100 is below 100.5 in floating point. */
function shifted(value: unknown, decimals: number, field: string): number {
  const text = typeof value === 'number' ? value.toFixed(8) : textOf(value);
  if (text === undefined || !DECIMAL.test(text))
    throw invalidMessage(`properties.${field} must be a number, such as 19.99`);
  return Number(`${text}e${decimals}`);
}
