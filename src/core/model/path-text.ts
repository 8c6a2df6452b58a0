import { shorten } from '../../lib/text/shorten.js';
import { RingfoldError } from '../errors.js';
import type { ValuePath } from './json-value.js';

/** A field name that can be written without quotes. */
const PLAIN_NAME = /[^.[\]"]+/y;
const INDEX = /\[(\d+)\]/y;
const QUOTED_NAME = /\[("(?:[^"\\]|\\.)*")\]/y;
const SHOWN_LENGTH_MAX = 100;

/**
 * Splits a path like `profile.email`, `items[0].sku` or `consents["e.mail"]`. An empty text is the empty path.
 * @throws INVALID_ARGUMENT
 */
export function parsePath(text: string): ValuePath {
  const path: string[] = [];
  let at = 0;
  const taken = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match === null) return undefined;
    at = pattern.lastIndex;
    return match[1] ?? match[0];
  };
  while (at < text.length) {
    const bracketed = taken(INDEX) ?? unquoted(taken(QUOTED_NAME));
    const hasDot = bracketed === undefined && path.length > 0 && text[at] === '.';
    if (hasDot) at++;
    const field = bracketed ?? (hasDot || path.length === 0 ? taken(PLAIN_NAME) : undefined);
    if (field === undefined) throw invalidPath(text, at);
    path.push(field);
  }
  return path;
}

/** The inverse of `parsePath`. */
export function pathText(path: ValuePath): string {
  return path.map((field, at) => (at === 0 ? firstText(field) : laterText(field))).join('');
}

function firstText(field: string): string {
  return isPlain(field) ? field : `[${JSON.stringify(field)}]`;
}

function laterText(field: string): string {
  if (/^\d+$/.test(field)) return `[${field}]`;
  return isPlain(field) ? `.${field}` : `[${JSON.stringify(field)}]`;
}

function isPlain(field: string): boolean {
  PLAIN_NAME.lastIndex = 0;
  return PLAIN_NAME.exec(field)?.[0] === field;
}

function unquoted(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function invalidPath(text: string, at: number): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `the path '${shorten(text, SHOWN_LENGTH_MAX)}' cannot be read from character ${at + 1} on: ` +
      'write it like profile.email, items[0].sku or consents["e.mail"]',
  );
}
