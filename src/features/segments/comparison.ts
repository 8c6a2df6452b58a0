/** Compares the values at a path of a state or of an event's data. */

import { type FieldKind, fieldKindOf } from '../../core/model/field-kinds.js';
import { fieldOf, type ValuePath } from '../../core/model/json-value.js';
import type { Comparison } from '../../core/shop/segments.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../../core/undated-time.js';
import { flatMap } from '../../lib/collections/flat-map.js';
import { momentText } from '../../lib/time/moment.js';
import { crossingsOf, isRelative, type RelativeTime } from './time-operands.js';
import {
  hasOneSpelling,
  isEqual,
  type Operand,
  orderOf,
  readOperand,
  readValue,
  type Value,
} from './value-coercion.js';

export interface Filter {
  readonly path: ValuePath;
  readonly comparison: Comparison;
  readonly matcher: Matcher;
}

export interface Clause {
  readonly operator: keyof Comparison;
  /** The values to compare with. Only the operator `in` has several. */
  readonly operands: readonly Operand[];
}

const BOUNDS = {
  gt: (order: number) => order > 0,
  gte: (order: number) => order >= 0,
  lt: (order: number) => order < 0,
  lte: (order: number) => order <= 0,
};

export function isBound(operator: string): operator is keyof typeof BOUNDS {
  return Object.hasOwn(BOUNDS, operator);
}

/** Returns the values at a path. A path through a list yields a value for each item. Null is treated as absent. */
export function valuesAt(value: unknown, path: ValuePath, depth = 0): unknown[] {
  if (value === undefined || value === null) return [];
  if (depth === path.length) return [value];
  if (Array.isArray(value)) return flatMap(value, (item) => valuesAt(item, path, depth));
  return valuesAt(fieldOf(value, path[depth]!), path, depth + 1);
}

/** A comparison whose operands have been read for one kind of field. */
export class Matcher {
  readonly kind: FieldKind;
  readonly clauses: readonly Clause[];
  /** If it is set, only a value that contains one of these texts can satisfy the comparison. */
  readonly requiredTexts: readonly string[] | undefined;
  /** The clauses that one and the same item must pass. */
  readonly #itemClauses: readonly Clause[];
  readonly #relativeTimes: readonly RelativeTime[];
  readonly #needsTimes: boolean;

  constructor(comparison: Comparison, kind: FieldKind) {
    this.kind = kind;
    this.clauses = Object.entries(comparison).map(([operator, given]) => ({
      operator: operator as keyof Comparison,
      operands: [given].flat().map((raw) => {
        const operand = readOperand(raw, kind, isBound(operator));
        return operator === 'contains' ? { ...operand, time: undefined } : operand;
      }),
    }));
    this.#itemClauses = this.clauses.filter(
      ({ operator }) => !['exists', 'ne', 'contains'].includes(operator),
    );
    this.requiredTexts = this.clauses
      .find(
        ({ operator, operands }) =>
          ['eq', 'in'].includes(operator) && operands.every((one) => hasOneSpelling(one, kind)),
      )
      ?.operands.map(({ raw, text }) => text ?? String(raw));
    const times = this.clauses.flatMap(({ operands }) =>
      operands.flatMap(({ time, year }) => time ?? year ?? []),
    );
    this.#relativeTimes = times.filter(isRelative);
    this.#needsTimes = times.length > 0;
  }

  get dependsOnNow(): boolean {
    return this.#relativeTimes.length > 0;
  }

  /**
   * Whether the values satisfy the comparison. Among several values, or the items of a list, one must match, and none
   * may equal `ne`.
   */
  holds(values: readonly unknown[], nowMs: number): boolean {
    const items: Value[] = [];
    for (const value of values) {
      if (Array.isArray(value)) for (const item of value) items.push(this.#read(item));
      else items.push(this.#read(value));
    }
    for (const { operator, operands } of this.clauses) {
      const operand = operands[0]!;
      if (operator === 'exists' && operand.raw !== items.length > 0) return false;
      if (operator === 'ne' && items.some((item) => isEqual(item, operand, this.kind, nowMs))) return false;
      if (operator === 'contains' && !values.some((value) => this.#hasPart(value, operand, nowMs)))
        return false;
    }
    const clauses = this.#itemClauses;
    return (
      clauses.length === 0 ||
      items.some((item) => clauses.every((clause) => this.#passes(item, clause, nowMs)))
    );
  }

  /** Returns all times, past ones too, at which the result for these values can change. */
  crossings(values: readonly unknown[]): number[] {
    if (!this.dependsOnNow) return [];
    const spans = values.flat().flatMap((item) => this.#read(item).time ?? []);
    return spans.flatMap((span) => this.#relativeTimes.flatMap((time) => crossingsOf(span, time)));
  }

  /** Returns the value for an explanation. A number that was compared with a time is written as one. */
  shown(value: unknown): unknown {
    if (!this.clauses.some(({ operands }) => operands.some(({ time }) => time))) return value;
    if (Array.isArray(value)) return value.map((item) => this.shown(item));
    if (value === UNDATED_AT_MS && this.kind === 'milliseconds') return UNDATED_TEXT;
    const { time, number } = this.#read(value);
    return time === undefined || number === undefined ? value : momentText(time.startMs);
  }

  #read(item: unknown): Value {
    return readValue(item, this.kind, this.#needsTimes);
  }

  #passes(item: Value, { operator, operands }: Clause, nowMs: number): boolean {
    if (isBound(operator)) return BOUNDS[operator](orderOf(item, operands[0]!, this.kind, nowMs));
    return operands.some((operand) => isEqual(item, operand, this.kind, nowMs));
  }

  #hasPart(value: unknown, part: Operand, nowMs: number): boolean {
    const folded = (one: unknown) => (typeof one === 'string' ? one.normalize().toLowerCase() : one);
    const wanted = folded(part.raw);
    if (Array.isArray(value))
      return value.some(
        (item) => folded(item) === wanted || isEqual(this.#read(item), part, this.kind, nowMs),
      );
    return typeof value === 'string' && typeof wanted === 'string' && String(folded(value)).includes(wanted);
  }
}

export function matcherOf({ path, comparison }: Pick<Filter, 'path' | 'comparison'>): Matcher {
  return new Matcher(comparison, fieldKindOf(path));
}

/** An escape can stand for any character, and these three are the only ones whose composed form is ASCII. */
const OTHER_SPELLING = /[\\\u037e\u1fef\u212a]/;

/**
 * Whether JSON lacks a text that one of the filters requires, such as an article number. Most events do, and parsing
 * them would take most of a condition's time.
 */
export function cannotMatch(json: string, filters: readonly Filter[]): boolean {
  const isLacking = ({ matcher }: Filter) => matcher.requiredTexts?.every((text) => !json.includes(text));
  return filters.some(isLacking) && !OTHER_SPELLING.test(json);
}

export const NO_MATCH = Symbol('no match');

/**
 * Returns the data with only the list items that pass the filters, or NO_MATCH. Filters on the same list thus concern
 * the same item, and a sum adds only the matching items.
 */
export function matchingPart(value: unknown, filters: readonly Filter[], nowMs: number): unknown {
  let tree = TREES.get(filters);
  if (tree === undefined) {
    tree = treeOf(filters, 0);
    TREES.set(filters, tree);
  }
  return partIn(value, tree, nowMs);
}

/** Filters, arranged by their paths. */
interface FilterTree {
  readonly matchers: readonly Matcher[];
  readonly fields: readonly (readonly [name: string, tree: FilterTree])[];
}

const TREES = new WeakMap<readonly Filter[], FilterTree>();

function treeOf(filters: readonly Filter[], depth: number): FilterTree {
  const deeper = filters.filter(({ path }) => path.length > depth);
  return {
    matchers: filters.filter(({ path }) => path.length === depth).map(({ matcher }) => matcher),
    fields: Array.from(
      Map.groupBy(deeper, ({ path }) => path[depth]!),
      ([name, own]) => [name, treeOf(own, depth + 1)],
    ),
  };
}

function partIn(value: unknown, tree: FilterTree, nowMs: number): unknown {
  for (const matcher of tree.matchers) if (!matcher.holds(valuesAt(value, []), nowMs)) return NO_MATCH;
  return tree.fields.length === 0 ? value : partOfFields(value, tree, nowMs);
}

function partOfFields(value: unknown, tree: FilterTree, nowMs: number): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => partOfFields(item, tree, nowMs)).filter((item) => item !== NO_MATCH);
    return items.length > 0 ? items : NO_MATCH;
  }
  let whole = value;
  for (const [name, own] of tree.fields) {
    const field = fieldOf(value, name);
    const part = partIn(field, own, nowMs);
    if (part === NO_MATCH) return NO_MATCH;
    if (part !== field) whole = { ...Object(whole), [name]: part };
  }
  return whole;
}
