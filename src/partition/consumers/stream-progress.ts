import {
  type DeliveryContent,
  type DeliveryDone,
  type DeliveryFailed,
  type RefusalMode,
  type RefusedWrite,
  type TimerCall,
  UNTIL_RETRIED_MS,
} from '../../core/consumers.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type {
  ConsumedStream,
  ConsumerTimer,
  Origin,
  ParkedEvent,
  PendingRefusal,
  RefusalCause,
  WaitingEvent,
} from '../../core/stream/consumer-stream-state.js';
import { isNotice, refusalTimer } from '../../core/stream/consumer-stream-state.js';
import { hexText, NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { writeSizeBytes } from '../write/prepare-append.js';
import type { Cause } from './causes.js';
import type { Place } from './delivery-window.js';
import type { StreamName } from './stream-reads.js';

/** @limit consumer Parked events per stream. The next event that fails waits for an operator. */
const PARKED_PER_STREAM_MAX = 100;
/** @limit consumer Refused writes per stream that wait for the program. The next one is only parked. */
const REFUSALS_PER_STREAM_MAX = 100;
/** @limit consumer Pending timers per stream. The event fails with `REQUEST_TOO_LARGE`. */
const TIMERS_PER_STREAM_MAX = 256;
/** Size of the timers and parked writes per stream. Past this limit, the event fails with `REQUEST_TOO_LARGE`. */
const KEPT_PER_STREAM_BYTES_MAX = 512 * 1024;
/** The estimated size of a write's ids and names. */
const PARKED_WRITE_OVERHEAD_BYTES = 512;

/** The stream's next event has not failed, but is read from the stream instead of the feed. */
export const NEXT_FROM_STREAM: WaitingEvent = { attempts: 0, message: '', retryAtMs: 0 };

export interface QueuedEvent {
  event: RecordedEvent;
  /** The index of the redaction for which `event` was last read again. */
  redactedAtIndex?: number;
  attempts: number;
}

/** What a consumer is called for. */
export type WorkItem =
  | (QueuedEvent & { readonly kind: 'event'; readonly place: Place })
  /** Read from its stream, because it or an earlier event has failed, or because a timer waits for it. */
  | (QueuedEvent & { readonly kind: 'again'; readonly isParked: boolean })
  | {
      readonly kind: 'timer';
      readonly aggregateType: string;
      readonly timer: ConsumerTimer;
      /** For a refusal: the content of its next delivery, once that is prepared. */
      refused?: RefusedWrite | undefined;
      /** Set before its delivery, if it has one. */
      cause?: Cause | undefined;
      attempts: number;
    };

/**
 * Returns a delivery's key, which is unique and the same at every attempt. The append id alone would not be unique,
 * because callers may use one id for many streams.
 */
export function keyOf(consumer: string, item: WorkItem, digest: (bytes: Uint8Array) => Uint8Array): string {
  if (item.kind === 'timer') return item.timer.refusal ? `${consumer}/${item.timer.key}` : item.timer.key;
  const { aggregateType, customerId } = item.event;
  // A restored event has the key that it had before its removal, so that its writes are not repeated.
  const { appendId, revision } = item.event.origin ?? item.event;
  const event = `${hexText(appendId)}/${revision}/${aggregateType}\0${customerId}`;
  return `${consumer}/${hexText(digest(utf8Bytes(event)))}`;
}

export function contentOf(customerId: string, item: WorkItem): DeliveryContent {
  if (item.kind !== 'timer') return { kind: 'event', event: item.event };
  if (item.refused !== undefined) return { kind: 'refusal', refusal: item.refused };
  return { kind: 'timer', timer: timerCall({ customerId, aggregateType: item.aggregateType }, item.timer) };
}

export function timerCall(
  { customerId, aggregateType }: StreamName,
  { name, data, dueAtMs }: ConsumerTimer,
): TimerCall {
  return { customerId, aggregateType, name, data, dueAtMs };
}

/** Names the attempt that is under way. */
export function originOf(
  item: WorkItem,
  { nextRevision }: ConsumedStream,
  refusalMode?: RefusalMode,
): Origin {
  const attempts = item.attempts + 1;
  if (item.kind !== 'timer')
    return { revision: item.event.revision, timer: undefined, attempts, refusalMode };
  const { timer } = item;
  // A refused compensation must not lead to another one.
  if (timer.refusal !== undefined)
    return { ...timer.refusal.origin, attempts, refusalMode, needsOperator: true };
  // Only the delivery of a refusal needs the timer's data.
  const data = refusalMode === undefined ? NO_BYTES : timer.data;
  return { revision: nextRevision - 1, timer: { ...timer, data }, attempts, refusalMode };
}

export function originOfWrites({ writesOf, nextRevision }: ConsumedStream): Origin {
  return writesOf ?? { revision: nextRevision - 1, timer: undefined, attempts: 1 };
}

export function storedMessage(message: string): string {
  return message.slice(0, LIMITS.consumerMessageLengthMax);
}

/** A success without effects, which leaves no row. */
export function isPlain(outcome: DeliveryDone | DeliveryFailed): boolean {
  if (outcome.kind === 'failed') return false;
  const { state, writes, later, cancelled } = outcome;
  return state === undefined && writes.length + later.length + cancelled.length === 0;
}

/** Whether the item is finished already, or waits for an earlier event and will be read from the stream later. */
export function isSettled(
  item: WorkItem,
  { nextRevision, waiting, timers, parked }: ConsumedStream,
): boolean {
  if (item.kind === 'event') return item.event.revision < nextRevision || waiting !== undefined;
  if (item.kind === 'timer')
    return !timers.some(({ key, attempts }) => key === item.timer.key && attempts === item.timer.attempts);
  const { revision } = item.event;
  if (item.isParked) return !parked.some((one) => one.revision === revision && one.isDue && !one.timer);
  return revision < nextRevision;
}

/** Returns the stream's progress after the event is finished. */
function passed(before: ConsumedStream, item: WorkItem): ConsumedStream {
  if (item.kind === 'timer') return before;
  const { revision } = item.event;
  if (item.kind === 'event') return { ...before, nextRevision: revision + 1 };
  if (item.isParked)
    return { ...before, parked: before.parked.filter((one) => one.revision !== revision || one.timer) };
  return { ...before, nextRevision: revision + 1, waiting: NEXT_FROM_STREAM };
}

/**
 * Returns the stream's progress after a successful attempt.
 * @throws REQUEST_TOO_LARGE when it would keep too much
 */
export function succeeded(
  before: ConsumedStream,
  item: WorkItem,
  { state, writes, timers, cancelled }: Omit<DeliveryDone, 'kind' | 'later'> & Pick<ConsumedStream, 'timers'>,
  refusalMode?: RefusalMode,
): ConsumedStream {
  const replaced = new Set([...cancelled, ...timers.map(({ name }) => name)]);
  // Refusals have no name, and no handler can cancel them.
  replaced.delete('');
  const isLeft = ({ name, key }: ConsumerTimer) =>
    !replaced.has(name) && !(item.kind === 'timer' && key === item.timer.key);
  const progress = passed(before, item);
  const after = {
    ...progress,
    parked: progress.parked.filter((one) => !(isFailedTimer(one) && replaced.has(one.timer!.name))),
    state: state ?? before.state,
    timers: [...before.timers.filter(isLeft), ...timers],
    writes,
    writesOf: writes.length === 0 ? undefined : originOf(item, before, refusalMode),
  };
  if (timers.length === 0) return after;
  // A stream that is over a limit already may still replace its timers.
  if (after.timers.length > Math.max(TIMERS_PER_STREAM_MAX, before.timers.length))
    throw tooMuch(`${TIMERS_PER_STREAM_MAX} timers`, after.timers.length);
  if (keptBytes(after) > Math.max(KEPT_PER_STREAM_BYTES_MAX, keptBytes(before)))
    throw tooMuch(`${KEPT_PER_STREAM_BYTES_MAX} bytes in timers and parked writes`, keptBytes(after));
  return after;
}

/** Whether a timer's handler has failed. If the item has writes, the handler succeeded and only they were refused. */
function isFailedTimer({ timer, writes }: ParkedEvent): boolean {
  return timer !== undefined && writes.length === 0;
}

function tooMuch(limit: string, wanted: number): RingfoldError {
  const message = `a consumer keeps at most ${limit} for a stream, this would be ${wanted}: cancel some timers`;
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

function keptBytes({ timers, parked }: ConsumedStream): number {
  let sizeBytes = 0;
  for (const timer of timers) sizeBytes += timerBytes(timer);
  for (const { timer, writes } of parked) {
    sizeBytes += timerBytes(timer);
    for (const write of writes) sizeBytes += PARKED_WRITE_OVERHEAD_BYTES + writeSizeBytes(write);
  }
  return sizeBytes;
}

function timerBytes(timer: ConsumerTimer | undefined): number {
  if (timer?.refusal === undefined) return timer?.data.length ?? 0;
  const { write, origin } = timer.refusal;
  return PARKED_WRITE_OVERHEAD_BYTES + writeSizeBytes(write) + timerBytes(origin.timer);
}

export function withoutTimer(before: ConsumedStream, { key }: ConsumerTimer): ConsumedStream {
  return { ...before, timers: before.timers.filter((timer) => timer.key !== key) };
}

/** Queues a refusal for the program. Returns undefined if there is no room. */
export function withRefusal(before: ConsumedStream, refusal: PendingRefusal): ConsumedStream | undefined {
  const timer = refusalTimer(refusal);
  const after = { ...before, timers: [...withoutTimer(before, timer).timers, timer] };
  const count = after.timers.filter((one) => one.refusal !== undefined).length;
  return count <= REFUSALS_PER_STREAM_MAX && keptBytes(after) <= KEPT_PER_STREAM_BYTES_MAX
    ? after
    : undefined;
}

export function refusalMessage({ message }: RingfoldError): string {
  return `its write was refused: ${message}`;
}

export function withoutFirstWrite(before: ConsumedStream): ConsumedStream {
  const writes = before.writes.slice(1);
  return { ...before, writes, writesOf: writes.length === 0 ? undefined : before.writesOf };
}

/**
 * Parks the first pending write, together with its event's other refused writes. Returns undefined if there is no room.
 */
export function withParkedWrite(
  before: ConsumedStream,
  message: string,
  cause?: RefusalCause,
): ConsumedStream | undefined {
  const origin = originOfWrites(before);
  const known = before.parked.find(
    ({ revision, timer, writes, needsOperator }) =>
      writes.length > 0 &&
      revision === origin.revision &&
      timer?.key === origin.timer?.key &&
      needsOperator === origin.needsOperator,
  );
  const writes = [...(known?.writes ?? []), before.writes[0]!];
  const refused = { ...origin, message: storedMessage(message), cause, isDue: false, writes };
  const parked = [...before.parked.filter((one) => one !== known), refused];
  const after = { ...withoutFirstWrite(before), parked };
  return parked.length <= PARKED_PER_STREAM_MAX && keptBytes(after) <= KEPT_PER_STREAM_BYTES_MAX
    ? after
    : undefined;
}

/** Returns the stream's progress after an operator has asked to retry all its failures. */
export function retried(before: ConsumedStream, nowMs: number): ConsumedStream {
  const { waiting, timers, parked } = before;
  const parkedTimers = parked.filter(isFailedTimer).map(({ timer }) => ({ ...timer!, dueAtMs: nowMs }));
  return {
    ...before,
    waiting: waiting && { ...waiting, retryAtMs: 0 },
    timers: [
      ...timers
        .filter((timer) => !isNotice(timer))
        .map((timer) => (timer.attempts > 0 ? { ...timer, dueAtMs: nowMs } : timer)),
      ...parkedTimers,
    ],
    parked: parked.filter((one) => !isFailedTimer(one)).map((one) => ({ ...one, isDue: true })),
  };
}

export function skipped(before: ConsumedStream): ConsumedStream {
  const { waiting, timers, nextRevision } = before;
  const isWaiting = waiting !== undefined && waiting.attempts > 0;
  return {
    ...before,
    nextRevision: isWaiting ? nextRevision + 1 : nextRevision,
    waiting: waiting && NEXT_FROM_STREAM,
    timers: timers.filter((timer) => timer.attempts === 0 && !isNotice(timer)),
    parked: [],
  };
}

/**
 * Returns the stream's progress when no process wants the event any more. A failed event is parked, so that operators
 * still see it.
 */
export function dropped(
  before: ConsumedStream,
  item: Extract<WorkItem, { kind: 'again' }>,
  nowMs: number,
): ConsumedStream {
  if (item.attempts === 0) return passed(before, item);
  const message = `the consumer's filter no longer accepts this ${item.event.type} event: skip it, or restore the filter and retry it`;
  const outcome = { kind: 'failed', message, retryAfterMs: UNTIL_RETRIED_MS, isParked: true } as const;
  return failed(before, { ...item, attempts: item.attempts - 1 }, outcome, nowMs);
}

/** Returns the stream's progress after a failed attempt. */
export function failed(
  before: ConsumedStream,
  item: WorkItem,
  outcome: DeliveryFailed,
  nowMs: number,
): ConsumedStream {
  const attempts = item.attempts + 1;
  const message = storedMessage(outcome.message);
  const isParked = outcome.isParked && before.parked.length < PARKED_PER_STREAM_MAX;
  const retryAtMs = nowMs + outcome.retryAfterMs;
  if (item.kind === 'timer') {
    const timer = { ...item.timer, attempts, message, dueAtMs: retryAtMs };
    const others = before.timers.filter(({ key }) => key !== timer.key);
    if (!isParked) return { ...before, timers: [...others, timer] };
    const parked = {
      revision: originOf(item, before).revision,
      timer,
      attempts,
      message,
      isDue: false,
      writes: [],
    };
    return { ...before, timers: others, parked: [...before.parked, parked] };
  }
  const { revision } = item.event;
  const parked = { revision, timer: undefined, attempts, message, isDue: false, writes: [] };
  if (isParked || (item.kind === 'again' && item.isParked)) {
    const after = passed(before, item);
    return { ...after, parked: [...after.parked, parked] };
  }
  return { ...before, nextRevision: revision, waiting: { attempts, message, retryAtMs } };
}
