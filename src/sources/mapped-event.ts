import { UNDATED_AT_MS } from '../core/undated-time.js';
import { isSame } from '../lib/json/json-equality.js';
import { counted } from '../lib/text/printable.js';
import { BadLine } from './bad-line.js';
import { COLUMN_IN_KEY } from './column-roles.js';
import { evaluateAll, type Scope } from './evaluate-mapping.js';
import { dataIn } from './json-cells.js';
import { type KeyedEvent, keyPart } from './keyed-event.js';
import type { MappedRecord } from './mapped-record.js';
import type { MappedEvent } from './mapping.js';
import { checkTime } from './mapping-warnings.js';
import { fieldLeftOut, hasLeftOut, SIDE_FIELDS, sideField } from './optional-fields.js';
import type { Remark } from './remark.js';

/** Programs write the first day of the year 1, 1900 or 1970 for a missing date. */
const NO_DATE_YEAR_MAX = 1970;

const HALF_CHARACTER: Remark = {
  code: 'half-character',
  text: (count) =>
    `${counted(count, 'record')} had a text that was cut inside a character, such as an emoji. The half was replaced by U+FFFD.`,
};

/** Returns the event that a mapping describes, or undefined if its only field was left out. @throws BadLine */
export function mappedEvent(event: MappedEvent, scope: Scope, aggregate: string): KeyedEvent | undefined {
  const { record, item } = scope;
  const filled = (template: string, read: typeof keyPart) =>
    template.replace(COLUMN_IN_KEY, (_, name: string) =>
      name === 'item' ? (item?.text ?? '') : read(record, name),
    );
  const type = filled(event.type, typePart);
  const sideFields = aggregate === 'customer' ? SIDE_FIELDS.get(type) : undefined;
  const isRegistration = sideFields !== undefined && type === 'registered';
  // A change event's key contains the new value. If that is unreadable, only this event is left out.
  const isChange = sideFields !== undefined && type.endsWith('-changed');
  const readKey = () => filled(event.key, keyPart);
  const key = isChange ? sideField(record, sideFields[0]!, readKey) : readKey();
  const readTime = () => timeOf(event, record);
  // An unreadable date must not reject a row with an opt-out. If it is the date of a given consent, only that consent
  // is left out.
  if (scope.optsOut && type === 'consent-given' && !sideField(record, type, () => [readTime()]))
    return undefined;
  const readOtherTime =
    scope.optsOut && type === 'consent-withdrawn' ? () => optOutTime(event, record) : readTime;
  const occurredAt = isRegistration ? registrationTime(event, record) : readOtherTime();
  if (key !== undefined && event.dataColumn !== undefined)
    return { key, type, data: dataIn(record, event.dataColumn), ...(occurredAt && { occurredAt }) };
  const data = evaluateAll(event.data, scope, sideFields);
  if (key === undefined || (isChange && Object.keys(data).length === 0 && hasLeftOut(record)))
    return undefined;
  const formerData = () => formerDataOf(event, scope, sideFields, data);
  return { key, type, data, formerData, ...(occurredAt && { occurredAt }) };
}

/** Replaces lone surrogates with U+FFFD. JSON can express them, but the store refuses them. */
export function withWholeCharacters(event: KeyedEvent, record: MappedRecord): KeyedEvent {
  const json = JSON.stringify({ data: event.data, metadata: event.metadata });
  if (!json.includes('\\ud')) return event;
  const mended = JSON.parse(json, (_, value) => {
    if (typeof value !== 'string' || value.isWellFormed()) return value;
    record.remark(HALF_CHARACTER);
    return value.toWellFormed();
  });
  return { ...event, ...mended };
}

function typePart(record: MappedRecord, name: string): string {
  const text = record.agreed(name, String);
  if (text === undefined)
    throw new BadLine(`its column "${name}" is empty, which should have the event's type`);
  return text;
}

function timeOf({ time, timeOfDay }: MappedEvent, record: MappedRecord): Date | undefined {
  if (time === undefined) return undefined;
  if (timeOfDay !== undefined) return record.dateAt(time, timeOfDay);
  checkTime(record, time);
  return record.date(time);
}

/**
 * Reads a registration's time. An unreadable one becomes `UNDATED_AT_MS`, because with the time of the import the row
 * would override newer contact data.
 */
function registrationTime(event: MappedEvent, record: MappedRecord): Date | undefined {
  const read = sideField(record, 'registeredAt', () => ({ time: timeOf(event, record) }));
  return read === undefined ? new Date(UNDATED_AT_MS) : read.time;
}

function optOutTime(event: MappedEvent, record: MappedRecord): Date | undefined {
  const time = sideField(record, 'withdrawnAt', () => timeOf(event, record));
  if (time === undefined || time.getUTCFullYear() > NO_DATE_YEAR_MAX) return time;
  record.remark(fieldLeftOut('withdrawnAt', time.toISOString()));
  return undefined;
}

function formerDataOf(
  event: MappedEvent,
  scope: Scope,
  sideFields: readonly string[] | undefined,
  data: object,
): unknown {
  const keepingTexts = { ...scope, parsesJsonTexts: false };
  try {
    // Up to feature level 10, `"as": "json"` kept the text of a JSON record.
    const withTexts = evaluateAll(event.data, keepingTexts, sideFields);
    return isSame(withTexts, data) ? evaluateAll(event.data, { ...keepingTexts, isFormer: true }) : withTexts;
  } catch (thrown) {
    if (thrown instanceof BadLine) return undefined;
    throw thrown;
  }
}
