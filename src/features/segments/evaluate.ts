import type { Aggregate } from '../../core/model/aggregate.js';
import type { ValuePath } from '../../core/model/json-value.js';
import type { EventReference, Reason } from '../../core/shop/segments.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { nearestNumber } from '../../lib/numbers/decimal.js';
import { entryOf, uncountedTypeOf } from './activity-type-overflow.js';
import { isZeroIfAbsent } from './check-paths.js';
import { valuesAt } from './comparison.js';
import { isInForce } from './consented-contact.js';
import { EventMatches, type FactEvent, type Matches, type OnMatches } from './event-matches.js';
import { SEGMENT_LIMITS } from './limits.js';
import type {
  EventPredicate,
  GroupPredicate,
  KnownPredicate,
  Predicate,
  SalesPredicate,
  StatePredicate,
} from './predicate.js';
import { compareTotal, upcoming } from './verdict-expiry.js';

export type { FactEvent };

/** What is known of a person at one moment. */
export interface Facts {
  readonly nowMs: number;
  /** False if all customers of the person are anonymous. */
  readonly isKnown: boolean;
  /** One state, or one for each customer if the aggregate is not merged. Without events, it is the initial state. */
  states(aggregate: Aggregate): Promise<readonly unknown[]>;
  /** Batches that have at least the events that were recorded after `afterMs`. The newest tend to come first. */
  events(aggregate: Aggregate, afterMs: number): AsyncIterable<readonly FactEvent[]>;
  /**
   * Visits the matching events, more cheaply than `events`. Returns false, without a visit, if it does not support the
   * condition.
   */
  visitMatches?(predicate: EventPredicate, onMatches: OnMatches): Promise<boolean>;
  /**
   * Returns an earlier verdict that still stands, or else the result of `evaluate`. An earlier verdict keeps `holds`
   * and `untilMs`, but no value or events.
   */
  remembered?(predicate: Leaf, evaluate: () => Promise<Verdict>): Promise<Verdict>;
  /** The orders of the person's ledger. */
  orders(): Promise<readonly FactOrder[]>;
  /** Present if the verdict must be explained. No condition is then skipped. */
  eventsBehind?(aggregate: Aggregate, path: ValuePath): Promise<readonly EventReference[]>;
}

export type Leaf = Exclude<Predicate, GroupPredicate | KnownPredicate>;

export interface FactOrder {
  readonly currency: string | undefined;
  readonly netSalesMinor: number;
  /** When it was placed. A credit note has only the time of its cancellation, and a lone correction has none. */
  readonly atMs: number | undefined;
  readonly placement?: EventReference | undefined;
}

export interface Verdict extends Reason {
  /** Without new events, the verdict stands at least until this time. */
  readonly untilMs: number;
}

const NONE: readonly never[] = [];

/** @throws what the facts throw */
export function evaluate(predicate: Predicate, facts: Facts): Promise<Verdict> {
  if ('parts' in predicate) return evaluateGroup(predicate, facts);
  if (predicate.kind === 'known') return evaluateKnown(predicate, facts);
  return (
    facts.remembered?.(predicate, () => evaluateLeaf(predicate, facts)) ?? evaluateLeaf(predicate, facts)
  );
}

function evaluateLeaf(predicate: Leaf, facts: Facts): Promise<Verdict> {
  if (predicate.kind === 'netSales') return evaluateSales(predicate, facts);
  return predicate.kind === 'did' ? evaluateEvents(predicate, facts) : evaluateState(predicate, facts);
}

async function evaluateKnown({ kind, text, isKnown }: KnownPredicate, facts: Facts): Promise<Verdict> {
  const value = facts.isKnown;
  return {
    kind,
    text,
    holds: value === isKnown,
    untilMs: Number.POSITIVE_INFINITY,
    value,
    events: NONE,
    parts: NONE,
  };
}

async function evaluateGroup(
  { kind, text, parts: predicates }: GroupPredicate,
  facts: Facts,
): Promise<Verdict> {
  const isExplained = facts.eventsBehind !== undefined;
  // One part with this result settles the group.
  const decisive = kind === 'any';
  const parts: Verdict[] = [];
  for (const predicate of isExplained ? predicates : statesFirst(predicates)) {
    parts.push(await evaluate(predicate, facts));
    if (parts.at(-1)!.holds === decisive && !isExplained) break;
  }
  const settling = parts.find(({ holds }) => holds === decisive);
  const holds = settling === undefined ? !decisive : decisive;
  const untilMs = settling?.untilMs ?? Math.min(...parts.map((part) => part.untilMs));
  return {
    kind,
    text,
    holds: kind === 'not' ? !holds : holds,
    untilMs,
    value: undefined,
    events: NONE,
    parts,
  };
}

/** Puts conditions on states first. They are cheaper, because states are mostly cached, while events must be read. */
function statesFirst(predicates: readonly Predicate[]): Predicate[] {
  return predicates.toSorted((one, other) => Number(readsEvents(one)) - Number(readsEvents(other)));
}

function readsEvents(predicate: Predicate): boolean {
  return 'parts' in predicate
    ? predicate.parts.some(readsEvents)
    : predicate.kind === 'did' || predicate.kind === 'netSales';
}

async function evaluateState(predicate: StatePredicate, facts: Facts): Promise<Verdict> {
  const { kind, text, aggregate, path, comparison, matcher } = predicate;
  let values = (await statesFor(predicate, facts)).flatMap((state) => valuesAt(state, path));
  if (values.length === 0 && comparison.exists === undefined && isZeroIfAbsent(predicate)) values = [0];
  const holds = kind === 'consent' ? values.some(isInForce) : matcher.holds(values, facts.nowMs);
  const { timesMs, horizonMs } = upcoming(matcher.crossings(values), facts.nowMs);
  const untilMs = timesMs.find((timeMs) => matcher.holds(values, timeMs) !== holds) ?? horizonMs;
  const events = values.length > 0 && facts.eventsBehind ? await facts.eventsBehind(aggregate, path) : NONE;
  const value = matcher.shown(values.length > 1 ? values : values[0]);
  return { kind, text, holds, untilMs, value, events: latest(events), parts: NONE };
}

/**
 * Returns the person's states. If they had no room for the event type that is compared, it computes that entry from the
 * events.
 */
async function statesFor(predicate: StatePredicate, facts: Facts): Promise<readonly unknown[]> {
  const states = await facts.states(predicate.aggregate);
  const type = uncountedTypeOf(predicate, states);
  if (type === undefined) return states;
  const entry = await entryOf(type, facts.events(predicate.aggregate, Number.NEGATIVE_INFINITY));
  return [{ types: { [type]: entry } }];
}

async function evaluateSales(predicate: SalesPredicate, facts: Facts): Promise<Verdict> {
  const { kind, text, withinMs, matcher } = predicate;
  const terms = (await facts.orders())
    .filter(({ currency }) => currency === predicate.currency)
    .map(({ atMs = UNDATED_AT_MS, netSalesMinor, placement }) => ({
      atMs,
      untilMs: atMs + withinMs,
      amount: netSalesMinor,
      placement,
    }))
    .filter(({ untilMs }) => untilMs > facts.nowMs);
  const events = facts.eventsBehind ? latest(terms.flatMap(({ placement }) => placement ?? [])) : NONE;
  return { kind, text, ...compareTotal(terms, matcher, facts.nowMs), events, parts: NONE };
}

async function evaluateEvents(predicate: EventPredicate, facts: Facts): Promise<Verdict> {
  const { kind, text, aggregate, withinMs, sum, comparison, matcher } = predicate;
  const { nowMs } = facts;
  const isExplained = facts.eventsBehind !== undefined;
  const isLowerBound =
    sum === undefined && Object.keys(comparison).every((operator) => operator.startsWith('gt'));
  const all = new EventMatches(predicate, nowMs);
  let count = 0;
  const isEnoughWith = (matches: Matches) => {
    all.include(matches);
    if (isExplained || !isLowerBound) return false;
    for (const { amount } of matches.terms) count += nearestNumber(amount);
    return matcher.holds([count], nowMs);
  };
  let events: readonly EventReference[] = NONE;
  if (isExplained || !(await facts.visitMatches?.(predicate, isEnoughWith)))
    for await (const batch of facts.events(aggregate, nowMs - withinMs)) {
      const found: FactEvent[] = [];
      if (isEnoughWith(new EventMatches(predicate, nowMs).add(batch, found))) break;
      if (isExplained && found.length > 0) events = latest([...events, ...found]);
    }
  const { holds, value, untilMs } = compareTotal(all.terms, matcher, nowMs);
  return { kind, text, holds, value, untilMs: Math.min(untilMs, all.horizonMs), events, parts: NONE };
}

function latest(events: readonly EventReference[]): readonly EventReference[] {
  return events
    .toSorted((one, other) => other.occurredAtMs - one.occurredAtMs || other.revision - one.revision)
    .slice(0, SEGMENT_LIMITS.listedEventsMax)
    .map(({ customerId, aggregateType, revision, type, occurredAtMs }) => ({
      customerId,
      aggregateType,
      revision,
      type,
      occurredAtMs,
    }));
}
