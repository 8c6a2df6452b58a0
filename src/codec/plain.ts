/**
 * Codings that follow the .proto files. `plain(v1.Segment)` converts between that message and a plain object with the
 * same fields, and a rule is needed only for a field that is checked or has another form in the code.
 *
 * Without a rule, a field that was not sent has its default: 0, false, or an empty text, list or byte array. Only a
 * nested message, an `optional` field and a part of a oneof can be absent. An enum is a number. Encoding ignores
 * properties that the message lacks, and decoding never produces them, so no caller can set a node's own properties.
 *
 * So a new field reaches the handler or the client without further code, and is unchecked until it gets a rule. An
 * object's property is sent as soon as its message has a field of that name.
 *
 * The rules are:
 * - to check a field, `partition: checked(checkPartition)`;
 * - to change it when decoding, `limit: (limit) => Math.min(limit, 1000)`;
 * - to leave it out if it is empty, `warnings: ABSENT_IF_EMPTY`;
 * - to turn an enum into words, `enumCoding(…)` in an answer and `requestEnumCoding(…)` in a request;
 * - to parse JSON in an answer, `traits: jsonText<Traits>()`;
 * - for the items of a list, `segments: each(plain(v1.Segment, …))`;
 * - for a nested message, `optional(…)`, `orEmpty(…)` or `required(…)`, by what its absence means;
 * - to use a message's only field in its place, `onlyField('names', plain(…))`;
 * - to rename fields or check several together, `reshaped(plain(…), toPlain, fromPlain)`.
 *
 * A coding that is too long for its row in the table of calls belongs in codec/wire/.
 *
 * Some things stay hand-written:
 * - The codings of hot calls, because rules copy a message twice. These calls append, write, look up, read, subscribe,
 *   query views, deliver to consumers, identify and get a person.
 * - The codings of stored formats, including the accounts and histories that calls share with the store and with
 *   backups.
 * - Public types, because they have dates, bigints and parsed JSON, and must not change with the protocol. So do the
 *   HTTP schemas, the types that `core` or `partition` uses, and types with fields that stay on the node.
 * - The words for enums. An unknown number is the caller's mistake in a request, but means an outdated client in an
 *   answer.
 */

import { RingfoldError } from '../core/errors.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import { internal, type PlainType, v1 } from './generated/plain.js';
import { coding, type MessageCoding } from './method.js';

export { internal, v1 };

/** Converts a field in both directions. Every `MessageCoding` and `EnumCoding` is one. */
export interface FieldCoding<Value, Sent, Received = Sent> {
  readonly toWire: (value: Value) => Sent;
  readonly fromWire: (received: Received) => Value;
}

/** The rule that leaves a field out of the decoded object if it is 0, false, or an empty text or list. */
export const ABSENT_IF_EMPTY = 'absent_if_empty' as const;

/** A function applies only when decoding. If it or `fromWire` returns undefined, the field is left out. */
type FieldRule<Sent, Received> =
  | typeof ABSENT_IF_EMPTY
  | ((received: Received) => unknown)
  | { readonly toWire: (value: never) => Sent; readonly fromWire: (received: Received) => unknown };

/** A rule gets its field as protobufjs has decoded it, where an absent field is null. */
type FieldRules<Plain, Properties, Message> = {
  readonly [Name in keyof Plain]?: FieldRule<
    Properties[Name & keyof Properties],
    Message[Name & keyof Message] | (undefined extends Plain[Name] ? null : never)
  >;
};

type ResultOf<Rule, Field> = Rule extends (received: never) => infer Result
  ? Result
  : Rule extends typeof ABSENT_IF_EMPTY
    ? Field | undefined
    : ValueOf<Rule>;

type OptionalIfUndefined<Fields> = Partial<Fields> & {
  [Name in keyof Fields as [Extract<Fields[Name], undefined>] extends [never] ? Name : never]: Fields[Name];
};

type WithRules<Plain, Rules> = Omit<Plain, keyof Rules> &
  OptionalIfUndefined<{ readonly [Name in keyof Rules]: ResultOf<Rules[Name], Plain[Name & keyof Plain]> }>;

/** The type that a coding decodes to. */
export type ValueOf<Coding> = Coding extends { fromWire(received: never): infer Value } ? Value : never;

type Fields = Record<string, unknown>;

/** Returns the coding of a message. The rules run in the order given, and may throw INVALID_ARGUMENT for a request. */
export function plain<Plain, Properties, Message>(
  message: PlainType<Plain, Properties, Message>,
): MessageCoding<Plain, Properties, Message>;
export function plain<
  Plain,
  Properties,
  Message,
  const Rules extends FieldRules<Plain, Properties, Message> &
    Record<Exclude<keyof Rules, keyof Plain>, never>,
>(
  message: PlainType<Plain, Properties, Message>,
  rules: Rules,
): MessageCoding<WithRules<Plain, Rules>, Properties, Message>;
export function plain(
  { type, toPlain }: PlainType<Fields, Fields, Fields>,
  rules?: Record<string, FieldRule<unknown, unknown>>,
): MessageCoding<Fields, Fields, Fields> {
  if (rules === undefined) return coding(type, (value: Fields) => value, toPlain);
  const entries = Object.entries(rules);
  return coding(
    type,
    (value: Fields) => {
      const properties = { ...value };
      for (const [name, rule] of entries)
        if (typeof rule === 'object') properties[name] = rule.toWire(value[name] as never);
      return properties;
    },
    (message) => {
      const value = toPlain(message);
      for (const [name, rule] of entries) {
        if (rule === ABSENT_IF_EMPTY) value[name] = unlessEmpty(value[name]);
        else value[name] = typeof rule === 'function' ? rule(message[name]) : rule.fromWire(message[name]);
      }
      return withoutUndefined(value);
    },
  );
}

function unlessEmpty(value: unknown): unknown {
  return (Array.isArray(value) ? value.length > 0 : value) ? value : undefined;
}

/** Copies the object, because `delete` would make every later access to it slower. */
function withoutUndefined(fields: Fields): Fields {
  const defined: Fields = {};
  for (const name in fields) if (fields[name] !== undefined) defined[name] = fields[name];
  return defined;
}

// ---- rules for fields

/** The rule for a field that must pass a check. */
export function checked<Value>(check: (value: Value) => void): (value: Value) => Value {
  return (value) => {
    check(value);
    return value;
  };
}

/** The rule for a repeated field whose items have a coding. */
export function each<Value, Sent, Received>(
  item: FieldCoding<Value, Sent, Received>,
): FieldCoding<readonly Value[], Sent[], Received[]> {
  return {
    toWire: (values) => values.map((value) => item.toWire(value)),
    fromWire: (items) => items.map((received) => item.fromWire(received)),
  };
}

/** The rule for a field that has a coding and may be absent. */
export function optional<Value, Sent, Received>(
  nested: FieldCoding<Value, Sent, Received>,
): FieldCoding<Value | undefined, Sent | undefined, Received | null> {
  return {
    toWire: (value) => (value == null ? undefined : nested.toWire(value)),
    fromWire: (received) => (received === null ? undefined : nested.fromWire(received)),
  };
}

/** The rule for a nested message that counts as empty if it is absent. */
export function orEmpty<Value, Sent, Received>(
  nested: MessageCoding<Value, Sent, Received>,
): FieldCoding<Value, Sent, Received | null> {
  return {
    toWire: nested.toWire,
    fromWire: (received) => (received === null ? nested.decode(NO_BYTES) : nested.fromWire(received)),
  };
}

/** The rule for a nested message that every answer has. If it is absent, decoding throws INTERNAL with `failure`. */
export function required<Value, Sent, Received>(
  nested: FieldCoding<Value, Sent, Received>,
  failure: string,
): FieldCoding<Value, Sent, Received | null> {
  return {
    toWire: nested.toWire,
    fromWire(received) {
      if (received === null) throw new RingfoldError('INTERNAL', failure);
      return nested.fromWire(received);
    },
  };
}

/** The rule for JSON in a text field of an answer. An empty text stands for undefined. */
export function jsonText<Value>(): FieldCoding<Value | undefined, string | undefined, string> {
  return {
    toWire: (value) => JSON.stringify(value),
    fromWire: (text) => (text === '' ? undefined : JSON.parse(text)),
  };
}

// ---- whole messages

/** Adapts a coding to a type of another shape. `fromPlain` is also the place for a check of several fields. */
export function reshaped<Value, Plain, Properties, Message>(
  inner: MessageCoding<Plain, Properties, Message>,
  toPlain: (value: Value) => NoInfer<Partial<Plain>>,
  fromPlain: (message: Plain) => NoInfer<Value>,
): MessageCoding<Value, Properties, Message> {
  return {
    encode: (value) => inner.encode(toPlain(value) as Plain),
    decode: (bytes) => fromPlain(inner.decode(bytes)),
    toWire: (value) => inner.toWire(toPlain(value) as Plain),
    fromWire: (message) => fromPlain(inner.fromWire(message)),
  };
}

/** Represents a message by its only field, such as a list. */
export function onlyField<Name extends keyof Plain, Plain, Properties, Message>(
  name: Name,
  inner: MessageCoding<Plain, Properties, Message>,
): MessageCoding<Plain[Name], Properties, Message> {
  return reshaped(
    inner,
    (value: Plain[Name]) => ({ [name]: value }) as unknown as Plain,
    (message) => message[name],
  );
}

/** A message without fields. It is an object, because grpc-js takes undefined for no message. */
export type Empty = Readonly<Record<string, never>>;

export const EMPTY = plain(v1.Empty) as MessageCoding<Empty>;

/**
 * Pairs the codings of a call. Name its types only if they are written by hand, as public types are. The compiler
 * then checks that the decoded messages fit them.
 */
export function callCodec<Request, Response>(
  request: MessageCoding<Request>,
  response: MessageCoding<Response>,
) {
  return { request, response };
}
