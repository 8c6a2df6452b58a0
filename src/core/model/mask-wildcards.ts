/**
 * Steps of built-in masks that stand for many names. A model file cannot write them, because its paths have no brackets.
 */
import { orderVerbOf } from '../order-event-names.js';

/** Every spelling of a tracked order message. */
export const ORDER_EVENTS = '[order events]';
/** Every property that the order's events in `customer` do not show. */
export const OTHER_PROPERTIES = '[other properties]';
/** Every field of a product that the order's events in `customer` do not show. */
export const OTHER_PRODUCT_FIELDS = '[other product fields]';

const PROPERTIES = new Set([
  'order_id',
  'orderId',
  'total',
  'revenue',
  'value',
  'amount',
  'currency',
  'products',
]);
const PRODUCT_FIELDS = new Set(['sku', 'product_id', 'name', 'quantity', 'price']);

/** Whether a step of a path, or the event type of a mask, is a class that has this name. */
export function isInClass(step: string | undefined, name: string): boolean {
  switch (step) {
    case ORDER_EVENTS:
      return orderVerbOf(name) !== undefined;
    case OTHER_PROPERTIES:
      return !PROPERTIES.has(name);
    case OTHER_PRODUCT_FIELDS:
      // A number is the index of a product.
      return !PRODUCT_FIELDS.has(name) && !/^\d+$/.test(name);
    default:
      return false;
  }
}
