/** Refuses a new condition that would not mean what it says. Stored conditions are not checked, so they keep working. */
import { ACTIVITY } from '../../core/model/check-event.js';
import { isQuantity } from '../../core/model/field-kinds.js';
import type { Model } from '../../core/model/model.js';
import { pathText } from '../../core/model/path-text.js';
import { shorten } from '../../lib/shorten.js';
import { type Filter, isBound, matcherByMeaning } from './comparison.js';
import { checkComparedValues } from './model-fit.js';
import { invalid, type LeafRule, leavesOf, type Rule } from './rule.js';
import { checkEventRule, checkSalesRule, checkStateRule, type SampleOf } from './shapes.js';
import { isRelative, parseTime } from './times.js';
import { storedTypeOf, trackedOrderAdvice } from './tracked-orders.js';
import { activityTypeOf } from './uncounted-activity.js';

const TIME_WORDS = /\b(?:now|today|yesterday|tomorrow|ago|last|next|this)\b/i;
const OFFSET = /^(?:now|today) ?[+-] ?\d/i;
/** Such as `A100` or `2026-W05`, which sort by their letters. */
const CODE = /^(?:[A-Za-z]|\d{4}-[A-Z])[\w-]*$/;

/**
 * Returns the comparisons that older nodes cannot make, each as a phrase like `compare net sales`.
 * @throws INVALID_ARGUMENT
 */
export async function checkRule(rule: Rule, model: Model, sampleOf: SampleOf): Promise<string[]> {
  const newForms: string[] = [];
  for (const leaf of leavesOf(rule)) {
    checkTrackedOrder(leaf, rule, model);
    if (leaf.kind === 'netSales') {
      checkSalesRule(leaf);
      newForms.push('compare net sales');
    } else if (leaf.kind === 'did')
      newForms.push(
        ...leaf.where.flatMap((filter) => checkTexts(filter, leaf.place)),
        ...checkEventRule(leaf),
      );
    else if (leaf.kind === 'state')
      newForms.push(...checkTexts(leaf, leaf.place), ...(await checkStateRule(leaf, sampleOf)));
    checkComparedValues(leaf);
  }
  return newForms;
}

/** A program or an import may have appended such an activity itself, so a condition may name both events. */
function checkTrackedOrder(leaf: LeafRule, rule: Rule, model: Model): void {
  if (leaf.aggregate.type !== ACTIVITY || leaf.kind === 'netSales') return;
  const name = leaf.kind === 'did' ? leaf.type : activityTypeOf(leaf);
  const stored = name && storedTypeOf(name, model);
  if (!stored || alternativesOf(leaf, rule).some((one) => one.kind === 'did' && one.type === stored)) return;
  throw invalid(
    leaf.place,
    `${trackedOrderAdvice(name, stored)}. If you also append it to 'activity' yourself, name both events in 'any'`,
  );
}

/** The leaf's alternatives: the rules in its `any`, or the other negated rules in its `all`. */
function alternativesOf(leaf: LeafRule, rule: Rule): readonly Rule[] {
  if (!('parts' in rule)) return [];
  const choices =
    rule.kind === 'any' ? rule.parts : rule.parts.flatMap((part) => (part.kind === 'not' ? part.parts : []));
  return choices.includes(leaf) ? choices : rule.parts.flatMap((part) => alternativesOf(leaf, part));
}

/** A misspelt time or number would be compared by its letters. Returns the comparisons with relative times. */
function checkTexts(filter: Filter, place: string): string[] {
  const { kind, clauses } = matcherByMeaning(filter);
  const field = `'${shorten(pathText(filter.path), 200)}'`;
  return clauses.flatMap(({ operator, operands }) =>
    operands.flatMap(({ raw, time, number }) => {
      const quoted = shorten(JSON.stringify(raw), 64);
      if (isRelative(time)) return `compare ${field} with the relative time ${quoted}`;
      if (typeof raw !== 'string' || time !== undefined || number !== undefined) return [];
      if (!isQuantity(kind)) {
        if (!isBound(operator) || !isRelative(parseTime(raw))) return [];
        throw invalid(
          place,
          `${field} is compared as a text because of its name, so ${quoted} cannot be a time`,
        );
      }
      if (isBound(operator) && (TIME_WORDS.test(raw) || (/\d/.test(raw) && !CODE.test(raw))))
        throw invalid(
          place,
          `${quoted} is neither a number nor a time: write it like 1200.5, "2026-11-27", ` +
            '"2026-11-27T10:00:00Z", "now-12h" or "today+30d"',
        );
      if (operator !== 'contains' && OFFSET.test(raw))
        throw invalid(
          place,
          `'${operator}' needs a whole day, such as "today+7d", not ${quoted}. For a range, use 'gte' and 'lte'`,
        );
      return [];
    }),
  );
}
