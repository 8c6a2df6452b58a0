import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';

/** A partition, and which hashes it has as far as something tells. */
export interface KnownRange {
  readonly number: number;
  readonly range: KeyRange | undefined;
}

/**
 * Which hashes each partition has when a store is all that there is: by number, without a gap or an overlap. A partition
 * keeps where it begins, and only loses what comes after the beginning of another one. So a row from before a split, or
 * none, is put right by the others.
 *
 * @param here partitions whose rows are in the store
 * @param elsewhere further ones that there were
 */
export function dividedHashes(here: readonly KnownRange[], elsewhere: readonly KnownRange[]): KeyRange[] {
  const numbers = [...here, ...elsewhere].map(({ number }) => number);
  const ranges: KeyRange[] = Array.from({ length: Math.max(...numbers) + 1 }, () => ({ start: 0, end: 0 }));
  const homeless = here.filter(({ range }) => range === undefined).map(({ number }) => number);
  const others = byStart(elsewhere);
  /** Nothing that is here has these hashes. */
  const fill = (start: number, end: number) => {
    const lost = others.filter(({ range }) => range.start >= start && range.start < end);
    const first = lost[0]?.range.start ?? end;
    if (first > start) ranges[homeless.shift() ?? ranges.length] = { start, end: first };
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

function byStart(told: readonly KnownRange[]): { number: number; range: KeyRange }[] {
  return told
    .flatMap(({ number, range }) => (range === undefined ? [] : [{ number, range }]))
    .sort((one, other) => one.range.start - other.range.start);
}
