import { shorten } from '../text/shorten.js';
import { jsonPath } from './json-path.js';

/** A JSON text contains something that a JavaScript value would lose or change. */
export class InexactJsonError extends Error {
  override readonly name = 'InexactJsonError';
  /** Like `items[0].price`; empty for the value as a whole. */
  readonly path: string;
  /** Without the path: `is 9007199254740993, which …`. */
  readonly reason: string;

  constructor(fields: readonly PropertyKey[], reason: string) {
    const path = shorten(jsonPath(fields), 200);
    super(`${path === '' ? 'it' : path} ${reason}`);
    this.path = path;
    this.reason = reason;
  }
}

/**
 * `JSON.parse` for users' input. It refuses numbers that would be rounded, and duplicate fields, of which only the last
 * would survive.
 *
 * @throws SyntaxError, InexactJsonError
 */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (mayBeInexact(text, value)) checkParts(text, checkNumber);
  return value;
}

/**
 * Refuses lone surrogates, which remain when a text is truncated inside an emoji. JSON can express them but UTF-8
 * cannot, and parsers in many languages fail on them.
 *
 * @param text valid JSON
 * @throws InexactJsonError
 */
export function checkWholeCharacters(text: string): void {
  // Every escaped surrogate begins like this, whether alone or in a pair.
  if (/\\u[dD]/.test(text)) checkParts(text, checkString);
}

/**
 * `JSON.parse` for data that can no longer be refused. A number that would be rounded becomes a string of its digits.
 */
export function parseKeepingDigits(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!hasLongNumber(text)) return value;
  const isKept = (token: string) => !/^[-\d]/.test(token) || isExactNumber(token);
  return JSON.parse(text.replace(TOKEN, (token) => (isKept(token) ? token : `"${token}"`)));
}

/** A quick test, false for nearly all texts. If it is false, no number would be rounded. */
export function hasLongNumber(text: string): boolean {
  return LONG_NUMBER.test(text);
}

/**
 * Nesting depth of JSON in a body, a command's argument or a configuration file. Past this limit, the status is 400,
 * or an error of the command.
 * `JSON.stringify` and other recursive code run out of stack at a few thousand levels.
 */
const INPUT_DEPTH_MAX = 1000;

/** Refuses a text that is too deep to process. Its parts may have lower limits. @throws InexactJsonError */
export function checkInputDepth(text: string): void {
  if (isNestedDeeper(text, INPUT_DEPTH_MAX))
    throw new InexactJsonError([], `is nested more than ${INPUT_DEPTH_MAX} levels deep: flatten it`);
}

/** Whether a JSON text nests arrays and objects deeper than `depthMax`. Takes linear time for any text. */
export function isNestedDeeper(text: string, depthMax: number): boolean {
  if (text.length <= depthMax) return false;
  if (countUpTo(text, '[', depthMax + 1) + countUpTo(text, '{', depthMax + 1) <= depthMax) return false;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === ']' || character === '}') depth--;
    else if ((character === '[' || character === '{') && ++depth > depthMax) return true;
  }
  return false;
}

function countUpTo(text: string, character: string, countMax: number): number {
  let count = 0;
  for (let at = text.indexOf(character); at !== -1 && count < countMax; at = text.indexOf(character, at + 1))
    count++;
  return count;
}

/** Matches 16 digits or a three-digit exponent where a number may begin. It can also match inside strings. */
const LONG_NUMBER = /(?:^|[[:,\s])-?\d(?:[\d.]{15}|[\d.]*[eE][+-]?\d{3})/;

/** Whether parsing may have rounded a number or dropped a duplicate field. This is much faster than the full check. */
function mayBeInexact(text: string, value: unknown): boolean {
  return hasLongNumber(text) || nameCount(text) !== fieldCount(value, 0);
}

const QUOTE = 34;
const SPACE = 32;
const ZERO = 48;

/** Counts field names in the text. `\":` inside a string counts too, which only causes a needless full check. */
function nameCount(text: string): number {
  let count = 0;
  for (let colon = text.indexOf(':'); colon !== -1; colon = text.indexOf(':', colon + 1)) {
    let before = colon - 1;
    while (text.charCodeAt(before) <= SPACE) before--;
    if (text.charCodeAt(before) === QUOTE) count++;
  }
  return count;
}

/** Deeper values get the full check, which needs no recursion. */
const COUNTED_DEPTH_MAX = 100;

function fieldCount(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null || depth > COUNTED_DEPTH_MAX) return 0;
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value) count += fieldCount(item, depth + 1);
  } else {
    // This runs for every append, so it creates no list of keys.
    for (const name in value) count += 1 + fieldCount((value as Record<string, unknown>)[name], depth + 1);
  }
  return count;
}

/** Matches strings, numbers and punctuation. The other tokens do not matter here. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|[{}[\],]/g;

interface Container {
  /** The field names of an object so far; undefined for an array. */
  readonly names: Set<string> | undefined;
  /** The current field or index; undefined before a name. */
  field: string | number | undefined;
}

/** Why a string or a number cannot be kept; undefined when it can. */
type PartCheck = (token: string) => string | undefined;

/** Checks every token of a text, which must be valid JSON. @throws InexactJsonError */
function checkParts(text: string, check: PartCheck): void {
  const open: Container[] = [];
  const refuse = (reason: string): never => {
    throw new InexactJsonError(
      open.flatMap(({ field }) => field ?? []),
      reason,
    );
  };
  for (const [token] of text.matchAll(TOKEN)) {
    const inside = open.at(-1);
    if (token === '{') open.push({ names: new Set(), field: undefined });
    else if (token === '[') open.push({ names: undefined, field: 0 });
    else if (token === '}' || token === ']') open.pop();
    else if (token === ',') inside!.field = inside!.names ? undefined : (inside!.field as number) + 1;
    else {
      const isNew = inside === undefined || !token.startsWith('"') || beginField(inside, token);
      if (!isNew) refuse('is there twice, and only the last would be kept');
      const reason = check(token);
      if (reason !== undefined) refuse(reason);
    }
  }
}

function checkNumber(token: string): string | undefined {
  if (token.startsWith('"') || isExactNumber(token)) return undefined;
  return `is ${shorten(token, 60)}, which a number cannot hold exactly: write it as text, in quotes`;
}

function checkString(token: string): string | undefined {
  if (!token.startsWith('"') || textOf(token).isWellFormed()) return undefined;
  return 'has half of a surrogate pair: a text was cut within a character';
}

function textOf(token: string): string {
  return token.includes('\\') ? JSON.parse(token) : token.slice(1, -1);
}

/** Handles a string, which is a field name or a value. @returns false for a duplicate name */
function beginField(inside: Container, token: string): boolean {
  const { names } = inside;
  if (names === undefined || inside.field !== undefined) return true;
  const text = textOf(token);
  inside.field = text;
  if (names.has(text)) return false;
  names.add(text);
  return true;
}

/** The highest precision that `toPrecision` accepts. */
const DIGITS_MAX = 100;
/** Other languages print a double with this many digits: 0.10000000000000001 is 0.1. */
const DOUBLE_DIGITS = 17;
/** Below this, further digits of a double's binary fraction carry no information. */
const SMALL_NUMBER_MAX = 1e9;

/**
 * Whether JavaScript writes the number again with the digits that it has here. That a double can hold it is not enough:
 * 2^60 is written as 1152921504606847000.
 */
export function isExactNumber(written: string): boolean {
  const number = Number(written);
  if (!Number.isFinite(number)) return false;
  const digits = significantDigits(written);
  if (digits === '' || digits === significantDigits(String(number))) {
    // From 1e21 on it is printed with an exponent, and other languages would read the integer as a double.
    return Math.abs(number) < 1e21 || !/^-?\d+$/.test(written) || BigInt(number) === BigInt(written);
  }
  const isWhole = Math.abs(number) > Number.MAX_SAFE_INTEGER && !/[eE]/.test(written);
  const digitsMax = Math.abs(number) < SMALL_NUMBER_MAX ? DIGITS_MAX : DOUBLE_DIGITS;
  if (isWhole || digits.length > digitsMax) return false;
  return digits === significantDigits(number.toExponential(digits.length - 1));
}

function significantDigits(number: string): string {
  const digits = number.split(/[eE]/, 1)[0]!.replace(/^[-0.]+|\./g, '');
  let end = digits.length;
  // /0+$/ would take quadratic time.
  while (digits.charCodeAt(end - 1) === ZERO) end--;
  return digits.slice(0, end);
}
