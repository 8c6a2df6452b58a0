/** Decides from its text whether a trait's cell is a number, a date or text. No mapping states the types of traits. */
import { fieldKindOf, isQuantity } from '../../../../core/model/field-kinds.js';
import { MomentError, parseMoment } from '../../../../lib/time/moment.js';
import { timeZone } from '../../../../lib/time/time-zone.js';
import { AmountError, currencyMarkIn, decimalSignOf, parseDecimal } from '../../../../sources/amounts.js';
import { textOf } from '../../../../sources/cells.js';
import type { DecimalSign } from '../../../../sources/date-and-decimal-formats.js';
import { DateError, type DateRules, dayAt, looksLikeDate, parseDate } from '../../../../sources/dates.js';
import type { Spelling } from '../../../../sources/mapped-record.js';

const UTC = timeZone('UTC');
const BOOLEAN = /^(?:true|false)$/i;
/** A double keeps this many digits exactly. */
const DIGITS_MAX = 15;
/** A longer text is not tried as a number. */
const NUMBER_LENGTH_MAX = 40;
/** Traits may have decimals, so `1.250` is ambiguous and is not assumed to mean 1250. */
const DECIMALS = 6;
/** Matches the digits of a number. A leading zero, a plus sign or uneven groups suggest a code, and do not match. */
const DIGITS =
  /^(?=.?\d)(?:0|[1-9]\d*|[1-9]\d{0,2}(?:(?:[.,'’ ]\d{3})+|(?:,\d\d)+,\d{3}))?(?:[.,](?:\d+|[-–—]{1,2}))?$/;
/**
 * Matches negative amounts like `(5.00)` and `5.00-`. Without decimals or a currency, these may be area codes or
 * ranges.
 */
const ACCOUNTING_MINUS = /^\((.+)\)$|^(.+\d) ?-$/;
/** Matches scientific notation as spreadsheets write it, such as `1.5E+07`. `1E5` is treated as text. */
const SCIENTIFIC = /^-?\d[.,](\d{1,14})E([-+]\d\d)$/i;
const NO_NUMBER = /^-0$|^\d{1,3}(?:\.\d{3}){3}$/;
/** A leading apostrophe marks a cell as text. The exception is `'-5`, where shops add it only to prevent a formula. */
const TEXT_MARK = /^'(?!-)/;

/** Matches the suffix of a column name like `Phone 2` or `Version (iOS)`. */
const QUALIFIER = /[ _-]*(?:\d{1,2}|\([^(]*\))$/;
const SHORT_FOR_NUMBER = /[ _-]n[or]\.?$/i;

export type TraitSpelling = Spelling & DateRules;

export interface TraitCell {
  readonly value: string | number | boolean;
  readonly kind: 'number' | 'date' | 'text';
  /** The sign or code beside an amount. */
  readonly currency?: string | undefined;
  /** Why a cell that looks like a number or a date stays text. A message shows this after the cell's text. */
  readonly problem?: string;
}

/** Whether a trait of this name can hold amounts and dates. A postal code, a phone number or a version only resembles them. */
export function holdsQuantities(name: string): boolean {
  return isQuantity(fieldKindOf([name.replace(QUALIFIER, '').replace(SHORT_FOR_NUMBER, ' number')]));
}

/** Whether a decimal sign would give an amount like `$1,250` three decimals, which few prices have. */
export function givesThreeDecimals(cell: string, sign: DecimalSign | undefined): boolean {
  const hasSign = (sign === 'comma' ? /\d,\d{3}/ : /\d\.\d{3}/).test(cell);
  return hasSign && currencyMarkIn(cell) !== undefined && decimalSignOf(cell) === undefined;
}

/** Returns null for an empty cell. */
export function traitInCell(name: string, cell: string, spelling: TraitSpelling): TraitCell | null {
  const text = textOf(cell);
  if (text === '') return null;
  const asText: TraitCell = { value: text, kind: 'text' };
  if (TEXT_MARK.test(cell)) return asText;
  if (BOOLEAN.test(text)) return { value: text.toLowerCase() === 'true', kind: 'text' };
  if (!holdsQuantities(name))
    return looksLikeNumber(text) && String(Number(text)) === text
      ? { value: Number(text), kind: 'number' }
      : asText;
  try {
    if (looksLikeDate(text)) return { value: isoTextOf(text, spelling), kind: 'date' };
    const [, fraction, exponent] = SCIENTIFIC.exec(text) ?? [];
    if (fraction === undefined && !looksLikeNumber(text)) return asText;
    if (fraction !== undefined && Number(exponent) > fraction.length)
      return { ...asText, problem: 'may have lost its last digits in a spreadsheet: export it in full' };
    const value = Number(parseDecimal(text, DECIMALS, spelling.decimal)) + 0;
    return { value, kind: 'number', currency: currencyMarkIn(text) };
  } catch (thrown) {
    if (!(thrown instanceof AmountError || thrown instanceof DateError)) throw thrown;
    return { ...asText, problem: thrown.message };
  }
}

export function looksLikeNumber(text: string): boolean {
  if (text.length > NUMBER_LENGTH_MAX || NO_NUMBER.test(text) || text.replace(/\D/g, '').length > DIGITS_MAX)
    return false;
  const currency = currencyMarkIn(text) ?? '';
  const bare = text.normalize('NFKC').replace(currency, '').trim();
  const accounted = currency !== '' || /[.,]/.test(bare) ? ACCOUNTING_MINUS.exec(bare) : null;
  // `TOP10` is a voucher, although TOP is a currency.
  if (/^[A-Z]{3}\d+$|^\d+[A-Z]{3}$/.test(text)) return false;
  return DIGITS.test((accounted?.[1] ?? accounted?.[2] ?? bare.replace(/^[-−]/, '')).trim());
}

/** Returns a day or a time in a form that segments and SQL read. A day stays that day in every time zone. */
function isoTextOf(text: string, spelling: TraitSpelling): string {
  const day = dayAt(text, '');
  const isDay = !day.includes(':');
  const date = isDay ? parseDate(day, { ...spelling, zone: undefined }) : parseDate(text, spelling);
  if (isIsoTextOf(date, text)) return text;
  return isDay ? date.toISOString().slice(0, 10) : date.toISOString();
}

function isIsoTextOf(date: Date, text: string): boolean {
  try {
    return parseMoment(text, UTC).getTime() === date.getTime();
  } catch (thrown) {
    if (thrown instanceof MomentError) return false;
    throw thrown;
  }
}
