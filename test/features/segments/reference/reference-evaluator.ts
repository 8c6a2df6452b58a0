/**
 * The reference evaluator: an oracle for the verdict on one person at one moment. It has no cache, budget, explanation
 * or expiry. It shares the parser, the comparison of values and `PersonHistories` with the product, so other tests
 * must check those.
 */
import type { RecordedEvent } from '../../../../src/core/customer-store.js';
import { fieldOf } from '../../../../src/core/model/json-value.js';
import { type ActivityState, keptData } from '../../../../src/core/shop/activity.js';
import { UNDATED_AT_MS } from '../../../../src/core/undated-time.js';
import { isZeroIfAbsent } from '../../../../src/features/segments/check-paths.js';
import { valuesAt } from '../../../../src/features/segments/comparison.js';
import { isInForce } from '../../../../src/features/segments/consented-contact.js';
import type {
  EventPredicate,
  LeafPredicate,
  Predicate,
  SalesPredicate,
  StatePredicate,
} from '../../../../src/features/segments/predicate.js';
import { numberIn } from '../../../../src/features/segments/value-coercion.js';
import { parseJsonBytes } from '../../../../src/lib/binary/bytes.js';
import { addDecimals, type Decimal } from '../../../../src/lib/numbers/decimal.js';
import type { ReferenceFacts } from './reference-facts.js';

const NO_MATCH = Symbol('no match');

export async function holds(predicate: Predicate, facts: ReferenceFacts): Promise<boolean> {
  if ('parts' in predicate) {
    const parts: boolean[] = [];
    for (const part of predicate.parts) parts.push(await holds(part, facts));
    if (predicate.kind === 'not') return !parts[0];
    return predicate.kind === 'all' ? !parts.includes(false) : parts.includes(true);
  }
  if (predicate.kind === 'known')
    return facts.customers.some(({ kind }) => kind !== 'anonymous') === predicate.isKnown;
  const values = await comparedValues(predicate, facts);
  return predicate.kind === 'consent' ? values.some(isInForce) : predicate.matcher.holds(values, facts.nowMs);
}

/** Returns the values at a state's path, or the one count or sum. */
export async function comparedValues(predicate: LeafPredicate, facts: ReferenceFacts): Promise<unknown[]> {
  if (predicate.kind === 'netSales') return [await netSales(predicate, facts)];
  if (predicate.kind === 'did') return [await eventTotal(predicate, facts)];
  const values = (await statesFor(predicate, facts)).flatMap((state) => valuesAt(state, predicate.path));
  const isZero =
    values.length === 0 && predicate.comparison.exists === undefined && isZeroIfAbsent(predicate);
  return isZero ? [0] : values;
}

/** If the state of `activity` had no room for the compared event type, its entry is computed from the events. */
async function statesFor({ aggregate, path }: StatePredicate, facts: ReferenceFacts): Promise<unknown[]> {
  const states = await facts.states(aggregate);
  const [field, type] = path;
  if (aggregate.type !== 'activity' || field !== 'types' || type === undefined) return states;
  if (!(states as ActivityState[]).some((state) => !Object.hasOwn(state.types, type) && hasOverflow(state)))
    return states;
  const events = (await facts.events(aggregate)).filter((event) => event.type === type);
  return events.length === 0 ? [] : [{ types: { [type]: summaryOf(events) } }];
}

export function hasOverflow({ events, types }: ActivityState): boolean {
  return Object.values(types).reduce((sum, one) => sum + one.events, 0) < events;
}

function summaryOf(events: readonly RecordedEvent[]) {
  const timesMs = events.map(({ occurredAtMs }) => occurredAtMs);
  const lastAtMs = Math.max(...timesMs);
  // Streams are read backwards, so the newer of two simultaneous events is found.
  const lastData = keptData(parseJsonBytes(events[timesMs.indexOf(lastAtMs)]!.data));
  return { events: events.length, firstAtMs: Math.min(...timesMs), lastAtMs, lastData };
}

async function netSales({ currency, withinMs }: SalesPredicate, facts: ReferenceFacts): Promise<number> {
  return (await facts.sales())
    .flatMap(({ orders }) => orders)
    .filter((order) => order.currency === currency)
    .filter((order) => (order.placedAtMs ?? order.cancelledAtMs ?? UNDATED_AT_MS) + withinMs > facts.nowMs)
    .reduce((sum, order) => sum + order.netSalesMinor, 0);
}

async function eventTotal(predicate: EventPredicate, facts: ReferenceFacts): Promise<Decimal> {
  const { aggregate, type, withinMs, where, sum } = predicate;
  const { nowMs } = facts;
  const parts = (await facts.events(aggregate))
    // An event that claims a future time counts from its recording.
    .filter((one) => one.type === type && Math.min(one.occurredAtMs, one.recordedAtMs) + withinMs > nowMs)
    .map(({ data }) => matchingPart(parseJsonBytes(data), where, nowMs))
    .filter((part) => part !== NO_MATCH);
  if (sum === undefined) return parts.length;
  return parts
    .flatMap((part) => valuesAt(part, sum).flat())
    .reduce<Decimal>((total, value) => addDecimals(total, numberIn(value) ?? 0), 0);
}

/** Returns the data with only the list items that pass all filters, or NO_MATCH. */
function matchingPart(value: unknown, filters: EventPredicate['where'], nowMs: number, depth = 0): unknown {
  for (const { path, matcher } of filters)
    if (path.length === depth && !matcher.holds(valuesAt(value, []), nowMs)) return NO_MATCH;
  const deeper = filters.filter(({ path }) => path.length > depth);
  if (deeper.length === 0) return value;
  if (Array.isArray(value)) {
    const items = value
      .map((item) => matchingPart(item, deeper, nowMs, depth))
      .filter((item) => item !== NO_MATCH);
    return items.length > 0 ? items : NO_MATCH;
  }
  const fields = [...Map.groupBy(deeper, ({ path }) => path[depth]!)].map(
    ([field, own]) => [field, matchingPart(fieldOf(value, field), own, nowMs, depth + 1)] as const,
  );
  if (fields.some(([, part]) => part === NO_MATCH)) return NO_MATCH;
  return { ...Object(value), ...Object.fromEntries(fields) };
}
