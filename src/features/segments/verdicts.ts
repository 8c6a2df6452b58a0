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
}

type FactsView = (facts: PersonFacts) => Facts;

/**
 * Returns an evaluation for each rule. Facts are read one after another, so a write between two reads can give a
 * verdict that never held. Such rules are evaluated twice, and a third evaluation decides if the two disagree.
 */
export async function confirmedVerdicts(
  rules: readonly Rule[],
  customerId: string,
  first: PersonFacts,
  view: FactsView = (facts) => facts,
): Promise<Evaluation[]> {
  const latest = new Map<Rule, Evaluation>();
  const evaluateAll = async (some: readonly Rule[]) => {
    if (some.length === 0) return;
    const facts = latest.size === 0 ? first : await first.reread(customerId);
    for (const rule of some) latest.set(rule, { facts, verdict: await verdictOn(rule, facts, view) });
  };
  const holds = (rule: Rule) => latest.get(rule)!.verdict?.holds ?? false;

  await evaluateAll(rules);
  const heldAtFirst = new Set(rules.filter(holds));
  await evaluateAll(rules.filter((rule) => combinesReads(rule, first)));
  await evaluateAll(rules.filter((rule) => holds(rule) !== heldAtFirst.has(rule)));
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
async function verdictOn(rule: Rule, facts: PersonFacts, view: FactsView): Promise<Verdict | undefined> {
  if ((await facts.firstStream()) === undefined) return undefined;
  const verdict = await evaluate(rule, view(facts));
  const presumed = verdict.holds && namesConsent(rule) ? await facts.presumed() : undefined;
  return presumed === undefined ? verdict : await evaluate(rule, view(presumed));
}

/** False for a single condition on one customer, and for conditions that all look at one state. */
function combinesReads(rule: Rule, { members }: PersonFacts): boolean {
  const reads = leavesOf(rule).map((leaf) =>
    'path' in leaf && activityTypeOf(leaf) === undefined ? leaf.aggregate.type : leaf,
  );
  return members.length > 1 || new Set(reads).size > 1;
}
