import { assert } from '../assert.js';

/** A packed row is a u16 key size, a u32 value size or `DELETED`, the key and the value. Sizes are little-endian. */
export const ROW_HEADER_BYTES = 6;
/** The value size of a deleted row. */
export const DELETED = 0xffffffff;

const KEY_BYTES_MAX = 0xffff;
const NO_MEMORY = Buffer.alloc(0);

/** A batch that rows can be added to. If it has `putAll`, it takes all rows in a single copy. */
interface Target {
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  putAll?(rows: PackedRows): void;
}

/** Puts and deletions, in order, one after the other in a buffer. It copies keys and values. */
export class PackedRows {
  /** Holds the rows. A larger buffer replaces it when it is full. */
  buffer: Buffer;
  /** The position after the last row. */
  end: number;
  rowCount = 0;
  longestKeyBytes = 0;
  readonly #start: number;

  /** @param start the position of the first row */
  constructor(buffer: Buffer = NO_MEMORY, start = 0) {
    this.buffer = buffer;
    this.#start = start;
    this.end = start;
  }

  get sizeBytes(): number {
    return this.end - this.#start;
  }

  /** A view of all rows. */
  get bytes(): Buffer {
    return this.buffer.subarray(this.#start, this.end);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.reserve(ROW_HEADER_BYTES + key.length + value.length);
    this.#putKey(key, value.length);
    this.buffer.set(value, this.end);
    this.end += value.length;
  }

  delete(key: Uint8Array): void {
    this.reserve(ROW_HEADER_BYTES + key.length);
    this.#putKey(key, DELETED);
  }

  putAll(rows: PackedRows): void {
    this.reserve(rows.sizeBytes);
    this.end += rows.buffer.copy(this.buffer, this.end, rows.#start, rows.end);
    this.rowCount += rows.rowCount;
    this.longestKeyBytes = Math.max(this.longestKeyBytes, rows.longestKeyBytes);
  }

  addTo(target: Target): void {
    if (target.putAll !== undefined) target.putAll(this);
    else this.visit((key, value) => (value === undefined ? target.delete(key) : target.put(key, value)));
  }

  /** Passes views of each row. The value of a deleted row is undefined. */
  visit(take: (key: Buffer, value: Buffer | undefined) => void): void {
    const { buffer, end } = this;
    for (let at = this.#start; at < end;) {
      const keyEnd = at + ROW_HEADER_BYTES + keySizeAt(buffer, at);
      const valueSize = valueSizeAt(buffer, at);
      const key = buffer.subarray(at + ROW_HEADER_BYTES, keyEnd);
      at = valueSize === DELETED ? keyEnd : keyEnd + valueSize;
      take(key, valueSize === DELETED ? undefined : buffer.subarray(keyEnd, at));
    }
  }

  /** Makes room for this many bytes after the last row. */
  reserve(sizeBytes: number): void {
    const neededBytes = this.end + sizeBytes;
    if (neededBytes <= this.buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(neededBytes, 2 * this.buffer.length));
    this.buffer.copy(larger, 0, 0, this.end);
    this.buffer = larger;
  }

  #putKey(key: Uint8Array, valueSize: number): void {
    const { buffer, end } = this;
    const { length } = key;
    assert(length <= KEY_BYTES_MAX, 'the size of a key fits two bytes');
    buffer[end] = length;
    buffer[end + 1] = length >>> 8;
    buffer[end + 2] = valueSize;
    buffer[end + 3] = valueSize >>> 8;
    buffer[end + 4] = valueSize >>> 16;
    buffer[end + 5] = valueSize >>> 24;
    buffer.set(key, end + ROW_HEADER_BYTES);
    this.end = end + ROW_HEADER_BYTES + length;
    this.rowCount++;
    if (length > this.longestKeyBytes) this.longestKeyBytes = length;
  }
}

export function keySizeAt(rows: Uint8Array, row: number): number {
  return rows[row]! | (rows[row + 1]! << 8);
}

/** The size of the value, or `DELETED`. */
export function valueSizeAt(rows: Uint8Array, row: number): number {
  return (rows[row + 2]! | (rows[row + 3]! << 8) | (rows[row + 4]! << 16) | (rows[row + 5]! << 24)) >>> 0;
}
