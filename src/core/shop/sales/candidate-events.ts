import type { RecordedEvent } from '../../customer-store.js';
import { metadataOf } from '../../model/stored-json.js';
import { entryKindOf, isMoney } from './report.js';
import { quoteIn } from './stored-report.js';

/**
 * Returns the new events that may count as `type` for a person. Matching the sales of linked customers can
 * turn one sale event into an adjustment of another type. This check needs no ledger, and may keep too many.
 */
export function possiblyCountedAs(type: string, events: readonly RecordedEvent[]): RecordedEvent[] {
  const kind = entryKindOf(type);
  if (kind === undefined) return events.filter((event) => event.type === type);
  const sales = events.filter((event) => entryKindOf(event.type) !== undefined);
  // A payment or refund event can affect an order only if its metadata holds a source's original statement.
  if (isMoney(kind) || sales.some((event) => quoteIn(metadataOf(event)) !== undefined)) return sales;
  return sales.filter((event) => !isMoney(entryKindOf(event.type)!));
}
