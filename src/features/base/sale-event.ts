import type { RecordedEvent } from '../../core/customer-store.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { entryKindOf, type SaleEvent } from '../../core/shop/sales/report.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { uuidText } from '../../lib/uuid/uuid.js';

/** Parses an event of the aggregate `customer` for a ledger. Returns undefined if it is not about a sale. */
export function saleEventOf(event: RecordedEvent): SaleEvent | undefined {
  const { type, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  if (entryKindOf(type) === undefined) return undefined;
  return {
    type,
    data: parseJsonBytes(event.data),
    metadata: metadataOf(event),
    customerId,
    revision,
    appendId: uuidText(event.appendId),
    occurredAtMs,
    isTimeGiven,
    isImported: event.isImported,
    recordedAtMs,
  };
}
