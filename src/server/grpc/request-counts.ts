/**
 * Counts the list items of a request before it is decoded. A list item takes as little as two bytes on the wire and a
 * hundred once it is decoded, so the size of a message alone does not bound the cost of decoding it. The lists are
 * found in the descriptors, so a new field needs no code here.
 */
import descriptor from 'protobufjs/ext/descriptor.js';
import { FILE_DESCRIPTORS } from '../../codec/file-descriptors.js';
import { Reader } from '../../codec/protobuf-runtime.js';
import { checkEventCount } from '../../codec/wire/append.js';
import { checkItemCount } from '../../codec/wire/checks.js';
import { RingfoldError } from '../../core/errors.js';

/** Items in a list that has no limit of its own. Past this limit, the error is `REQUEST_TOO_LARGE`. */
const LIST_ITEMS_MAX = 16_384;
/** Calls, or cancellations, in one `Exchange` message. Past this limit, the stream ends with `REQUEST_TOO_LARGE`. */
export const EXCHANGE_MESSAGE_CALLS_MAX = 65_536;
/**
 * List items and nested messages in one message, over all levels. Past this limit, the error is `REQUEST_TOO_LARGE`.
 */
const MESSAGE_PARTS_MAX = 262_144;
/** Messages up to this size are not checked, because they are cheap to decode whatever they hold. */
const UNCOUNTED_BYTES_MAX = 2 * LIST_ITEMS_MAX;

/** Checks for the lists that have their own limit or error message. */
const CHECKS: Readonly<Record<string, (count: number, name: string) => void>> = {
  'AppendBatchRequest.appends': (count) => checkItemCount(count, 'appends'),
  'BatchGetRequest.gets': (count) => checkItemCount(count, 'lookups'),
  'RestoreRequest.customers': (count) => checkItemCount(count, 'histories'),
  // A smaller excess of events is refused after decoding, so that it does not fail the other appends of a batch.
  'AppendRequest.events': (count) => (count > LIST_ITEMS_MAX ? checkEventCount(count) : undefined),
  'ExchangeRequest.calls': atMost(EXCHANGE_MESSAGE_CALLS_MAX),
  'ExchangeRequest.cancelled': atMost(EXCHANGE_MESSAGE_CALLS_MAX),
  'CustomerHistory.events': atMost(MESSAGE_PARTS_MAX),
  'CustomerHistory.removed_appends': atMost(MESSAGE_PARTS_MAX),
};

/** The parts of google/protobuf/descriptor.proto that are read here. */
interface MessageDescriptor {
  name: string;
  field: { name: string; number: number; label: number; type: number; typeName: string }[];
  nestedType: MessageDescriptor[];
}
interface FileDescriptor {
  package: string;
  messageType: MessageDescriptor[];
  service: { name: string; method: { name: string; inputType: string }[] }[];
}
const LABEL_REPEATED = 3;
const TYPE_MESSAGE = 11;
const VARINT = 0;
const LENGTH_DELIMITED = 2;
/**
 * The wire type of each field type that is not a varint: https://protobuf.dev/programming-guides/encoding/#structure
 */
const WIRE_TYPES: Readonly<Record<number, number>> = {
  1: 1,
  2: 5,
  6: 1,
  7: 5,
  9: 2,
  11: 2,
  12: 2,
  15: 5,
  16: 1,
};

interface Field {
  readonly name: string;
  /** Undefined unless the field is a list. */
  readonly check: ((count: number, name: string) => void) | undefined;
  readonly wireType: number;
  /** The full name of its message type. */
  readonly type: string | undefined;
}

interface Schema {
  /** Maps a message's full name to its fields, by number. */
  readonly messages: Map<string, Field[]>;
  /** Request types by the path of their method. */
  readonly requests: Map<string, string>;
}

let schema: Schema | undefined;

/**
 * Returns the number of list items and nested messages; 0 for a short request.
 * @throws REQUEST_TOO_LARGE, INVALID_ARGUMENT
 */
export function countParts(path: string, bytes: Uint8Array): number {
  if (bytes.length <= UNCOUNTED_BYTES_MAX) return 0;
  schema ??= readSchema();
  const counter = new PartCounter(schema, bytes);
  try {
    counter.count(schema.requests.get(path)!, bytes.length);
  } catch (thrown) {
    if (thrown instanceof RingfoldError) throw thrown;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `the request cannot be decoded: ${(thrown as Error).message}`,
    );
  }
  if (counter.parts > MESSAGE_PARTS_MAX)
    throw tooMany(`a message has at most ${MESSAGE_PARTS_MAX} list items and nested messages`);
  return counter.parts;
}

class PartCounter {
  parts = 0;
  private readonly schema: Schema;
  private readonly reader: InstanceType<typeof Reader>;

  constructor(schema: Schema, bytes: Uint8Array) {
    this.schema = schema;
    this.reader = Reader.create(bytes);
  }

  count(type: string, end: number): void {
    const { reader } = this;
    const fields = this.schema.messages.get(type)!;
    let counts: number[] | undefined;
    while (reader.pos < end) {
      const tag = reader.uint32();
      const field = fields[tag >>> 3];
      if (field === undefined) {
        reader.skipType(tag & 7);
        continue;
      }
      const items = this.pass(field, tag & 7);
      if (field.check === undefined) continue;
      counts ??= [];
      counts[tag >>> 3] = (counts[tag >>> 3] ?? 0) + items;
    }
    counts?.forEach((count, number) => void fields[number]!.check!(count, fields[number]!.name));
  }

  /**
   * Reads a known field as the generated decoder does: by its declared type, whatever its tag says. Returns the number
   * of items read.
   */
  private pass({ type, check, wireType }: Field, taggedType: number): number {
    const { reader } = this;
    let items = 1;
    if (type !== undefined) {
      const end = reader.uint32() + reader.pos;
      if (this.parts <= MESSAGE_PARTS_MAX) this.count(type, end);
      reader.pos = end;
    } else if (check !== undefined && wireType !== LENGTH_DELIMITED && taggedType === LENGTH_DELIMITED) {
      const end = reader.uint32() + reader.pos;
      for (items = 0; reader.pos < end; items++) reader.skipType(wireType);
    } else reader.skipType(wireType);
    if (type !== undefined || check !== undefined) this.parts += items;
    return items;
  }
}

function readSchema(): Schema {
  const messages = new Map<string, Field[]>();
  const requests = new Map<string, string>();
  const add = (scope: string, { name, field, nestedType }: MessageDescriptor) => {
    const fields: Field[] = [];
    for (const one of field) fields[one.number] = fieldOf(`${name}.${one.name}`, one);
    messages.set(`${scope}.${name}`, fields);
    for (const nested of nestedType) add(`${scope}.${name}`, nested);
  };
  for (const bytes of FILE_DESCRIPTORS) {
    const file = descriptor.FileDescriptorProto.decode(bytes) as unknown as FileDescriptor;
    for (const message of file.messageType) add(`.${file.package}`, message);
    for (const service of file.service)
      for (const { name, inputType } of service.method)
        requests.set(`/${file.package}.${service.name}/${name}`, inputType);
  }
  return { messages, requests };
}

function fieldOf(name: string, { label, type, typeName }: MessageDescriptor['field'][number]): Field {
  return {
    name,
    check: label === LABEL_REPEATED ? (CHECKS[name] ?? atMost(LIST_ITEMS_MAX)) : undefined,
    wireType: WIRE_TYPES[type] ?? VARINT,
    type: type === TYPE_MESSAGE ? typeName : undefined,
  };
}

function atMost(countMax: number): (count: number, name: string) => void {
  return (count, name) => {
    if (count > countMax) throw tooMany(`${name} has at most ${countMax} items, this one has ${count}`);
  };
}

function tooMany(reason: string): RingfoldError {
  return new RingfoldError('REQUEST_TOO_LARGE', `${reason}; send less at once`);
}
