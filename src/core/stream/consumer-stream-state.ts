import type { WriteRequest } from '../customer-store.js';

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

/** A call that the consumer has asked for. */
export interface ConsumerTimer {
  readonly name: string;
  /** JSON. */
  readonly data: Uint8Array;
  readonly dueAtMs: number;
  /** The key of its delivery. */
  readonly key: string;
  /** The consumers whose writes caused the event that set this timer. */
  readonly chain: readonly string[];
  readonly attempts: number;
  /** Why the last attempt failed; empty: there was none. */
  readonly message: string;
}

/** The event or timer that a handler was called for. */
export interface Origin {
  readonly revision: number;
  /** Set if the handler was called for a timer instead of an event. */
  readonly timer: ConsumerTimer | undefined;
  readonly attempts: number;
}

export interface ParkedEvent extends Origin {
  readonly message: string;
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
