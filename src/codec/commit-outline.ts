/** Reads and replaces the indexes of a stored commit without decoding its events: a backup passes millions of them. */
import { Reader, Writer } from './protobuf-runtime.js';

/** Field numbers of `Commit` in proto/ringfold/internal/storage.proto. */
const INDEX_FIELD = 1;
const RECORDED_AT_FIELD = 2;
const EVENTS_FIELD = 4;
const ORIGIN_INDEX_FIELD = 9;

export interface CommitOutline {
  index: number;
  /** 0: no restore has written the commit. */
  originIndex: number;
  recordedAtMs: number;
  eventCount: number;
  /** The encoded fields except the two indexes. A restore does not change them. */
  content: Uint8Array;
}

/** @throws for invalid bytes */
export function outlineOfCommit(value: Uint8Array): CommitOutline {
  const reader = Reader.create(value);
  const runs: Uint8Array[] = [];
  let index = 0;
  let originIndex = 0;
  let recordedAtMs = 0;
  let eventCount = 0;
  let runStart = 0;
  while (reader.pos < reader.len) {
    const fieldStart = reader.pos;
    const tag = reader.uint32();
    const field = tag >>> 3;
    if (field !== INDEX_FIELD && field !== ORIGIN_INDEX_FIELD) {
      if (field === EVENTS_FIELD) eventCount++;
      if (field === RECORDED_AT_FIELD) recordedAtMs = Number(reader.int64());
      else reader.skipType(tag & 7);
      continue;
    }
    if (field === INDEX_FIELD) index = Number(reader.uint64());
    else originIndex = Number(reader.uint64());
    if (fieldStart > runStart) runs.push(value.subarray(runStart, fieldStart));
    runStart = reader.pos;
  }
  if (runStart < value.length) runs.push(value.subarray(runStart));
  return {
    index,
    originIndex,
    recordedAtMs,
    eventCount,
    content: runs.length === 1 ? runs[0]! : Buffer.concat(runs),
  };
}

/** Builds a stored commit from its content and new indexes. The index comes first, where `indexOfCommit` expects it. */
export function commitWithIndexes(content: Uint8Array, index: number, originIndex: number): Uint8Array {
  const indexes = Writer.create()
    .uint32(INDEX_FIELD << 3)
    .uint64(index)
    .uint32(ORIGIN_INDEX_FIELD << 3)
    .uint64(originIndex)
    .finish();
  const value = Buffer.allocUnsafe(indexes.length + content.length);
  value.set(indexes);
  value.set(content, indexes.length);
  return value;
}

/** Where a field's bytes are in its commit. */
export interface Span {
  start: number;
  sizeBytes: number;
}

export interface EventLayout {
  type: Span;
  version: number;
  data: Span;
  metadata: Span;
  occurredBeforeMs: number;
}

const NO_SPAN: Span = { start: 0, sizeBytes: 0 };

/** Finds the events in a stored commit, for a reader that cannot decode it. @throws for invalid bytes */
export function layoutOfCommit(value: Uint8Array): { recordedAtMs: number; events: EventLayout[] } {
  const reader = Reader.create(value);
  const events: EventLayout[] = [];
  let recordedAtMs = 0;
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === RECORDED_AT_FIELD) recordedAtMs = Number(reader.int64());
    else if (tag >>> 3 === EVENTS_FIELD) events.push(layoutOfEvent(reader));
    else reader.skipType(tag & 7);
  }
  return { recordedAtMs, events };
}

/** The field numbers are those of `StoredEvent`. */
function layoutOfEvent(reader: Reader): EventLayout {
  const event = { type: NO_SPAN, version: 0, data: NO_SPAN, metadata: NO_SPAN, occurredBeforeMs: 0 };
  for (const end = reader.uint32() + reader.pos; reader.pos < end;) {
    const tag = reader.uint32();
    const field = tag >>> 3;
    if (field === 1) event.type = skipSpan(reader);
    else if (field === 2) event.version = reader.uint32();
    else if (field === 3) event.data = skipSpan(reader);
    else if (field === 4) event.metadata = skipSpan(reader);
    else if (field === 5) event.occurredBeforeMs = Number(reader.sint64());
    else reader.skipType(tag & 7);
  }
  return event;
}

function skipSpan(reader: Reader): Span {
  const sizeBytes = reader.uint32();
  const start = reader.pos;
  reader.skip(sizeBytes);
  return { start, sizeBytes };
}
