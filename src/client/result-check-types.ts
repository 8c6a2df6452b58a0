/**
 * Checks at compile time the events that the handler of a typed consumer returns.
 *
 * A result may append to any aggregate, and the compiler knows only the consumer's own. Without `aggregate`, an event
 * may be meant for a `customer` that the node's model extends or replaces. So these types look for mistakes, and accept
 * whatever they cannot judge.
 *
 * Each check gives `[]` or `[message]`, and distributes over its arguments. In generic code, the compiler then judges a
 * type parameter by its constraint.
 */

import type { Aggregate } from '../core/model/aggregate.js';
import type { DefaultVersionOf, EventOf, EventTypeOf } from '../core/model/aggregate-definition.js';
import type { customer } from '../core/shop/customer.js';

/** A handler has this type only if there is no message. Use it without an alias, so that errors show the message. */
// biome-ignore lint/suspicious/noExplicitAny: with `unknown`, any other error in a result would cause a second one
export type Mistake<Message extends string> = { [Name in Message]: any };

export type MistakesIn<Defined extends Aggregate, Result> = ResultMistakes<Defined, Result>[number];

type ResultMistakes<Defined extends Aggregate, Result> = Result extends {
  append?: readonly (infer Append)[] | undefined;
}
  ? AppendMistakes<Defined, Append>
  : [];

type AppendMistakes<Defined extends Aggregate, Append> = Append extends { events: infer Events }
  ? EventMistakes<Defined, FieldOf<Append, 'aggregate'>, ItemOf<Events>>
  : [];

type EventMistakes<Defined extends Aggregate, Target, Event> = Defined extends unknown
  ? Event extends { type: infer Type extends string }
    ? [EventTypeOf<Defined>] extends [never]
      ? []
      : [Target extends undefined ? 'customer' : Target] extends [Listed<Defined['type']>]
        ? OwnEventMistakes<Defined, Listed<Type>, Event>
        : [Target] extends [undefined]
          ? Misspellings<Defined, Listed<Type>>
          : []
    : []
  : [];

/** Checks an event that is certain to go to the consumer's own aggregate. */
type OwnEventMistakes<Defined extends Aggregate, Type extends string, Event> = Type extends ''
  ? []
  : Type extends Listed<EventTypeOf<Defined>>
    ? DataMistakes<Defined, Type, Event>
    : Type extends EventTypeOf<Defined>
      ? []
      : // The node's model may extend the built-in `customer`.
        [Defined['type'], EventTypeOf<Defined>] extends ['customer', CustomerEventType]
        ? Misspellings<Defined, Type>
        : [`${Defined['type']} has no event '${Type}'`];

type CustomerEventType = EventTypeOf<typeof customer>;

/** With a `version` or a `defaultVersion`, the data may have an older shape. */
type DataMistakes<Defined extends Aggregate, Type extends string, Event> =
  | FieldOf<Event, 'version'>
  | DefaultVersionOf<Defined> extends undefined
  ? ValueMistakes<
      FieldOf<Event, 'data'>,
      FieldOf<Extract<EventOf<Defined>, { type: FieldOf<Event, 'type'> }>, 'data'>,
      Type
    >
  : [];

/** `Fits` is `unknown` instead of `true`, so that its constraint is `unknown` too if the data is generic. */
type ValueMistakes<
  Given,
  Wanted,
  Type extends string,
  Fits = true extends MayFit<Given, Wanted> ? unknown : false,
> = Fits extends unknown
  ? unknown extends Fits
    ? []
    : [`the event '${Type}' has wrong or missing ${WrongPaths<Given, Wanted>}`]
  : [];

type WrongPaths<Given, Wanted> = [Given, Wanted] extends [object, Record<string, unknown>]
  ? [WrongFields<Given, Wanted>] extends [never]
    ? 'data'
    : `data.${WrongFields<Given, Wanted> & string}`
  : 'data';

/**
 * Includes `true` if some value of the given type has the wanted type as JSON. A `string` may be the wanted literal,
 * and `{}` may be anything.
 */
type MayFit<Given, Wanted, Depth extends 0[] = []> = object extends Given
  ? true
  : Depth['length'] extends DepthMax
    ? true
    : Given extends Wanted | { toJSON(): unknown }
      ? true
      : Wanted extends readonly (infer Item)[]
        ? Given extends readonly unknown[]
          ? Given extends readonly never[]
            ? true
            : MayFit<Given[number], Item, [...Depth, 0]>
          : false
        : [Given, Wanted] extends [object, object]
          ? [WrongFields<Given, Wanted, [...Depth, 0]>] extends [never]
            ? true
            : false
          : Wanted extends Given
            ? true
            : false;

/** Ends the comparison of recursive types. */
type DepthMax = 5;

type WrongFields<Given, Wanted, Depth extends 0[] = []> = keyof {
  [Name in keyof Wanted as true extends MayFit<FieldOf<Given, Name>, Wanted[Name], Depth>
    ? never
    : string extends Name
      ? never
      : Name]: true;
};

type Misspellings<Defined extends Aggregate, Type extends string> = Type extends
  | ''
  | EventTypeOf<Defined>
  | CustomerEventType
  ? []
  : Suggestions<Type, EventTypeOf<Defined>>;

type Suggestions<Type extends string, Known extends string> = Known extends unknown
  ? IsOneEditApart<Lowercase<Type>, Lowercase<Known>> extends true
    ? [`there is no event '${Type}': did you mean '${Known}'?`]
    : []
  : [];

/** After their common start, the texts differ by at most one added, missing or changed letter, or by one swap. */
type IsOneEditApart<One extends string, Other extends string> = One extends Other
  ? true
  : First<One> extends First<Other>
    ? IsOneEditApart<Rest<One>, Rest<Other>>
    : Other extends
          | Rest<One>
          | `${First<Other>}${One | Rest<One>}`
          | `${First<Rest<One>>}${First<One>}${Rest<Rest<One>>}`
      ? true
      : false;

type First<Text> = Text extends `${infer Letter}${string}` ? Letter : '';
type Rest<Text> = Text extends `${string}${infer Letters}` ? Letters : '';

/** Keeps literals. It turns `string` and patterns into the empty text, which is no event's type. */
type Listed<Type extends string> = Type extends unknown
  ? Record<never, never> extends Record<Type, true>
    ? ''
    : Type
  : '';

type FieldOf<Whole, Name> = Name extends keyof Whole ? Whole[Name] : undefined;
type ItemOf<Items> = Items extends readonly (infer Item)[] ? Item : Items;
