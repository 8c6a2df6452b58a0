/** Reads the `products` of an order message. A bad product must not cost a shop the whole order. */
import {
  customerEvents,
  ITEM_NAME_LENGTH_MAX,
  ORDER_ITEMS_MAX,
  type OrderItem,
} from '../../core/shop/customer-events.js';
import { decimalsOf } from '../../lib/numbers/money.js';
import { shorten } from '../../lib/text/shorten.js';
import { decimalOf } from './decimals.js';
import { isFields } from './message.js';
import { textOf } from './traits.js';

export interface Product {
  /** The product's `sku` and `product_id`, in this order. The order's item stores the first of them. */
  readonly ids: readonly string[];
  readonly item: OrderItem;
  /** The price of one unit, in the major unit. */
  readonly priceMajor: number | undefined;
}

export interface Products {
  readonly products: readonly Product[];
  /** Why a product was left out. Undefined if the list is complete. */
  readonly productsFault: string | undefined;
}

const ITEM = customerEvents.orderItemized.shape.items.element;
const SKU_LENGTH_MAX = 256;
/** The price of a unit may be a fraction of the minor unit. */
const PRICE_FRACTIONS = 10_000;

export function readProducts(value: unknown, currency: string): Products {
  const list = listOf(value);
  if (list.length > ORDER_ITEMS_MAX)
    return { products: [], productsFault: `properties.products has more than ${ORDER_ITEMS_MAX} products` };
  const read = list.map((sent) => readProduct(sent, currency));
  return {
    products: read.filter((one) => typeof one !== 'string'),
    productsFault: read.find((one) => typeof one === 'string'),
  };
}

/** The sum of the products that have a price, in the major unit. */
export function majorOf(products: readonly Product[]): number {
  return products.reduce((sum, { priceMajor = 0, item }) => sum + priceMajor * item.quantity, 0);
}

export function itemCountOf(products: readonly Product[]): number {
  return Math.max(1, Math.ceil(products.reduce((sum, { item }) => sum + item.quantity, 0)));
}

/**
 * Returns the products as a list. PHP writes a list as an object if its keys have a gap, or are the ids of the lines.
 */
function listOf(value: unknown): readonly unknown[] {
  if (isBlank(value)) return [];
  if (Array.isArray(value)) return value;
  if (!isFields(value)) return [value];
  const isProduct = ['sku', 'product_id', 'name', 'price'].some((field) => field in value);
  return isProduct ? [value] : Object.values(value);
}

/** Reads one product. For an unreadable one, it returns a text that says what is wrong. */
function readProduct(sent: unknown, currency: string): Product | string {
  if (!isFields(sent)) return 'properties.products must be a list of objects';
  const quantity = isBlank(sent.quantity) ? 1 : decimalOf(sent.quantity);
  if (quantity === undefined) return 'properties.products[].quantity must be a number, such as 2';
  const priceMinor = decimalOf(sent.price, decimalsOf(currency));
  if (priceMinor === undefined && textOf(sent.price) !== undefined)
    return 'properties.products[].price must be a number, such as 19.99';
  const ids = [...new Set([sent.sku, sent.product_id].flatMap((id) => labelOf(id, SKU_LENGTH_MAX) ?? []))];
  const name = labelOf(sent.name, ITEM_NAME_LENGTH_MAX);
  const item = {
    ...(ids[0] && { sku: ids[0] }),
    ...(name && { name }),
    quantity,
    ...(priceMinor !== undefined && {
      price: { amountMinor: Math.round(priceMinor * PRICE_FRACTIONS) / PRICE_FRACTIONS, currency },
    }),
  };
  if (!ITEM.safeParse(item).success) return 'a quantity or price in properties.products is too large';
  return { ids, item, priceMajor: decimalOf(sent.price) };
}

function labelOf(value: unknown, lengthMax: number): string | undefined {
  const text = Number.isNaN(value) ? undefined : textOf(value);
  return text && shorten(text, lengthMax);
}

/** Forms and templates write a missing value as empty text. */
function isBlank(value: unknown): boolean {
  return value == null || (typeof value === 'string' && value.trim() === '');
}
