import Papa from 'papaparse';
import { describe, expect, it } from 'vitest';
import { csvLines } from '../../console/export-text.js';
import { agoText, fieldText, timeText } from '../../console/format.js';
import { quantileMs } from '../../console/rates.js';

describe('the console', () => {
  it.each([
    ['=1+1', "'=1+1"],
    [' @A1', "' @A1"],
    ['-1', "'-1"],
    [-1, '-1'],
    ['a;+1', "a;'+1"],
    ['a","b', 'a","b'],
    ['\r\n=1\u001b', '\\u000d\\u000a=1\\u001b'],
  ])('writes %j into CSV as %j', (value, cell) => {
    expect(
      Papa.parse([...csvLines([{ '=a': { b: value } }])].join('').trim(), { delimiter: ',' }).data,
    ).toEqual([["'=a.b"], [cell]]);
  });

  it('shows no date for an imported fact that came without one', () => {
    expect(fieldText({ path: ['registeredAtMs'], value: 1 })).toBe('date unknown');
    expect(timeText('1970-01-01T00:00:00.001Z')).toBe('date unknown');
    expect(fieldText({ path: ['points'], value: 1 })).toBe('1');
  });

  it('shows a text as a time only if it names one moment or one day', () => {
    const shown = (value: string) => fieldText({ path: ['trialEnd'], value });
    expect(shown('2027-01-14T09:30:00+02:00')).toBe(timeText('2027-01-14T07:30:00Z'));
    expect(shown('2027-01-14')).toBe('Jan 14, 2027');
    for (const text of ['2027-02-31', '2027-01-14T09:30:00', '2027-01-14-a', '2027'])
      expect(shown(text)).toBe(text);
  });

  it.each([
    ['2027-01-14T12:00:30Z', 'just now'],
    ['2027-01-14T11:58:30Z', '1 minute ago'],
    ['2027-01-13T12:00:01Z', '23 hours ago'],
    ['2027-01-08T12:00:00Z', '6 days ago'],
    ['2026-06-01T12:00:00Z', 'Jun 1, 2026'],
    ['2027-06-01T12:00:00Z', 'Jun 1, 2027'],
  ])('says of %s: %s', (time, text) => {
    expect(agoText(time, Date.parse('2027-01-14T12:00:00Z'))).toBe(text);
  });

  it("shows money in its currency's unit, and other numbers as they are", () => {
    expect(fieldText({ path: ['EUR', 'paidMinor'], value: 499 })).toMatch(/4[.,]99/);
    expect(fieldText({ path: ['amountMinor'], value: 499, parent: { currency: 'JPY' } })).toMatch(/499/);
    expect(fieldText({ path: ['versionMinor'], value: 499 })).toBe('499');
    expect(fieldText({ path: ['seenAtMs'], value: 1e18 })).toBe(String(1e18));
  });

  it('takes latencies from the requests between two samples', () => {
    const sample = (fast: number, slow: number, count: number) => ({
      count,
      buckets: [
        { upToMs: 1, count: fast },
        { upToMs: 5, count: slow },
      ],
    });
    const before = sample(1000, 1000, 1000);
    expect([0.1, 0.5, 0.99].map((share) => quantileMs(before, sample(1020, 1080, 1100), share))).toEqual([
      0.5, 3, 5,
    ]);
    expect(quantileMs(before, before, 0.5)).toBeUndefined();
  });
});
