import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { expect } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { WAIT_MS_MAX } from '../support/wait-until.js';
import type { Mutant } from './mutant.js';
import { buildMutated } from './mutated-build.js';

const VITEST = resolve('node_modules/vitest/vitest.mjs');

/** Node.js loads the bundles itself. Vite would take longer to transform them than the scenarios take to run. */
const configFor = (files: readonly string[]) => `export default {
  test: {
    include: ${JSON.stringify(files.map((file) => `${basename(file, '.ts')}.js`))},
    isolate: false,
    maxWorkers: 1,
    testTimeout: ${WAIT_MS_MAX},
    expect: { poll: { timeout: ${WAIT_MS_MAX} } },
    setupFiles: ['seed-each-test.js'],
    server: { deps: { external: [/[.]js$/] } },
  },
};`;

/**
 * Runs test files with the mutants applied, and returns the first error of each failed file and test.
 * @param testName only tests whose full names match this pattern run
 */
export async function errorsOf(
  files: readonly string[],
  mutants: readonly Mutant[],
  testName = '.',
): Promise<string[]> {
  const cwd = await buildMutated([...files, 'test/runner/seed-each-test.ts'], mutants);
  await writeFile(join(cwd, 'vitest.config.js'), configFor(files));
  const args = [VITEST, 'run', '--reporter=json', '--outputFile=report.json', '--testNamePattern', testName];
  await once(spawn(process.execPath, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] }), 'exit');
  const { testResults }: JsonTestResults = JSON.parse(await readFile(join(cwd, 'report.json'), 'utf8'));
  expect(testResults).toHaveLength(files.length);
  return testResults.flatMap(({ name, message, assertionResults }) => [
    ...(message ? [`${name} failed: ${message}`] : []),
    ...assertionResults.flatMap(({ failureMessages }) => failureMessages?.slice(0, 1) ?? []),
  ]);
}

/** A load error, a timeout or a broken invariant of the product would show nothing about the scenario. */
export function expectFailedAssertions(errors: readonly string[]): void {
  if (errors.length === 0)
    expect.fail(
      'The test passed with the mutant. Either the patch does not cause the bug, or the test misses it.',
    );
  expect(errors.filter((error) => !/^AssertionError: (?!broken invariant)/.test(error))).toEqual([]);
}
