import type { Names } from './columns.js';
import type { AmountValue, Mapping, Value } from './mapping.js';
import type { NamedMapping } from './ready/index.js';

export const COLUMN_IN_KEY = /\{([^{}]+)\}/g;

/** The columns in an event's type or key, such as `No` in `order-{No}`. */
export function placeholdersIn(template: string): string[] {
  return Array.from(template.matchAll(COLUMN_IN_KEY), ([, name]) => name!).filter((name) => name !== 'item');
}

/** All columns that a mapping names. */
export function columnsOf(mapping: Mapping): Names[] {
  const { customerId, rowsOf, revision, events } = mapping;
  const ofEvents = events.flatMap(({ type, key, time, timeOfDay, when = [], forEach }) => [
    ...placeholdersIn(`${type} ${key}`),
    ...when.map(({ column }) => column),
    time,
    timeOfDay,
    forEach?.column,
  ]);
  const named = [customerId, rowsOf, revision, ...ofEvents, ...valuesOf(mapping).flatMap(columnsIn)];
  return named.filter((names) => names !== undefined);
}

/** Returns the columns with amounts, from which the file's decimal sign is inferred. */
export function amountColumnsOf({ mapping, sales }: NamedMapping): string[] {
  const named = valuesOf(mapping).filter(isAmount);
  return [...(sales?.amounts ?? []), ...named.flatMap((value) => [value.amount, ...termsOf(value)].flat())];
}

/** Returns the columns with dates, from which the file's order of day and month is inferred. */
export function dateColumnsOf({ mapping, sales }: NamedMapping): string[] {
  const cells = valuesOf(mapping).flatMap((value) =>
    typeof value !== 'string' && 'column' in value && value.as === 'date' ? value.column : [],
  );
  return [...(sales?.dates ?? []), ...mapping.events.flatMap(({ time = [] }) => time), ...cells];
}

/** The columns that the mapping itself adds up over the rows of a record. */
export function summedColumnsOf(mapping: Mapping): string[] {
  return valuesOf(mapping).flatMap((value) => {
    if (!isAmount(value)) return typeof value !== 'string' && 'sum' in value ? value.sum : [];
    return value.times ?? (value.per === 'row' ? value.amount : []);
  });
}

/** The amounts of a record as a whole, that is, outside of lists. */
export function recordAmountsOf(mapping: Mapping): AmountValue[] {
  return valuesOf(mapping, false).filter(isAmount);
}

/** The columns that are added to an amount or subtracted from it. */
export function termsOf({ plus = [], minus = [] }: AmountValue): string[] {
  return [plus, minus].flat();
}

/** The columns whose JSON objects are copied whole. */
export function copiedColumnsOf(mapping: Mapping): string[] {
  return valuesOf(mapping).flatMap((value) => {
    if (typeof value === 'string') return value;
    return 'column' in value && (value.as ?? 'json') === 'json' ? value.column : [];
  });
}

function valuesOf({ metadata, metadataColumn, events }: Mapping, withLists = true): Value[] {
  const withParts = (value: Value): Value[] => {
    if (typeof value === 'string') return [value];
    if ('firstOf' in value) return value.firstOf.flatMap(withParts);
    if ('list' in value) return withLists ? Object.values(value.list).flatMap(withParts) : [];
    return 'members' in value ? Object.values(value.members).flatMap(withParts) : [value];
  };
  const listed = [metadata, ...events.map(({ data }) => data)].flatMap((data) => Object.values(data));
  const whole = [metadataColumn, ...events.map(({ dataColumn }) => dataColumn)];
  return [...listed.flatMap(withParts), ...whole.filter((column) => column !== undefined)];
}

function isAmount(value: Value): value is AmountValue {
  return typeof value !== 'string' && 'amount' in value;
}

function columnsIn(value: Value): (Names | undefined)[] {
  if (typeof value === 'string') return [value];
  if ('column' in value) return [value.column];
  if ('join' in value) return value.join;
  if ('sum' in value) return [value.sum];
  return 'amount' in value ? [value.amount, value.currency, value.times, ...termsOf(value)] : [];
}
