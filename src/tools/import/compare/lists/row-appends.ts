import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import {
  isAboutProfile,
  isAboutTraits,
  WITHDRAWN,
} from '../../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD, REFUSED_FIELD, type RowEvent } from '../../../../core/shop/profile/lists/list-row.js';
import type { ComparedRow, RowDifference } from '../../../../core/shop/profile/lists/row-difference.js';
import { UNDATED_AT_MS } from '../../../../core/undated-time.js';
import { canonicalJson } from '../../../../lib/json/canonical-json.js';
import { followingId } from '../../append-ids.js';
import type { NumberedAppend } from '../../imported-append.js';
import { newEventOf } from './list-events.js';

/**
 * Returns the appends for a list row. An added event gets its own append, with the id of its key if that is unused, so
 * the node still recognises it after a removal. The other events form one append, which expects the revision that it
 * was computed from.
 */
export function rowAppends(
  { row: _, ...append }: NumberedAppend,
  { events: stated, row, onChange }: ComparedRow,
  { added, changes, remarks }: RowDifference,
  stored: readonly RecordedEvent[],
): NumberedAppend[] {
  const isDated = row.list.asOfMs !== undefined;
  const taken = new Set(stored.map(({ appendId }) => appendId));
  const sinceMs = stated.find(({ type }) => type === 'registered')?.occurredAtMs ?? UNDATED_AT_MS;
  const refused = [...row.refusals].flatMap(([purpose, answer]) => (answer === 'blank' ? [] : [purpose]));
  const marked = (event: RowEvent): NewEvent => ({
    ...newEventOf(event),
    metadata: {
      ...row.metadata,
      ...event.metadata,
      [LIST_FIELD]: row.list,
      ...(event.type === 'registered' && refused.length > 0 && { [REFUSED_FIELD]: refused }),
    },
  });
  const idOf = (events: readonly NewEvent[], revision = -1n) =>
    followingId(`${append.appendId}\0${canonicalJson(events)}`, 'list', Number(revision));
  const keyed: NumberedAppend[] = [];
  const others: NewEvent[] = [];
  for (const event of added) {
    // Backdate undated events to the registration, except for withdrawals: an undated opt-out must override every
    // consent that is stored later with a past date.
    const dated = marked(
      event.type === WITHDRAWN ? event : { ...event, occurredAtMs: event.occurredAtMs ?? sinceMs },
    );
    // Traits have no key, so their content stands in for one.
    const appendId = event.appendId ?? idOf([dated]);
    if (taken.has(appendId) && event.appendId !== undefined) others.push(dated);
    else keyed.push({ ...append, appendId, events: [dated], sizeBytes: 0 });
    taken.add(appendId);
  }
  const lacksTime = ({ type, occurredAtMs }: RowEvent) => type !== WITHDRAWN && occurredAtMs === undefined;
  if (!isDated && sinceMs === UNDATED_AT_MS && added.some(lacksTime)) remarks.push('undated');
  const events = [...others, ...changes.map(marked)];
  if (events.length === 0) return keyed;
  const revision = stored.at(-1)?.revision;
  const isCorrection =
    onChange === 'correct' && changes.some((event) => isAboutProfile(event) || isAboutTraits(event));
  return [
    {
      ...append,
      appendId: idOf(events, revision),
      events,
      expected: revision ?? 'any',
      ...(isCorrection && { writtenAs: 'corrected' }),
    },
    ...keyed,
  ];
}
