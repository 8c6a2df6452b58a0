import { expect, it } from 'vitest';
import { times } from '../../support/thorough.js';
import { ringfoldSubject } from '../ringfold-subject.js';
import { SeedTotals } from '../seed-totals.js';
import { simulate } from '../simulation.js';
import { failureText } from '../simulation-result.js';
import { uniqueKeys } from '../worlds.js';

it('no two customers ever have one key, and each refusal is true', async () => {
  const totals = new SeedTotals({ needsAllFaults: false });
  for (let seed = 1; seed <= times(4, 500); seed++) {
    const result = await simulate(seed, { subject: ringfoldSubject(), adjust: uniqueKeys });
    expect(result.failure && failureText(result)).toBeUndefined();
    totals.add(result);
  }
  console.log(totals.text());
  expect(totals.whyTooLittle()).toBeUndefined();
  // Only a long run is sure to do everything.
  for (const kind of [
    'KEY_TAKEN for a key that was taken during the call',
    'write that took keys in several aggregates',
    'key freed by a removal',
    'retry of a stored write',
    'caller who left an offered entry',
    'split with an offered entry',
    'race after the faults',
  ] as const)
    expect(totals.keys[kind], kind).toBeGreaterThan(0);
});
