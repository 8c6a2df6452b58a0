import { ownField } from '../core/model/label-maps.js';
import type { ListRow } from '../core/shop/profile/lists/list-row.js';
import { isSame } from '../lib/json/json-equality.js';
import { plainWord } from '../lib/text/normalize-name.js';
import { counted } from '../lib/text/printable.js';
import { BadLine } from './bad-line.js';
import type { Names } from './columns.js';
import { evaluate, holds } from './evaluate-mapping.js';
import type { MappedRecord } from './mapped-record.js';
import type { MappedEvent, Mapping } from './mapping.js';
import type { Remark } from './remark.js';

const CONSENT_TYPES = ['consent-given', 'consent-withdrawn'];
const LIST_TYPES = ['registered', ...CONSENT_TYPES, 'tagged', 'note-added'];
const REGISTRATION_FIELDS = ['name', 'email', 'phone', 'address', 'channel'];
/** A plain "no" is not among these, because Shopify's CSV also writes it for a customer who has opted out. */
export const UNASKED_WORDS = ['notsubscribed', 'neversubscribed', 'nonsubscribed', 'pending'];

export const SHORT_ROW: Remark = {
  code: 'short-row',
  text: (count) =>
    `${counted(count, 'row')} had fewer cells than the header. Contact data, consents, tags and traits with a missing ` +
    'cell stay as stored. If the cells are meant to be empty, add their separators.',
};

/** Whether a mapping describes the current state of customers rather than a series of events. */
export function isList({ aggregate, events }: Mapping): boolean {
  const fits = ({ type, data, dataColumn }: MappedEvent) =>
    dataColumn === undefined &&
    (type === 'registered'
      ? Object.keys(data).every((field) => REGISTRATION_FIELDS.includes(field))
      : LIST_TYPES.includes(type));
  const occursOnce = ({ type, key }: MappedEvent) =>
    type === 'registered' || (type === 'consent-given' && !key.includes('{'));
  return aggregate === 'customer' && events.every(fits) && events.some(occursOnce);
}

/**
 * Reads what a list's row states without an event: refused consents, empty fields, and cells that a short row lacks.
 */
export function listCellsOf(
  record: MappedRecord,
  mapping: Mapping,
): Pick<
  ListRow,
  'refusals' | 'refusedAtMs' | 'blanks' | 'lacksEmail' | 'truncated' | 'hasStreetColumn' | 'hasAllTags'
> {
  const registration = mapping.events.find(({ type }) => type === 'registered');
  const isShort = record.endsBefore(record.columns.names.length - 1);
  const isMissing = (column: string) => record.lacksCell(column);
  const truncated = isShort
    ? REGISTRATION_FIELDS.filter((field) => columnsIn(registration?.data[field]).some(isMissing))
    : [];
  const tagColumns = mapping.events.filter(({ type }) => type === 'tagged').flatMap(tagColumnsOf);
  const lacksTags = isShort && tagColumns.some(isMissing);
  const lacksAnswer = isShort && mapping.events.some((event) => lacksConsentCell(record, event));
  if (truncated.length > 0 || lacksTags || lacksAnswer) record.remark(SHORT_ROW);
  return {
    ...refusalsOf(record, mapping),
    blanks: (['phone', 'address'] as const).filter((part) =>
      isBlank(record, mapping, registration?.data[part]),
    ),
    lacksEmail: !truncated.includes('email') && isBlank(record, mapping, registration?.data.email),
    truncated,
    hasStreetColumn: hasMainColumn(record, mapping, registration?.data.address),
    hasAllTags: registration !== undefined && tagColumns.some(isIn(record)) && !lacksTags,
  };
}

/** Whether the event is a consent or a withdrawal that depends on a cell which a short row lacks. */
export function lacksConsentCell(record: MappedRecord, { type, when = [] }: MappedEvent): boolean {
  return CONSENT_TYPES.includes(type) && when.some((condition) => isCutOff(record, condition));
}

function isCutOff(record: MappedRecord, { column }: { column: Names }): boolean {
  return record.text(column) === '' && [column].flat().some((name) => record.lacksCell(name));
}

function refusalsOf(record: MappedRecord, { events }: Mapping): Pick<ListRow, 'refusals' | 'refusedAtMs'> {
  const refusedAtMs = new Map<string, number>();
  const refusals = new Map<string, 'no' | 'unasked' | 'blank'>();
  for (const { type, when = [], data, time } of events) {
    if (type !== 'consent-given') continue;
    const failed = when.filter(
      (condition) =>
        record.hasColumn(condition.column) && !isCutOff(record, condition) && !holds(condition, { record }),
    );
    const purpose =
      failed.length === 0 || data.purpose === undefined ? '' : evaluate(data.purpose, { record });
    if (typeof purpose !== 'string' || purpose === '' || refusals.get(purpose) === 'no') continue;
    const texts = failed.map(({ column }) => record.text(column)).filter((text) => text !== '');
    const answer = texts.every((text) => UNASKED_WORDS.includes(plainWord(text))) ? 'unasked' : 'no';
    refusals.set(purpose, texts.length > 0 ? answer : (refusals.get(purpose) ?? 'blank'));
    // The consent's time column may hold the sign-up time. It dates a refusal only if the mapping uses it for
    // withdrawals too.
    const datesAnswer =
      time !== undefined &&
      events.some((other) => other.type === 'consent-withdrawn' && isSame(other.time, time));
    const at = datesAnswer ? readableDate(record, time) : undefined;
    if (at !== undefined) refusedAtMs.set(purpose, at.getTime());
  }
  return { refusals, refusedAtMs };
}

/** Returns undefined for an unreadable date, because a refused consent must take effect even without one. */
function readableDate(record: MappedRecord, columns: string | string[]): Date | undefined {
  try {
    return record.date(columns);
  } catch (thrown) {
    if (thrown instanceof BadLine) return undefined;
    throw thrown;
  }
}

function isBlank(record: MappedRecord, mapping: Mapping, value: unknown): boolean {
  // Reports often have only a country or a city. Without a street column, the address does not count as blank.
  return (
    hasMainColumn(record, mapping, value) && columnsIn(value).every((column) => record.text(column) === '')
  );
}

/** Whether the file has a column for a value, or for the street if the value is an address. */
function hasMainColumn(record: MappedRecord, mapping: Mapping, value: unknown): boolean {
  const street = Object(value).members?.street;
  return (
    columnsIn(street ?? value).some(isIn(record)) ||
    columnsIn(street).some((name) => isInNull(record, mapping, name))
  );
}

/** Whether a JSON record has null in place of the object with this field, as in `"default_address": null`. */
function isInNull(record: MappedRecord, { columns, customerId }: Mapping, name: string): boolean {
  const isJson = record.json(customerId) !== undefined;
  const paths = isJson ? [ownField(columns, name) ?? name].flat() : [];
  const outer = paths.flatMap((path) => [...path.matchAll(/[. ]/g)].map(({ index }) => path.slice(0, index)));
  return outer.some((path) => record.hasColumn(path) && record.json(path) === undefined);
}

function tagColumnsOf({ forEach, when = [], data }: MappedEvent): string[] {
  return [...columnsIn(forEach), ...when.flatMap(columnsIn), ...columnsIn(data.tag)];
}

function columnsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (Array.isArray(value)) return value.flatMap(columnsIn);
  if (typeof value !== 'object' || value === null) return [];
  const { column, join, firstOf, members = {} } = value as Record<string, object | undefined>;
  return columnsIn([column, join, firstOf, Object.values(members)]);
}

function isIn(record: MappedRecord): (column: string) => boolean {
  return (column) => record.hasColumn(column);
}
