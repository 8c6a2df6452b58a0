import { plainWord } from '../../../sources/labels-and-booleans.js';
import { jsonFields } from '../../histories/split-json-object.js';
import type { Line } from '../../input/line-reader.js';

/** The array that holds the records of an API response: `orders` at depth 1 in `{"orders":[…]}`. */
export interface Envelope {
  readonly field: string;
  /** The number of objects around the array. */
  readonly depth: number;
  /** The mapping's fields that its items have, normalised by `plainWord`. Undefined if its name has identified it. */
  readonly words?: ReadonlySet<string>;
}

/** The alternative names of one field. */
type FieldNames = readonly string[];

/** The outermost fields that the user's own mapping reads. All are empty without such a mapping. */
export interface MappedFields {
  /** The fields that name the customer. An object with one of them is a record. */
  readonly customer: readonly string[];
  /** For each event, the fields in its type and key. A record has those of at least one event. */
  readonly identifying: readonly (readonly FieldNames[])[];
  readonly all: readonly string[];
  /** Whether the mapping reads the dump of an event store. */
  readonly isDump?: boolean;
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
const SINGLE_FIELDS = [
  'order',
  'customer',
  'contact',
  'deal',
  'payment',
  'charge',
  'node',
  'data',
  'result',
  'record',
];
/** Fields that APIs put beside a single record, such as GraphQL's cursor. */
const RESPONSE_FIELDS = ['cursor', 'extensions', 'meta', 'links', 'success'];
/** Orders have these too, so they count as part of a response only beside a field like `data`. */
const OUTCOME_FIELDS = ['status', 'message', 'code'];
const SINGLE_RECORD = new RegExp(
  `^\\s*\\{\\s*"(?:${[...SINGLE_FIELDS, ...RESPONSE_FIELDS, ...OUTCOME_FIELDS].join('|')})"\\s*:`,
);
/** Objects around a single record, or around a list with the mapping's fields. */
const WRAPPERS_MAX = 4;
/** An unterminated string runs to the end of the text, so no quote is scanned twice. */
const TOKEN = /"([^"\\]*(?:\\.[^"\\]*)*)"?(\s*:)?|[{}[\]]/gs;

/** Finds the array of records, if the text begins like an API response. The one with most of the mapping's fields wins. */
export function envelopeOf(beginning: string, fields: MappedFields): Envelope | undefined {
  if (!beginning.startsWith('{')) return listOfPage(beginning, fields);
  const named = listWithKnownName(beginning, fields.customer);
  const lists = fields.customer.length === 0 ? [] : listsWithCustomers(beginning, fields);
  const most = Math.max(...lists.map(({ words }) => words.size));
  const chosen =
    lists.find(({ field }) => field === named?.field) ?? lists.find(({ words }) => words.size === most);
  return chosen ?? named ?? listOfPage(beginning, fields);
}

interface MappedList extends Envelope {
  readonly words: Set<string>;
}

/** Returns the outermost arrays whose items name a customer. There are none if the first object is itself a record. */
function listsWithCustomers(beginning: string, fields: MappedFields): MappedList[] {
  const customer = fields.customer.map(plainWord);
  const mapped = new Set([...customer, ...fields.all.map(plainWord)]);
  const lists: MappedList[] = [];
  const path: string[] = [];
  let field = '';
  let list: MappedList | undefined;
  for (const { 0: token, 1: name, 2: colon } of beginning.matchAll(TOKEN)) {
    if (name !== undefined) {
      if (colon === undefined) continue;
      field = name;
      const word = plainWord(name);
      const isMark = path.length === 1 && name !== 'type' && RECORD_MARK.test(name);
      // A mapping's `customer_id` also reads `customer.id`.
      if (isMark || (path.length <= WRAPPERS_MAX && customer.includes(path.join('') + word))) return [];
      if (list?.depth === path.length - 2 && mapped.has(word)) list.words.add(word);
    } else if (token === '}' || token === ']') {
      field = '';
      path.pop();
      if (path.length === list?.depth) list = undefined;
      if (path.length === 0) break;
    } else {
      if (token === '[' && list === undefined && path.length <= WRAPPERS_MAX && !isInSingleRecord(path)) {
        list = { field, depth: path.length, words: new Set() };
        lists.push(list);
      }
      path.push(plainWord(field));
      field = '';
    }
    // `{"data":{"email":…}}` is a single record, whatever lists it has.
    if (
      colon !== undefined &&
      list === undefined &&
      path.length === 2 &&
      SINGLE_FIELDS.includes(path[1]!) &&
      customer.includes(plainWord(field))
    )
      return [];
  }
  return lists.filter(({ words }) => customer.some((word) => words.has(word)));
}

/**
 * Finds the events in a page of a feed, or in the first of an array of pages. A page has an id and may name its stream, so it
 * looks like a record. But only the items of its list have the fields for an event's type and key.
 */
function listOfPage(beginning: string, { customer, identifying }: MappedFields): Envelope | undefined {
  const opening = /^(\[\s*)?\{/.exec(beginning);
  if (opening === null || identifying.length === 0) return undefined;
  const pageDepth = opening[1] === undefined ? 1 : 2;
  const ofPage = new Set<string>();
  const ofItems = new Map<string, Set<string>>();
  let items: Set<string> | undefined;
  let depth = 0;
  let field = '';
  for (const { 0: token, 1: name, 2: colon } of beginning.matchAll(TOKEN)) {
    if (token === '{' || token === '[') {
      if (depth++ !== pageDepth) continue;
      items = token === '[' ? new Set() : undefined;
      if (items !== undefined) ofItems.set(field, items);
    } else if (name === undefined) {
      if (--depth < pageDepth) break;
    } else if (colon !== undefined && depth === pageDepth) {
      field = name;
      ofPage.add(plainWord(name));
    } else if (colon !== undefined) {
      // A mapping's `order_id` also reads `order.id`.
      ofPage.add(plainWord(field + name));
      if (depth === pageDepth + 2) items?.add(plainWord(name));
    }
  }
  if (identifying.some((needed) => hasAll(ofPage, needed))) return undefined;
  const hasEvents = (words: ReadonlySet<string>) =>
    identifying.some((needed) => hasAll(words, [customer, ...needed]));
  // The newest page of an Atom feed may be empty.
  const isEmptyPage = ofItems.has('links') && ofItems.get('entries')?.size === 0;
  const list = [...ofItems].find(([name, words]) => hasEvents(words) || (isEmptyPage && name === 'entries'));
  return list && { field: list[0], depth: pageDepth };
}

export function hasAll(words: ReadonlySet<string>, needed: readonly FieldNames[]): boolean {
  return needed.every((names) => names.some((name) => words.has(plainWord(name))));
}

function isInSingleRecord(path: readonly string[]): boolean {
  return path.some((field) => SINGLE_FIELDS.includes(field) && !GENERAL_FIELDS.includes(field));
}

/** @param recordFields fields that only a record has */
function listWithKnownName(beginning: string, recordFields: readonly string[]): Envelope | undefined {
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

/** Takes the record out of `{"order":{…}}` or `{"data":{"order":{…}}}`. @param recordFields fields that only a record has */
export function unwrapped(line: Line, recordFields: readonly string[], depth = 0): Line {
  const mayWrap = line.problem === undefined && depth < WRAPPERS_MAX && SINGLE_RECORD.test(line.text);
  const fields = mayWrap ? jsonFields(line.text) : undefined;
  const name = fields && SINGLE_FIELDS.find((field) => fields.get(field)?.startsWith('{'));
  if (fields === undefined || name === undefined) return line;
  const isGeneral = GENERAL_FIELDS.includes(name);
  const isOfResponse = (field: string) =>
    field === name || RESPONSE_FIELDS.includes(field) || (isGeneral && OUTCOME_FIELDS.includes(field));
  // A mapping's `data_email` also reads `data.email`.
  const isRecord = recordFields.some(
    (field) => fields.has(field) || (isGeneral && plainWord(field).startsWith(name)),
  );
  if (isRecord || ![...fields.keys()].every(isOfResponse)) return line;
  return unwrapped({ ...line, text: fields.get(name)! }, recordFields, depth + 1);
}
