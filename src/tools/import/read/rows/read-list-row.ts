import { basename } from 'node:path';
import { COLUMN_IN_KEY } from '../../../../sources/column-roles.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import type { MappedEvent, Mapping } from '../../../../sources/mapping.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import { evaluate, evaluateAll, holds } from '../../../../sources/values.js';
import { type AppendIds, followingId } from '../../append-ids.js';
import type { ListRow } from '../../compare/lists/list-row.js';
import type { ImportedAppend } from '../../imported-append.js';

const LIST_TYPES = ['registered', 'consent-given', 'consent-withdrawn', 'tagged', 'note-added'];
const REGISTRATION_FIELDS = ['name', 'email', 'phone', 'address', 'channel'];

/** Whether a mapping describes the current state of customers rather than a series of events. */
export function isList({ aggregate, events }: Mapping): boolean {
  const fits = ({ type, data }: MappedEvent) =>
    type === 'registered'
      ? Object.keys(data).every((field) => REGISTRATION_FIELDS.includes(field))
      : LIST_TYPES.includes(type);
  const occursOnce = ({ type, key }: MappedEvent) =>
    type === 'registered' || (type === 'consent-given' && !key.includes('{'));
  return aggregate === 'customer' && events.every(fits) && events.some(occursOnce);
}

/** Combines a row's events into one append, so that the row is compared with the store as a whole. */
export function listAppend(
  record: MappedRecord,
  { name, mapping }: NamedMapping,
  ids: AppendIds,
  customerId: string,
  appends: readonly ImportedAppend[],
): ImportedAppend {
  const { aggregate } = mapping;
  const events = appends.flatMap((append) => append.events);
  const appendIds = appends.map(({ appendId }) => appendId);
  const metadata = evaluateAll(mapping.metadata, { record });
  const appendId = ids.ofKey(aggregate, 'list');
  const registration = mapping.events.find(({ type }) => type === 'registered');
  const row: ListRow = {
    list: {
      name: basename(name),
      ...(ids.source !== '' && { source: ids.source }),
    },
    metadata,
    appendIds,
    refusals: refusalsOf(record, mapping),
    blanks: (['phone', 'address'] as const).filter((part) => isBlank(record, registration?.data[part])),
    hasAllTags:
      registration !== undefined &&
      mapping.events.some((event) => event.type === 'tagged' && tagColumnsOf(event).some(isIn(record))),
    hasKeyOf({ type, data, appendId: stored }) {
      if (appendIds.includes(stored)) return true;
      const keys = mapping.events.filter((event) => event.type === type).map((event) => keyFor(event, data));
      return [...keys.map((key) => ids.ofKey(aggregate, key)), ...appendIds].some(
        (id) => id === stored || followingId(id, 'restored', 1) === stored,
      );
    },
  };
  const sizeBytes = appends.reduce((sum, append) => sum + append.sizeBytes, 0);
  return { customerId, aggregate, appendId, isNamed: true, events, sizeBytes, row };
}

function keyFor({ key }: MappedEvent, data: unknown): string {
  return key.replace(COLUMN_IN_KEY, () => String(Object(data).tag));
}

function refusalsOf(record: MappedRecord, { events }: Mapping): ListRow['refusals'] {
  const refusals = new Map<string, 'no' | 'blank'>();
  for (const { type, when = [], data } of events) {
    if (type !== 'consent-given') continue;
    const failed = when.filter(
      (condition) => record.hasColumn(condition.column) && !holds(condition, { record }),
    );
    const purpose =
      failed.length === 0 || data.purpose === undefined ? '' : evaluate(data.purpose, { record });
    if (typeof purpose !== 'string' || purpose === '' || refusals.get(purpose) === 'no') continue;
    refusals.set(purpose, failed.some(({ column }) => record.text(column) !== '') ? 'no' : 'blank');
  }
  return refusals;
}

function isBlank(record: MappedRecord, value: unknown): boolean {
  // Reports often have only a country or a city. Without a street column, the address does not count as blank.
  const columns = columnsIn(value);
  const needed = columnsIn(Object(value).members?.street ?? value);
  return needed.some(isIn(record)) && columns.every((column) => record.text(column) === '');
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
