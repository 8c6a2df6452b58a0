/** Puts a comparison into words, for the explanation of a verdict. */
import type { Comparison } from '../../core/shop/segments.js';
import type { Clause, Matcher } from './comparison.js';
import { DAY_MS, isMoment, isRelative, type RelativeTime } from './time-operands.js';
import type { Operand } from './value-coercion.js';

export const OPERATORS = {
  eq: 'is',
  ne: 'is not',
  gt: 'is more than',
  gte: 'is at least',
  lt: 'is less than',
  lte: 'is at most',
  in: 'is one of',
  contains: 'contains',
  exists: 'exists',
} as const satisfies Record<keyof Comparison, string>;

const UNITS_MS = { day: DAY_MS, hour: 3_600_000, minute: 60_000, second: 1000, millisecond: 1 };

/** @param textOf writes an operand that is not a time */
export function comparisonText(
  { clauses }: Matcher,
  textOf: (operand: unknown) => string = JSON.stringify,
): string {
  return windowText(clauses) ?? clauses.map((clause) => clauseText(clause, textOf)).join(' and ');
}

/** Describes a range that begins or ends now, such as "is within the last 7 days". Undefined for other clauses. */
function windowText(clauses: readonly Clause[]): string | undefined {
  const offsetOf = (prefix: string) => {
    const time = clauses.find(({ operator }) => operator.startsWith(prefix))?.operands[0]?.time;
    return isRelative(time) && isMoment(time) ? time.offsetMs : Number.NaN;
  };
  const [fromMs, toMs] = [offsetOf('gt'), offsetOf('lt')];
  if (clauses.length !== 2) return undefined;
  if (fromMs === 0 && toMs > 0) return `is within the next ${durationText(toMs).replace(/^1 /, '')}`;
  if (fromMs < 0 && toMs === 0) return `is within the last ${durationText(fromMs).replace(/^1 /, '')}`;
  return undefined;
}

function clauseText({ operator, operands }: Clause, textOf: (operand: unknown) => string): string {
  const [{ raw, time }] = operands as [Operand];
  if (operator === 'exists') return raw ? 'exists' : 'does not exist';
  const text = operands
    .map((one) => (isRelative(one.time) ? relativeText(one.time) : one.time ? one.raw : textOf(one.raw)))
    .join(', ');
  if (time === undefined) return `${OPERATORS[operator]} ${text}`;
  if (operator === 'gte') return `is ${text} or later`;
  if (operator === 'lte') return `is ${text} or earlier`;
  if (operator === 'gt') return text.endsWith(' ahead') ? `is more than ${text}` : `is later than ${text}`;
  if (operator === 'lt') return text.endsWith(' ago') ? `is more than ${text}` : `is earlier than ${text}`;
  return `${OPERATORS[operator]} ${text}`;
}

function relativeText(time: RelativeTime): string {
  const { offsetMs } = time;
  if (isMoment(time))
    return offsetMs === 0 ? 'now' : `${durationText(offsetMs)} ${offsetMs < 0 ? 'ago' : 'ahead'}`;
  const name = ['yesterday', 'today', 'tomorrow'][offsetMs / DAY_MS + 1];
  return name ?? `${durationText(offsetMs)} ${offsetMs < 0 ? 'before' : 'after'} today`;
}

function durationText(offsetMs: number): string {
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, unitMs]) => offsetMs % unitMs === 0)!;
  const count = Math.abs(offsetMs) / unitMs;
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}
