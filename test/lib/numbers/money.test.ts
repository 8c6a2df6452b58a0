import { describe, expect, it } from 'vitest';
import { fieldText } from '../../../console/format.js';
import { moneyText } from '../../../src/lib/numbers/money.js';

describe('money', () => {
  it.each([
    [104_900, 'EUR', 'EUR 1,049.00'],
    [-5, 'USD', 'USD -0.05'],
    [499, 'JPY', 'JPY 499'],
    [450_050, 'IDR', 'IDR 4,500.50'],
    [1500, 'IQD', 'IQD 1.500'],
    [Number.MAX_SAFE_INTEGER, 'KWD', 'KWD 9,007,199,254,740.991'],
    [10n ** 20n + 1n, 'EUR', 'EUR 1,000,000,000,000,000,000.01'],
    [1250, 'ZZZ', 'ZZZ 1,250'],
  ])('shows %s minor units of %s as %s', (amountMinor, currency, text) => {
    expect(moneyText(amountMinor, currency)).toBe(text);
  });

  it.each([
    ['HUF', /123[.,]45\b/],
    ['COP', /123[.,]45\b/],
    ['IQD', /12[.,]345\b/],
  ])('has the minor units of ISO 4217 for %s in the console', (currency, text) => {
    expect(fieldText({ path: [currency, 'paidMinor'], value: 12_345 })).toMatch(text);
  });
});
