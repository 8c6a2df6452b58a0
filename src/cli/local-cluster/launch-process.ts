import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { LaunchedNode, LaunchNode, NodeAnnouncement, NodeEnd } from './launched-node.js';

/**
 * Starts nodes as processes of this same installation.
 * @param main the script that `ringfold` runs
 */
export function processLauncher(main: string): LaunchNode {
  const children = new Set<ChildProcess>();
  // Kill the nodes when this process exits. If this process is killed itself, they see their stdin end.
  process.once('exit', () => {
    for (const child of children) child.kill('SIGKILL');
  });
  return async ({ words, environment, logFile }) => {
    // The log can hold customer ids, and its directory may be open to others.
    const log = await open(logFile, 'a', 0o600);
    try {
      // Each node gets its own process group, so that Ctrl-C reaches only the parent, which then stops the nodes.
      const child = spawn(process.execPath, [main, ...words, '--json', '--until-stdin-ends'], {
        env: environment,
        detached: true,
        stdio: ['pipe', 'pipe', log.fd],
      });
      await once(child, 'spawn');
      children.add(child);
      child.once('exit', () => children.delete(child));
      return launched(child);
    } finally {
      await log.close();
    }
  };
}

function launched(child: ChildProcess): LaunchedNode {
  const ended = new Promise<NodeEnd>((resolve) => {
    child.once('exit', (exitCode, signal) => resolve({ exitCode, signal }));
  });
  // The node may exit before it reads anything.
  child.stdin?.on('error', () => undefined);
  return {
    pid: child.pid!,
    ready: Promise.race([firstLine(child), ended.then(() => undefined)]),
    ended,
    stop: () => void child.kill('SIGTERM'),
    kill: () => void child.kill('SIGKILL'),
  };
}

function firstLine(child: ChildProcess): Promise<NodeAnnouncement> {
  const lines = createInterface({ input: child.stdout! });
  return new Promise((resolve) =>
    lines.once('line', (line) => resolve(JSON.parse(line) as NodeAnnouncement)),
  );
}
