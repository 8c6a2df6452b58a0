import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { buildMutated } from '../../mutants/mutated-build.js';

const PROGRAM = `
  import { openSync } from 'node:fs';
  import { runCommand } from './run-command.js';
  const { stdout } = process;
  try {
    for (;;) openSync('/dev/null');
  } catch {}
  stdout.write(await runCommand('true', ['{}']));`;

it('reports a command that cannot start because too many files are open', async () => {
  // Node.js then makes no pipes, and emits the error a tick later.
  const cwd = await buildMutated(['src/tools/tail/run-command.ts'], []);
  const node = [process.execPath, '--input-type=module', '--eval', PROGRAM];
  const output = execFileSync('sh', ['-c', 'ulimit -n 64 && exec "$@"', 'sh', ...node], {
    cwd,
    encoding: 'utf8',
  });
  expect(output).toMatch(/^could not be started \(.*EMFILE\)$/);
});
