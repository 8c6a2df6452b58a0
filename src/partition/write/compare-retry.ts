/**
 * Distinguishes a retry from a reused append id when no digest proves the retry. The stored events then stand in for the
 * first request. They have passed a model that may have changed since. The log is not involved: it has ignored the
 * request already, so replicas need not agree on the answer.
 *
 * - If the digests differ, the request may only spell its JSON differently, as with fields in another order. The stored
 *   events must prove that, and any doubt is a refusal.
 * - If the id's row has no digest, only a difference that no model explains is a refusal. Such events came from an
 *   export or an older backup, a recovery rebuilt the row, or a redaction emptied it.
 */

import { isDeepStrictEqual } from 'node:util';
import { decodeCommit } from '../../codec/rows.js';
import type { ProposedEvent, StoredEvent, StreamEvents, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isJsonObject } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import { type Stage, stagesFor } from '../../core/model/stage.js';
import { redactionsAt } from '../../core/redaction.js';
import { type AppendRecord, valueVersionOf } from '../../core/stream/records.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CustomerAddress } from '../rows/keys.js';
import { reused } from './apply-append.js';

type ComparedEvent = StoredEvent & { isRedacted: boolean };

/**
 * Call it only if the request's digest is not the stored one. Does nothing if the id is new.
 * @param request after the `sanitize` stages
 * @throws APPEND_ID_REUSED when the request cannot be the one that was stored under its id
 */
export function checkStoredRequest(
  request: WriteRequest,
  address: CustomerAddress,
  { storage, keys, customers: rows }: PartitionCopy,
  model: Model,
): void {
  const { appendId, streams } = request;
  const first = rows.latestAppend(rows.appendKey(address, appendId));
  if (first === undefined) return;
  const needsProof = first.requestDigest.length > 0;
  if (needsProof && !hasSameParts(request, first, address, rows)) throw reused(first);
  if (streams.length === 0 && !first.hasNoEvents && first.index > 0) throw reused(first);
  for (const [at, stream] of streams.entries()) {
    const id = at === 0 ? appendId : rows.furtherAppendId(appendId, stream.aggregateType);
    const record = at === 0 ? first : rows.latestAppend(rows.appendKey(address, id));
    if (record === undefined) continue;
    const eventsIn = (aggregateType: string) => {
      const row = storage.getSync(keys.commit(address, aggregateType, record.firstRevision));
      const commit = row && decodeCommit(row);
      return commit && Buffer.compare(commit.appendId, id) === 0 ? commit.events : undefined;
    };
    const redactions = rows.latest(address)?.hasTombstone
      ? rows.latestTombstone(address)?.redactions
      : undefined;
    const stored = eventsIn(stream.aggregateType)?.map((event, at) => {
      const place = {
        aggregateType: stream.aggregateType,
        revision: record.firstRevision + at,
        appendId: id,
      };
      return { ...event, isRedacted: redactionsAt(redactions ?? [], place).length > 0 };
    });
    // Without the events, which may have been truncated or removed, their number is all that is known.
    const isSame = needsProof
      ? hasSameEvents(stream, stored ?? [], model)
      : mayHaveKept(record.lastRevision - record.firstRevision + 1, stream, model) &&
        (stored === undefined
          ? !rows.latest(address)?.streams.some(({ aggregateType }) => eventsIn(aggregateType))
          : mayHaveLeft(stream, stored, model));
    if (!isSame) throw reused(first);
  }
}

/** Whether both requests wrote to the same streams, and no values. A value keeps no history to compare with. */
function hasSameParts(
  { appendId, streams, values }: WriteRequest,
  first: AppendRecord,
  address: CustomerAddress,
  rows: PartitionCopy['customers'],
): boolean {
  const customer = rows.latest(address);
  if (customer === undefined || values.length > 0) return false;
  if (customer.values.some(({ version }) => version === valueVersionOf(first))) return false;
  const further = new Set(streams.slice(1).map(({ aggregateType }) => aggregateType));
  const wasFurther = (aggregateType: string) =>
    rows.latestAppend(rows.appendKey(address, rows.furtherAppendId(appendId, aggregateType))) !== undefined;
  return [...further, ...customer.streams.map(({ aggregateType }) => aggregateType)].every(
    (aggregateType) => wasFurther(aggregateType) === further.has(aggregateType),
  );
}

function hasSameEvents(
  { aggregateType, events }: StreamEvents,
  stored: readonly StoredEvent[],
  model: Model,
): boolean {
  const isSame = (sent: ProposedEvent, other: StoredEvent) =>
    sent.type === other.type &&
    (sent.occurredAtMs === undefined ? !other.isTimeGiven : sent.occurredAtMs === other.occurredAtMs) &&
    compareContent(sent, other, aggregateType, model) === 'same';
  return events.length === stored.length && events.every((sent, at) => isSame(sent, stored[at]!));
}

/** Whether filters may have left this many of the events. */
function mayHaveKept(storedCount: number, { aggregateType, events }: StreamEvents, model: Model): boolean {
  const unfiltered = events.filter(({ type }) => !hasStage('filter', aggregateType, type, model));
  return storedCount >= unfiltered.length && storedCount <= events.length;
}

/** Whether the stored events are among the sent ones, in their order. */
function mayHaveLeft(
  { aggregateType, events }: StreamEvents,
  stored: readonly ComparedEvent[],
  model: Model,
): boolean {
  let found = 0;
  for (const event of events)
    if (found < stored.length && mayHaveBecome(event, stored[found]!, aggregateType, model)) found++;
  return found === stored.length;
}

function mayHaveBecome(
  sent: ProposedEvent,
  stored: ComparedEvent,
  aggregateType: string,
  model: Model,
): boolean {
  const { type, occurredAtMs = stored.occurredAtMs } = sent;
  if (type !== stored.type || occurredAtMs !== stored.occurredAtMs) return false;
  // A redaction or a stage may have overwritten any field.
  if (stored.isRedacted || hasStage('enrich', aggregateType, type, model)) return true;
  return compareContent(sent, stored, aggregateType, model) !== 'other';
}

/** Compares data and metadata by value. The result is `unknown` if a change of the model may explain a difference. */
function compareContent(
  sent: ProposedEvent,
  stored: StoredEvent,
  aggregateType: string,
  model: Model,
): 'same' | 'other' | 'unknown' {
  if (!isDeepStrictEqual(parsed(sent.metadata), parsed(stored.metadata))) return 'other';
  const [sentData, storedData] = [parsed(sent.data), parsed(stored.data)];
  const isSameVersion = (sent.version ?? stored.version) === stored.version;
  if (isSameVersion && isDeepStrictEqual(sentData, storedData)) return 'same';
  try {
    const aggregate = writingModel(model).aggregate(aggregateType);
    const checked = aggregate.check(sent.type, sent.version, sentData);
    const checkedData = asStored(checked.data);
    if (checked.version === stored.version)
      return hasFieldsOfEither(storedData, sentData, checkedData) ? 'same' : 'other';
    const upcast = aggregate.check(stored.type, stored.version, storedData);
    return isDeepStrictEqual(asStored(upcast.data), checkedData) ? 'same' : 'unknown';
  } catch (thrown) {
    // The model has changed and now refuses the event.
    if (thrown instanceof RingfoldError) return 'unknown';
    throw thrown;
  }
}

function asStored(data: unknown): unknown {
  return JSON.parse(JSON.stringify(data));
}

/** A schema may have gained defaults or normal forms since, so each field may be as it was sent or as the schema makes it now. */
function hasFieldsOfEither(stored: unknown, sent: unknown, checked: unknown): boolean {
  if (isDeepStrictEqual(stored, sent) || isDeepStrictEqual(stored, checked)) return true;
  const isContainer = (value: unknown): value is Record<string, unknown> =>
    isJsonObject(value) || Array.isArray(value);
  if (!isContainer(stored) || !isContainer(checked)) return false;
  return Object.keys({ ...stored, ...checked }).every((field) =>
    hasFieldsOfEither(stored[field], Object(sent)[field], checked[field]),
  );
}

function hasStage(kind: Stage['kind'], aggregateType: string, eventType: string, { intake }: Model): boolean {
  return stagesFor(intake, aggregateType, eventType).some((stage) => stage.kind === kind);
}

function parsed(json: Uint8Array): unknown {
  return json.length === 0 ? {} : parseJsonBytes(json);
}
