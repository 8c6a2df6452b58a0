import type { ZodType } from 'zod';
import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { jsonPath } from '../../lib/json/json-path.js';
import type { Aggregate, ReadAggregates, StateCode } from './aggregate.js';
import type {
  AggregateDefinition,
  AppendableEvent,
  DeclaredState,
  DefinedAggregate,
  InferDefaultVersion,
  NoReads,
  ReadableEvent,
} from './aggregate-definition.js';
import { BUILT_IN_STATE_VERSIONS_FROM } from './built-in-versions.js';
import { type CheckedDefinition, checkDefinition } from './check-definition.js';
import { checkEvent } from './check-event.js';
import { upgradeFailed } from './fold-errors.js';
import { foldEvent } from './fold-event.js';
import { FoldGuard } from './fold-guard.js';
import { NotJsonError, toJson } from './json.js';
import type { KnownEvents } from './known-events.js';
import { defaultVersionsOf, isNewest, knownEvent, newestShape, rulesOf } from './known-events.js';
import type { KeepLiterals } from './literal-inference.js';
import { checkMaskedFields } from './mask-fields.js';
import { codeFingerprintOf, codeOfDefinition } from './state-code.js';
import { stateMismatch } from './state-schema.js';

/**
 * Defines a kind of aggregate: which events it has, and how they fold into its state. The types of states
 * and events are inferred, so folds need no annotations:
 *
 *     const cart = defineAggregate({
 *       type: 'cart',
 *       stateVersion: 1,
 *       initial: { items: 0 },
 *       events: {
 *         'item-added': {
 *           schema: z.strictObject({ sku: z.string(), count: z.int().positive() }),
 *           fold: (state, event) => ({ items: state.items + event.data.count }),
 *         },
 *       },
 *     });
 *
 * If too little can be inferred from `initial`, as from `[]`, declare the state as a zod schema in `state`.
 * @throws INVALID_MODEL naming the place in the definition and what is wrong there
 */
export function defineAggregate<
  const Type extends string,
  State,
  Schemas extends Record<string, unknown>,
  DefaultVersion = never,
  Reads extends ReadAggregates = NoReads,
  Schema extends ZodType = ZodType,
>(
  definition: AggregateDefinition<Type, DeclaredState<Schema, State>, Schemas, KeepLiterals<State>, Reads> &
    InferDefaultVersion<DefaultVersion> & { state?: Schema },
): DefinedAggregate<
  Type,
  DeclaredState<Schema, State>,
  AppendableEvent<Schemas>,
  ReadableEvent<Schemas>,
  DefaultVersion,
  Reads
> {
  const checked = checkDefinition(definition);
  if (checked.masks !== undefined) {
    const events = Object.entries<{ schema?: unknown }>(Object(definition.events));
    const schemas = new Map(events.map(([type, { schema }]) => [type, schema]));
    checkMaskedFields(
      `aggregate '${checked.type}'`,
      checked.masks,
      { ...checked, initial: definition.initial },
      schemas,
    );
  }
  return aggregateOf(checked, new FoldGuard(), codeOfDefinition(checked));
}

/**
 * Like `defineAggregate`, for built-in aggregates. Tests prove that their folds are pure, so lookups skip the fold
 * guard.
 */
export function defineBuiltIn<const Type extends string, State, Schemas extends Record<string, unknown>>(
  definition: AggregateDefinition<Type, State, Schemas>,
): DefinedAggregate<Type, State, AppendableEvent<Schemas>, ReadableEvent<Schemas>> {
  return aggregateOf(checkBuiltIn(definition), undefined);
}

/** Like `defineBuiltIn`, for Ringfold's own streams. The aggregate's type is `$` and the definition's type. */
export function defineReserved<State, Schemas extends Record<string, unknown>>(
  definition: AggregateDefinition<string, State, Schemas>,
): DefinedAggregate<string, State, AppendableEvent<Schemas>, ReadableEvent<Schemas>> {
  return { ...defineBuiltIn(definition), type: `$${definition.type}` };
}

export function checkBuiltIn(definition: { readonly stateVersion: number }): CheckedDefinition {
  const stateVersion = BUILT_IN_STATE_VERSIONS_FROM + definition.stateVersion;
  return { ...checkDefinition({ ...definition, stateVersion }), authorState: undefined };
}

/** @typeParam Defined restores the types that the check has erased */
export function aggregateOf<Defined extends Aggregate>(
  definition: CheckedDefinition,
  guard: KnownEvents['guard'],
  code?: StateCode,
): Defined {
  const {
    stateVersion,
    snapshotEvery,
    retain,
    upgradeState,
    initial,
    stateSchema,
    authorState,
    events: checked,
  } = definition;
  const events = { ...checked, guard };
  const rules = rulesOf(events);
  const defined: Aggregate = {
    type: definition.type,
    stateVersion,
    snapshotEvery,
    masks: definition.masks,
    ...(definition.merge && { merge: true }),
    ...(retain && { retain }),
    ...(code && { code, codeFingerprint: codeFingerprintOf(code) }),
    ...(upgradeState && {
      upgradeState: (state: unknown, fromVersion: number) =>
        upgradedState(definition.type, upgradeState, state, fromVersion),
    }),
    initial,
    stateSchema,
    ...(authorState && { stateMismatch: (state: unknown) => stateMismatch(authorState, state) }),
    eventTypes: [...events.byType.keys()],
    eventVersions: new Map([...events.byType].map(([type, { version }]) => [type, version])),
    defaultVersions: defaultVersionsOf(events),
    ...(rules.size > 0 && { rules }),
    ...(definition.reads && { reads: definition.reads }),
    schemaOf: (type) => knownEvent(events, type)?.schema,
    check: (type, version, data) => checkEvent(events, type, version, data),
    fold: (state, event) => foldEvent(events, state, event),
    isNewest: (type, version) => isNewest(events, type, version),
    newest: (type, version, data) => newestShape(events, type, version, data),
  };
  definedAggregates.add(defined);
  return defined as Defined;
}

/** Implements `Aggregate.upgradeState`. The error names the function if it throws or does not return JSON. */
function upgradedState(
  aggregate: string,
  upgrade: (state: unknown, fromVersion: number) => unknown,
  state: unknown,
  fromVersion: number,
): unknown {
  try {
    return deepFreeze(toJson(upgrade(state, fromVersion)));
  } catch (thrown) {
    const reason =
      thrown instanceof NotJsonError ? notJsonReason(thrown) : String(Object(thrown).message ?? thrown);
    throw upgradeFailed(aggregate, fromVersion, reason, thrown);
  }
}

function notJsonReason({ path, message }: NotJsonError): string {
  return `in what it returned, ${jsonPath(['state', ...path])} ${message}`;
}

const definedAggregates = new WeakSet<object>();

/** Whether the value comes from `defineAggregate` of this copy of Ringfold. */
export function isDefinedAggregate(value: unknown): value is Aggregate {
  return typeof value === 'object' && value !== null && definedAggregates.has(value);
}
