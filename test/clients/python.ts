import { execFile, spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { StartNodeOptions } from '../../src/embedded.js';
import { reportNotInstalled } from '../support/not-tested.js';
import { startRealNode } from '../support/real-node.js';

const CACHE = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');

export const PACKAGE = join(import.meta.dirname, '..', '..', 'clients', 'python');
export const PYTHON = process.env.PYTHON ?? '/usr/bin/python3';
/** It has the newest grpcio, and also mypy, pydantic, Flask, gunicorn and gevent. */
export const NEWEST_PYTHON = join(CACHE, 'ringfold/newest-grpcio/bin/python');
/** With these variables, Python imports the client without installing it. */
export const FROM_SOURCE = { PYTHONPATH: join(PACKAGE, 'src'), PYTHONDONTWRITEBYTECODE: '1' };

export function lacks(python: string, ...modules: string[]): boolean {
  const program =
    'import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1:])))';
  if (spawnSync(python, ['-c', program, ...modules]).status === 0) return false;
  reportNotInstalled(`${modules.join(', ')} for ${python} (run .ci/install-programs)`);
  return true;
}

/** Resolves with all that was printed. */
export function run(python: string, args: string[], variables: Record<string, string> = {}): Promise<string> {
  const env = { ...process.env, PYTHONDONTWRITEBYTECODE: '1', ...variables };
  return new Promise((resolve, reject) => {
    execFile(python, args, { cwd: PACKAGE, env, timeout: 200_000 }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout + stderr);
      else reject(new Error(`${error.message}\n${stdout}`));
    });
  });
}

/** Runs `tests/test_NAME.py`. */
export async function runTests(python: string, name: string, variables?: Record<string, string>) {
  const output = await run(python, ['-m', 'unittest', `tests/test_${name}.py`], variables);
  expect(output).toMatch(/^Ran [1-9].*\n\nOK$/m);
  expect(output).not.toMatch(/never retrieved|never awaited|was destroyed|Traceback/);
}

export async function node(options?: StartNodeOptions) {
  const started = await startRealNode({ partitions: 4, ...options });
  onTestFinished(() => started.stop());
  return started;
}
