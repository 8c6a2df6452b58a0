import { BoundedLine, type Line } from '../../input/bounded-line.js';
import type { Envelope } from './json-envelope.js';
import type { OtherLists } from './other-lists.js';

/** Bounds a field name such as `"orders":` before an array. A longer name is truncated. */
const NAME_BYTES_MAX = 100;

const [QUOTE, BACKSLASH, COMMA, NEWLINE, RETURN] = [0x22, 0x5c, 0x2c, 0x0a, 0x0d];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];
const TRUE = 0x74;
/** The fields by which Stripe, GraphQL and others announce another page. */
const HAS_MORE = /^has[-_]?(?:more|next_?page)$/i;
/** Spaces, the record separator of RFC 7464, and a byte-order mark. */
const BLANKS: ReadonlySet<number> = new Set([0x20, 0x09, NEWLINE, RETURN, 0x1e, 0xef, 0xbb, 0xbf]);

/**
 * Splits JSON into records, with bounded memory. The records are the elements of an array, the elements of an array
 * inside an object, or consecutive objects. Each is returned as a `Line` with the number of its first line.
 */
export class JsonElements implements AsyncIterable<Line[]> {
  /** The field with which the last API response in the file announces more pages, such as `"has_more": true`. */
  nextPageMark: string | undefined;
  readonly #input: AsyncIterable<Uint8Array>;
  readonly #envelope: Envelope | undefined;
  readonly #lists: OtherLists | undefined;
  /** The name of the array whose elements are being split. */
  #listName = '';
  #lineNumber = 1;
  #isAfterReturn = false;
  #depth = 0;
  /** The nesting depth of the elements: inside one array, or in an array inside an object. */
  #elementDepth = 0;
  /** The first line of the current API response. Undefined once its list of records has been found. */
  #listlessLine: number | undefined;
  #isInString = false;
  #isEscaped = false;
  /** The last string outside the elements, which may be the name of the next field. */
  #name: number[] = [];
  readonly #bytes: BoundedLine;
  #element: { lineNumber: number; isScalar: boolean } | undefined;

  /** @param envelope undefined if the records are not inside an object */
  constructor(
    input: AsyncIterable<Uint8Array>,
    elementBytesMax: number,
    envelope: Envelope | undefined,
    lists?: OtherLists,
  ) {
    this.#input = input;
    this.#bytes = new BoundedLine(elementBytesMax);
    this.#envelope = envelope;
    this.#lists = lists;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Line[]> {
    for await (const chunk of this.#input) yield this.#elementsOf(chunk);
    if (this.#element !== undefined) {
      const last: Line[] = [];
      this.#bytes.end(this.#element.lineNumber, this.#element.isScalar, last);
      yield last.filter((line) => this.#isRead(line));
    }
    if (this.#depth > 0) {
      const problem = 'the JSON does not end: the file seems to be incomplete';
      yield [{ number: this.#lineNumber, text: '', problem, terminated: true }];
    }
  }

  #elementsOf(chunk: Uint8Array): Line[] {
    const elements: Line[] = [];
    /** Where the current element's bytes begin in this chunk. */
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (byte === NEWLINE ? !this.#isAfterReturn : byte === RETURN) this.#lineNumber++;
      this.#isAfterReturn = byte === RETURN;
      if (this.#element?.isScalar && (byte === COMMA || byte === CLOSE_ARRAY || BLANKS.has(byte))) {
        this.#endElement(chunk.subarray(start, at), elements);
      }
      if (this.#isInString) {
        this.#passString(byte);
        continue;
      }
      if (this.#element === undefined && this.#isElementStart(byte)) {
        const isScalar = byte !== OPEN_OBJECT && byte !== OPEN_ARRAY;
        this.#element = { lineNumber: this.#lineNumber, isScalar };
        start = at;
      }
      if (this.#passToken(byte)) {
        this.#endElement(chunk.subarray(start, at + 1), elements);
      } else if (this.#depth === 0 && this.#listlessLine !== undefined) {
        const problem = `it has no list "${this.#envelope!.field}", unlike the first object of the file`;
        elements.push({ number: this.#listlessLine, text: '', problem, terminated: true });
        this.#listlessLine = undefined;
      }
    }
    if (this.#element !== undefined) this.#addPart(chunk.subarray(start), false, elements);
    return elements;
  }

  #passString(byte: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (byte === BACKSLASH) this.#isEscaped = true;
    else if (byte === QUOTE) this.#isInString = false;
    else if (this.#element === undefined && this.#name.length < NAME_BYTES_MAX) this.#name.push(byte);
  }

  #isElementStart(byte: number): boolean {
    if (this.#depth !== this.#elementDepth || byte === COMMA || BLANKS.has(byte)) return false;
    if (this.#depth > 0) return byte !== CLOSE_ARRAY;
    // A top-level value is itself an element, unless it contains the elements.
    return byte !== OPEN_ARRAY && this.#envelope === undefined;
  }

  /** @returns whether an element ends here */
  #passToken(byte: number): boolean {
    if (byte === QUOTE) {
      this.#isInString = true;
      this.#name = [];
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      this.#depth++;
      if (this.#element === undefined) this.#enter(byte);
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      this.#depth = Math.max(0, this.#depth - 1);
      if (this.#element !== undefined) return !this.#element.isScalar && this.#depth === this.#elementDepth;
      if (this.#depth < this.#elementDepth) this.#elementDepth = 0;
    } else if (this.#element === undefined && byte === TRUE && HAS_MORE.test(this.#field())) {
      this.nextPageMark = `"${this.#field()}": true`;
    }
    return false;
  }

  /** Enters an object or array that is not a record. */
  #enter(byte: number): void {
    if (this.#envelope === undefined) {
      if (byte === OPEN_ARRAY && this.#depth === 1) this.#elementDepth = 1;
    } else if (this.#depth === 1) {
      this.#listlessLine = this.#lineNumber;
      this.nextPageMark = undefined;
    } else if (byte === OPEN_OBJECT && this.#field() === 'next') {
      // HubSpot writes `"paging": { "next": { … } }`.
      this.nextPageMark = '"next"';
    } else if (byte === OPEN_ARRAY) {
      this.#elementDepth = this.#depth;
      this.#listName = this.#field();
      if (this.#listName === this.#envelope.field && this.#depth === this.#envelope.depth + 1)
        this.#listlessLine = undefined;
    }
  }

  #field(): string {
    return Buffer.from(this.#name).toString();
  }

  #endElement(lastPart: Uint8Array, elements: Line[]): void {
    this.#addPart(lastPart, true, elements);
    this.#element = undefined;
  }

  #addPart(part: Uint8Array, isLast: boolean, elements: Line[]): void {
    const { lineNumber } = this.#element!;
    const lines: Line[] = [];
    this.#bytes.add(part, lineNumber, lines);
    if (isLast) this.#bytes.end(lineNumber, true, lines);
    if (lines[0] === undefined || !this.#isRead(lines[0])) return;
    elements.push(lines[0]);
    this.#listlessLine = undefined;
  }

  #isRead(line: Line): boolean {
    return this.#lists?.reads(line, this.#listName, this.#elementDepth - 1) ?? true;
  }
}
