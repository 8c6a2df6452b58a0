import { expect, it } from 'vitest';
import { HISTORY_MARKS_MAX, type TermMark, TermMarks } from '../../src/core/stream/term-marks.js';

/** Each term has ten entries; the first one begins at index 10. */
const markOf = (term: number): TermMark => ({ firstIndex: term * 10, mark: term });
const TERMS = HISTORY_MARKS_MAX + 50;

/** What was written of them, as `add` says. */
function marksOf(terms: number): { marks: TermMarks; stored: Map<number, number> } {
  const marks = new TermMarks();
  const stored = new Map<number, number>();
  for (let term = 1; term <= terms; term++) {
    const { firstIndex, mark } = markOf(term);
    stored.set(firstIndex, mark);
    const forgotten = marks.add({ firstIndex, mark });
    if (forgotten === undefined) continue;
    stored.set(forgotten.firstIndex, marks.at(forgotten.firstIndex));
    stored.delete(forgotten.lastIndex);
  }
  return { marks, stored };
}

it('know each position of the last terms, of the first one, and from before there were marks', () => {
  const { marks } = marksOf(TERMS);
  for (const index of [0, 9]) expect(marks.has({ index, mark: 0 })).toBe(true);
  expect(marks.has({ index: 15, mark: 1 })).toBe(true);
  for (let term = 60; term <= TERMS; term++)
    expect(marks.has({ index: term * 10 + 5, mark: term })).toBe(true);
});

it('refuse every position of forgotten terms, also those that another history has in its first one', () => {
  const { marks } = marksOf(TERMS);
  for (const mark of [0, 1, 20, marks.at(205)]) expect(marks.has({ index: 205, mark })).toBe(false);
});

it('are the same when they are read again', () => {
  const { marks, stored } = marksOf(TERMS);
  expect(stored.size).toBe(HISTORY_MARKS_MAX);
  const rows = [...stored].sort(([one], [other]) => one - other);
  const read = new TermMarks(rows.map(([firstIndex, mark]) => ({ firstIndex, mark })));
  for (let index = 0; index <= TERMS * 10; index += 5) expect(read.at(index)).toBe(marks.at(index));
});
