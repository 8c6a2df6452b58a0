import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { isThorough } from '../support/thorough.js';
import { REVERTED_FIXES } from './mutants.js';
import { errorsOf, expectFailedAssertions } from './mutated-run.js';
import { TIMING_CHANGES } from './timing.js';

describe('a scenario', () => {
  for (const fix of REVERTED_FIXES) {
    it(`fails when ${fix.name}`, async () => {
      expectFailedAssertions(await errorsOf([fix.scenario], [fix]));
    });

    if (!isThorough) continue;
    it(`fails when ${fix.name}, with other timing too`, async () => {
      expectFailedAssertions(await errorsOf([fix.scenario], [fix, ...TIMING_CHANGES]));
    });
  }

  it('passes with other timing', async () => {
    // A test with processes needs the repository's files, which a bundle cannot find.
    const names = readdirSync('test/scenarios').filter((name) => /(?<!\.process)\.test\.ts$/.test(name));
    const scenarios = names.map((name) => `test/scenarios/${name}`);
    expect(await errorsOf(scenarios, TIMING_CHANGES)).toEqual([]);
  });
});
