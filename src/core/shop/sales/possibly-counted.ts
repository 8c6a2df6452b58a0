import type { RecordedEvent } from '../../customer-store.js';
import { metadataOf } from '../../model/stored-json.js';
import { entryKindOf, isMoney } from './report.js';
import { quoteIn } from './stored-report.js';

/**
 * Returns the latest events of a stream that may count as events of this type for a person. Besides those of the type, these
 * are the events that can cause such an adjustment. It needs no ledger, and may return too many.
 */
export function possiblyCountedAs(type: string, events: readonly RecordedEvent[]): RecordedEvent[] {
  const kind = entryKindOf(type);
  if (kind === undefined) return events.filter((event) => event.type === type);
  const sales = events.filter((event) => entryKindOf(event.type) !== undefined);
  // Only a quote can turn a payment or refund into a claim about an order.
  if (isMoney(kind) || sales.some((event) => quoteIn(metadataOf(event)) !== undefined)) return sales;
  return sales.filter((event) => !isMoney(entryKindOf(event.type)!));
}
