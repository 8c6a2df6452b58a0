import type { ZodType } from 'zod';
import type { ReadAggregates } from './aggregate.js';
import type {
  Allow,
  AppendableEvent,
  DeclaredState,
  DefinedAggregate,
  EventDefinition,
  EventOfType,
  InferDefaultVersion,
  NoReads,
  ReadableEvent,
  SchemaOf,
  StatesOf,
} from './aggregate-definition.js';
import type { KeepLiterals } from './literal-inference.js';

interface TypedData {
  readonly type: string;
  readonly data: unknown;
}

/** A built-in aggregate that a model file can add to. */
export interface ExtensibleAggregate<Type extends string, State, Event, Stored extends TypedData>
  extends DefinedAggregate<Type, State, Event, Stored, never> {
  /**
   * Returns this aggregate with more fields, events and rules. Export the result from a model file:
   *
   *     export const myCustomer = customer.extend({
   *       stateVersion: 1,
   *       initial: { tier: 'basic' },
   *       events: {
   *         'shop.tier-changed': {
   *           schema: z.strictObject({ tier: z.string() }),
   *           fold: (_, { data }) => ({ tier: data.tier }),
   *         },
   *         'loyalty-points-spent': {
   *           allow: (state, { data }) => data.points <= state.points || 'not enough points',
   *         },
   *       },
   *     });
   *
   * @throws INVALID_MODEL naming the place in the definition and what is wrong there
   */
  extend<
    Schemas extends Record<string, unknown> = Record<never, never>,
    Fields extends object = Record<never, never>,
    DefaultVersion = never,
    Reads extends ReadAggregates = NoReads,
    Schema extends ZodType = ZodType,
  >(
    definition: ExtensionDefinition<State, Stored, DeclaredState<Schema, Fields>, Schemas, Reads> &
      InferDefaultVersion<DefaultVersion> & { state?: Schema },
  ): DefinedAggregate<
    Type,
    State & DeclaredState<Schema, Fields>,
    Event | AppendableEvent<Omit<Schemas, Stored['type']>>,
    Stored | ReadableEvent<Omit<Schemas, Stored['type']>>,
    DefaultVersion,
    Reads
  >;
}

/** What `extend` takes. `State` and `Stored` are the built-in state and events. `Fields` is inferred from `state`, or else from `initial`. */
export interface ExtensionDefinition<
  State,
  Stored extends TypedData,
  Fields,
  Schemas,
  Reads extends ReadAggregates = NoReads,
> {
  /**
   * 1 to 99,999. Raise it when you would in `defineAggregate`. A lookup's `stateVersion` holds both versions:
   * 1000007002 is your version 7 on built-in version 2.
   */
  stateVersion: number;
  /** A `z.object` with the fields of `initial`. See `AggregateDefinition.state`. */
  state?: ZodType<NoInfer<Fields>>;
  /**
   * All of your fields before the first event, as JSON. None may be optional or have a built-in name. That includes
   * `name`, `email` and `phone`. Use `null` for a value that is not known yet. In SQL, the fields are in the table
   * `states`.
   */
  initial?: Fields & NoInfer<Required<Fields>> & { readonly [Name in keyof State]?: never };
  /** Paths in your fields that are hidden from masked accounts. `[]` hides none of them, and no mask hides all. */
  mask?: readonly string[];
  /** Other aggregates, whose states your rules get as their third argument. See `AggregateDefinition.reads`. */
  reads?: Reads;
  /**
   * Your own events, without `*`, and your rules and folds for built-in events.
   *
   * A fold fails if it changes a built-in field, or returns a field that `initial` lacks. While it fails for a
   * customer, that customer's lookups, rules and imports fail. Reports, tracking, identifiers and the built-in indexes
   * keep working with the built-in fields. `ringfold remove --person` works too, and then needs the right to read
   * `$identity`.
   */
  events: NoInfer<BuiltInEventExtensions<State & Fields, Fields, Stored, StatesOf<Reads>>> & {
    [Name in keyof Schemas]: Name extends Stored['type']
      ? unknown
      : EventDefinition<
          NoInfer<State & Fields>,
          Name & string,
          SchemaOf<Schemas[Name]>,
          Changes<NoInfer<Fields>>,
          StatesOf<NoInfer<Reads>>
        >;
  };
}

/** Until `Fields` is inferred, it has its default, without any keys. */
type Changes<Fields> = Partial<Fields> | KeepLiterals<keyof Fields>;

type BuiltInEventExtensions<State, Fields, Stored extends TypedData, Others> = {
  [Event in Stored as Event['type']]?: BuiltInEventExtension<
    State,
    Fields,
    EventOfType<Event['type'], Event['data']>,
    Others
  >;
};

interface BuiltInEventExtension<State, Fields, Event, Others> {
  /** Decides whether the event may be appended. */
  allow?: Allow<State, Event, Others>;
  /** Gets the state after the built-in fold, and returns your changed fields. */
  fold?: (state: State, event: Event) => Changes<Fields>;
  /** The event keeps its built-in schema. An event of your own needs another name. */
  schema?: never;
}
