import { expect } from 'vitest';
import { connectAdmin } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { join, list, nameOf, stopRequestsOn, writeText } from '../../src/tools/backup/files/files.js';
import { isLockFile } from '../../src/tools/backup/files/lock.js';
import { MANIFEST_FILE, manifestText } from '../../src/tools/backup/format/manifest.js';
import { openBackup, readRepository } from '../../src/tools/backup/repository/repository.js';
import { scheduledBackupName } from '../../src/tools/backup/repository/scheduled-backup-name.js';
import type { CommandLineOptions, CommandLineResult } from './command-line.js';
import { runAt } from './real-node.js';
import { waitUntil } from './wait-until.js';

const DAY_MS = 24 * 60 * 60 * 1000;

/** Runs a command line against both ports of a node. */
export function runOn(
  node: RunningNode,
  words: readonly string[],
  options: CommandLineOptions = {},
): Promise<CommandLineResult> {
  return runAt(node, words, { adminAt: () => connectAdmin(node.controlAddress), ...options });
}

/** Makes a backup as `--every` would have made it some days ago. Returns its location. */
export async function backUpDaysAgo(
  node: RunningNode,
  repository: string,
  days: number,
  since?: string,
): Promise<string> {
  const startedAtMs = Date.now() - days * DAY_MS;
  const directory = join(repository, scheduledBackupName(startedAtMs));
  const result = await runOn(node, ['backup', directory, ...(since === undefined ? [] : ['--since', since])]);
  expect(result.exitCode, result.stderr).toBe(0);
  const { manifest } = await openBackup(directory);
  const startedAt = new Date(startedAtMs).toISOString();
  await writeText(join(directory, MANIFEST_FILE), manifestText({ ...manifest, startedAt }));
  return directory;
}

/** Returns the locations of the backups, the oldest first. */
export async function backupsIn(repository: string): Promise<string[]> {
  return (await readRepository(repository)).backups.map(({ directory }) => directory);
}

/** Runs `backup --every 1h` until it has made one backup and cleaned up. */
export async function runOneRound(
  node: RunningNode,
  repository: string,
  ...words: string[]
): Promise<{ made: string; stderr: string }> {
  const namesIn = async () => (await list(repository)).map(({ name }) => name);
  const before = await namesIn();
  const stop = new AbortController();
  const running = runOn(node, ['backup', repository, '--every', '1h', ...words], {
    interrupted: stop.signal,
  });
  const isNew = (name: string) => /^\d{4}-/.test(name) && !before.includes(name);
  const hasEnded = async () =>
    (await namesIn()).some(isNew) && !(await namesIn()).some((name) => isLockFile(name));
  await waitUntil(hasEnded, 'the end of the round').finally(() => stop.abort());
  const { stderr } = await running;
  stopRequestsOn(new AbortController().signal);
  const made = (await backupsIn(repository)).find((directory) => isNew(nameOf(directory)));
  expect(made, stderr).toBeDefined();
  return { made: made!, stderr };
}
