/**
 * Row values ↔ domain records: proto/ringfold/internal/storage.proto. Decoding throws on invalid bytes.
 *
 * The three rows of every append are written field by field, which spares each replica a copy of them as messages.
 * test/codec/written-fields.test.ts compares the bytes with those of the generated code.
 */

import { auditOf } from '../core/access/actor.js';
import type { StoredEvent } from '../core/customer-store.js';
import { BUILT_IN_FOLDS_VERSION, hasBuiltInFields } from '../core/model/built-in-versions.js';
import type { CountedStream } from '../core/stream/counted-revisions.js';
import type {
  AppendRecord,
  Commit,
  CommitOrigin,
  CustomerRecord,
  FoldedState,
  RemovedStream,
  StoredValue,
  Tombstone,
} from '../core/stream/records.js';
import type { Scratch } from '../lib/binary/scratch-buffer.js';
import { ringfold } from './generated/messages.js';
import { MessageWriter } from './message-writer.js';
import { redactionFromWire, redactionToWire } from './wire/redaction.js';

const messages = ringfold.internal;

export function encodeCommit(commit: Commit): Uint8Array {
  const writer = MessageWriter.create();
  writer.varintField(1).uint64(commit.index);
  writer.varintField(2).int64(commit.recordedAtMs);
  writer.lengthField(3).bytes(commit.appendId);
  for (const event of commit.events) {
    const occurredBeforeMs = commit.recordedAtMs - event.occurredAtMs;
    writer.lengthField(4).fork();
    writer.lengthField(1).string(event.type);
    writer.varintField(2).uint32(event.version);
    writer.lengthField(3).bytes(event.data);
    // Omit empty fields, because they would cost as much to read as full ones.
    if (event.metadata.length > 0) writer.lengthField(4).bytes(event.metadata);
    if (occurredBeforeMs !== 0) writer.varintField(5).sint64(occurredBeforeMs);
    if (occurredBeforeMs !== 0 && !event.isTimeGiven) writer.varintField(6).bool(true);
    writer.ldelim();
  }
  if (commit.actor) writer.lengthField(5).string(commit.actor);
  if (commit.isImported) writer.varintField(8).bool(true);
  if (commit.originIndex !== undefined) writer.varintField(9).uint64(commit.originIndex);
  if (commit.origin !== undefined) {
    const origin = { ...commit.origin, countedBy: [...commit.origin.countedBy] };
    writer.lengthField(10).bytes(messages.Commit.Origin.encode(origin).finish());
  }
  return writer.finish();
}

export function decodeCommit(value: Uint8Array): Commit {
  const message = messages.Commit.decode(value);
  const { recordedAtMs } = message;
  const events = message.events.map(
    (event): StoredEvent => ({
      type: event.type ?? '',
      version: event.version ?? 0,
      data: event.data ?? NO_BYTES,
      metadata: event.metadata ?? NO_BYTES,
      occurredAtMs: recordedAtMs - (event.occurredBeforeMs ?? 0),
      isTimeGiven: (event.occurredBeforeMs ?? 0) !== 0 && event.isTimeStamped !== true,
    }),
  );
  const { index, appendId, actor } = message;
  const commit: Commit = { index, recordedAtMs, appendId, actor, events };
  if (message.isImported) commit.isImported = true;
  if (message.originIndex > 0) commit.originIndex = message.originIndex;
  if (message.origin != null) commit.origin = commitOrigin(message.origin as ringfold.internal.Commit.Origin);
  return commit;
}

function commitOrigin({ appendId, firstRevision, countedBy }: ringfold.internal.Commit.Origin): CommitOrigin {
  const counted = countedBy as ringfold.internal.Commit.Origin.Counted[];
  return {
    appendId,
    firstRevision,
    countedBy: counted.map(({ id, number, eventCount }) => ({ id, number, eventCount })),
  };
}

/** Reads only the index, which is written first. For scans that skip most commits. */
export function indexOfCommit(value: Uint8Array): number {
  let index = 0;
  let factor = 1;
  for (let at = 1; value[0] === INDEX_TAG && at < value.length; at++) {
    const byte = value[at]!;
    index += (byte & 0x7f) * factor;
    if (byte < 0x80) return index;
    factor *= 0x80;
  }
  return decodeCommit(value).index;
}

/** Field 1, a varint. */
const INDEX_TAG = 0x08;

export function encodeCustomerRecord(record: CustomerRecord, scratch?: Scratch): Uint8Array {
  const writer = MessageWriter.create();
  for (const stream of record.streams) {
    writer.lengthField(1).fork();
    writer.lengthField(1).string(stream.aggregateType);
    writer.varintField(2).uint64(stream.firstRevision);
    writer.varintField(3).uint64(stream.lastRevision);
    writer.varintField(4).int64(stream.lastRecordedAtMs);
    writer.ldelim();
  }
  writer.varintField(2).bool(record.hasTombstone);
  for (const value of record.values) {
    writer.lengthField(3).fork();
    writer.lengthField(1).string(value.name);
    writer.varintField(2).uint64(value.version);
    writer.varintField(3).int64(value.expiresAtMs);
    writer.ldelim();
  }
  return writer.finish(scratch);
}

export function decodeCustomerRecord(value: Uint8Array): CustomerRecord {
  const message = messages.CustomerRow.decode(value);
  const streams = message.streams.map((stream) => ({
    aggregateType: stream.aggregateType ?? '',
    firstRevision: stream.firstRevision ?? 0,
    lastRevision: stream.lastRevision ?? 0,
    lastRecordedAtMs: stream.lastRecordedAtMs ?? 0,
  }));
  const values = message.values.length === 0 ? NO_VALUES : message.values.map(valueHead);
  return { streams, values, hasTombstone: message.hasTombstone };
}

const NO_VALUES: CustomerRecord['values'] = [];

function valueHead({ name, version, expiresAtMs }: ringfold.internal.CustomerRow.IValue) {
  return { name: name ?? '', version: version ?? 0, expiresAtMs: expiresAtMs ?? 0 };
}

export function encodeStoredValue(value: StoredValue): Uint8Array {
  return messages.ValueRow.encode(value).finish();
}

export function decodeStoredValue(row: Uint8Array): StoredValue {
  const { value, version, expiresAtMs, index } = messages.ValueRow.decode(row);
  return index === 0 ? { value, version, expiresAtMs } : { value, version, expiresAtMs, index };
}

export function encodeVersionOffset(offset: number): Uint8Array {
  return messages.ValueVersionsRow.encode({ offset }).finish();
}

export function decodeVersionOffset(row: Uint8Array): number {
  return messages.ValueVersionsRow.decode(row).offset;
}

export function encodeTombstone(tombstone: Tombstone): Uint8Array {
  return messages.TombstoneRow.encode({
    streams: tombstone.streams as Tombstone['streams'][number][],
    customerRemovedIndex: tombstone.customerRemovedIndex,
    customerRemovedVersion: tombstone.customerRemovedVersion,
    cuts: tombstone.cuts as Tombstone['streams'][number][] | undefined,
    redactions: tombstone.redactions?.map(({ index, originIndex, ...redaction }) => ({
      redaction: redactionToWire(redaction),
      index,
      originIndex,
    })),
    counted: tombstone.counted?.map((stream) => ({ ...stream, ranges: [...stream.ranges] })),
  }).finish();
}

export function decodeTombstone(value: Uint8Array): Tombstone {
  const message = messages.TombstoneRow.decode(value);
  const streams = message.streams.map(removedStream);
  const { customerRemovedIndex, customerRemovedVersion, cuts } = message;
  const redactions = message.redactions.map(({ redaction, index, originIndex }) => ({
    ...redactionFromWire(redaction!),
    index: index ?? 0,
    ...(originIndex && { originIndex }),
  }));
  return {
    streams,
    ...(customerRemovedIndex > 0 && { customerRemovedIndex }),
    ...(customerRemovedVersion > 0 && { customerRemovedVersion }),
    ...(cuts.length > 0 && { cuts: cuts.map(removedStream) }),
    ...(redactions.length > 0 && { redactions }),
    ...(message.counted.length > 0 && { counted: message.counted.map(countedStream) }),
  };
}

function countedStream(message: ringfold.internal.TombstoneRow.ICounted): CountedStream {
  const { aggregateType, start, end } = message as ringfold.internal.TombstoneRow.Counted;
  const ranges = message.ranges as ringfold.internal.TombstoneRow.Counted.Range[];
  return {
    aggregateType,
    start,
    end,
    ranges: ranges.map(({ id, number, start, end }) => ({ id, number, start, end })),
  };
}

function removedStream(stream: ringfold.internal.TombstoneRow.IStream): RemovedStream {
  return {
    aggregateType: stream.aggregateType ?? '',
    lastRevision: stream.lastRevision ?? 0,
    lastRecordedAtMs: stream.lastRecordedAtMs ?? 0,
    index: stream.index ?? 0,
    ...(stream.originIndex && { originIndex: stream.originIndex }),
    ...(stream.isTakenBack && { isTakenBack: true }),
    ...auditOf(stream),
    ...lastCommitOf(stream),
  };
}

export function lastCommitOf({ lastCommit }: { lastCommit?: ringfold.internal.ICommitIndexes | null }) {
  if (lastCommit == null) return undefined;
  const { index, originIndex } = lastCommit;
  return { lastCommit: { index: index ?? 0, ...(originIndex && { originIndex }) } };
}

export function encodeAppendRecord(record: AppendRecord, scratch?: Scratch): Uint8Array {
  const writer = MessageWriter.create();
  writer.varintField(1).uint64(record.firstRevision);
  writer.varintField(2).uint64(record.lastRevision);
  writer.varintField(3).uint64(record.index);
  writer.lengthField(4).bytes(record.requestDigest);
  if (record.beganStream !== undefined) writer.varintField(5).bool(record.beganStream);
  if (record.hasNoEvents !== undefined) writer.varintField(6).bool(record.hasNoEvents);
  if (record.valueVersion !== undefined) writer.varintField(7).uint64(record.valueVersion);
  return writer.finish(scratch);
}

export function decodeAppendRecord(value: Uint8Array): AppendRecord {
  const message = messages.AppendIdRow.decode(value);
  const { firstRevision, lastRevision, index, requestDigest, beganStream, hasNoEvents } = message;
  const record: AppendRecord = { firstRevision, lastRevision, index, requestDigest };
  if (beganStream) record.beganStream = true;
  if (hasNoEvents) record.hasNoEvents = true;
  if (message.valueVersion > 0) record.valueVersion = message.valueVersion;
  return record;
}

export function encodeFoldedState(folded: FoldedState): Uint8Array {
  return messages.FoldedStateRow.encode(folded).finish();
}

export function decodeFoldedState(value: Uint8Array): FoldedState {
  const { revision, stateVersion, recordedAtMs, state } = messages.FoldedStateRow.decode(value);
  return { revision, stateVersion, recordedAtMs, state };
}

/** Encodes a state that only speeds up lookups. */
export function encodeCachedState(folded: FoldedState, codeFingerprint?: number): Uint8Array {
  return messages.FoldedStateRow.encode({
    ...folded,
    foldsVersion: BUILT_IN_FOLDS_VERSION,
    codeFingerprint,
  }).finish();
}

/** Returns undefined if other code has made the state: the author's, or the built-in folds of another release. */
export function decodeCachedState(value: Uint8Array, codeFingerprint = 0): FoldedState | undefined {
  const row = messages.FoldedStateRow.decode(value);
  const { revision, stateVersion, recordedAtMs, state } = row;
  const isStale =
    row.codeFingerprint !== codeFingerprint ||
    (hasBuiltInFields(row) && row.foldsVersion !== BUILT_IN_FOLDS_VERSION);
  return isStale ? undefined : { revision, stateVersion, recordedAtMs, state };
}

/** The time of an erasure that cannot be late. It is later than any other. */
export const NO_DEADLINE = Number.POSITIVE_INFINITY;

/**
 * Records the revision up to which a removed stream is to be erased.
 * @param index the entry that requests it
 * @param requestedAtMs that entry's time, `NO_DEADLINE`, or 0 if it is unknown
 */
export function encodeErasure(lastRevision: number, index = 0, requestedAtMs = 0): Uint8Array {
  const time =
    requestedAtMs === NO_DEADLINE ? { hasNoDeadline: true } : requestedAtMs > 0 && { requestedAtMs };
  return messages.ErasureRow.encode({ lastRevision, index, ...time }).finish();
}

/** Returns `requestedAtMs`, as `encodeErasure` takes it. */
export function timeOfErasure(value: Uint8Array): number {
  const { requestedAtMs, hasNoDeadline } = messages.ErasureRow.decode(value);
  return hasNoDeadline ? NO_DEADLINE : requestedAtMs;
}

export function decodeErasure(value: Uint8Array): number {
  return messages.ErasureRow.decode(value).lastRevision;
}

/** Returns the index of the entry that requested the erasure. */
export function indexOfErasure(value: Uint8Array): number {
  return messages.ErasureRow.decode(value).index;
}

/** How far a partition has applied its log. */
export interface AppliedPosition {
  index: number;
  term: number;
  /** An upper bound for the times in all version 7 append ids stored so far. Undefined if it is unknown. */
  appendIdsUntilMs?: number | undefined;
}

export function encodeApplied(position: AppliedPosition): Uint8Array {
  return messages.AppliedRow.encode(position).finish();
}

export function decodeApplied(value: Uint8Array): AppliedPosition {
  const { index, term, appendIdsUntilMs } = messages.AppliedRow.decode(value);
  return appendIdsUntilMs === 0 ? { index, term } : { index, term, appendIdsUntilMs };
}

/** Why a partition must not be served, and since when. */
export interface Quarantine {
  reason: string;
  sinceMs: number;
}

export function encodeQuarantine(quarantine: Quarantine): Uint8Array {
  return messages.QuarantineRow.encode(quarantine).finish();
}

export function decodeQuarantine(value: Uint8Array): Quarantine {
  const { reason, sinceMs } = messages.QuarantineRow.decode(value);
  return { reason, sinceMs };
}

/** The store's identity, written when it is founded. */
export interface Founding {
  clusterId: string;
  nodeId: string;
  partitionCount: number;
  foundedAtMs: number;
  /** The cluster has removed the node, for good. */
  isRemoved?: boolean;
}

export function encodeFounding(founding: Founding): Uint8Array {
  return messages.FoundingRow.encode(founding).finish();
}

export function decodeFounding(value: Uint8Array): Founding {
  const { clusterId, nodeId, partitionCount, foundedAtMs, isRemoved } = messages.FoundingRow.decode(value);
  return { clusterId, nodeId, partitionCount, foundedAtMs, ...(isRemoved && { isRemoved }) };
}

const NO_BYTES = new Uint8Array(0);
