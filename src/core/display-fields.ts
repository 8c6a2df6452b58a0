/** Walks JSON of any shape, and recognizes times and money by their names. */
import { printable } from '../lib/text/printable.js';
import { UNDATED_AT_MS } from './undated-time.js';

/** Deeper parts of a value are shown as JSON. */
const DEPTH_MAX = 8;
/** 1973 to 9999: a number outside this range is more likely a duration or a mistake than a time. */
const TIME_MS_RANGE = { min: 1e11, max: 2.5e14 };

/** A value, and where it is. */
export interface Field {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly parent?: unknown;
}

/** Returns the value at a path. It ignores inherited properties, because a customer's data may have any field names. */
export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (outer, name) => (isObject(outer) && Object.hasOwn(outer, name) ? outer[name] : undefined),
    value,
  );
}

/** Reads a field from a list: the names of its path, and then its value. */
export function fieldOf(list: readonly unknown[]): Field {
  return { path: list.slice(0, -1).map(String), value: list.at(-1) };
}

export function hasFields(outer: unknown, fields: readonly Field[]): boolean {
  return fields.every(({ path, value }) => JSON.stringify(valueAt(outer, ...path)) === JSON.stringify(value));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Returns the keys of the children; none for a leaf. */
export function childNames({ value, path }: Field): string[] {
  return isObject(value) && path.length < DEPTH_MAX ? Object.keys(value) : [];
}

export function childOf({ value, path }: Field, name: string): Field {
  return { path: [...path, name], value: valueAt(value, name), parent: value };
}

export function leavesOf(field: Field): Field[] {
  const names = childNames(field);
  return names.length === 0 ? [field] : names.flatMap((name) => leavesOf(childOf(field, name)));
}

export function rawText(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}

export function isTime({ path, value }: Field): boolean {
  return (
    typeof value === 'number' &&
    (value === UNDATED_AT_MS || (value > TIME_MS_RANGE.min && value < TIME_MS_RANGE.max)) &&
    path.some((name) => /(^a|A)tMs$/.test(name))
  );
}

/** Returns the currency of an amount in `{ amountMinor, currency }` or in `{ EUR: { paidMinor } }`. */
export function currencyOf({ path, value, parent }: Field): string | undefined {
  if (typeof value !== 'number' || !path.at(-1)?.endsWith('Minor')) return undefined;
  return [valueAt(parent, 'currency'), path.at(-2)].map(rawText).find((code) => /^[A-Z]{3}$/.test(code));
}

/** Returns a field's name for display. Times and amounts are shown formatted, so their names lose `Ms` or `Minor`. */
export function fieldLabel(field: Field): string {
  const name = printable(field.path.at(-1) ?? 'value');
  if (currencyOf(field) !== undefined) return name.replace(/Minor$/, '');
  return typeof field.value !== 'number' || isTime(field) ? name.replace(/(^a|A)tMs$/, '$1t') : name;
}

/** `Page viewed` for `page-viewed`, `Item count` for `itemCount`. */
export function inWords(name: string): string {
  const words = name
    .replace(/(?<=[a-z])[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)
    .replace(/[-_]+/g, ' ')
    .trim();
  return printable(words.charAt(0).toUpperCase() + words.slice(1) || name);
}
