import type { NewEvent } from '../../../client/types.js';
import { shorten } from '../../../lib/text/shorten.js';
import { utcMoment } from '../../../lib/time/moment.js';
import { BadLine } from '../../../sources/bad-line.js';
import { DateError, type DateRules, parseDate } from '../../../sources/dates.js';

type Fields = Readonly<Record<string, unknown>>;

const SHOWN_MAX = 60;

/**
 * Converts values that have the wrong type but a clear meaning: a numeric customer id, an empty time, or a time as
 * people write it.
 * @throws BadLine for an ambiguous time
 */
export function coercedLine(value: object, dates: DateRules): object {
  const { customerId, events, ...line } = withTime(value as Fields, dates, '');
  const plainEvents = Array.isArray(events)
    ? events.map((event, at) => (isObject(event) ? withTime(event, dates, `events.${at}.`) : event))
    : events;
  return {
    ...line,
    ...(customerId !== undefined && {
      customerId: Number.isSafeInteger(customerId) ? String(customerId) : customerId,
    }),
    ...(plainEvents !== undefined && { events: plainEvents }),
  };
}

function withTime(event: Fields, dates: DateRules, path: string): Fields {
  const { occurredAt, ...others } = event;
  if (occurredAt === undefined || occurredAt === null || occurredAt === '') return others;
  if (typeof occurredAt !== 'string' && typeof occurredAt !== 'number') return event;
  try {
    return { ...event, occurredAt: parseDate(String(occurredAt), dates).toISOString() };
  } catch (thrown) {
    if (!(thrown instanceof DateError)) throw thrown;
    const shown = shorten(JSON.stringify(occurredAt), SHOWN_MAX);
    throw new BadLine(`${path}occurredAt: ${shown} ${thrown.message}`);
  }
}

/**
 * Returns the line with its times written like `2026-01-31T10:15:00Z`, so the same instant gives the same content in
 * any zone. Returns the same object if nothing needs to change.
 * @param events the events that were read from the line
 */
export function withNormalTimes(value: object, events: readonly NewEvent[]): object {
  const line = value as { occurredAt?: unknown; events?: readonly { occurredAt?: unknown }[] };
  if (line.events === undefined) return withNormalTime(line, events[0]!);
  const plain = line.events.map((event, at) => withNormalTime(event, events[at]!));
  return plain.every((event, at) => event === line.events![at]) ? value : { ...line, events: plain };
}

function withNormalTime<Line extends { occurredAt?: unknown }>(line: Line, { occurredAt }: NewEvent): Line {
  if (!(occurredAt instanceof Date) || isNormalTime(line.occurredAt)) return line;
  const plain = occurredAt.toISOString().replace('.000Z', 'Z');
  return plain === line.occurredAt ? line : { ...line, occurredAt: plain };
}

/** Whether a time is already in normal form. This avoids the slow `toISOString` for most lines. */
function isNormalTime(written: unknown): boolean {
  return typeof written === 'string' && !written.endsWith('.000Z') && utcMoment(written) !== undefined;
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
