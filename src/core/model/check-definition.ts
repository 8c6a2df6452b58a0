import { z } from 'zod';
import { LIMITS } from '../limits.js';
import type { EventRule, ReadAggregates, Retain } from './aggregate.js';
import type { Upcaster } from './aggregate-definition.js';
import {
  frozenJson,
  integer,
  invalidModel,
  name,
  object,
  onlyFields,
  show,
  VERSION_MAX,
} from './check-fields.js';
import {
  EVENT_NAME,
  EVENT_VERSION_MAX,
  type KnownEvent,
  type KnownEvents,
  UNLISTED,
} from './known-events.js';
import { checkedMasks, type Masks } from './mask.js';
import { checkedReads } from './reads.js';

const SNAPSHOT_EVERY_DEFAULT = 8;
const SNAPSHOT_EVERY_MAX = 10_000;

/** Shortest `retain: { maxAgeMs }`. Past this limit, the error is `INVALID_MODEL`. */
const RETAIN_AGE_MS_MIN = 60_000;
const RETAIN_HINT = 'retain must be { maxCount } or { maxAgeMs }';

export interface CheckedDefinition {
  readonly type: string;
  readonly stateVersion: number;
  readonly snapshotEvery: number;
  readonly merge: boolean;
  readonly retain: Retain | undefined;
  readonly upgradeState: ((state: unknown, fromVersion: number) => unknown) | undefined;
  readonly initial: unknown;
  readonly stateSchema: z.ZodType | undefined;
  /** The schema that states are checked against. For an extension, it lets the built-in fields pass. */
  readonly authorState: z.ZodType | undefined;
  readonly events: Omit<KnownEvents, 'guard'>;
  readonly masks: Masks | undefined;
  readonly reads: ReadAggregates | undefined;
}

/**
 * Checks every field, because the definition may come from plain JavaScript.
 * @throws INVALID_MODEL naming the place, what is wrong and what is right
 */
export function checkDefinition(definition: unknown): CheckedDefinition {
  const what = 'the definition of an aggregate';
  const fields = object(what, definition);
  const type = name(what, 'type', fields.type);
  const where = `aggregate '${type}'`;
  onlyFields(where, fields, [
    'type',
    'stateVersion',
    'state',
    'initial',
    'events',
    'snapshotEvery',
    'retain',
    'upgradeState',
    'mask',
    'merge',
    'reads',
  ]);
  if (fields.merge !== undefined && fields.merge !== true)
    throw invalidModel(where, `merge must be true or absent, but is ${show(fields.merge)}`);
  if (fields.merge && fields.retain !== undefined)
    throw invalidModel(where, 'merge needs all events, and retain drops old ones: leave one of them out');
  const stateSchema = fields.state === undefined ? undefined : zodSchema(where, fields.state, 'state');
  return {
    type,
    stateSchema,
    authorState: stateSchema,
    stateVersion: integer(where, 'stateVersion', fields.stateVersion, VERSION_MAX),
    snapshotEvery: integer(
      where,
      'snapshotEvery',
      fields.snapshotEvery ?? SNAPSHOT_EVERY_DEFAULT,
      SNAPSHOT_EVERY_MAX,
    ),
    merge: fields.merge === true,
    retain: fields.retain === undefined ? undefined : retention(where, fields.retain),
    upgradeState: stateUpgrade(where, fields.upgradeState),
    initial: frozenJson(where, 'initial', fields.initial),
    events: { aggregateType: type, ...knownEvents(where, fields.events) },
    masks: checkedMasks(where, fields.mask, Object(fields.events)),
    reads: checkedReads(where, type, fields.reads),
  };
}

function retention(where: string, retain: unknown): Retain {
  const fields = object(`${where}: retain`, retain);
  onlyFields(`${where}: retain`, fields, ['maxCount', 'maxAgeMs']);
  const { maxCount, maxAgeMs } = fields;
  if ((maxCount === undefined) === (maxAgeMs === undefined))
    throw invalidModel(where, `${RETAIN_HINT}, but has ${maxCount === undefined ? 'neither' : 'both'}`);
  if (maxCount !== undefined)
    return { maxCount: integer(where, 'retain.maxCount', maxCount, Number.MAX_SAFE_INTEGER) };
  const ageMs = integer(where, 'retain.maxAgeMs', maxAgeMs, Number.MAX_SAFE_INTEGER);
  if (ageMs >= RETAIN_AGE_MS_MIN) return { maxAgeMs: ageMs };
  throw invalidModel(
    where,
    `retain.maxAgeMs must be at least ${RETAIN_AGE_MS_MIN} (a minute), but is ${ageMs}; it is in milliseconds`,
  );
}

function stateUpgrade(where: string, upgradeState: unknown): CheckedDefinition['upgradeState'] {
  if (upgradeState === undefined) return undefined;
  if (typeof upgradeState === 'function') return upgradeState as CheckedDefinition['upgradeState'];
  throw invalidModel(where, 'upgradeState must be a function (state, fromVersion) => state');
}

function knownEvents(where: string, events: unknown): Pick<KnownEvents, 'byType' | 'unlisted'> {
  const entries = Object.entries(object(`${where}: events`, events));
  if (entries.length === 0)
    throw invalidModel(where, 'events is empty: an aggregate needs at least one event');
  const listed = entries.filter(([type]) => type !== UNLISTED);
  const unlisted = entries.find(([type]) => type === UNLISTED);
  return {
    byType: new Map(listed.map(([type, event]) => [type, checkEventDefinition(where, type, event)])),
    unlisted: unlisted && unlistedEvents(where, unlisted[1]),
  };
}

/** Unlisted events have no versions or upcasters, because their types may have nothing in common. */
function unlistedEvents(aggregate: string, event: unknown): KnownEvents['unlisted'] {
  const where = `${aggregate}, event '${UNLISTED}'`;
  const fields = object(where, event);
  onlyFields(where, fields, ['schema', 'fold', 'allow', 'mask']);
  return {
    schema: fields.schema === undefined ? z.unknown() : zodSchema(where, fields.schema),
    upcasters: [],
    allow: ruleOf(where, fields),
    fold: foldOf(where, fields),
  };
}

export function checkEventDefinition(aggregate: string, type: string, event: unknown): KnownEvent {
  if (!isEventType(type)) {
    throw invalidModel(
      aggregate,
      `an event's name must be 1 to ${LIMITS.eventTypeBytesMax} bytes without spaces at its ends, but one is ${show(type)}`,
    );
  }
  const where = `${aggregate}, event '${type}'`;
  const fields = object(where, event);
  onlyFields(where, fields, ['version', 'defaultVersion', 'schema', 'upcast', 'fold', 'allow', 'mask']);
  const version = integer(where, 'version', fields.version ?? 1, EVENT_VERSION_MAX);
  const defaultVersion = integer(where, 'defaultVersion', fields.defaultVersion ?? version, version);
  return {
    type,
    version,
    defaultVersion: defaultVersion === version ? undefined : defaultVersion,
    allow: ruleOf(where, fields),
    schema: zodSchema(where, fields.schema),
    upcasters: upcasters(where, version, fields.upcast ?? {}),
    fold: foldOf(where, fields),
  };
}

export function foldOf(where: string, { fold }: Record<string, unknown>): KnownEvent['fold'] {
  if (typeof fold === 'function') return fold as KnownEvent['fold'];
  throw invalidModel(where, 'fold must be a function (state, event) => state');
}

export function ruleOf(where: string, { allow }: Record<string, unknown>): EventRule | undefined {
  if (allow === undefined) return undefined;
  if (typeof allow !== 'function')
    throw invalidModel(where, 'allow must be a function (state, event) => true or the reason for a refusal');
  if (Object(allow)[Symbol.toStringTag] === 'AsyncFunction')
    throw invalidModel(where, 'allow is an async function, but rules are synchronous');
  return allow as EventRule;
}

function isEventType(type: string): boolean {
  const bytes = new TextEncoder().encode(type).length;
  return bytes >= 1 && bytes <= LIMITS.eventTypeBytesMax && EVENT_NAME.test(type);
}

export function zodSchema(where: string, schema: unknown, field = 'schema'): KnownEvent['schema'] {
  // `_zod` distinguishes zod 4 from zod 3, whose types and issues differ.
  if (typeof schema === 'object' && schema !== null && '_zod' in schema && 'safeParse' in schema) {
    return schema as KnownEvent['schema'];
  }
  throw invalidModel(where, `${field} must be a zod 4 schema, such as z.strictObject({ … })`);
}

/** Requires an upcaster from every version below the current one, so that stored events stay readable. */
function upcasters(where: string, version: number, upcast: unknown): readonly Upcaster[] {
  const given = object(`${where}: upcast`, upcast);
  const needed = Array.from({ length: version - 1 }, (_, index) => String(index + 1));
  const extra = Object.keys(given).find((from) => !needed.includes(from));
  if (extra !== undefined) {
    throw invalidModel(where, `upcast has ${show(extra)}, but upcasters are from a version below ${version}`);
  }
  return needed.map((from) => {
    const upcaster = given[from];
    if (typeof upcaster === 'function') return upcaster as Upcaster;
    throw invalidModel(
      where,
      `version is ${version}, so upcast needs a function from version ${from} to ${Number(from) + 1}`,
    );
  });
}
