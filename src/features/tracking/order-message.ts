/** Reads the order events of Segment's e-commerce specification. */
import { orderVerbOf } from '../../core/order-event-names.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import { moneyOfMajor } from '../../core/shop/sales/major-units.js';
import { decimalsOf } from '../../lib/numbers/money.js';
import { Rejection } from '../write-keys/rejections.js';
import { decimalOf } from './decimals.js';
import { type Fields, idIn, invalidMessage } from './message.js';
import { itemCountOf, majorOf, type Products, readProducts } from './products.js';
import { textOf } from './traits.js';

export type OrderAction = 'completed' | 'updated' | 'refunded' | 'cancelled';

export interface OrderName {
  readonly action: OrderAction;
  /** Whether the event is stored as activity too. Earlier releases store it there, and programs may rely on that. */
  readonly isAlsoActivity: boolean;
}

export interface OrderMessage extends OrderName, Products {
  readonly orderId: string;
  /** The amount in the major unit. Only a refund or a cancellation may lack it. */
  readonly major: number | undefined;
  readonly currency: string;
  /** False if `currency` is only the default. */
  readonly isCurrencyGiven: boolean;
}

/** The specification's default. */
const CURRENCY_DEFAULT = 'USD';

/** Recognizes the name of an order event, such as "Order Completed". Returns undefined for any other event. */
export function orderNameOf(event: string): OrderName | undefined {
  const { verb, isFirst } = orderVerbOf(event) ?? {};
  if (verb === undefined) return undefined;
  const action = verb === 'canceled' ? 'cancelled' : (verb as OrderAction);
  return { action, isAlsoActivity: isFirst || action === 'updated' };
}

/**
 * Reads and checks an order's properties. It runs before `identify`, so that a bad order creates no customer.
 * @throws Rejection
 */
export function readOrder(name: OrderName, properties: Fields): OrderMessage {
  const { action } = name;
  const orderId = (idIn(properties, 'order_id') ?? idIn(properties, 'orderId'))?.trim();
  if (!orderId) throw invalidMessage('properties.order_id is missing');
  const given = textOf(properties.currency)?.toUpperCase();
  const currency = given ?? CURRENCY_DEFAULT;
  if (decimalsOf(currency) === undefined)
    throw invalidMessage('properties.currency must be an ISO 4217 code, such as EUR');
  const listed = readProducts(properties.products, currency);
  // Do not add up the products of an update, because it may list only those that have changed.
  const major =
    totalIn(properties) ??
    sumOfParts(properties) ??
    (action === 'updated' ? undefined : sumOfProducts(listed));
  if (major === undefined) checkWithoutAmount(action, listed);
  else if (action === 'completed' || action === 'updated') checkSums(major, currency, listed);
  return { ...name, ...listed, orderId, major, currency, isCurrencyGiven: given !== undefined };
}

/**
 * Checks the total and the item count against the built-in schema now. The model may see only a difference, or see
 * these sums only when the order arrives, and would then refuse that order.
 */
function checkSums(major: number, currency: string, { products }: Products): void {
  const { total, itemCount } = customerEvents.orderPlaced.shape;
  if (!total.safeParse(moneyOfMajor(major, currency)).success)
    throw new Rejection('refused-by-model', 'properties.total is negative or too large');
  if (!itemCount.safeParse(itemCountOf(products)).success)
    throw new Rejection('refused-by-model', 'the sum of properties.products[].quantity is too large');
}

function checkWithoutAmount(action: OrderAction, { products, productsFault }: Products): void {
  if (action === 'cancelled') return;
  if (productsFault !== undefined) throw invalidMessage(`properties.total is missing, and ${productsFault}`);
  if (action !== 'refunded') throw invalidMessage('properties.total is missing');
  if (products.some(({ ids, priceMajor }) => ids.length === 0 && priceMajor === undefined))
    throw priceUnknown();
}

export function priceUnknown(): Rejection {
  return invalidMessage(
    'a refund of some products needs properties.total, or the price of each product in the message or in its order',
  );
}

function totalIn(properties: Fields): number | undefined {
  const field = ['total', 'revenue', 'value', 'amount'].find((name) => properties[name] != null);
  if (field === undefined) return undefined;
  const major = decimalOf(properties[field]);
  if (major === undefined) throw invalidMessage(`properties.${field} must be a number, such as 19.99`);
  return major;
}

/**
 * Adds subtotal, shipping and tax. The specification's subtotal already includes discounts. A `shipping` that is no
 * number is ignored, because some shops send a carrier or an address.
 */
function sumOfParts({ subtotal, shipping, tax }: Fields): number | undefined {
  const major = decimalOf(subtotal);
  return major === undefined ? undefined : major + (decimalOf(shipping) ?? 0) + (decimalOf(tax) ?? 0);
}

function sumOfProducts({ products, productsFault }: Products): number | undefined {
  const isPriced = products.length > 0 && products.every(({ priceMajor }) => priceMajor !== undefined);
  return isPriced && productsFault === undefined ? majorOf(products) : undefined;
}
