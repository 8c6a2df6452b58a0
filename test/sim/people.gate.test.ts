import { expect, it } from 'vitest';
import { isThorough } from '../support/thorough.js';
import { together } from './named-worlds.js';
import { PEOPLE_STEPS } from './people-history.js';
import { ringfoldSubject } from './ringfold-subject.js';
import { SeedTotals } from './seed-totals.js';
import { simulate } from './simulation.js';
import { failureText } from './simulation-result.js';
import { manyPartitionSplits, people } from './worlds.js';

/** The usual ones are short, and take every step. further-seeds.slow.test.ts has those between them. */
const SEEDS = isThorough ? Array.from({ length: 300 }, (_, at) => at + 1) : [1, 3, 5, 8];

/** Few seeds draw splits, so every third one gets them. */
function simulatePeople(seed: number) {
  const adjust = seed % 3 === 0 ? together(people, manyPartitionSplits) : people;
  return simulate(seed, { subject: ringfoldSubject(), adjust });
}

it('tracking, links, erasure and segments keep their laws under all faults', async () => {
  // The features need the newest level, so no cluster is upgraded.
  const totals = new SeedTotals({ needsAllFaults: false });
  for (const seed of SEEDS) {
    const result = await simulatePeople(seed);
    expect(result.failure && failureText(result)).toBeUndefined();
    totals.add(result);
  }
  console.log(totals.text());
  expect(totals.whyTooLittle()).toBeUndefined();
  expect(totals.faults['partition split']).toBeGreaterThan(0);
  for (const step of PEOPLE_STEPS) expect(totals.people[step], step).toBeGreaterThan(0);
});

it('the same seed gives the same trace', async () => {
  const [first, second] = [await simulatePeople(3), await simulatePeople(3)];
  expect(second.traceHash).toBe(first.traceHash);
  expect(second.people).toEqual(first.people);
});
