import { z } from 'zod';

/**
 * Accepts arguments as assistants send them: `null` or an empty text for one that they leave out, a number, flag or object
 * as JSON text, and a numeric id as a number. The schema that the tool lists stays the same.
 */
export function lenient(input: z.ZodObject) {
  const fields = new Map<string, z.ZodType>(Object.entries(input.shape));
  return z.preprocess((given) => {
    if (typeof given !== 'object' || given === null) return given;
    return Object.fromEntries(
      Object.entries(given).map(([name, value]) => {
        const field = fields.get(name);
        return [name, field === undefined ? value : asMeant(value, field)];
      }),
    );
  }, input);
}

/**
 * Returns the first interpretation of a value that fits the field. If none fits, returns the value itself, so that the
 * error describes what was sent.
 */
function asMeant(value: unknown, field: z.ZodType): unknown {
  const readings = value === null || value === '' ? [undefined] : [value, ...otherReadings(value)];
  const at = readings.findIndex((reading) => field.safeParse(reading).success);
  return at === -1 ? value : readings[at];
}

function otherReadings(value: unknown): unknown[] {
  // Convert only safe integers. A larger number may have lost digits, and would be another customer's id.
  if (Number.isSafeInteger(value)) return [String(value)];
  if (typeof value !== 'string') return [];
  try {
    return [JSON.parse(value) ?? undefined];
  } catch {
    return [];
  }
}
