import { decimalsOf } from '../lib/numbers/money.js';
import type { DecimalSign } from './date-and-decimal-formats.js';

/** An unreadable amount. The message is shown after the value: `"abc" is no amount like 1,049.00`. */
export class AmountError extends Error {
  override readonly name = 'AmountError';
}

interface Digits {
  isNegative: boolean;
  whole: string;
  fraction: string;
}

/** Digits in groups of three, or of two as in India, with a separator other than the point and the comma. */
const SPACED_GROUPS = /(?<![\d.,])[1-9]\d{0,2}(?:[ '’_]\d{2,3})*[ '’_]\d{3}(?!\d)/;
/** The same characters before or after the number, as in `- 5` or `'5`. */
const PADDING = /(?<![\d.,\s'’_])[ '’_]+|[ '’_]+(?![\d.,\s'’_])/g;
const SEVERAL_NUMBERS = /\d[.,]?\s+\d/;
/** A minus sign or a bracket may be outside the currency sign: `-$5.00`, `(5.00 €)`. */
const CURRENCY_SIGNS =
  /(?<=^[-+(]?)(?:[A-Z]?\p{Currency_Symbol}|[A-Z]{2,3}\$?|kr\.?(?= )|kr|Fr\.?|zł|Kč)+\s*|\s*(?:\p{Currency_Symbol}|[A-Z]{3}|kr\.?|Fr\.?|zł|Kč)+(?=\)?$)/gu;
const CURRENCY_MARK = /[A-Z]{0,2}\p{Currency_Symbol}|(?<!\p{L})(?:kr\.?|Fr\.?|zł|Kč)(?!\p{L})/u;
/** After these currency signs, a comma separates thousands. */
const COMMA_FOR_THOUSANDS = /^[-+(]?[$£¥₹][\d ]+,/;
/** Longer texts are refused at once, because the patterns here are slow on them. */
const AMOUNT_LENGTH_MAX = 64;

/** `10,-` and `10.--` mean ten. The dash is not a minus sign. */
const NO_CENTS = /(?<=\d)[.,][-–—]{1,2}$/;

const NUMBER = /^([-+]?|\()(\d[\d.,]*|[.,]\d+)(?:E([-+]?\d{1,2}))?(\)|-)?$/i;

const signs = new Map<string, string>();

/** Returns the currency code beside an amount: `CHF` for `10.00 CHF`. */
export function currencyIn(text: string): string | undefined {
  const code = /(?<!\p{L})[A-Z]{3}(?!\p{L})/u.exec(text.normalize('NFKC'))?.[0];
  return code === undefined || decimalsOf(code) === undefined ? undefined : code;
}

/** Returns the currency beside an amount as it is written: `CHF`, `US$`, `€` or `kr.`. */
export function currencyMarkIn(text: string): string | undefined {
  return currencyIn(text) ?? CURRENCY_MARK.exec(text.normalize('NFKC'))?.[0];
}

/** Whether an amount has the code or the sign of another currency. `$` matches every dollar. */
export function isOfOtherCurrency(text: string, currency: string): boolean {
  const code = currencyIn(text);
  if (code !== undefined) return code !== currency;
  const sign = /\p{Currency_Symbol}/u.exec(text.normalize('NFKC'))?.[0];
  return sign !== undefined && !signOf(currency).includes(sign);
}

function signOf(currency: string): string {
  let sign = signs.get(currency);
  if (sign === undefined) {
    const format = { style: 'currency', currency, currencyDisplay: 'narrowSymbol' } as const;
    const parts = new Intl.NumberFormat('en', format).formatToParts(0);
    sign = parts.find(({ type }) => type === 'currency')?.value ?? currency;
    signs.set(currency, sign);
  }
  return sign;
}

/**
 * Converts an amount as people and shops write it to a plain decimal with all its digits, such as `-1049.005`.
 * @param decimals the currency's number of decimals
 * @param sign the file's decimal sign, if it is known
 * @throws AmountError
 */
export function parseDecimal(text: string, decimals: number, sign: DecimalSign | undefined): string {
  const { isNegative, whole, fraction } = digitsOf(text, decimals, sign);
  return `${isNegative ? '-' : ''}${whole || '0'}.${fraction || '0'}`;
}

/** Returns a number's decimal sign, or undefined if it is ambiguous or absent. */
export function decimalSignOf(text: string): DecimalSign | undefined {
  // Look only at numbers, so that the point in a text like `n.a.` is not taken for a decimal sign.
  const number = NUMBER.exec(plainNumber(text))?.[2] ?? '';
  const signs = number.replace(/[^.,]/g, '');
  const last = signs.at(-1);
  if (last === undefined) return undefined;
  const lastSign = last === '.' ? 'point' : 'comma';
  if (new Set(signs).size === 2) return lastSign;
  // A repeated sign, as in 1.049.000, separates thousands. The other sign is then the decimal sign.
  if (signs.length > 1) return lastSign === 'point' ? 'comma' : 'point';
  const [before = '', after = ''] = number.split(/[.,]/);
  const mayBeGroups = after.length === 3 && /^[1-9]\d{0,2}$/.test(before);
  return mayBeGroups ? undefined : lastSign;
}

function digitsOf(text: string, decimals: number, sign: DecimalSign | undefined): Digits {
  const plain = plainNumber(text);
  const parts = NUMBER.exec(plain);
  if (parts === null && SEVERAL_NUMBERS.test(plain))
    throw new AmountError('has several numbers, but must have one, like 1 049.00');
  if (parts === null) throw new AmountError('is no amount like 1,049.00 or 1.049,00');
  const [, before, number, exponent = '0', after] = parts as unknown as [string, string, string, ...string[]];
  const isNegative = before === '-' || before === '(' || after === '-';
  const decimalSign = sign ?? decimalSignOf(number) ?? signOfGroups(text, number, decimals);
  if (decimalSign === undefined && /[.,]/.test(number)) {
    throw new AmountError('can be read in two ways: say --decimal point or --decimal comma');
  }
  const [mark, group] = decimalSign === 'comma' ? [',', '.'] : ['.', ','];
  const [whole = '', fraction = '', ...more] = number.split(mark);
  const isGrouped = whole.includes(group);
  if (more.length > 0 || fraction.includes(group) || (isGrouped && !isWellGrouped(whole, group))) {
    throw new AmountError(`is no amount with a decimal ${decimalSign}; --decimal names the other one`);
  }
  return shifted({ isNegative, whole: whole.replaceAll(group, ''), fraction }, Number(exponent));
}

/**
 * `12.500` can mean 12.5 or 12500. If the currency or the notation rules out 12.5, returns the decimal sign that gives
 * 12500.
 */
function signOfGroups(text: string, number: string, decimals: number): DecimalSign | undefined {
  if (COMMA_FOR_THOUSANDS.test(text)) return 'point';
  const hasNoDecimals = /\d[.,][-–—]/.test(text) || (decimals === 0 && !number.endsWith('000'));
  if (!hasNoDecimals) return undefined;
  return number.includes('.') ? 'comma' : 'point';
}

/** Whether the digits are in groups of three, or of two as in India: 12,34,567. */
function isWellGrouped(whole: string, group: string): boolean {
  const groups = whole.split(group);
  return (
    /^\d{1,3}$/.test(groups[0]!) &&
    groups.slice(1, -1).every((digits) => /^\d{2,3}$/.test(digits)) &&
    groups.at(-1)!.length === 3
  );
}

function shifted({ isNegative, whole, fraction }: Digits, places: number): Digits {
  if (places === 0) return { isNegative, whole, fraction };
  const digits = places > 0 ? fraction.padEnd(places, '0') : whole.padStart(1 - places, '0');
  if (places > 0)
    return { isNegative, whole: whole + digits.slice(0, places), fraction: digits.slice(places) };
  return { isNegative, whole: digits.slice(0, places), fraction: digits.slice(places) + fraction };
}

/** Removes currency signs, padding and `SPACED_GROUPS`' separators, and converts full-width digits. */
function plainNumber(text: string): string {
  if (text.length > AMOUNT_LENGTH_MAX) return '';
  const number = text.normalize('NFKC').replace('−', '-').trim().replace(CURRENCY_SIGNS, '');
  return number
    .replace(SPACED_GROUPS, (groups) => groups.replace(/\D/g, ''))
    .replace(PADDING, '')
    .replace(NO_CENTS, '');
}
