import type { ConsumerFilter } from './consumer-filter.js';
import type { CallContext, RecordedEvent, WriteRequest } from './customer-store.js';
import type { RingfoldError } from './errors.js';

/** A consumer's name and filter. Below feature level 7, all its processes must have the same. */
export interface ConsumerSettings extends ConsumerFilter {
  readonly name: string;
}

/** When a process started: so long before its call, and at this time by its own clock. */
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
  /** Whose partitions. */
  readonly nodeId: string;
  readonly consumer: ConsumerSettings;
  readonly start: ConsumerStart;
  readonly sessionId: string;
  /** Deliveries that the process has at a time. */
  readonly capacity: number;
  readonly waitMs: number;
  /** The highest id that has come: what an answer had that was lost comes again. */
  readonly receivedId: number;
  /** The process ends: what it has not finished is for others at once. */
  readonly isLeaving: boolean;
  /** Deliveries that are done and lead to nothing: this saves a call of `finishEvents`. */
  readonly doneIds: readonly number[];
}

/** An event for a consumer, or a call that it has asked for earlier. */
export interface Delivery {
  /** Of the session. */
  readonly id: number;
  /** The same at every attempt, and of no other delivery. */
  readonly key: string;
  /** From 1. */
  readonly attempt: number;
  /** Processes in a row that ended or fell silent while they had it. */
  readonly losses: number;
  /** What the consumer keeps for the stream, as JSON; empty: nothing. */
  readonly state: Uint8Array;
  readonly subject: DeliveryContent;
}

export type DeliveryContent =
  | { readonly kind: 'event'; readonly event: RecordedEvent }
  | { readonly kind: 'timer'; readonly timer: TimerCall };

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

/** All of it is kept together, and the writes are done exactly once. */
export interface DeliveryDone {
  readonly kind: 'done';
  /** Undefined: as before. Empty: nothing. */
  readonly state: Uint8Array | undefined;
  readonly writes: readonly WriteRequest[];
  readonly later: readonly TimerRequest[];
  /** Names of timers. */
  readonly cancelled: readonly string[];
}

export const NO_EFFECTS: DeliveryDone = {
  kind: 'done',
  state: undefined,
  writes: [],
  later: [],
  cancelled: [],
};

export interface TimerRequest {
  /** In place of one of the name. */
  readonly name: string;
  readonly afterMs: number;
  /** JSON. */
  readonly data: Uint8Array;
}

/** A delay between attempts that stands for "until an operator retries it". Older nodes take it for 95 years. */
export const UNTIL_RETRIED_MS = 3e12;

export interface DeliveryFailed {
  readonly kind: 'failed';
  readonly message: string;
  /** May be `UNTIL_RETRIED_MS`. */
  readonly retryAfterMs: number;
  /** The customer's next event comes, and this one waits for an operator. */
  readonly isParked: boolean;
}

export interface ListConsumersRequest {
  /** Undefined: all nodes. */
  readonly nodeId: string | undefined;
  /** Undefined: all. */
  readonly consumer: string | undefined;
  /** Events in trouble, of each consumer. */
  readonly limit: number;
  /** Count what each consumer keeps, which reads all its rows. */
  readonly withInventory?: boolean;
}

/** What a consumer keeps, and what forgetting it would drop. */
export interface ConsumerInventory {
  readonly states: number;
  readonly timers: number;
  /** Returned by handlers, and not done yet. */
  readonly writes: number;
  /** Events and timers that wait for another attempt, or are parked. */
  readonly failures: number;
}

export interface ConsumerView extends ConsumerSettings {
  /** Processes that take events at the moment. */
  readonly sessions: number;
  /** That it has not passed, or more where there are many. */
  readonly appendsBehind: number;
  /** Since the oldest event was recorded that is waiting for it. */
  readonly behindMs: number;
  readonly waitingCount: number;
  readonly parkedCount: number;
  readonly events: readonly TroubledEvent[];
  /** Absent: it was not asked for, or a node is too old to count. */
  readonly inventory?: ConsumerInventory;
}

/** An event, or a timer, that a consumer could not deal with. */
export interface TroubledEvent {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly revision: number;
  /** Empty: it is an event. */
  readonly timer: string;
  readonly isParked: boolean;
  readonly attempts: number;
  readonly message: string;
  /** 0: there will be none. */
  readonly retryAtMs: number;
}

export interface ChangeConsumerRequest {
  /** Undefined: all nodes. */
  readonly nodeId: string | undefined;
  readonly consumer: string;
  readonly action: 'retry' | 'skip' | 'forget';
  /** Undefined: all that it has trouble with. */
  readonly customerId: string | undefined;
}

/**
 * Events shared by the processes of a consumer: a customer's in their order and one at a time, those of many customers at
 * once. All methods fail with RingfoldError.
 */
export interface EventConsumers {
  /** @throws INVALID_ARGUMENT when the filter needs a feature level that the cluster lacks */
  takeEvents(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]>;
  /** One each, in order: CANCELLED when somebody else has the delivery by now, what the model says of events that it refuses. */
  finishEvents(request: FinishRequest, context: CallContext): Promise<readonly (RingfoldError | undefined)[]>;
  listConsumers(request: ListConsumersRequest, context: CallContext): Promise<readonly ConsumerView[]>;
  /** How many events were retried or skipped. */
  changeConsumer(request: ChangeConsumerRequest, context: CallContext): Promise<number>;
}
