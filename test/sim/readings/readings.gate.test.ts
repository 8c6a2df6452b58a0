import { expect, it } from 'vitest';
import { times } from '../../support/thorough.js';
import { ringfoldSubject } from '../ringfold-subject.js';
import { SeedTotals } from '../seed-totals.js';
import { simulate } from '../simulation.js';
import { failureText } from '../simulation-result.js';
import { personReadings } from '../worlds.js';
import { READING_COUNTS } from './counts.js';

it('each answer about a person is of one moment of its call', async () => {
  const totals = new SeedTotals({ needsAllFaults: false });
  for (let seed = 1; seed <= times(2, 300); seed++) {
    const result = await simulate(seed, { subject: ringfoldSubject(), adjust: personReadings });
    expect(result.failure && failureText(result)).toBeUndefined();
    totals.add(result);
  }
  console.log(totals.text());
  expect(totals.whyTooLittle()).toBeUndefined();
  // The exception is allowed, but no answer has to use it.
  for (const kind of READING_COUNTS.filter((one) => one !== 'answer of no single moment'))
    expect(totals.readings[kind], kind).toBeGreaterThan(0);
});
