/** What a value means to a comparison. docs/reference/segments.md has the rules. All nodes must apply the same ones. */
import { type FieldKind, isQuantity } from '../../core/model/field-kinds.js';
import {
  foldedTag,
  normalEmail,
  normalOrderId,
  normalPhone,
  trimmed,
} from '../../core/model/normal-forms.js';
import { compareDecimals, type Decimal, parseDecimal, Scaled } from '../../lib/numbers/decimal.js';
import {
  compareTimes,
  isMoment,
  isRelative,
  parseSpan,
  parseTime,
  parseYear,
  type Span,
  type Time,
  unixSpan,
} from './time-operands.js';

const EMAIL = /^[^\s@/:]+[@＠][^\s@/]+$/;
/** Matches text that begins like a phone number. A field named `phone` may also hold `Pixel 9`. */
const PHONE_START = /^(?:tel:)?\P{L}*\p{Nd}/u;
/** Matches a leading zero or plus sign. Texts such as `007` and `+4930` are names rather than amounts. */
const PADDED = /^(?:\+|-?0\d)/;
const DOTTED_INTEGERS = /^\d{1,30}(?:\.\d{1,30}){0,9}$/;

/** A stored value or an operand, with each meaning that it can have. */
export interface Reading {
  readonly raw: unknown;
  /** The normal form of a text. */
  readonly text?: string;
  readonly number?: Decimal | undefined;
}

export interface Value extends Reading {
  readonly time?: Span | undefined;
}

export interface Operand extends Reading {
  readonly time?: Time | undefined;
  /** `"2026"` is a year for a date, and a number for a number. */
  readonly year?: Span | undefined;
}

function read(raw: unknown, kind: FieldKind): Reading {
  if (typeof raw === 'string') return { raw, text: normalText(raw, kind), number: numberIn(raw) };
  return { raw, number: numberIn(raw) };
}

export function numberIn(raw: unknown): Decimal | undefined {
  if (typeof raw === 'string') return parseDecimal(raw);
  return Number.isFinite(raw) || raw instanceof Scaled ? (raw as Decimal) : undefined;
}

/** @param needsTime parsing a time is slow, so it is done only if an operand is one */
export function readValue(raw: unknown, kind: FieldKind, needsTime: boolean): Value {
  const value = read(raw, kind);
  if (!needsTime) return value;
  if (typeof value.number === 'number')
    return { ...value, time: unixSpan(value.number, kind === 'milliseconds') };
  return typeof raw === 'string' ? { ...value, time: parseSpan(raw) } : value;
}

/** @param isBound whether its operator asks for an order, and not for equality */
export function readOperand(raw: unknown, kind: FieldKind, isBound: boolean): Operand {
  const operand = read(raw, kind);
  if (typeof raw !== 'string' || !isQuantity(kind)) return operand;
  const time = parseTime(raw);
  if (isBound) return { ...operand, time, year: parseYear(raw) };
  // Equality does not treat `now` as a time, because a value would match for only one millisecond.
  return isRelative(time) && isMoment(time) ? operand : { ...operand, time };
}

function normalText(text: string, kind: FieldKind): string {
  if (kind === 'tag') return foldedTag(trimmed(text));
  if (kind === 'phone') return PHONE_START.test(text) ? normalPhone(text) : text;
  if (kind === 'id') return normalOrderId(text);
  return EMAIL.test(trimmed(text)) ? normalEmail(text) : text;
}

export function isEqual(value: Value, operand: Operand, kind: FieldKind, nowMs: number): boolean {
  if (value.raw === operand.raw || (value.text !== undefined && value.text === operand.text)) return true;
  if (value.time && operand.time) return compareTimes(value.time, operand.time, nowMs) === 0;
  if (value.number === undefined || operand.number === undefined) return false;
  if (!isQuantity(kind)) return String(value.raw) === String(operand.raw);
  const isPadded = ({ text = '' }: Reading) => PADDED.test(text);
  return compareDecimals(value.number, operand.number) === 0 && !isPadded(value) && !isPadded(operand);
}

/** Whether each value that equals the operand contains its ASCII text. Numbers, times, addresses and tags need not. */
export function hasOneSpelling({ raw, number, time }: Operand, kind: FieldKind): boolean {
  const isText = typeof raw === 'string' && number === undefined && time === undefined;
  return isText && ['id', 'plain'].includes(kind) && /^[ -~]*$/.test(raw) && !raw.includes('@');
}

/** Negative if the value is less than the operand, positive if it is more. NaN if they cannot be compared. */
export function orderOf(value: Value, operand: Operand, kind: FieldKind, nowMs: number): number {
  const time = operand.time ?? (value.number === undefined ? operand.year : undefined);
  if (time !== undefined) return value.time ? compareTimes(value.time, time, nowMs) : Number.NaN;
  const isAmount = isQuantity(kind) && operand.number !== undefined;
  if (value.text !== undefined && operand.text !== undefined && !isAmount)
    return kind === 'id' ? idOrder(value.text, operand.text) : nativeOrder(value.text, operand.text);
  if (value.number === undefined || operand.number === undefined) return Number.NaN;
  return compareDecimals(value.number, operand.number);
}

/** Compares numeric ids part by part as numbers, so that order 1000 follows 999, and version 1.10 follows 1.9. */
function idOrder(one: string, other: string): number {
  if (!DOTTED_INTEGERS.test(one) || !DOTTED_INTEGERS.test(other)) return nativeOrder(one, other);
  const [ones, others] = [one.split('.'), other.split('.')];
  for (let at = 0; at < Math.max(ones.length, others.length); at++) {
    const order = nativeOrder(BigInt(ones[at] ?? 0), BigInt(others[at] ?? 0));
    if (order !== 0) return order;
  }
  return 0;
}

function nativeOrder<Ordered>(one: Ordered, other: Ordered): number {
  return one < other ? -1 : Number(one > other);
}
