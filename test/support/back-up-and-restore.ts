/** The commands `backup` and `restore`, for tests of what happens around them. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { run } from './command-line.js';
import { temporaryDirectory } from './temporary-directory.js';

async function succeed({ address }: RunningNode, words: string[]): Promise<void> {
  const { exitCode, stderr } = await run([...words, '--address', address], { connect, connectAdmin });
  expect(exitCode, stderr).toBe(0);
}

/** Returns the directory of the backup. */
export async function backUp(node: RunningNode): Promise<string> {
  const directory = join(await temporaryDirectory(), 'backup');
  await succeed(node, ['backup', directory, '--control', node.controlAddress]);
  return directory;
}

export function restoreInto(node: RunningNode, directory: string): Promise<void> {
  return succeed(node, ['restore', directory]);
}
