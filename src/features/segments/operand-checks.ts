/** Checks that a comparison's operands can match the values that a schema allows. */

import { type FieldKind, isQuantity } from '../../core/model/field-kinds.js';
import { pathText } from '../../core/model/path-text.js';
import { matchesPattern, type Shape } from '../../core/model/schema-shapes.js';
import { shorten } from '../../lib/text/shorten.js';
import { type Filter, isBound, Matcher, matcherOf } from './comparison.js';
import { invalidCondition, nearest } from './predicate.js';
import { isRelative } from './time-operands.js';
import type { Operand } from './value-coercion.js';

const TYPE_NAMES: Record<string, string> = {
  string: 'a text',
  number: 'a number',
  integer: 'a number',
  boolean: 'true or false',
  object: 'an object',
};

export interface ComparedField extends Pick<Filter, 'path' | 'comparison'> {
  readonly place: string;
  readonly shapes: readonly Shape[];
  /**
   * Whether the field belongs to the built-in model. That model keeps no amounts or times in texts, and the names of
   * its times end in `Ms`.
   */
  readonly isBuiltIn: boolean;
}

/** @throws INVALID_ARGUMENT */
export function checkOperands(field: ComparedField): void {
  const { path, comparison, place, shapes, isBuiltIn } = field;
  const types = shapes.map(({ type }) => TYPE_NAMES[String(type)]);
  if (types.includes(undefined)) return;
  if (
    comparison.contains !== undefined &&
    !shapes.some(({ type, isListItem }) => isListItem || type === 'string')
  )
    throw invalidCondition(
      place,
      `'${pathText(path)}' is ${types[0]}, but 'contains' needs a text or a list`,
    );
  const { kind, clauses } = matcherOf(field);
  for (const { operator, operands } of clauses.filter((clause) => clause.operator !== 'exists'))
    for (const operand of operands) {
      if (!types.includes(TYPE_NAMES[typeof operand.raw])) {
        if (operator === 'contains' || !isConvertible(field, operand, kind))
          throw mismatch(field, operand, kind);
      } else if (isBound(operator)) {
        if (isBuiltIn && isRelative(operand.time)) throw mismatch(field, operand, kind);
      } else if (operator !== 'contains') checkPossible(field, operand, kind);
    }
}

function isConvertible(
  { shapes, isBuiltIn }: ComparedField,
  { raw, time }: Operand,
  kind: FieldKind,
): boolean {
  if (!isQuantity(kind) || (isBuiltIn && kind !== 'milliseconds')) return false;
  if (time !== undefined) return shapes.some(({ type }) => type === 'number' || type === 'integer');
  const isFreeText = (shape: Shape) => shape.type === 'string' && !shape.format && !shape.enum;
  return typeof raw === 'number' && shapes.some(isFreeText);
}

function mismatch({ path, place, shapes }: ComparedField, operand: Operand, kind: FieldKind) {
  const type = TYPE_NAMES[String(shapes[0]!.type)];
  const problem = `'${pathText(path)}' is ${type}, and cannot be compared with ${quoted(operand)}`;
  const fields = shapes.flatMap(({ properties = {} }) => Object.keys(properties));
  if (fields.length > 0)
    return invalidCondition(place, `${problem}. Name one of its fields: ${fields.join(', ')}`);
  return invalidCondition(
    place,
    kind === 'milliseconds' ? `${problem}. Write a day like "2026-11-27" or "today"` : problem,
  );
}

/** Refuses a text operand that the field's schema rules out, such as a currency in lower case. */
function checkPossible({ path, place, shapes }: ComparedField, operand: Operand, kind: FieldKind): void {
  const { raw, text: normal, time, number } = operand;
  if (typeof raw !== 'string') return;
  const hasOtherSpellings =
    time !== undefined || kind === 'phone' || (isQuantity(kind) && number !== undefined);
  const isAllowed = (text: string) =>
    shapes.some((shape) =>
      shape.enum
        ? new Matcher({ eq: text }, kind).holds(shape.enum, 0)
        : hasOtherSpellings || shape.format !== undefined || matchesPattern(shape, text),
    );
  if (isAllowed(raw) || isAllowed(normal ?? raw)) return;
  const spellings = [raw.toUpperCase(), raw.toLowerCase()].filter(isAllowed);
  const known = [...spellings, ...shapes.flatMap((shape) => shape.enum?.map(String) ?? [])];
  throw invalidCondition(place, `'${pathText(path)}' is never ${quoted(operand)}${nearest(raw, known)}`);
}

function quoted({ raw }: Operand): string {
  return shorten(JSON.stringify(raw), 64);
}
