import { currencyOf, type Field, isTime, rawText, valueAt } from '../src/core/display-fields.js';
import { pathText } from '../src/core/model/path-text.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../src/core/undated-time.js';
import { localMoneyText } from '../src/lib/numbers/money.js';
import { printable } from '../src/lib/text/printable.js';
import { parseMoment } from '../src/lib/time/moment.js';

export * from '../src/core/display-fields.js';
export { counted } from '../src/lib/text/printable.js';
export { shorten } from '../src/lib/text/shorten.js';
export { pathText, printable };

const DATE_TIME = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' });
/** A date without a time is the same day in every time zone. */
const UTC_DAY = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeZone: 'UTC' });
const RELATIVE = new Intl.RelativeTimeFormat(undefined, { numeric: 'always' });
const UNITS_MS = { day: 86_400_000, hour: 3_600_000, minute: 60_000 } as const;
/** An older time is shown as its date. */
const RECENT_MS = 7 * UNITS_MS.day;

export function fieldText(field: Field): string {
  const { value } = field;
  if (isTime(field)) return timeText(value as number);
  const currency = currencyOf(field);
  if (currency === undefined) return value === '' ? '""' : plainText(value);
  return localMoneyText(value as number, currency);
}

/** Text that holds an ISO date, or a time with its zone, appears as other times do. */
export function plainText(value: unknown, timeAs = timeText): string {
  const text = rawText(value);
  if (!/^\d{4}-\d\d-\d\d/.test(text)) return printable(text);
  try {
    const date = parseMoment(text);
    return text.includes(':') ? timeAs(date.getTime()) : UTC_DAY.format(date);
  } catch {
    return printable(text);
  }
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

/** `3 hours ago`. A sender's clock may be a little ahead, which counts as now. */
export function agoText(time: string | number, nowMs = Date.now()): string {
  const ageMs = nowMs - new Date(time).getTime();
  if (ageMs >= RECENT_MS || ageMs < -UNITS_MS.hour) return dayText(time);
  const unit = (['day', 'hour', 'minute'] as const).find((name) => ageMs >= UNITS_MS[name]);
  return unit === undefined ? 'just now' : RELATIVE.format(-Math.floor(ageMs / UNITS_MS[unit]), unit);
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
