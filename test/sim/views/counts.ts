import { SLIPS } from './facts.js';

export const VIEW_COUNTS = [
  'answer of a view',
  'answer with a truncated stream',
  'answer with sums',
  'failure for a customer left out',
  'failure for a model without the view',
  'failure for a function that throws',
  'failure for a truncated stream',
  'failure for replaced totals',
  'append',
  'redaction',
  'removal',
  'restore of a customer',
  'new version',
  'first step of a rollout',
  'run without views',
  'lookup after a changed fold',
  ...SLIPS.map((slip) => `refusal of a ${slip}` as const),
] as const;

export type ViewCounts = Record<(typeof VIEW_COUNTS)[number], number>;

/** So many seeds have done everything. */
const SEEDS_WITH_ALL = 100;

export function noViewCounts(): ViewCounts {
  return Object.fromEntries(VIEW_COUNTS.map((kind) => [kind, 0])) as ViewCounts;
}

/** Undefined if the seeds have done enough, or were of another world. */
export function whyTooFewViewSteps(counts: ViewCounts, seeds: number): string | undefined {
  // A rollback after a split is too rare for these seeds. replaced-totals-after-split.test.ts scripts it.
  const missing = VIEW_COUNTS.filter((kind) => counts[kind] === 0 && kind !== 'failure for replaced totals');
  if (counts.append === 0 || seeds < SEEDS_WITH_ALL || missing.length === 0) return undefined;
  return `in ${seeds} seeds there was never: ${missing.join('; ')}`;
}
