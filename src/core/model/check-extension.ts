import type { ZodObject } from 'zod';
import { similarName } from '../../lib/text/similar-name.js';
import type { ReadAggregates } from './aggregate.js';
import { EXTENSION_VERSION_MAX } from './built-in-versions.js';
import {
  type CheckedDefinition,
  checkEventDefinition,
  foldOf,
  ruleOf,
  zodSchema,
} from './check-definition.js';
import { frozenJson, integer, invalidModel, object, onlyFields } from './check-fields.js';
import type { JsonObject } from './json-value.js';
import { type KnownEvent, UNLISTED } from './known-events.js';
import { ANY_FIELD, checkedMasks, type MaskPath, type Masks, masksOf } from './mask.js';
import { checkMaskedFields } from './mask-fields.js';
import { checkedReads } from './reads.js';
import { objectSchemaOf } from './state-schema.js';

/**
 * Field names that an extension may not use. Persons, lists and the console would take such a field for a contact
 * detail if the profile has none.
 */
const CONTACT_FIELDS = ['name', 'email', 'phone'];

/** What an extension adds to a built-in aggregate. */
export interface CheckedExtension {
  readonly stateVersion: number;
  readonly initial: JsonObject;
  /** The schema of the added fields, if the author gave one. */
  readonly stateSchema: ZodObject | undefined;
  readonly events: readonly ExtensionEvent[];
  readonly masks: Masks;
  readonly reads: ReadAggregates | undefined;
}

/** A new event, or a built-in one. `fold` is always the author's, so a built-in event may have none. */
type ExtensionEvent = Omit<KnownEvent, 'fold'> & { readonly fold: KnownEvent['fold'] | undefined };

/**
 * Checks every field, because the definition may come from plain JavaScript.
 * @throws INVALID_MODEL naming the place, what is wrong and what is right
 */
export function checkExtension(builtIn: CheckedDefinition, definition: unknown): CheckedExtension {
  const where = `the extension of '${builtIn.type}'`;
  const fields = object(where, definition);
  onlyFields(where, fields, ['stateVersion', 'state', 'initial', 'mask', 'reads', 'events']);
  const stateVersion = integer(where, 'stateVersion', fields.stateVersion, EXTENSION_VERSION_MAX);
  const initial = addedFields(where, fields.initial ?? {}, builtIn);
  const definitions = object(`${where}: events`, fields.events);
  const events = Object.entries(definitions).map(([type, event]) => {
    const known = builtIn.events.byType.get(type);
    return known ? extendedEvent(where, known, event) : addedEvent(where, type, event, builtIn);
  });
  const masks = checkedMasks(where, fields.mask, definitions);
  const state = masksOf({ masks }).state.flatMap((path) => ownPaths(where, path, Object.keys(initial)));
  const stateSchema = fields.state === undefined ? undefined : addedState(where, fields.state, initial);
  if (masks !== undefined)
    checkMaskedFields(
      where,
      masks,
      { initial: fields.initial, stateSchema },
      new Map(events.map(({ type, schema }) => [type, schema])),
    );
  const reads = checkedReads(where, builtIn.type, fields.reads);
  return {
    stateVersion,
    stateSchema,
    initial,
    events,
    reads,
    masks: { state, events: masks?.events ?? new Map() },
  };
}

function addedFields(where: string, initial: unknown, builtIn: CheckedDefinition): JsonObject {
  for (const [field, value] of Object.entries(object(`${where}: initial`, initial))) {
    if (Object.hasOwn(builtIn.initial as JsonObject, field))
      throw invalidModel(where, `initial has '${field}', which is a built-in field: give yours another name`);
    if (CONTACT_FIELDS.includes(field))
      throw invalidModel(
        where,
        `initial has '${field}', which is built in as profile.${field}: give yours another name`,
      );
    if (value === undefined) throw invalidModel(where, `initial.${field} is undefined: use null`);
  }
  return frozenJson(where, 'initial', initial) as JsonObject;
}

function addedState(where: string, state: unknown, initial: JsonObject): ZodObject {
  const schema = objectSchemaOf(zodSchema(where, state, 'state'));
  if (schema === undefined)
    throw invalidModel(where, 'state must be a z.object({ … }) with the fields of initial');
  const isInBoth = (field: string) => Object.hasOwn(schema.shape, field) && Object.hasOwn(initial, field);
  const field = Object.keys({ ...schema.shape, ...initial }).find((one) => !isInBoth(one));
  if (field === undefined) return schema;
  throw invalidModel(
    where,
    `state and initial must have the same fields, but only one of them has '${field}'`,
  );
}

function extendedEvent(extension: string, builtIn: KnownEvent, event: unknown): ExtensionEvent {
  const where = `${extension}, event '${builtIn.type}'`;
  const fields = object(where, event);
  if ('schema' in fields)
    throw invalidModel(
      where,
      'a built-in event has this name. Give yours another name, or leave out schema to add a rule or a fold to the built-in one',
    );
  onlyFields(where, fields, ['allow', 'fold']);
  const allow = ruleOf(where, fields);
  const fold = fields.fold === undefined ? undefined : foldOf(where, fields);
  if (!allow && !fold)
    throw invalidModel(where, 'it adds nothing to the built-in event: give it allow or fold');
  return { ...builtIn, allow, fold };
}

function addedEvent(extension: string, type: string, event: unknown, builtIn: CheckedDefinition): KnownEvent {
  const where = `${extension}, event '${type}'`;
  // Refuse `*`: it would store unchecked data under event names that a later built-in version may use.
  if (type === UNLISTED)
    throw invalidModel(where, "an extension must list its events; the aggregate 'activity' takes any event");
  if (object(where, event).schema !== undefined) return checkEventDefinition(extension, type, event);
  const meant = similarName(type, [...builtIn.events.byType.keys()]);
  const hint = meant === undefined ? '' : `. Did you mean '${meant}'?`;
  throw invalidModel(where, `no built-in event has this name, so it needs a schema${hint}`);
}

/**
 * Limits a mask's path to the extension's own fields. A masked built-in field would still show in the built-in events.
 */
function ownPaths(where: string, path: MaskPath, fields: readonly string[]): MaskPath[] {
  const [first, ...rest] = path;
  if (first === ANY_FIELD) return fields.map((field) => [field, ...rest]);
  if (fields.includes(first!)) return [path];
  throw invalidModel(
    where,
    `mask has '${path.join('.')}', but it can hide only the fields of initial: ${fields.join(', ') || 'none'}`,
  );
}
