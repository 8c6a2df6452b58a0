import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import { normalEmail } from '../../../../core/model/normal-forms.js';
import type { OnChange } from '../../choices.js';
import { isSame } from '../event-difference.js';
import { deciding } from './consent-difference.js';
import { fieldOf, isAboutProfile, isFromTable, type ListHistory } from './list-history.js';
import { STORED_VALUE_STANDS, TAG_STANDS } from './list-remarks.js';
import { LIST_FIELD, type ListRow } from './list-row.js';
import type { RowDifference } from './row-difference.js';

const PARTS = ['name', 'email', 'phone', 'address'] as const;

/** A row of a list, with the stored events that it is compared with. */
export interface ComparedRow {
  readonly events: readonly NewEvent[];
  readonly row: ListRow;
  readonly history: ListHistory;
  readonly onChange: OnChange;
}

/** Finds the profile changes since the list was last imported. Repeated values change nothing. */
export function compareProfile(compared: ComparedRow, difference: RowDifference): void {
  const { events, row, history, onChange } = compared;
  const registration = events.find(({ type }) => type === 'registered');
  if (registration === undefined) return;
  const earlier = history.own.filter(isAboutProfile);
  if (earlier.length === 0) {
    difference.added.push(registration);
    if (onChange !== 'skip') difference.changes.push(...emailChange(registration, compared));
    return;
  }
  let isChanged = false;
  for (const part of PARTS) {
    const isBlank = (row.blanks as readonly string[]).includes(part);
    const value = fieldOf(registration, part) ?? (isBlank ? null : undefined);
    const hasPart = (event: RecordedEvent) => isAboutProfile(event) && fieldOf(event, part) !== undefined;
    const valueIn = (event: RecordedEvent | undefined) => (event === undefined ? null : fieldOf(event, part));
    if (value === undefined || isSame(value, valueIn(earlier.findLast(hasPart)))) continue;
    const stored = deciding(history.events.filter(hasPart));
    const isOthers = stored !== undefined && !history.isOwn(stored);
    if (isOthers && (value === null || (!isFromTable(stored) && isSame(value, valueIn(stored))))) continue;
    const change = { type: `${part}-changed`, data: { [part]: value } };
    isChanged = true;
    if (onChange === 'skip') difference.kept.push(change);
    else if (isOthers && !isFromTable(stored) && onChange !== 'correct')
      difference.skipped.push([STORED_VALUE_STANDS, change]);
    else difference.changes.push(change);
  }
  if (!isChanged) difference.repeated.push(registration);
}

/** A shop's customer list has the current email address, while its orders have the address used at the time. */
function emailChange(registration: NewEvent, { row, history }: ComparedRow): NewEvent[] {
  const email = fieldOf(registration, 'email');
  const stored = deciding(
    history.events.filter((event) => isAboutProfile(event) && fieldOf(event, 'email') !== undefined),
  );
  if (typeof email !== 'string' || stored?.type !== 'email-changed' || LIST_FIELD in stored.metadata)
    return [];
  const isOfShop = isFromTable(stored) && stored.metadata.source === row.metadata.source;
  const isOther = normalEmail(String(fieldOf(stored, 'email'))) !== normalEmail(email);
  return isOfShop && isOther ? [{ type: 'email-changed', data: { email } }] : [];
}

/** Adds the row's new tags, and drops a missing tag if only this list had set it. */
export function compareTags(
  { events, row, history, onChange }: ComparedRow,
  difference: RowDifference,
): void {
  const changes = onChange === 'skip' ? difference.kept : difference.changes;
  const stated = events.filter(({ type }) => type === 'tagged');
  const stored = new Map<unknown, RecordedEvent[]>();
  for (const event of history.events) {
    if (event.type !== 'tagged' && event.type !== 'untagged') continue;
    const tag = fieldOf(event, 'tag');
    if (!stored.has(tag)) stored.set(tag, []);
    stored.get(tag)!.push(event);
  }
  const isSetByList = (all: readonly RecordedEvent[]) =>
    all.findLast((event) => history.isOwn(event))?.type === 'tagged';
  for (const event of stated) {
    const all = stored.get(fieldOf(event, 'tag')) ?? [];
    const last = deciding(all);
    if (last?.type !== 'untagged') (isSetByList(all) ? difference.repeated : difference.added).push(event);
    else if (history.isOwn(last)) changes.push({ type: event.type, data: event.data });
    else if (event.occurredAt !== undefined && new Date(event.occurredAt) > last.occurredAt)
      difference.added.push(event);
    else difference.skipped.push([TAG_STANDS, event]);
  }
  if (!row.hasAllTags) return;
  for (const event of stated) stored.delete(fieldOf(event, 'tag'));
  for (const [tag, all] of stored) {
    if (!isSetByList(all) || deciding(all)?.type !== 'tagged') continue;
    const setters = all.slice(all.findLastIndex(({ type }) => type === 'untagged') + 1);
    const change = { type: 'untagged', data: { tag } };
    if (setters.every((event) => history.isOwn(event))) changes.push(change);
    else difference.skipped.push([TAG_STANDS, change]);
  }
}

/** A note is added once. No event can remove one. */
export function compareNotes({ events, history, onChange }: ComparedRow, difference: RowDifference): void {
  const isNote = ({ type }: { type: string }) => type === 'note-added';
  for (const event of events.filter(isNote)) {
    const text = fieldOf(event, 'text');
    if (history.events.some((other) => isNote(other) && fieldOf(other, 'text') === text))
      difference.repeated.push(event);
    else if (!history.own.some(isNote) || event.occurredAt !== undefined) difference.added.push(event);
    else (onChange === 'skip' ? difference.kept : difference.changes).push(event);
  }
}
