import type { CallOptions, NewEvent } from '../../../../client/types.js';
import type { ListHistory } from '../../../../core/shop/profile/lists/list-history.js';
import {
  isRedacted,
  type ReplacedValue,
  replacedValues,
  withValue,
} from '../../../../core/shop/profile/lists/redacted-values.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { hasUsedId } from '../../imported-append.js';
import { rowEventsOf } from './list-events.js';

/**
 * Finds the values of rows that would undo a redaction. If a stored event does not show whether it was redacted, its append
 * is checked again with the row's value. The node takes that for a repeat only if the event may have had the value.
 */
export async function findRedacted(
  store: ImportStore,
  callOptions: CallOptions,
  histories: ReadonlyMap<NumberedAppend, ListHistory>,
  isDated: boolean,
): Promise<ReadonlyMap<NumberedAppend, readonly ReplacedValue[]>> {
  const replaced = [...histories].flatMap(([append, history]) =>
    replacedValues(rowEventsOf(append), history, isDated).map((one) => ({ ...one, append, history })),
  );
  const redacted = replaced.filter(isRedacted);
  const doubtful = replaced.filter((one) => isRedacted(one) === undefined);
  const items = doubtful.map((one) => ({
    ...one.append,
    appendId: one.stored.appendId,
    events: storedAppendWith(one, one.history),
  }));
  for (const [at, check] of (await store.checkAppends(items, callOptions)).entries())
    if (hasUsedId(check) && check.outcome.ok) redacted.push(doubtful[at]!);
  return Map.groupBy(redacted, ({ append }) => append);
}

function storedAppendWith({ stored, field, value }: ReplacedValue, { events }: ListHistory): NewEvent[] {
  return events
    .filter(({ appendId }) => appendId === stored.appendId)
    .map((event) => (event === stored ? withValue(event, field, value) : event))
    .map(({ type, data, metadata, isTimeGiven, occurredAtMs }) => ({
      type,
      data,
      metadata,
      ...(isTimeGiven && { occurredAt: new Date(occurredAtMs) }),
    }));
}
