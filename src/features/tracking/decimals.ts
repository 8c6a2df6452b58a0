import { textOf } from './traits.js';

const DECIMAL = /^-?\d{1,15}(\.\d{1,20})?$/;

/**
 * Reads a number or its text, and multiplies it by a power of ten. It moves the decimal point in the text, because
 * 1.005 × 100 is below 100.5 in floating point. Returns undefined for any other value.
 */
export function decimalOf(value: unknown, exponent = 0): number | undefined {
  const text = typeof value === 'number' ? value.toFixed(8) : textOf(value);
  return text !== undefined && DECIMAL.test(text) ? Number(`${text}e${exponent}`) : undefined;
}
