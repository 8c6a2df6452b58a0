import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { JsonTestResults } from 'vitest/reporters';
import { isThorough } from '../support/thorough.js';
import type { Mutant } from './mutant.js';
import { REVERTED_FIXES } from './mutants.js';
import { TIMING_CHANGES } from './timing.js';

/** Runs test files with the mutants applied, and returns the errors of files and tests. */
async function errorsOf(files: string, mutants: readonly Mutant[]): Promise<string[]> {
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-mutant-'));
  try {
    const report = join(directory, 'report.json');
    const flags = ['--project=quick', '--maxWorkers=1', '--reporter=json', `--outputFile=${report}`];
    const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...flags, files], {
      env: { ...process.env, RINGFOLD_MUTANTS: mutants.map(({ name }) => name).join(';') },
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    await once(vitest, 'exit');
    const { testResults }: JsonTestResults = JSON.parse(await readFile(report, 'utf8'));
    expect(testResults, `the results of ${files}`).not.toEqual([]);
    return testResults.flatMap(({ message, assertionResults }) => [
      ...(message ? [`The file failed: ${message}`] : []),
      ...assertionResults.flatMap(({ failureMessages }) => failureMessages?.slice(0, 1) ?? []),
    ]);
  } finally {
    await rm(directory, { recursive: true });
  }
}

/** A load error or a timeout would show nothing about the scenario. */
function expectFailedAssertions(errors: readonly string[]): void {
  expect(errors, 'the scenario passed').not.toEqual([]);
  expect(errors.filter((error) => !error.startsWith('AssertionError'))).toEqual([]);
}

describe('a scenario', () => {
  for (const fix of REVERTED_FIXES) {
    it(`fails when ${fix.name}`, async () => {
      expectFailedAssertions(await errorsOf(fix.scenario, [fix]));
    });

    if (!isThorough) continue;
    it(`fails when ${fix.name}, with other timing too`, async () => {
      expectFailedAssertions(await errorsOf(fix.scenario, [fix, ...TIMING_CHANGES]));
    });
  }

  it('passes with other timing', async () => {
    expect(await errorsOf('test/scenarios', TIMING_CHANGES)).toEqual([]);
  });
});
