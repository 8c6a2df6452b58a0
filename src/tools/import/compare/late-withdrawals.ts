import type { RecordedEvent } from '../../../client/types.js';
import { consentIn } from '../../../core/shop/profile/lists/dated-row.js';
import { fieldOf, GIVEN, WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { isDerivedId } from '../../../core/shop/sales/derived-ids.js';
import { UNDATED_AT_MS } from '../../../core/undated-time.js';
import { dateOf } from '../../../lib/time/temporal.js';
import type { NumberedAppend } from '../imported-append.js';
import type { RowStatement } from './lists/row-statement.js';

/** Returns a statement for each withdrawal in an append that has a time of its own. A dated list has sent its own already. */
export function datedWithdrawals(
  append: NumberedAppend,
): Pick<RowStatement, 'append' | 'statement' | 'metadata'>[] {
  // An export brings its answers along, in `$profile`.
  if (append.aggregate !== 'customer' || append.exportedRevision !== undefined) return [];
  return append.events.flatMap(({ type, data, metadata = {}, occurredAt = UNDATED_AT_MS }) => {
    if (type !== WITHDRAWN || Object(metadata[LIST_FIELD]).asOfMs !== undefined) return [];
    const asOfMs = dateOf(occurredAt).getTime();
    const statement = { profile: {}, consents: [consentIn({ type, data })], asOfMs, isDated: true };
    return asOfMs > UNDATED_AT_MS ? { append, statement, metadata } : [];
  });
}

/** Events of statements are recognised by their metadata, and by append ids that are not derived like those of an import. */
export function hasStatedYesAfter(stored: readonly RecordedEvent[], atMs: number): boolean {
  return stored.some(
    ({ type, appendId, metadata, occurredAt }) =>
      type === GIVEN &&
      occurredAt.getTime() > atMs &&
      !isDerivedId(appendId) &&
      ('source' in metadata || 'restated' in metadata),
  );
}

/** A fixed key makes a customer's second opt-out a repeat of the first, although its time is later. */
export function isLaterThanStored(
  stored: readonly RecordedEvent[],
  { consents: [consent], asOfMs }: RowStatement['statement'],
): boolean {
  const timesMs = stored.flatMap((event) =>
    event.type === WITHDRAWN && fieldOf(event, 'purpose') === consent!.purpose
      ? event.occurredAt.getTime()
      : [],
  );
  return timesMs.length > 0 && timesMs.every((atMs) => atMs < asOfMs);
}
