/** Evaluates conditions at the time of a call, while the person's streams may change. */
import { namesConsent } from './consented-contact.js';
import { evaluate, type Facts, type Verdict } from './evaluate.js';
import type { PersonFacts } from './person-facts.js';
import { leavesOf, type Rule } from './rule.js';
import { activityTypeOf } from './uncounted-activity.js';

export interface Evaluation {
  readonly facts: PersonFacts;
  /** Undefined if the person has no events. */
  readonly verdict: Verdict | undefined;
  /** The verdict includes customers behind presumed links. */
  readonly isPresumed?: boolean;
}

type FactsView = (facts: PersonFacts) => Facts;

/**
 * Returns an evaluation for each rule. Facts are read one after another, so a write between two reads can give a
 * verdict that never held. A rule that takes several reads is evaluated twice, and a third time if the two disagree.
 */
export async function confirmedVerdicts(
  rules: readonly Rule[],
  customerId: string,
  first: PersonFacts,
  view: FactsView = (facts) => facts,
): Promise<Evaluation[]> {
  const latest = new Map<Rule, Evaluation>();
  const evaluateAll = async (some: readonly Rule[], facts: PersonFacts) => {
    for (const rule of some) latest.set(rule, await evaluationOf(rule, facts, view));
  };
  const holds = (rule: Rule) => latest.get(rule)!.verdict?.holds ?? false;

  await evaluateAll(rules, first);
  const heldAtFirst = new Set(rules.filter(holds));
  const second = await first.reread(customerId);
  const isLinked = first.members.length > 1 || second.members.length > 1;
  const doubtful = rules.filter((rule) => isLinked || latest.get(rule)!.isPresumed || combinesReads(rule));
  await evaluateAll(doubtful, second);
  const disputed = rules.filter((rule) => holds(rule) !== heldAtFirst.has(rule));
  if (disputed.length > 0) await evaluateAll(disputed, await first.reread(customerId));
  return rules.map((rule) => latest.get(rule)!);
}

export async function confirmedVerdict(
  rule: Rule,
  customerId: string,
  first: PersonFacts,
  view?: FactsView,
): Promise<Evaluation> {
  return (await confirmedVerdicts([rule], customerId, first, view))[0]!;
}

/** A presumed link makes nobody a member, but a withdrawal behind it counts at once. */
async function evaluationOf(rule: Rule, facts: PersonFacts, view: FactsView): Promise<Evaluation> {
  if ((await facts.firstStream()) === undefined) return { facts, verdict: undefined };
  const verdict = await evaluate(rule, view(facts));
  const presumed = verdict.holds && namesConsent(rule) ? await facts.presumed() : undefined;
  if (presumed === undefined) return { facts, verdict };
  return { facts, verdict: await evaluate(rule, view(presumed)), isPresumed: true };
}

/** False for a single condition, and for conditions that all look at one state. */
function combinesReads(rule: Rule): boolean {
  const reads = leavesOf(rule).map((leaf) =>
    'path' in leaf && activityTypeOf(leaf) === undefined ? leaf.aggregate.type : leaf,
  );
  return new Set(reads).size > 1;
}
