/** Compares the values at a path of a state or of an event's data. */
import { fieldOf, type ValuePath } from '../../core/model/json-value.js';
import type { Comparison, Scalar } from '../../core/segments.js';
import { groupBy } from '../../lib/group-by.js';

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

export interface Filter {
  readonly path: ValuePath;
  readonly comparison: Comparison;
}

export function comparisonText(comparison: Comparison): string {
  const texts = Object.entries(comparison).map(([operator, operand]) => {
    if (operator === 'exists') return operand ? 'exists' : 'does not exist';
    const operands = [operand].flat().map((one) => JSON.stringify(one));
    return `${OPERATORS[operator as keyof Comparison]} ${operands.join(', ')}`;
  });
  return texts.join(' and ');
}

/** A path that passes through a list leads to a value in each item. Null counts as absent. */
export function valuesAt(value: unknown, path: ValuePath, depth = 0): unknown[] {
  if (value === undefined || value === null) return [];
  if (depth === path.length) return [value];
  if (Array.isArray(value)) return value.flatMap((item) => valuesAt(item, path, depth));
  return valuesAt(fieldOf(value, path[depth]!), path, depth + 1);
}

/** Of several values, or the items of a list, one must match, and none may equal `ne`. */
export function compare(
  values: readonly unknown[],
  { ne, exists, contains, ...bounds }: Comparison,
): boolean {
  const items = values.flat();
  if (exists !== undefined && exists !== items.length > 0) return false;
  if (ne !== undefined && items.includes(ne)) return false;
  if (contains !== undefined && !values.some((value) => hasPart(value, contains))) return false;
  return Object.keys(bounds).length === 0 || items.some((item) => isWithin(item, bounds));
}

function hasPart(value: unknown, part: Scalar): boolean {
  const folded = (one: unknown) => (typeof one === 'string' ? one.normalize().toLowerCase() : one);
  const wanted = folded(part);
  if (Array.isArray(value)) return value.some((item) => folded(item) === wanted);
  return typeof value === 'string' && typeof wanted === 'string' && String(folded(value)).includes(wanted);
}

/** A text is never compared with a number. */
function isWithin(item: unknown, { eq, gt, gte, lt, lte, in: allowed }: Comparison): boolean {
  if (eq !== undefined && item !== eq) return false;
  if (allowed !== undefined && !allowed.includes(item as Scalar)) return false;
  const value = item as number | string;
  const isLike = (bound: unknown) => typeof bound === typeof item;
  return (
    (gt === undefined || (isLike(gt) && value > gt)) &&
    (gte === undefined || (isLike(gte) && value >= gte)) &&
    (lt === undefined || (isLike(lt) && value < lt)) &&
    (lte === undefined || (isLike(lte) && value <= lte))
  );
}

export const NO_MATCH = Symbol('no match');

/**
 * Returns the data with only the list items that pass the filters, or NO_MATCH. Filters on the same list thus concern
 * the same item, and a sum adds only the matching items.
 */
export function matchingPart(value: unknown, filters: readonly Filter[], depth = 0): unknown {
  const deeper = filters.filter(({ path }) => path.length > depth);
  for (const { path, comparison } of filters)
    if (path.length === depth && !compare(valuesAt(value, []), comparison)) return NO_MATCH;
  if (deeper.length === 0) return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => matchingPart(item, deeper, depth)).filter((item) => item !== NO_MATCH);
    return items.length > 0 ? items : NO_MATCH;
  }
  const fields = [...groupBy(deeper, ({ path }) => path[depth]!)].map(
    ([field, own]) => [field, matchingPart(fieldOf(value, field), own, depth + 1)] as const,
  );
  if (fields.some(([, part]) => part === NO_MATCH)) return NO_MATCH;
  return { ...Object(value), ...Object.fromEntries(fields) };
}
