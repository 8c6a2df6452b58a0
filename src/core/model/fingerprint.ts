import { xxHash32 } from '../hash.js';

/**
 * Hashes the parts into eight hexadecimal digits. For a function, it hashes the source text, without white space
 * because that depends on the compiler. A change in another function that it calls goes unnoticed.
 */
export function fingerprintOf(...parts: readonly unknown[]): string {
  const text = JSON.stringify(parts, (_, part) =>
    typeof part === 'function' ? String(part).replace(/\s+/g, '') : part,
  );
  return xxHash32(new TextEncoder().encode(text)).toString(16).padStart(8, '0');
}
