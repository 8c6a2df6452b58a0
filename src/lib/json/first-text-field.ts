import { asBuffer } from '../binary/bytes.js';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/**
 * Reads the first field of a JSON object without parsing the rest. Returns undefined unless it has this name and is a
 * text without escapes, written as `JSON.stringify` writes it.
 * @param name in ASCII
 */
export function firstTextField(json: Uint8Array, name: string): string | undefined {
  const head = `{"${name}":"`;
  for (let at = 0; at < head.length; at++) if (json[at] !== head.charCodeAt(at)) return undefined;
  for (let at = head.length; at < json.length && json[at] !== BACKSLASH; at++)
    if (json[at] === QUOTE) return asBuffer(json).toString('utf8', head.length, at);
  return undefined;
}
