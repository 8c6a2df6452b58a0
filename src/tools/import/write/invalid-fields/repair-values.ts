import type { z } from 'zod';
import { customerEvents } from '../../../../core/shop/customer-events.js';
import { countryCode } from '../../../../lib/text/countries.js';
import { labelOf } from '../../../../sources/labels-and-booleans.js';

const SCHEMAS: ReadonlyMap<string, z.ZodType> = new Map(
  Object.entries(customerEvents).map(([name, schema]) => [
    name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
    schema,
  ]),
);
const LABELS: ReadonlySet<string> = new Set(['method', 'purpose', 'channel']);
const COUNTS: ReadonlySet<string> = new Set(['amountMinor', 'itemCount', 'points', 'quantity']);
/** Each round repairs all reported problems, but dropping a field can cause a new one in the next round. */
const ROUNDS_MAX = 5;

/**
 * Converts the data of a built-in customer event to the form that the model needs: `usd` becomes `USD`, `"2"` becomes
 * 2, and an empty field is dropped.
 * @returns undefined if there is nothing to repair, or the meaning is unclear
 */
export function repairedData(type: string, data: unknown): unknown {
  const schema = SCHEMAS.get(type);
  if (schema === undefined || !isObject(data)) return undefined;
  let repaired: unknown = data;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const result = schema.safeParse(repaired);
    if (result.success) return repaired === data ? undefined : repaired;
    for (const { path, code } of result.error.issues) {
      if (path.length === 0 || code === 'unrecognized_keys') return undefined;
      const value = valueAt(repaired, path);
      const better = repairedValue(String(path.at(-1)), value);
      if (better === value) return undefined;
      repaired = replaced(repaired, path, better);
    }
  }
  return undefined;
}

/** What the built-in model finds wrong with an event's data. Empty for a type that it does not have. */
export function issuesOf(type: string, data: unknown): readonly z.core.$ZodIssue[] {
  return SCHEMAS.get(type)?.safeParse(data).error?.issues ?? [];
}

/** Whether an event's data may need a repair. This is far quicker than validating it against the model. */
export function looksOdd(data: unknown): boolean {
  if (Array.isArray(data)) return data.some(looksOdd);
  if (!isObject(data)) return false;
  for (const name in data) {
    const value = data[name];
    if (value === null || value === '') return true;
    if (typeof value === 'object' ? looksOdd(value) : isOdd(name, value)) return true;
  }
  return false;
}

function isOdd(name: string, value: unknown): boolean {
  if (COUNTS.has(name)) return typeof value !== 'number';
  if (typeof value !== 'string') return true;
  if (name === 'currency') return !/^[A-Z]{3}$/.test(value);
  if (name === 'country') return value.length !== 2;
  if (name === 'email') return value.includes(' ');
  return LABELS.has(name) && !/^[a-z0-9][a-z0-9._:-]*$/.test(value);
}

/** Returns undefined to drop the field, or the same value if it cannot be repaired. */
function repairedValue(name: string, value: unknown): unknown {
  if (value === null || value === '') return undefined;
  if (COUNTS.has(name))
    return typeof value === 'string' && /^\s*\d{1,15}\s*$/.test(value) ? Number(value) : value;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? String(value) : value;
  if (typeof value !== 'string') return value;
  if (name === 'currency') return /^\s*[a-z]{3}\s*$/i.test(value) ? value.trim().toUpperCase() : value;
  if (name === 'country') return countryCode(value) ?? value;
  if (LABELS.has(name)) return labelOf(value) || value;
  return value.trim();
}

export function valueAt(value: unknown, path: readonly PropertyKey[]): unknown {
  let found = value;
  for (const field of path) found = typeof found === 'object' ? Object(found)[field] : undefined;
  return found;
}

function replaced(value: unknown, [field, ...rest]: readonly PropertyKey[], better: unknown): unknown {
  if (field === undefined) return better;
  if (Array.isArray(value)) return value.with(Number(field), replaced(value[Number(field)], rest, better));
  const { [String(field)]: old, ...others } = value as Record<string, unknown>;
  const changed = replaced(old, rest, better);
  return changed === undefined ? others : { ...(value as object), [String(field)]: changed };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
