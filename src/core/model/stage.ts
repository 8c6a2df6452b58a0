import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';
import type { Aggregate } from './aggregate.js';
import { type JsonValue, toJson } from './json.js';
import { isJsonObject } from './json-value.js';
import { LoopError, PostponedCall } from './loop-guard.js';
import type { FailedIn } from './model-fault.js';

/** An event before it is stored: frozen, upcast to its newest version, and not yet checked against its schema. */
export interface IncomingEvent {
  readonly customerId: string;
  readonly type: string;
  readonly data: unknown;
  readonly metadata: Readonly<Record<string, unknown>>;
  /** Undefined if the append names no time. */
  readonly occurredAtMs: number | undefined;
}

/** A step in a model's `intake`, made by `filter`, `sanitize` or `enrich`. See docs/reference/intake.md. */
export type Stage = FilterStage | SanitizeStage | EnrichStage;

export interface StageBase {
  readonly name: string;
  readonly aggregateType: string;
  /** True if the stage was defined on an extension, and so cannot run on the plain built-in aggregate. */
  readonly needsExtension?: boolean;
  /** Empty means all events. */
  readonly eventTypes: ReadonlySet<string>;
  readonly timeoutMs: number;
  /** A hash of everything that decides its results. Nodes compare it. */
  readonly fingerprint: string;
}

export interface FilterStage extends StageBase {
  readonly kind: 'filter';
  readonly keep: (event: IncomingEvent) => unknown;
}

export interface SanitizeStage extends StageBase {
  readonly kind: 'sanitize';
  readonly fields: readonly SecretField[];
}

export interface SecretField {
  /** Begins with `data` or `metadata`. */
  readonly path: readonly string[];
  /** Undefined removes the field. */
  readonly mask: ((value: unknown) => unknown) | undefined;
}

export interface EnrichStage extends StageBase {
  readonly kind: 'enrich';
  readonly concurrency: number;
  readonly add: (event: IncomingEvent, call: { signal: AbortSignal }) => unknown;
}

/** Also true for a stage from another copy of Ringfold. */
export function isStage(value: unknown): value is Stage {
  const { kind, eventTypes } = Object(value);
  return ['filter', 'sanitize', 'enrich'].includes(kind) && eventTypes instanceof Set;
}

/** The stages that an event passes, in order. */
export function stagesFor(intake: readonly Stage[], aggregateType: string, eventType: string): Stage[] {
  return intake.filter(
    ({ aggregateType: type, eventTypes }) =>
      type === aggregateType && (eventTypes.size === 0 || eventTypes.has(eventType)),
  );
}

/**
 * Upcasts an event. Stages name the fields of the newest version: a secret in an older shape would slip past them.
 * @throws INVALID_EVENT, MODEL_OUTDATED
 */
export function shapeForStages(
  aggregate: Aggregate,
  { type, version = aggregate.defaultVersions?.get(type) }: { type: string; version?: number | undefined },
  data: unknown,
  what: string,
): { version: number | undefined; data: unknown } {
  const current = aggregate.eventVersions.get(type);
  if (version === undefined || current === undefined) return { version, data };
  // The model refuses a newer version before it reads the data.
  if (version > current) aggregate.check(type, version, undefined);
  const shape = aggregate.newest(type, version, data);
  if (shape.version === current) return shape;
  throw new RingfoldError('INVALID_EVENT', `${what} cannot be brought up from version ${version}`, {
    details: { aggregate: aggregate.type, eventType: type, failedIn: 'upcaster' satisfies FailedIn },
  });
}

/** Returns undefined if the stage drops the event, and the same object if it changes nothing. @throws STAGE_FAILED */
export function applyStage(
  stage: FilterStage | SanitizeStage,
  event: IncomingEvent,
): IncomingEvent | undefined {
  if (stage.kind === 'sanitize')
    return stage.fields.reduce((sofar, field) => hide(stage, field, sofar), event);
  const isKept = callNow(stage, event, () => stage.keep(event));
  if (typeof isKept !== 'boolean') throw stageFailed(stage, event, 'keep must return true or false');
  return isKept ? event : undefined;
}

/**
 * Applies only the `sanitize` stages. A field whose mask fails is blanked, because a filter may drop the event before
 * it ever reaches that mask.
 */
export function withoutSecrets(stages: readonly Stage[], event: IncomingEvent): IncomingEvent {
  let hidden = event;
  for (const stage of stages) {
    if (stage.kind !== 'sanitize') continue;
    for (const field of stage.fields) {
      try {
        hidden = hide(stage, field, hidden);
      } catch (thrown) {
        if (thrown instanceof PostponedCall) throw thrown;
        hidden = replaceAt(hidden, field.path, () => ({})) as IncomingEvent;
      }
    }
  }
  return hidden;
}

function hide(stage: SanitizeStage, { path, mask }: SecretField, event: IncomingEvent): IncomingEvent {
  const replace = (value: unknown) => {
    if (mask === undefined) return undefined;
    // A mask gets a copy: outside strict mode, a change to a frozen value would fail silently and leave the secret in it.
    const masked = returnedJson(
      stage,
      event,
      callNow(stage, event, () => mask(toJson(value))),
    );
    return JSON.stringify(masked) === JSON.stringify(value) ? value : masked;
  };
  return deepFreeze(replaceAt(event, path, replace) as IncomingEvent);
}

/** A path applies to every item of a list. Unchanged parts are not copied. */
function replaceAt(value: unknown, path: readonly string[], replace: (value: unknown) => unknown): unknown {
  const [field, ...rest] = path;
  if (field === undefined) return replace(value);
  if (Array.isArray(value)) {
    const items = value.map((item) => replaceAt(item, path, replace));
    return items.every((item, at) => item === value[at]) ? value : items;
  }
  if (!isJsonObject(value) || !Object.hasOwn(value, field)) return value;
  const { [field]: before, ...others } = value;
  const after = replaceAt(before, rest, replace);
  if (after === before) return value;
  return after === undefined ? others : { ...value, [field]: after };
}

/** Merges the result of `add` into the event. @throws STAGE_FAILED */
export function enriched(stage: EnrichStage, event: IncomingEvent, returned: unknown): IncomingEvent {
  if (returned === undefined) return event;
  const added = returnedJson(stage, event, returned);
  const isPart = ([part, fields]: [string, unknown]) =>
    (part === 'data' || part === 'metadata') && isJsonObject(fields) && isJsonObject(event[part]);
  if (!isJsonObject(added) || !Object.entries(added).every(isPart))
    throw stageFailed(
      stage,
      event,
      'add must return { data, metadata }, each with members to add to an object',
    );
  if (new TextEncoder().encode(JSON.stringify(added)).length > LIMITS.enrichedBytesMax)
    throw stageFailed(stage, event, `add returned more than ${LIMITS.enrichedBytesMax} bytes`);
  const merged = <Part>(own: Part, more: unknown) => (more === undefined ? own : { ...own, ...more });
  const { data, metadata } = added;
  return deepFreeze({ ...event, data: merged(event.data, data), metadata: merged(event.metadata, metadata) });
}

function callNow(stage: Stage, event: IncomingEvent, call: () => unknown): unknown {
  let returned: unknown;
  try {
    returned = call();
  } catch (thrown) {
    throw stageThrew(stage, event, thrown);
  }
  if (!(returned instanceof Promise)) return returned;
  // A rejection that nobody handles would end the process.
  returned.catch(() => undefined);
  throw stageFailed(stage, event, 'it returned a promise, which only enrich may do');
}

function returnedJson(stage: Stage, event: IncomingEvent, returned: unknown): JsonValue {
  try {
    return toJson(returned);
  } catch {
    throw stageFailed(stage, event, 'it returned a value that JSON cannot hold');
  }
}

/** V8's messages for a change to a frozen object. */
const CHANGED_FROZEN = /^Cannot (assign to read only|add|delete|define|redefine) property/;

/** Reports only the error's class and code. Its message may quote the event, so it is not shown or kept as a cause. */
export function stageThrew(stage: Stage, event: IncomingEvent, thrown: unknown): RingfoldError {
  if (thrown instanceof PostponedCall) return thrown;
  if (thrown instanceof LoopError) return stageFailed(stage, event, thrown.message);
  if (thrown instanceof TypeError && CHANGED_FROZEN.test(thrown.message))
    return stageFailed(stage, event, 'it tried to change the event, which is frozen');
  const { name, code, cause } = Object(thrown instanceof Error ? thrown : undefined);
  const words = [name, code ?? cause?.code].filter(
    (word) => typeof word === 'string' && /^([A-Za-z]{0,40}Error|[A-Z_]{1,40})$/.test(word),
  );
  const reason = ['it threw', ...words].join(' ');
  return stage.kind === 'enrich' ? stageUnavailable(stage, event, reason) : stageFailed(stage, event, reason);
}

export function stageFailed(stage: Stage, event: IncomingEvent, reason: string): RingfoldError {
  return stageError('STAGE_FAILED', stage, event, reason);
}

export function stageUnavailable(stage: Stage, event: IncomingEvent, reason: string): RingfoldError {
  return stageError('STAGE_UNAVAILABLE', stage, event, reason);
}

function stageError(
  code: 'STAGE_FAILED' | 'STAGE_UNAVAILABLE',
  { name }: Stage,
  { type }: IncomingEvent,
  reason: string,
): RingfoldError {
  const message = `stage '${name}' failed on event '${type}': ${reason}; nothing was stored`;
  return new RingfoldError(code, message, { details: { stage: name, eventType: type, reason } });
}
