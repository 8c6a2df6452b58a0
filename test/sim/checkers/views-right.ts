import type { RingfoldError } from '../../../src/core/errors.js';
import type { Facts, Mark, Span, View } from '../views/facts.js';
import { modelsIn, Oracle } from '../views/oracle.js';
import { Violation } from './violation.js';

export type FailureReason =
  | 'a model without the view'
  | 'a function that throws'
  | 'a customer left out'
  | 'a truncated stream'
  | 'replaced totals';

/** A read that answers has what a plain fold over the acknowledged events gives, for a version that some node runs. */
export function checkViewAnswer(facts: Facts, view: View, marks: readonly Mark[], read: Span): void {
  const running = [...new Set(modelsIn(facts, read).flat())];
  const versions = running.filter((version) => version === (marks[0]?.version ?? version));
  const faults = versions.map((version) => new Oracle(facts, view, version).whyWrong(marks, read));
  if (!faults.includes(undefined)) {
    const why = faults.length === 0 ? 'no node runs that version' : `as version ${versions[0]}, ${faults[0]}`;
    violated(facts, view, read, `is wrong: ${why}`);
  }
  // An empty answer does not tell its version.
  if (versions.length === 1) facts.answers.push({ ...read, view, version: versions[0]! });
}

/** A read that fails for good has a reason. Otherwise a store that never answers would keep the law. */
export function checkViewFailure(facts: Facts, view: View, error: RingfoldError, read: Span): FailureReason {
  const models = modelsIn(facts, read);
  if (error.code === 'FOLD_FAILED') {
    const oracles = models.flat().map((version) => new Oracle(facts, view, version));
    // The error must name the right reason, which shows in what it points to.
    const { customerId, revision } = error.details;
    if (view.kind === 'sums' || view.kind === 'state') {
      if (oracles.some((oracle) => oracle.mayHaveLeftOut(read))) return 'a customer left out';
    } else if (revision !== undefined) {
      if (oracles.some((oracle) => oracle.mayHaveThrown(read))) return 'a function that throws';
    } else if (customerId !== undefined) {
      if (oracles.some((oracle) => oracle.mayHaveMetTruncation(read))) return 'a truncated stream';
    } else if (error.message.includes('lacks truncated events')) {
      if (oracles.some((oracle) => oracle.mayLackRestoredEvents(read))) return 'a truncated stream';
    } else if (oracles.some((oracle) => oracle.mayBeReplaced(read))) return 'replaced totals';
  }
  const isUnknown = error.code === 'MODEL_OUTDATED' || error.code === 'INVALID_ARGUMENT';
  if (isUnknown && (models.length > 1 || models[0]!.length === 0)) return 'a model without the view';
  violated(facts, view, read, `has failed without a reason: ${error.code}, ${error.message}`);
}

function violated({ deployments }: Facts, view: View, read: Span, what: string): never {
  const text = ({ beganAtMs, endedAtMs }: Span) => `${beganAtMs.toFixed(0)}-${endedAtMs.toFixed(0)}`;
  const models = deployments.map((one) => `[${one.versions}] at ${text(one)}`).join(', ');
  throw new Violation(
    'views-right',
    `the read of ${view.name} at ${text(read)} ms ${what}. The versions: ${models}`,
  );
}
