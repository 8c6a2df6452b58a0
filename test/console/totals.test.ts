import { expect, it } from 'vitest';
import { measuresOf, periodOf, seriesOf } from '../../console/totals.js';

it.each([
  ['2026', '2026-01-01T00:00'],
  ['2026-02', '2026-02-01T00:00'],
  ['2026-02-03', '2026-02-03T00:00'],
  ['2026-02-03T04', '2026-02-03T04:00'],
  ['2026-02-03T04:05:00.000Z', '2026-02-03T04:05'],
  ['2026-W01', '2025-12-29T00:00'],
  ['2021-W02', '2021-01-11T00:00'],
])('the key %s begins at %s UTC', (key, start) => {
  expect(periodOf(key)?.startMs).toBe(Date.parse(`${start}Z`));
});

it.each(['1001', '2026-13', '2026-02-03 sale', 2026])('the key %j is no time', (key) => {
  expect(periodOf(key)).toBeUndefined();
});

it.each([
  [['2026', 'EUR'], { paidMinor: 1, count: 1 }, undefined, ['EUR', undefined]],
  ['2026', { JPY: { paidMinor: 1 } }, 'EUR', ['JPY']],
  ['EUR', 1, undefined, [undefined]],
  ['EUR', 1, 'key', ['EUR']],
  ['SKU', { paidMinor: 1 }, undefined, [undefined]],
  ['2026', { paidMinor: 1, count: 1 }, 'GBP', ['GBP', undefined]],
])('under the key %j, %j with the choice %s is in %j', (key, value, choice, currencies) => {
  expect(measuresOf({ key, value }, choice).map(({ currency }) => currency)).toEqual(currencies);
});

it('has no series unless every key has a time', () => {
  const entries = ['2026', '2027', 'total'].map((key) => ({ key, value: 1 }));
  expect(seriesOf(entries.slice(0, 2), undefined)).toMatchObject([{ points: { length: 2 } }]);
  expect(seriesOf(entries, undefined)).toEqual([]);
});
