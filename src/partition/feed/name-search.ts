import { asBuffer, latin1Text } from '../../lib/binary/bytes.js';

/** With more names, one pattern is faster than a search for each. */
const SEARCHED_NAMES_MAX = 3;

/**
 * Returns a test of whether bytes contain one of the names. If they do not, the key or commit need not be decoded.
 * Without names, everything passes.
 */
export function nameSearch(names: ReadonlySet<string>): (bytes: Uint8Array) => boolean {
  const encoded = [...names].map((name) => Buffer.from(name));
  if (encoded.length === 0) return () => true;
  if (encoded.length <= SEARCHED_NAMES_MAX)
    return (bytes) => encoded.some((name) => asBuffer(bytes).includes(name));
  const pattern = new RegExp(encoded.map((name) => latin1Text(name).replace(/\W/g, '\\$&')).join('|'));
  return (bytes) => pattern.test(latin1Text(bytes));
}
