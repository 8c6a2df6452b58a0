import { hexText, NO_BYTES } from '../../lib/binary/bytes.js';
import type { RefusalMode } from '../consumers.js';
import type { WriteRequest } from '../customer-store.js';
import type { RingfoldError } from '../errors.js';

/** What a consumer knows of a stream, besides its position in the partition's events. */
export interface ConsumedStream {
  /** The first event that is not handled yet. Earlier events may be delivered again. */
  readonly nextRevision: number;
  /** Set if the event at `nextRevision` has failed. It and later events are then read from the stream. */
  readonly waiting: WaitingEvent | undefined;
  /** The consumer's own state, as JSON. Empty if it has none. */
  readonly state: Uint8Array;
  readonly timers: readonly ConsumerTimer[];
  /** Pending writes. They are executed in order, before the next event. */
  readonly writes: readonly WriteRequest[];
  /** What caused the writes. Older rows do not record it. */
  readonly writesOf: Origin | undefined;
  readonly parked: readonly ParkedEvent[];
}

export interface WaitingEvent {
  readonly attempts: number;
  readonly message: string;
  readonly retryAtMs: number;
}

/** A call that the consumer has asked for, or the pending delivery of a refused write. */
export interface ConsumerTimer {
  readonly name: string;
  /** JSON. */
  readonly data: Uint8Array;
  readonly dueAtMs: number;
  /** The key of its delivery. */
  readonly key: string;
  /** The consumers whose writes caused the event that set this timer. */
  readonly chain: readonly string[];
  /** The event that set this timer, or the first of its series, as the JSON of a `Cause`. From feature level 12 on. */
  readonly origin?: Uint8Array | undefined;
  readonly attempts: number;
  /** Why the last attempt failed; empty: there was none. */
  readonly message: string;
  readonly refusal?: PendingRefusal | undefined;
}

/** A refused write that the consumer's program has yet to receive. */
export interface PendingRefusal {
  readonly write: WriteRequest;
  readonly cause: RefusalCause;
  readonly origin: Origin;
  /** The write is never sent again. Otherwise it is also parked, and the program only gets a notice. */
  readonly isFinal: boolean;
}

export interface RefusalCause {
  /** Lacks a rule's reason, which may quote the target customer's state and must not outlast that customer. */
  readonly error: RingfoldError;
  /** The revision of the state on which a rule refuses the write; -1 for a stream without events. */
  readonly stateRevision?: number | undefined;
  /** Likewise for each other aggregate that the rule reads, in the order of the error's detail `reads`. */
  readonly readRevisions?: number[];
  readonly refusedAtMs: number;
}

/** The event or timer that a handler was called for. */
export interface Origin {
  readonly revision: number;
  /** Set if the handler was called for a timer instead of an event. */
  readonly timer: ConsumerTimer | undefined;
  readonly attempts: number;
  /** The mode of the process that ran the handler. */
  readonly refusalMode?: RefusalMode | undefined;
  /** No handler may compensate for the writes, for example because they are a compensation themselves. */
  readonly needsOperator?: boolean | undefined;
}

export interface ParkedEvent extends Origin {
  readonly message: string;
  /** Why the last of the writes was refused. */
  readonly cause?: RefusalCause | undefined;
  /** The handler has succeeded, and these writes were refused later. Empty: the handler has failed. */
  readonly writes: readonly WriteRequest[];
  /** An operator wants another attempt. */
  readonly isDue: boolean;
}

export const UNKNOWN_STREAM: ConsumedStream = {
  nextRevision: 0,
  waiting: undefined,
  state: new Uint8Array(0),
  timers: [],
  writes: [],
  writesOf: undefined,
  parked: [],
};

/** Whether the row can be deleted once the consumer's position has passed the events before `nextRevision`. */
export function isForgettable({ waiting, state, timers, writes, parked }: ConsumedStream): boolean {
  return waiting === undefined && state.length + timers.length + writes.length + parked.length === 0;
}

/** Returns the customers to whom the stream has a write that is pending, parked or refused. */
export function writeTargets({ writes, writesOf, timers, parked }: ConsumedStream): string[] {
  const refused = [...timers, writesOf?.timer, ...parked.map(({ timer }) => timer)].flatMap(
    (timer) => timer?.refusal?.write ?? [],
  );
  return [...writes, ...parked.flatMap((one) => one.writes), ...refused].map(({ customerId }) => customerId);
}

/** Returns the timer that delivers a refusal. It is overdue, so it comes before the stream's next event. */
export function refusalTimer(refusal: PendingRefusal): ConsumerTimer {
  const key = `${hexText(refusal.write.appendId)}/${refusal.isFinal ? 'refused' : 'parked'}`;
  return { name: '', data: NO_BYTES, dueAtMs: 0, key, chain: [], attempts: 0, message: '', refusal };
}

/** Whether the timer only tells the program of a parked write. */
export function isNotice({ refusal }: ConsumerTimer): boolean {
  return refusal?.isFinal === false;
}

/** The revisions of the events that the stream's refusals are delivered with, including possible ones. */
export function refusedRevisions({ timers, parked, writesOf }: ConsumedStream): number[] {
  const origins = [...timers, ...parked.map(({ timer }) => timer)].map((timer) => timer?.refusal?.origin);
  return [writesOf, ...origins].flatMap((origin) =>
    origin === undefined || origin.timer ? [] : origin.revision,
  );
}
