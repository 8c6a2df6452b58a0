import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { onAbort } from '../../lib/async/on-abort.js';

/** Windows has no process groups, and opens a console window for each detached process. */
const HAS_PROCESS_GROUPS = process.platform !== 'win32';

export interface RunOptions {
  /** Variables besides those of this process. */
  environment?: Record<string, string>;
  /** Kills the command and all that it has started. */
  signal?: AbortSignal;
}

/** Runs a shell command with these lines on stdin. @returns what went wrong, if anything */
export function runCommand(
  command: string,
  lines: readonly string[],
  { environment, signal }: RunOptions = {},
): Promise<string | undefined> {
  const env = { ...process.env, ...environment };
  // The command gets its own process group, so that it can finish after Ctrl-C at the terminal.
  const child = spawn(command, {
    shell: true,
    detached: HAS_PROCESS_GROUPS,
    stdio: ['pipe', 'inherit', 'inherit'],
    env,
  });
  const end = () => endGroup(child, 'SIGTERM');
  const kill = () => endGroup(child, 'SIGKILL');
  // Raise the limit on listeners to avoid a leak warning: many commands may run at once, each with a listener.
  process.setMaxListeners(process.getMaxListeners() + 1).once('exit', end);
  onAbort(signal, kill);
  // Ignore write errors, as the command need not read its input. `stdin` is missing if too many files are open.
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(lines.map((line) => `${line}\n`).join(''));
  return new Promise<string | undefined>((resolve) => {
    child.on('error', (error) => resolve(`could not be started (${error.message})`));
    child.on('exit', (exitCode, endedBy) => {
      if (exitCode === 0) resolve(undefined);
      else resolve(endedBy === null ? `ended with exit code ${exitCode}` : `was ended by ${endedBy}`);
    });
  }).finally(() => {
    process.off('exit', end).setMaxListeners(process.getMaxListeners() - 1);
    signal?.removeEventListener('abort', kill);
  });
}

function endGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    if (HAS_PROCESS_GROUPS) process.kill(-pid, signal);
    else spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' });
  } catch {
    // The command has already exited.
  }
}
