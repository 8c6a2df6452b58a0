import { type ZodType, z } from 'zod';
import { fingerprintOf } from './fingerprint.js';
import type { SchemaOutline } from './model-outline.js';

export function schemaOutline(schema: ZodType): SchemaOutline {
  // JSON Schema leaves out refinements and transforms, so their source text is added.
  const functions: unknown[] = [];
  let transforms = false;
  const visit = ({ zodSchema }: { zodSchema: z.core.$ZodType }) => {
    const { type, checks = [], out, transform } = Object(zodSchema._zod.def);
    transforms ||= type === 'pipe' || type === 'transform';
    const refinements = checks.map((check: z.core.$ZodCheck) => Object(check._zod.def).fn);
    functions.push(...[transform, out?._zod.def.transform, ...refinements].filter(Boolean));
  };
  try {
    const shape = z.toJSONSchema(schema, {
      io: 'input',
      unrepresentable: 'any',
      // An empty registry leaves out the descriptions.
      metadata: z.registry(),
      override(context) {
        visit(context);
        // Leave defaults out of the fingerprint, because a function may compute a different one each time.
        delete context.jsonSchema.default;
        delete context.jsonSchema._prefault;
      },
    });
    return { fingerprint: fingerprintOf(shape, functions), transforms };
  } catch {
    // A schema that cannot be converted is treated as unchanged, and is still tried on the latest events.
    return { fingerprint: '', transforms };
  }
}
