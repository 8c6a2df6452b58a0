/** Exact arithmetic on decimal numbers. A JavaScript number stands for the digits that it prints, so 0.7 + 0.1 is 0.8. */

export type Decimal = number | Scaled;

/** The number `digits` × 10^`exponent`. */
export class Scaled {
  readonly digits: bigint;
  readonly exponent: number;

  constructor(digits: bigint, exponent: number) {
    this.digits = digits;
    this.exponent = exponent;
  }
}

/** @limit segments Length of a text that a condition reads as a number. It is compared as a text. */
export const DECIMAL_LENGTH_MAX = 100;
/** A double keeps every decimal number of this many digits. */
const DOUBLE_DIGITS = 15;
const DECIMAL = /^[+-]?(?:\d+|\d*\.\d+)$/;

/** Parses `120`, `-0.50` or `007`. Undefined for other texts, also those with an exponent or separators. */
export function parseDecimal(text: string): Decimal | undefined {
  if (text.length > DECIMAL_LENGTH_MAX || !DECIMAL.test(text)) return undefined;
  return text.length <= DOUBLE_DIGITS ? Number(text) : scaled(text);
}

export function addDecimals(one: Decimal, other: Decimal): Decimal {
  if (isInteger(one) && isInteger(other) && isInteger(one + other)) return one + other;
  const terms = [scaled(one), scaled(other)] as const;
  const exponent = Math.min(terms[0].exponent, terms[1].exponent);
  const digitsOf = (term: Scaled) => term.digits * 10n ** BigInt(term.exponent - exponent);
  return new Scaled(digitsOf(terms[0]) + digitsOf(terms[1]), exponent);
}

export function negated(value: Decimal): Decimal {
  return typeof value === 'number' ? -value : new Scaled(-value.digits, value.exponent);
}

/** Negative if `one` is less, 0 if both are equal, and otherwise positive. */
export function compareDecimals(one: Decimal, other: Decimal): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  return Number(scaled(addDecimals(one, negated(other))).digits);
}

export function nearestNumber(value: Decimal): number {
  return typeof value === 'number' ? value : Number(`${value.digits}e${value.exponent}`);
}

function isInteger(value: Decimal): value is number {
  return Number.isSafeInteger(value);
}

function scaled(value: Decimal | string): Scaled {
  if (value instanceof Scaled) return value;
  const [mantissa = '', exponent = 0] = String(value).split('e');
  const [whole, fraction = ''] = mantissa.split('.');
  return new Scaled(BigInt(`${whole}${fraction}`), Number(exponent) - fraction.length);
}
