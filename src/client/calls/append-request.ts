import { checkEventCount } from '../../codec/wire/append.js';
import { aggregateTypeOrDefault } from '../../codec/wire/checks.js';
import { checkCustomerId, checkEventType } from '../../core/check-names.js';
import type {
  AppendRequest,
  ExpectedRevision,
  ProposedEvent,
  StreamEvents,
} from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import { keyedUuid } from '../../lib/uuid/keyed-uuid.js';
import { randomUuid } from '../../lib/uuid/random-uuid.js';
import { timedUuid, uuidBytes } from '../../lib/uuid/uuid.js';
import { checkFieldNames, checkText, invalid, revisionNumber, shown, timeMs } from '../check-arguments.js';
import type { AppendItem, Expected, NewEvent } from '../types.js';
import { jsonBytes, metadataBytes } from './json-bytes.js';

/** Builds an append's request, which always has an append id. @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function appendRequest(item: AppendItem): AppendRequest {
  checkText(item.customerId, 'the customer id');
  checkCustomerId(item.customerId);
  const { aggregateType, expected, events } = streamEvents(item);
  const { customerId, appendId, imported, skipRules, notRemovedAfter } = item;
  const request: AppendRequest = {
    customerId,
    aggregateType,
    appendId: appendIdBytes(appendId),
    expected,
    events,
  };
  if (notRemovedAfter !== undefined)
    request.notRemovedAfter = revisionNumber(notRemovedAfter, 'notRemovedAfter');
  if (imported !== undefined) request.isImported = checkedFlag(imported, 'imported');
  if (skipRules !== undefined) request.skipsRules = checkedFlag(skipRules, 'skipRules');
  return request;
}

function checkedFlag(value: boolean, name: string): boolean {
  if (typeof value !== 'boolean') throw invalid(`${name} must be true or false, not ${shown(value)}`);
  return value;
}

/** Builds the part of a request for one stream. @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function streamEvents(item: Pick<AppendItem, 'events' | 'aggregate' | 'expected'>): StreamEvents {
  const events: readonly NewEvent[] = Array.isArray(item.events) ? item.events : [item.events];
  checkEventCount(events.length);
  return {
    aggregateType: aggregateType(item.aggregate),
    expected: expectedRevision(item.expected),
    events: proposedEvents(events),
  };
}

/** Default `customer`. @throws INVALID_ARGUMENT */
export function aggregateType(aggregate: string | undefined): string {
  if (aggregate === undefined) return aggregateTypeOrDefault('');
  checkText(aggregate, 'the aggregate');
  return aggregateTypeOrDefault(aggregate);
}

/** Converts the events in a plain loop, because `map` skips holes and `Array.from` doubles the time. */
function proposedEvents(events: readonly NewEvent[]): ProposedEvent[] {
  const proposed: ProposedEvent[] = new Array(events.length);
  for (let at = 0; at < events.length; at++)
    proposed[at] = proposedEvent(events[at] as NewEvent, at === 0 ? FIRST_PLACES : placesOf(at));
  return proposed;
}

const EVENT_FIELDS = ['type', 'data', 'version', 'metadata', 'occurredAt'];

/** How errors name an event and its fields. */
function placesOf(at: number) {
  const event = `events[${at}]`;
  return { event, type: `${event}.type`, data: `${event}.data`, metadata: `${event}.metadata` };
}

/** Built once, because most appends have one event. */
const FIRST_PLACES = placesOf(0);

function proposedEvent(event: NewEvent, places: typeof FIRST_PLACES): ProposedEvent {
  const place = places.event;
  if (typeof event !== 'object' || event === null) {
    throw invalid(`${place} must be an object like { type, data }, not ${shown(event)}`);
  }
  checkFieldNames(event, EVENT_FIELDS, place);
  checkText(event.type, places.type);
  checkEventType(event.type);
  return {
    type: event.type,
    version: eventVersion(event.version, place),
    data: jsonBytes(event.data, places.data),
    metadata: metadataBytes(event.metadata, places.metadata),
    occurredAtMs:
      event.occurredAt === undefined ? undefined : timeMs(event.occurredAt, `${place}.occurredAt`),
  };
}

const VERSION_MAX = 2 ** 32 - 1;

function eventVersion(version: number | undefined, place: string): number | undefined {
  if (version === undefined) return undefined;
  if (!Number.isInteger(version) || version < 1 || version > VERSION_MAX) {
    throw invalid(`${place}.version must be a whole number of at least 1, not ${shown(version)}`);
  }
  return version;
}

/**
 * Converts an append id to its bytes, or creates a new id if none is given.
 * @throws INVALID_ARGUMENT
 */
export function appendIdBytes(appendId: string | undefined): Uint8Array {
  if (appendId === undefined) return timedUuid(randomUuid(), Date.now());
  const { appendKeyBytesMax } = LIMITS;
  const isText = typeof appendId === 'string' && appendId.isWellFormed();
  const bytes = isText
    ? (uuidBytes(appendId) ?? keyedUuid(Buffer.from(appendId), appendKeyBytesMax))
    : undefined;
  if (bytes === undefined) {
    throw invalid(`appendId must be a text of 1 to ${appendKeyBytesMax} bytes, not ${shown(appendId)}`);
  }
  return bytes;
}

function expectedRevision(expected: Expected = 'any'): ExpectedRevision {
  if (expected === 'any' || expected === 'no_stream' || expected === 'stream_exists')
    return { kind: expected };
  if (typeof expected === 'string') {
    throw invalid(`expected must be any, no_stream, stream_exists or a revision, not ${shown(expected)}`);
  }
  return { kind: 'exact', revision: revisionNumber(expected, 'expected') };
}
