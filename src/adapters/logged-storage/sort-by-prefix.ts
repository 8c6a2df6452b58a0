/** The start of each key, as big-endian words. It decides most comparisons without a look at the key itself. */
export const PREFIX_WORDS = 3;
const PREFIX_BYTES = 4 * PREFIX_WORDS;
/** The number of words for each row in `RowTable`: the key's prefix, and the row's successor. */
export const ROW_WORDS = 4;

/** With fewer rows than this, a comparison sort is faster than the radix sort. */
const RADIX_ROWS_MIN = 64;

const counts = new Uint32Array(256);

/**
 * Sorts row numbers by the prefixes of their keys. It is a radix sort that skips the bytes that all prefixes share, such
 * as most of a slot's number. `rows` is overwritten.
 */
export function sortByPrefix(rows: Uint32Array, words: Uint32Array): Uint32Array {
  if (rows.length < RADIX_ROWS_MIN) return rows.sort((one, other) => comparePrefixes(words, one, other));
  let sorted = rows;
  let spare: Uint32Array = new Uint32Array(rows.length);
  for (let word = PREFIX_WORDS - 1; word >= 0; word--) {
    const differing = differingBits(sorted, words, word);
    for (let shift = 0; shift < 32; shift += 8) {
      if (((differing >>> shift) & 0xff) === 0) continue;
      distribute(sorted, spare, words, word, shift);
      [sorted, spare] = [spare, sorted];
    }
  }
  return sorted;
}

function differingBits(rows: Uint32Array, words: Uint32Array, word: number): number {
  const first = words[rows[0]! * ROW_WORDS + word]!;
  let bits = 0;
  for (let at = 1; at < rows.length; at++) bits |= words[rows[at]! * ROW_WORDS + word]! ^ first;
  return bits;
}

/** Orders the rows by one byte, and keeps the order of those in which it is equal. */
function distribute(
  from: Uint32Array,
  to: Uint32Array,
  words: Uint32Array,
  word: number,
  shift: number,
): void {
  counts.fill(0);
  for (let at = 0; at < from.length; at++) counts[(words[from[at]! * ROW_WORDS + word]! >>> shift) & 0xff]!++;
  for (let byte = 0, start = 0; byte < counts.length; byte++) {
    const count = counts[byte]!;
    counts[byte] = start;
    start += count;
  }
  for (let at = 0; at < from.length; at++) {
    const row = from[at]!;
    to[counts[(words[row * ROW_WORDS + word]! >>> shift) & 0xff]!++] = row;
  }
}

/** What sorting needs to know of whole keys. */
export interface RowKeys {
  compare(one: number, other: number): number;
  /** Copies `PREFIX_WORDS` of a key from this byte on. Returns false if the key ends before that byte. */
  copyWords(row: number, fromByte: number, target: Uint32Array, at: number): boolean;
}

/**
 * Completes `sortByPrefix`, by sorting the rows that share a prefix. All rows of an index may share one, so a large group
 * is sorted by its next words.
 */
export function sortTies(rows: Uint32Array, words: Uint32Array, keys: RowKeys): void {
  forEachTie(rows, words, (start, end) => sortFrom(rows.subarray(start, end), PREFIX_BYTES, keys));
}

/** Sorts rows whose keys are equal up to this byte. */
function sortFrom(rows: Uint32Array, fromByte: number, keys: RowKeys): void {
  if (isSorted(rows, keys)) return;
  const words = rows.length < RADIX_ROWS_MIN ? undefined : wordsFrom(rows, fromByte, keys);
  if (words === undefined) {
    rows.sort(keys.compare);
    return;
  }
  const places = sortByPrefix(
    rows.map((_, at) => at),
    words,
  );
  rows.set(places.map((place) => rows[place]!));
  forEachTie(places, words, (start, end) =>
    sortFrom(rows.subarray(start, end), fromByte + PREFIX_BYTES, keys),
  );
}

/** Returns the next words of each row's key from `fromByte` on, or undefined if all keys end before that byte. */
function wordsFrom(rows: Uint32Array, fromByte: number, keys: RowKeys): Uint32Array | undefined {
  const words = new Uint32Array(ROW_WORDS * rows.length);
  let hasBytes = false;
  for (let at = 0; at < rows.length; at++)
    hasBytes = keys.copyWords(rows[at]!, fromByte, words, ROW_WORDS * at) || hasBytes;
  return hasBytes ? words : undefined;
}

function isSorted(rows: Uint32Array, keys: RowKeys): boolean {
  for (let at = 1; at < rows.length; at++) if (keys.compare(rows[at - 1]!, rows[at]!) > 0) return false;
  return true;
}

/** Passes the bounds of each group of neighbours that share a prefix. */
function forEachTie(rows: Uint32Array, words: Uint32Array, take: (start: number, end: number) => void): void {
  for (let start = 0, end = 1; start < rows.length; start = end++) {
    while (end < rows.length && comparePrefixes(words, rows[start]!, rows[end]!) === 0) end++;
    if (end - start > 1) take(start, end);
  }
}

export function comparePrefixes(words: Uint32Array, one: number, other: number): number {
  for (let word = 0; word < PREFIX_WORDS; word++) {
    const mine = words[one * ROW_WORDS + word]!;
    const theirs = words[other * ROW_WORDS + word]!;
    if (mine !== theirs) return mine < theirs ? -1 : 1;
  }
  return 0;
}
