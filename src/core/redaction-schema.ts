import { z } from 'zod';
import { APPEND_ID_BYTES } from './limits.js';

const json = z.string().refine(isJson, 'it is not JSON');

/** A `Redaction` in the files that list removals. */
export const REDACTION = z.object({
  aggregateType: z.string(),
  revision: z.int().min(0),
  appendIds: z
    .array(z.hex().length(2 * APPEND_ID_BYTES))
    .min(1)
    .readonly(),
  replacements: z.array(z.object({ path: z.array(z.string()).min(1).readonly(), json })).readonly(),
  atMs: z.int(),
  actor: z.string(),
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
