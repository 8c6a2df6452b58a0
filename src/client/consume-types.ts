import type { RingfoldError } from '../core/errors.js';
import type { TemporalInstant } from '../lib/time/temporal.js';
import type { AppendItem, CallOptions, RecordedEvent, TimeInput } from './call-types.js';
import type { ValueChange } from './value-types.js';

/** The options of a consumer. Processes that use the same name share its events, and each event goes to one of them. */
export interface ConsumeOptions {
  /**
   * Where a new consumer starts. Default `now`. An existing consumer ignores this and continues from its position.
   * `now` is the moment of the call, which can be off by up to 5 seconds if your clock and the node's differ.
   */
  from?: 'now' | 'beginning' | Date | TemporalInstant | undefined;
  /** Default: only `customer`. */
  aggregates?: readonly string[] | undefined;
  /**
   * Default: all. A type that none of the aggregates has is refused. A type that is added to an existing consumer
   * counts from the start of the first new process or the stop of the last old one, whichever is earlier. Older events
   * that the position has not passed yet may arrive too. The events of a dropped type wait until `consumers.narrow`.
   */
  eventTypes?: readonly string[] | undefined;
  /** False skips imported events. Default true. */
  imported?: boolean | undefined;
  /** The most customers whose events this process handles at once. 1 to 1,000; default 16. */
  concurrency?: number | undefined;
  /**
   * What happens after a failed attempt. `wait` retries for ever while the customer's later events wait. `park` sets
   * the event aside after `attempts` and continues. `ringfold consumers` shows both. Default `wait`.
   *
   * - If a stream has 100 parked events, the next one that fails waits instead.
   * - If three processes in a row exit while they hold an event, it fails with CANCELLED without another call, and
   *   `park` parks it at once. Harmless events that they also held can fail too, at most one for each other node.
   * - If a stage is unavailable for a returned event, the write waits until it passes or is skipped. The consumer's
   *   position in that partition waits too.
   */
  onFailure?: 'wait' | 'park' | undefined;
  /** The attempts before an event is parked. Default 5. */
  attempts?: number | undefined;
  /** The delay before the second attempt. It doubles each time, up to `retryMsMax`. Default 1,000. */
  retryMs?: number | undefined;
  /** The longest delay between attempts. Default 60,000. */
  retryMsMax?: number | undefined;
  /** The time limit for an attempt. Then its `signal` is aborted and it counts as failed. Default 60,000. */
  timeoutMs?: number | undefined;
  /**
   * Handles the timers that handlers set with `later`. If the nodes' clocks differ, timers and retries are that much
   * early or late after a change of leader. No event is skipped.
   */
  onTimer?: TimerHandler | undefined;
  /**
   * Compensates for a result's write that was refused, for example with a refund. Without it, the write is parked.
   *
   * If it fails, it is retried like a timer.
   *
   * - If only some processes have it, they get the refusals. While none of them runs, the stream's events continue. A
   *   refused write then waits if such a process returned it, and is parked otherwise.
   * - Writes that were parked before it was added reach it if a `retry` is refused again.
   * - If an event is handled again, after `forget` or the import of an export, a compensated write is refused with
   *   APPEND_ID_REUSED. The compensation is not stored twice.
   * - After a restore, a pending write whose target was removed since the backup is refused with CUSTOMER_REMOVED,
   *   unless the backup shows it as stored.
   * - It is not called for an event of an unknown type, or an invalid event that has a `sanitize` stage. The whole
   *   result is then not stored, and `onError` is called.
   */
  onRefused?: EventHandler<WriteRefusal> | undefined;
  /**
   * Called when an attempt fails, when its result could not be saved before shutdown, or when a refused write is parked.
   * Default: a warning on stderr, at most every 10 seconds.
   */
  onError?: ((error: Error, failed: RecordedEvent | TimerCall) => void) | undefined;
  /** Ends the consumer, as `close` does. */
  signal?: AbortSignal | undefined;
}

/** The second argument of a handler. */
export interface Attempt<State = unknown> {
  /** The `state` that a handler last returned for this stream; undefined if there is none. */
  readonly state: State | undefined;
  /** An idempotency key for calls to other systems: unique to the event, and the same for every attempt. */
  readonly id: string;
  /** The number of this attempt, starting at 1. */
  readonly attempt: number;
  /** Aborted when the attempt takes too long. */
  readonly signal: AbortSignal;
}

/** A timer that a handler set with `later`, and that is now due. */
export interface TimerCall<Data = unknown> {
  readonly customerId: string;
  readonly aggregate: string;
  readonly name: string;
  readonly data: Data;
  readonly dueAt: Date;
}

/** A write of a handler's result that was refused. It was not stored, and never will be. */
export interface WriteRefusal<Event = RecordedEvent, TimerData = unknown> {
  /** The customer whose event or timer led to the write. */
  readonly customerId: string;
  readonly aggregate: string;
  /** The event that the handler was called for. Undefined if it was called for a timer. */
  readonly event: Event | undefined;
  readonly timer: TimerCall<TimerData> | undefined;
  readonly write: RefusedWrite;
  /**
   * Why the write was refused. A rule's reason is in `details.reason`, if the account may read that aggregate without
   * masks. The reason is not stored: the node runs the write's stages and the rule again, on the state at the time of
   * the refusal. So it is missing if that state was removed or truncated, or if the rule now allows the write.
   * KEY_TAKEN names only its index.
   */
  readonly error: RingfoldError;
}

/** One item of a result's `append` or `values`. If a restore has found its customer removed, only the id is left. */
export interface RefusedWrite {
  readonly customerId: string;
  readonly events: readonly { readonly aggregate: string; readonly type: string; readonly data: unknown }[];
  readonly values: readonly { readonly name: string }[];
}

/**
 * Incidental results of a short handler such as `(event) => fetch(url)`. The event counts as done, unless the result is a
 * response that is not `ok`.
 */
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

/**
 * The changes that a handler makes in Ringfold. They apply exactly once, however often the event is attempted.
 *
 * A result cannot be stored if it mixes these fields with others, misspells one, holds an unknown event, is too large,
 * or holds an invalid event while there is no `onRefused`. The handler has done its work, so it is not called again
 * before a `retry`. The event waits, or is parked at once under `park`. A plain object with none of these fields counts
 * as done, and causes one warning.
 */
export interface Effects {
  /**
   * Stored for this stream, and passed to the handler with its next event. Null clears it, and undefined keeps it. At
   * most 64 KiB as JSON.
   */
  state?: unknown;
  /** Events to append, to any customers. To break loops, an append fails after a chain of 16 consumers. */
  append?: readonly Pick<AppendItem, 'customerId' | 'aggregate' | 'events'>[] | undefined;
  values?: readonly ({ customerId: string; expected?: never } & ValueChange)[] | undefined;
  /**
   * Timers that call `onTimer`. A timer replaces an earlier one of the same name. That includes a parked one. A stream
   * can have 256 timers.
   */
  later?: readonly NewTimer[] | undefined;
  /** The names of timers to cancel, including parked ones. */
  cancel?: readonly string[] | undefined;
}

/** A timer is due after a delay or at a date. If that time has passed, it is due now. */
export type NewTimer = { name: string; data?: unknown } & (
  | {
      /** Counts from when the result is stored. At most 3,650 days. */
      afterMs: number;
      at?: undefined;
    }
  | {
      /** A time as for `occurredAt`, or milliseconds since 1970. At most 100 years ahead. Seconds are refused. */
      at: TimeInput | number;
      afterMs?: undefined;
    }
);

/** Takes events until it is closed. While no node answers, it keeps trying, and prints one warning. */
export interface Consumer {
  /** Resolves when the consumer has ended. Rejects if the cluster refuses it, for example for an unknown event type. */
  readonly closed: Promise<void>;
  /**
   * Stops taking events, and waits for running handlers. Idempotent. A handler may await it: it then returns without
   * waiting, and the consumer ends once the results are stored.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Lets operators inspect and change the consumers of the whole cluster.
 *
 * `list`, `retry` and `skip` miss the events of a partition that has no leader. `retry` and `skip` wait for a leader
 * only if they would otherwise find no such consumer or no failed event. The other calls always wait.
 */
export interface Consumers {
  list(options?: CallOptions): Promise<ConsumerStatus[]>;
  /** Retries the consumer's waiting and parked events, or only one customer's. Resolves with their number. */
  retry(name: string, options?: ChangeConsumerOptions): Promise<number>;
  /** Skips waiting and parked events. Resolves with their number. */
  skip(name: string, options?: ChangeConsumerOptions): Promise<number>;
  /** Makes the consumer skip the events that no running process asks for. Start all processes that are to stay first. */
  narrow(name: string, options?: CallOptions): Promise<void>;
  /** Counts what `forget` would drop. Resolves with undefined if there is no such consumer. */
  inventory(name: string, options?: CallOptions): Promise<ConsumerInventory | undefined>;
  /** Deletes an unused consumer and all its data. A later consumer of the same name starts afresh. */
  forget(name: string, options?: CallOptions): Promise<void>;
}

export interface ChangeConsumerOptions extends CallOptions {
  customerId?: string | undefined;
}

export interface ConsumerInventory {
  /** Some events have not been delivered yet. */
  isBehind: boolean;
  /** `writes` were returned by handlers but are not applied yet. `failures` are waiting or parked. */
  kept: { states: number; timers: number; writes: number; failures: number };
}

export interface ConsumerStatus {
  name: string;
  aggregates: readonly string[];
  /** Empty means all. */
  eventTypes: readonly string[];
  /** False if it leaves out imported events; otherwise absent. */
  imported?: boolean;
  /** The number of processes that are taking events. */
  processes: number;
  /** The appends that it has not processed yet. A large number is an estimate. */
  appendsBehind: number;
  /** The time since the oldest unprocessed event was recorded. */
  behindMs: number;
  waiting: number;
  parked: number;
  /** Describes the events that wait because only a stopped process has asked for them. Absent while no process runs. */
  unserved?: readonly string[];
  /** The first 100 waiting or parked events. */
  events: readonly TroubledEvent[];
}

/** An event whose handler has failed. */
export interface TroubledEvent {
  customerId: string;
  aggregate: string;
  revision: bigint;
  /** The timer's name, if a timer failed instead of an event. */
  timer: string | undefined;
  isParked: boolean;
  attempts: number;
  message: string;
  /** Undefined if only `retry` starts another attempt. */
  retryAt: Date | undefined;
}
