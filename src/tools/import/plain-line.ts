import type { NewEvent } from '../../client/types.js';
import { shorten } from '../../lib/shorten.js';
import { BadLine } from './imported-append.js';
import { DateError, type DateRules, parseDate } from './mapping/dates.js';

type Members = Readonly<Record<string, unknown>>;

const SHOWN_MAX = 60;

/**
 * A line whose values are of another kind than they should be, and have one meaning all the same: a customer id that is a
 * number, an empty time, or one as people write it.
 * @throws BadLine for a time that has several meanings
 */
export function plainLine(value: object, dates: DateRules): object {
  const { customerId, events, ...line } = withTime(value as Members, dates, '');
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

function withTime(event: Members, dates: DateRules, path: string): Members {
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
 * The line with its times as `2026-01-31T10:15:00Z`, so that the same instant in another zone makes the same content.
 * The line itself when they are written so, or there are none.
 * @param events that were read from it
 */
export function withPlainTimes(value: object, events: readonly NewEvent[]): object {
  const line = value as { occurredAt?: unknown; events?: readonly { occurredAt?: unknown }[] };
  if (line.events === undefined) return withPlainTime(line, events[0]!);
  const plain = line.events.map((event, at) => withPlainTime(event, events[at]!));
  return plain.every((event, at) => event === line.events![at]) ? value : { ...line, events: plain };
}

function withPlainTime<Line extends { occurredAt?: unknown }>(line: Line, { occurredAt }: NewEvent): Line {
  if (!(occurredAt instanceof Date)) return line;
  const plain = occurredAt.toISOString().replace('.000Z', 'Z');
  return plain === line.occurredAt ? line : { ...line, occurredAt: plain };
}

function isObject(value: unknown): value is Members {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
