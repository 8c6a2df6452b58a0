/** Parses a request so that one bad value does not cost its batch. `repairMessage` finds the marks that this leaves. */
import { isUtf8 } from 'node:buffer';
import { parseKeepingDigits } from '../../lib/json/exact-json.js';

/** Stands for `NaN` and `Infinity`, which Python writes into JSON. */
export const NOT_A_NUMBER = '\0NaN';
/** Stands for bytes that are not UTF-8. Half a surrogate pair is a broken character too. */
const BROKEN_CHARACTER = '\ud800';
/** Matches escapes and quotes, to know where the strings are. */
const TOKEN = /\\.|"|NaN|-?Infinity/g;

/**
 * A numeric id keeps all its digits, because rounding it would name another customer.
 * @throws SyntaxError
 */
export function parseLeniently(bytes: Buffer): unknown {
  const text = isUtf8(bytes) ? bytes.toString() : bytes.toString().replaceAll('\ufffd', BROKEN_CHARACTER);
  try {
    return parseKeepingDigits(text);
  } catch {
    return parseKeepingDigits(withMarkedNumbers(text));
  }
}

function withMarkedNumbers(text: string): string {
  let isInString = false;
  return text.replace(TOKEN, (token) => {
    if (token === '"') isInString = !isInString;
    else if (!isInString && !token.startsWith('\\')) return JSON.stringify(NOT_A_NUMBER);
    return token;
  });
}
