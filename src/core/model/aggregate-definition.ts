import type { ZodType, z } from 'zod';
import type { Aggregate, FoldedEvent, ReadAggregates, Retain } from './aggregate.js';

/**
 * What `defineAggregate` takes. `Schemas` is inferred from the events' schemas, `State` from `state`, or else from
 * `initial`. `Hint` only guides that inference: leave it out.
 */
export interface AggregateDefinition<
  Type extends string,
  State,
  Schemas extends Record<string, unknown>,
  Hint = never,
  Reads extends ReadAggregates = NoReads,
> {
  /**
   * 1 to 64 of `A-Z a-z 0-9 _ -`. It is part of every stored event's key: never change it. Two types must differ in
   * more than case.
   */
  type: Type;
  /**
   * Lookups return it. Nodes notice a changed fold by themselves. Raise it if the aggregate has `retain`, or if a fold
   * calls changed code that `--model` does not load from outside `node_modules`.
   */
  stateVersion: number;
  /**
   * The shape of the state, for its TypeScript type and for `ringfold schema`. `given` and `ringfold rehearse` check
   * states against it; lookups do not.
   */
  state?: ZodType<NoInfer<State>>;
  /** The state before the first event, as JSON. */
  initial: State;
  /**
   * The events by name: 1 to 128 bytes without spaces at the ends. Names are stored with the events, so never change or
   * drop one. The name `*` stands for all events that are not listed.
   */
  events: EventDefinitions<NoInfer<State>, Schemas, NoInfer<State> | Hint, StatesOf<NoInfer<Reads>>>;
  /**
   * Up to 8 other aggregates of the model. Every `allow` gets the same customer's states of them as its third argument,
   * under these names. Folds do not get them.
   *
   * - A stream that has no events, or was removed, has its `initial` state.
   * - In a `write`, a state includes the events of the streams that are listed before the rule's own.
   * - If one of the states cannot be folded, every rule of this aggregate fails with RULE_FAILED.
   * - Only a caller that may read all of them without masks gets a rule's reason.
   */
  reads?: Reads;
  /**
   * The number of events between stored folded states, 1 to 10,000; default 8. A lower number means faster cold lookups
   * and more writes.
   */
  snapshotEvery?: number;
  /**
   * Paths in the state that are hidden from masked accounts, like `profile.email`. `[]` declares that the state has
   * nothing personal. Without a mask, these accounts cannot read the state. Each event needs its own `mask`.
   */
  mask?: readonly string[];
  /**
   * Gives a person one state, folded over the events of all its linked customers in order of occurrence. Without it,
   * `person` returns a state for each customer. `customer` and `activity` are merged anyway. Not with `retain`.
   */
  merge?: true;
  /**
   * For streams that grow without end. Keeps the state and the latest events: the last `maxCount`, or the events of the
   * last `maxAgeMs`. Older events are deleted from disk some time later.
   *
   * - `maxAgeMs` is at least a minute. A daily scan finds the streams that are too old, and those over `maxCount` that
   *   were missed, for example because of a restart.
   * - A stream whose state exceeds 1 MiB keeps all its events, and the node's log names the aggregate.
   * - Asking for a truncated event, or the state at its revision or time, fails with INVALID_ARGUMENT.
   *   `details.firstRevision` is the first remaining revision.
   * - A retry of a truncated append still gets its original answer.
   */
  retain?: Retain;
  /**
   * With `retain`: converts a state of an earlier `stateVersion` to the current one, because its events may be gone. It
   * must be pure, like a fold.
   */
  upgradeState?: (state: UpgradedState, fromVersion: number) => NoInfer<State> | Hint;
}

/** A state in the shape of an earlier version of the model. It is `any` so that authors can annotate it. */
// biome-ignore lint/suspicious/noExplicitAny: as said above
type UpgradedState = any;

/** The output of the schema `state`. Without one, the type that was inferred from `initial`. */
export type DeclaredState<Schema extends ZodType, Initial> =
  unknown extends z.output<NoInfer<Schema>> ? Initial : NoInfer<z.output<Schema>>;

export type NoReads = Record<never, never>;

/** The third argument of a rule. */
export type StatesOf<Reads extends ReadAggregates> = { readonly [Name in keyof Reads]: StateOf<Reads[Name]> };

export type EventDefinitions<State, Schemas extends Record<string, unknown>, Folded, Others> = {
  [Name in keyof Schemas]: Name extends '*'
    ? UnlistedEventsDefinition<State, SchemaOf<Schemas[Name]>, Folded, Others>
    : EventDefinition<State, Name & string, SchemaOf<Schemas[Name]>, Folded, Others>;
};

/** An event without a schema accepts any data. */
export type SchemaOf<Inferred> = Inferred extends ZodType ? Inferred : ZodType;

export interface EventDefinition<
  State,
  Name extends string,
  Schema extends ZodType,
  Folded = State,
  Others = NoReads,
> {
  /** Raise it when the shape of the data changes, with an upcaster from each older version. Default 1. */
  version?: number;
  /** The version that an append without `version` means. Default: the newest. Set it while older programs append. */
  defaultVersion?: number;
  /**
   * Checks data before it is appended. Its output is stored as JSON. Use a strict object. Its refinements must have no
   * side effects, because they may run twice for data that is refused.
   */
  schema: Schema;
  /** Paths in the data that are hidden from masked accounts. `[]` hides nothing. Without a mask, all data is hidden. */
  mask?: readonly string[];
  /** By version: converts stored data to the next version. It must be pure and must not change its argument. */
  upcast?: Readonly<Record<number, Upcaster>>;
  /**
   * Returns the state after the event. It must be pure and synchronous, and must not change the given state. It should
   * not throw, because the event has already happened. In an extension, it need only return the fields that change.
   */
  fold: (state: State, event: EventOfType<Name, z.output<Schema>>) => Folded;
  /** Decides whether the event may be appended. */
  allow?: Allow<State, EventOfType<Name, z.output<Schema>>, Others>;
}

/**
 * A rule. It gets the state before the event and the states of the aggregates in `reads`, and returns `true` or the
 * reason for a refusal. It must be pure and synchronous, like a fold. Stored events are never checked again.
 *
 * - It may be called more than once for an event, and gets the event in its newest version.
 * - A request with a rule waits for the customer's earlier writes, and later ones wait for it.
 * - The retry of a stored append, and a wrong expected revision, take precedence over a refusal.
 * - The `details` of RULE_REFUSED have `aggregate`, `eventType`, `eventIndex` and `reason`. `eventIndex` counts the
 *   request's events for that stream, without any that a filter has dropped. The reason is shortened to 300 characters.
 *   Lists of rejected messages, parked events and the node's log never have it. If the aggregate has `reads`, the detail
 *   `reads` lists their types, separated by commas.
 * - A client that does not know RULE_REFUSED reports INTERNAL or INVALID_ARGUMENT with the same text, and does not
 *   retry.
 */
export type Allow<State, Event, Others = NoReads> = (
  state: State,
  event: Event,
  others: Others,
) => true | string;

/** Defines the events that are not listed. They keep the version that they were appended with, by default 1. */
export interface UnlistedEventsDefinition<State, Schema extends ZodType, Folded = State, Others = NoReads> {
  /** The schema for the data of all unlisted events. Default: any JSON. */
  schema?: Schema;
  /** Like the mask of a listed event. */
  mask?: readonly string[];
  /** Like the fold of a listed event. `event.type` is the event's name. */
  fold: (state: State, event: EventOfType<string, z.output<Schema>>) => Folded;
  /** Decides whether an unlisted event may be appended. */
  allow?: Allow<State, EventOfType<string, z.output<Schema>>, Others>;
}

/** Converts data to the next version. It is typed as a method so that authors can annotate the argument. */
export type Upcaster = { upcast(data: unknown): unknown }['upcast'];

export interface EventOfType<Name extends string, Data> extends FoldedEvent {
  readonly type: Name;
  readonly data: Data;
}

/** An aggregate that still knows its types: see `StateOf` and `EventOf`. */
export interface DefinedAggregate<
  Type extends string,
  State,
  Event,
  Stored = Event,
  DefaultVersion = number,
  Reads extends ReadAggregates = ReadAggregates,
> extends Aggregate {
  readonly type: Type;
  readonly initial: State;
  readonly reads?: Reads | undefined;
  /** These two carry types for `EventOf` and `StoredEventOf`. They do not exist at run time. */
  readonly '~event'?: Event;
  readonly '~stored'?: Stored;
  /** Carries a type argument that released programs can pass. As a method, it makes no aggregate unassignable. */
  '~defaultVersion'?(version: DefaultVersion): void;
}

/** Lets the compiler infer `Version` from a definition's events. It is always `unknown`, so it demands nothing. */
export type InferDefaultVersion<Version> = [Version] extends [unknown]
  ? unknown
  : { events: Record<string, { defaultVersion?: Version }> };

/**
 * The events that can be appended: the union of `{ type, data }` with each schema's input. `*` adds any other type.
 * TypeScript cannot express "any text but these", so only the node then checks the data of listed events.
 */
export type AppendableEvent<Schemas extends Record<string, unknown>> = {
  [Name in keyof Schemas]: {
    type: Name extends '*' ? AnyName : Name & string;
    data: z.input<SchemaOf<Schemas[Name]>>;
  };
}[keyof Schemas];

/** The events that readers get, in their newest shape: the union of `{ type, data }` with each schema's output. */
export type ReadableEvent<Schemas extends Record<string, unknown>> = {
  [Name in keyof Schemas]: {
    type: Name extends '*' ? AnyName : Name & string;
    data: z.output<SchemaOf<Schemas[Name]>>;
  };
}[keyof Schemas];

/** Any text. Written so that editors go on suggesting the listed names. */
type AnyName = string & Record<never, never>;

/** `StateOf<typeof customer>`: the state that lookups of this aggregate return. */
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
