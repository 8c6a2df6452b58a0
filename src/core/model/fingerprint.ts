import { xxHash32 } from '../hash.js';

/**
 * Hashes the parts into eight hexadecimal digits. A function counts by its source text without white space, which
 * depends on the compiler. The functions that it calls do not count.
 */
export function fingerprintOf(...parts: readonly unknown[]): string {
  const text = JSON.stringify(parts, (_, part) =>
    typeof part === 'function' ? String(part).replace(/\s+/g, '') : part,
  );
  return xxHash32(new TextEncoder().encode(text)).toString(16).padStart(8, '0');
}
