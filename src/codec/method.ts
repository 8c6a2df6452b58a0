/**
 * This folder converts between bytes and the code's own types, and is the only one that imports generated code. `wire/`
 * has the messages of calls, most of them built with plain.ts. The other files have the formats of rows, log entries,
 * tokens and traffic between nodes. Stored formats are written by hand, and must read what any release has written. Any
 * program can send a request, so its decoder checks it, and `method` turns a failure into an error for that caller.
 *
 * protobufjs encodes only an object's own properties, so a message must be a plain object without getters.
 */
import { RingfoldError } from '../core/errors.js';
import { LIMITS } from '../core/limits.js';
import { asBuffer } from '../lib/binary/bytes.js';
import { checkRequestSize } from './wire/checks.js';

/** A value or the error that stands in its place. */
export type OrError<T> = T | RingfoldError;

export function orThrow<T>(value: OrError<T>): T {
  if (value instanceof RingfoldError) throw value;
  return value;
}

/** Converts values to bytes and back. */
export interface Coding<Encoded, Decoded = Encoded> {
  encode(value: Encoded): Uint8Array;
  decode(bytes: Uint8Array): Decoded;
}

/** A coding through a protobuf message, which another message can also embed. */
export interface MessageCoding<Value, Properties = object, Message = never> extends Coding<Value> {
  toWire(value: Value): Properties;
  fromWire(message: Message): Value;
}

/** The part of a generated message class that is used here. */
interface MessageType<Properties, Message> {
  encode(properties: Properties): { finish(): Uint8Array };
  decode(bytes: Uint8Array): Message;
}

/** @param fromWire checks the message, and throws INVALID_ARGUMENT for a request that makes no sense */
export function coding<Value, Properties, Message>(
  type: MessageType<Properties, Message>,
  toWire: (value: Value) => Properties,
  fromWire: (message: Message) => NoInfer<Value>,
): MessageCoding<Value, Properties, Message> {
  return {
    encode: (value) => type.encode(toWire(value)).finish(),
    decode: (bytes) => fromWire(type.decode(bytes)),
    toWire,
    fromWire,
  };
}

/** The wire format of a method. `Sent` and `Received` differ for batches, whose items are sent already encoded. */
export interface Codec<Sent, Received, Response> {
  readonly request: Coding<Sent, Received>;
  readonly response: Coding<Response>;
  /** Default: `LIMITS.requestBytesMax`. */
  readonly requestBytesMax?: number;
}

/** A method in the form that grpc-js takes, for server and client alike. */
export interface Method<Sent, Received, Response> {
  readonly path: string;
  readonly requestStream: false;
  readonly responseStream: boolean;
  readonly requestBytesMax: number;
  requestSerialize(request: Sent): Buffer;
  /**
   * Returns the error for an invalid or oversized request. If it threw, grpc-js would answer only "Error deserializing
   * request".
   */
  requestDeserialize(bytes: Uint8Array): OrError<Received>;
  responseSerialize(response: Response): Buffer;
  /** @throws for invalid bytes */
  responseDeserialize(bytes: Uint8Array): Response;
}

export function method<Sent, Received, Response>(
  path: string,
  { request, response, requestBytesMax = LIMITS.requestBytesMax }: Codec<Sent, Received, Response>,
  responseStream = false,
): Method<Sent, Received, Response> {
  return {
    path,
    requestStream: false,
    responseStream,
    requestBytesMax,
    requestSerialize: (value) => asBuffer(request.encode(value)),
    requestDeserialize: (bytes) => decodeRequest(request, bytes, requestBytesMax),
    responseSerialize: (value) => asBuffer(response.encode(value)),
    responseDeserialize: (bytes) => response.decode(bytes),
  };
}

function decodeRequest<Received>(
  request: Coding<never, Received>,
  bytes: Uint8Array,
  requestBytesMax: number,
): OrError<Received> {
  try {
    checkRequestSize(bytes, requestBytesMax);
    return request.decode(bytes);
  } catch (thrown) {
    if (thrown instanceof RingfoldError) return thrown;
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    return new RingfoldError('INVALID_ARGUMENT', `the request cannot be decoded: ${reason}`, {
      cause: thrown,
    });
  }
}
