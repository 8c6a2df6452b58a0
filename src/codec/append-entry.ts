/**
 * Append entries ↔ bytes: `CustomerCommand` in proto/ringfold/internal/log.proto.
 *
 * Nearly all entries are appends, so they are written and read field by field, without a copy as messages in between.
 * test/codec/written-fields.test.ts compares both directions with the generated code.
 */
import type { ExpectedRevision, StreamGuard } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type {
  AppendEntry,
  EntryEvent,
  IndexKey,
  StreamAppend,
  ValueWrite,
} from '../core/stream/log-entry.js';
import { ringfold } from './generated/messages.js';
import { MessageWriter } from './message-writer.js';
import { Reader } from './protobuf-runtime.js';

const { AppendCommand, ExpectedKind, WriteCommand } = ringfold.internal;

/** The fields of `CustomerCommand` that hold an append. The last two wrap it in a `WriteCommand`. */
const FORMS = {
  append: 16,
  stampedAppend: 21,
  importedAppend: 26,
  guardedAppend: 33,
  write: 23,
  restoredWrite: 31,
} as const;

const EXPECTED_KINDS = {
  any: ExpectedKind.EXPECTED_KIND_ANY,
  no_stream: ExpectedKind.EXPECTED_KIND_NO_STREAM,
  stream_exists: ExpectedKind.EXPECTED_KIND_STREAM_EXISTS,
  exact: ExpectedKind.EXPECTED_KIND_EXACT,
} as const;

const NONE: readonly never[] = [];
const NO_BYTES = Buffer.alloc(0);

export function encodeAppendEntry(entry: AppendEntry): Uint8Array {
  const writer = MessageWriter.create();
  if (entry.space) writer.lengthField(1).string(entry.space);
  writer.lengthField(2).string(entry.customerId);
  writer.varintField(3).int64(entry.stampedAtMs);
  if (entry.actor) writer.lengthField(4).string(entry.actor);
  if (entry.notRemovedAfter !== undefined) writer.varintField(7).uint64(entry.notRemovedAfter);
  const form = formOf(entry);
  if (entry.isImported && (form === FORMS.write || form === FORMS.guardedAppend))
    writer.varintField(8).bool(true);
  writer.lengthField(form).fork();
  if (form === FORMS.write || form === FORMS.restoredWrite) writeWithValues(writer, entry);
  else writeAppend(writer, entry);
  return writer.ldelim().finish();
}

/** An append to one stream without values keeps the form that older versions can read. */
function formOf(entry: AppendEntry): number {
  if (entry.restoredVersion) return FORMS.restoredWrite;
  if (entry.values.length > 0 || entry.streams.length !== 1) return FORMS.write;
  if (entry.guards !== undefined) return FORMS.guardedAppend;
  if (entry.isImported) return FORMS.importedAppend;
  return entry.isStamped ? FORMS.stampedAppend : FORMS.append;
}

function writeWithValues(writer: MessageWriter, entry: AppendEntry): void {
  writeAppend(writer.lengthField(1).fork(), entry);
  writer.ldelim();
  for (const { name, value, expectedVersion, expiresAtMs } of entry.values) {
    writer.lengthField(2).fork();
    writer.lengthField(1).string(name);
    if (value !== undefined) writer.lengthField(2).bytes(value);
    if (expectedVersion !== undefined) writer.varintField(3).uint64(expectedVersion);
    writer.varintField(4).int64(expiresAtMs);
    writer.ldelim();
  }
  if (entry.restoredVersion) writer.varintField(3).uint64(entry.restoredVersion);
}

function writeAppend(writer: MessageWriter, entry: AppendEntry): void {
  writer.lengthField(1).bytes(entry.appendId);
  writer.lengthField(2).bytes(entry.requestDigest);
  for (const stream of entry.streams) {
    writeExpectation(writer.lengthField(3).fork(), stream);
    for (const event of stream.events) {
      writer.lengthField(4).fork();
      writer.lengthField(1).string(event.type);
      writer.varintField(2).uint32(event.version);
      writer.lengthField(3).bytes(event.data);
      if (event.metadata.length > 0) writer.lengthField(4).bytes(event.metadata);
      if (event.occurredAtMs !== undefined) writer.varintField(5).sint64(event.occurredAtMs);
      writer.ldelim();
    }
    if (stream.keys !== undefined) writeKeys(writer, stream.keys);
    writer.ldelim();
  }
  for (const guard of entry.guards ?? NONE) {
    writeExpectation(writer.lengthField(4).fork(), guard);
    writer.ldelim();
  }
}

function writeKeys(writer: MessageWriter, keys: readonly IndexKey[]): void {
  writer.lengthField(5).fork();
  for (const { checkpoint, key } of keys) {
    writer.lengthField(1).fork();
    writer.varintField(1).uint32(checkpoint);
    writer.lengthField(2).bytes(key);
    writer.ldelim();
  }
  writer.ldelim();
}

function writeExpectation(writer: MessageWriter, { aggregateType, expected }: StreamGuard): void {
  writer.lengthField(1).string(aggregateType);
  writer.varintField(2).uint32(EXPECTED_KINDS[expected.kind]);
  if (expected.kind === 'exact') writer.varintField(3).uint64(expected.revision);
}

/** Returns undefined for an entry of another kind. @throws as `decodeLogEntry` */
export function decodeAppendEntry(bytes: Uint8Array): AppendEntry | undefined {
  const reader = Reader.create(bytes);
  const entry: AppendEntry = {
    kind: 'append',
    space: '',
    customerId: '',
    stampedAtMs: 0,
    actor: '',
    appendId: NO_BYTES,
    requestDigest: NO_BYTES,
    streams: NONE,
    values: NONE,
    isStamped: true,
  };
  let form: number | undefined;
  while (reader.pos < reader.len) {
    const field = reader.field();
    if (field === 1) entry.space = reader.name();
    else if (field === 2) entry.customerId = reader.string();
    else if (field === 3) entry.stampedAtMs = reader.int64();
    else if (field === 4) entry.actor = reader.name();
    else if (field === 7) entry.notRemovedAfter = reader.uint64();
    else if (field === 8) entry.isImported = reader.bool();
    else if (readForm(reader, field, entry)) form = field;
    else reader.skipField();
  }
  if (form === FORMS.append) entry.isStamped = false;
  if (form === FORMS.importedAppend) entry.isImported = true;
  return form === undefined ? undefined : entry;
}

/** Returns false, and reads nothing, if the field holds no append. */
function readForm(reader: Reader, field: number, entry: AppendEntry): boolean {
  switch (field) {
    case FORMS.append:
    case FORMS.stampedAppend:
    case FORMS.importedAppend:
    case FORMS.guardedAppend:
      readAppend(reader, entry);
      return true;
    case FORMS.write:
    case FORMS.restoredWrite:
      readWithValues(reader, entry);
      return true;
    default:
      return false;
  }
}

function readWithValues(reader: Reader, entry: AppendEntry): void {
  const values: ValueWrite[] = [];
  for (const outerEnd = reader.enter(); reader.hasField(outerEnd);) {
    const field = reader.field();
    if (field === 1) readAppend(reader, entry);
    else if (field === 2) values.push(readValue(reader));
    else if (field === 3) entry.restoredVersion = reader.uint64();
    else reader.skipField();
  }
  entry.values = values;
}

function readValue(reader: Reader): ValueWrite {
  const { name, value, expectedVersion, expiresAtMs } = WriteCommand.Value.decode(reader, reader.uint32());
  return { name, value: value ?? undefined, expectedVersion: expectedVersion ?? undefined, expiresAtMs };
}

function readAppend(reader: Reader, entry: AppendEntry): void {
  let streams: StreamAppend[] | undefined;
  for (const outerEnd = reader.enter(); reader.hasField(outerEnd);) {
    const field = reader.field();
    if (field === 1) entry.appendId = reader.bytes();
    else if (field === 2) entry.requestDigest = reader.bytes();
    else if (field === 3) streams = added(streams, readStream(reader));
    else if (field === 4) entry.guards = [...(entry.guards ?? NONE), readStream(reader)];
    else reader.skipField();
  }
  entry.streams = streams ?? NONE;
}

function readStream(reader: Reader): StreamAppend {
  let aggregateType = '';
  let expectedKind: number = EXPECTED_KINDS.any;
  let revision = 0;
  let events: EntryEvent[] | undefined;
  let keys: readonly IndexKey[] | undefined;
  for (const outerEnd = reader.enter(); reader.hasField(outerEnd);) {
    const field = reader.field();
    if (field === 1) aggregateType = reader.name();
    else if (field === 2) expectedKind = reader.int32();
    else if (field === 3) revision = reader.uint64();
    else if (field === 4) events = added(events, readEvent(reader));
    else if (field === 5) keys = readKeys(reader);
    else reader.skipField();
  }
  return { aggregateType, expected: expectedRevision(expectedKind, revision), events: events ?? NONE, keys };
}

function readKeys(reader: Reader): readonly IndexKey[] {
  let keys: IndexKey[] | undefined;
  for (const outerEnd = reader.enter(); reader.hasField(outerEnd);) {
    if (reader.field() === 1) {
      const { checkpoint, key } = AppendCommand.Keys.Key.decode(reader, reader.uint32());
      keys = added(keys, { checkpoint, key });
    } else reader.skipField();
  }
  return keys ?? NONE;
}

function readEvent(reader: Reader): EntryEvent {
  const event: EntryEvent = {
    type: '',
    version: 0,
    data: NO_BYTES,
    metadata: NO_BYTES,
    occurredAtMs: undefined,
  };
  for (const outerEnd = reader.enter(); reader.hasField(outerEnd);) {
    const field = reader.field();
    if (field === 1) event.type = reader.name();
    else if (field === 2) event.version = reader.uint32();
    else if (field === 3) event.data = reader.bytes();
    else if (field === 4) event.metadata = reader.bytes();
    else if (field === 5) event.occurredAtMs = reader.sint64();
    else reader.skipField();
  }
  return event;
}

/** Most lists have one item, and a push onto an empty array would make room for 17. */
function added<Item>(items: Item[] | undefined, item: Item): Item[] {
  if (items === undefined) return [item];
  items.push(item);
  return items;
}

function expectedRevision(kind: number, revision: number): ExpectedRevision {
  switch (kind) {
    case EXPECTED_KINDS.any:
      return { kind: 'any' };
    case EXPECTED_KINDS.no_stream:
      return { kind: 'no_stream' };
    case EXPECTED_KINDS.stream_exists:
      return { kind: 'stream_exists' };
    case EXPECTED_KINDS.exact:
      return { kind: 'exact', revision };
    default:
      throw new RingfoldError(
        'INTERNAL',
        `a log entry expects a revision in a way (${kind}) that this version of Ringfold does not know; ` +
          "upgrade this node's software",
      );
  }
}
