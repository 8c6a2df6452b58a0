import { expect, it } from 'vitest';
import { traitInCell } from '../../../src/tools/import/read/rows/trait-cells.js';

it.each([
  '007',
  '1541815603606036481',
  '=1+1',
  '+4930123',
  '1E5',
  '-0',
  '1.000',
  '1,5',
  'yes',
  '2025-01-01',
  '<b>',
])('keeps %s as text', (cell) => expect(traitInCell(cell, undefined)).toBe(cell));

it.each([
  [' 12 ', undefined, 12],
  ['0', undefined, 0],
  ['-19.90', undefined, -19.9],
  ['0.125', undefined, 0.125],
  ['1.125', 'point', 1.125],
  ['1,5', 'comma', 1.5],
  ['1.000', 'comma', '1.000'],
  ['FALSE', undefined, false],
  ["'12", undefined, '12'],
  [' ', undefined, null],
] as const)('reads "%s" with the decimal sign %s as %j', (cell, decimal, trait) =>
  expect(traitInCell(cell, decimal)).toBe(trait),
);
