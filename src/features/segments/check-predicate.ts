/** Refuses a new condition that would not mean what it says. Stored conditions are not checked, so they keep working. */
import { ACTIVITY } from '../../core/model/check-event.js';
import { isQuantity } from '../../core/model/field-kinds.js';
import type { Model } from '../../core/model/model.js';
import { pathText } from '../../core/model/path-text.js';
import { shorten } from '../../lib/text/shorten.js';
import { activityTypeOf } from './activity-type-overflow.js';
import {
  checkEventPredicate,
  checkSalesPredicate,
  checkStatePredicate,
  type SampleOf,
} from './check-paths.js';
import { type Filter, isBound } from './comparison.js';
import { checkComparedValues } from './model-compatibility.js';
import { invalidCondition, type LeafPredicate, leavesOf, type Predicate } from './predicate.js';
import { isRelative, parseTime } from './time-operands.js';
import { storedTypeOf, trackedOrderAdvice } from './tracked-orders.js';

const TIME_WORDS = /\b(?:now|today|yesterday|tomorrow|ago|last|next|this)\b/i;
const OFFSET = /^(?:now|today) ?[+-] ?\d/i;
/** Matches codes such as `A100` or `2026-W05`, which sort by their letters. */
const CODE = /^(?:[A-Za-z]|\d{4}-[A-Z])[\w-]*$/;

/** @throws INVALID_ARGUMENT */
export async function checkPredicate(predicate: Predicate, model: Model, sampleOf: SampleOf): Promise<void> {
  for (const leaf of leavesOf(predicate)) {
    checkTrackedOrder(leaf, predicate, model);
    if (leaf.kind === 'netSales') checkSalesPredicate(leaf);
    else if (leaf.kind === 'did') {
      for (const filter of leaf.where) checkTexts(filter, leaf.place);
      checkEventPredicate(leaf);
    } else if (leaf.kind === 'state') {
      checkTexts(leaf, leaf.place);
      await checkStatePredicate(leaf, sampleOf);
    }
    checkComparedValues(leaf);
  }
}

/**
 * Refuses a condition that looks in `activity` for an order event, which tracking stores in `customer`. Naming both
 * events is allowed, because a program or an import may have appended such an activity itself.
 */
function checkTrackedOrder(leaf: LeafPredicate, predicate: Predicate, model: Model): void {
  if (leaf.aggregate.type !== ACTIVITY || leaf.kind === 'netSales') return;
  const name = leaf.kind === 'did' ? leaf.type : activityTypeOf(leaf);
  const stored = name && storedTypeOf(name, model);
  if (!stored || alternativesOf(leaf, predicate).some((one) => one.kind === 'did' && one.type === stored))
    return;
  throw invalidCondition(
    leaf.place,
    `${trackedOrderAdvice(name, stored)}. If you also append it to 'activity' yourself, name both events in 'any'`,
  );
}

/** The leaf's alternatives: the predicates in its `any`, or the other negated predicates in its `all`. */
function alternativesOf(leaf: LeafPredicate, predicate: Predicate): readonly Predicate[] {
  if (!('parts' in predicate)) return [];
  const choices =
    predicate.kind === 'any'
      ? predicate.parts
      : predicate.parts.flatMap((part) => (part.kind === 'not' ? part.parts : []));
  return choices.includes(leaf) ? choices : predicate.parts.flatMap((part) => alternativesOf(leaf, part));
}

/** Refuses a misspelt time or number, which would be compared as text. */
function checkTexts({ path, matcher: { kind, clauses } }: Filter, place: string): void {
  const field = `'${shorten(pathText(path), 200)}'`;
  for (const { operator, operands } of clauses)
    for (const { raw, time, number } of operands) {
      const quoted = shorten(JSON.stringify(raw), 64);
      if (typeof raw !== 'string' || time !== undefined || number !== undefined) continue;
      if (!isQuantity(kind)) {
        if (!isBound(operator) || !isRelative(parseTime(raw))) continue;
        throw invalidCondition(
          place,
          `${field} is compared as a text because of its name, so ${quoted} cannot be a time`,
        );
      }
      if (isBound(operator) && (TIME_WORDS.test(raw) || (/\d/.test(raw) && !CODE.test(raw))))
        throw invalidCondition(
          place,
          `${quoted} is neither a number nor a time: write it like 1200.5, "2026-11-27", ` +
            '"2026-11-27T10:00:00Z", "now-12h" or "today+30d"',
        );
      if (operator !== 'contains' && OFFSET.test(raw))
        throw invalidCondition(
          place,
          `'${operator}' needs a whole day, such as "today+7d", not ${quoted}. For a range, use 'gte' and 'lte'`,
        );
    }
}
