import { z } from 'zod';
import type { Expected, NewEvent } from '../../../client/types.js';
import { LIMITS } from '../../../core/limits.js';
import { canonicalJson } from '../../../lib/json/canonical-json.js';
import { uuidBytes } from '../../../lib/uuid/uuid.js';
import { BadLine } from '../../../sources/bad-line.js';
import type { DateRules } from '../../../sources/dates.js';
import { parseRecord } from '../../../sources/json-record.js';
import { exportEventProblem } from '../../histories/history-lines.js';
import { EVENT_INPUT, EVENT_INPUT_SHAPE, firstIssue, newEventOf } from '../../input/event-input.js';
import type { AppendIds } from '../append-ids.js';
import type { ImportedAppend, LineParser } from '../imported-append.js';
import { coercedLine, withNormalTimes } from './coerce-event-line.js';
import { storedAppend } from './export-line.js';
import { foreignJsonReason } from './unrecognised-json.js';

const KEY_LENGTH_MAX = 512;
const revision = z.int().min(0);

const APPEND_SHAPE = {
  customerId: z
    .string()
    .min(1, 'it is empty')
    .refine((id) => id.trim() === id, 'it begins or ends with a space: delete that')
    .refine(
      (id) => Buffer.byteLength(id) <= LIMITS.customerIdBytesMax,
      `it is longer than ${LIMITS.customerIdBytesMax} bytes`,
    ),
  aggregate: z.string().min(1, 'it is empty').default('customer'),
  appendId: z
    .string()
    .refine((text) => uuidBytes(text) !== undefined, 'it should be a UUID')
    .toLowerCase()
    .optional(),
  key: z
    .string()
    .min(1, 'it is empty')
    .max(KEY_LENGTH_MAX, `it is longer than ${KEY_LENGTH_MAX} characters`)
    .optional(),
  expected: z
    .union([z.enum(['any', 'no_stream', 'stream_exists']), revision], {
      error: 'it should be "any", "no_stream", "stream_exists" or the last revision',
    })
    .optional(),
};

/** Several events that belong to one append. */
const APPEND_LINE = z.compile(
  z.strictObject({
    ...APPEND_SHAPE,
    events: z.array(EVENT_INPUT).min(1, 'there are none'),
  }),
);
/** One new event. */
const EVENT_LINE = z.compile(z.strictObject({ ...APPEND_SHAPE, ...EVENT_INPUT_SHAPE }));
/** The node sets these for a new event, so only a whole line of an export can state them. */
const EXPORT_FIELDS = ['recordedAt', 'revision', 'actor', 'imported', 'isTimeGiven', 'stateBefore'];

/** JSON lines: an append with its events, a single event, or a line of an export. docs/reference/import-formats.md describes them. */
export function jsonlParser(appendIds: AppendIds, dates: DateRules = {}): LineParser {
  return (text) => {
    const stored = storedAppend(text);
    if (stored !== undefined) return stored;
    const value = parseRecord(text);
    const line = 'events' in value ? fromAppendLine(value, dates) : fromEventLine(value, dates);
    const { appendId, isNamed, contentAppendId } = identityOf(line, value, appendIds);
    // Measure the size only if the line could exceed the limit. A UTF-16 unit takes at most three bytes.
    if (text.length * 3 > LIMITS.requestBytesMax) checkSize(line.events);
    // The fields are listed because an object of fixed shape is built faster than one with a spread.
    return {
      customerId: line.customerId,
      aggregate: line.aggregate,
      appendId,
      isNamed,
      contentAppendId,
      expected: line.expected,
      events: line.events,
      exportedRevision: undefined,
      sizeBytes: text.length,
    };
  };
}

function checkSize(events: readonly NewEvent[]): void {
  const bytesOf = (value: unknown) =>
    value === undefined ? 0 : Buffer.byteLength(contentOf(value as object));
  const sizeBytes = events.reduce((sum, { data, metadata }) => sum + bytesOf(data) + bytesOf(metadata), 0);
  if (sizeBytes > LIMITS.requestBytesMax)
    throw new BadLine(`it has ${sizeBytes} bytes; at most ${LIMITS.requestBytesMax} are allowed`);
}

type Unidentified = Omit<ImportedAppend, 'appendId' | 'isNamed' | 'sizeBytes'> & {
  appendId?: string;
  key?: string;
  expected?: Expected;
};

type Identity = Pick<ImportedAppend, 'appendId' | 'isNamed' | 'contentAppendId'>;

function identityOf(append: Unidentified, value: object, appendIds: AppendIds): Identity {
  const { appendId, aggregate, key } = append;
  if (appendId !== undefined) {
    if (key !== undefined) throw new BadLine('it has an "appendId" and a "key": leave one of them out');
    return { appendId, isNamed: true };
  }
  if (key !== undefined) return { appendId: appendIds.ofKey(aggregate, key), isNamed: true };
  const contentAppendId = appendIds.next(contentOf(value)).appendId;
  const ownKey = ownKeyOf(append);
  if (ownKey !== undefined)
    return { appendId: appendIds.ofKey(aggregate, ownKey), isNamed: true, contentAppendId };
  const sameInstants = withNormalTimes(value, append.events);
  if (sameInstants === value) return { appendId: contentAppendId, isNamed: false };
  return { appendId: appendIds.next(contentOf(sameInstants)).appendId, isNamed: false, contentAppendId };
}

function fromAppendLine(value: object, dates: DateRules): Unidentified {
  const { customerId, aggregate, appendId, key, expected, events } = checked(APPEND_LINE, value, dates);
  return { customerId, aggregate, appendId, key, expected, events: events.map(newEventOf) };
}

function fromEventLine(value: object, dates: DateRules): Unidentified {
  const line = checked(EVENT_LINE, value, dates);
  const { customerId, aggregate, appendId, key, expected } = line;
  return { customerId, aggregate, appendId, key, expected, events: [newEventOf(line)] };
}

/** Explains the refusal of a line that is neither a new event nor a whole line of an export. */
function partialExportReason(value: object): string | undefined {
  const names = EXPORT_FIELDS.filter((name) => name in value).map((name) => `"${name}"`);
  if (names.length === 0 || 'events' in value) return undefined;
  return (
    `only a whole line of an export can have ${names.join(', ')} (${exportEventProblem({ ...value })}). ` +
    'Correct the line, or delete those fields to append a new event, whose time is "occurredAt"'
  );
}

function checked<Schema extends z.ZodType>(
  schema: Schema,
  value: object,
  dates: DateRules,
): z.output<Schema> {
  // With a time zone, a day begins at midnight in that zone, so the line must be converted first.
  if (dates.zone === undefined) {
    const result = schema.safeParse(value);
    if (result.success) return result.data;
  }
  const plain = coercedLine(value, dates);
  const again = schema.safeParse(plain);
  if (again.success) return again.data;
  throw new BadLine(foreignJsonReason(value) ?? partialExportReason(value) ?? firstIssue(again.error));
}

function contentOf(value: object): string {
  try {
    return canonicalJson(value);
  } catch {
    // The stack has overflowed.
    throw new BadLine('it is nested too deeply');
  }
}

/** The keys of an order's events. Event lines and tables share them, so an order is recognised in either format. */
const ORDER_KEYS: Readonly<Record<string, (orderId: string) => string>> = {
  'order-placed': (orderId) => `order-${orderId}`,
  'order-cancelled': (orderId) => `cancellation-${orderId}`,
};

/** Returns the natural key of a built-in customer event. Most events have none: two equal notes are two notes. */
function ownKeyOf({ aggregate, events }: Pick<ImportedAppend, 'aggregate' | 'events'>): string | undefined {
  const [event] = events;
  if (aggregate !== 'customer' || events.length !== 1 || event === undefined) return undefined;
  const keyOf = Object.hasOwn(ORDER_KEYS, event.type) ? ORDER_KEYS[event.type] : undefined;
  const orderId = (event.data as { orderId?: unknown } | null)?.orderId;
  return typeof orderId === 'string' && orderId !== '' ? keyOf?.(orderId) : undefined;
}
