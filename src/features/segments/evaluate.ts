import type { Aggregate } from '../../core/model/aggregate.js';
import { isJsonObject, type ValuePath } from '../../core/model/json-value.js';
import type { EventReference, Reason } from '../../core/segments.js';
import { UNDATED_AT_MS } from '../../lib/undated.js';
import { compare, matchingPart, NO_MATCH, valuesAt } from './comparison.js';
import { SEGMENT_LIMITS } from './limits.js';
import type { EventRule, GroupRule, Rule, SalesRule, StateRule } from './rule.js';
import { isZeroIfAbsent } from './shapes.js';

/** What is known of a person at one moment. */
export interface Facts {
  readonly nowMs: number;
  /** One state, or one for each customer if the aggregate is not merged. Without events, it is the initial state. */
  states(aggregate: Aggregate): Promise<readonly unknown[]>;
  /** Batches that have at least the events that were recorded after `afterMs`. The newest tend to come first. */
  events(aggregate: Aggregate, afterMs: number): AsyncIterable<readonly FactEvent[]>;
  /** The orders of the person's ledger. */
  orders(): Promise<readonly FactOrder[]>;
  /** Present if the verdict must be explained. No condition is then skipped. */
  eventsBehind?(aggregate: Aggregate, path: ValuePath): Promise<readonly EventReference[]>;
}

export interface FactEvent extends EventReference {
  readonly recordedAtMs: number;
  /** Parsed on demand, because most events are of other types. */
  parsedData(): unknown;
}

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

const NEVER = Number.POSITIVE_INFINITY;
const NONE: readonly never[] = [];

/** @throws what the facts throw */
export function evaluate(rule: Rule, facts: Facts): Promise<Verdict> {
  if ('parts' in rule) return evaluateGroup(rule, facts);
  if (rule.kind === 'netSales') return evaluateSales(rule, facts);
  return rule.kind === 'did' ? evaluateEvents(rule, facts) : evaluateState(rule, facts);
}

async function evaluateGroup({ kind, text, parts: rules }: GroupRule, facts: Facts): Promise<Verdict> {
  const isExplained = facts.eventsBehind !== undefined;
  // One part with this result settles the group.
  const decisive = kind === 'any';
  const parts: Verdict[] = [];
  for (const rule of isExplained ? rules : statesFirst(rules)) {
    parts.push(await evaluate(rule, facts));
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

/** A state is mostly cached, and events must be read. */
function statesFirst(rules: readonly Rule[]): Rule[] {
  return rules.toSorted((one, other) => Number(readsEvents(one)) - Number(readsEvents(other)));
}

function readsEvents(rule: Rule): boolean {
  return 'parts' in rule ? rule.parts.some(readsEvents) : rule.kind === 'did' || rule.kind === 'netSales';
}

async function evaluateState(rule: StateRule, facts: Facts): Promise<Verdict> {
  const { kind, text, aggregate, path, comparison } = rule;
  let values = (await facts.states(aggregate)).flatMap((state) => valuesAt(state, path));
  if (values.length === 0 && comparison.exists === undefined && isZeroIfAbsent(rule)) values = [0];
  const holds = kind === 'consent' ? values.some(isInForce) : compare(values, comparison);
  const events = values.length > 0 && facts.eventsBehind ? await facts.eventsBehind(aggregate, path) : NONE;
  const value = values.length > 1 ? values : values[0];
  return { kind, text, holds, untilMs: NEVER, value, events: latest(events), parts: NONE };
}

function isInForce(consent: unknown): boolean {
  return isJsonObject(consent) && consent.withdrawnAtMs === undefined;
}

interface Match {
  readonly atMs: number;
  readonly amount: number;
}

async function evaluateEvents(rule: EventRule, facts: Facts): Promise<Verdict> {
  const { matches, events } = await findMatches(rule, facts);
  return verdictOn(rule, matches, events);
}

async function evaluateSales(rule: SalesRule, facts: Facts): Promise<Verdict> {
  const matches = (await facts.orders())
    .filter(({ currency }) => currency === rule.currency)
    .map(({ atMs = UNDATED_AT_MS, netSalesMinor, placement }) => ({ atMs, amount: netSalesMinor, placement }))
    .filter(({ atMs }) => atMs > facts.nowMs - rule.withinMs);
  const events = facts.eventsBehind ? latest(matches.flatMap(({ placement }) => placement ?? [])) : NONE;
  return verdictOn(rule, matches, events);
}

function verdictOn(
  rule: EventRule | SalesRule,
  matches: Match[],
  events: readonly EventReference[],
): Verdict {
  const { kind, text, withinMs, comparison } = rule;
  matches.sort((one, other) => other.atMs - one.atMs);
  // At each index: the total once only that many of the newest matches are left in the window.
  const totals = [0];
  for (const { amount } of matches) totals.push(totals.at(-1)! + amount);
  const value = totals.at(-1)!;
  const holds = compare([value], comparison);
  const left =
    withinMs === NEVER ? -1 : totals.findLastIndex((total) => compare([total], comparison) !== holds);
  const untilMs = left === -1 ? NEVER : matches[left]!.atMs + withinMs;
  return { kind, text, holds, untilMs, value, events, parts: NONE };
}

async function findMatches(rule: EventRule, facts: Facts) {
  const { aggregate, type, withinMs, where, sum, comparison } = rule;
  const isExplained = facts.eventsBehind !== undefined;
  const isLowerBound =
    sum === undefined && Object.keys(comparison).every((operator) => operator.startsWith('gt'));
  const afterMs = facts.nowMs - withinMs;
  const matches: Match[] = [];
  let events: readonly EventReference[] = NONE;
  for await (const batch of facts.events(aggregate, afterMs)) {
    const found: FactEvent[] = [];
    for (const event of batch) {
      // An event that claims a future time counts from its recording. So a read can stop at the window's start.
      const atMs = Math.min(event.occurredAtMs, event.recordedAtMs);
      if (event.type !== type || atMs <= afterMs) continue;
      const data =
        where.length > 0 || sum !== undefined ? matchingPart(event.parsedData(), where) : undefined;
      if (data === NO_MATCH) continue;
      matches.push({ atMs, amount: sum === undefined ? 1 : sumOf(valuesAt(data, sum).flat()) });
      if (isExplained) found.push(event);
    }
    if (found.length > 0) events = latest([...events, ...found]);
    if (!isExplained && isLowerBound && compare([matches.length], comparison)) break;
  }
  return { matches, events };
}

function sumOf(values: readonly unknown[]): number {
  return values.reduce<number>((sum, value) => sum + (typeof value === 'number' ? value : 0), 0);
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
