import { LIMITS } from '../limits.js';
import { adoptAggregate } from './adopt-definitions.js';
import type { Aggregate } from './aggregate.js';
import type { EventOf, EventTypeOf } from './aggregate-definition.js';
import { isExtension } from './built-in-versions.js';
import { integer, invalidModel, name, object, onlyFields, show } from './check-fields.js';
import { chosenEvents } from './event-type-selection.js';
import { fingerprintOf } from './fingerprint.js';
import type { EnrichStage, FilterStage, IncomingEvent, SecretField, Stage, StageBase } from './stage.js';

const TIMEOUT_MS_DEFAULT = 1000;
const CONCURRENCY_DEFAULT = 64;

interface StageOptions<Of extends Aggregate, Type> {
  /** 1 to 64 of `A-Z a-z 0-9 _ -`. Errors, metrics and `ringfold status` name the stage by it. */
  name: string;
  /** The aggregate whose events go through the stage. */
  of: Of;
  /** The only events that go through the stage. Default: all events. */
  events?: readonly Type[];
  /**
   * The time limit for one event, 1 to 60,000. Default: 1,000. The request's deadline applies too, which is 10 seconds
   * for a consumer's append.
   */
  timeoutMs?: number;
}

export interface FilterDefinition<Of extends Aggregate, Type> extends StageOptions<Of, Type> {
  /** Returns false to drop the event. It must be pure and synchronous. */
  keep: (event: IncomingEvent & Chosen<EventOf<Of>, NoInfer<Type>>) => boolean;
}

export interface SanitizeDefinition<Of extends Aggregate, Type> extends StageOptions<Of, Type> {
  /** Fields to delete, such as `data.card.cvv` or `metadata.ip`. The schema need not know them. */
  remove?: readonly `${'data' | 'metadata'}.${string}`[];
  /**
   * By field: a function that returns the value to store instead. It must be pure and synchronous. The field `data`
   * means all the data. After a mask is changed or a stage is deleted, the retry of an earlier append can fail with
   * APPEND_ID_REUSED. It is never stored twice.
   */
  mask?: NoInfer<Masks<Fields<DataOf<Of, Type>, 'data'> | Fields<unknown, 'metadata'>>>;
}

export interface EnrichDefinition<Of extends Aggregate, Type> extends StageOptions<Of, Type> {
  /**
   * Returns fields to add to the event's data and metadata or to replace there, at most 16 KiB, or nothing. `signal` is
   * aborted after `timeoutMs`.
   */
  add: (
    event: IncomingEvent & Chosen<EventOf<Of>, NoInfer<Type>>,
    call: { signal: AbortSignal },
  ) => NoInfer<Added<DataOf<Of, Type>> | Promise<Added<DataOf<Of, Type>>>>;
  /**
   * The most calls that a node makes at once, 1 to 10,000. Default: 64. After this many timeouts in a row, the node
   * makes one call at a time and refuses other events at once, until a call succeeds.
   */
  concurrency?: number;
}

type Chosen<Event, Type> = Event extends { type: infer Own } ? (Type extends Own ? Event : never) : never;
type DataOf<Of extends Aggregate, Type> = Extract<Chosen<EventOf<Of>, Type>, { data: unknown }>['data'];
type Added<Data> = { data?: Partial<Data>; metadata?: Record<string, unknown> } | undefined;
type Masks<Field extends [string, unknown]> = { [One in Field as One[0]]?: (value: One[1]) => unknown };

/** `[path, type]` for a value and everything in it. Types may be recursive, so deep paths are not checked. */
type Fields<Value, Path extends string> =
  | [Path, Exclude<Value, undefined>]
  | (unknown extends Value
      ? [`${Path}.${string}`, unknown]
      : Path extends `${string}.${string}.${string}.${string}.${string}`
        ? [`${Path}.${string}`, unknown]
        : NestedFields<Value extends readonly (infer Item)[] ? Item : Value, Path>);

type NestedFields<Value, Path extends string> = Value extends readonly unknown[]
  ? [`${Path}.${string}`, unknown]
  : Value extends object
    ? { [Name in keyof Value & string]: Fields<Value[Name], `${Path}.${Name}`> }[keyof Value & string]
    : never;

/** A stage of `intake` that drops events. @throws INVALID_MODEL */
export function filter<Of extends Aggregate, Type extends EventTypeOf<Of> = EventTypeOf<Of>>(
  definition: FilterDefinition<Of, Type>,
): Stage {
  const { where, given, base } = checked('filter', definition, ['keep']);
  return { ...base, kind: 'filter', keep: callable<FilterStage['keep']>(where, 'keep', given.keep) };
}

/** A stage of `intake` that removes or masks fields before they are written anywhere. @throws INVALID_MODEL */
export function sanitize<Of extends Aggregate, Type extends EventTypeOf<Of> = EventTypeOf<Of>>(
  definition: SanitizeDefinition<Of, Type>,
): Stage {
  const { where, given, base } = checked('sanitize', definition, ['remove', 'mask']);
  const { remove = [], mask = {} } = given;
  if (!Array.isArray(remove))
    throw invalidModel(where, "remove must be a list of fields, such as ['data.cvv']");
  const fields: SecretField[] = [
    ...remove.map((field) => ({ path: pathOf(where, field, 2), mask: undefined })),
    ...Object.entries(object(`${where}, mask`, mask)).map(([field, one]) => ({
      path: pathOf(where, field, 1),
      mask: callable<SecretField['mask']>(where, `the mask of ${field}`, one),
    })),
  ];
  if (fields.length === 0) throw invalidModel(where, 'it names no field: add remove or mask');
  return { ...base, kind: 'sanitize', fields };
}

/** A stage of `intake` that adds fields to events, and may call other systems to get them. @throws INVALID_MODEL */
export function enrich<Of extends Aggregate, Type extends EventTypeOf<Of> = EventTypeOf<Of>>(
  definition: EnrichDefinition<Of, Type>,
): Stage {
  const { where, given, base } = checked('enrich', definition, ['add', 'concurrency']);
  const { add, concurrency = CONCURRENCY_DEFAULT } = given;
  return {
    ...base,
    kind: 'enrich',
    add: callable<EnrichStage['add']>(where, 'add', add),
    concurrency: integer(where, 'concurrency', concurrency, LIMITS.intakeEventsMax),
  };
}

/** Checks the fields that all stages have, because the definition may come from plain JavaScript. */
function checked(kind: Stage['kind'], definition: unknown, ownFields: readonly string[]) {
  const what = `the definition of a stage (${kind})`;
  const given = object(what, definition);
  const stageName = name(what, 'name', given.name);
  const where = `stage '${stageName}'`;
  onlyFields(where, given, ['name', 'of', 'events', 'timeoutMs', ...ownFields]);
  const { of, events, timeoutMs = TIMEOUT_MS_DEFAULT, keep, remove, mask, add } = given;
  const aggregate = adoptAggregate(of);
  if (aggregate === undefined)
    throw invalidModel(where, `of must be what defineAggregate returns, but is ${show(of)}`);
  const base: StageBase = {
    name: stageName,
    aggregateType: aggregate.type,
    needsExtension: isExtension(aggregate),
    eventTypes: chosenEvents(where, 'events', aggregate, events),
    timeoutMs: integer(where, 'timeoutMs', timeoutMs, LIMITS.stageTimeoutMsMax),
    fingerprint: fingerprintOf(events, keep, remove, mask, add),
  };
  return { where, given, base };
}

function callable<Call>(where: string, field: string, value: unknown): Call {
  if (typeof value === 'function') return value as Call;
  throw invalidModel(where, `${field} must be a function, but is ${show(value)}`);
}

/**
 * Splits a path like `data.card.number`. Notations of other tools (`items[0]`, `items.0`, `items.*`) are refused: they
 * would match nothing and hide nothing.
 */
function pathOf(where: string, field: unknown, lengthMin: number): string[] {
  const isPath = typeof field === 'string' && /^(data|metadata)(\.(?!\d+(\.|$))[^.*[\]]+)*$/.test(field);
  const path = isPath ? field.split('.') : [];
  if (path.length >= lengthMin) return path;
  throw invalidModel(
    where,
    `${show(field)} is no field: write it like 'data.card.number' or 'metadata.ip', without positions in lists`,
  );
}
