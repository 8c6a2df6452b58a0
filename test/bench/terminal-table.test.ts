import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { terminalTable } from '../../bench/terminal-table.js';

describe('a table in a terminal', () => {
  it('fits the width, and loses no character', async () => {
    const cell = fc
      .array(fc.stringMatching(/^[a-z0-9()[\]]{1,30}$/), { minLength: 1 })
      .map((words) => words.join(' '));
    const row = fc.tuple(cell, cell, cell, cell);
    const charactersOf = (text: string) => [...text.replaceAll(/[\s-]/g, '')].sort().join('');
    await fc.assert(
      fc.property(
        row,
        fc.array(row, { minLength: 1 }),
        fc.integer({ min: 20, max: 200 }),
        (head, rows, width) => {
          const text = terminalTable(head, rows, width);
          expect(text.split('\n').filter(({ length }) => length > width)).toEqual([]);
          expect(charactersOf(text)).toBe(charactersOf([head, ...rows].flat().join('')));
        },
      ),
    );
  });

  it('keeps a range on one line, and leaves out an empty column', () => {
    expect(
      terminalTable(['system', 'CPU', 'rate'], [['Other', '', '200 (100 to 300)']], 20).split('\n'),
    ).toEqual(['system  rate', '------  ------------', 'Other   200', '        (100 to 300)']);
  });
});
