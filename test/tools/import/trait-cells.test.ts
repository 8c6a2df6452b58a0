import { expect, it } from 'vitest';
import { timeZone } from '../../../src/lib/time/time-zone.js';
import { traitInCell } from '../../../src/tools/import/read/rows/trait-cells.js';

it.each([
  ...[
    '007',
    '1541815603606036481',
    '=1+1',
    '+4930123',
    '1E5',
    '-0',
    'yes',
    '<b>',
    '15%',
    '-',
    '$',
    '18-',
    '(030)',
  ],
  ...[
    '202 555 0142',
    '555-0142',
    '192.168.100.200',
    'SW1',
    'TOP10',
    '5 PCS',
    '1_000',
    '1,2,3',
    'Plan 5 2024',
  ],
])('keeps %s as text', (cell) => expect(traitInCell('x', cell, {})).toEqual({ value: cell, kind: 'text' }));

it.each([
  [' 12 ', {}, 12],
  ['0', {}, 0],
  ['-19.90', {}, -19.9],
  ['0.125', {}, 0.125],
  ['1,5', {}, 1.5],
  ['3.15025E+03', {}, 3150.25],
  ['1.125', { decimal: 'point' }, 1.125],
  ['1.000', { decimal: 'comma' }, 1000],
  ['3,150.25', {}, 3150.25],
  ['3.150,25 €', {}, 3150.25],
  ['3\u202f150,25\u00a0zł', {}, 3150.25],
  ["CHF 3'150.–", {}, 3150],
  ['₹12,34,567', {}, 1234567],
  ['R$ 12,50', {}, 12.5],
  ['US$7', {}, 7],
  ['-$5.00', {}, -5],
  ['($5.00)', {}, -5],
  ["'-40", {}, -40],
  ['FALSE', {}, false],
  ["'12", {}, '12'],
  ['2025-01-01', {}, '2025-01-01'],
  ['2025-01-01T10:00:00+01:00', {}, '2025-01-01T10:00:00+01:00'],
  ['03/04/2028', { order: 'day-first' }, '2028-04-03'],
  ['3/4/28 00:00', { order: 'month-first' }, '2028-03-04'],
  ['3.4.2028', { zone: timeZone('Asia/Tokyo') }, '2028-04-03'],
  ['3. März 2028', {}, '2028-03-03'],
  ['Mar 3, 2028 4:30 PM', { zone: timeZone('Asia/Tokyo') }, '2028-03-03T07:30:00.000Z'],
  ['2028-03-03 16:30', { zone: timeZone('Asia/Tokyo') }, '2028-03-03T07:30:00.000Z'],
  [' ', {}, undefined],
] as const)('reads "%s" with %j', (cell, spelling, trait) =>
  expect(traitInCell('x', cell, spelling)?.value).toBe(trait),
);

it.each([
  ['1.000', {}, '--decimal'],
  ['1.20256E+10', {}, 'lost its last digits'],
  ['19.90', { decimal: 'comma' }, '--decimal'],
  ['03/04/2028', {}, '--dates'],
  ['31/02/2028', { order: 'day-first' }, 'there is no 2028-02-31'],
] as const)('says why "%s" stays text with %j', (cell, spelling, problem) =>
  expect(traitInCell('x', cell, spelling)).toEqual({
    value: cell,
    kind: 'text',
    problem: expect.stringContaining(problem),
  }),
);

it.each([
  ['App Version', '1.10', '1.10'],
  ['app_version', '1.2.24', '1.2.24'],
  ['work_phone', '612 345 678', '612 345 678'],
  ['Phone 2', '612 345 678', '612 345 678'],
  ['Version (iOS)', '17.10', '17.10'],
  ['Customer No.', '12.345.678', '12.345.678'],
  ['zip', '10115', 10115],
])('finds no amount or date in %s: %s', (name, cell, trait) =>
  expect(traitInCell(name, cell, { order: 'day-first' })?.value).toBe(trait),
);
