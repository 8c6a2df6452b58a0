/**
 * Wildcards in the paths of built-in masks, each for a class of names. A model file cannot use them, because its paths
 * may not contain brackets.
 */
import { orderVerbOf } from '../order-event-names.js';

/** Every spelling of a tracked order message. */
export const ORDER_EVENTS = '[order events]';
/** Every property that the order's events in `customer` do not show. */
export const OTHER_PROPERTIES = '[other properties]';
/** Every field of a product that the order's events in `customer` do not show. */
export const OTHER_PRODUCT_FIELDS = '[other product fields]';
/** Every field of the metadata, except those that say which message an event comes from. */
export const OTHER_METADATA = '[other metadata]';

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

/** Whether a step of a path, or the event type of a mask, is a wildcard that matches this name. */
export function isInClass(step: string | undefined, name: string): boolean {
  switch (step) {
    case ORDER_EVENTS:
      return orderVerbOf(name) !== undefined;
    case OTHER_PROPERTIES:
      return !PROPERTIES.has(name);
    case OTHER_PRODUCT_FIELDS:
      // A number is the index of a product.
      return !PRODUCT_FIELDS.has(name) && !/^\d+$/.test(name);
    case OTHER_METADATA:
      return name !== 'messageId' && name !== 'browser';
    default:
      return false;
  }
}
