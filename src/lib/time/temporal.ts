/**
 * Reads `Temporal` values. Their tag identifies them, so those of a polyfill or another realm count too, and the types
 * compile without TypeScript's library for Temporal.
 */
import { momentText } from './moment.js';

/** A `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export interface TemporalInstant {
  readonly [Symbol.toStringTag]: 'Temporal.Instant' | 'Temporal.ZonedDateTime';
  readonly epochMilliseconds: number;
}

/** A `Temporal.PlainDate`. */
export interface TemporalDate {
  readonly [Symbol.toStringTag]: 'Temporal.PlainDate';
  withCalendar(calendar: 'iso8601'): { toString(): string };
}

/** Returns a name like `Temporal.Instant`. Undefined for any other value. */
export function temporalTypeOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  return typeof tag === 'string' && tag.startsWith('Temporal.') ? tag : undefined;
}

export function isTemporalInstant(value: unknown): value is TemporalInstant {
  const type = temporalTypeOf(value);
  return type === 'Temporal.Instant' || type === 'Temporal.ZonedDateTime';
}

/** Returns the text for `parseMoment`, to the millisecond. Undefined unless the value is an instant or a date. */
export function temporalText(value: unknown): string | undefined {
  if (isTemporalInstant(value)) return momentText(value.epochMilliseconds);
  if (temporalTypeOf(value) !== 'Temporal.PlainDate') return undefined;
  return (value as TemporalDate).withCalendar('iso8601').toString();
}

export type AnyTime = Date | string | number | TemporalInstant | TemporalDate;

/** As `new Date`, for a time that was checked before. */
export function dateOf(time: AnyTime): Date {
  return new Date(temporalText(time) ?? (time as Date));
}

/** Says why a Temporal type is no instant, and what to do. The caller puts a subject before it. */
export function noInstantText(type: string): string {
  switch (type) {
    case 'Temporal.PlainDate':
    case 'Temporal.PlainDateTime':
      return `is a ${type}, which has no time zone: convert it with toZonedDateTime(zone)`;
    case 'Temporal.Duration':
      return `is a ${type}, not a point in time: add it to one, as in Temporal.Now.zonedDateTimeISO().add(duration)`;
    default:
      return `is a ${type}, which lacks a full date and a time zone: pass a Temporal.Instant or a Temporal.ZonedDateTime`;
  }
}
