import type { AppendItem, CallOptions, RecordedEvent } from './call-types.js';
import type { ValueChange } from './value-types.js';

/** Events for the processes of one name, each for one of them. */
export interface ConsumeOptions {
  /** Where a new consumer begins. Default `now`; a known one goes on where it is, whatever is said here. */
  from?: 'now' | 'beginning' | Date | undefined;
  /** Default `customer` alone. */
  aggregates?: readonly string[] | undefined;
  /** Default: all. */
  eventTypes?: readonly string[] | undefined;
  /** False leaves out the events that an import has appended; it needs feature level 7. Default true. */
  imported?: boolean | undefined;
  /** Customers that this process handles events of at the same time. 1 to 1,000; default 16. */
  concurrency?: number | undefined;
  /**
   * After an attempt that failed: `wait` tries again for ever while the customer's later events wait, `park` puts the event
   * aside after `attempts` and goes on. `ringfold consumers` shows both. Default `wait`.
   */
  onFailure?: 'wait' | 'park' | undefined;
  /** Before an event is parked. Default 5. */
  attempts?: number | undefined;
  /** Until the second attempt; twice as long each time after that, up to `retryMsMax`. Default 1,000. */
  retryMs?: number | undefined;
  /** Default 60,000. */
  retryMsMax?: number | undefined;
  /** How long an attempt may take. Then `signal` is aborted, and the attempt has failed. Default 60,000. */
  timeoutMs?: number | undefined;
  /** For timers that handlers ask for with `later`. */
  onTimer?: TimerHandler | undefined;
  /** Called when an attempt fails, or when its result could not be saved before shutdown. Default: a warning on stderr. */
  onError?: ((error: Error, failed: RecordedEvent | TimerCall) => void) | undefined;
  /** Ends the consumer, as `close` does. */
  signal?: AbortSignal | undefined;
}

/** What a handler is told besides the event. */
export interface Attempt<State = unknown> {
  /** The `state` that a handler last returned for this stream; undefined if there is none. */
  readonly state: State | undefined;
  /** The same at every attempt, and of no other event: the idempotency key for whatever is called. */
  readonly id: string;
  /** From 1. */
  readonly attempt: number;
  /** Aborted when the attempt takes too long. */
  readonly signal: AbortSignal;
}

/** A handler has asked for it earlier. */
export interface TimerCall<Data = unknown> {
  readonly customerId: string;
  readonly aggregate: string;
  readonly name: string;
  readonly data: Data;
  readonly dueAt: Date;
}

/** What a short handler such as `(event) => fetch(url)` returns in passing. The event is done. */
type Ignored = null | boolean | number | bigint | string | readonly unknown[] | { readonly ok: boolean };
// biome-ignore lint/suspicious/noConfusingVoidType: a handler that leads to nothing returns nothing
type Handled = Effects | Ignored | undefined | void;
export type EventHandler<Event = RecordedEvent, State = unknown> = (
  event: Event,
  attempt: Attempt<State>,
) => Handled | Promise<Handled>;
export type TimerHandler<Data = unknown, State = unknown> = (
  timer: TimerCall<Data>,
  attempt: Attempt<State>,
) => Handled | Promise<Handled>;

/** What an event leads to inside Ringfold: however often it is attempted, all of this is done once. */
export interface Effects {
  /** Kept for the customer's aggregate, and told with its next event. Null: nothing. Undefined: as before. */
  state?: unknown;
  /** For any customers. */
  append?: readonly Pick<AppendItem, 'customerId' | 'aggregate' | 'events'>[] | undefined;
  values?: readonly ({ customerId: string; expected?: never } & ValueChange)[] | undefined;
  /** Calls of `onTimer`, by name: one of the same name is replaced. */
  later?: readonly { name: string; afterMs: number; data?: unknown }[] | undefined;
  /** Names of timers that are not wanted any more. */
  cancel?: readonly string[] | undefined;
}

/** Takes events until it is closed. */
export interface Consumer {
  /** Resolves when it has ended; rejects when the cluster refuses it, for instance for an event type that the model lacks. */
  readonly closed: Promise<void>;
  /** Takes no new events, and waits for the handlers at work. Idempotent. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Consumers of all processes, for those who look after them. */
export interface Consumers {
  list(options?: CallOptions): Promise<ConsumerStatus[]>;
  /** Attempts events again that wait or were parked: all of the consumer, or a customer's. Resolves with how many. */
  retry(name: string, options?: ChangeConsumerOptions): Promise<number>;
  /** Gives events up that wait or were parked. Resolves with how many. */
  skip(name: string, options?: ChangeConsumerOptions): Promise<number>;
  /** Counts what `forget` would drop. Undefined: there is no such consumer. */
  inventory(name: string, options?: CallOptions): Promise<ConsumerInventory | undefined>;
  /** Drops a consumer that no process uses, with all that it keeps. One of its name begins anew. */
  forget(name: string, options?: CallOptions): Promise<void>;
}

export interface ChangeConsumerOptions extends CallOptions {
  customerId?: string | undefined;
}

export interface ConsumerInventory {
  /** Some events were not handed out yet. */
  isBehind: boolean;
  /** `writes` were returned by handlers and are not done yet; `failures` wait or are parked. Undefined: a node is too old to count. */
  kept: { states: number; timers: number; writes: number; failures: number } | undefined;
}

export interface ConsumerStatus {
  name: string;
  aggregates: readonly string[];
  /** Empty: all. */
  eventTypes: readonly string[];
  /** False if it leaves out imported events; otherwise absent. */
  imported?: boolean;
  /** Processes that take events at the moment. */
  processes: number;
  /** Appends that it has not passed; where there are many, about so many. */
  appendsBehind: number;
  /** Since the oldest event was recorded that waits for it. */
  behindMs: number;
  waiting: number;
  parked: number;
  /** The first 100 of them. */
  events: readonly TroubledEvent[];
}

/** An event that handlers have failed for. */
export interface TroubledEvent {
  customerId: string;
  aggregate: string;
  revision: bigint;
  /** In place of an event. */
  timer: string | undefined;
  isParked: boolean;
  attempts: number;
  message: string;
  /** Undefined: only `retry` starts another attempt. */
  retryAt: Date | undefined;
}
