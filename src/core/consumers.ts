import type { ConsumerFilter } from './consumer-filter.js';
import type { CallContext, RecordedEvent, StreamEvents, WriteRequest } from './customer-store.js';
import type { RingfoldError } from './errors.js';

/** A consumer's name and filter. */
export interface ConsumerSettings extends ConsumerFilter {
  readonly name: string;
  /** Belongs to one process, and is not stored. */
  readonly refusalMode?: RefusalMode | undefined;
}

/**
 * What a process wants to happen to a refused write. `report`: it is parked, and a process is notified. `handle`: it is
 * voided, and a handler may compensate for it. Without a mode, it is only parked.
 */
export type RefusalMode = 'report' | 'handle';

/** When a process started: how long before its call, and at what time by its own clock. */
export interface ProcessStart {
  readonly beganAgoMs?: number;
  readonly beganAtMs?: number;
}

/** Where a consumer begins when it is new. `now` is the start of its first process. */
export type ConsumerStart = ProcessStart &
  (
    | { readonly kind: 'beginning' }
    | { readonly kind: 'now'; readonly beganAgoMs: number }
    | { readonly kind: 'time'; readonly recordedFromMs: number }
  );

export interface TakeRequest {
  /** The node whose partitions supply the events. */
  readonly nodeId: string;
  readonly consumer: ConsumerSettings;
  readonly start: ConsumerStart;
  readonly sessionId: string;
  /** The most deliveries that the process handles at once. */
  readonly capacity: number;
  readonly waitMs: number;
  /** The id of the last delivery received. Deliveries from a lost answer are sent again. */
  readonly receivedId: number;
  /** The process is ending, so its unfinished deliveries go to other processes at once. */
  readonly isLeaving: boolean;
  /** Deliveries that the process has finished without effects. Listing them here saves a call of `finishEvents`. */
  readonly doneIds: readonly number[];
}

/** An event, a due timer or a refused write for a consumer. */
export interface Delivery {
  /** Unique within the session. */
  readonly id: number;
  /** Unique to the event or timer, and the same for every attempt. */
  readonly key: string;
  /** Starts at 1. */
  readonly attempt: number;
  /** How many processes in a row ended or fell silent while handling this delivery. */
  readonly losses: number;
  /** The consumer's state for the stream, as JSON. Empty if there is none. */
  readonly state: Uint8Array;
  readonly subject: DeliveryContent;
}

export type DeliveryContent =
  | { readonly kind: 'event'; readonly event: RecordedEvent }
  | { readonly kind: 'timer'; readonly timer: TimerCall }
  | { readonly kind: 'refusal'; readonly refusal: RefusedWrite };

/** A write of an earlier delivery's result that was refused. The customer and aggregate are those of that delivery. */
export interface RefusedWrite {
  readonly customerId: string;
  readonly aggregateType: string;
  /** Undefined if a timer led to the write, or if the event is not stored any more. */
  readonly event: RecordedEvent | undefined;
  readonly timer: TimerCall | undefined;
  readonly write: WriteRequest;
  readonly error: RingfoldError;
  /** The write was not stored and never will be. Otherwise it is parked, and the delivery's outcome is ignored. */
  readonly isFinal: boolean;
}

/** Returns the stream that a delivery belongs to. */
export function streamOf(content: DeliveryContent): { customerId: string; aggregateType: string } {
  if (content.kind === 'event') return content.event;
  return content.kind === 'timer' ? content.timer : content.refusal;
}

export interface TimerCall {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly name: string;
  /** JSON. */
  readonly data: Uint8Array;
  readonly dueAtMs: number;
}

export interface FinishRequest {
  readonly nodeId: string;
  readonly consumer: string;
  readonly sessionId: string;
  readonly deliveries: readonly FinishedDelivery[];
}

export interface FinishedDelivery {
  readonly id: number;
  readonly outcome: DeliveryDone | DeliveryFailed;
}

/** The effects of a handler. They are stored atomically, and the writes apply exactly once. */
export interface DeliveryDone {
  readonly kind: 'done';
  /** Undefined keeps the state, and empty clears it. */
  readonly state: Uint8Array | undefined;
  readonly writes: readonly HandlerWrite[];
  readonly later: readonly TimerRequest[];
  /** The names of the timers to cancel. */
  readonly cancelled: readonly string[];
}

export interface HandlerWrite extends WriteRequest {
  /** `isUnnamed`: the handler has named no aggregate, so `aggregateType` is the default. */
  streams: readonly (StreamEvents & { readonly isUnnamed?: boolean })[];
}

export const NO_EFFECTS: DeliveryDone = {
  kind: 'done',
  state: undefined,
  writes: [],
  later: [],
  cancelled: [],
};

export interface TimerRequest {
  /** Replaces any timer of the same name. */
  readonly name: string;
  /** 0 if the timer has `atMs`. */
  readonly afterMs: number;
  /** When the timer is due. A time in the past is due now. */
  readonly atMs?: number | undefined;
  /** JSON. */
  readonly data: Uint8Array;
}

/** A delay between attempts that stands for "until an operator retries it". */
export const UNTIL_RETRIED_MS = 3e12;

export interface DeliveryFailed {
  readonly kind: 'failed';
  readonly message: string;
  /** May be `UNTIL_RETRIED_MS`. */
  readonly retryAfterMs: number;
  /** The customer's next event is delivered, while this one waits for an operator. */
  readonly isParked: boolean;
}

export interface ListConsumersRequest {
  /** Undefined: all nodes. */
  readonly nodeId?: string;
  /** Undefined: all. */
  readonly consumer?: string;
  /** The most failed events to list for each consumer. */
  readonly limit: number;
  /** Count what each consumer keeps, which reads all its rows. */
  readonly withInventory?: boolean;
}

/** What a consumer keeps, and what forgetting it would drop. */
export interface ConsumerInventory {
  readonly states: number;
  readonly timers: number;
  /** Writes that handlers have returned, and that are not stored yet. */
  readonly writes: number;
  /** Events and timers that wait for another attempt, or are parked. */
  readonly failures: number;
}

export interface ConsumerView extends ConsumerSettings {
  /** Processes that take events at the moment. */
  readonly sessions: number;
  /** The appends that it has not processed yet. A large number may be an overestimate. */
  readonly appendsBehind: number;
  /** The time since the oldest unprocessed event was recorded. */
  readonly behindMs: number;
  readonly waitingCount: number;
  readonly parkedCount: number;
  readonly events: readonly TroubledEvent[];
  /** Describes the events that wait because only a stopped process has asked for them. Absent while no process runs. */
  readonly unserved?: readonly string[];
  /** What the consumer keeps. Absent without `withInventory`. */
  readonly inventory?: ConsumerInventory;
}

/** An event or timer whose handler has failed. */
export interface TroubledEvent {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly revision: number;
  /** The timer's name. Empty for an event. */
  readonly timer: string;
  readonly isParked: boolean;
  readonly attempts: number;
  readonly message: string;
  /** 0 if no retry is scheduled. */
  readonly retryAtMs: number;
}

export interface ChangeConsumerRequest {
  /** Undefined: all nodes. */
  readonly nodeId?: string;
  readonly consumer: string;
  readonly action: 'retry' | 'skip' | 'forget' | 'narrow';
  /** Undefined means all customers with failed events. */
  readonly customerId?: string;
}

/**
 * Shares events among the processes of a consumer. A customer's events go in order and one at a time, and different
 * customers run concurrently. All methods fail with RingfoldError.
 */
export interface EventConsumers {
  takeEvents(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]>;
  /**
   * Returns one result per delivery, in order: undefined for success, CANCELLED if another process has the delivery by
   * now, or the model's error for events that it refuses.
   */
  finishEvents(request: FinishRequest, context: CallContext): Promise<readonly (RingfoldError | undefined)[]>;
  listConsumers(request: ListConsumersRequest, context: CallContext): Promise<readonly ConsumerView[]>;
  /** Returns how many events were retried or skipped. */
  changeConsumer(request: ChangeConsumerRequest, context: CallContext): Promise<number>;
}
