import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temporary-directory.js';

const WARN = "process.emitWarning('on purpose')";

it.fails('a warning fails the test', () => {
  process.emitWarning('on purpose');
});

it.fails('a warning of a child process fails the test', () => {
  execFileSync(process.execPath, ['-e', WARN], { stdio: 'ignore' });
});

it.each([
  ['node_modules/ringfold/main.cjs', 'program', true],
  ['node_modules/pg/index.cjs', 'library', true],
  ['node_modules/npm/main.cjs', 'program', false],
  ['node_modules/ioredis/index.cjs', 'library', false],
  ['earlier-release/main.cjs', 'program', false],
  ['earlier-release/client.cjs', 'library', false],
])('a warning of %s as a %s counts: %s', async (name, role, counts) => {
  const directory = await temporaryDirectory();
  const [script, file] = [join(directory, name), join(directory, 'warnings')];
  mkdirSync(dirname(script), { recursive: true });
  writeFileSync(script, WARN);
  writeFileSync(file, '');
  const words = role === 'program' ? [script] : ['-e', `require(${JSON.stringify(script)})`];
  execFileSync(process.execPath, words, {
    stdio: 'ignore',
    env: { ...process.env, TEST_WARNINGS_FILE: file },
  });
  expect(readFileSync(file, 'utf8').includes('on purpose')).toBe(counts);
});
