import { LIMITS } from '../core/limits.js';
import { ORDER_ITEMS_MAX } from '../core/shop/customer-events.js';
import { utf8Bytes } from '../lib/bytes.js';

/** Leaves room in a request for the rest of the order and its metadata. */
const ITEMS_BYTES_MAX = LIMITS.requestBytesMax - 64 * 1024;

/** Whether an order has to be stored without its items. */
export function areTooMany(items: unknown): boolean {
  if (!Array.isArray(items)) return false;
  return items.length > ORDER_ITEMS_MAX || utf8Bytes(JSON.stringify(items)).length > ITEMS_BYTES_MAX;
}
