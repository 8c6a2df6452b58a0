/** Reads what a zod schema allows, as JSON Schema. */
import { z } from 'zod';

export type Shape = z.core.JSONSchema.JSONSchema & { isListItem?: boolean; patternFlags?: string };

/** Converts a schema to JSON Schema. A missing or unreadable one gives the empty shape, which allows anything. */
export function shapeOf(schema: z.ZodType | undefined): Shape {
  try {
    return schema === undefined
      ? {}
      : z.toJSONSchema(schema, { unrepresentable: 'any', override: keepFlags });
  } catch {
    // The schema comes from a version of zod that this one cannot read.
    return {};
  }
}

/**
 * Stores a pattern's flags in `patternFlags`. JSON Schema has no place for them, and they change what the pattern
 * matches.
 */
function keepFlags({ zodSchema, jsonSchema }: { zodSchema: z.core.$ZodType; jsonSchema: Shape }): void {
  for (const { _zod } of [zodSchema, ...(zodSchema._zod.def.checks ?? [])]) {
    const { pattern } = _zod.def as { pattern?: RegExp };
    if (pattern?.flags && pattern.source === jsonSchema.pattern) jsonSchema.patternFlags = pattern.flags;
  }
}

export function matchesPattern({ pattern = '', patternFlags }: Shape, text: string): boolean {
  return new RegExp(pattern, patternFlags).test(text);
}
