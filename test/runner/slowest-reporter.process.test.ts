import { spawn } from 'node:child_process';
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const REPORTER = join(import.meta.dirname, 'slowest-reporter.ts');
const MODULES = join(import.meta.dirname, '../../node_modules');

it('prints the time of each folder, and saves the times of all runs for the files that still exist', async () => {
  const cwd = await temporaryDirectory();
  await symlink(MODULES, join(cwd, 'node_modules'));
  for (const file of ['test/log/a.test.ts', 'test/log/deep/b.test.ts', 'test/ring/c.test.ts']) {
    await mkdir(join(cwd, dirname(file)), { recursive: true });
    await writeFile(join(cwd, file), "import { it } from 'vitest';\nit('runs', () => {});");
  }
  const run = async (filter: string) => {
    const args = [join(MODULES, 'vitest/vitest.mjs'), 'run', '--reporter', REPORTER, filter];
    return (await finished(spawn(process.execPath, args, { cwd }))).stdout;
  };
  expect(await run('test/log')).toMatch(/each folder:\n +\d+\.\d s {2}test\/log\nThe slowest files/);
  await rm(join(cwd, 'test/log/a.test.ts'));
  await run('test/ring');
  const saved = await readFile(join(cwd, 'test-times.tsv'), 'utf8');
  expect(
    saved
      .replace(/^\d+\.\d\t/gm, '')
      .trim()
      .split('\n')
      .sort(),
  ).toEqual(['test/log/deep/b.test.ts', 'test/ring/c.test.ts']);
});
