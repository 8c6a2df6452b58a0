/** The messages of `CustomerStore.Exchange` as bytes. api/exchange.ts gives the calls in them their meaning. */
import { RingfoldError } from '../core/errors.js';
import { LIMITS } from '../core/limits.js';
import type { ConfirmRequest } from '../core/state-watch.js';
import { asBuffer, NO_BYTES } from '../lib/binary/bytes.js';
import { ringfold } from './generated/messages.js';
import { MessageWriter } from './message-writer.js';
import type { OrError } from './method.js';
import { Reader } from './protobuf-runtime.js';
import { checkRequestSize } from './wire/checks.js';

const v1 = ringfold.v1;

/** Calls in progress on one `Exchange` stream. Past this limit, further calls get `RESOURCE_EXHAUSTED`. */
export const EXCHANGE_CALLS_MAX = 8_192;

export type CallMessage = ringfold.v1.ExchangeCall;
export type AnswerMessage = ringfold.v1.ExchangeAnswer;

/** A call as a client sends it. */
export interface OutgoingCall<Kind extends string> {
  readonly id: number;
  readonly kind: Kind;
  /** Encoded as for a unary call: at most `LIMITS.requestBytesMax`. */
  readonly request: Uint8Array;
  /** The time left for the call, or 0 for no deadline. */
  readonly deadlineMs: number;
  /** The node forwards the call if another node owns its customer. */
  readonly passOn: boolean;
  /** For a watched lookup: the number by which the node reports the end of the watch. */
  readonly watch?: number;
}

/** A call that could not be decoded. It is refused alone, and the other calls of its frame run. */
export interface RefusedCall {
  readonly id: number;
  readonly kind: 'refused';
  readonly error: RingfoldError;
}

export interface Frame<Call> {
  readonly calls: readonly Call[];
  readonly cancelled: readonly number[];
  /** Ids of the calls after the first `EXCHANGE_CALLS_MAX`. Only their ids are decoded. */
  readonly excess?: readonly number[];
}

const VARINT = 0;
const LENGTH_DELIMITED = 2;

/** https://protobuf.dev/programming-guides/encoding/#structure */
function tag(field: number, wireType: number): number {
  return (field << 3) | wireType;
}

const FRAME_TAGS = {
  calls: tag(1, LENGTH_DELIMITED),
  cancelled: tag(2, LENGTH_DELIMITED),
  oneCancelled: tag(2, VARINT),
} as const;
const CALL_TAGS = {
  id: tag(1, VARINT),
  deadlineMs: tag(2, VARINT),
  passOn: tag(6, VARINT),
  watch: tag(7, VARINT),
} as const;

/**
 * Writes an ExchangeRequest by hand, because its requests were already encoded to be measured.
 * @param fields the field number of each kind of request
 */
export function encodeFrame<Kind extends string>(
  { calls, cancelled }: Frame<OutgoingCall<Kind>>,
  fields: Readonly<Record<Kind, number>>,
): Buffer {
  const writer = MessageWriter.create();
  for (const { id, deadlineMs, kind, request, passOn, watch = 0 } of calls) {
    writer.uint32(FRAME_TAGS.calls).fork();
    writer.uint32(CALL_TAGS.id).uint32(id).uint32(CALL_TAGS.deadlineMs).uint32(deadlineMs);
    writer.uint32(tag(fields[kind], LENGTH_DELIMITED)).bytes(request);
    if (passOn) writer.uint32(CALL_TAGS.passOn).bool(true);
    if (watch > 0) writer.uint32(CALL_TAGS.watch).uint32(watch);
    writer.ldelim();
  }
  if (cancelled.length > 0) {
    writer.uint32(FRAME_TAGS.cancelled).fork();
    for (const id of cancelled) writer.uint32(id);
    writer.ldelim();
  }
  return writer.finish();
}

/**
 * Reads an ExchangeRequest by hand, so that calls which will be refused anyway are not decoded. Returns its error: if it
 * threw, grpc-js would answer only "Error deserializing request".
 * @param fromWire throws to refuse one call
 */
export function decodeFrame<Call>(
  bytes: Uint8Array,
  fromWire: (message: CallMessage) => Call,
): OrError<Frame<Call | RefusedCall>> {
  const calls: (Call | RefusedCall)[] = [];
  const cancelled: number[] = [];
  const excess: number[] = [];
  try {
    const reader = Reader.create(bytes);
    while (reader.pos < reader.len) {
      const next = reader.uint32();
      if (next === FRAME_TAGS.calls) {
        const lengthBytes = reader.uint32();
        if (calls.length === EXCHANGE_CALLS_MAX) excess.push(skimCall(reader, lengthBytes).id);
        else calls.push(readCall(reader, lengthBytes, fromWire));
      } else if (next === FRAME_TAGS.cancelled) {
        for (const end = reader.uint32() + reader.pos; reader.pos < end;) cancelled.push(reader.uint32());
      } else if (next === FRAME_TAGS.oneCancelled) cancelled.push(reader.uint32());
      else reader.skipType(next & 7);
    }
    return { calls, cancelled, excess };
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    return new RingfoldError('INVALID_ARGUMENT', `the calls cannot be decoded: ${reason}`, { cause: thrown });
  }
}

type FrameReader = InstanceType<typeof Reader>;

function readCall<Call>(
  reader: FrameReader,
  lengthBytes: number,
  fromWire: (message: CallMessage) => Call,
): Call | RefusedCall {
  if (lengthBytes > LIMITS.requestBytesMax) {
    const start = reader.pos;
    const { id, request } = skimCall(reader, lengthBytes);
    try {
      checkRequestSize(request);
    } catch (thrown) {
      return { id, kind: 'refused', error: RingfoldError.from(thrown) };
    }
    reader.pos = start;
  }
  const message = v1.ExchangeCall.decode(reader, lengthBytes);
  try {
    return fromWire(message);
  } catch (thrown) {
    return { id: message.id, kind: 'refused', error: RingfoldError.from(thrown) };
  }
}

/** Skips a call, and returns its id and its longest field. */
function skimCall(reader: FrameReader, lengthBytes: number): { id: number; request: Uint8Array } {
  let id = 0;
  let request: Uint8Array = NO_BYTES;
  for (const end = reader.pos + lengthBytes; reader.pos < end;) {
    const next = reader.uint32();
    if (next === CALL_TAGS.id) id = reader.uint32();
    else if ((next & 7) !== LENGTH_DELIMITED) reader.skipType(next & 7);
    else {
      const field = reader.bytes();
      if (field.length > request.length) request = field;
    }
  }
  return { id, request };
}

export function encodeAnswers(answers: ringfold.v1.IExchangeAnswer[]): Buffer {
  return asBuffer(v1.ExchangeResponse.encode({ answers }).finish());
}

/** @throws when the bytes are no ExchangeResponse */
export function decodeAnswers(bytes: Uint8Array): AnswerMessage[] {
  return v1.ExchangeResponse.decode(bytes).answers;
}

export function encodeConfirmRequest(request: ConfirmRequest): Buffer {
  return asBuffer(v1.ConfirmRequest.encode(request as ringfold.v1.IConfirmRequest).finish());
}
