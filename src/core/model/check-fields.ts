import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { similarName } from '../../lib/text/similar-name.js';
import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { NotJsonError, toJson } from './json.js';

/**
 * Checks for the fields of a definition, which may come from plain JavaScript. Each throws an INVALID_MODEL that names
 * the place, the mistake and what is expected.
 */

/** The wire format stores versions in 32 bits. */
export const VERSION_MAX = 2 ** 32 - 1;

export function name(where: string, field: string, value: unknown): string {
  // These characters take one byte each, so the length is also the size.
  if (
    typeof value === 'string' &&
    /^[A-Za-z0-9_-]+$/.test(value) &&
    value.length <= LIMITS.aggregateTypeBytesMax
  ) {
    return value;
  }
  throw invalidModel(
    where,
    `${field} must be 1 to ${LIMITS.aggregateTypeBytesMax} of a-z 0-9 _ - and A-Z, but is ${show(value)}`,
  );
}

export function frozenJson(where: string, field: string, value: unknown): unknown {
  try {
    return deepFreeze(toJson(value));
  } catch (thrown) {
    if (!(thrown instanceof NotJsonError)) throw thrown;
    throw invalidModel(where, `${[field, ...thrown.path].map(String).join('.')} ${thrown.message}`);
  }
}

export function object(where: string, value: unknown): Record<string, unknown> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return value as Record<string, unknown>;
  throw invalidModel(where, `must be an object, but is ${show(value)}`);
}

export function onlyFields(where: string, fields: Record<string, unknown>, allowed: readonly string[]): void {
  for (const field of Object.keys(fields)) {
    if (allowed.includes(field)) continue;
    const meant = similarName(field, allowed);
    const hint = meant === undefined ? `It takes: ${allowed.join(', ')}` : `Did you mean '${meant}'?`;
    throw invalidModel(where, `there is no '${field}'. ${hint}`);
  }
}

export function integer(where: string, name: string, value: unknown, max: number): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 1 && value <= max) return value;
  throw invalidModel(where, `${name} must be an integer from 1 to ${max}, but is ${show(value)}`);
}

export function show(value: unknown): string {
  return typeof value === 'string' ? `'${value}'` : String(value);
}

export function invalidModel(where: string, what: string): RingfoldError {
  return new RingfoldError('INVALID_MODEL', `${where}: ${what}`, { details: { where } });
}

/** An optional field that is false by default. */
export function flag(where: string, field: string, value: unknown = false): boolean {
  if (typeof value === 'boolean') return value;
  throw invalidModel(where, `${field} must be true or false, but is ${show(value)}`);
}
