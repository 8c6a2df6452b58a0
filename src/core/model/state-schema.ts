/** An aggregate's `state`. Tests and `ringfold rehearse` check states against it; a node only publishes it. */
import { type ZodObject, type ZodType, z } from 'zod';
import { shorten } from '../../lib/text/shorten.js';
import { differencesOf } from './state-differences.js';

const MISMATCHES_SHOWN_MAX = 5;
const MISMATCH_LENGTH_MAX = 200;

/**
 * Implements `Aggregate.stateMismatch`. A lookup returns the state as it was folded, so the schema must accept it
 * unchanged: it may neither drop a field, nor fill in a default, nor convert a value.
 */
export function stateMismatch(schema: ZodType, state: unknown): string | undefined {
  const found = mismatchesOf(schema, state).slice(0, MISMATCHES_SHOWN_MAX);
  if (found.length === 0) return undefined;
  const texts = found.map(({ path, message }) => `${z.core.toDotPath(['state', ...path])}: ${message}`);
  return `the state differs from its schema: ${texts.map((text) => shorten(text, MISMATCH_LENGTH_MAX)).join('; ')}`;
}

function mismatchesOf(schema: ZodType, state: unknown): { path: readonly PropertyKey[]; message: string }[] {
  try {
    const parsed = schema.safeParse(state);
    if (!parsed.success) return parsed.error.issues;
    return [...differencesOf(state, parsed.data)].map(({ path, now, then }) => {
      if (then === undefined) return { path, message: 'the schema lacks this field' };
      return { path, message: now === undefined ? 'is missing' : 'the schema would change this value' };
    });
  } catch (thrown) {
    // A refinement has thrown, or is asynchronous.
    return [{ path: [], message: `the schema failed: ${Object(thrown).message ?? thrown}` }];
  }
}

/** Returns the object that a schema describes, also through `readonly()`; undefined for any other schema. */
export function objectSchemaOf(schema: ZodType): ZodObject | undefined {
  const { type, innerType } = Object(schema._zod.def);
  if (type === 'readonly') return objectSchemaOf(innerType);
  return type === 'object' ? (schema as ZodObject) : undefined;
}

/** Returns the schemas of an extended aggregate. Without `added`, the fields of `initial` may hold any JSON. */
export function extendedSchemas(builtIn: ZodType, added: ZodObject | undefined, initial: object) {
  const shape = added?.shape ?? Object.fromEntries(Object.keys(initial).map((field) => [field, z.unknown()]));
  return {
    stateSchema: z.object({ ...objectSchemaOf(builtIn)?.shape, ...shape }),
    authorState: added && z.looseObject(shape).check(...(Object(added._zod.def).checks ?? [])),
  };
}
