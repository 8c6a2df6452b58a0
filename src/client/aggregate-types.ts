import type { Aggregate } from '../core/model/aggregate.js';
import type { EventOf, EventTypeOf, StateOf, StoredEventOf } from '../core/model/aggregate-definition.js';
import type {
  AppendOptions,
  AppendResult,
  CallOptions,
  EventReading,
  Expected,
  GetOptions,
  Lookup,
  LookupOutcome,
  NewEvent,
  ReadOptions,
  RecordedEvent,
  UpdateOptions,
} from './call-types.js';
import type {
  Attempt,
  ConsumeOptions,
  Consumer,
  Effects,
  EventHandler,
  TimerCall,
  TimerHandler,
  WriteRefusal,
} from './consume-types.js';
import type { Identifiers, Person, PersonLookupOptions } from './people-types.js';
import type { CustomerChanges, WriteOptions, WriteResult } from './value-types.js';

/** The client's calls for one kind of aggregate, with the types of its model. */
export interface AggregateClient<Defined extends Aggregate> {
  append(
    customerId: string,
    events: OneOrMany<TypedEvent<Defined>>,
    options?: Omit<AppendOptions, 'aggregate'>,
  ): Promise<AppendResult>;
  get(customerId: string, options?: Omit<GetOptions, 'aggregate'>): Promise<Lookup<StateOf<Defined>>>;
  getMany(
    customerIds: readonly string[],
    options?: Pick<GetOptions, 'consistency' | 'sessionToken'> & CallOptions,
  ): Promise<LookupOutcome<StateOf<Defined>>[]>;
  /** Like `Client.person`, with this aggregate's state. */
  person(
    who: string | Identifiers,
    options?: Omit<PersonLookupOptions, 'aggregate'>,
  ): Promise<Person<StateOf<Defined>> | undefined>;
  /** Like `Client.write`. An append goes to this aggregate, unless it has another: `{ aggregate: cart, events }`. */
  write<const Targets extends readonly unknown[]>(
    customerId: string,
    changes: TypedChanges<Defined, Targets>,
    options?: WriteOptions,
  ): Promise<WriteResult>;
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
   *
   * In a result, this aggregate's events need no `aggregate`, unless `customer` has events of the same names. The
   * compiler accepts any event there, because the node's model may accept more than this definition. To have one
   * checked, write `{ type, data } satisfies TypedEvent<typeof wallet>`.
   */
  consume<State = unknown>(
    name: string,
    handler: TypedHandler<Defined, TypedRecordedEvent<Defined>, State>,
  ): Consumer;
  consume<Type extends EventTypeOf<Defined> = EventTypeOf<Defined>, State = unknown, TimerData = unknown>(
    name: string,
    options: Omit<TypedConsumeOptions<Type, State, TimerData>, 'onTimer' | 'onRefused'> & {
      onRefused?:
        | TypedHandler<
            Defined,
            WriteRefusal<TypedRecordedEvent<Defined> & { readonly type: NoInfer<Type> }, NoInfer<TimerData>>,
            State
          >
        | undefined;
      onTimer?: TypedHandler<Defined, TimerCall<TimerData>, State> | undefined;
    },
    handler: TypedHandler<Defined, TypedRecordedEvent<Defined> & { readonly type: NoInfer<Type> }, State>,
  ): Consumer;
}

/** Like `CustomerChanges`. `Targets` is inferred from the `aggregate` of each append. */
export interface TypedChanges<Defined extends Aggregate, Targets extends readonly unknown[] = unknown[]>
  extends Omit<CustomerChanges, 'appends'> {
  /** Each aggregate at most once. */
  appends?:
    | { readonly [At in keyof Targets]: TypedAppend<Targets[At], EventFor<Defined, Targets[At]>> }
    | undefined;
}

interface TypedAppend<Target, Event> {
  /** A definition or a name. The events of another aggregate have types only with its definition. */
  aggregate?: Target | undefined;
  // The list's absent fields make an error compare a wrong event with all events, instead of an arbitrary one.
  events: Event | (readonly Event[] & { type?: never; data?: never });
  expected?: Expected | undefined;
}

type EventFor<Defined extends Aggregate, Target> = Target extends Aggregate
  ? TypedEvent<Target>
  : Target extends string
    ? Target extends Defined['type']
      ? TypedEvent<Defined>
      : NewEvent
    : TypedEvent<Defined>;

type OneOrMany<Item> = Item | readonly Item[];

type TypedHandler<Defined extends Aggregate, Subject, State> = (
  subject: Subject,
  attempt: Attempt<State>,
) => TypedResult<Defined> | Promise<TypedResult<Defined>>;

type UntypedResult = Awaited<ReturnType<EventHandler>>;

type TypedResult<Defined extends Aggregate> = Exclude<UntypedResult, Effects> | HintedEffects<Defined>;

/** Accepts the same as `Effects`. The hints make editors suggest events, and keep the types of literals. */
interface HintedEffects<Defined extends Aggregate> extends Omit<Effects, 'append'> {
  append?: readonly HintedAppend<Defined>[] | undefined;
}

interface HintedAppend<Defined extends Aggregate> {
  customerId: string;
  aggregate?: Hinted<Defined['type']> | undefined;
  events: OneOrMany<TypedEvent<Defined> | (Omit<NewEvent, 'type'> & { type: Hinted<EventTypeOf<Defined>> })>;
}

type Hinted<Name> = Name | (string & Record<never, never>);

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

type TypedDecided<Defined extends Aggregate> = OneOrMany<TypedEvent<Defined>> | undefined;
