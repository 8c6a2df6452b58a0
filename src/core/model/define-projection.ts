import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { adoptAggregate } from './adopt-definitions.js';
import type { Aggregate } from './aggregate.js';
import type { EventOfType, EventTypeOf, StateOf, StoredEventOf } from './aggregate-definition.js';
import { isExtension } from './built-in-versions.js';
import {
  flag,
  frozenJson,
  integer,
  invalidModel,
  name,
  object,
  onlyFields,
  show,
  VERSION_MAX,
} from './check-fields.js';
import { chosenEvents } from './event-type-selection.js';
import { fingerprintOf } from './fingerprint.js';
import { FoldGuard } from './fold-guard.js';
import type { KeepLiterals } from './literal-inference.js';
import { checkKey } from './ordered-key.js';
import { type CalledFor, derivedFailure, eventContext } from './view-failure.js';
import type { Key, ProjectedEvent, Projection } from './view-types.js';

/** A hundred years. */
const EXPIRES_AFTER_MS_MAX = 100 * 366 * 24 * 60 * 60 * 1000;

/** What `defineProjection` takes. `Total` is inferred from `initial` alone. `Hint` only guides that: leave it out. */
export type ProjectionDefinition<Of extends Aggregate, Type extends string, Total, Hint = never> = {
  /** 1 to 64 of `A-Z a-z 0-9 _ -`. `ringfold projection` takes this name. An index cannot have the same one. */
  name: string;
  /** Raise it when a function, or the content of events or states, changes. Nodes then rebuild the projection. */
  version: number;
  /**
   * The events to count. Without `events`, all events of the aggregate count. If retention has truncated a stream, a
   * new projection or version is refused, unless `retainedOnly` lets it start from the remaining events.
   */
  from: { aggregate: Of; events?: readonly Type[]; retainedOnly?: boolean };
  /** A key's total before its first event, as JSON. */
  initial: Total;
  /**
   * Returns the key's total after one more event, at most 64 KiB as JSON. Undefined drops the key, which then starts
   * from `initial` again. It must be pure and synchronous, and must not change its arguments.
   */
  add: (total: NoInfer<Total>, event: EventFrom<Of, Type>) => NoInfer<Total> | Hint | undefined;
  /**
   * Drops a key and its total this long after its last event, from any customer. The next event starts from `initial`.
   * Default: never.
   */
  expiresAfterMs?: number;
} & (ByKey<NoInfer<Total>, EventFrom<Of, Type>, Hint> | ByCustomer);

interface ByKey<Total, Event, Hint> {
  /** Returns the key that the event counts for: a text, a number or a list of them. Undefined skips the event. */
  key: (event: Event) => Key | undefined;
  /**
   * Combines two totals. Each partition counts its own customers, and reads merge these totals in any order. The result
   * must equal the total of counting all events in one place.
   */
  merge: (a: Total, b: Total) => Total | Hint;
}

/** Each customer has its own total, which is removed with the customer. */
interface ByCustomer {
  key?: never;
  merge?: never;
}

/** An event as a projection's functions see it: `state` is the customer's state after it. */
type EventFrom<Of extends Aggregate, Type extends string> = Type extends unknown
  ? EventOfType<Type, DataOf<StoredEventOf<Of>, Type>> & { readonly state: StateOf<Of> }
  : never;

/** The data of the event with exactly this name, or else the data of the aggregate's unlisted events. */
type DataOf<Stored, Type extends string> = [ExactDataOf<Stored, Type>] extends [never]
  ? Stored extends { type: infer Name; data: infer Data }
    ? [Type] extends [Name]
      ? Data
      : never
    : never
  : ExactDataOf<Stored, Type>;

type ExactDataOf<Stored, Type extends string> = Stored extends { type: infer Name; data: infer Data }
  ? [Name, Type] extends [Type, Name]
    ? Data
    : never
  : never;

/** A projection that still knows the type of its totals. */
export interface DefinedProjection<Total> extends Projection {
  readonly initial: Total;
  /** The aggregate whose events are counted. `checkProjection` checks and folds a test's events with it. */
  readonly aggregate: Aggregate;
}

/**
 * Defines totals over the events of all customers, grouped by any key:
 *
 *     const revenueByCurrency = defineProjection({
 *       name: 'revenue-by-currency',
 *       version: 1,
 *       from: { aggregate: customer, events: ['payment-received'] },
 *       key: (event) => event.data.amount.currency,
 *       initial: 0,
 *       add: (total, event) => total + event.data.amount.amountMinor,
 *       merge: (a, b) => a + b,
 *     });
 *
 * Without `key` and `merge` it counts by customer.
 * @throws INVALID_MODEL naming the place in the definition and what is wrong there
 */
export function defineProjection<
  Of extends Aggregate,
  Total,
  const Type extends EventTypeOf<Of> = EventTypeOf<Of>,
>(definition: ProjectionDefinition<Of, Type, Total, KeepLiterals<Total>>): DefinedProjection<Total> {
  return define(definition) as DefinedProjection<Total>;
}

/** Checks every field, because the definition may come from plain JavaScript. */
function define(definition: unknown): DefinedProjection<unknown> {
  const what = 'the definition of a projection';
  const fields = object(what, definition);
  const identity = { kind: 'projection', name: name(what, 'name', fields.name) } as const;
  const where = `projection '${identity.name}'`;
  onlyFields(where, fields, ['name', 'version', 'from', 'key', 'initial', 'add', 'merge', 'expiresAfterMs']);
  const version = integer(where, 'version', fields.version, VERSION_MAX);
  const { aggregate, eventTypes, isRetainedOnly } = source(where, fields.from);
  const functions = functionsOf(where, fields);
  const expiresAfterMs =
    fields.expiresAfterMs === undefined
      ? undefined
      : integer(where, 'expiresAfterMs', fields.expiresAfterMs, EXPIRES_AFTER_MS_MAX);
  const initial = frozenJson(where, 'initial', fields.initial);
  return {
    ...identity,
    version,
    aggregateType: aggregate.type,
    needsExtension: isExtension(aggregate),
    aggregate,
    eventTypes,
    isRetainedOnly,
    expiresAfterMs,
    initial,
    fingerprint: fingerprintOf(
      aggregate.type,
      [...eventTypes],
      initial,
      expiresAfterMs,
      functions.key,
      functions.add,
      functions.merge,
    ),
    code: {
      aggregateType: aggregate.type,
      events: [...eventTypes].sort(),
      initial,
      expiresAfterMs,
      ...functions,
    },
    isByCustomer: functions.key === undefined,
    ...guarded({ ...identity, version }, functions),
  };
}

function source(
  where: string,
  from: unknown,
): Pick<DefinedProjection<unknown>, 'aggregate' | 'eventTypes' | 'isRetainedOnly'> {
  const fields = object(`${where}: from`, from);
  onlyFields(`${where}: from`, fields, ['aggregate', 'events', 'retainedOnly']);
  const aggregate = adoptAggregate(fields.aggregate);
  if (aggregate === undefined) {
    throw invalidModel(
      where,
      `from.aggregate must be what defineAggregate returns, but is ${show(fields.aggregate)}`,
    );
  }
  return {
    aggregate,
    eventTypes: chosenEvents(where, 'from.events', aggregate, fields.events),
    isRetainedOnly: flag(where, 'from.retainedOnly', fields.retainedOnly),
  };
}

interface Functions {
  readonly key: ((event: unknown) => unknown) | undefined;
  readonly add: (total: unknown, event: unknown) => unknown;
  readonly merge: ((a: unknown, b: unknown) => unknown) | undefined;
}

function functionsOf(where: string, { key, add, merge }: Record<string, unknown>): Functions {
  if (typeof add !== 'function') throw invalidModel(where, 'add must be a function (total, event) => total');
  if (key === undefined && merge === undefined) return { key, merge, add: add as Functions['add'] };
  const byCustomer = 'To count by customer, leave out both key and merge';
  if (typeof key !== 'function')
    throw invalidModel(where, `key must be a function (event) => key. ${byCustomer}`);
  if (typeof merge !== 'function')
    throw invalidModel(where, `merge must be a function (a, b) => total. ${byCustomer}`);
  return { key, add, merge } as Functions;
}

type Called = Pick<Projection, 'keyOf' | 'add' | 'merge'>;

const TOTALS = {
  name: 'total',
  sharedBy: 'other totals',
  others: 'the event, or an object of the model',
} as const;

/** Wraps the author's functions in the checks that nodes apply. */
function guarded(
  identity: Pick<Projection, 'kind' | 'name' | 'version'>,
  { key, add, merge }: Functions,
): Called {
  const guard = new FoldGuard(TOTALS);
  const [adding, merging] = [{ fold: add }, merge && { fold: merge }];

  /** Applies `folding` to a total and an event, or to two totals. */
  const next = (
    folding: { fold: Functions['add'] },
    total: unknown,
    other: unknown,
    calledFor: () => CalledFor,
  ) => {
    const fail = (why: string, cause?: unknown) => derivedFailure(identity, calledFor(), why, cause);
    guard.protect(total);
    guard.protect(other);
    let returned: unknown;
    try {
      returned = folding.fold(total, other);
    } catch (thrown) {
      throw isOutdated(thrown) ? thrown : fail(guard.reasonFor(thrown, folding, total, other), thrown);
    }
    if (returned === undefined) return undefined;
    if (returned instanceof Promise) throw fail('it returned a promise; it must be synchronous');
    const fault = guard.faultOf(returned, folding, total, other);
    if (fault !== undefined) throw fail(fault);
    const sizeBytes = largeSizeOf(returned);
    if (sizeBytes === undefined) return returned;
    throw fail(
      `it returned a total of ${sizeBytes} bytes as JSON, at most ${LIMITS.totalBytesMax} are allowed`,
    );
  };

  return {
    keyOf: (event) => {
      if (key === undefined) return event.customerId;
      try {
        const returned = key(event);
        return returned === undefined ? undefined : checkKey(returned);
      } catch (thrown) {
        if (isOutdated(thrown)) throw thrown;
        const reason = thrown instanceof Error ? thrown.message : String(thrown);
        throw derivedFailure(identity, forEvent('key', event), reason, thrown);
      }
    },
    add: (total, event) => next(adding, total, event, () => forEvent('add', event)),
    merge: (a, b, key) => {
      const calledFor = () => forKey(key);
      if (merging === undefined)
        throw derivedFailure(identity, calledFor(), 'totals by customer are never merged');
      const total = next(merging, a, b, calledFor);
      if (total !== undefined) return total;
      throw derivedFailure(identity, calledFor(), 'it returned undefined instead of a total');
    },
  };
}

/** The leader's model lacks an event that the state needs. That is the node's fault, not the projection's. */
function isOutdated(thrown: unknown): boolean {
  return thrown instanceof RingfoldError && thrown.code === 'MODEL_OUTDATED';
}

function forEvent(functionName: string, event: ProjectedEvent): CalledFor {
  return { functionName, ...eventContext(event) };
}

function forKey(key: Key): CalledFor {
  const text = JSON.stringify(key);
  return { functionName: 'merge', target: `key ${text}`, details: { key: text } };
}

const encoder = new TextEncoder();
/** No UTF-16 code unit needs more bytes than this in UTF-8, so short texts need not be measured. */
const BYTES_PER_CODE_UNIT_MAX = 3;

/** Returns the size of a total if it is over the limit. */
function largeSizeOf(total: unknown): number | undefined {
  if (typeof total === 'number') return undefined;
  const text = JSON.stringify(total);
  if (text.length * BYTES_PER_CODE_UNIT_MAX <= LIMITS.totalBytesMax) return undefined;
  const sizeBytes = encoder.encode(text).length;
  return sizeBytes > LIMITS.totalBytesMax ? sizeBytes : undefined;
}
