import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';

/** A partition and its range, if any row reveals it. */
export interface KnownRange {
  readonly number: number;
  readonly range: KeyRange | undefined;
}

/**
 * Returns the range of each partition by number, without gaps or overlaps, for a store that is the only copy. A
 * partition keeps its start and only loses hashes to a partition that starts later. The other partitions therefore
 * correct a range row that is missing or predates a split.
 *
 * @param here partitions that have rows in the store
 * @param elsewhere other partitions that are known to have existed
 */
export function dividedHashes(here: readonly KnownRange[], elsewhere: readonly KnownRange[]): KeyRange[] {
  const numbers = [...here, ...elsewhere].map(({ number }) => number);
  const ranges: KeyRange[] = Array.from({ length: Math.max(...numbers) + 1 }, () => ({ start: 0, end: 0 }));
  const withoutRange = here.filter(({ range }) => range === undefined).map(({ number }) => number);
  const others = byStart(elsewhere);
  /** Assigns hashes that no partition in the store covers. */
  const fill = (start: number, end: number) => {
    const lost = others.filter(({ range }) => range.start >= start && range.start < end);
    const first = lost[0]?.range.start ?? end;
    if (first > start) ranges[withoutRange.shift() ?? ranges.length] = { start, end: first };
    for (const [at, { number, range }] of lost.entries())
      ranges[number] = { start: range.start, end: lost[at + 1]?.range.start ?? end };
  };
  let filledTo = 0;
  const known = byStart(here);
  for (const [at, { number, range }] of known.entries()) {
    if (range.start > filledTo) fill(filledTo, range.start);
    filledTo = Math.min(range.end, known[at + 1]?.range.start ?? HASH_SPACE_SIZE);
    ranges[number] = { start: range.start, end: filledTo };
  }
  if (filledTo < HASH_SPACE_SIZE) fill(filledTo, HASH_SPACE_SIZE);
  return ranges;
}

function byStart(recorded: readonly KnownRange[]): { number: number; range: KeyRange }[] {
  return recorded
    .flatMap(({ number, range }) => (range === undefined ? [] : [{ number, range }]))
    .sort((one, other) => one.range.start - other.range.start);
}
