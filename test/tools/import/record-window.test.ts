import { expect, it } from 'vitest';
import type { NumberedAppend } from '../../../src/tools/import/imported-append.js';
import { RecordWindow } from '../../../src/tools/import/resolve/record-window.js';

function appendAt(lineNumber: number, sizeBytes: number): NumberedAppend {
  return { lineNumber, sizeBytes, text: '', record: { rowCount: 1 } } as NumberedAppend;
}

it('takes the rest of its last record when it is full', () => {
  const window = new RecordWindow();
  const large = appendAt(1, 8 * 1024 * 1024);
  expect([large, { ...large }, appendAt(2, 1)].map((append) => window.add(append))).toEqual([
    true,
    true,
    false,
  ]);
  expect(window.take()).toEqual([[large, large]]);
  expect(window.isFull).toBe(false);
});

it.each([
  ['records', 2000, 1],
  ['bytes', 8, 1024 * 1024],
])('screens each record once, and has room again for the dropped %s', async (_, count, sizeBytes) => {
  const window = new RecordWindow();
  for (let line = 1; line <= count; line++) window.add(appendAt(line, sizeBytes));
  const next = appendAt(count + 1, sizeBytes);
  expect(window.add(next)).toBe(false);
  await window.screen(async (records) => records.slice(1));
  expect(window.add(next)).toBe(true);
  await window.screen(async (records) => {
    expect(records).toEqual([[next]]);
    return records;
  });
  expect(window.isFull).toBe(true);
  expect(window.take()).toHaveLength(count);
});
