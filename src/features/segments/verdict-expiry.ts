/** Finds the time at which a verdict changes although no event arrives. */
import { addDecimals, type Decimal, nearestNumber } from '../../lib/numbers/decimal.js';
import type { Matcher } from './comparison.js';
import { SEGMENT_LIMITS } from './limits.js';

export const NEVER = Number.POSITIVE_INFINITY;

/** Sorts the crossings that lie ahead. Only the first ones are worth examining, so a verdict ends at `horizonMs`. */
export function upcoming(crossingsMs: readonly number[], nowMs: number, endMs = NEVER) {
  const { crossingsMax } = SEGMENT_LIMITS;
  const timesMs = [...new Set(crossingsMs)]
    .filter((timeMs) => timeMs > nowMs && timeMs < endMs)
    .sort((one, other) => one - other);
  return { timesMs: timesMs.slice(0, crossingsMax), horizonMs: timesMs[crossingsMax] ?? NEVER };
}

/**
 * An amount that is part of a total from now until `untilMs`. An amount that begins later is cancelled until then by a
 * negative term.
 */
export interface Term {
  readonly untilMs: number;
  readonly amount: Decimal;
}

/** Compares the present total, and finds the first time at which the result is the opposite. */
export function compareTotal(terms: readonly Term[], matcher: Matcher, nowMs: number) {
  if (terms.length === 0) return { holds: matcher.holds([0], nowMs), value: 0, untilMs: NEVER };
  const sorted = terms.toSorted((one, other) => other.untilMs - one.untilMs);
  // At each index: the total once only that many terms are left.
  const totals: Decimal[] = [0];
  for (const { amount } of sorted) totals.push(addDecimals(totals.at(-1)!, amount));
  const holds = matcher.holds([totals.at(-1)], nowMs);
  const turning = sorted.findLast(
    ({ untilMs }, at) => untilMs !== sorted[at - 1]?.untilMs && matcher.holds([totals[at]], nowMs) !== holds,
  );
  return { holds, value: nearestNumber(totals.at(-1)!), untilMs: turning?.untilMs ?? NEVER };
}
