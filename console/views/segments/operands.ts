/** Converts between what a person types and the values in a condition. */

import { decimalsOf, localMoneyText } from '../../../src/lib/numbers/money.js';
import { dayText, printable, rawText, timeText } from '../../format.js';
import { isOfferedTime, offsetIn, timeWords } from './times.js';

/**
 * - `date`: the start of a day in the reader's time zone, which the condition has in milliseconds.
 * - `time`: a day in UTC or a relative time, which the condition has as text.
 * - `list`: a list of texts.
 * - `any`: the model does not say, so a text that is valid JSON counts as JSON.
 */
export type Kind = 'text' | 'number' | 'money' | 'date' | 'time' | 'boolean' | 'list' | 'any';

export function isTimeKind(kind: Kind): boolean {
  return kind === 'date' || kind === 'time';
}

export interface Unit {
  readonly kind: Kind;
  readonly currency: string;
}

/** The draft cannot become a condition yet. The message says what is missing. */
export class Incomplete extends Error {}

export const NEEDS_LENGTH = 'type the length of time as a whole number';
const NUMBER = /^-?\d+(\.\d+)?$/;

/** @throws Incomplete */
export function operandOf(typed: string, { kind, currency }: Unit): unknown {
  const text = typed.trim();
  if (text === '') throw new Incomplete('fill in every field');
  if (kind === 'time' && !isOfferedTime(text))
    throw new Incomplete(offsetIn(text) ? NEEDS_LENGTH : `“${text}” is not a date`);
  if (kind === 'text' || kind === 'list' || kind === 'time') return text;
  if (kind === 'money') return minorUnitsOf(text, currency);
  if (kind === 'date') {
    const timeMs = new Date(`${text}T00:00`).getTime();
    if (Number.isNaN(timeMs)) throw new Incomplete(`“${text}” is not a date`);
    return timeMs;
  }
  if (kind === 'number' && !NUMBER.test(text)) throw new Incomplete(`“${text}” is not a number`);
  try {
    return JSON.parse(kind === 'number' ? String(Number(text)) : text);
  } catch {
    return text;
  }
}

export function checkedDecimals(currency: string): number {
  const decimals = /^[A-Z]{3}$/.test(currency) ? decimalsOf(currency) : undefined;
  if (decimals === undefined)
    throw new Incomplete(`“${currency}” is not a currency: type a code such as EUR`);
  return decimals;
}

/** Shifts the decimal point in the text, because 19.99 × 100 is not 1999. */
function minorUnitsOf(text: string, currency: string): number {
  const decimals = checkedDecimals(currency);
  const amountMinor = NUMBER.test(text) ? Number(`${text}e${decimals}`) : Number.NaN;
  if (Number.isSafeInteger(amountMinor)) return amountMinor;
  throw new Incomplete(`“${text}” is not an amount in ${currency}, which has ${decimals} decimals`);
}

/** The inverse of `operandOf`. Undefined if no text of this kind gives exactly this operand. */
export function typedText(operand: unknown, unit: Unit): string | undefined {
  const isExact = (text: string) => {
    try {
      return JSON.stringify(operandOf(text, unit)) === JSON.stringify(operand);
    } catch {
      return false;
    }
  };
  return candidates(operand, unit).find(isExact);
}

function candidates(operand: unknown, { kind, currency }: Unit): string[] {
  if (kind === 'money') return [String(Number(`${operand}e-${decimalsOf(currency)}`))];
  // Swedish dates have the form that a date field takes.
  if (kind === 'date') return [new Date(Number(operand)).toLocaleDateString('sv')];
  return [rawText(operand), JSON.stringify(operand)];
}

export function operandWords(operand: unknown, unit: Unit): string {
  if (Array.isArray(operand)) return operand.map((item) => operandWords(item, unit)).join(', ') || 'none';
  if (typeof operand === 'string')
    return printable((isTimeKind(unit.kind) && timeWords(operand)) || `“${operand}”`);
  if (typeof operand !== 'number') return printable(rawText(operand));
  if (unit.kind === 'money') return localMoneyText(operand, unit.currency);
  return unit.kind === 'date'
    ? (typedText(operand, unit) ? dayText : timeText)(operand)
    : operand.toLocaleString(undefined, { maximumFractionDigits: 20 });
}
