import type { ZodType, z } from 'zod';
import type { Aggregate, FoldedEvent, Retain } from './aggregate.js';

/** What `defineAggregate` takes. `Schemas` is inferred from the events' schemas, `State` from `initial` alone. */
export interface AggregateDefinition<Type extends string, State, Schemas extends Record<string, unknown>> {
  /** 1 to 64 of `A-Z a-z 0-9 _ -`. It is part of every stored event's key: never change it. */
  type: Type;
  /** Raise it whenever a fold or the state's shape changes: stored folded states of another version are ignored. */
  stateVersion: number;
  /** The state before the first event, as JSON. */
  initial: State;
  /**
   * By name: 1 to 128 bytes without spaces at the ends. Names are stored with the events: never change or drop one. The name `*`
   * stands for all events that are not listed.
   */
  events: EventDefinitions<NoInfer<State>, Schemas>;
  /** Store a folded state every so many events, 1 to 10,000; default 8. Lower: faster cold lookups, more writes. */
  snapshotEvery?: number;
  /**
   * Paths in the state that masked accounts do not see, like `profile.email`. They then see the data only of events that
   * have a `mask` of their own.
   */
  mask?: readonly string[];
  /**
   * For streams that grow without end: keep the state and the latest events, either the last `maxCount` of them or those of the
   * last `maxAgeMs`. Older ones leave the disk, some time later.
   */
  retain?: Retain;
  /**
   * With `retain`: makes a state of an earlier `stateVersion` one of the current version, since the events that led to it may
   * be gone. Pure, as folds are.
   */
  upgradeState?: (state: UpgradedState, fromVersion: number) => NoInfer<State>;
}

/** It has the shape that an earlier version of the model gave it. Authors may annotate it: hence `any`. */
// biome-ignore lint/suspicious/noExplicitAny: as said above
type UpgradedState = any;

export type EventDefinitions<State, Schemas extends Record<string, unknown>> = {
  [Name in keyof Schemas]: Name extends '*'
    ? UnlistedEventsDefinition<State, SchemaOf<Schemas[Name]>>
    : EventDefinition<State, Name & string, SchemaOf<Schemas[Name]>>;
};

/** Of events without a schema nothing is inferred, which stands for any. */
type SchemaOf<Inferred> = Inferred extends ZodType ? Inferred : ZodType;

export interface EventDefinition<State, Name extends string, Schema extends ZodType> {
  /** Raise it when the shape of the data changes, with an upcaster from each older version. Default 1. */
  version?: number;
  /** Checks data before it is appended; what it returns is stored, as JSON. Make it a strict object. */
  schema: Schema;
  /** Paths in the data that masked accounts do not see; `[]` shows all of it. */
  mask?: readonly string[];
  /** By version: makes stored data of that version data of the next one. Pure; never changes its argument. */
  upcast?: Readonly<Record<number, Upcaster>>;
  /**
   * The state after the event. Pure, synchronous, and never changes the state it is given.
   * What it folds has happened, so it takes note instead of objecting: it should not throw.
   */
  fold: (state: State, event: EventOfType<Name, z.output<Schema>>) => State;
}

/** For events that are not listed. They keep the version that they were appended with, 1 unless it was told. */
export interface UnlistedEventsDefinition<State, Schema extends ZodType> {
  /** What the data of all of them must pass. Default: any JSON. */
  schema?: Schema;
  /** As that of a listed event; `event.type` tells which one it is. */
  fold: (state: State, event: EventOfType<string, z.output<Schema>>) => State;
}

/** `(data) => data` of the next version. Authors may annotate their argument: hence a method's loose parameter. */
export type Upcaster = { upcast(data: unknown): unknown }['upcast'];

export interface EventOfType<Name extends string, Data> extends FoldedEvent {
  readonly type: Name;
  readonly data: Data;
}

/** An aggregate that still knows its types: see `StateOf` and `EventOf`. */
export interface DefinedAggregate<Type extends string, State, Event, Stored = Event> extends Aggregate {
  readonly type: Type;
  readonly initial: State;
  /** These two carry types for `EventOf` and `StoredEventOf`; they are never there at run time. */
  readonly '~event'?: Event;
  readonly '~stored'?: Stored;
}

/**
 * What can be appended: the union of `{ type, data }` with the data that each schema accepts. With `*` any other type
 * too: TypeScript cannot say "any text but these", so the data of listed events is then checked by the node alone.
 */
export type AppendableEvent<Schemas extends Record<string, unknown>> = {
  [Name in keyof Schemas]: {
    type: Name extends '*' ? AnyName : Name & string;
    data: z.input<SchemaOf<Schemas[Name]>>;
  };
}[keyof Schemas];

/** What readers get in its newest shape: the union of `{ type, data }` with what each schema made of the data. */
export type ReadableEvent<Schemas extends Record<string, unknown>> = {
  [Name in keyof Schemas]: {
    type: Name extends '*' ? AnyName : Name & string;
    data: z.output<SchemaOf<Schemas[Name]>>;
  };
}[keyof Schemas];

/** Any text. Written so that editors go on suggesting the listed names. */
type AnyName = string & Record<never, never>;

/** `StateOf<typeof customer>`: the state that lookups of this aggregate answer with. */
export type StateOf<Defined extends Aggregate> = Defined extends { readonly initial: infer State }
  ? State
  : never;

/** `EventOf<typeof customer>`: the events that can be appended to this aggregate. */
export type EventOf<Defined extends Aggregate> =
  Defined extends DefinedAggregate<string, unknown, infer Event, unknown> ? Event : never;

/** `StoredEventOf<typeof customer>`: the events of this aggregate as readers get them. */
export type StoredEventOf<Defined extends Aggregate> =
  Defined extends DefinedAggregate<string, unknown, unknown, infer Stored> ? Stored : never;

/** The names of these events. */
export type EventTypeOf<Defined extends Aggregate> = Extract<
  StoredEventOf<Defined>,
  { type: string }
>['type'];
