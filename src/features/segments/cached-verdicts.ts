/**
 * The verdict of a single condition, and the new events that leave it as it is. An event keeps a verdict if it does not
 * match the condition, or leaves a count on the same side of its only bound. Events of `customer` never keep one,
 * because they can void each other.
 */
import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { Verdict } from './evaluate.js';
import { EventMatches } from './event-matches.js';
import type { EventPredicate, LeafPredicate } from './predicate.js';

/** Roughly the memory of a known verdict. */
export const VERDICT_BYTES = 150;

/** A condition has this result from `sinceMs` until at least `untilMs`. */
export interface KnownVerdict {
  readonly holds: boolean;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** For a count of events: the matches that were seen. Some may have left the window since. */
  readonly count: number | undefined;
}

export function knownVerdict(
  leaf: LeafPredicate,
  { holds, untilMs, value }: Verdict,
  nowMs: number,
): KnownVerdict {
  const count = leaf.kind === 'did' && isOneSidedCount(leaf) ? (value as number) : undefined;
  return { holds, sinceMs: nowMs, untilMs, count };
}

export function standsAt({ sinceMs, untilMs }: KnownVerdict, nowMs: number): boolean {
  return sinceMs <= nowMs && nowMs < untilMs;
}

/**
 * Whether the condition adds up events that are independent of each other. Those of `customer` are not: one can void
 * another, or make it a duplicate.
 */
export function isAdditive(leaf: LeafPredicate): leaf is EventPredicate {
  return leaf.kind === 'did' && leaf.aggregate.type !== CUSTOMER;
}

/** Whether the event adds to the condition's total, now or later. */
export function canMatch(predicate: EventPredicate, event: RecordedEvent, nowMs: number): boolean {
  const { terms, horizonMs } = new EventMatches(predicate, nowMs).add([event]);
  return terms.length > 0 || Number.isFinite(horizonMs);
}

/**
 * Returns the verdict with further events, or undefined if they may change it.
 * @param events in their newest shape, of any aggregates
 */
export function withEvents(
  leaf: LeafPredicate,
  known: KnownVerdict,
  events: readonly RecordedEvent[],
  nowMs: number,
): KnownVerdict | undefined {
  if (!standsAt(known, nowMs)) return undefined;
  const own = events.filter(({ aggregateType }) => aggregateType === leaf.aggregate.type);
  if (own.length === 0) return known;
  if (!isAdditive(leaf)) return undefined;
  const { holds, untilMs } = known;
  const added = own.filter((event) => canMatch(leaf, event, nowMs)).length;
  const count = known.count === undefined ? undefined : known.count + added;
  if (added > 0 && (count === undefined || leaf.matcher.holds([count], nowMs) !== holds)) return undefined;
  return { holds, sinceMs: nowMs, untilMs, count };
}

/**
 * Whether the condition compares a count with only a lower or only an upper bound, and filters by no relative time.
 * Time only lowers such a count, and an event raises it by one. So an event either moves the count away from its bound,
 * which postpones a change, or towards it, which changes nothing until the bound is reached.
 */
function isOneSidedCount({ sum, where, comparison }: EventPredicate): boolean {
  const operators = Object.keys(comparison);
  const isOneSided = ['gt', 'lt'].some((side) => operators.every((operator) => operator.startsWith(side)));
  return isOneSided && sum === undefined && !where.some(({ matcher }) => matcher.dependsOnNow);
}
