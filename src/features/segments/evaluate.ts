/**
 * The evaluator. A verdict is a pure function of a condition and a person's facts. Two loaders give those:
 * `facts-at-hand.ts` from short streams in memory, and `reading-facts.ts` from a reading.
 *
 * If a fact is missing, the evaluator says which. Its caller fetches the fact, and calls it again. Waiting for each
 * fact instead cost hundreds of promises, and far more time than the conditions. An evaluation pauses between two
 * conditions in the same way when its time slice is over.
 *
 * - Short streams are folded in memory, also those of linked customers. A build takes a customer without links from its
 *   scan. Otherwise the node asks each customer's owner twice: for the links, and then for the events. Equal heads in
 *   both answers prove that all is of one moment. A condition on the built-in customer folds only the events that its
 *   path depends on.
 * - Everything else uses a reading, with its cached states and verdicts: a long stream, many customers, a fold that
 *   fails or is slow, a person who changes meanwhile, and an export's member who may have a presumed link. So do
 *   `segmentsOf` and `why`, and all but a build's scan on PostgreSQL.
 *
 * Both loaders use the same rules for merging, and a property test compares them with a reference evaluator. They
 * differ in one case: a skipped event cannot fail a fold. If an earlier model has stored an order that the built-in
 * fold cannot read, the lists still follow the tags of a short stream, while `segmentsOf` calls the segment stale.
 */
import type { Aggregate } from '../../core/model/aggregate.js';
import type { ValuePath } from '../../core/model/json-value.js';
import type { EventTypeActivity } from '../../core/shop/activity.js';
import type { EventReference, Reason } from '../../core/shop/segments.js';
import { type EventTypes, eventTypesBehind } from '../../core/shop/state-dependencies.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { flatMap } from '../../lib/collections/flat-map.js';
import { uncountedTypeOf } from './activity-type-overflow.js';
import { isZeroIfAbsent } from './check-paths.js';
import { valuesAt } from './comparison.js';
import { isInForce } from './consented-contact.js';
import { latest, type MatchTally } from './event-matches.js';
import type {
  EventPredicate,
  GroupPredicate,
  KnownPredicate,
  Predicate,
  SalesPredicate,
  StatePredicate,
} from './predicate.js';
import { compareTotal, NEVER, upcoming } from './verdict-expiry.js';

/** What is known of a person at one moment. Each method may throw `MissingFact`. */
export interface Facts {
  readonly nowMs: number;
  /** False if all customers of the person are anonymous. */
  readonly isKnown: boolean;
  /**
   * One state, or one for each customer if the aggregate is not merged. Without events, it is the initial state.
   * @param eventTypes the caller reads only a part of the state, which depends on these events
   */
  states(aggregate: Aggregate, eventTypes?: EventTypes): readonly unknown[];
  /** The summary of one type of events, also if the state had no room for it. */
  activity(aggregate: Aggregate, type: string): EventTypeActivity | undefined;
  /** The matching events: all of them, or enough to decide the condition. */
  matches(predicate: EventPredicate): MatchTally;
  /** The orders of the person's ledger. */
  orders(): readonly FactOrder[];
  /**
   * Returns an earlier verdict that still stands, or else the result of `evaluate`. An earlier verdict keeps `holds`
   * and `untilMs`, but may have no value or events.
   */
  remembered?(predicate: Leaf, evaluate: () => Verdict): Verdict;
  /** Present if the verdict must be explained. No condition is then skipped. */
  eventsBehind?(aggregate: Aggregate, path: ValuePath): readonly EventReference[];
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

/** The parts of each group in the order of their evaluation. */
const ORDERS = new WeakMap<GroupPredicate, readonly Predicate[]>();

/** @throws what the facts throw, such as `MissingFact` */
export function evaluate(predicate: Predicate, facts: Facts): Verdict {
  if ('parts' in predicate) return evaluateGroup(predicate, facts);
  if (predicate.kind === 'known') return evaluateKnown(predicate, facts);
  return (
    facts.remembered?.(predicate, () => evaluateLeaf(predicate, facts)) ?? evaluateLeaf(predicate, facts)
  );
}

function evaluateLeaf(predicate: Leaf, facts: Facts): Verdict {
  if (predicate.kind === 'netSales') return evaluateSales(predicate, facts);
  return predicate.kind === 'did' ? evaluateEvents(predicate, facts) : evaluateState(predicate, facts);
}

function evaluateKnown({ kind, text, isKnown }: KnownPredicate, { isKnown: value }: Facts): Verdict {
  return { kind, text, holds: value === isKnown, untilMs: NEVER, value, events: NONE, parts: NONE };
}

function evaluateGroup(group: GroupPredicate, facts: Facts): Verdict {
  const { kind, text } = group;
  const isExplained = facts.eventsBehind !== undefined;
  // One part with this result settles the group.
  const decisive = kind === 'any';
  const parts: Verdict[] = [];
  let settling: Verdict | undefined;
  let firstEndMs = NEVER;
  for (const predicate of isExplained ? group.parts : statesFirst(group)) {
    const part = evaluate(predicate, facts);
    parts.push(part);
    firstEndMs = Math.min(firstEndMs, part.untilMs);
    if (part.holds === decisive) settling ??= part;
    if (settling !== undefined && !isExplained) break;
  }
  const holds = settling === undefined ? !decisive : decisive;
  const untilMs = settling?.untilMs ?? firstEndMs;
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
function statesFirst(group: GroupPredicate): readonly Predicate[] {
  let parts = ORDERS.get(group);
  if (parts === undefined) {
    parts = group.parts.toSorted((one, other) => Number(readsEvents(one)) - Number(readsEvents(other)));
    ORDERS.set(group, parts);
  }
  return parts;
}

function readsEvents(predicate: Predicate): boolean {
  return 'parts' in predicate
    ? predicate.parts.some(readsEvents)
    : predicate.kind === 'did' || predicate.kind === 'netSales';
}

function evaluateState(predicate: StatePredicate, facts: Facts): Verdict {
  const { kind, text, aggregate, path, matcher } = predicate;
  const values = valuesOf(predicate, facts);
  const holds = kind === 'consent' ? values.some(isInForce) : matcher.holds(values, facts.nowMs);
  let untilMs = NEVER;
  if (matcher.dependsOnNow) {
    const { timesMs, horizonMs } = upcoming(matcher.crossings(values), facts.nowMs);
    untilMs = timesMs.find((timeMs) => matcher.holds(values, timeMs) !== holds) ?? horizonMs;
  }
  const events = values.length > 0 && facts.eventsBehind ? latest(facts.eventsBehind(aggregate, path)) : NONE;
  const value = matcher.shown(values.length > 1 ? values : values[0]);
  return { kind, text, holds, untilMs, value, events, parts: NONE };
}

/** Returns the values at the path. If the states had no room for the event type that is compared, the events give it. */
function valuesOf(predicate: StatePredicate, facts: Facts): unknown[] {
  const { aggregate, path, comparison } = predicate;
  const isAbsentZero = comparison.exists === undefined && isZeroIfAbsent(predicate);
  let states = facts.states(aggregate, eventTypesBehind(aggregate, path, isAbsentZero));
  const type = uncountedTypeOf(predicate, states);
  if (type !== undefined) states = [{ types: { [type]: facts.activity(aggregate, type) } }];
  const values = flatMap(states, (state) => valuesAt(state, path));
  return values.length === 0 && isAbsentZero ? [0] : values;
}

function evaluateSales(predicate: SalesPredicate, facts: Facts): Verdict {
  const { kind, text, withinMs, matcher } = predicate;
  const terms = facts
    .orders()
    .filter(({ currency }) => currency === predicate.currency)
    .map(({ atMs = UNDATED_AT_MS, netSalesMinor, placement }) => ({
      untilMs: atMs + withinMs,
      amount: netSalesMinor,
      placement,
    }))
    .filter(({ untilMs }) => untilMs > facts.nowMs);
  const events = facts.eventsBehind ? latest(terms.flatMap(({ placement }) => placement ?? [])) : NONE;
  const { holds, value, untilMs } = compareTotal(terms, matcher, facts.nowMs);
  return { kind, text, holds, untilMs, value, events, parts: NONE };
}

function evaluateEvents(predicate: EventPredicate, facts: Facts): Verdict {
  const { kind, text, matcher } = predicate;
  const { all, latestEvents: events } = facts.matches(predicate);
  const { holds, value, untilMs } = compareTotal(all.terms, matcher, facts.nowMs);
  return { kind, text, holds, untilMs: Math.min(untilMs, all.horizonMs), value, events, parts: NONE };
}
