/** The times that conditions compare. Each is a span: a month, a day or a millisecond. Days are those of UTC. */

import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { parseDurationMs } from '../../lib/time/duration.js';
import { MomentError, parseMoment } from '../../lib/time/moment.js';
import { timeZone } from '../../lib/time/time-zone.js';
import { SEGMENT_LIMITS } from './limits.js';

export const DAY_MS = 86_400_000;

/** A period that includes `startMs` and excludes `endMs`. */
export interface Span {
  readonly startMs: number;
  readonly endMs: number;
}

/** The present millisecond or day, moved by an offset. */
export interface RelativeTime {
  readonly lengthMs: number;
  readonly offsetMs: number;
}

export type Time = Span | RelativeTime;

const UTC = timeZone('UTC');
const CALENDAR_TIME = /^\d{4}-\d{2}(-\d{2}(.+)?)?$/;
const RELATIVE_TIME = /^(now|today)(?: ?([+-]) ?(\d.*[a-z]))?$/;
const DAY_NAMES = new Map([
  ['yesterday', 'today-1d'],
  ['tomorrow', 'today+1d'],
]);

/**
 * The smallest numbers that are read as Unix seconds and as Unix milliseconds. Both mean March 1973. As seconds, the
 * second number would be in the year 5138.
 */
const [UNIX_SECONDS_FROM, UNIX_MS_FROM] = [1e8, 1e11];
const YEAR_10000_MS = Date.UTC(10_000, 0);

export function isRelative(time: Time | undefined): time is RelativeTime {
  return time !== undefined && 'offsetMs' in time;
}

export function isMoment(time: Time): boolean {
  return (isRelative(time) ? time.lengthMs : time.endMs - time.startMs) === 1;
}

/** Parses an operand: a calendar time, or one like `now-12h` or `today+30d`. */
export function parseTime(text: string): Time | undefined {
  const [, base, sign, duration = '0d'] = RELATIVE_TIME.exec(DAY_NAMES.get(text) ?? text) ?? [];
  if (base === undefined) return parseSpan(text);
  const lengthMs = base === 'now' ? 1 : DAY_MS;
  const distanceMs = parseDurationMs(duration);
  if (distanceMs === undefined || distanceMs % lengthMs !== 0) return undefined;
  if (distanceMs > SEGMENT_LIMITS.offsetDaysMax * DAY_MS) return undefined;
  return { lengthMs, offsetMs: sign === '-' ? -distanceMs : distanceMs };
}

/** Parses `2026-11`, `2026-11-27` or a time of that day. */
export function parseSpan(text: string): Span | undefined {
  const [whole, day, timeOfDay] = CALENDAR_TIME.exec(text) ?? [];
  if (whole === undefined) return undefined;
  try {
    const start = parseMoment(day === undefined ? `${text}-01` : text, UTC);
    const startMs = start.getTime();
    if (day === undefined) return { startMs, endMs: start.setUTCMonth(start.getUTCMonth() + 1) };
    return { startMs, endMs: startMs + (timeOfDay === undefined ? DAY_MS : 1) };
  } catch (thrown) {
    if (thrown instanceof MomentError) return undefined;
    throw thrown;
  }
}

export function parseYear(text: string): Span | undefined {
  if (!/^[1-9]\d{3}$/.test(text)) return undefined;
  return { startMs: Date.UTC(Number(text), 0), endMs: Date.UTC(Number(text) + 1, 0) };
}

/**
 * Reads a number as a time since 1970. Undefined for 0, which states use for "never", and for an unknown date.
 * @param isInMs false if the unit is unknown. The size then tells seconds from milliseconds, and a small number is no time
 */
export function unixSpan(count: number, isInMs: boolean): Span | undefined {
  const size = Math.abs(count);
  if (size >= YEAR_10000_MS || (isInMs ? size <= UNDATED_AT_MS : size < UNIX_SECONDS_FROM)) return undefined;
  const startMs = Math.round(isInMs || size >= UNIX_MS_FROM ? count : count * 1000);
  return { startMs, endMs: startMs + 1 };
}

/** Negative if the span lies before the time, positive if it lies after it, and 0 if they overlap. */
export function compareTimes(span: Span, time: Time, nowMs: number): number {
  if (!isRelative(time)) return span.endMs <= time.startMs ? -1 : Number(span.startMs >= time.endMs);
  const [reachedMs, passedMs] = crossingsOf(span, time);
  return nowMs >= passedMs ? -1 : Number(nowMs < reachedMs);
}

/** Returns when the relative time reaches the span, and when it has passed it. */
export function crossingsOf(span: Span, { lengthMs, offsetMs }: RelativeTime): [number, number] {
  return [
    Math.floor((span.startMs - offsetMs) / lengthMs) * lengthMs,
    Math.ceil((span.endMs - offsetMs) / lengthMs) * lengthMs,
  ];
}
