import { isPlainObject } from './json.js';

/**
 * Deeply freezes the result of a fold, so that a later fold fails instead of changing objects that other customers'
 * states share. Unchanged parts are already frozen, so only new parts cost time.
 *
 * @param before the frozen state that the fold was given
 * @returns false if the value is not JSON; it may then be partly frozen
 */
export function freezeState(value: unknown, before: unknown): boolean {
  if (typeof value !== 'object') return isJsonPrimitive(value);
  return value === null || value === before || freezeObject(value, before);
}

function isJsonPrimitive(value: unknown): boolean {
  return typeof value === 'number'
    ? Number.isFinite(value)
    : typeof value === 'string' || typeof value === 'boolean';
}

/**
 * Already frozen objects whose contents have been checked. Such an object has moved within the state, or is a constant
 * that the author may have frozen only shallowly.
 */
const lookedThrough = new WeakSet<object>();

function freezeObject(value: object, before: unknown): boolean {
  const wasFrozen = Object.isFrozen(value);
  if (wasFrozen && lookedThrough.has(value)) return true;
  if (!freezeParts(value, before)) return false;
  if (wasFrozen) lookedThrough.add(value);
  else Object.freeze(value);
  return true;
}

function freezeParts(value: object, before: unknown): boolean {
  const isArray = Array.isArray(value);
  if (!isArray && !isPlainObject(value)) return false;
  // Unchanged fields keep their position, and reading them by position is much faster than by name.
  const parts: readonly unknown[] = isArray ? value : Object.values(value);
  const partsBefore = partsOf(before);
  for (let at = 0; at < parts.length; at++) {
    const part = parts[at];
    // JSON omits an undefined field, which reads the same afterwards. In a list it would become null.
    if (part === undefined && !isArray) continue;
    if (!freezeState(part, at < partsBefore.length ? partsBefore[at] : undefined)) return false;
  }
  return true;
}

function partsOf(before: unknown): readonly unknown[] {
  if (typeof before !== 'object' || before === null) return NO_PARTS;
  return Array.isArray(before) ? before : Object.values(before);
}

const NO_PARTS: readonly unknown[] = [];
