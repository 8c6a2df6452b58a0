import { plainWord } from '../../../sources/labels-and-booleans.js';
import { jsonFields } from '../../histories/split-json-object.js';
import type { Line } from '../../input/line-reader.js';
import type { FileNotes } from './file-notes.js';
import { type Envelope, hasAll, type MappedFields, RECORD_FIELDS } from './json-envelope.js';

/** GraphQL can return the same records in both. */
const CONNECTION_FIELDS = ['edges', 'nodes'];

/**
 * Decides about the items in the other lists of a JSON file. A list's name may say what no record says, as
 * `unsubscribed` does. So a record is read only in a dump, or if it repeats the name of its list. Any other record is
 * counted as unread.
 */
export class OtherLists {
  readonly #envelope: Envelope;
  readonly #fields: MappedFields;
  readonly #notes: FileNotes;
  /** The fields by which records are recognised: the mapping's, or else those of the first record. */
  #words: ReadonlySet<string> | undefined;

  constructor(envelope: Envelope, fields: MappedFields, notes: FileNotes) {
    this.#envelope = envelope;
    this.#fields = fields;
    this.#notes = notes;
    this.#words = envelope.words;
  }

  /** Whether to import an item of the named list. Call it for the items of all lists. */
  reads({ number, text, problem }: Line, list: string, depth: number): boolean {
    if (list === this.#envelope.field && depth === this.#envelope.depth) {
      this.#words ??= wordsOf(jsonFields(text));
      return true;
    }
    const { customer, identifying, isDump } = this.#fields;
    if (problem !== undefined && isDump) return true;
    const item = jsonFields(text);
    if (item === undefined) return false;
    const words = wordsOf(item);
    const hasEvents = identifying.some((needed) => hasAll(words, [customer, ...needed]));
    if (hasEvents && (isDump || this.#repeatsName(item, list))) return true;
    if (this.#resemblesRecord(words, hasEvents) || this.#isNamedLikeRecords(list, depth))
      this.#notes.addUnread(number, `in another list, such as "${list}"`);
    return false;
  }

  /** Whether a field that the mapping reads begins with the list's name, as a stream's id or a month does. */
  #repeatsName(item: ReadonlyMap<string, string>, list: string): boolean {
    const repeats = ([name, value]: [string, string]) =>
      this.#words?.has(plainWord(name)) && value.replace(/^"/, '').startsWith(list);
    return list !== '' && item.entries().some(repeats);
  }

  #resemblesRecord(words: ReadonlySet<string>, hasEvents: boolean): boolean {
    if (this.#words === undefined || (!hasEvents && this.#fields.identifying.length > 0)) return false;
    return 2 * words.intersection(this.#words).size > this.#words.size;
  }

  /** A user's own mapping decides by its fields alone. */
  #isNamedLikeRecords(list: string, depth: number): boolean {
    const isTwin = [list, this.#envelope.field].every((name) => CONNECTION_FIELDS.includes(name));
    return (
      this.#fields.all.length === 0 &&
      depth === this.#envelope.depth &&
      RECORD_FIELDS.includes(list) &&
      !isTwin
    );
  }
}

function wordsOf(item: ReadonlyMap<string, string> | undefined): Set<string> {
  return new Set(item?.keys().map(plainWord));
}
