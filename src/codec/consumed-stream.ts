/** Consumers' stream rows ↔ bytes: proto/ringfold/internal/storage.proto. Decoding throws on invalid bytes. */
import type { WriteRequest as Write } from '../core/customer-store.js';
import type { ConsumedStream, ConsumerTimer, Origin } from '../core/stream/consumer-stream-state.js';
import { ringfold } from './generated/messages.js';
import { writeRequestFromWire, writeRequestToWire } from './wire/write.js';

const { ConsumedStream: Row } = ringfold.internal;
const { WriteRequest } = ringfold.v1;
type Parked = ringfold.internal.ConsumedStream.IParked;

export function encodeConsumedStream(stream: ConsumedStream): Uint8Array {
  const { nextRevision, waiting, state, timers, writes, writesOf, parked } = stream;
  return Row.encode({
    nextRevision,
    waiting,
    state: state.length === 0 ? undefined : state,
    timers: timers as ringfold.internal.ConsumedStream.ITimer[],
    writes: writes.map(encodeWrite),
    writesOf: writesOf as Parked | undefined,
    parked: parked.map((one) => ({ ...one, writes: one.writes.map(encodeWrite) }) as Parked),
  }).finish();
}

export function decodeConsumedStream(bytes: Uint8Array): ConsumedStream {
  const { nextRevision, waiting, state, timers, writes, writesOf, parked } = Row.decode(bytes);
  return {
    nextRevision,
    waiting:
      waiting == null
        ? undefined
        : {
            attempts: waiting.attempts ?? 0,
            message: waiting.message ?? '',
            retryAtMs: waiting.retryAtMs ?? 0,
          },
    state,
    timers: timers.map(timerFromMessage),
    writes: writes.map(decodeWrite),
    writesOf: writesOf == null ? undefined : originFromMessage(writesOf),
    parked: parked.map((one) => ({
      ...originFromMessage(one),
      message: one.message ?? '',
      isDue: one.isDue ?? false,
      writes: (one.writes ?? []).map(decodeWrite),
    })),
  };
}

function encodeWrite(request: Write): Uint8Array {
  return WriteRequest.encode(writeRequestToWire(request)).finish();
}

function decodeWrite(bytes: Uint8Array): Write {
  return writeRequestFromWire(WriteRequest.decode(bytes));
}

function originFromMessage({ revision, timer, attempts }: Parked): Origin {
  return {
    revision: revision ?? 0,
    timer: timer == null ? undefined : timerFromMessage(timer),
    attempts: attempts ?? 0,
  };
}

function timerFromMessage(message: ringfold.internal.ConsumedStream.ITimer): ConsumerTimer {
  const { name, data, dueAtMs, key, chain, attempts, message: failure } = message;
  return {
    name: name ?? '',
    data: data ?? new Uint8Array(0),
    dueAtMs: dueAtMs ?? 0,
    key: key ?? '',
    chain: chain ?? [],
    attempts: attempts ?? 0,
    message: failure ?? '',
  };
}
