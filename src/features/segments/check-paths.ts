/** Checks a predicate's paths and operands against the model. A misspelt path would silently match nobody. */
import { z } from 'zod';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasAuthorCode, hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { isJsonObject, type ValuePath } from '../../core/model/json-value.js';
import { pathText } from '../../core/model/path-text.js';
import { matchesPattern, type Shape, shapeOf } from '../../core/model/schema-shapes.js';
import { customer } from '../../core/shop/customer.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { traitValue } from '../../core/shop/profile/traits.js';
import type { Comparison } from '../../core/shop/segments.js';
import { shorten } from '../../lib/text/shorten.js';
import { valuesAt } from './comparison.js';
import { checkOperands } from './operand-checks.js';
import {
  type EventPredicate,
  invalidCondition,
  nearest,
  type SalesPredicate,
  type StatePredicate,
} from './predicate.js';

export type SampleOf = (aggregate: Aggregate) => Promise<readonly unknown[]>;

const numbers = (...names: string[]) =>
  z.strictObject(Object.fromEntries(names.map((name) => [name, z.number()])));
const text = z.string();
const number = z.number();

const CUSTOMER_STATE = {
  profile: customerEvents.registered.omit({ channel: true }).extend({ traits: z.record(text, traitValue) }),
  registeredAtMs: number,
  consents: z.record(text, numbers('givenAtMs', 'withdrawnAtMs')),
  orders: numbers('placed', 'cancelled', 'itemsPlaced', 'itemsCancelled', 'firstAtMs', 'lastAtMs'),
  spend: z.record(
    text.regex(/^[A-Z]{3}$/),
    numbers('placedMinor', 'cancelledMinor', 'paidMinor', 'refundedMinor'),
  ),
  points: number,
  tags: z.array(text),
  notes: z.strictObject({ count: number, last: z.strictObject({ text, author: text, atMs: number }) }),
  mergedInto: z.strictObject({ customerId: text, atMs: number }),
  closed: z.strictObject({ atMs: number, reason: text }),
  changedAtMs: z.unknown(),
} satisfies Record<keyof CustomerState, z.ZodType>;

const counted = numbers('events', 'firstAtMs', 'lastAtMs');
const BUILT_IN_STATES: Record<string, z.ZodType> = {
  customer: z.strictObject(CUSTOMER_STATE),
  activity: counted.extend({ types: z.record(text, counted.extend({ lastData: z.unknown() })) }),
};

/**
 * Whether a missing value at this path is read as 0. A built-in state has no entry for a currency or an event type that
 * has not occurred.
 */
export function isZeroIfAbsent({ aggregate, path }: StatePredicate): boolean {
  const isSum =
    aggregate.type === 'customer' ? path[0] === 'spend' : path[0] === 'types' && path[2] === 'events';
  return isSum && path.length === 3 && hasBuiltInFields(aggregate);
}

/**
 * Checks the path and operands of a condition on a state. A custom state has no schema. Its `initial` shows most
 * fields, and stored states show the optional ones.
 * @throws INVALID_ARGUMENT
 */
export async function checkStatePredicate(
  { aggregate, path, comparison, place }: StatePredicate,
  sampleOf: SampleOf,
): Promise<void> {
  const builtIn = hasBuiltInFields(aggregate) ? shapeOf(BUILT_IN_STATES[aggregate.type]) : {};
  const isBuiltInField = Object.hasOwn(builtIn.properties ?? {}, path[0]!);
  const shape = isBuiltInField ? builtIn : shapeOfValue(aggregate.initial);
  try {
    const shapes = shapesAt(shape, path, `the state of '${aggregate.type}'`, place);
    checkOperands({ path, comparison, place, shapes, isBuiltIn: isBuiltInField && !isTrait(path) });
  } catch (thrown) {
    const isOptional =
      hasAuthorCode(aggregate) && !isBuiltInField && valuesAt(aggregate.initial, path).length === 0;
    if (isOptional && (await sampleOf(aggregate)).some((state) => valuesAt(state, path).length > 0)) return;
    throw thrown;
  }
}

function isTrait(path: ValuePath): boolean {
  return path.at(-2) === 'traits';
}

/** @throws INVALID_ARGUMENT */
export function checkEventPredicate({ aggregate, type, where, sum, place }: EventPredicate): void {
  const shape = shapeOf(aggregate.schemaOf(type));
  const isBuiltInEvent = hasBuiltInFields(aggregate) && customer.eventVersions.has(type);
  const check = (path: ValuePath, comparison: Comparison) => {
    const shapes = shapesAt(shape, path, `the event '${type}'`, place);
    checkOperands({ path, comparison, place, shapes, isBuiltIn: isBuiltInEvent && !isTrait(path) });
  };
  for (const { path, comparison } of where) check(path, comparison);
  if (sum === undefined) return;
  check(sum, { gte: 0 });
  const currency = pathText([...sum.slice(0, -1), 'currency']);
  const hasCurrencies = shapesAt(shape, sum.slice(0, -1), '', place).some(
    ({ properties }) => properties?.currency,
  );
  if (sum.at(-1) === 'amountMinor' && hasCurrencies && !where.some(({ path }) => pathText(path) === currency))
    throw invalidCondition(place, `the sum would mix currencies: add "where": { "${currency}": "EUR" }`);
}

/** @throws INVALID_ARGUMENT if the event's schema lacks a path of the predicate */
export function checkEventPaths({ aggregate, type, where, sum, place }: EventPredicate): void {
  const shape = shapeOf(aggregate.schemaOf(type));
  for (const path of [...where.map((filter) => filter.path), sum ?? []])
    shapesAt(shape, path, `the event '${type}'`, place);
}

/**
 * Checks that orders have totals in the built-in model's form, which is the only one that the ledger reads.
 * @throws INVALID_ARGUMENT
 */
export function checkSalesPredicate({ aggregate, place }: SalesPredicate): void {
  const shape = shapeOf(aggregate.schemaOf('order-placed'));
  const what = "'netSales' needs totals like those of the built-in model, but the event 'order-placed'";
  for (const field of ['amountMinor', 'currency']) shapesAt(shape, ['total', field], what, place);
}

function shapeOfValue(value: unknown): Shape {
  if (typeof value === 'number' || typeof value === 'string' || typeof value === 'boolean')
    return { type: typeof value as 'number' | 'string' | 'boolean' };
  if (!isJsonObject(value) || Object.keys(value).length === 0) return {};
  const properties = Object.fromEntries(
    Object.entries(value).map(([field, inner]) => [field, shapeOfValue(inner)]),
  );
  return { type: 'object', properties, additionalProperties: false };
}

/** The shapes that a value may have, with each list replaced by its items. */
function choicesOf(shape: Shape | boolean | undefined): Shape[] {
  if (typeof shape !== 'object') return [{}];
  const choices = shape.anyOf ?? shape.oneOf;
  if (choices !== undefined) return choices.flatMap(choicesOf);
  if (shape.type === 'array')
    return Array.isArray(shape.items)
      ? [{}]
      : choicesOf(shape.items).map((item) => ({ ...item, isListItem: true }));
  return shape.type === 'null' ? [] : [shape];
}

function shapesAt(shape: Shape, path: ValuePath, what: string, place: string): Shape[] {
  let shapes = choicesOf(shape);
  for (const [depth, field] of path.entries()) {
    const inner = shapes.flatMap((one) => shapesOfField(one, field));
    if (inner.length === 0) {
      const known = shapes.flatMap(({ properties = {} }) => Object.keys(properties));
      if (shapes.some((one) => shapesOfField(one, field.toUpperCase()).length > 0))
        known.push(field.toUpperCase());
      const missing = shorten(pathText(path.slice(0, depth + 1)), 200);
      throw invalidCondition(place, `${what} has no '${missing}'${nearest(field, [...new Set(known)])}`);
    }
    shapes = inner;
  }
  return shapes;
}

function shapesOfField(
  { type, properties = {}, additionalProperties, propertyNames }: Shape,
  field: string,
): Shape[] {
  if (Object.hasOwn(properties, field)) return choicesOf(properties[field]);
  if ((type !== undefined && type !== 'object') || additionalProperties === false) return [];
  const isAllowed = typeof propertyNames !== 'object' || matchesPattern(propertyNames, field);
  return isAllowed ? choicesOf(additionalProperties) : [];
}
