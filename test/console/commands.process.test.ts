import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { commandText } from '../../console/export-text.js';

it('the console quotes ids so that a shell passes them on unchanged', () => {
  const operands = ['-x', "it's $(echo a) `echo b` *", "\u001b[2J\n'🙂\\ 100%", ''];
  const command = commandText({ name: 'get', operands, options: { limit: 0, json: true, states: false } });
  expect(command).not.toMatch(/\p{Cc}/u);
  const printed = execFileSync('bash', ['-c', `ringfold() { printf '%s\\0' "$@"; }; ${command}`], {
    encoding: 'utf8',
  });
  expect(printed.split('\0').slice(0, -1)).toEqual(['get', '--limit', '0', '--json', '--', ...operands]);
});
