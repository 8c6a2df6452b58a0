import { hasLongNumber, InexactJsonError, isExactNumber, parseExactJson } from '../lib/json/exact-json.js';
import { BadLine } from './bad-line.js';

/** Matches a string, which is kept, or a trailing comma. */
const STRING_OR_TRAILING_COMMA = /("[^"\\]*(?:\\.[^"\\]*)*"?)|,(?=\s*[}\]])/g;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[\d.eE+-]*/g;
/** RFC 7464 puts this before each JSON text. */
export const RECORD_SEPARATOR = '\u001e';

/** Parses the object in a line of JSON. Ignores commas after the last field and after the object. */
export function parseRecord(text: string): object {
  const value = parse(text);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new BadLine('it is not a JSON object');
  }
  return value;
}

/** Quotes the numbers that a double cannot hold exactly, such as long ids, so that they keep all their digits. */
export function withLongNumbersQuoted(json: string): string {
  if (!hasLongNumber(json)) return json;
  const isTooLong = (token: string) =>
    /^-?\d+$/.test(token)
      ? !Number.isSafeInteger(Number(token))
      : /^-?\d+\.\d+$/.test(token) && !isExactNumber(token);
  return json.replace(STRING_OR_NUMBER, (token) => (isTooLong(token) ? `"${token}"` : token));
}

export function withoutLastCommas(text: string): string {
  let end = text.length;
  while (end > 0 && ', \t\r\n'.includes(text[end - 1]!)) end--;
  return text.slice(0, end);
}

/** Joins the lines of a record, because the file of refused records has one record per line. */
export function onOneLine(text: string): string {
  return /[\r\n]/.test(text)
    ? text
        .split(/[\r\n]+/)
        .map((line) => line.trim())
        .join(' ')
    : text;
}

function parse(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch (thrown) {
    if (thrown instanceof InexactJsonError) throw new BadLine(thrown.message);
    try {
      const repaired = withoutLastCommas(text.replaceAll(RECORD_SEPARATOR, '')).replace(
        STRING_OR_TRAILING_COMMA,
        (_, string = '') => string,
      );
      return parseExactJson(repaired);
    } catch (again) {
      if (again instanceof InexactJsonError) throw new BadLine(again.message);
      throw new BadLine(reasonOf(text));
    }
  }
}

function reasonOf(text: string): string {
  if (/^\s*(?:\/\/|\/\*|#)/.test(text)) return 'it is not JSON but a comment: delete it';
  if (/[“”]/.test(text) && !text.includes('"')) return 'it is not JSON: its quotes are typographic, not "';
  if (/^\s*\{\s*'/.test(text)) return `it is not JSON: names and texts stand in double quotes, not '`;
  if (/:\s*(?:NaN|-?Infinity|undefined|None|True|False)\b/.test(text)) {
    return 'it is not JSON: it has a value like NaN or None; write null, true or false, or leave the member out';
  }
  return 'it is not JSON';
}
