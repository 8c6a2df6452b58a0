/** Runs files of this directory once more, in a Vitest of their own, with variables that engine.ts reads. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { ROOT } from '../docs/markdown.js';
import { testFiles } from '../runner/test-files.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** The options of a test that runs the whole suite. */
export const SUITE = { timeout: 1_500_000 };

export const CONTRACT = testFiles().filter((file) => file.startsWith('test/contract/'));
export const STORE_CONTRACT = CONTRACT.filter((file) => !file.startsWith('test/contract/shop/'));

/** Fails if a test fails or is left out. */
export async function passContract(
  files: readonly string[],
  variables: Record<string, string>,
): Promise<void> {
  const report = join(await temporaryDirectory(), 'report.json');
  const options = ['--reporter=dot', '--reporter=json', `--outputFile=${report}`];
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...options, ...files], {
    cwd: ROOT,
    env: { ...process.env, VITEST_MAX_WORKERS: undefined, ...variables },
  });
  onTestFinished(() => void vitest.kill());
  const { exitCode, stdout, stderr } = await finished(vitest);
  expect(exitCode, stdout + stderr).toBe(0);

  const results: JsonTestResults = JSON.parse(readFileSync(report, 'utf8'));
  expect(results.testResults).toHaveLength(files.length);
  expect(results.numPassedTests).toBe(results.numTotalTests);
}
