/** Turns the JSON of a condition into a predicate, which names the model's aggregates and has its paths parsed. */

import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { checkEventsKnown } from '../../core/model/event-type-selection.js';
import { isJsonObject, type JsonObject, type ValuePath } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { parsePath, pathText } from '../../core/model/path-text.js';
import { isReserved } from '../../core/reserved-names.js';
import { type Comparison, REASON_KINDS } from '../../core/shop/segments.js';
import { checkInputDepth } from '../../lib/json/exact-json.js';
import { moneyText } from '../../lib/numbers/money.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { ageText, parseDurationMs } from '../../lib/time/duration.js';
import { type Filter, isBound, type Matcher, matcherOf } from './comparison.js';
import { comparisonText, OPERATORS } from './comparison-text.js';
import { SEGMENT_LIMITS } from './limits.js';
import { storedTypeOf, trackedOrderAdvice } from './tracked-orders.js';

interface PredicateBase {
  /** Where it stands in the condition, such as `condition.all[1]`. */
  readonly place: string;
  readonly text: string;
}

export interface GroupPredicate extends PredicateBase {
  readonly kind: 'all' | 'any' | 'not';
  readonly parts: readonly Predicate[];
}

export interface StatePredicate extends PredicateBase, Filter {
  readonly kind: 'state' | 'consent';
  readonly aggregate: Aggregate;
}

export interface EventPredicate extends PredicateBase {
  readonly kind: 'did';
  readonly aggregate: Aggregate;
  readonly type: string;
  /** The length of the time window. Infinite if the condition has none. */
  readonly withinMs: number;
  readonly where: readonly Filter[];
  readonly sum: ValuePath | undefined;
  readonly comparison: Comparison;
  readonly matcher: Matcher;
}

export interface SalesPredicate extends PredicateBase {
  readonly kind: 'netSales';
  readonly aggregate: Aggregate;
  readonly currency: string;
  /** The length of the time window. Infinite if the condition has none. */
  readonly withinMs: number;
  readonly comparison: Comparison;
  readonly matcher: Matcher;
}

/** It reads no aggregate, only the kinds of the person's customers. */
export interface KnownPredicate extends PredicateBase {
  readonly kind: 'known';
  readonly isKnown: boolean;
}

export type LeafPredicate = StatePredicate | EventPredicate | SalesPredicate;
export type Predicate = GroupPredicate | KnownPredicate | LeafPredicate;

const OPERATOR_NAMES = Object.keys(OPERATORS);
const FIELDS: Record<Predicate['kind'], readonly string[]> = {
  all: [],
  any: [],
  not: [],
  consent: [],
  known: [],
  state: ['aggregate', ...OPERATOR_NAMES],
  did: ['aggregate', 'within', 'where', 'sum', ...OPERATOR_NAMES],
  netSales: ['within', ...OPERATOR_NAMES],
};
const GROUP_TEXTS = { all: 'all of', any: 'any of', not: 'not' };

/** @throws INVALID_ARGUMENT naming the place, REQUEST_TOO_LARGE */
export function parsePredicate(json: string, model: Model): Predicate {
  const { conditionBytesMax, conditionsMax } = SEGMENT_LIMITS;
  const sizeBytes = Buffer.byteLength(json);
  if (sizeBytes > conditionBytesMax) {
    const message = `the condition has ${sizeBytes} bytes, at most ${conditionBytesMax} are allowed`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
  at('condition', () => checkInputDepth(json));
  const predicate = predicateOf(
    at('the condition is not JSON', () => JSON.parse(json)),
    { place: 'condition', depth: 0, model },
  );
  const count = allOf(predicate).length;
  if (count > conditionsMax)
    throw invalidCondition('condition', `it has ${count} parts, at most ${conditionsMax} are allowed`);
  return predicate;
}

/** The predicates that read a state or events. */
export function leavesOf(predicate: Predicate): LeafPredicate[] {
  return allOf(predicate).filter((one) => 'aggregate' in one);
}

export function asksIfKnown(predicate: Predicate): boolean {
  return allOf(predicate).some(({ kind }) => kind === 'known');
}

function allOf(predicate: Predicate): Predicate[] {
  return 'parts' in predicate ? [predicate, ...predicate.parts.flatMap(allOf)] : [predicate];
}

export function invalidCondition(place: string, problem: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', `${place}: ${problem}`);
}

/** Returns the end of a message about an unknown name: a similar name, or else the known ones. */
export function nearest(name: string, known: readonly string[]): string {
  const meant = similarName(name, known);
  if (meant !== undefined) return `. Did you mean '${meant}'?`;
  return known.length === 0 ? '' : `. Use one of: ${shorten(known.join(', '), 400)}`;
}

interface Position {
  readonly place: string;
  readonly depth: number;
  readonly model: Model;
}

function predicateOf(condition: unknown, position: Position): Predicate {
  const { place } = position;
  if (!isJsonObject(condition))
    throw invalidCondition(place, 'a condition is an object, such as { "consent": "newsletter" }');
  const [kind, other] = REASON_KINDS.filter((name) => Object.hasOwn(condition, name));
  if (other !== undefined)
    throw invalidCondition(
      place,
      `it has both '${kind}' and '${other}': make two conditions, and join them with 'all'`,
    );
  if (kind === undefined) {
    const meant = Object.keys(condition).find((field) => similarName(field, REASON_KINDS));
    throw invalidCondition(
      place,
      `it does not say what kind of condition it is${nearest(meant ?? '', REASON_KINDS)}`,
    );
  }
  checkFields(condition, [kind, ...FIELDS[kind]], place);
  if (kind === 'consent') return consentPredicate(textOf(condition, kind, place), position);
  if (kind === 'known') return knownPredicate(condition.known, place);
  if (kind === 'state') return statePredicate(condition, position);
  if (kind === 'netSales') return salesPredicate(condition, position);
  if (kind === 'did') return eventPredicate(condition, position);
  return { kind, place, text: GROUP_TEXTS[kind], parts: partsOf(kind, condition[kind], position) };
}

function partsOf(kind: GroupPredicate['kind'], parts: unknown, position: Position): Predicate[] {
  const { place, depth } = position;
  const { depthMax } = SEGMENT_LIMITS;
  if (depth === depthMax)
    throw invalidCondition(
      'condition',
      `it is nested more than ${depthMax} levels deep: put conditions side by side in one list`,
    );
  const inner = (part: unknown, name: string) =>
    predicateOf(part, { ...position, place: `${place}.${name}`, depth: depth + 1 });
  if (kind === 'not') return [inner(parts, kind)];
  if (!Array.isArray(parts) || parts.length === 0)
    throw invalidCondition(place, `'${kind}' needs a list of conditions`);
  return parts.map((part, index) => inner(part, `${kind}[${index}]`));
}

function knownPredicate(isKnown: unknown, place: string): KnownPredicate {
  if (typeof isKnown !== 'boolean') throw invalidCondition(place, "'known' must be true or false");
  return { kind: 'known', place, text: isKnown ? 'is known' : 'is anonymous', isKnown };
}

function consentPredicate(purpose: string, { place, model }: Position): StatePredicate {
  const aggregate = at(place, () => model.aggregate('customer'));
  if (!hasBuiltInFields(aggregate))
    throw invalidCondition(
      place,
      "'consent' needs the built-in customer, which this model replaces: use 'state'",
    );
  if (purpose !== purpose.toLowerCase() || /\s/.test(purpose))
    throw invalidCondition(
      place,
      `a purpose has neither capitals nor spaces, so nobody has consented to '${shorten(purpose, 64)}'`,
    );
  const path = ['consents', purpose];
  return {
    kind: 'consent',
    place,
    text: `consents to ${purpose}`,
    aggregate,
    ...filterOf(path, {}),
  };
}

function statePredicate(condition: JsonObject, { place, model }: Position): StatePredicate {
  const aggregate = aggregateOf(condition, place, model);
  const path = pathOf(textOf(condition, 'state', place), place);
  const comparison = comparisonOf(condition, place);
  if (comparison === undefined)
    throw invalidCondition(place, `it needs a comparison: ${OPERATOR_NAMES.join(', ')}`);
  const filter = filterOf(path, comparison);
  const text = `${pathText(path)}${ofAggregate(aggregate)} ${comparisonText(filter.matcher)}`;
  return { kind: 'state', place, text, aggregate, ...filter };
}

function eventPredicate(condition: JsonObject, { place, model }: Position): EventPredicate {
  const aggregate = aggregateOf(condition, place, model);
  const type = textOf(condition, 'did', place);
  checkType(aggregate, type, place, model);
  const { within, withinMs } = windowOf(condition, aggregate, place);
  const where = filtersOf(condition.where ?? {}, `${place}.where`);
  const sum = condition.sum === undefined ? undefined : pathOf(textOf(condition, 'sum', place), place);
  const given = comparisonOf(condition, place);
  if (sum !== undefined && given === undefined)
    throw invalidCondition(place, '\'sum\' needs a comparison, such as "gte": 100');
  const comparison = given ?? { gte: 1 };
  if (!isNumeric(comparison))
    throw invalidCondition(
      place,
      "a count or sum is compared with numbers: put comparisons of the event's data into 'where'",
    );
  const { matcher } = filterOf([], comparison);
  const filters = where.map((filter) => `${pathText(filter.path)} ${comparisonText(filter.matcher)}`);
  const events = `${type}${ofAggregate(aggregate)}${filters.length > 0 ? ` where ${filters.join(' and ')}` : ''}`;
  const recent = within === undefined ? events : `${events} within ${within}`;
  const measure = sum === undefined ? 'the count' : `the sum of ${pathText(sum)}`;
  const text = given === undefined ? `did ${recent}` : `${recent}: ${measure} ${comparisonText(matcher)}`;
  return { kind: 'did', place, text, aggregate, type, withinMs, where, sum, comparison, matcher };
}

function salesPredicate(condition: JsonObject, { place, model }: Position): SalesPredicate {
  const aggregate = at(place, () => model.aggregate('customer'));
  if (!aggregate.eventVersions.has('order-placed'))
    throw invalidCondition(
      place,
      "'netSales' needs the event 'order-placed', which this model lacks: use 'state'",
    );
  const currency = condition.netSales;
  if (typeof currency !== 'string' || !/^[A-Z]{3}$/.test(currency))
    throw invalidCondition(place, "'netSales' must be a currency code of three capital letters, such as EUR");
  const { within, withinMs } = windowOf(condition, aggregate, place);
  const comparison = comparisonOf(condition, place);
  if (comparison === undefined || !isNumeric(comparison))
    throw invalidCondition(
      place,
      '\'netSales\' needs a comparison with a number of minor units, such as "gte": 10000',
    );
  const sales = `net sales in ${currency}${within === undefined ? '' : ` within ${within}`}`;
  const { matcher } = filterOf([], comparison);
  const amountText = (minor: unknown) => `${minor} = ${moneyText(Number(minor), currency)}`;
  const text = `${sales}: the sum in minor units ${comparisonText(matcher, amountText)}`;
  return { kind: 'netSales', place, text, aggregate, currency, withinMs, comparison, matcher };
}

function filterOf(path: ValuePath, comparison: Comparison): Filter {
  return { path, comparison, matcher: matcherOf({ path, comparison }) };
}

export function isNumeric(comparison: Comparison): boolean {
  const operands = Object.values(comparison).flat();
  return comparison.contains === undefined && operands.every((operand) => typeof operand === 'number');
}

function windowOf(condition: JsonObject, aggregate: Aggregate, place: string) {
  const within = condition.within === undefined ? undefined : textOf(condition, 'within', place);
  const withinMs = within === undefined ? Number.POSITIVE_INFINITY : windowMs(within, place);
  checkRetained(aggregate, withinMs, place);
  return { within, withinMs };
}

function checkType(aggregate: Aggregate, type: string, place: string, model: Model): void {
  if (aggregate.eventTypes.includes(type)) return;
  try {
    checkEventsKnown([aggregate], [type]);
  } catch {
    const stored = storedTypeOf(type, model);
    if (stored !== undefined) throw invalidCondition(place, trackedOrderAdvice(type, stored));
    const problem = `the aggregate '${aggregate.type}' has no event '${shorten(type, 128)}'`;
    if (similarName(type, aggregate.eventTypes))
      throw invalidCondition(place, problem + nearest(type, aggregate.eventTypes));
    const home = model.aggregates.find(({ eventTypes }) => eventTypes.includes(type))?.type ?? 'activity';
    throw invalidCondition(place, `${problem}. If it belongs to another one, add "aggregate": "${home}"`);
  }
}

function windowMs(text: string, place: string): number {
  const withinMs = /[a-z]$/.test(text) ? parseDurationMs(text) : undefined;
  if (withinMs !== undefined && withinMs >= 1000) return withinMs;
  throw invalidCondition(
    place,
    `'within' must be a second or more, like 90d, 12h, 30m or 45s, not '${shorten(text, 64)}'`,
  );
}

/**
 * Refuses a window that the aggregate's retention does not cover, because dropped events would be missing from the
 * result.
 */
function checkRetained({ type, retain }: Aggregate, withinMs: number, place: string): void {
  if (retain === undefined || ('maxAgeMs' in retain && retain.maxAgeMs >= withinMs)) return;
  const advice =
    'maxAgeMs' in retain
      ? `for ${ageText(retain.maxAgeMs)} only: set 'within' to that or less`
      : `only its latest ${retain.maxCount}: retain them by age`;
  throw invalidCondition(
    place,
    `the aggregate '${type}' retains events, but ${advice}, or compare a value of its state`,
  );
}

function filtersOf(where: unknown, place: string): Filter[] {
  if (!isJsonObject(where))
    throw invalidCondition(place, 'it must be an object, such as { "total.currency": "EUR" }');
  return Object.entries(where).map(([text, wanted]) => {
    const own = `${place}[${JSON.stringify(shorten(text, 64))}]`;
    const fields = isJsonObject(wanted) ? wanted : { [Array.isArray(wanted) ? 'in' : 'eq']: wanted };
    checkFields(fields, OPERATOR_NAMES, own);
    const comparison = comparisonOf(fields, own);
    if (comparison === undefined) throw invalidCondition(own, 'it needs a value or a comparison');
    return filterOf(pathOf(text, own), comparison);
  });
}

/** Extracts and checks the condition's operators. Returns undefined if it has none. */
function comparisonOf(condition: JsonObject, place: string): Comparison | undefined {
  const entries = Object.entries(condition).filter(([field]) => OPERATOR_NAMES.includes(field));
  for (const [operator, operand] of entries) {
    const need = neededOperand(operator, operand);
    if (need !== undefined) throw invalidCondition(place, `'${operator}' needs ${need}`);
  }
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Describes what the operator needs, for an error message. Returns undefined if the operand fits. */
function neededOperand(operator: string, operand: unknown): string | undefined {
  const isOrdered = (value: unknown) => typeof value === 'string' || Number.isFinite(value);
  const isScalar = (value: unknown) => isOrdered(value) || typeof value === 'boolean';
  if (operator === 'exists') return typeof operand === 'boolean' ? undefined : 'true or false';
  if (operator === 'in')
    return Array.isArray(operand) && operand.length > 0 && operand.every(isScalar)
      ? undefined
      : 'a list of values';
  if (isBound(operator)) return isOrdered(operand) ? undefined : 'a number or a text';
  return isScalar(operand) ? undefined : "a text, a number, true or false. To test for null, use 'exists'";
}

function checkFields(condition: JsonObject, known: readonly string[], place: string): void {
  const unknown = Object.keys(condition).find((field) => !known.includes(field));
  if (unknown !== undefined)
    throw invalidCondition(place, `'${shorten(unknown, 64)}' is unknown here${nearest(unknown, known)}`);
}

function aggregateOf(condition: JsonObject, place: string, model: Model): Aggregate {
  const type = condition.aggregate === undefined ? 'customer' : textOf(condition, 'aggregate', place);
  if (isReserved(type))
    throw invalidCondition(place, 'a condition cannot name an aggregate that begins with $');
  return at(place, () => model.aggregate(shorten(type, 128)));
}

function pathOf(text: string, place: string): ValuePath {
  if (text === '') throw invalidCondition(place, 'the path is empty');
  if (/\[\d+\]/.test(text))
    throw invalidCondition(place, 'a path covers all items of a list: leave the index out');
  return at(place, () => parsePath(text));
}

function textOf(condition: JsonObject, field: string, place: string): string {
  const value = condition[field];
  if (typeof value === 'string' && value !== '') return value;
  throw invalidCondition(place, `'${field}' must be a text`);
}

function ofAggregate({ type }: Aggregate): string {
  return type === 'customer' ? '' : ` (${type})`;
}

function at<Result>(place: string, read: () => Result): Result {
  try {
    return read();
  } catch (thrown) {
    throw invalidCondition(place, (thrown as Error).message);
  }
}

/** A single condition that does not fit the model. */
export interface UnfitPredicate {
  readonly kind: 'unfit';
  /** The model may lack this aggregate. */
  readonly aggregateType: string;
}

export type SinglePredicate = Exclude<Predicate, GroupPredicate> | UnfitPredicate;

export type PartialPredicate =
  SinglePredicate | { readonly kind: GroupPredicate['kind']; readonly parts: readonly PartialPredicate[] };
