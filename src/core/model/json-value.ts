/** Reads states as the JSON that lookups return: an undefined field counts as absent. */

/** Field names, the outermost first. List indexes are written as text. */
export type ValuePath = readonly string[];

/** Returns the value at a path, or undefined if there is none. */
export function valueAt(state: unknown, path: ValuePath): unknown {
  let value = state;
  for (const field of path) {
    value = fieldOf(value, field);
    if (value === undefined) return undefined;
  }
  return value;
}

export function fieldOf(value: unknown, field: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, field)) return undefined;
  // The `length` of a list is not part of its JSON.
  if (Array.isArray(value) && field === 'length') return undefined;
  return (value as Record<string, unknown>)[field];
}

export type JsonObject = Readonly<Record<string, unknown>>;

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether two values have the same JSON, in any order of fields. */
export function isSameJson(one: unknown, other: unknown): boolean {
  // Folds reuse unchanged objects, so this settles most of a state at once.
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (Array.isArray(one) || Array.isArray(other)) return isSameList(one, other);
  return isWithin(one as JsonObject, other as JsonObject) && isWithin(other as JsonObject, one as JsonObject);
}

function isSameList(one: unknown, other: unknown): boolean {
  if (!Array.isArray(one) || !Array.isArray(other) || one.length !== other.length) return false;
  return one.every((item, at) => isSameJson(item, other[at]));
}

/** Whether every field of `one` has the same value in `other`. */
function isWithin(one: JsonObject, other: JsonObject): boolean {
  for (const field of Object.keys(one)) {
    if (!isSameJson(one[field], fieldOf(other, field))) return false;
  }
  return true;
}
