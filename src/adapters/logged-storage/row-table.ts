import { DELETED, keySizeAt, ROW_HEADER_BYTES, valueSizeAt } from '../../lib/binary/packed-rows.js';
import type { ByteRange } from '../../ports/storage.js';
import { comparePrefixes, PREFIX_WORDS, ROW_WORDS, sortByPrefix, sortTies } from './sort-by-prefix.js';

/** The position, among a row's words, of the number of the row that has replaced it. The word is 0 until then. */
const SUCCESSOR = PREFIX_WORDS;
const CACHE_LINE_BYTES = 64;
const PREFETCHED_BYTES = 3 * CACHE_LINE_BYTES;
const ROWS_MIN = 256;
const SIZE_BYTES_MIN = 16 * 1024;
/** Sorting or merging this many rows takes a few milliseconds. */
const UNSORTED_ROWS_MAX = 8192;
const MERGED_ROWS_MAX = 10_000;
const PREFETCHED_ROWS = 64;

/** The row number that stands for "no such row". */
export const NO_ROW = -1;

/** The rows of a range in key order, as they were when the cursor was made. */
export interface RowCursor {
  readonly table: RowTable;
  /** Returns the number of the next row, or NO_ROW. */
  next(): number;
}

/**
 * The rows of one generation of the log, while they wait for the store. They lie in one buffer and are named by their
 * numbers, so they cost the garbage collector nothing.
 *
 * A hash table serves lookups. New rows are sorted into a run before a scan, or once there are enough. Short runs are
 * merged like those of a merge sort. So no step sorts the whole table. Rows and runs never change, so a cursor needs
 * no copy.
 */
export class RowTable {
  rowCount = 0;
  sizeBytes = 0;
  /** What the last prefetch has read. Storing it keeps the compiler from dropping those reads. */
  prefetched = 0;
  #bytes: Buffer;
  /** The buffer behind `#bytes`. It is cached, because reading a view's `buffer` is a slow call into V8. */
  #memory: ArrayBufferLike;
  #offsets: Uint32Array;
  /** Each row's key prefix and successor. They lie side by side, so that sorting causes few cache misses. */
  #words: Uint32Array;
  /** Pairs of a key's hash and its latest row plus one. Open addressing; at most half full. */
  #buckets: Int32Array;
  /** Sorted runs of row numbers. */
  readonly #runs: Uint32Array[] = [];
  #sortedCount = 0;
  /** Whether a cursor was created. A scan may then still read the rows, so the table cannot be recycled. */
  #hasCursors = false;

  /** @param like the table before, whose size is the best guess for this one */
  constructor(like?: RowTable) {
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(ROWS_MIN, like?.rowCount ?? 0)));
    this.#bytes = Buffer.allocUnsafeSlow(Math.max(SIZE_BYTES_MIN, Math.ceil(1.1 * (like?.sizeBytes ?? 0))));
    this.#memory = this.#bytes.buffer;
    this.#offsets = new Uint32Array(capacity);
    this.#words = new Uint32Array(ROW_WORDS * capacity);
    this.#buckets = new Int32Array(4 * capacity);
  }

  /** Empties the table so that it can be filled again. Returns false if it was mostly unused, or a scan may need it. */
  recycle(): boolean {
    if (this.#hasCursors || 2 * this.sizeBytes < this.#bytes.length) return false;
    this.rowCount = 0;
    this.sizeBytes = 0;
    this.#buckets.fill(0);
    this.#runs.length = 0;
    this.#sortedCount = 0;
    return true;
  }

  /** Copies the rows of a record. */
  add(rows: Uint8Array): void {
    const end = this.sizeBytes + rows.length;
    if (end > this.#bytes.length) this.#growBytes(end);
    const bytes = this.#bytes;
    bytes.set(rows, this.sizeBytes);
    const firstRow = this.rowCount;
    for (let at = this.sizeBytes; at < end;) {
      const keyStart = at + ROW_HEADER_BYTES;
      const keyEnd = keyStart + keySizeAt(bytes, at);
      const valueSize = valueSizeAt(bytes, at);
      this.#addRow(at, keyStart, keyEnd);
      at = valueSize === DELETED ? keyEnd : keyEnd + valueSize;
    }
    this.sizeBytes = end;
    this.#indexFrom(firstRow);
    if (this.rowCount - this.#sortedCount >= UNSORTED_ROWS_MAX) this.#sortNewRows();
  }

  /** Returns the latest row with this key, or NO_ROW. */
  find(key: Uint8Array): number {
    if (this.rowCount === 0) return NO_ROW;
    return this.#buckets[this.#bucketOf(hashOf(key, 0, key.length), key, 0, key.length) + 1]! - 1;
  }

  /** Returns a row's key, as a view of the table's memory. */
  keyAt(row: number): Uint8Array {
    const at = this.#offsets[row]!;
    return this.#view(at + ROW_HEADER_BYTES, keySizeAt(this.#bytes, at));
  }

  /** Returns a row's value as a view of the table's memory, or undefined for a deleted row. */
  valueAt(row: number): Uint8Array | undefined {
    const at = this.#offsets[row]!;
    const valueSize = valueSizeAt(this.#bytes, at);
    if (valueSize === DELETED) return undefined;
    return this.#view(at + ROW_HEADER_BYTES + keySizeAt(this.#bytes, at), valueSize);
  }

  /** Yields the latest row of every key, deleted ones included, a few at a time. Each run is in key order. */
  *latestRows(): Generator<number[]> {
    this.#sortNewRows();
    for (const run of this.#runs) {
      for (let at = 0; at < run.length;) {
        const rows: number[] = [];
        for (; at < run.length && rows.length < PREFETCHED_ROWS; at++)
          if (!this.#isReplaced(run[at]!, this.rowCount)) rows.push(run[at]!);
        this.#prefetch(rows);
        yield rows;
      }
    }
  }

  /**
   * Brings the beginning of these rows into the processor's cache. Reads that do not depend on each other miss the cache
   * together, instead of one after the other.
   */
  #prefetch(rows: readonly number[]): void {
    const bytes = this.#bytes;
    let read = 0;
    for (const row of rows) {
      const start = this.#offsets[row]!;
      const end = Math.min(start + PREFETCHED_BYTES, this.sizeBytes);
      for (let at = start; at < end; at += CACHE_LINE_BYTES) read |= bytes[at]!;
    }
    this.prefetched = read;
  }

  /** Returns a cursor over a range, including its deleted rows, or undefined if the range has no rows. */
  cursor({ start, end }: ByteRange, isReverse: boolean): RowCursor | undefined {
    this.#sortNewRows();
    const parts: RunPart[] = [];
    const step = isReverse ? -1 : 1;
    for (const run of this.#runs) {
      const first = this.#firstFrom(run, start, 0);
      const after = this.#firstFrom(run, end, first);
      if (first < after)
        parts.push(isReverse ? { run, at: after - 1, end: first - 1 } : { run, at: first, end: after });
    }
    if (parts.length === 0) return undefined;
    this.#hasCursors = true;
    const { rowCount } = this;
    return { table: this, next: () => this.#nextOf(parts, step, rowCount) };
  }

  #nextOf(parts: readonly RunPart[], step: number, rowCount: number): number {
    let best: RunPart | undefined;
    for (const part of parts) {
      const { run, end } = part;
      while (part.at !== end && this.#isReplaced(run[part.at]!, rowCount)) part.at += step;
      if (part.at === end) continue;
      if (best === undefined || step * this.#compare(run[part.at]!, best.run[best.at]!) < 0) best = part;
    }
    if (best === undefined) return NO_ROW;
    best.at += step;
    return best.run[best.at - step]!;
  }

  /** Whether the row was outdated when the table had this many rows. */
  #isReplaced(row: number, rowCount: number): boolean {
    const successor = this.#words[row * ROW_WORDS + SUCCESSOR]!;
    return successor !== 0 && successor < rowCount;
  }

  /** Records a row's offset and key prefix. Its `SUCCESSOR` word holds the key's hash until `#indexFrom` has run. */
  #addRow(offset: number, keyStart: number, keyEnd: number): void {
    if (this.rowCount === this.#offsets.length) this.#growRows();
    const row = this.rowCount++;
    const bytes = this.#bytes;
    const words = this.#words;
    this.#offsets[row] = offset;
    this.#copyWords(row, 0, words, row * ROW_WORDS);
    words[row * ROW_WORDS + SUCCESSOR] = hashOf(bytes, keyStart, keyEnd);
  }

  /** Copies `PREFIX_WORDS` words of a key, starting at `fromByte`. Returns false if the key ends before that byte. */
  #copyWords(row: number, fromByte: number, target: Uint32Array, at: number): boolean {
    const offset = this.#offsets[row]!;
    const start = offset + ROW_HEADER_BYTES + fromByte;
    const end = offset + ROW_HEADER_BYTES + keySizeAt(this.#bytes, offset);
    for (let word = 0; word < PREFIX_WORDS; word++)
      target[at + word] = wordAt(this.#bytes, start + 4 * word, end);
    return start < end;
  }

  #indexFrom(firstRow: number): void {
    const bytes = this.#bytes;
    const words = this.#words;
    const buckets = this.#buckets;
    const mask = buckets.length - 2;
    // Touch all buckets first, so that their cache misses overlap (see `#prefetch`).
    let read = 0;
    for (let row = firstRow; row < this.rowCount; row++)
      read |= buckets[words[row * ROW_WORDS + SUCCESSOR]! & mask]!;
    this.prefetched = read;
    for (let row = firstRow; row < this.rowCount; row++) {
      const hash = words[row * ROW_WORDS + SUCCESSOR]! | 0;
      words[row * ROW_WORDS + SUCCESSOR] = 0;
      const at = this.#offsets[row]!;
      const keyStart = at + ROW_HEADER_BYTES;
      const bucket = this.#bucketOf(hash, bytes, keyStart, keyStart + keySizeAt(bytes, at));
      const before = buckets[bucket + 1]! - 1;
      if (before !== NO_ROW) words[before * ROW_WORDS + SUCCESSOR] = row;
      buckets[bucket] = hash;
      buckets[bucket + 1] = row + 1;
    }
  }

  /** Returns the position of the pair that has the key, or of the empty one in which it belongs. */
  #bucketOf(hash: number, key: Uint8Array, start: number, end: number): number {
    const buckets = this.#buckets;
    const mask = buckets.length - 2;
    for (let bucket = hash & mask; ; bucket = (bucket + 2) & mask) {
      const row = buckets[bucket + 1]! - 1;
      if (row === NO_ROW) return bucket;
      if (buckets[bucket] === hash && this.#compareWith(row, key, start, end) === 0) return bucket;
    }
  }

  #sortNewRows(): void {
    if (this.#sortedCount === this.rowCount) return;
    let run = this.#latestFrom(this.#sortedCount);
    sortTies(run, this.#words, {
      compare: (one, other) => this.#compare(one, other),
      copyWords: (row, fromByte, target, at) => this.#copyWords(row, fromByte, target, at),
    });
    this.#sortedCount = this.rowCount;
    const runs = this.#runs;
    while (runs.length > 0 && runs.at(-1)!.length <= Math.min(2 * run.length, MERGED_ROWS_MAX - run.length))
      run = this.#merged(runs.pop()!, run);
    runs.push(run);
  }

  #latestFrom(firstRow: number): Uint32Array {
    const rows = new Uint32Array(this.rowCount - firstRow);
    let count = 0;
    for (let row = firstRow; row < this.rowCount; row++) {
      if (this.#words[row * ROW_WORDS + SUCCESSOR] === 0) rows[count++] = row;
    }
    return sortByPrefix(rows.subarray(0, count), this.#words);
  }

  /** Merges two sorted runs, and leaves out the rows that were replaced. */
  #merged(one: Uint32Array, other: Uint32Array): Uint32Array {
    const words = this.#words;
    const merged = new Uint32Array(one.length + other.length);
    let count = 0;
    for (let inOne = 0, inOther = 0; inOne < one.length || inOther < other.length;) {
      const isOneNext =
        inOther === other.length ||
        (inOne < one.length &&
          (words[one[inOne]! * ROW_WORDS + SUCCESSOR] !== 0 ||
            this.#compare(one[inOne]!, other[inOther]!) < 0));
      const row = isOneNext ? one[inOne++]! : other[inOther++]!;
      if (words[row * ROW_WORDS + SUCCESSOR] === 0) merged[count++] = row;
    }
    return merged.subarray(0, count);
  }

  /** Returns the first position from `low` on whose key is not below this one. */
  #firstFrom(run: Uint32Array, key: Uint8Array, low: number): number {
    let [first, after] = [low, run.length];
    while (first < after) {
      const middle = (first + after) >>> 1;
      if (this.#compareWith(run[middle]!, key, 0, key.length) < 0) first = middle + 1;
      else after = middle;
    }
    return first;
  }

  #compare(one: number, other: number): number {
    const order = comparePrefixes(this.#words, one, other);
    if (order !== 0) return order;
    const at = this.#offsets[other]!;
    const start = at + ROW_HEADER_BYTES;
    return this.#compareWith(one, this.#bytes, start, start + keySizeAt(this.#bytes, at));
  }

  #compareWith(row: number, key: Uint8Array, start: number, end: number): number {
    const bytes = this.#bytes;
    const at = this.#offsets[row]!;
    const keySize = keySizeAt(bytes, at);
    const common = Math.min(keySize, end - start);
    for (let step = 0; step < common; step++) {
      const difference = bytes[at + ROW_HEADER_BYTES + step]! - key[start + step]!;
      if (difference !== 0) return difference;
    }
    return keySize - (end - start);
  }

  /** Returns a view of the table's memory. The constructor is cheaper than a Buffer's `subarray`. */
  #view(start: number, sizeBytes: number): Uint8Array {
    return new Uint8Array(this.#memory, start, sizeBytes);
  }

  #growBytes(sizeBytes: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.max(sizeBytes, 2 * this.#bytes.length));
    this.#bytes.copy(larger, 0, 0, this.sizeBytes);
    this.#bytes = larger;
    this.#memory = larger.buffer;
  }

  #growRows(): void {
    const capacity = 2 * this.rowCount;
    this.#offsets = filled(new Uint32Array(capacity), this.#offsets);
    this.#words = filled(new Uint32Array(ROW_WORDS * capacity), this.#words);
    const before = this.#buckets;
    const buckets = new Int32Array(4 * capacity);
    const mask = buckets.length - 2;
    for (let at = 0; at < before.length; at += 2) {
      if (before[at + 1] === 0) continue;
      let bucket = before[at]! & mask;
      while (buckets[bucket + 1] !== 0) bucket = (bucket + 2) & mask;
      buckets[bucket] = before[at]!;
      buckets[bucket + 1] = before[at + 1]!;
    }
    this.#buckets = buckets;
  }
}

/** The part of a run that a cursor has not read yet. */
interface RunPart {
  readonly run: Uint32Array;
  at: number;
  readonly end: number;
}

function filled(target: Uint32Array, from: Uint32Array): Uint32Array {
  target.set(from);
  return target;
}

/** Multiplies a word at a time, and folds the high bits into the low ones that select a bucket. */
function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let at = start; at < end; at += 4) {
    hash = Math.imul(hash ^ wordAt(bytes, at, end), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x85ebca6b);
  return hash ^ (hash >>> 16);
}

/** Reads four bytes, big-endian. Bytes past `end` read as zeros, so a key never sorts after one that extends it. */
function wordAt(bytes: Uint8Array, start: number, end: number): number {
  if (start + 4 <= end)
    return (bytes[start]! << 24) | (bytes[start + 1]! << 16) | (bytes[start + 2]! << 8) | bytes[start + 3]!;
  let word = 0;
  for (let at = start; at < end; at++) word |= bytes[at]! << (24 - 8 * (at - start));
  return word;
}
