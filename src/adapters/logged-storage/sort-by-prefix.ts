/** The start of each key, as big-endian words. It decides most comparisons without a look at the key itself. */
export const PREFIX_WORDS = 3;
/** A row's words in `RowTable`: its prefix, and one more of the table's own. */
export const ROW_WORDS = 4;

/** Fewer rows are sorted faster by comparing them. */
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

/** Completes `sortByPrefix`, by sorting the rows that share a prefix. */
export function sortTies(
  rows: Uint32Array,
  words: Uint32Array,
  compare: (one: number, other: number) => number,
): void {
  for (let start = 0, end = 1; start < rows.length; start = end++) {
    let isInOrder = true;
    for (; end < rows.length && comparePrefixes(words, rows[start]!, rows[end]!) === 0; end++)
      isInOrder &&= compare(rows[end - 1]!, rows[end]!) < 0;
    if (!isInOrder) rows.subarray(start, end).sort(compare);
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
