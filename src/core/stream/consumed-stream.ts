import type { WriteRequest } from '../customer-store.js';

/** What a consumer knows of a stream, besides its position in the partition's events. */
export interface ConsumedStream {
  /** The first event that was not dealt with; those before it may come once more. */
  readonly nextRevision: number;
  /** That event has failed: it and those after it are read from the stream. */
  readonly waiting: WaitingEvent | undefined;
  /** JSON, the consumer's own; empty: nothing. */
  readonly state: Uint8Array;
  readonly timers: readonly ConsumerTimer[];
  /** To be done in their order, before the next event. */
  readonly writes: readonly WriteRequest[];
  /** What has led to them. Older rows do not say. */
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
  /** Of its delivery. */
  readonly key: string;
  /** The consumers that have led to the event that it comes from. */
  readonly chain: readonly string[];
  readonly attempts: number;
  /** Why the last attempt failed; empty: there was none. */
  readonly message: string;
}

/** The event or timer that a handler was called for. */
export interface Origin {
  readonly revision: number;
  /** In place of an event. */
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

/** Nothing is lost when it is forgotten, once the consumer's position has passed the events before `nextRevision`. */
export function isForgettable({ waiting, state, timers, writes, parked }: ConsumedStream): boolean {
  return waiting === undefined && state.length + timers.length + writes.length + parked.length === 0;
}
