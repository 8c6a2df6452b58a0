import { type ZodType, z } from 'zod';

const compiledSchemas = new WeakMap<ZodType, ZodType>();

/**
 * Returns a schema with the same results and issues, as generated code where that is safe. It is compiled at its first
 * use, so that loading a model costs nothing. zod itself keeps its interpreter for asynchronous and recursive schemas,
 * and where the process may not generate code.
 */
export function compiledSchema(schema: ZodType): ZodType {
  let compiled = compiledSchemas.get(schema);
  if (compiled === undefined) {
    compiled = isCompilable(schema, new Set()) ? z.compile(schema) : schema;
    compiledSchemas.set(schema, compiled);
  }
  return compiled;
}

/** Walks the definition of a schema, with its checks and the schemas in it. */
function isCompilable(part: unknown, seen: Set<unknown>): boolean {
  if (typeof part !== 'object' || part === null || seen.has(part)) return true;
  seen.add(part);
  if (!('_zod' in part)) return Object.values(part).every((inner) => isCompilable(inner, seen));
  const { def, version = z.core.version } = (part as ZodType)._zod;
  // Our compiler would give the schemas of another copy of zod the rules of our version.
  if (version !== z.core.version) return false;
  // Refused data is parsed again for its issues. A transform that changes its input could make that parse succeed.
  // A lazy schema could hide such a transform.
  if ('transform' in def || def.type === 'lazy') return false;
  // Reading the default of a field would call the model's function for it.
  return Object.keys(def).every(
    (field) => field === 'defaultValue' || isCompilable(Object(def)[field], seen),
  );
}
