import { checkCustomerId } from '../core/check-names.js';
import { RingfoldError } from '../core/errors.js';
import { shorten } from '../lib/text/shorten.js';
import { similarName } from '../lib/text/similar-name.js';
import { parseMoment } from '../lib/time/moment.js';
import { noInstantText, temporalText, temporalTypeOf } from '../lib/time/temporal.js';
import type { RevisionInput, TimeInput } from './call-types.js';

const SHOWN_LENGTH_MAX = 100;

/** A wrong argument, found before anything is sent. */
export function invalid(message: string, cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message, { cause });
}

/** Formats an argument for a message, shortened to fit. */
export function shown(value: unknown): string {
  return shorten(typeof value === 'string' ? `'${value}'` : textOf(value), SHOWN_LENGTH_MAX);
}

function textOf(value: unknown): string {
  try {
    const type = temporalTypeOf(value);
    return type === undefined ? String(value) : `the ${type} ${value}`;
  } catch {
    // `String` throws for some values, such as an object without a prototype.
    return `a value of type ${typeof value} that has no text`;
  }
}

/**
 * Runs code that reads arguments. Getters, proxies and `toString` of the caller may throw anything.
 *
 * @throws INVALID_ARGUMENT in place of any error that is not a RingfoldError
 */
export function checkedArguments<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (thrown) {
    throw argumentError(thrown);
  }
}

/** The error for anything that was thrown while arguments were read. */
export function argumentError(thrown: unknown): RingfoldError {
  if (thrown instanceof RingfoldError) return thrown;
  return invalid(`an argument cannot be read: ${reasonOf(thrown)}`, thrown);
}

/** Describes any thrown value for a message. */
export function reasonOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : shown(thrown);
}

/**
 * Refuses unknown options. Otherwise a misspelt `expected` would append without its check.
 *
 * @throws INVALID_ARGUMENT
 */
export function checkOptionNames(options: object, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null) {
    throw invalid(`expected an object with ${known.join(', ')}, not ${shown(options)}`);
  }
  for (const name of Object.keys(options)) {
    if (!known.includes(name)) throw invalid(`there is no option ${shown(name)}; ${meantAmong(known, name)}`);
  }
}

/** Refuses unknown fields, which would otherwise be dropped silently. @throws INVALID_ARGUMENT */
export function checkFieldNames(value: object, known: readonly string[], what: string): void {
  for (const name of Object.keys(value)) {
    if (!known.includes(name))
      throw invalid(`${what} has no member ${shown(name)}; ${meantAmong(known, name)}`);
  }
}

function meantAmong(known: readonly string[], name: string): string {
  const similar = similarName(name, known);
  return similar === undefined ? `there are ${known.join(', ')}` : `did you mean ${similar}?`;
}

/** @throws INVALID_ARGUMENT */
export function checkArray(value: unknown, what: string): void {
  if (!Array.isArray(value)) throw invalid(`${what} must be an array, not ${shown(value)}`);
}

/** @throws INVALID_ARGUMENT */
export function checkText(value: unknown, what: string): asserts value is string {
  if (typeof value !== 'string') throw invalid(`${what} must be a string, not ${shown(value)}`);
}

/** @throws INVALID_ARGUMENT unless it is a whole number from 0 to 2^53 - 1 */
export function revisionNumber(revision: RevisionInput, what: string): number {
  const isNumber = typeof revision === 'bigint' || typeof revision === 'number';
  const number = isNumber ? Number(revision) : Number.NaN;
  if (!Number.isSafeInteger(number) || number < 0) {
    throw invalid(`${what} must be a whole number of at least 0, not ${shown(revision)}`);
  }
  return number;
}

/** @throws INVALID_ARGUMENT unless it is a whole number of at least 1, or Infinity */
export function checkLimit(limit: number): void {
  if (limit !== Number.POSITIVE_INFINITY && !(Number.isSafeInteger(limit) && limit > 0)) {
    throw invalid(`limit must be a whole number of at least 1, not ${shown(limit)}; leave it out for all`);
  }
}

/** @throws INVALID_ARGUMENT unless it is one of them */
export function checkOneOf<Value>(value: Value, allowed: readonly Value[], what: string): void {
  if (!allowed.includes(value)) {
    throw invalid(`${what} must be one of ${allowed.join(', ')}, not ${shown(value)}`);
  }
}

/** Milliseconds since 1970 of a time. @throws INVALID_ARGUMENT */
export function timeMs(time: TimeInput, what: string, parse: (text: string) => Date = parseMoment): number {
  const text = typeof time === 'string' ? time : timeTextOf(time, what);
  if (text !== undefined) return textMs(text, what, parse);
  const milliseconds = time instanceof Date ? time.getTime() : Number.NaN;
  if (Number.isNaN(milliseconds)) {
    throw invalid(
      `${what} must be a valid Date, a Temporal.Instant or a text like 2026-01-31T10:15:00Z, not ${shown(time)}`,
    );
  }
  return milliseconds;
}

/** Returns the text of a Temporal value, and undefined for any other. @throws INVALID_ARGUMENT if it is no time */
export function timeTextOf(value: unknown, what: string): string | undefined {
  const type = temporalTypeOf(value);
  if (type === undefined) return undefined;
  const text = temporalText(value);
  if (text === undefined) throw invalid(`${what} ${noInstantText(type)}`);
  return text;
}

function textMs(text: string, what: string, parse: (text: string) => Date): number {
  try {
    return parse(text).getTime();
  } catch (thrown) {
    throw invalid(`${what} ${reasonOf(thrown)}, not ${shown(text)}`, thrown);
  }
}

/** @throws INVALID_ARGUMENT unless the argument is a valid customer id */
export function checkedId(customerId: string): string {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  return customerId;
}
