import { jsonFields } from '../../histories/split-json-object.js';
import type { Line } from '../../input/line-reader.js';

/** The array that holds the records of an API response: `orders` at depth 1 in `{"orders":[…]}`. */
export interface Envelope {
  readonly field: string;
  /** The number of objects around the array. */
  readonly depth: number;
}

/**
 * Generic names for a list of records. They are recognised only in the outermost object, because records use them too.
 */
const GENERAL_FIELDS = ['data', 'results', 'result', 'records', 'items', 'value', 'batch'];
export const RECORD_FIELDS = [
  'orders',
  'customers',
  'contacts',
  'deals',
  'payments',
  'charges',
  'transactions',
  'edges',
  'nodes',
];
/** Matches field names which show that an object is a record, and not a wrapper around records. */
const RECORD_MARK =
  /^(?:id|type|key|number|email|appendId|(?:order|customer|user|invoice)[_ -]?(?:id|no|number|email))$/i;
const SINGLE_RECORD = /^\s*\{\s*"(?:order|customer|contact|deal|payment|charge|node|cursor)"\s*:/;
/** An unterminated string runs to the end of the text, so no quote is scanned twice. */
const TOKEN = /"([^"\\]*(?:\\.[^"\\]*)*)"?(\s*:)?|[{}[\]]/gs;

/**
 * Finds the array of records, if the text begins like an API response.
 * @param recordFields fields that only a record has
 */
export function envelopeOf(beginning: string, recordFields: readonly string[]): Envelope | undefined {
  if (!beginning.startsWith('{')) return undefined;
  /** The field names of the open objects and arrays. Undefined marks one that cannot contain records. */
  const path: (string | undefined)[] = [];
  let field = '';
  let found: Envelope | undefined;
  let isFoundEmpty = false;
  for (const { 0: token, 1: name, 2: colon, index } of beginning.matchAll(TOKEN)) {
    const isInEnvelope = path.at(-1) !== undefined;
    if (name !== undefined) {
      if (colon === undefined) continue;
      field = name;
      if (path.length === 1 && recordFields.includes(name)) return undefined;
      if (!isInEnvelope || !RECORD_MARK.test(name)) continue;
      // Such a field makes the outer object a record. The exception is a `type` after the list, as some APIs send.
      if (path.length === 1 && (found === undefined || name !== 'type')) return undefined;
      if (path.length > 1) path[path.length - 1] = undefined;
    } else if (token === '}' || token === ']') {
      path.pop();
      if (path.length === 0) break;
    } else {
      const isGeneral = path.length === 1 && GENERAL_FIELDS.includes(field);
      const holdsRecords = isInEnvelope && (isGeneral || RECORD_FIELDS.includes(field));
      if (token === '[' && holdsRecords && (found === undefined || isFoundEmpty)) {
        found = { field, depth: path.length };
        isFoundEmpty = /^\s*\]/.test(beginning.slice(index + 1, index + 100));
      }
      path.push(token === '{' && (path.length === 0 || holdsRecords) ? field : undefined);
    }
  }
  return found;
}

/** Takes the record out of `{"order":{…}}`. @param recordFields fields that only a record has */
export function unwrapped(line: Line, recordFields: readonly string[]): Line {
  const fields =
    line.problem === undefined && SINGLE_RECORD.test(line.text) ? jsonFields(line.text) : undefined;
  // GraphQL puts a cursor beside each `node`.
  fields?.delete('cursor');
  if (fields?.size !== 1) return line;
  const [name, text] = [...fields][0]!;
  return text.startsWith('{') && !recordFields.includes(name) ? { ...line, text } : line;
}
