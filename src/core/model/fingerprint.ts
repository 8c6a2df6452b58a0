import { xxHash32 } from '../hash.js';
import { sourceTokens } from './source-tokens.js';

/** The source of an arrow function ends before its last comment. */
const INSERTED = /\/\*ringfold:(\w*)\*\/.*?(?:\/\*:ringfold\*\/|$)/g;

/** Marks one line of text that the loader puts into a function, in place of a word or of nothing. Fingerprints ignore it. */
export function insertedSource(text: string, replaced: string): string {
  return ` /*ringfold:${replaced}*/${text}/*:ringfold*/`;
}

/** Returns a function's source text without what the loader has inserted. */
export function authorSource(code: unknown): string {
  return String(code).replace(INSERTED, '$1');
}

/** Like `fingerprintOf`, but it ignores the layout and the comments. */
export function fingerprintOfCode(...functions: readonly unknown[]): string {
  return fingerprintOf(functions.map((code) => sourceTokens(String(code))));
}

/**
 * Hashes the parts into eight hexadecimal digits. For a function, it hashes the source text, without white space
 * because that depends on the compiler. A change in another function that it calls goes unnoticed.
 */
export function fingerprintOf(...parts: readonly unknown[]): string {
  const text = JSON.stringify(parts, (_, part) =>
    typeof part === 'function' ? authorSource(part).replace(/\s+/g, '') : part,
  );
  return xxHash32(new TextEncoder().encode(text)).toString(16).padStart(8, '0');
}
