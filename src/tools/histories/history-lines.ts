/**
 * Histories as JSON lines. An event's line has the fields of `ringfold events --json`, in the same order. Values have
 * their own lines, and so do removed customers, who leave only a digest. The append ids of value writes and staged
 * appends follow the customer's events.
 */

import { z } from 'zod';
import type { CustomerHistory } from '../../client/types.js';
import type {
  CustomerValue,
  KnownAppend,
  RecordedEvent,
  RemovedAppend,
  StateBefore,
  StreamRemoval,
} from '../../core/customer-store.js';
import { customerHash } from '../../core/hash.js';
import { REDACTION } from '../../core/redaction-schema.js';
import { batchesOf } from '../../lib/async/batches.js';
import { asBuffer, hexText, NO_BYTES, utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { momentText, parseMoment, utcMoment } from '../../lib/time/moment.js';
import { uuidBytes, uuidText } from '../../lib/uuid/uuid.js';
import { firstIssue } from '../input/event-input.js';
import { jsonFields } from './split-json-object.js';

/** The most append ids on one line, so that the whole line still fits into one request. */
const APPENDS_PER_LINE_MAX = 1000;

/** Writes each part of a history on its own lines, removals first. */
export function* linesOf(history: CustomerHistory): Generator<string> {
  const { removals, removedAppends, events, customerId, values = [], knownAppends = [] } = history;
  for (let at = 0; at === 0 || at < removedAppends.length; at += APPENDS_PER_LINE_MAX) {
    const appends = removedAppends.slice(at, at + APPENDS_PER_LINE_MAX);
    if (appends.length > 0 || (at === 0 && (removals.length > 0 || history.redactions !== undefined)))
      yield removalLine(
        at === 0 ? history : { ...history, redactions: undefined },
        at === 0 ? removals : [],
        appends,
      );
  }
  for (const value of values) yield valueLine(customerId, value);
  let shared: SharedTexts | undefined;
  for (const event of events) {
    if (shared === undefined || !isOfSameAppend(shared.event, event)) shared = sharedTextsOf(event);
    yield eventLine(event, shared);
  }
  for (const batch of batchesOf(knownAppends, APPENDS_PER_LINE_MAX)) yield appendsLine(history, batch);
}

/** Writes the value as JSON if it is JSON, and as base64 otherwise. */
function valueLine(customerId: string, { name, value, version, expiresAtMs }: CustomerValue): string {
  const text = utf8Text(value);
  const content = isJson(text)
    ? `"json":${compact(text)}`
    : `"base64":"${asBuffer(value).toString('base64')}"`;
  const end = expiresAtMs === 0 ? '' : `,"expiresAt":"${momentText(expiresAtMs)}"`;
  const names = `"customerId":${JSON.stringify(customerId)},"name":${JSON.stringify(name)}`;
  return `{"value":{${names},"version":${version}${end},${content}}}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The parts of a line that all events of an append have in common. */
type SharedTexts = ReturnType<typeof sharedTextsOf>;

function sharedTextsOf(event: RecordedEvent) {
  const stream = `"customerId":${JSON.stringify(event.customerId)},"aggregate":${JSON.stringify(event.aggregateType)}`;
  return { event, stream, recordedAt: momentText(event.recordedAtMs), appendId: uuidText(event.appendId) };
}

function isOfSameAppend(one: RecordedEvent, other: RecordedEvent): boolean {
  return (
    one.recordedAtMs === other.recordedAtMs &&
    one.customerId === other.customerId &&
    one.aggregateType === other.aggregateType &&
    Buffer.compare(one.appendId, other.appendId) === 0
  );
}

/** Copies data and metadata as they are stored, so no number is rounded. */
function eventLine(event: RecordedEvent, { stream, recordedAt, appendId }: SharedTexts): string {
  const { revision, type, version, data, metadata } = event;
  const { occurredAtMs, recordedAtMs, isTimeGiven, stateBefore, actor } = event;
  const occurredAt = occurredAtMs === recordedAtMs ? recordedAt : momentText(occurredAtMs);
  const by = actor === undefined ? '' : `,"actor":${JSON.stringify(actor)}`;
  const mark = event.isImported ? ',"imported":true' : '';
  // Write `isTimeGiven` only if it is false although the two times differ. Otherwise the parser infers it from them.
  const isStamped = !isTimeGiven && occurredAtMs !== recordedAtMs;
  return (
    `{${stream},` +
    `"revision":${revision},"type":${JSON.stringify(type)},"version":${version},` +
    `"data":${compact(utf8Text(data))},"metadata":${metadata.length === 0 ? '{}' : compact(utf8Text(metadata))},` +
    `"occurredAt":"${occurredAt}","recordedAt":"${recordedAt}",` +
    `"appendId":"${appendId}"${by}${mark}${isStamped ? ',"isTimeGiven":false' : ''}${stateText(stateBefore)}}`
  );
}

function stateText(before: StateBefore | undefined): string {
  if (before === undefined) return '';
  const { state, stateVersion, recordedAtMs } = before;
  const fields = `"stateVersion":${stateVersion},"recordedAt":"${momentText(recordedAtMs)}"`;
  return `,"stateBefore":{${fields},"state":${compact(utf8Text(state))}}`;
}

function removalLine(
  { customerId, customerHash: hash, customerDigest, removedValueVersion, redactions }: CustomerHistory,
  removals: readonly StreamRemoval[],
  removedAppends: readonly RemovedAppend[],
): string {
  const removed = {
    ...(customerId !== '' && { customerId }),
    hash,
    digest: hexText(customerDigest),
    streams: removals.map(({ aggregateType, lastRevision, lastRecordedAtMs, audit }) => ({
      aggregate: aggregateType,
      lastRevision,
      lastRecordedAt: momentText(lastRecordedAtMs),
      audit: audit && { actor: audit.actor, at: momentText(audit.atMs) },
    })),
    appends: removedAppends.map(({ appendId, firstRevision, lastRevision, requestDigest }) => [
      uuidText(appendId),
      firstRevision,
      lastRevision,
      hexText(requestDigest),
    ]),
    ...(removedValueVersion !== undefined && { valuesUpTo: removedValueVersion }),
    redactions,
  };
  return JSON.stringify({ removed });
}

function appendsLine(
  { customerId, customerHash: hash, customerDigest }: CustomerHistory,
  knownAppends: readonly KnownAppend[],
): string {
  const ids = knownAppends.map(({ appendId, requestDigest, valueVersion, hasNoEvents }) => ({
    appendId: uuidText(appendId),
    request: hexText(requestDigest),
    valueVersion: valueVersion || undefined,
    noEvents: hasNoEvents || undefined,
  }));
  const named = { ...(customerId !== '' && { customerId }), hash, digest: hexText(customerDigest) };
  return JSON.stringify({ appends: { ...named, ids } });
}

/** Removes white space between JSON tokens. Numbers and strings stay as written. */
function compact(json: string): string {
  // Skip the replacement if no white space touches a bracket, colon, comma or end of the text. Space between tokens
  // always does, and space within a string rarely.
  if (!/\s(?:[[\]{}:,]|$|(?<=(?:^|[[\]{}:,])\s))/.test(json)) return json;
  return json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\s+/g, (part) => (part.startsWith('"') ? part : ''));
}

/** An RFC 3339 time, because tools that edit an export write times in their own way. */
const time = z.string().transform((text, context) => {
  const timeMs = utcMoment(text)?.getTime() ?? exactMomentMs(text);
  if (timeMs !== undefined) return timeMs;
  context.addIssue('it must be a time with a zone, like 2026-01-31T10:15:00Z');
  return z.NEVER;
});

function exactMomentMs(text: string): number | undefined {
  // `toISOString` also writes years that `parseMoment` refuses.
  const timeMs = Date.parse(text);
  if (!Number.isNaN(timeMs) && momentText(timeMs) === text) return timeMs;
  try {
    // A day alone is no exact time.
    return text.includes(':') ? parseMoment(text).getTime() : undefined;
  } catch {
    return undefined;
  }
}

const revision = z.int().min(0);
/**
 * A value's version. It has no upper bound: a line with too high a version is still an export line, and is refused as
 * one.
 */
const version = z.number().min(0).refine(Number.isInteger);
const hex = z.hex().transform((text) => Buffer.from(text, 'hex'));
const uuid = z.string().transform((text, context) => {
  const bytes = uuidBytes(text);
  if (bytes !== undefined) return bytes;
  context.addIssue('it is no UUID');
  return z.NEVER;
});

const EVENT = z.compile(
  z.strictObject({
    customerId: z.string().min(1),
    aggregate: z.string(),
    revision,
    type: z.string(),
    version: z.int().min(1),
    occurredAt: time,
    recordedAt: time,
    appendId: uuid,
    actor: z.string().optional(),
    imported: z.boolean().optional(),
    isTimeGiven: z.literal(false).optional(),
  }),
);
const STATE_BEFORE = z.strictObject({ stateVersion: z.int().min(1), recordedAt: time });
const AUDIT = z.strictObject({ actor: z.string(), at: time });
const REMOVED = z.strictObject({
  removed: z.strictObject({
    customerId: z.string().default(''),
    hash: z.int().min(0),
    digest: hex,
    streams: z.array(
      z.strictObject({
        aggregate: z.string(),
        lastRevision: revision,
        lastRecordedAt: time,
        audit: AUDIT.optional(),
      }),
    ),
    appends: z.array(z.tuple([uuid, revision, revision, hex])),
    valuesUpTo: revision.optional(),
    redactions: z.array(REDACTION).optional(),
  }),
  /** The marks on the first and last line of `ringfold removals`. */
  begin: z.unknown().optional(),
  end: z.unknown().optional(),
});

const APPENDS = z.strictObject({
  appends: z.strictObject({
    customerId: z.string().default(''),
    hash: z.int().min(0),
    digest: hex,
    ids: z.array(
      z.strictObject({
        appendId: uuid,
        request: hex,
        valueVersion: version.default(0),
        noEvents: z.boolean().default(false),
      }),
    ),
  }),
});

const VALUE = z.strictObject({
  customerId: z.string().min(1),
  name: z.string(),
  version,
  expiresAt: time.optional(),
  base64: z.base64().optional(),
});

/** A quick test for lines that may be from an export. `\u` passes too, because an escape may spell any name. */
const EXPORT_FIELD = /"(?:recordedAt|removed|value|appends)"|\\u/;

/** A history whose list of events is mutable, so that the events of the following lines can be added. */
export type ParsedHistory = CustomerHistory & { events: RecordedEvent[] };

/**
 * Parses the event, value, removal or append ids in an export line.
 * @returns undefined for any other line, such as a new event to append
 */
export function parseHistoryLine(text: string): ParsedHistory | undefined {
  if (!EXPORT_FIELD.test(text)) return undefined;
  const fields = jsonFields(text);
  if (fields?.has('removed')) return parseRemoval(text);
  if (fields?.size === 1 && fields.has('value')) return parseValue(fields.get('value')!);
  if (fields?.size === 1 && fields.has('appends')) return parseAppends(fields);
  if (fields === undefined || !fields.has('recordedAt') || !fields.has('appendId')) return undefined;
  const data = fields.get('data');
  const metadata = fields.get('metadata') ?? '{}';
  fields.delete('data');
  fields.delete('metadata');
  const state = fields.get('stateBefore');
  fields.delete('stateBefore');
  const parsed = EVENT.safeParse(valuesOf(fields));
  const stateBefore = state === undefined ? undefined : parseState(state);
  if (data === undefined || !parsed.success || (state !== undefined && stateBefore === undefined))
    return undefined;
  const { customerId, occurredAt, recordedAt, actor, imported } = parsed.data;
  const event: RecordedEvent = {
    customerId,
    aggregateType: parsed.data.aggregate,
    revision: parsed.data.revision,
    type: parsed.data.type,
    version: parsed.data.version,
    data: utf8Bytes(data),
    metadata: metadata === '{}' ? NO_BYTES : utf8Bytes(metadata),
    occurredAtMs: occurredAt,
    isTimeGiven: parsed.data.isTimeGiven ?? occurredAt !== recordedAt,
    recordedAtMs: recordedAt,
    appendId: parsed.data.appendId,
  };
  if (actor !== undefined) event.actor = actor;
  if (imported) event.isImported = true;
  if (stateBefore !== undefined) event.stateBefore = stateBefore;
  return historyOf(customerId, [event]);
}

/** Says why `parseHistoryLine` does not take this line for an event of an export. */
export function exportEventProblem(line: Readonly<Record<string, unknown>>): string {
  const { data: _data, metadata: _metadata, stateBefore: _stateBefore, ...fields } = line;
  const { error } = EVENT.safeParse(fields);
  if (error === undefined)
    return 'stateBefore: it needs "state", "stateVersion" and "recordedAt", and no more';
  const [name] = error.issues[0]!.path;
  return name === undefined || name in fields ? firstIssue(error) : `${String(name)}: it is missing`;
}

function historyOf(customerId: string, events: RecordedEvent[]): ParsedHistory {
  return {
    customerId,
    customerHash: customerHash('', customerId),
    customerDigest: NO_BYTES,
    removals: [],
    removedAppends: [],
    events,
  };
}

function parseState(text: string): StateBefore | undefined {
  const fields = jsonFields(text);
  const state = fields?.get('state');
  fields?.delete('state');
  const parsed = STATE_BEFORE.safeParse(fields && valuesOf(fields));
  if (state === undefined || !parsed.success) return undefined;
  const { stateVersion, recordedAt: recordedAtMs } = parsed.data;
  return { state: utf8Bytes(state), stateVersion, recordedAtMs };
}

function valuesOf(fields: ReadonlyMap<string, string>): Record<string, unknown> | undefined {
  // No export has such a field, and assigning it would set the prototype.
  if (fields.has('__proto__')) return undefined;
  try {
    const values: Record<string, unknown> = {};
    for (const [name, written] of fields) values[name] = JSON.parse(written);
    return values;
  } catch {
    return undefined;
  }
}

function parseValue(text: string): ParsedHistory | undefined {
  const fields = jsonFields(text);
  const json = fields?.get('json');
  fields?.delete('json');
  const parsed = VALUE.safeParse(fields && valuesOf(fields));
  if (!parsed.success || (json === undefined) === (parsed.data.base64 === undefined)) return undefined;
  const { customerId, name, version, expiresAt: expiresAtMs = 0, base64 = '' } = parsed.data;
  const value = json === undefined ? Buffer.from(base64, 'base64') : utf8Bytes(json);
  return { ...historyOf(customerId, []), values: [{ name, value, version, expiresAtMs }] };
}

function parseAppends(fields: ReadonlyMap<string, string>): ParsedHistory | undefined {
  const parsed = APPENDS.safeParse(valuesOf(fields));
  if (!parsed.success) return undefined;
  const { customerId, hash, digest, ids } = parsed.data.appends;
  return {
    customerId,
    customerHash: hash,
    customerDigest: digest,
    removals: [],
    removedAppends: [],
    events: [],
    knownAppends: ids.map(({ appendId, request, valueVersion, noEvents }) => ({
      appendId,
      requestDigest: request,
      valueVersion,
      hasNoEvents: noEvents,
    })),
  };
}

function parseRemoval(text: string): ParsedHistory | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const parsed = REMOVED.safeParse(value);
  if (!parsed.success) return undefined;
  const { customerId, hash, digest, streams, appends, valuesUpTo, redactions } = parsed.data.removed;
  const named = { customerId, customerHash: hash, customerDigest: asBuffer(digest) };
  return {
    ...named,
    removals: streams.map(({ aggregate, lastRevision, lastRecordedAt, audit }) => ({
      ...named,
      aggregateType: aggregate,
      lastRevision,
      lastRecordedAtMs: lastRecordedAt,
      ...(audit && { audit: { actor: audit.actor, atMs: audit.at } }),
    })),
    removedAppends: appends.map(([appendId, firstRevision, lastRevision, requestDigest]) => ({
      appendId,
      firstRevision,
      lastRevision,
      requestDigest,
    })),
    events: [],
    ...(valuesUpTo !== undefined && { removedValueVersion: valuesUpTo }),
    ...(redactions && { redactions }),
  };
}
