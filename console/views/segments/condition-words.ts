/** Conditions in plain words, with money as money. */

import { counted, inWords, printable } from '../../format.js';
import { type Choices, choiceAt, choicesFor, eventLabel } from './choices.js';
import {
  type Draft,
  type EventDraft,
  type GroupDraft,
  type Operator,
  type Test,
  testOperand,
} from './draft.js';
import { type Kind, operandWords } from './operands.js';
import { durationWords, isSpan, TIME_UNITS } from './times.js';

const OPERATOR_WORDS: Record<Operator, string> = {
  gte: 'is at least',
  gt: 'is more than',
  lte: 'is at most',
  lt: 'is less than',
  eq: 'is',
  ne: 'is not',
  in: 'is one of',
  contains: 'contains',
  lacks: 'does not contain',
  exists: 'is set',
  missing: 'is not set',
  last: 'is in the last',
  next: 'is in the next',
  ago: 'is more than … ago',
  ahead: 'is more than … ahead',
};
const FROM_AND_BEFORE = { gte: 'is on or after', lt: 'is before' };
const WORDS_BY_KIND: Partial<Record<Kind, Partial<typeof OPERATOR_WORDS>>> = {
  date: { ...FROM_AND_BEFORE, gt: 'is after the start of', lte: 'is up to the start of' },
  time: { ...FROM_AND_BEFORE, gt: 'is after', lte: 'is on or before' },
  list: { contains: 'include', lacks: 'do not include' },
};
export const NET_SALES = 'Sum of net sales';

/** `…` marks the place of the operand, unless it comes last. */
export function operatorWords(operator: Operator, kind: Kind): string {
  return WORDS_BY_KIND[kind]?.[operator] ?? OPERATOR_WORDS[operator];
}

export function groupWord({ kind, isNegated }: Pick<GroupDraft, 'kind' | 'isNegated'>): string {
  if (!isNegated) return kind;
  return kind === 'any' ? 'none' : 'not all';
}

/** A group gets only its heading. The draft must be complete. */
export function draftWords(draft: Draft, choices: Choices): string {
  switch (draft.kind) {
    case 'state': {
      const { aggregate, path, currency, tests } = draft;
      const { label } = choiceAt(choicesFor(choices, aggregate)?.values, path);
      return printable(`${label}${inAggregate(aggregate)} ${testsWords(tests, currency)}`);
    }
    case 'consent':
      return printable(`${draft.isNegated ? 'Has no' : 'Has given'} consent to ${draft.purpose}`);
    case 'known':
      return draft.isNegated ? 'Is anonymous' : 'Is known';
    case 'did':
      return printable(eventWords(draft, choices));
    case 'netSales':
      return [NET_SALES, windowWords(draft.within), testsWords(draft.tests, draft.currency)]
        .filter(Boolean)
        .join(' ');
    default:
      return `${inWords(groupWord(draft))} of these`;
  }
}

/** The whole condition on one line. */
export function draftSummary(draft: Draft, choices: Choices, isInner = false): string {
  if (!('parts' in draft)) return draftWords(draft, choices);
  const parts = draft.parts.map((part) => draftSummary(part, choices, true));
  const text = parts
    .map((part, at) => (at > 0 || isInner || draft.isNegated ? uncapitalized(part) : part))
    .join(draft.kind === 'all' ? ' and ' : ' or ');
  if (draft.isNegated) return `Not (${text})`;
  return isInner && parts.length > 1 ? `(${text})` : text;
}

function uncapitalized(text: string): string {
  return text.replace(/^\p{Lu}(?=\p{Ll})/u, (first) => first.toLowerCase());
}

function windowWords(within: EventDraft['within']): string | undefined {
  return within && `in the last ${counted(Number(within.text), TIME_UNITS[within.unit] ?? within.unit)}`;
}

function inAggregate(aggregate: string): string {
  return aggregate === 'customer' ? '' : ` (${aggregate})`;
}

function testsWords(tests: readonly Test[], currency: string): string {
  const words = tests.map((test) => {
    const { operator, kind } = test;
    if (isSpan(operator)) return OPERATOR_WORDS[operator].replace(/ …|$/, ` ${durationWords(test.text)}`);
    const hasOperand = operator !== 'exists' && operator !== 'missing';
    return `${operatorWords(operator, kind)}${hasOperand ? ` ${operandWords(testOperand(test, currency), { kind, currency })}` : ''}`;
  });
  return words.join(' and ');
}

function eventWords(draft: EventDraft, choices: Choices): string {
  const { aggregate, type, within, sum, tests, currency, isNegated } = draft;
  const fields = choicesFor(choices, aggregate)?.events.get(type);
  const nameOf = (path: string) => uncapitalized(choiceAt(fields, path).label);
  const filters = draft.filters.map(({ path, test }) => `${nameOf(path)} ${testsWords([test], currency)}`);
  const events = [
    `“${eventLabel(choicesFor(choices, aggregate), type)}”${inAggregate(aggregate)}`,
    windowWords(within),
    filters.length > 0 && `where ${filters.join(' and ')}`,
  ]
    .filter(Boolean)
    .join(' ');
  if (tests.length === 0) return `${isNegated ? 'No' : 'At least one'} ${events}`;
  const measure = sum === undefined ? 'the number' : `the sum of ${nameOf(sum)}`;
  return `${isNegated ? 'Not true: for' : 'For'} ${events}, ${measure} ${testsWords(tests, currency)}`;
}
