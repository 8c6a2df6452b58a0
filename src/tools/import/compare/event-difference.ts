import { isSame } from '../../../lib/json/json-equality.js';
import { shorten } from '../../../lib/text/shorten.js';

/** The content of an event, without its time and metadata. */
export interface EventContent {
  readonly type: string;
  readonly data: unknown;
}

const SHOWN_MAX = 60;
const DIFFERENCES_SHOWN_MAX = 3;

/**
 * Describes how two versions of an append differ, as in `total.amountMinor: 100 became 200`.
 * @returns undefined if they are equal
 */
export function differenceOf(
  before: readonly EventContent[],
  now: readonly EventContent[],
): string | undefined {
  if (before.length !== now.length) return `it had ${before.length} events and has ${now.length}`;
  const differences = before.flatMap((event, at) => eventDifferences(event, now[at]!));
  if (differences.length === 0) return undefined;
  const more = differences.length - DIFFERENCES_SHOWN_MAX;
  return `${differences.slice(0, DIFFERENCES_SHOWN_MAX).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}

/** Like `differenceOf`, for a line that was imported before. If an order has no items, the stored items are ignored. */
export function changeOf(before: readonly EventContent[], now: readonly EventContent[]): string | undefined {
  const lacksItems = (at: number) =>
    now[at]?.type === 'order-placed' && Object(now[at].data).items === undefined;
  return differenceOf(
    before.map((event, at) => (lacksItems(at) ? withoutItems(event) : event)),
    now,
  );
}

export function withoutItems<Event extends EventContent>(event: Event): Event {
  if (event.type !== 'order-placed' || !isObject(event.data)) return event;
  const { items: _, ...data } = event.data;
  return { ...event, data };
}

function eventDifferences(before: EventContent, now: EventContent): string[] {
  if (before.type !== now.type) return [`type: ${before.type} became ${now.type}`];
  return [...fieldDifferences('', before.data, now.data)];
}

function* fieldDifferences(path: string, before: unknown, now: unknown): Generator<string> {
  if (isObject(before) && isObject(now)) {
    for (const name of new Set([...Object.keys(before), ...Object.keys(now)])) {
      yield* fieldDifferences(path === '' ? name : `${path}.${name}`, before[name], now[name]);
    }
  } else if (path === 'items' && Array.isArray(now) && !isSame(before, now)) {
    yield 'it has other items';
  } else if (!isSame(before, now)) {
    yield `${path === '' ? 'data' : path}: ${shown(before)} became ${shown(now)}`;
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function shown(value: unknown): string {
  return value === undefined ? 'nothing' : shorten(JSON.stringify(value), SHOWN_MAX);
}
