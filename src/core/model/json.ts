import { temporalTypeOf } from '../../lib/time/temporal.js';

/** A value that can be written as JSON and read back unchanged. */
export type JsonValue =
  null | boolean | number | string | readonly JsonValue[] | { readonly [field: string]: JsonValue };

/**
 * Recursive walks of JSON, ours and the engine's, must not exhaust the stack.
 * @limit common Nesting depth of an event's data, its metadata or a value. `INVALID_EVENT` for an event,
 * `INVALID_ARGUMENT` for a value.
 */
export const JSON_DEPTH_MAX = 100;

/** Says where and why a value is not JSON. */
export class NotJsonError extends Error {
  override readonly name = 'NotJsonError';
  /** The outermost key first. It is built while the error unwinds, so valid values pay nothing for it. */
  readonly path: PropertyKey[] = [];
}

/**
 * Returns a copy that survives JSON unchanged: undefined fields are dropped, and -0 becomes 0.
 * @throws NotJsonError for a value that JSON would change silently: Date, Map, NaN, bigint, undefined in an array, …
 */
export function toJson(value: unknown): JsonValue {
  try {
    return copy(value, 0);
  } catch (thrown) {
    throw thrown instanceof NotJsonError ? (circular(value, thrown.path) ?? thrown) : thrown;
  }
}

/** A value that is nested too deeply may be circular. If so, the error's path ends where the cycle closes. */
function circular(value: unknown, path: readonly PropertyKey[]): NotJsonError | undefined {
  if (path.length <= JSON_DEPTH_MAX) return undefined;
  const ancestors = new Set<unknown>();
  let current = value;
  for (const [depth, field] of path.entries()) {
    ancestors.add(current);
    current = (current as Record<PropertyKey, unknown>)[field];
    if (!ancestors.has(current)) continue;
    const error = new NotJsonError('is a circular reference, which JSON cannot hold');
    error.path.push(...path.slice(0, depth + 1));
    return error;
  }
  return undefined;
}

function copy(value: unknown, depth: number): JsonValue {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return copyNumber(value);
  // This allows one level more than the limit: earlier releases stored such data, and it must still fold. Appends are
  // checked as text.
  if (depth > JSON_DEPTH_MAX) throw new NotJsonError(`is nested more than ${JSON_DEPTH_MAX} levels deep`);
  if (Array.isArray(value)) return copyArray(value, depth);
  if (typeof value === 'object' && isPlainObject(value)) return copyObject(value, depth);
  throw new NotJsonError(`is ${describe(value)}, which JSON cannot hold`);
}

function copyNumber(value: number): number {
  if (!Number.isFinite(value)) throw new NotJsonError(`is ${value}, which JSON cannot hold`);
  return value === 0 ? 0 : value;
}

function copyArray(items: readonly unknown[], depth: number): JsonValue {
  const copied: JsonValue[] = [];
  // `map` would skip holes.
  for (let at = 0; at < items.length; at++) copied.push(copyWithin(items[at], at, depth + 1));
  return copied;
}

function copyObject(value: object, depth: number): JsonValue {
  const fields: Record<string, JsonValue> = {};
  for (const field of Object.keys(value)) {
    const content = (value as Record<string, unknown>)[field];
    if (content !== undefined || field === '__proto__') fields[field] = copyWithin(content, field, depth + 1);
  }
  return fields;
}

function copyWithin(content: unknown, field: string | number, depth: number): JsonValue {
  try {
    // Assigning to `__proto__` would set the copy's prototype.
    if (field === '__proto__') throw new NotJsonError('is a name that is not allowed');
    return copy(content, depth);
  } catch (thrown) {
    if (thrown instanceof NotJsonError) thrown.path.unshift(field);
    throw thrown;
  }
}

/** False for an instance of a class, which JSON would turn into a plain object. */
export function isPlainObject(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return true;
  // A model file may run in a context with its own `Object`, so check one level further.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function describe(value: unknown): string {
  if (typeof value !== 'object' || value === null)
    return value === undefined ? 'undefined' : `a ${typeof value}`;
  return `a ${temporalTypeOf(value) ?? (value.constructor?.name || 'class instance')}`;
}
