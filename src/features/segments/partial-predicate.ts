/** Evaluates a condition of which some parts fail, in Kleene's three-valued logic. `undefined` is the unknown result. */
import { isExtension } from '../../core/model/built-in-versions.js';
import { customer } from '../../core/shop/customer.js';
import { withFacts } from '../base/reading/missing-fact.js';
import { evaluate, type Facts } from './evaluate.js';
import { isEvaluationFailure } from './person-facts.js';
import type { PartialPredicate, Predicate, SinglePredicate, UnfitPredicate } from './predicate.js';
import type { ReadingFacts } from './reading-facts.js';

export function workingPartsOf(predicate: PartialPredicate): Predicate[] {
  return singlePartsOf(predicate).filter((part) => part.kind !== 'unfit');
}

export function unfitPartsOf(predicate: PartialPredicate): UnfitPredicate[] {
  return singlePartsOf(predicate).filter((part) => part.kind === 'unfit');
}

function singlePartsOf(predicate: PartialPredicate): SinglePredicate[] {
  return 'parts' in predicate ? predicate.parts.flatMap(singlePartsOf) : [predicate];
}

/** Whether the condition holds. Undefined if that depends on a part that is unfit, or that fails on these facts. */
export async function decide(predicate: PartialPredicate, facts: ReadingFacts): Promise<boolean | undefined> {
  if (predicate.kind === 'unfit') return undefined;
  if (!('parts' in predicate)) return await decideSingle(predicate, facts);
  if (predicate.kind === 'not') {
    const holds = await decide(predicate.parts[0]!, facts);
    return holds === undefined ? undefined : !holds;
  }
  // One part with this result settles the group.
  const decisive = predicate.kind === 'any';
  let isUnknown = false;
  for (const part of predicate.parts) {
    const holds = await decide(part, facts);
    if (holds === decisive) return decisive;
    isUnknown ||= holds === undefined;
  }
  return isUnknown ? undefined : !decisive;
}

async function decideSingle(predicate: Predicate, facts: ReadingFacts): Promise<boolean | undefined> {
  const verdictOn = (some: Facts) => withFacts(() => evaluate(predicate, some)).catch(unknownIfFailed);
  let verdict = await verdictOn(facts);
  // A mistake in an extension must not hide a withdrawal of consent.
  if (readsBuiltInFieldOfExtension(predicate)) verdict ??= await verdictOn(facts.withoutExtension());
  return verdict?.holds;
}

function readsBuiltInFieldOfExtension(predicate: Predicate): boolean {
  if (predicate.kind !== 'consent' && predicate.kind !== 'state') return false;
  const { aggregate, path } = predicate;
  return (
    aggregate.type === customer.type && isExtension(aggregate) && Object.hasOwn(customer.initial, path[0]!)
  );
}

/** Rethrows an outage or a deadline, because the caller can get a current answer by trying again. */
export function unknownIfFailed(thrown: unknown): undefined {
  if (!isEvaluationFailure(thrown)) throw thrown;
  return undefined;
}
