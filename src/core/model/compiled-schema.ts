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
  // Do not compile a schema from another copy of zod: it would then follow the rules of our version.
  if (version !== z.core.version) return false;
  // Do not compile transforms, or lazy schemas, which could hide one. Refused data is parsed a second time to list its
  // issues, and a transform that changes its input could make that second parse succeed.
  if ('transform' in def || def.type === 'lazy') return false;
  // Skip `defaultValue`, because reading it would call the model's function that computes the default.
  return Object.keys(def).every(
    (field) => field === 'defaultValue' || isCompilable(Object(def)[field], seen),
  );
}
