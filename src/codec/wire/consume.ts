import { checkAggregateType, checkConsumerName, checkEventType } from '../../core/check-names.js';
import type {
  ChangeConsumerRequest,
  ConsumerSettings,
  ConsumerStart,
  ConsumerView,
  Delivery,
  DeliveryContent,
  FinishedDelivery,
  FinishRequest,
  HandlerWrite,
  ListConsumersRequest,
  RefusedWrite,
  TakeRequest,
  TimerCall,
} from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { ringfold } from '../generated/messages.js';
import type { OrError } from '../method.js';
import { coding } from '../method.js';
import { ABSENT_IF_EMPTY, callCodec, checked, each, onlyField, plain, v1 } from '../plain.js';
import { resultFromWire, resultToWire } from './batch.js';
import { checkItemCount } from './checks.js';
import { requestEnumCoding } from './enum-coding.js';
import { errorFromWire, errorToWire } from './error-detail.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';
import { writeRequestFromWire, writeRequestToWire } from './write.js';

/** Clients of level 12 send this `after_ms` with `at_ms`. It is no delay. */
const AFTER_MS_OF_DATE = Number.MAX_SAFE_INTEGER;

type Messages = typeof ringfold.v1;
type Message<Name extends keyof Messages> = Messages[Name] extends { prototype: infer Type } ? Type : never;

const UINT32_MAX = 2 ** 32 - 1;

export const REFUSAL_MODES = requestEnumCoding('refusal_mode must be unspecified, to report or to handle', {
  report: ringfold.v1.RefusalMode.REFUSAL_MODE_REPORT,
  handle: ringfold.v1.RefusalMode.REFUSAL_MODE_HANDLE,
});

/** @throws INVALID_ARGUMENT */
function takeRequestFromWire(message: Message<'TakeEventsRequest'>): TakeRequest {
  const { nodeId, sessionId, capacity, waitMs, receivedId, isLeaving, doneIds } = message;
  checkItemCount(doneIds.length, 'deliveries');
  const consumer = (message.consumer ?? new ringfold.v1.Consumer()) as Message<'Consumer'>;
  if (sessionId === '') throw new RingfoldError('INVALID_ARGUMENT', 'session_id is empty');
  return {
    nodeId,
    sessionId,
    capacity,
    waitMs,
    receivedId,
    isLeaving,
    doneIds,
    consumer: settingsFromWire(consumer),
    start: startFromWire(consumer),
  };
}

function takeRequestToWire({ consumer, start, ...request }: TakeRequest): ringfold.v1.ITakeEventsRequest {
  return {
    ...request,
    doneIds: request.doneIds as number[],
    consumer: {
      ...settingsToWire(consumer),
      refusalMode: consumer.refusalMode && REFUSAL_MODES.toWire(consumer.refusalMode),
      beginning: start.kind === 'beginning' ? {} : undefined,
      recordedFromMs: start.kind === 'time' ? start.recordedFromMs : undefined,
      beganAgoMs: Math.min(Math.max(0, Math.round(start.beganAgoMs ?? 0)), UINT32_MAX),
      beganAtMs: start.beganAtMs,
    },
  };
}

function settingsFromWire(consumer: Message<'Consumer'>): ConsumerSettings {
  const { name, aggregateTypes, eventTypes, skipsImported, keepsWithdrawals, refusalMode } = consumer;
  checkConsumerName(name);
  for (const names of [aggregateTypes, eventTypes])
    if (names.length > LIMITS.filterValuesMax) {
      const message = `a consumer names at most ${LIMITS.filterValuesMax} aggregates and event types, this one ${names.length}`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
  for (const aggregateType of aggregateTypes) checkAggregateType(aggregateType);
  for (const eventType of eventTypes) checkEventType(eventType);
  if (aggregateTypes.length === 0)
    throw new RingfoldError('INVALID_ARGUMENT', 'a consumer names at least one aggregate');
  return {
    name,
    aggregateTypes: [...new Set(aggregateTypes)],
    eventTypes: [...new Set(eventTypes)],
    ...(skipsImported && { skipsImported, ...(keepsWithdrawals && { keepsWithdrawals }) }),
    ...(refusalMode ? { refusalMode: REFUSAL_MODES.fromWire(refusalMode) } : undefined),
  };
}

function settingsToWire({
  name,
  aggregateTypes,
  eventTypes,
  skipsImported,
  keepsWithdrawals,
}: ConsumerSettings) {
  return {
    name,
    aggregateTypes: [...aggregateTypes],
    eventTypes: [...eventTypes],
    skipsImported,
    keepsWithdrawals,
  };
}

function startFromWire({
  beginning,
  recordedFromMs,
  beganAgoMs,
  beganAtMs,
}: Message<'Consumer'>): ConsumerStart {
  if (beginning != null) return { kind: 'beginning', beganAgoMs, beganAtMs };
  return recordedFromMs == null
    ? { kind: 'now', beganAgoMs, beganAtMs }
    : { kind: 'time', recordedFromMs, beganAgoMs, beganAtMs };
}

function deliveriesToWire(deliveries: readonly Delivery[]): ringfold.v1.ITakeEventsResponse {
  return {
    deliveries: deliveries.map(({ id, key, attempt, losses, state, subject }) => ({
      id,
      key,
      attempt,
      losses: losses || undefined,
      state: state.length === 0 ? undefined : state,
      event: subject.kind === 'event' ? recordedEventToWire(subject.event) : undefined,
      timer: subject.kind === 'timer' ? subject.timer : undefined,
      refusal: subject.kind === 'refusal' ? refusalToWire(subject.refusal) : undefined,
    })),
  };
}

function deliveriesFromWire({ deliveries }: Message<'TakeEventsResponse'>): Delivery[] {
  return (deliveries as Message<'Delivery'>[]).map((delivery) => {
    const { id, key, attempt, losses, state } = delivery;
    return { id, key, attempt, losses, state, subject: contentFromWire(delivery) };
  });
}

function contentFromWire({ event, timer, refusal }: Message<'Delivery'>): DeliveryContent {
  if (event != null)
    return { kind: 'event', event: recordedEventFromWire(event as Message<'RecordedEvent'>) };
  if (refusal != null)
    return { kind: 'refusal', refusal: refusalFromWire(refusal as Message<'RefusedWrite'>) };
  return { kind: 'timer', timer: timerFromWire(timer as Message<'Timer'>) };
}

function timerFromWire({ customerId, aggregateType, name, data, dueAtMs }: Message<'Timer'>): TimerCall {
  return { customerId, aggregateType, name, data, dueAtMs };
}

function refusalToWire({ event, write, error, ...refusal }: RefusedWrite): ringfold.v1.IRefusedWrite {
  return {
    ...refusal,
    event: event && recordedEventToWire(event),
    write: writeRequestToWire(write),
    error: errorToWire(error),
  };
}

function refusalFromWire(message: Message<'RefusedWrite'>): RefusedWrite {
  const { customerId, aggregateType, event, timer, write, error, isFinal } = message;
  return {
    customerId,
    aggregateType,
    event: event == null ? undefined : recordedEventFromWire(event as Message<'RecordedEvent'>),
    timer: timer == null ? undefined : timerFromWire(timer as Message<'Timer'>),
    write: writeRequestFromWire(write as Message<'WriteRequest'>),
    error: errorFromWire(error as Message<'ErrorDetail'>),
    isFinal,
  };
}

/** @throws INVALID_ARGUMENT */
function finishRequestFromWire(message: Message<'FinishEventsRequest'>): FinishRequest {
  const { nodeId, consumer, sessionId, deliveries } = message;
  checkConsumerName(consumer);
  checkItemCount(deliveries.length, 'deliveries');
  return {
    nodeId,
    consumer,
    sessionId,
    deliveries: (deliveries as Message<'FinishedDelivery'>[]).map(finishedFromWire),
  };
}

function finishedFromWire({ id, done, failed }: Message<'FinishedDelivery'>): FinishedDelivery {
  if (failed != null) {
    const { message, retryAfterMs, isParked } = failed;
    const outcome = { message: message ?? '', retryAfterMs: retryAfterMs ?? 0, isParked: isParked ?? false };
    return { id, outcome: { kind: 'failed', ...outcome } };
  }
  const { state, writes, later, cancelled } = done ?? {};
  return {
    id,
    outcome: {
      kind: 'done',
      state: state ?? undefined,
      writes: (writes ?? []).map((write) => handlerWriteFromWire(write as Message<'WriteRequest'>)),
      later: (later ?? []).map(({ name, afterMs, atMs, data }) => ({
        name: name ?? '',
        afterMs: atMs != null && afterMs === AFTER_MS_OF_DATE ? 0 : (afterMs ?? 0),
        ...(atMs != null && { atMs }),
        data: data ?? NO_BYTES,
      })),
      cancelled: cancelled ?? [],
    },
  };
}

function handlerWriteFromWire(message: Message<'WriteRequest'>): HandlerWrite {
  const write = writeRequestFromWire(message);
  const streams = write.streams.map((stream, at) =>
    message.streams[at]!.aggregateType ? stream : { ...stream, isUnnamed: true },
  );
  return { ...write, streams };
}

function handlerWriteToWire(write: HandlerWrite): ringfold.v1.IWriteRequest {
  const streams = write.streams.map((stream) =>
    stream.isUnnamed ? { ...stream, aggregateType: '' } : stream,
  );
  return writeRequestToWire({ ...write, streams });
}

function finishRequestToWire({ deliveries, ...request }: FinishRequest): ringfold.v1.IFinishEventsRequest {
  return {
    ...request,
    deliveries: deliveries.map(({ id, outcome }) => {
      if (outcome.kind === 'failed') return { id, failed: outcome };
      const { state, writes, later, cancelled } = outcome;
      const done = {
        state,
        writes: writes.map(handlerWriteToWire),
        later: [...later],
        cancelled: [...cancelled],
      };
      return { id, done };
    }),
  };
}

function finishResultsToWire(
  results: readonly (RingfoldError | undefined)[],
): ringfold.v1.IFinishEventsResponse {
  return { results: results.map((result) => resultToWire<undefined, object>(result, () => ({}))) };
}

function finishResultsFromWire({ results }: Message<'FinishEventsResponse'>): OrError<undefined>[] {
  return (results as Message<'FinishEventsResponse'>['results'] & Parameters<typeof resultFromWire>[0][]).map(
    (result) => resultFromWire(result, () => undefined),
  );
}

/** Written by hand for speed, as is `finishEventsCodec`. */
export const takeEventsCodec = {
  request: coding(ringfold.v1.TakeEventsRequest, takeRequestToWire, takeRequestFromWire),
  response: coding(ringfold.v1.TakeEventsResponse, deliveriesToWire, deliveriesFromWire),
};

export const finishEventsCodec = {
  request: coding(ringfold.v1.FinishEventsRequest, finishRequestToWire, finishRequestFromWire),
  response: coding(ringfold.v1.FinishEventsResponse, finishResultsToWire, finishResultsFromWire),
};

const FAILED_EVENTS_DEFAULT = 100;

export const listConsumersCodec = callCodec<ListConsumersRequest, readonly ConsumerView[]>(
  plain(v1.ListConsumersRequest, {
    nodeId: ABSENT_IF_EMPTY,
    consumer: ABSENT_IF_EMPTY,
    limit: (limit) => Math.min(limit || FAILED_EVENTS_DEFAULT, LIMITS.pageItemsMax),
    withInventory: ABSENT_IF_EMPTY,
  }),
  onlyField(
    'consumers',
    plain(v1.ListConsumersResponse, {
      consumers: each(plain(v1.ConsumerView, { skipsImported: ABSENT_IF_EMPTY, unserved: ABSENT_IF_EMPTY })),
    }),
  ),
);

const { Action } = ringfold.v1.ChangeConsumerRequest;
const ACTIONS = requestEnumCoding('the action must be to retry, to skip, to forget or to narrow', {
  retry: Action.ACTION_RETRY,
  skip: Action.ACTION_SKIP,
  forget: Action.ACTION_FORGET,
  narrow: Action.ACTION_NARROW,
});

export const changeConsumerCodec = callCodec<ChangeConsumerRequest, number>(
  plain(v1.ChangeConsumerRequest, {
    nodeId: ABSENT_IF_EMPTY,
    consumer: checked(checkConsumerName),
    action: ACTIONS,
    customerId: ABSENT_IF_EMPTY,
  }),
  onlyField('changed', plain(v1.ChangeConsumerResponse)),
);
