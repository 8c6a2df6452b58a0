import type { CallOptions, NewEvent } from '../../../../client/types.js';
import type { ListHistory } from '../../../../core/shop/profile/lists/list-history.js';
import {
  isRedacted,
  type ReplacedValue,
  replacedValues,
  withValue,
} from '../../../../core/shop/profile/lists/redacted-values.js';
import { batchesOf } from '../../../../lib/batches.js';
import { groupBy } from '../../../../lib/group-by.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { question } from '../impossible-revision.js';
import { rowEventsOf } from './list-events.js';

const QUESTIONS_AT_ONCE_MAX = 500;

/** Finds the values of rows that would undo a redaction. The node takes a redacted event with any value for a repeat. */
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
  for (const some of batchesOf(doubtful, QUESTIONS_AT_ONCE_MAX)) {
    const questions = some.map((one) =>
      question({ ...one.append, events: storedAppendWith(one, one.history) }, one.stored.appendId),
    );
    for (const [at, outcome] of (await store.appendMany(questions, callOptions)).entries()) {
      if (!outcome.ok && outcome.error.retryable) throw outcome.error;
      if (outcome.ok && outcome.repeated) redacted.push(some[at]!);
    }
  }
  return groupBy(redacted, ({ append }) => append);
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
