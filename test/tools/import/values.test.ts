import Big from 'big.js';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { decimalsOf } from '../../../src/lib/numbers/money.js';
import { countryCode } from '../../../src/lib/text/countries.js';
import { timeZone } from '../../../src/lib/time/time-zone.js';
import { decimalSignOf, isOfOtherCurrency, parseDecimal } from '../../../src/sources/amounts.js';
import type { DecimalSign } from '../../../src/sources/date-and-decimal-formats.js';
import { dateOrderOf, parseDate } from '../../../src/sources/dates.js';
import { moneyOf } from '../../../src/sources/minor-units.js';
import type { NumberedAppend } from '../../../src/tools/import/imported-append.js';
import { explained } from '../../../src/tools/import/write/invalid-fields/explain-refusal.js';
import { looksOdd, repairedData } from '../../../src/tools/import/write/invalid-fields/repair-values.js';

const minorOf = (text: string, currency: string, sign?: DecimalSign) =>
  moneyOf(new Big(parseDecimal(text, decimalsOf(currency)!, sign)), currency).amountMinor;

describe('an amount', () => {
  it('is read as any locale groups it, but never across two lines', async () => {
    const locale = fc.constantFrom('fr', 'sv', 'de-CH', 'en-IN');
    const number = fc.nat(10 ** 9);
    await fc.assert(
      fc.property(locale, number, number, (name, one, other) => {
        const written = (value: number) => value.toLocaleString(name).replaceAll(',', ' ');
        expect(Number(parseDecimal(written(one), 2, 'point'))).toBe(one);
        expect(() => parseDecimal(`${written(one)}\n${written(other)}`, 2, 'point')).toThrow(
          'several numbers',
        );
      }),
    );
  });

  it.each<[string, string, number, DecimalSign?]>([
    ['2,310.40', 'USD', 231_040],
    ['2.310,40', 'EUR', 231_040],
    ['2 310,40', 'EUR', 231_040],
    ['2\u202f310,40 €', 'EUR', 231_040],
    ["2'310.40", 'CHF', 231_040],
    ['12,34,567.80', 'INR', 123_456_780],
    ['7.5', 'EUR', 750],
    ['7,5', 'EUR', 750],
    ['.5', 'USD', 50],
    ['19', 'EUR', 1900],
    ['1,900', 'JPY', 1900],
    ['$1,900', 'USD', 190_000],
    ['1.900', 'EUR', 190_000, 'comma'],
    ['1.900', 'EUR', 190, 'point'],
    ['-$5.25', 'USD', -525],
    ['(5,25 €)', 'EUR', -525],
    ['2.310', 'KWD', 2310, 'point'],
    ['2.310', 'KWD', 2_310_000, 'comma'],
    ['2.3104E+3', 'USD', 231_040],
    ['(12.00)', 'USD', -1200],
    ['12.00-', 'USD', -1200],
    ['1.012,-', 'EUR', 101_200],
    ['12.-- CHF', 'CHF', 1200],
    ['12,– €', 'EUR', 1200],
    ['-0.07', 'USD', -7],
    ['１２.５０', 'USD', 1250],
    ['12.5000', 'HUF', 1250],
    ['90071992547409.91', 'EUR', 9_007_199_254_740_991],
  ])('%s %s is %i', (text, currency, minor, sign) => {
    expect(minorOf(text, currency, sign)).toBe(minor);
  });

  it.each<[string, string, string, DecimalSign?]>([
    ['2.310', 'KWD', 'can be read in two ways: say --decimal point or --decimal comma'],
    ['7.250', 'EUR', 'can be read in two ways'],
    ['1,849', 'EUR', 'can be read in two ways'],
    ['-3.125', 'USD', 'can be read in two ways'],
    ['500.000', 'JPY', 'can be read in two ways'],
    ['1,234.56', 'EUR', 'is no amount with a decimal comma', 'comma'],
    ['12,3456.00', 'USD', 'is no amount with a decimal point'],
    ['12.345', 'EUR', 'has more than the 2 decimals', 'point'],
    ['n/a', 'EUR', 'is no amount like 1,049.00'],
    ['#DIV/0!', 'EUR', 'is no amount like 1,049.00'],
    [`${'0'.repeat(64)}1`, 'EUR', 'is no amount like 1,049.00'],
    ['about 12.00', 'EUR', 'is no amount like 1,049.00'],
    ['99999999999999999', 'EUR', 'is too large'],
  ])('%s %s is refused: it %s', (text, currency, reason, sign) => {
    expect(() => minorOf(text, currency, sign)).toThrow(reason);
  });

  it.each([
    ['10 USD', 'EUR'],
    ['10 USD', 'CAD'],
    ['$10', 'EUR'],
    ['£10', 'EUR'],
    ['10 €', 'USD'],
    ['10 €', 'CHF'],
    ['£10', 'NOK'],
  ])('%s is not in %s', (text, currency) => {
    expect(isOfOtherCurrency(text, currency)).toBe(true);
  });

  it.each([
    ['10', 'EUR'],
    ['10 EUR', 'EUR'],
    ['10 €', 'EUR'],
    ['$10', 'CAD'],
    ['US$10', 'USD'],
    ['R$ 10', 'BRL'],
    ['¥10', 'CNY'],
    ['10 PCS', 'EUR'],
    ['10 Fr.', 'CHF'],
    ['10 zł', 'PLN'],
  ])('%s may be in %s', (text, currency) => {
    expect(isOfOtherCurrency(text, currency)).toBe(false);
  });

  it('tells the sign of its decimals only where no other reading is left', () => {
    const signs = ['1,234.5', '1.234,5', '15,50', '15.5', '1.234.567', '1,234', '12', 'n.a.'].map(
      decimalSignOf,
    );
    expect(signs).toEqual(['point', 'comma', 'comma', 'point', 'comma', undefined, undefined, undefined]);
  });

  it('has the decimals of its currency, old ones included', () => {
    expect(['EUR', 'JPY', 'KWD', 'HUF', 'DEM', 'ZZZ'].map(decimalsOf)).toEqual([2, 0, 3, 2, 2, undefined]);
  });
});

describe('a date', () => {
  const berlin = timeZone('Europe/Berlin');
  it.each([
    ['2024-07-09 18:05:30 +0200', '2024-07-09T16:05:30.000Z'],
    ['2024-07-09 18:05', '2024-07-09T16:05:00.000Z'],
    ['2024/7/9', '2024-07-08T22:00:00.000Z'],
    ['9.7.2024 18:05', '2024-07-09T16:05:00.000Z'],
    ['23/7/2024 6:05 PM', '2024-07-23T16:05:00.000Z'],
    ['9 Jul 2024, 18:05', '2024-07-09T16:05:00.000Z'],
    ['July 9, 2024 at 6:05 pm', '2024-07-09T16:05:00.000Z'],
    ['9. Juli 2024', '2024-07-08T22:00:00.000Z'],
    ['9 juillet 2024', '2024-07-08T22:00:00.000Z'],
    ['2024-07-09 12:30 AM', '2024-07-08T22:30:00.000Z'],
    ['9/7/24 18:05', '2024-07-09T16:05:00.000Z'],
    ['09.07.98 18:05', '1998-07-09T16:05:00.000Z'],
    ['9-Jul-24 18:05', '2024-07-09T16:05:00.000Z'],
    ['1720541130', '2024-07-09T16:05:30.000Z'],
    ['1720541130250', '2024-07-09T16:05:30.250Z'],
  ])('%s is %s in Berlin', (text, instant) => {
    expect(parseDate(text, { zone: berlin, order: 'day-first' }).toISOString()).toBe(instant);
  });

  it.each([
    ['05/06/2024', 'can be read in two ways: say --dates day-first or --dates month-first'],
    ['2024-07-09 18:05', 'name one with --time-zone Europe/Berlin'],
    ['31.06.2024', 'there is no 2024-06-31'],
    ['5/6/24', 'say --dates day-first or'],
    ['05.06.24 18:05', 'say --dates day-first or'],
    ['45482', "a spreadsheet's serial number"],
    ['45482.75', "a spreadsheet's serial number"],
    ['45482,75', 'import the workbook'],
    ['9.7.2024 noon', 'has a time that is none like 16:29'],
    ['9 Brumaire 2024', 'has no month that is known: Brumaire'],
    ['soon', 'must be a time like'],
  ])('%s is refused', (text, reason) => {
    expect(() => parseDate(text, {})).toThrow(reason);
  });

  it('tells the order of day and month', () => {
    const texts = ['23/07/2024', '07/23/2024 10:00', '07/08/2024', '2024-07-23', '23.07.2024'];
    expect(texts.map(dateOrderOf)).toEqual(['day-first', 'month-first', 'either', undefined, undefined]);
    expect(() => parseDate('23/07/2024', { order: 'month-first' })).toThrow('--dates names the other order');
  });

  it('proves no order if it may begin with its year', () => {
    expect(dateOrderOf('24/03/11')).toBe('either');
  });
});

describe('values of events', () => {
  it.each([
    ['registered', { name: 'Ida', email: '', phone: null }, { name: 'Ida' }],
    [
      'registered',
      { address: { street: 'a', city: 'b', country: 'Österreich' } },
      { address: { street: 'a', city: 'b', country: 'AT' } },
    ],
    ['consent-given', { purpose: 'Early Bird' }, { purpose: 'early-bird' }],
    [
      'order-placed',
      { orderId: 88, itemCount: '2', total: { amountMinor: ' 990', currency: 'chf' } },
      { orderId: '88', itemCount: 2, total: { amountMinor: 990, currency: 'CHF' } },
    ],
  ])('of %s are put into the form of the model', (type, data, repaired) => {
    expect(repairedData(type, data)).toEqual(repaired);
  });

  it.each([
    ['phone-changed', { phone: null }],
    ['tagged', { tag: 'Early Bird' }],
    ['tagged', { tag: '' }],
    ['order-placed', { orderId: '1', itemCount: 1, total: { amountMinor: 9.9, currency: 'EUR' } }],
    ['registered', { address: { street: '', city: '', country: 'DE' } }],
    ['registered', { nickname: 'Ida' }],
    ['visited', { page: '' }],
  ])('of %s stay as they are: %j', (type, data) => {
    expect(repairedData(type, data)).toBeUndefined();
  });

  it('know countries by code and by name', () => {
    expect(['de', 'Germany', 'Allemagne', 'USA', 'Türkiye', 'Atlantis'].map(countryCode)).toEqual([
      'DE',
      'DE',
      'DE',
      'US',
      'TR',
      undefined,
    ]);
  });

  it.each([
    ['ZZ', undefined],
    ['European Union', undefined],
    ['Germany', 'DE'],
    ['Serbia', 'RS'],
    ['Hong Kong', 'HK'],
    ['Saint Kitts and Nevis', 'KN'],
    ['The Netherlands', 'NL'],
    ['United Kingdom (UK)', 'GB'],
    ['AUT', 'AT'],
    ['Russian Federation', 'RU'],
    ['Suomi', 'FI'],
    ['日本', 'JP'],
    ['NA', 'NA'],
    ['N/A', undefined],
    ['Georgia (US)', undefined],
    ['constructor', undefined],
  ])('name the country %s as %s', (name, code) => {
    expect(countryCode(name)).toBe(code);
  });

  it.each([
    [{ currency: 'eur' }, true],
    [{ country: 'Germany' }, true],
    [{ email: ' ana@example.com' }, true],
    [{ orderId: 7 }, true],
    [{ items: [{ quantity: '2' }] }, true],
    [{ total: { amountMinor: '5' } }, true],
    [{ total: { amountMinor: 5, currency: 'EUR' }, notes: ['gift'] }, false],
  ])('in %j may need a repair: %s', (data, isOdd) => {
    expect(looksOdd(data)).toBe(isOdd);
  });
});

describe('a refused value', () => {
  const refused = (path: string, data: unknown) => {
    const details = { path, eventType: 'registered' };
    const append = { events: [{ type: 'registered', data }] } as unknown as NumberedAppend;
    return explained(new RingfoldError('INVALID_EVENT', 'refused', { details }), append).message;
  };

  it('is shown with what to do about it, and not called missing twice', () => {
    expect(refused('email', { email: 'x' })).toBe('refused; email: it is "x": correct it, or leave it out');
    expect(refused('address.city', { address: {} })).toBe('refused; address.city: write "" if it is unknown');
    expect(refused('tag', {})).toBe('refused');
  });
});

describe('the name of a month', () => {
  it.each([
    ['7. marraskuuta 2024', 11],
    ['7. lipnja 2024', 6],
    ['7 lipca 2024', 7],
    ['7 listopada 2024', 11],
    ['7 марта 2024', 3],
    ['Sept 7, 2024', 9],
    ['7. Jänner 2024', 1],
  ])('in %s is month %i', (text, month) => {
    expect(parseDate(text, {}).getUTCMonth() + 1).toBe(month);
  });

  it.each(['7. listopada 2024', '7-lip-2024', '7 jui 2024', '7 Market 2024'])(
    'in %s is not guessed',
    (text) => {
      expect(() => parseDate(text, {})).toThrow(/month/);
    },
  );
});

it.each([
  ['3. Mrz 2025', '2025-03-03'],
  ['3. Maerz 2025', '2025-03-03'],
  ['3 de setiembre de 2025', '2025-09-03'],
])('reads the month in %s, which Intl spells differently', (text, day) => {
  expect(parseDate(text, {})).toEqual(new Date(day));
});
