import { pathText } from '../src/core/model/path-text.js';
import { localMoneyText } from '../src/lib/money.js';
import { printable } from '../src/lib/printable.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../src/lib/undated.js';

export { counted } from '../src/lib/printable.js';
export { shorten } from '../src/lib/shorten.js';
export { pathText, printable };

/** Deeper parts of a value are shown as JSON. */
const DEPTH_MAX = 8;
/** 1973 to 9999: a number outside this range is more likely a duration or a mistake than a time. */
const TIME_MS_RANGE = { min: 1e11, max: 2.5e14 };
const DATE_TIME = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' });

/** A value, and where it is. */
export interface Field {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly parent?: unknown;
}

/** Only own members: a customer's data may have any names. */
export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (outer, name) => (isObject(outer) && Object.hasOwn(outer, name) ? outer[name] : undefined),
    value,
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Empty for what is shown as one value. */
export function memberNames({ value, path }: Field): string[] {
  return isObject(value) && path.length < DEPTH_MAX ? Object.keys(value) : [];
}

export function memberOf({ value, path }: Field, name: string): Field {
  return { path: [...path, name], value: valueAt(value, name), parent: value };
}

export function leavesOf(field: Field): Field[] {
  const names = memberNames(field);
  return names.length === 0 ? [field] : names.flatMap((name) => leavesOf(memberOf(field, name)));
}

export function rawText(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}

function isTime({ path, value }: Field): boolean {
  return (
    typeof value === 'number' &&
    (value === UNDATED_AT_MS || (value > TIME_MS_RANGE.min && value < TIME_MS_RANGE.max)) &&
    path.some((name) => /(^a|A)tMs$/.test(name))
  );
}

/** Of `{ amountMinor, currency }` and of `{ EUR: { paidMinor } }`. */
export function currencyOf({ path, value, parent }: Field): string | undefined {
  if (typeof value !== 'number' || !path.at(-1)?.endsWith('Minor')) return undefined;
  return [valueAt(parent, 'currency'), path.at(-2)].map(rawText).find((code) => /^[A-Z]{3}$/.test(code));
}

export function fieldText(field: Field): string {
  const { value } = field;
  if (isTime(field)) return timeText(value as number);
  const currency = currencyOf(field);
  if (currency === undefined) return value === '' ? '""' : printable(rawText(value));
  return localMoneyText(value as number, currency);
}

/** The name of a field, without a unit that its text no longer has. */
export function fieldLabel(field: Field): string {
  const name = printable(field.path.at(-1) ?? 'value');
  if (currencyOf(field) !== undefined) return name.replace(/Minor$/, '');
  return typeof field.value !== 'number' || isTime(field) ? name.replace(/(^a|A)tMs$/, '$1t') : name;
}

/** Such as the name: from the profile, or from the top of a state of another model. */
export function profileText(state: unknown, name: string): string | undefined {
  const text = valueAt(state, 'profile', name) ?? valueAt(state, name);
  return typeof text === 'string' ? printable(text) : undefined;
}

export function timeText(time: string | number): string {
  const date = new Date(time);
  return date.getTime() === UNDATED_AT_MS ? UNDATED_TEXT : DATE_TIME.format(date);
}

export function dayText(time: string | number): string {
  const date = new Date(time);
  return date.getTime() === UNDATED_AT_MS
    ? UNDATED_TEXT
    : date.toLocaleDateString(undefined, { dateStyle: 'medium' });
}

/** `Page viewed` for `page-viewed`, `Item count` for `itemCount`. */
export function inWords(name: string): string {
  const words = name
    .replace(/(?<=[a-z])[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)
    .replace(/[-_]+/g, ' ')
    .trim();
  return printable(words.charAt(0).toUpperCase() + words.slice(1) || name);
}

export function peopleText(count: number): string {
  return `${count.toLocaleString()} ${count === 1 ? 'person' : 'people'}`;
}

export function numberText(value: number): string {
  return value.toLocaleString(
    undefined,
    Math.abs(value) < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 },
  );
}

export function durationText(durationMs: number): string {
  return inUnits(durationMs, { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1000 }, 'ms');
}

export function sizeText(sizeBytes: number | undefined): string {
  return !sizeBytes ? '–' : inUnits(sizeBytes, { GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10 }, 'B');
}

function inUnits(value: number, units: Record<string, number>, smallest: string): string {
  const [unit, size] = Object.entries(units).find(([, size]) => value >= size) ?? [smallest, 1];
  return `${numberText(value / size)} ${unit}`;
}

export function sentence(message: string): string {
  return printable(message.charAt(0).toUpperCase() + message.slice(1)).replace(/[^.?]$/, '$&.');
}

/** A style with a hue that is always the same for a text: from green to purple, since red and amber mean trouble. */
export function hueOf(text: string): Record<string, number> {
  return { '--hue': 120 + [...text].reduce((hash, letter) => (hash * 189 + letter.charCodeAt(0)) % 211, 0) };
}
