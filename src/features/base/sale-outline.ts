import { LEDGER_METADATA_FIELDS } from '../../core/shop/sales/bookkeeping.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';

const DATA_FIELDS = ['orderId', 'itemCount', 'total', 'amount', 'method', 'reopened'];
const ITEM_FIELDS = ['sku', 'price', 'quantity'];

/**
 * Keeps only what the ledger reads for its sums, so that the sales of a long history fit in memory.
 * @param previous the outline before it, whose strings it shares if they are equal
 */
export function saleOutline(event: SaleEvent, previous?: SaleEvent): SaleEvent {
  const data = pick(event.data, DATA_FIELDS);
  const { items } = Object(event.data);
  if (Array.isArray(items))
    data.items = items.filter((item) => item?.sku && item.price).map((item) => pick(item, ITEM_FIELDS));
  const hasMetadata = Object.keys(event.metadata).length > 0;
  const { appendId } = previous?.appendId === event.appendId ? previous : event;
  const { type } = previous?.type === event.type ? previous : event;
  return {
    ...event,
    type,
    appendId,
    data,
    metadata: hasMetadata ? pick(event.metadata, LEDGER_METADATA_FIELDS) : event.metadata,
  };
}

function pick(value: unknown, fields: readonly string[]): Record<string, unknown> {
  const all = Object(value);
  const picked: Record<string, unknown> = {};
  for (const field of fields) if (all[field] !== undefined) picked[field] = all[field];
  return picked;
}
