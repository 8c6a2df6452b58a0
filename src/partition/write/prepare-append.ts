import { isUtf8 } from 'node:buffer';
import { isUint8Array } from 'node:util/types';
import { checkAggregateType, checkEventType, checkValueName } from '../../core/check-names.js';
import type {
  AppendRequest,
  ProposedEvent,
  RecordedEvent,
  StreamEvents,
  ValueChange,
  WriteRequest,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { APPEND_ID_BYTES, LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { JSON_DEPTH_MAX, NotJsonError, toJson } from '../../core/model/json.js';
import type { AppendEntry, EntryEvent, StreamAppend, ValueWrite } from '../../core/stream/log-entry.js';
import { joinBytes, utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { Scratch } from '../../lib/binary/scratch-buffer.js';
import {
  checkInputDepth,
  checkWholeCharacters,
  hasLongNumber,
  InexactJsonError,
  isNestedDeeper,
  parseExactJson,
} from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import type { Digest } from '../../ports/digest.js';

/** What a Date can hold: 100 million days either side of 1970. */
const TIME_MS_MAX = 8_640_000_000_000_000;
/** Paths in errors are shortened, because errors travel in trailers of a few kilobytes. */
const PATH_LENGTH_MAX = 200;

export interface PrepareOptions {
  aggregate: (type: string) => Aggregate;
  digest: Digest;
  nowMs: number;
  /** For a request without an append id. */
  newAppendId: () => Uint8Array;
  principal: string;
}

/**
 * Checks a request against the bounds and the model, before anything is proposed: what gets into the log can be
 * folded.
 *
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, UNKNOWN_EVENT, INVALID_EVENT, MODEL_OUTDATED
 */
export function prepareAppend(request: AppendRequest, options: PrepareOptions): AppendEntry {
  const { customerId, appendId, skipsRules } = request;
  return prepareWrite({ customerId, appendId, streams: [request], values: NO_VALUES, skipsRules }, options);
}

const NO_VALUES: readonly never[] = [];

/** Like `prepareAppend`, for a write to several streams or with values. */
export function prepareWrite(request: WriteRequest, options: PrepareOptions): AppendEntry {
  checkBounds(request);
  return entryOf(request, requestDigest(request, options.digest), options);
}

/**
 * As `prepareWrite`, for what the stages have left of a request. If that is nothing, the entry only records its append
 * id.
 */
export function prepareStaged(
  passed: WriteRequest,
  digest: Uint8Array,
  options: PrepareOptions,
): AppendEntry {
  const request = { ...passed, streams: passed.streams.filter(({ events }) => events.length > 0) };
  if (request.streams.length > 0) checkBounds(request);
  return entryOf(request, digest, options);
}

function entryOf(request: WriteRequest, digest: Uint8Array, options: PrepareOptions): AppendEntry {
  const { nowMs } = options;
  // Every append passes here, so there are loops instead of closures.
  const streams = new Array<StreamAppend>(request.streams.length);
  for (let at = 0; at < streams.length; at++) streams[at] = checkedStream(request.streams[at]!, options);
  return {
    kind: 'append',
    space: '',
    customerId: request.customerId,
    stampedAtMs: nowMs,
    actor: options.principal,
    appendId: request.appendId.length === 0 ? options.newAppendId() : request.appendId,
    requestDigest: digest,
    streams,
    values: request.values.length === 0 ? NO_VALUES : valueWrites(request.values, nowMs),
    isStamped: true,
    skipsRules: request.skipsRules,
  };
}

function checkedStream(
  { aggregateType, expected, events }: StreamEvents,
  options: PrepareOptions,
): StreamAppend {
  const aggregate = options.aggregate(aggregateType);
  const checked = new Array<EntryEvent>(events.length);
  for (let at = 0; at < events.length; at++) checked[at] = checkedEvent(events[at]!, at, aggregate);
  // The tail keeps the type of each commit, so all share the model's string.
  return { aggregateType: aggregate.type, expected, events: checked, keys: undefined };
}

function valueWrites(values: readonly ValueChange[], nowMs: number): ValueWrite[] {
  return values.map(({ name, value, expectedVersion, ttlMs }) => ({
    name,
    value,
    expectedVersion,
    expiresAtMs: ttlMs === 0 ? 0 : nowMs + ttlMs,
  }));
}

const EXPECTED_KINDS: readonly string[] = ['any', 'no_stream', 'stream_exists', 'exact'];

/**
 * Checks a write against the limits. Also checks its types, which an embedded caller may get wrong, because every
 * replica must be able to apply the entry.
 */
export function checkBounds(request: WriteRequest): void {
  const { appendId, streams, values } = request;
  if (appendId.length !== 0 && appendId.length !== APPEND_ID_BYTES) {
    const message = `an append id has ${APPEND_ID_BYTES} bytes (a UUID), this one has ${appendId.length}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (streams.length + values.length === 0)
    throw new RingfoldError('INVALID_ARGUMENT', 'a write needs events or values');
  for (const stream of streams) checkStream(stream);
  for (const value of values) checkValue(value);
  if (streams.length > 1) {
    for (const { aggregateType } of streams) checkAggregateType(aggregateType);
    checkOnce(
      streams.map(({ aggregateType }) => aggregateType),
      'aggregate',
    );
  }
  if (values.length > 1)
    checkOnce(
      values.map(({ name }) => name),
      'value',
    );
  let eventCount = 0;
  for (const { events } of streams) eventCount += events.length;
  if (eventCount > LIMITS.eventsPerAppendMax) {
    const message = `an append has at most ${LIMITS.eventsPerAppendMax} events, this one has ${eventCount}; split it`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
  const sizeBytes = writeSizeBytes(request);
  if (sizeBytes > LIMITS.requestBytesMax) {
    const message = `an append has at most ${LIMITS.requestBytesMax} bytes of data, this one has ${sizeBytes}; split it`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
}

function checkStream({ expected, events }: StreamEvents): void {
  const isExpected = EXPECTED_KINDS.includes(expected?.kind);
  if (!isExpected || (expected.kind === 'exact' && !isRevision(expected.revision))) {
    const message = `the expected revision must be one of ${EXPECTED_KINDS.join(', ')}, exact with a revision from 0`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (events.length === 0) throw new RingfoldError('INVALID_ARGUMENT', 'an append needs at least one event');
}

function checkValue({ name, value, expectedVersion, ttlMs }: ValueChange): void {
  checkValueName(name);
  const what = `the value ${JSON.stringify(name)}`;
  if (value !== undefined && !isUint8Array(value))
    throw new RingfoldError('INVALID_ARGUMENT', `${what} must be bytes, or undefined to delete it`);
  if (value !== undefined) checkValueJson(value, what);
  if (expectedVersion !== undefined && !isRevision(expectedVersion))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${what} is expected at version ${expectedVersion}; a version is a whole number, and 0 stands for no value`,
    );
  if (!isRevision(ttlMs) || ttlMs > LIMITS.valueTtlMsMax) {
    const message = `${what} is to end after ${ttlMs} ms; that must be a whole number up to ${LIMITS.valueTtlMsMax}`;
    throw new RingfoldError('INVALID_ARGUMENT', `${message}, or 0 for a value that stays`);
  }
}

function checkOnce(names: readonly string[], what: string): void {
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice === undefined) return;
  const message = `the ${what} ${JSON.stringify(twice)} is named twice; a write names each ${what} once`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

/** The size of the events and values. @throws INVALID_ARGUMENT as `eventsSizeBytes` */
export function writeSizeBytes({ streams, values }: Pick<WriteRequest, 'streams' | 'values'>): number {
  let sizeBytes = 0;
  for (const { events } of streams) sizeBytes += eventsSizeBytes(events);
  for (const { value } of values) sizeBytes += value?.length ?? 0;
  return sizeBytes;
}

/** The size of data and metadata. @throws INVALID_ARGUMENT if they are not bytes, as an embedded caller may pass */
export function eventsSizeBytes(events: readonly ProposedEvent[]): number {
  let sizeBytes = 0;
  for (const { type, data, metadata } of events) {
    if (!isUint8Array(data) || !isUint8Array(metadata)) {
      const message = `data and metadata of an event (${type}) must be bytes of JSON; metadata may be empty`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    sizeBytes += data.length + metadata.length;
  }
  return sizeBytes;
}

function isRevision(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

export function checkTime(event: ProposedEvent, at: number): void {
  const { occurredAtMs } = event;
  if (occurredAtMs === undefined) return;
  if (Number.isInteger(occurredAtMs) && Math.abs(occurredAtMs) <= TIME_MS_MAX) return;
  const message = `event ${at} (${event.type}) occurred at ${occurredAtMs}: that is no time in whole milliseconds`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

function checkedEvent(event: ProposedEvent, at: number, aggregate: Aggregate): EntryEvent {
  checkEventType(event.type);
  checkTime(event, at);
  let sentText: string;
  let data: unknown;
  try {
    sentText = strictText(event.data);
    data = parseWholeJson(sentText);
  } catch (error) {
    throw invalidJson(error, `data of event ${at} (${event.type})`);
  }
  const checked = aggregate.check(event.type, event.version, data);
  const storedText = JSON.stringify(checked.data);
  checkMetadata(event, at);
  return {
    type: event.type,
    version: checked.version,
    data: storedText === sentText ? event.data : utf8Bytes(storedText),
    metadata: event.metadata,
    occurredAtMs: event.occurredAtMs,
  };
}

/** Repeats the checks of an append that hold for every model. @throws INVALID_EVENT, INVALID_ARGUMENT */
export function checkStoredEvent(event: RecordedEvent): void {
  checkTime(event, event.revision);
  // Older versions accepted inexact JSON, such as numbers with too many digits. What they stored stays as it is.
  parseJson(event.data, `data of event ${event.revision} (${event.type})`, (text) => {
    checkInputDepth(text);
    return JSON.parse(text);
  });
  checkMetadata(event, event.revision, JSON.parse);
}

export function checkMetadata(event: ProposedEvent, at: number, parse = parseWholeJson): void {
  if (event.metadata.length === 0) return;
  const what = `metadata of event ${at} (${event.type})`;
  const metadata = parseJson(event.metadata, what, parse);
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) {
    throw new RingfoldError('INVALID_EVENT', `${what} must be a JSON object`);
  }
  try {
    toJson(metadata);
  } catch (error) {
    if (!(error instanceof NotJsonError)) throw error;
    const path = shorten(jsonPath(error.path), PATH_LENGTH_MAX);
    const details = { path, reason: error.message };
    throw new RingfoldError('INVALID_EVENT', `${what}: ${path} ${error.message}`, { details, cause: error });
  }
}

/** @throws SyntaxError, InexactJsonError */
function parseWholeJson(text: string): unknown {
  checkNesting(text);
  const value = parseExactJson(text);
  checkWholeCharacters(text);
  return value;
}

function checkNesting(text: string): void {
  if (!isNestedDeeper(text, JSON_DEPTH_MAX)) return;
  throw new InexactJsonError(
    [],
    `is nested more than ${JSON_DEPTH_MAX} levels deep: flatten it, or store it as text`,
  );
}

/** A value may be any bytes. If it is JSON, every client must be able to read it unchanged. */
function checkValueJson(value: Uint8Array, what: string): void {
  const text = utf8Text(value);
  if (!hasLongNumber(text) && !isNestedDeeper(text, JSON_DEPTH_MAX)) return;
  try {
    parseExactJson(text);
    checkNesting(text);
  } catch (error) {
    if (!(error instanceof InexactJsonError)) return;
    const details = { path: error.path, reason: error.reason };
    throw new RingfoldError('INVALID_ARGUMENT', `${what}: ${error.message}`, { details, cause: error });
  }
}

/** @throws INVALID_EVENT, which may quote the text */
export function parseJson(
  bytes: Uint8Array,
  what: string,
  parse: (text: string) => unknown = parseWholeJson,
): unknown {
  try {
    return parse(strictText(bytes));
  } catch (error) {
    throw invalidJson(error, what);
  }
}

class NotUtf8Error extends Error {}

/** Refuses invalid UTF-8, which would be stored differently from how it was sent. @throws NotUtf8Error */
function strictText(bytes: Uint8Array): string {
  const text = utf8Text(bytes);
  if (text.includes('�') && !isUtf8(bytes)) throw new NotUtf8Error();
  return text;
}

function invalidJson(cause: unknown, what: string): RingfoldError {
  if (cause instanceof NotUtf8Error) return new RingfoldError('INVALID_EVENT', `${what} is not UTF-8`);
  if (cause instanceof InexactJsonError) {
    const details = { path: cause.path, reason: cause.reason };
    return new RingfoldError('INVALID_EVENT', `${what}: ${cause.message}`, { details, cause });
  }
  return new RingfoldError('INVALID_EVENT', `${what} is not JSON: ${(cause as Error).message}`, { cause });
}

const digested = new Scratch();

/** Digests what the caller sent, not what the model made of it: a retry must match after the model has changed. */
export function requestDigest({ streams, values }: WriteRequest, digest: Digest): Uint8Array {
  const parts: (string | Uint8Array)[] = [];
  for (const { aggregateType, events } of streams) {
    parts.push(parts.length === 0 ? aggregateType : `\0${aggregateType}`);
    for (const { type, version, data, metadata, occurredAtMs } of events) {
      // Lengths keep neighbouring parts apart.
      const head = `\n${type} ${version ?? ''} ${occurredAtMs ?? ''} ${data.length} ${metadata.length}\n`;
      parts.push(head, data, metadata);
    }
  }
  for (const { name, value, ttlMs } of values) {
    parts.push(`\0\0${name.length} ${value?.length ?? ''} ${ttlMs}\n`, name);
    if (value !== undefined) parts.push(value);
  }
  return digest(joinBytes(parts, digested));
}
