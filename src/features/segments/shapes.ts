/** Checks a rule's paths and operands against the model. A misspelt path would silently match nobody. */
import { z } from 'zod';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isBuiltIn } from '../../core/model/built-in-versions.js';
import { isJsonObject, type ValuePath } from '../../core/model/json-value.js';
import { pathText } from '../../core/model/path-text.js';
import type { Comparison } from '../../core/segments.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { shorten } from '../../lib/shorten.js';
import { valuesAt } from './comparison.js';
import { type EventRule, invalid, nearest, type SalesRule, type StateRule } from './rule.js';

type Shape = z.core.JSONSchema.JSONSchema & { isListItem?: boolean };

const numbers = (...names: string[]) =>
  z.strictObject(Object.fromEntries(names.map((name) => [name, z.number()])));
const text = z.string();
const number = z.number();

const CUSTOMER_STATE = {
  profile: customerEvents.registered.omit({ channel: true }),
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

/** A built-in state has no entry for a currency or an event type that has not occurred. Its sums count as 0. */
export function isZeroIfAbsent({ aggregate, path }: StateRule): boolean {
  const isSum =
    aggregate.type === 'customer' ? path[0] === 'spend' : path[0] === 'types' && path[2] === 'events';
  return isSum && path.length === 3 && isBuiltIn(aggregate);
}

/**
 * An author's state has no schema. Its `initial` shows most fields, and stored states show the optional ones.
 * @throws INVALID_ARGUMENT
 */
export async function checkStateRule(
  { aggregate, path, comparison, place }: StateRule,
  sampleOf: (aggregate: Aggregate) => Promise<readonly unknown[]>,
): Promise<void> {
  const shape = isBuiltIn(aggregate)
    ? shapeOf(BUILT_IN_STATES[aggregate.type])
    : shapeOfValue(aggregate.initial);
  const what = `the state of '${aggregate.type}'`;
  try {
    checkOperands(shapesAt(shape, path, what, place), { path, comparison, place });
  } catch (thrown) {
    const isOptional = !isBuiltIn(aggregate) && valuesAt(aggregate.initial, path).length === 0;
    if (!isOptional || !(await sampleOf(aggregate)).some((state) => valuesAt(state, path).length > 0))
      throw thrown;
  }
}

/** @throws INVALID_ARGUMENT */
export function checkEventRule({ aggregate, type, where, sum, place }: EventRule): void {
  const shape = shapeOf(aggregate.schemaOf?.(type));
  const check = (path: ValuePath, comparison: Comparison) =>
    checkOperands(shapesAt(shape, path, `the event '${type}'`, place), { path, comparison, place });
  for (const { path, comparison } of where) check(path, comparison);
  if (sum === undefined) return;
  check(sum, { gte: 0 });
  const currency = pathText([...sum.slice(0, -1), 'currency']);
  const hasCurrencies = shapesAt(shape, sum.slice(0, -1), '', place).some(
    ({ properties }) => properties?.currency,
  );
  if (sum.at(-1) === 'amountMinor' && hasCurrencies && !where.some(({ path }) => pathText(path) === currency))
    throw invalid(place, `the sum would mix currencies: add "where": { "${currency}": "EUR" }`);
}

/** The ledger reads amounts only in the form of the built-in model. @throws INVALID_ARGUMENT */
export function checkSalesRule({ aggregate, place }: SalesRule): void {
  const shape = shapeOf(aggregate.schemaOf?.('order-placed'));
  const what = "'netSales' needs totals like those of the built-in model, but the event 'order-placed'";
  for (const field of ['amountMinor', 'currency']) shapesAt(shape, ['total', field], what, place);
}

/** An empty shape allows anything. */
export function shapeOf(schema: z.ZodType | undefined): Shape {
  try {
    return schema === undefined ? {} : z.toJSONSchema(schema, { unrepresentable: 'any' });
  } catch {
    // The schema comes from a version of zod that this one cannot read.
    return {};
  }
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
      throw invalid(place, `${what} has no '${missing}'${nearest(field, [...new Set(known)])}`);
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
  const pattern = typeof propertyNames === 'object' ? propertyNames.pattern : undefined;
  return pattern === undefined || new RegExp(pattern).test(field) ? choicesOf(additionalProperties) : [];
}

const TYPE_NAMES: Record<string, string> = {
  string: 'a text',
  number: 'a number',
  integer: 'a number',
  boolean: 'true or false',
  object: 'an object',
};

function checkOperands(
  shapes: readonly Shape[],
  rule: Pick<StateRule, 'path' | 'comparison' | 'place'>,
): void {
  const { exists: _, ...others } = rule.comparison;
  const types = shapes.map(({ type }) => TYPE_NAMES[String(type)]);
  if (types.includes(undefined)) return;
  if (
    others.contains !== undefined &&
    !shapes.some(({ type, isListItem }) => isListItem || type === 'string')
  )
    throw invalid(
      rule.place,
      `'${pathText(rule.path)}' is ${types[0]}, but 'contains' needs a text or a list`,
    );
  const wrong = Object.values(others)
    .flat()
    .find((operand) => !types.includes(TYPE_NAMES[typeof operand]));
  if (wrong === undefined) {
    checkPossible(shapes, rule);
    return;
  }
  const fields = shapes.flatMap(({ properties = {} }) => Object.keys(properties));
  const problem = `'${pathText(rule.path)}' is ${types[0]}, and cannot be compared with ${shorten(JSON.stringify(wrong), 64)}`;
  throw invalid(
    rule.place,
    fields.length > 0 ? `${problem}. Name one of its fields: ${fields.join(', ')}` : problem,
  );
}

/** A schema may rule a text out, such as a currency in lower case. */
function checkPossible(
  shapes: readonly Shape[],
  { path, comparison, place }: Pick<StateRule, 'path' | 'comparison' | 'place'>,
): void {
  const allows = (text: string) => (shape: Shape) =>
    (shape.enum?.includes(text) ?? true) &&
    (shape.format !== undefined || new RegExp(shape.pattern ?? '').test(text));
  const texts = [comparison.eq, comparison.ne, ...(comparison.in ?? [])].filter(
    (one) => typeof one === 'string',
  );
  const wrong = texts.find((text) => !shapes.some(allows(text)));
  if (wrong === undefined) return;
  const spellings = [wrong.toUpperCase(), wrong.toLowerCase()].filter((text) => shapes.some(allows(text)));
  const known = [...spellings, ...shapes.flatMap((shape) => shape.enum?.map(String) ?? [])];
  throw invalid(
    place,
    `'${pathText(path)}' is never ${shorten(JSON.stringify(wrong), 64)}${nearest(wrong, known)}`,
  );
}
