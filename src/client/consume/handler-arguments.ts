/** Converts the content of a delivery for the program's handlers. */
import type * as core from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { answer } from '../calls/answer.js';
import { parsedJson } from '../calls/json-bytes.js';
import { recordedEvent } from '../calls/results.js';
import type { TimerCall, WriteRefusal } from '../consume-types.js';
import type { RecordedEvent } from '../types.js';

/** For a refusal, returns what led to the write. A nameless timer stands for an event that is not stored any more. */
export function eventOrTimerOf({ subject }: core.Delivery): RecordedEvent | TimerCall {
  if (subject.kind === 'event') return recordedEvent(subject.event);
  if (subject.kind === 'timer') return timerCall(subject.timer);
  const { customerId, aggregateType, event, timer } = subject.refusal;
  if (event !== undefined) return recordedEvent(event);
  return timerCall(timer ?? { customerId, aggregateType, name: '', data: NO_BYTES, dueAtMs: 0 });
}

export function refusalOf({
  customerId,
  aggregateType,
  event,
  timer,
  write,
  error,
}: core.RefusedWrite): WriteRefusal {
  const events = write.streams.flatMap(({ aggregateType: aggregate, events }) =>
    events.map(({ type, data }) => ({ aggregate, type, data: parsedJson(data, 'the data of an event') })),
  );
  return {
    customerId,
    aggregate: aggregateType,
    event: event && recordedEvent(event),
    timer: timer && timerCall(timer),
    write: { customerId: write.customerId, events, values: write.values.map(({ name }) => ({ name })) },
    error,
  };
}

export function parkedWriteError({ write, error }: core.RefusedWrite, consumer: string): RingfoldError {
  const message =
    `a write to customer ${JSON.stringify(write.customerId)} was refused: ${error.message}. It is parked, and ` +
    `\`ringfold consumers retry ${consumer}\` sends it again, so compensate for it only in onRefused`;
  return new RingfoldError(error.code, message, { details: error.details, cause: error });
}

function timerCall({ customerId, aggregateType: aggregate, name, data, dueAtMs }: core.TimerCall): TimerCall {
  return answer({
    customerId,
    aggregate,
    name,
    dueAt: new Date(dueAtMs),
    data: data.length === 0 ? undefined : parsedJson(data, 'the data of a timer'),
  });
}
