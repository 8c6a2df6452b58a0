/** A condition while it is being edited. Its operands are texts, as they were typed. */

import { decimalsOf } from '../../../src/lib/numbers/money.js';
import { type Choice, type Choices, choiceAt, choicesFor } from './choices.js';
import {
  checkedDecimals,
  Incomplete,
  isTimeKind,
  type Kind,
  NEEDS_LENGTH,
  operandOf,
  typedText,
  type Unit,
} from './operands.js';
import { DURATION, isSpan, SPANS, type Span, spanComparison, spanIn } from './times.js';

/** As in docs/reference/segments.md. The node has checked it, or will. */
export type Condition = Readonly<Record<string, unknown>>;

const OPERATORS = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte', 'in', 'contains', 'exists'] as const;
/** `missing` is `exists: false`, and `lacks` is `not` around `contains`. */
export type Operator = (typeof OPERATORS)[number] | 'missing' | 'lacks' | Span;

export interface Test {
  readonly operator: Operator;
  readonly kind: Kind;
  /** For `in`, separated by commas. For a span, its length, such as `30d`. */
  readonly text: string;
}

export interface GroupDraft {
  readonly kind: 'all' | 'any';
  readonly isNegated: boolean;
  readonly parts: readonly Draft[];
}

export interface StateDraft {
  readonly kind: 'state';
  readonly aggregate: string;
  /** `*` stands for the currency. */
  readonly path: string;
  readonly currency: string;
  readonly tests: readonly Test[];
}

export interface ConsentDraft {
  readonly kind: 'consent';
  readonly isNegated: boolean;
  readonly purpose: string;
}

export interface KnownDraft {
  readonly kind: 'known';
  readonly isNegated: boolean;
}

export interface Filter {
  readonly path: string;
  readonly test: Test;
}

export interface EventDraft {
  readonly kind: 'did';
  readonly isNegated: boolean;
  readonly aggregate: string;
  readonly type: string;
  /** Undefined: at any time. */
  readonly within?: { readonly text: string; readonly unit: string };
  readonly filters: readonly Filter[];
  /** The path to sum. Undefined: the tests apply to the number of events. */
  readonly sum?: string;
  /** Empty: at least one event. */
  readonly tests: readonly Test[];
  /** Applies to every amount in the filters and in the sum. */
  readonly currency: string;
}

export interface SalesDraft {
  readonly kind: 'netSales';
  readonly currency: string;
  readonly within?: EventDraft['within'];
  readonly tests: readonly Test[];
}

export type Draft = GroupDraft | StateDraft | ConsentDraft | KnownDraft | EventDraft | SalesDraft;

const AMOUNT = /amountMinor$/;

/** @throws Incomplete */
export function conditionOf(draft: Draft): Condition {
  const negated = (isNegated: boolean, condition: Condition) => (isNegated ? { not: condition } : condition);
  switch (draft.kind) {
    case 'state':
      return negated(draft.tests[0]?.operator === 'lacks', stateCondition(draft));
    case 'consent':
      return negated(draft.isNegated, { consent: filled(draft.purpose) });
    case 'known':
      return { known: !draft.isNegated };
    case 'did':
      return negated(draft.isNegated, eventCondition(draft));
    case 'netSales':
      return {
        netSales: draft.currency,
        ...windowField(draft.within),
        ...comparisonOf(draft.tests, draft.currency),
      };
    default:
      if (draft.parts.length === 0) throw new Incomplete('add a condition to every group');
      return negated(draft.isNegated, { [draft.kind]: draft.parts.map(conditionOf) });
  }
}

function filled(text: string): string {
  return String(operandOf(text, { kind: 'text', currency: '' }));
}

function windowField(within: EventDraft['within']): Condition | undefined {
  return within && { within: `${filled(within.text)}${within.unit}` };
}

export function hasCurrency({ path }: StateDraft): boolean {
  return path.includes('.*.');
}

function stateCondition(draft: StateDraft): Condition {
  const { aggregate, path, currency, tests } = draft;
  if (hasCurrency(draft) && tests.some(({ kind }) => kind === 'money')) checkedDecimals(currency);
  return {
    state: filled(path).replace('.*.', `.${currency}.`),
    ...(aggregate !== 'customer' && { aggregate }),
    ...comparisonOf(tests, currency),
  };
}

/** The paths of the currencies that belong to the draft's amounts. */
export function currencyPaths({
  filters,
  sum,
  tests,
}: Pick<EventDraft, 'filters' | 'sum' | 'tests'>): string[] {
  const tested = [...filters, ...tests.map((test) => ({ path: sum ?? '', test }))];
  const amounts = tested.filter(({ test }) => test.kind === 'money');
  return [...new Set(amounts.map(({ path }) => path.replace(AMOUNT, 'currency')))];
}

function eventCondition(draft: EventDraft): Condition {
  const { type, aggregate, within, sum, tests, currency } = draft;
  // A sum over several currencies would mean nothing.
  const ofCurrency: Test = { operator: 'eq', kind: 'text', text: currency };
  const filters = [...draft.filters, ...currencyPaths(draft).map((path) => ({ path, test: ofCurrency }))];
  const where = [...new Set(filters.map(({ path }) => path))].map((path) => {
    const comparison = comparisonOf(
      filters.filter((one) => one.path === path).map(({ test }) => test),
      currency,
    );
    const isPlain = Object.keys(comparison).join() === 'eq';
    return [filled(path), isPlain ? comparison.eq : comparison];
  });
  return {
    did: filled(type),
    ...(aggregate !== 'customer' && { aggregate }),
    ...windowField(within),
    ...(where.length > 0 && { where: Object.fromEntries(where) }),
    ...(sum !== undefined && { sum: filled(sum) }),
    ...comparisonOf(tests, currency),
  };
}

function comparisonOf(tests: readonly Test[], currency: string): Condition {
  const comparison: Record<string, unknown> = {};
  for (const [name, operand] of tests.flatMap((test) => entriesOf(test, currency))) {
    if (name in comparison && comparison[name] !== operand)
      throw new Incomplete('two filters compare one field in the same way: remove one, or use “is one of”');
    comparison[name] = operand;
  }
  return comparison;
}

function entriesOf(test: Test, currency: string): [operator: string, operand: unknown][] {
  const { operator, text } = test;
  if (isSpan(operator)) {
    if (!DURATION.test(text)) throw new Incomplete(NEEDS_LENGTH);
    return spanComparison(operator, text);
  }
  const name = operator === 'missing' ? 'exists' : operator === 'lacks' ? 'contains' : operator;
  return [[name, testOperand(test, currency)]];
}

/** @throws Incomplete */
export function testOperand({ operator, kind, text }: Test, currency: string): unknown {
  if (operator === 'exists' || operator === 'missing') return operator === 'exists';
  const operand = (typed: string) => operandOf(typed, { kind, currency });
  if (operator !== 'in') return operand(text);
  const whole = kind === 'any' && operand(text);
  return Array.isArray(whole) ? whole : text.replace(/,\s*$/, '').split(',').map(operand);
}

/** The inverse of `conditionOf`: a condition that was written by hand keeps its meaning. */
export function draftOf(condition: Condition, choices: Choices): Draft {
  if ('not' in condition) return negation(draftOf(condition.not as Condition, choices));
  if ('state' in condition) return stateDraft(condition, choices);
  if ('did' in condition) return eventDraft(condition, choices);
  if ('netSales' in condition) return salesDraft(condition);
  if ('known' in condition) return { kind: 'known', isNegated: !condition.known };
  if ('consent' in condition)
    return { kind: 'consent', isNegated: false, purpose: String(condition.consent) };
  const kind = 'all' in condition ? 'all' : 'any';
  return {
    kind,
    isNegated: false,
    parts: (condition[kind] as Condition[]).map((part) => draftOf(part, choices)),
  };
}

function negation(draft: Draft): Draft {
  if ('isNegated' in draft) return { ...draft, isNegated: !draft.isNegated };
  const [test, other] = draft.tests;
  if (test?.operator === 'contains' && other === undefined)
    return { ...draft, tests: [{ ...test, operator: 'lacks' }] };
  return { kind: 'any', isNegated: true, parts: [draft] };
}

function stateDraft(condition: Condition, choices: Choices): StateDraft {
  const aggregate = String(condition.aggregate ?? 'customer');
  const values = choicesFor(choices, aggregate)?.values;
  const given = String(condition.state);
  const code = /\.([A-Z]{3})\./.exec(given)?.[1];
  const inCurrency = choiceAt(values, given.replace(`.${code}.`, '.*.'));
  const isMoney = code !== undefined && decimalsOf(code) !== undefined && inCurrency.kind === 'money';
  const { path, kind } = isMoney ? inCurrency : choiceAt(values, given);
  const currency = isMoney ? code : choices.currencies[0]!;
  return { kind: 'state', aggregate, path, currency, tests: testsOf(condition, { kind, currency }) };
}

function eventDraft(condition: Condition, choices: Choices): EventDraft {
  const [aggregate, type] = [String(condition.aggregate ?? 'customer'), String(condition.did)];
  const fields = choicesFor(choices, aggregate)?.events.get(type);
  const where = (condition.where ?? {}) as Condition;
  const sum = condition.sum as string | undefined;
  const currencyAt = (path: string) =>
    AMOUNT.test(path) ? where[path.replace(AMOUNT, 'currency')] : undefined;
  const codes = [sum ?? '', ...Object.keys(where)].map(currencyAt).filter((code) => typeof code === 'string');
  const currency = codes[0] ?? choices.currencies[0]!;
  const unitAt = (path: string): Unit => {
    const { kind } = choiceAt(fields, path);
    // Without a known currency, an amount stays in minor units.
    const isKnown = currencyAt(path) === currency && decimalsOf(currency) !== undefined;
    return { kind: kind === 'money' && !isKnown ? 'number' : kind, currency };
  };
  const filters = Object.entries(where).flatMap(([path, value]) => {
    const comparison = Array.isArray(value)
      ? { in: value }
      : typeof value === 'object'
        ? value
        : { eq: value };
    return testsOf(comparison as Condition, unitAt(path)).map((test) => ({ path, test }));
  });
  const tests = testsOf(condition, sum === undefined ? { kind: 'number', currency } : unitAt(sum));
  const implied = currencyPaths({ filters, sum, tests });
  return {
    kind: 'did',
    isNegated: false,
    aggregate,
    type,
    sum,
    tests,
    currency,
    within: windowOf(condition),
    filters: filters.filter(({ path }) => !implied.includes(path)),
  };
}

function salesDraft(condition: Condition): SalesDraft {
  const currency = String(condition.netSales);
  const kind = decimalsOf(currency) === undefined ? 'number' : 'money';
  return {
    kind: 'netSales',
    currency,
    within: windowOf(condition),
    tests: testsOf(condition, { kind, currency }),
  };
}

function windowOf({ within = '' }: Condition): EventDraft['within'] {
  const [, text, unit] = /^([\d.]+) ?(\w*)$/.exec(String(within).trim()) ?? [];
  return text === undefined ? undefined : { text, unit: unit || 'ms' };
}

function testsOf(comparison: Condition, unit: Unit): Test[] {
  const [span, text = ''] = spanIn(comparison) ?? [];
  const others = OPERATORS.filter((operator) => operator in comparison && !(span && operator in SPANS[span]));
  const tests = others.map((operator) => testOf(operator, comparison[operator], unit));
  return span ? [{ operator: span, kind: 'time', text }, ...tests] : tests;
}

function testOf(operator: Operator, operand: unknown, unit: Unit): Test {
  if (operator === 'exists') return { operator: operand ? 'exists' : 'missing', kind: unit.kind, text: '' };
  const operands = operator === 'in' ? (operand as unknown[]) : [operand];
  const isExact = (text?: string) => text !== undefined && (operator !== 'in' || !/[,[]/.test(text));
  const kinds: Kind[] =
    operator === 'contains' ? [isTimeKind(unit.kind) ? 'text' : unit.kind] : ['time', unit.kind];
  for (const kind of kinds) {
    const texts = operands.map((one) => typedText(one, { ...unit, kind }));
    if (texts.length > 0 && texts.every(isExact)) return { operator, kind, text: texts.join(', ') };
  }
  return { operator, kind: 'any', text: typedText(operand, { ...unit, kind: 'any' })! };
}

/** Returns the test with another operator, and with its operand if that still fits. */
export function withOperator(test: Test, operator: Operator, fieldKind: Kind | undefined): Test {
  if (!isTimeKind(test.kind)) return { ...test, operator };
  if (isSpan(operator)) return { operator, kind: 'time', text: isSpan(test.operator) ? test.text : '30d' };
  const text = isSpan(test.operator) || test.operator === 'in' ? '' : test.text;
  // The start of a local day is enough for these two operators. The others need a whole day, which a condition has in UTC.
  const isLocal = fieldKind === 'date' && (operator === 'gte' || operator === 'lt') && !/^[a-z]/.test(text);
  return { operator, kind: isLocal ? 'date' : 'time', text };
}

export function newTest({ kind }: Pick<Choice, 'kind'>): Test {
  const operator =
    kind === 'list' ? 'contains' : ['number', 'money', 'date', 'time'].includes(kind) ? 'gte' : 'eq';
  return { operator, kind, text: kind === 'boolean' ? 'true' : '' };
}
