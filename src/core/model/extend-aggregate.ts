import type { Aggregate } from './aggregate.js';
import type { AggregateDefinition, AppendableEvent, ReadableEvent } from './aggregate-definition.js';
import { extendedStateVersion } from './built-in-versions.js';
import type { CheckedDefinition } from './check-definition.js';
import { type CheckedExtension, checkExtension } from './check-extension.js';
import { aggregateOf, checkBuiltIn } from './define-aggregate.js';
import type { ExtensibleAggregate } from './extension.js';
import { FoldGuard } from './fold-guard.js';
import { isPlainObject } from './json.js';
import { isJsonObject, isSameJson, type JsonObject } from './json-value.js';
import type { KnownEvent } from './known-events.js';
import { codeOfExtension } from './state-code.js';
import { extendedSchemas } from './state-schema.js';

type Extensible<Type extends string, State, Schemas extends Record<string, unknown>> = ExtensibleAggregate<
  Type,
  State,
  AppendableEvent<Schemas>,
  ReadableEvent<Schemas>
>;

/** Like `defineBuiltIn`, with `extend`. It needs a `state`. All events must be listed, and every state must have all fields of `initial`. */
export function defineExtensible<const Type extends string, State, Schemas extends Record<string, unknown>>(
  definition: AggregateDefinition<Type, State, Schemas>,
): Extensible<Type, State, Schemas> {
  const checked = checkBuiltIn(definition);
  const builtIn = aggregateOf(checked, undefined);
  const extend = (extension: unknown) => extended(checked, builtIn.fold, extension);
  return Object.assign(builtIn, { extend }) as Extensible<Type, State, Schemas>;
}

function extended(builtIn: CheckedDefinition, builtInFold: Aggregate['fold'], extension: unknown): Aggregate {
  const added = checkExtension(builtIn, extension);
  const aggregate = aggregateOf(combined(builtIn, added), new FoldGuard(), codeOfExtension(builtIn, added));
  const authorFold = aggregate.fold;
  const foldedByAuthor = new Set(added.events.flatMap(({ type, fold }) => (fold ? type : [])));
  const fold: Aggregate['fold'] = (state, event) => {
    if (!builtIn.events.byType.has(event.type)) return authorFold(state, event);
    // A built-in fold needs no guard, and returns only the built-in fields.
    const next = { ...(state as JsonObject), ...(builtInFold(state, event) as JsonObject) };
    return foldedByAuthor.has(event.type) ? authorFold(next, event) : next;
  };
  return Object.assign(aggregate, { fold, extension });
}

function combined(builtIn: CheckedDefinition, added: CheckedExtension): CheckedDefinition {
  const byType = new Map(builtIn.events.byType);
  for (const { fold, ...event } of added.events)
    byType.set(event.type, { ...event, fold: fold ? confined(fold, added.initial) : (state) => state });
  return {
    ...builtIn,
    ...extendedSchemas(builtIn.stateSchema!, added.stateSchema, added.initial),
    stateVersion: extendedStateVersion(builtIn, added.stateVersion),
    initial: Object.freeze({ ...(builtIn.initial as JsonObject), ...added.initial }),
    events: { ...builtIn.events, byType },
    reads: added.reads,
    masks: {
      state: [...(builtIn.masks?.state ?? []), ...added.masks.state],
      events: new Map([...(builtIn.masks?.events ?? []), ...added.masks.events]),
    },
  };
}

/** Lets an author's fold change only the extension's fields. It may return the whole state, or just the changes. */
function confined(fold: KnownEvent['fold'], ownFields: JsonObject): KnownEvent['fold'] {
  return (state, event) => {
    const changes = fold(state, event);
    // `foldEvent` explains these two mistakes.
    if (changes === undefined || changes instanceof Promise) return changes;
    if (!isJsonObject(changes) || !isPlainObject(changes))
      throw new Error('it must return an object with the fields that change');
    const next = { ...(state as JsonObject) };
    for (const field of Object.keys(changes)) {
      if (Object.hasOwn(ownFields, field)) next[field] = changes[field];
      else if (!Object.hasOwn(next, field))
        throw new Error(`it returned the unknown field '${field}': add it to the extension's initial`);
      else if (!isSameJson(changes[field], next[field]))
        throw new Error(`it changed the built-in field '${field}': append a built-in event for that`);
    }
    return next;
  };
}
