import { spawn } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const NOT_TESTED = join(import.meta.dirname, '../support/not-tested.ts');
const REPORTER = join(import.meta.dirname, 'skip-reporter.ts');
const MODULES = join(import.meta.dirname, '../../node_modules');

it.each([
  ['passes when all ran', "it('runs', () => {});", 0, 'No test was left out'],
  [
    'passes when data is missing',
    "reportNotTested('sums', 'there is no data'); it.skipIf(true)('sums', () => {});",
    0,
    'NOT TESTED: sums, because there is no data',
  ],
  [
    'fails when a program is missing',
    "it.runIf(hasProgram('no-such-server'))('serves', () => {});",
    1,
    'NOT INSTALLED: no-such-server',
  ],
  ['fails when no reason is given', "it.skipIf(true)('hides', () => {});", 1, 'a.test.ts > hides'],
])('a run of CI %s', async (_, body, exitCode, line) => {
  const cwd = await temporaryDirectory();
  await symlink(MODULES, join(cwd, 'node_modules'));
  const imports = `import { it } from 'vitest';
    import { hasProgram, reportNotTested } from ${JSON.stringify(NOT_TESTED)};`;
  await writeFile(join(cwd, 'a.test.ts'), `${imports}\n${body}`);
  const args = [join(MODULES, 'vitest/vitest.mjs'), 'run', '--reporter', REPORTER];
  const ended = await finished(spawn(process.execPath, args, { cwd }));
  expect(ended).toMatchObject({ exitCode, stdout: expect.stringContaining(line) });
});
