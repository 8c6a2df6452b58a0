import { MomentError, parseMoment } from '../lib/time/moment.js';
import type { TimeZone } from '../lib/time/time-zone.js';
import type { DateOrder } from './date-and-decimal-formats.js';
import { monthsNamed } from './months.js';

export interface DateRules {
  /** How to read dates like 03/04/2025. Undefined if it is not known. */
  readonly order?: DateOrder;
  /** How to read dates like 03.04.2025. Default: day first. */
  readonly dottedOrder?: DateOrder;
  /** The zone for times that do not name one. */
  readonly zone?: TimeZone;
}

/** An unreadable date. The message is shown after the value: `"03/04/2025" can be read in two ways`. */
export class DateError extends Error {
  override readonly name = 'DateError';
}

const SLASHED = /^(\d{1,2})([/-])(\d{1,2})\2(\d{4}|\d{2})(?=$|[\s,T])/;
const DOTTED = /^(\d{1,2})\.\s?(\d{1,2})\.\s?(\d{4}|\d{2})(?=$|[\s,T])/;
const YEAR_FIRST = /^(\d{4})[/.](\d{1,2})[/.](\d{1,2})(?=$|[\s,T])/;
const ISO_DAY = /^\d{4}-\d{1,2}-\d{1,2}(?=$|[\s,T])/;
const DAY_MONTH_NAME =
  /^(?:\p{L}+\.?,\s+)?(\d{1,2})(?:st|nd|rd|th|\.)?[\s-]+(?:de\s+)?(\p{L}+)\.?,?[\s-]+(?:de\s+)?(\d{4}|\d{2})(?=$|[\s,T])/u;
const MONTH_NAME_DAY =
  /^(?:\p{L}+\.?,\s+)?(\p{L}+)\.?\s+(\d{1,2})(?:st|nd|rd|th)?,?\s+(\d{4}|\d{2})(?=$|[\s,T])/u;
const TIME = /^[\s,T]*(?:at\s+)?(\d{1,2}):(\d{2})(?::(\d{2}(?:\.\d+)?))?\s*([ap])?\.?m?\.?\s*(.*)$/i;
/** Longer texts are refused at once, because the patterns here are slow on them. */
const DATE_LENGTH_MAX = 100;
/** Seconds since 1970 from 2001 to 2286, and milliseconds for the same years. */
const EPOCH = /^\d{10}(?:\d{3})?(?:\.\d+)?$/;
/** A spreadsheet's count of days from 1927 to 2173, with the time of day as its fraction. */
const SERIAL = /^\d{5}(?:[.,]\d+)?$/;

/** Parses a time as people, shops and spreadsheets write it. @throws DateError */
export function parseDate(text: string, rules: DateRules): Date {
  const plain = text.normalize('NFKC').trim();
  if (plain.length > DATE_LENGTH_MAX) throw new DateError('is too long for a date');
  if (EPOCH.test(plain))
    return new Date(Math.round(Number(plain) * (plain.split('.')[0]!.length === 10 ? 1000 : 1)));
  if (SERIAL.test(plain))
    throw new DateError(
      "seems to be a spreadsheet's serial number, which may count from 1900 or 1904: import the workbook with " +
        'this column formatted as dates, or format it and export again',
    );
  const { day, rest } = dayOf(plain, rules);
  try {
    return parseMoment(day === undefined ? plain : `${day}${timeOf(rest)}`, rules.zone);
  } catch (thrown) {
    if (!(thrown instanceof MomentError)) throw thrown;
    const advice =
      rules.zone === undefined && /no time zone/.test(thrown.message)
        ? '; name one with --time-zone Europe/Berlin'
        : '';
    throw new DateError(`${thrown.message}${advice}`);
  }
}

/** Whether a text begins like a date. `parseDate` may still refuse it. */
export function looksLikeDate(text: string): boolean {
  if (text.length > DATE_LENGTH_MAX) return false;
  const plain = text.normalize('NFKC').trim();
  if ([SLASHED, DOTTED, YEAR_FIRST].some((form) => form.test(plain)) || ISO_DAY.test(plain)) return true;
  const month = DAY_MONTH_NAME.exec(plain)?.[2] ?? MONTH_NAME_DAY.exec(plain)?.[1];
  return month !== undefined && monthsNamed(month).length > 0;
}

/**
 * Returns the order of day and month that a date proves, `either` if it is ambiguous, or undefined for other formats.
 */
export function dateOrderOf(text: string): DateOrder | 'either' | undefined {
  const parts = SLASHED.exec(text.normalize('NFKC').trim());
  if (parts === null) return undefined;
  const [first, second] = [Number(parts[1]), Number(parts[3])];
  // 24/03/27 may begin with its year.
  if (first > 12 && parts[4]!.length === 2) return 'either';
  if (first > 12 && second <= 12) return 'day-first';
  return second > 12 && first <= 12 ? 'month-first' : 'either';
}

/**
 * Returns the day as `YYYY-MM-DD` and the rest of the text. The day is absent if `parseMoment` reads the text itself.
 */
function dayOf(text: string, { order, dottedOrder }: DateRules): { day?: string; rest: string } {
  const found = (pattern: RegExp) => pattern.exec(text);
  let parts = found(YEAR_FIRST);
  if (parts !== null) return dated(text, parts, parts[1], parts[2], parts[3]);
  parts = found(DOTTED);
  if (parts?.[3]?.length === 2) return inOrder(text, parts, [parts[1]!, parts[2]!, parts[3]!], order);
  if (parts !== null && dottedOrder !== undefined)
    return inOrder(text, parts, [parts[1]!, parts[2]!, parts[3]!], dottedOrder);
  if (parts !== null) return dated(text, parts, parts[3], parts[2], parts[1]);
  parts = found(DAY_MONTH_NAME);
  if (parts !== null) return dated(text, parts, parts[3], monthOf(parts[2]!, text), parts[1]);
  parts = found(MONTH_NAME_DAY);
  if (parts !== null) return dated(text, parts, parts[3], monthOf(parts[1]!, text), parts[2]);
  parts = found(SLASHED);
  return parts === null ? yearFirst(text) : inOrder(text, parts, [parts[1]!, parts[3]!, parts[4]!], order);
}

function inOrder(
  text: string,
  parts: RegExpExecArray,
  [first, second, year]: [string, string, string],
  order: DateOrder | undefined,
): { day: string; rest: string } {
  if (order === undefined && (first !== second || year.length === 2)) {
    throw new DateError('can be read in two ways: say --dates day-first or --dates month-first');
  }
  const [day, month] = order === 'month-first' ? [second, first] : [first, second];
  if (Number(month) > 12)
    throw new DateError(`has no month when it is read ${order}; --dates names the other order`);
  return dated(text, parts, year, month, day);
}

/** Splits an ISO day from its time, because `parseMoment` cannot read a time like the one in `2025-03-04 4:29 PM`. */
function yearFirst(text: string): { day?: string; rest: string } {
  const parts = /^(\d{4}-\d{2}-\d{2})(?=[\s,T]+\d{1,2}:)/i.exec(text);
  return parts === null ? { rest: '' } : { day: parts[1], rest: text.slice(parts[0].length) };
}

function dated(
  text: string,
  parts: RegExpExecArray,
  year = '',
  month = '',
  day = '',
): { day: string; rest: string } {
  return {
    day: `${fullYear(year)}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`,
    rest: text.slice(parts[0].length),
  };
}

/** Two digits are a year from 1950 to 2049, as in RFC 5322, section 4.3. */
function fullYear(year: string): string {
  return year.length === 2 ? `${Number(year) < 50 ? 20 : 19}${year}` : year;
}

function timeOf(rest: string): string {
  if (rest.trim() === '') return '';
  const parts = TIME.exec(rest);
  if (parts === null) throw new DateError('has a time that is none like 16:29 or 4:29 PM');
  const [, hours, minutes, seconds = '00', half, zone = ''] = parts;
  const hour =
    half === undefined ? Number(hours) : (Number(hours) % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
  return `T${String(hour).padStart(2, '0')}:${minutes}:${seconds}${zone.replace(/^GMT(?=[+-])/i, '').replace(/^GMT$/i, 'UTC')}`;
}

/** Polish and Croatian use these names for different months. A date without a point after the day is Polish. */
const POLISH_DATE = /^(?:\p{L}+\.?,\s+)?\d{1,2}\s+(?:lip|lis|listopada?)\s/iu;

function monthOf(name: string, date: string): string {
  const months = monthsNamed(name, POLISH_DATE.test(date) ? 'pl' : undefined);
  if (months.length === 0) throw new DateError(`has no month that is known: ${name}`);
  if (months.length > 1)
    throw new DateError(
      `has a name that means different months in different languages: write ${name} as a number`,
    );
  return String(months[0]);
}

/** Matches the time 00:00, which some programs append to a plain day. */
const MIDNIGHT = /[\sT]00:00(?::00(?:\.0+)?)?$/;

/** Joins a day and a time of day into one text for `parseDate`. */
export function dayAt(day: string, timeOfDay: string): string {
  return `${day.replace(MIDNIGHT, '')} ${timeOfDay}`.trim();
}
