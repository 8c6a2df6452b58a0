import type { Aggregate } from '../core/model/aggregate.js';
import type { EventOf, EventTypeOf, StateOf, StoredEventOf } from '../core/model/aggregate-definition.js';
import type {
  AppendOptions,
  AppendResult,
  EventReading,
  GetOptions,
  Lookup,
  NewEvent,
  ReadOptions,
  RecordedEvent,
  UpdateOptions,
} from './call-types.js';
import type { ConsumeOptions, Consumer, EventHandler, TimerHandler } from './consume-types.js';

/** The client's calls for one kind of aggregate, with the types of its model. */
export interface AggregateClient<Defined extends Aggregate> {
  append(
    customerId: string,
    events: TypedEvent<Defined> | readonly TypedEvent<Defined>[],
    options?: Omit<AppendOptions, 'aggregate'>,
  ): Promise<AppendResult>;
  get(customerId: string, options?: Omit<GetOptions, 'aggregate'>): Promise<Lookup<StateOf<Defined>>>;
  update(
    customerId: string,
    decide: TypedDecide<Defined>,
    options?: Omit<UpdateOptions, 'aggregate'>,
  ): Promise<AppendResult | undefined>;
  /** Reads events in their newest shape. With `asStored`, the types may not match the data. */
  read(
    customerId: string,
    options?: Omit<ReadOptions, 'aggregate'>,
  ): EventReading<TypedRecordedEvent<Defined>>;
  /**
   * Like `Client.consume`, for the events of this aggregate. `eventTypes` narrows their type. The type of the
   * consumer's own state comes from the handler: `(event, { state }: Attempt<{ orders: number }>) => …`.
   */
  consume<State = unknown>(name: string, handler: EventHandler<TypedRecordedEvent<Defined>, State>): Consumer;
  consume<Type extends EventTypeOf<Defined> = EventTypeOf<Defined>, State = unknown, TimerData = unknown>(
    name: string,
    options: TypedConsumeOptions<Type, State, TimerData>,
    handler: EventHandler<TypedRecordedEvent<Defined> & { readonly type: NoInfer<Type> }, State>,
  ): Consumer;
}

/** The options of a consumer of one aggregate. */
export interface TypedConsumeOptions<Type extends string, State = unknown, TimerData = unknown>
  extends Omit<ConsumeOptions, 'aggregates' | 'eventTypes' | 'onTimer'> {
  /** Default: all. */
  eventTypes?: readonly Type[] | undefined;
  /** Handles the timers that handlers set with `later`. */
  onTimer?: TimerHandler<TimerData, State> | undefined;
}

/** An event of the aggregate as it was recorded. */
export type TypedRecordedEvent<Defined extends Aggregate> = Omit<RecordedEvent, 'type' | 'data'> &
  StoredEventOf<Defined>;

/** An event of the aggregate, with the data that its schema accepts. */
export type TypedEvent<Defined extends Aggregate> = EventOf<Defined> &
  Pick<NewEvent, 'metadata' | 'occurredAt' | 'version'>;

/** Like `Decide`, with the aggregate's types. */
export type TypedDecide<Defined extends Aggregate> = (
  state: StateOf<Defined> | undefined,
  found: Lookup<StateOf<Defined>>,
) => TypedDecided<Defined> | Promise<TypedDecided<Defined>>;

type TypedDecided<Defined extends Aggregate> =
  | TypedEvent<Defined>
  | readonly TypedEvent<Defined>[]
  | undefined;
