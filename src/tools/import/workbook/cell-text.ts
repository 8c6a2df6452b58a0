import type { DecimalSign } from '../choices.js';
import type { Cell } from './sheets.js';

/** Spreadsheets calculate with so many digits; further ones are noise of binary fractions. */
const DIGITS_MAX = 15;
const DECIMALS_MAX = 10;

/** A cell as a CSV file would have it, in a form that has one meaning. */
export function cellText(cell: Cell, decimal: DecimalSign): string {
  if (cell === null) return '';
  if (cell instanceof Date) return dateText(cell);
  if (!Array.isArray(cell)) return String(cell).replace(/\r\n?/g, '\n');
  return decimal === 'comma' ? numberText(cell[0]).replace('.', ',') : numberText(cell[0]);
}

function numberText(written: string): string {
  const digits = /^(-?\d+)(?:\.0)?$/.exec(written)?.[1];
  const number = Number(written);
  if (digits !== undefined || !Number.isFinite(number)) return digits ?? written;
  if (Number.isSafeInteger(number)) return String(number);
  // The last digits of such a number are lost. In this form it is refused as an id.
  if (Number.isInteger(number)) return number.toExponential(DIGITS_MAX - 1).toUpperCase();
  return String(Number(Number(number.toPrecision(DIGITS_MAX)).toFixed(DECIMALS_MAX)));
}

function dateText(date: Date): string {
  // Days are binary fractions, so 10:00 may be stored as 09:59:59.999.
  const rounded = new Date(Math.round(date.getTime() / 10) * 10);
  if (Number.isNaN(rounded.getTime())) return '#NUM!';
  const [day, time] = rounded
    .toISOString()
    .replace(/(?:\.000)?Z$/, '')
    .split('T') as [string, string];
  if (rounded.getUTCFullYear() < 1900) return time;
  return time === '00:00:00' ? day : `${day} ${time}`;
}
