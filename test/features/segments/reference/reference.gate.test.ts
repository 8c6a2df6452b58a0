/**
 * Builds, evaluations after a change, exports and questions about one person all agree with the reference evaluator.
 * A case is one generated person under all conditions of its node. RINGFOLD_SEGMENT_CASES sets the number of cases,
 * and with the same number, `-t 'seed 7$'` repeats one node.
 */
import { expect, it, onTestFinished } from 'vitest';
import { times } from '../../../support/thorough.js';
import { BUILT_IN_MODEL, EXTENDED_MODEL } from './models.js';
import { Trial } from './trial.js';

const CASE_COUNT = Number(process.env.RINGFOLD_SEGMENT_CASES ?? times(10, 2000));
/** There are at least two nodes, one for each model. */
const CASES_PER_NODE = Math.min(24, Math.ceil(CASE_COUNT / 2));
/** The first two nodes have a condition of every form. Further nodes have this many, which is faster. */
const SAMPLED_CONDITIONS = 16;
const SEEDS = Array.from({ length: Math.ceil(CASE_COUNT / CASES_PER_NODE) }, (_, at) => at + 1);

const counts: Record<string, number> = {};

it.each(SEEDS)('segments agree with the reference evaluator: seed %i', async (seed) => {
  const trial = await Trial.open(seed, seed % 2 === 1 ? BUILT_IN_MODEL : EXTENDED_MODEL, counts);
  onTestFinished(() => trial.close());
  await trial.createPersons(CASES_PER_NODE);
  await trial.build(seed <= 2 ? Number.POSITIVE_INFINITY : SAMPLED_CONDITIONS);
  await trial.append();
  await trial.passDays(3);
  await trial.restructure();
  await (seed % 4 < 2 ? trial.append() : trial.redefine());
  await trial.passDays(12);
});

it('the generated cases have met every situation', () => {
  const trueShare = counts['true verdicts']! / (counts['true verdicts']! + counts['false verdicts']!);
  expect(trueShare).toBeGreaterThan(0.25);
  expect(trueShare).toBeLessThan(0.75);
  const changes = ['entered', 'left'].flatMap((type) => [
    type,
    `backfill-${type}: import`,
    `backfill-${type}: definition`,
  ]);
  // The situations of persons and members are counted even if they never occur.
  for (const situation of [...changes, ...Object.keys(counts)])
    expect(counts[situation] ?? 0, situation).toBeGreaterThan(0);
});
