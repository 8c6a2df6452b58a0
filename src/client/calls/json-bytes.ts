import { RingfoldError } from '../../core/errors.js';
import { JSON_DEPTH_MAX, type JsonValue, NotJsonError, toJson } from '../../core/model/json.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { checkWholeCharacters, InexactJsonError } from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { temporalTypeOf } from '../../lib/time/temporal.js';
import { invalid } from '../check-arguments.js';

const PATH_LENGTH_MAX = 200;

/**
 * Like `JSON.stringify`, but refuses to silently turn NaN into null, a Map into {} or a Date into a text.
 *
 * @param what names the value in errors
 * @throws INVALID_EVENT for a value that would be stored as something else (details: `path`, `reason`)
 */
function jsonText(value: unknown, what: string): string {
  const text = JSON.stringify(isPlainJson(value, 0) ? value : jsonOf(value, what));
  checkCharacters(text, what);
  return text;
}

/** A fast path for `toJson` that makes no copy, since every append comes here. A value that fails may still be JSON. */
function isPlainJson(value: unknown, depth: number): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object' || depth > JSON_DEPTH_MAX) return false;
  if (Array.isArray(value)) {
    // `every` would skip holes.
    for (let at = 0; at < value.length; at++) if (!isPlainJson(value[at], depth + 1)) return false;
    return true;
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return false;
  for (const name in value) {
    const content = (value as Record<string, unknown>)[name];
    if (content !== undefined && !isPlainJson(content, depth + 1)) return false;
  }
  return true;
}

function jsonOf(value: unknown, what: string): JsonValue {
  try {
    return toJson(value);
  } catch (thrown) {
    if (!(thrown instanceof NotJsonError)) throw thrown;
    const { path, message } = thrown;
    const passed = valuesAlong(path, value);
    // A value that is nested too deeply may be a cycle.
    const again = passed.findIndex(
      (inside, depth) => typeof inside === 'object' && passed.indexOf(inside) < depth,
    );
    if (again !== -1)
      throw notJson(what, jsonPath(path.slice(0, again)), 'is an object that contains it', thrown);
    throw notJson(what, jsonPath(path), message, thrown, remedyFor(passed.at(-1)));
  }
}

/** Returns the values along a path, the outermost first. */
function valuesAlong(path: readonly PropertyKey[], value: unknown): unknown[] {
  const passed = [value];
  for (const field of path) passed.push((passed.at(-1) as Record<PropertyKey, unknown>)[field]);
  return passed;
}

function remedyFor(value: unknown): string {
  if (value instanceof Date) return '; write it with toISOString()';
  if (temporalTypeOf(value) !== undefined) return '; write it as text, with toString()';
  if (typeof value === 'bigint') return '; write it as text, with String()';
  if (typeof value === 'number') return '; leave it out when there is no number';
  if (value === undefined) return '; write null, or leave it out';
  return typeof value === 'object' ? '; use a plain object or an array' : '';
}

function checkCharacters(text: string, what: string): void {
  try {
    checkWholeCharacters(text);
  } catch (thrown) {
    if (!(thrown instanceof InexactJsonError)) throw thrown;
    throw notJson(what, thrown.path, thrown.reason, thrown);
  }
}

function notJson(what: string, path: string, reason: string, cause: Error, remedy = ''): RingfoldError {
  const shown = shorten(path, PATH_LENGTH_MAX);
  const place = shown === '' || shown.startsWith('[') ? `${what}${shown}` : `${what}.${shown}`;
  const details = { path: shown, reason };
  return new RingfoldError('INVALID_EVENT', `${place} ${reason}${remedy}`, { details, cause });
}

/** @throws INVALID_EVENT for a value that JSON cannot hold */
export function jsonBytes(value: unknown, what: string): Uint8Array {
  return utf8Bytes(jsonText(value, what));
}

/** Encodes a JSON object, or undefined as no bytes. @throws INVALID_ARGUMENT unless it is an object, INVALID_EVENT */
export function metadataBytes(metadata: unknown, what: string): Uint8Array {
  if (metadata === undefined) return NO_BYTES;
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) {
    throw invalid(`${what} must be an object`);
  }
  return jsonBytes(metadata, what);
}

/** @throws INTERNAL, because a node sends only valid JSON */
export function parsedJson(
  bytes: Uint8Array,
  what: string,
  parse: (text: string) => unknown = JSON.parse,
): unknown {
  try {
    return parse(utf8Text(bytes));
  } catch (cause) {
    throw new RingfoldError('INTERNAL', `the node sent ${what} that is not JSON`, { cause });
  }
}
