import { ChildProcess } from 'node:child_process';
import { afterEach, expect, it, vi } from 'vitest';
import { runCommand } from '../../src/tools/tail/run-command.js';

afterEach(() => void vi.restoreAllMocks());

it('reports a command that cannot start because too many files are open', async () => {
  // Node.js then makes no pipes, and emits the error a tick later.
  const prototype = ChildProcess.prototype as unknown as { spawn(): void };
  vi.spyOn(prototype, 'spawn').mockImplementation(function (this: ChildProcess) {
    process.nextTick(() => this.emit('error', new Error('EMFILE')));
  });
  expect(await runCommand('true', ['{}'])).toBe('could not be started (EMFILE)');
});
