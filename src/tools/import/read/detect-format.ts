import { RECORD_SEPARATOR, withoutLastCommas } from '../../../sources/json-record.js';
import type { ImportFormat } from '../option-values.js';

/** A code fence or a comment, as in JSON that was copied from a chat or a README. */
const PREAMBLE = /^\s*(?:(?:```|\/\/)[^\r\n"[{]*[\r\n]\s*)?/;

/** Guesses the format from the file's cleaned beginning, then from its name. The default is CSV. */
export function guessFormat(fileName: string, text: string): ImportFormat {
  const [first = '', second] = text
    .split(/\r\n?|\n/)
    .filter((line) => line.trim() !== '' && !line.startsWith('```'));
  if (text.startsWith('[')) return 'json';
  if (/^\s*\{/.test(first)) return isSpread(first, second) ? 'json' : 'jsonl';
  if (/^\s*\d{5}\s+(?:\d{4}\s+)?\d{8}\s/.test(first)) return 'cdnow';
  if (/\.(jsonl|ndjson)(\.gz)?$/i.test(fileName)) return 'jsonl';
  return 'csv';
}

/** Removes a byte-order mark, a preamble and the record separators of RFC 7464. */
export function cleaned(beginning: string): string {
  return beginning.replaceAll(RECORD_SEPARATOR, '').replace(PREAMBLE, '');
}

/** Detects an object that spans lines: the first line is not JSON, and the second does not start another object. */
function isSpread(first: string, second: string | undefined): boolean {
  if (second === undefined || /^\s*\{\s*"/.test(second)) return false;
  try {
    JSON.parse(withoutLastCommas(first));
    return false;
  } catch {
    return true;
  }
}
