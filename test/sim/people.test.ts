import { expect, it } from 'vitest';
import { times } from '../support/thorough.js';
import { ringfoldSubject } from './ringfold-subject.js';
import { simulate } from './simulation.js';
import { failureText } from './simulation-result.js';
import { people } from './worlds.js';

it('persons agree with a naive oracle under all faults', async () => {
  const seedCount = times(6, 300);
  let [steps, failures] = [0, 0];
  for (let seed = 1; seed <= seedCount; seed++) {
    const result = await simulate(seed, { subject: ringfoldSubject(), adjust: people, operationsMin: 600 });
    expect(result.failure && failureText(result)).toBeUndefined();
    steps += result.people.steps;
    failures += result.people.failures;
  }
  console.log(`people: ${seedCount} seeds, ${steps} steps, ${failures} failed attempts`);
  expect(steps).toBeGreaterThan(30 * seedCount);
  expect(failures).toBeGreaterThan(3 * seedCount);
});
