import { writeLatin1 } from '../../lib/binary/bytes.js';

/** The OIDs of PostgreSQL's built-in types. */
const ELEMENT_TYPES = { bytea: 17, bigint: 20, integer: 23, text: 25, json: 114 } as const;
export type ElementType = keyof typeof ELEMENT_TYPES;

const HEADER_BYTES = 20;
const LENGTH_BYTES = 4;
const NULL_LENGTH = -1;
const FIRST_BYTES = 128;

/** An array in PostgreSQL's binary form (`array_recv`). As text, bytes would be twice as long and parsed twice. */
export class SqlArray {
  readonly type: ElementType;
  count = 0;
  private buffer = Buffer.allocUnsafe(FIRST_BYTES);
  private end = HEADER_BYTES;

  constructor(type: ElementType) {
    this.type = type;
  }

  addNumber(value: number | undefined): void {
    if (value === undefined) this.reserve(NULL_LENGTH);
    else if (this.type === 'integer') {
      const at = this.reserve(4);
      this.buffer.writeInt32BE(value, at);
    } else {
      const at = this.reserve(8);
      this.buffer.writeInt32BE(Math.floor(value / 2 ** 32), at);
      this.buffer.writeUInt32BE(value >>> 0, at + 4);
    }
  }

  addBytes(bytes: Uint8Array): void {
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
  }

  /** Adds bytes that are held in a string, one per character, as `latin1Text` returns them. */
  addLatin1(text: string): void {
    const at = this.reserve(text.length);
    writeLatin1(this.buffer, at, text);
  }

  addText(text: string): void {
    const at = this.reserve(Buffer.byteLength(text));
    this.buffer.write(text, at);
  }

  finish(): Buffer {
    // The header holds the number of dimensions, flags, the element type, the length and the lower bound.
    const header = [1, 0, ELEMENT_TYPES[this.type], this.count, 1];
    for (const [at, word] of header.entries()) this.buffer.writeInt32BE(word, 4 * at);
    return this.buffer.subarray(0, this.end);
  }

  /** Writes an element's length, and returns where its bytes go. It may replace the buffer. */
  private reserve(sizeBytes: number): number {
    const start = this.end + LENGTH_BYTES;
    const end = start + Math.max(0, sizeBytes);
    if (end > this.buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(end, 4 * this.buffer.length));
      this.buffer.copy(larger, 0, 0, this.end);
      this.buffer = larger;
    }
    this.buffer.writeInt32BE(sizeBytes, this.end);
    this.end = end;
    this.count++;
    return start;
  }
}

/** Rows for a statement, passed as one array for each column. */
export class SqlRows<Column extends string> {
  readonly columns: Readonly<Record<Column, SqlArray>>;

  constructor(types: Readonly<Record<Column, ElementType>>) {
    const columns = Object.entries<ElementType>(types).map(([name, type]) => [name, new SqlArray(type)]);
    this.columns = Object.fromEntries(columns);
  }

  get names(): string[] {
    return Object.keys(this.columns);
  }

  /** Appends the arrays to `values`, and returns the SQL of a table `given` with these rows. Its column `n` counts from 1. */
  toSql(values: unknown[]): string {
    const arrays = Object.values<SqlArray>(this.columns).map(
      (array) => `$${values.push(array.finish())}::${array.type}[]`,
    );
    return `unnest(${arrays.join(', ')}) with ordinality given (${this.names.join(', ')}, n)`;
  }
}
