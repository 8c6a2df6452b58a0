import { LIMITS } from '../core/limits.js';
import { ORDER_ITEMS_MAX } from '../core/shop/customer-events.js';
import { utf8Bytes } from '../lib/binary/bytes.js';
import { counted } from '../lib/text/printable.js';
import { BadLine } from './bad-line.js';

/**
 * The largest size of an order's items, as JSON. It leaves room in a request for the rest of the order and its
 * metadata.
 */
const ITEMS_BYTES_MAX = LIMITS.requestBytesMax - 64 * 1024;

/** Whether an order has to be stored without its items. */
export function areTooMany(items: unknown): boolean {
  if (!Array.isArray(items)) return false;
  return items.length > ORDER_ITEMS_MAX || utf8Bytes(JSON.stringify(items)).length > ITEMS_BYTES_MAX;
}

/**
 * Parts of a text that a mapping splits with `forEach`, such as a customer's tags. Past this limit, a webhook is
 * rejected as `invalid-message`, and an import has a bad line.
 */
const PARTS_MAX = 5000;

/** Splits cells into their distinct parts, each of which becomes an event. @throws BadLine if there are too many */
export function partsOf(column: string, texts: readonly string[], separator: string): string[] {
  const parts = new Set<string>();
  for (const text of texts)
    for (const part of text.split(separator))
      if (parts.add(part).size > PARTS_MAX)
        throw new BadLine(
          `column "${column}" has more than ${counted(PARTS_MAX, 'part')}, which is the limit`,
        );
  return [...parts];
}
