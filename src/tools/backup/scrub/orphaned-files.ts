/** Files that no manifest names. They may hold removed customers, and nothing can be restored from them. */

import { deleteDrafts, deleteEmptyDirectory, deleteFile, join, list, openFile } from '../files/files.js';
import { isLockFile, type Lock } from '../files/lock.js';
import { type Backup, isPartFile, MANIFEST_FILE } from '../format/manifest.js';
import { HEADER_BYTES } from '../format/records.js';
import { clusterOfRemovalLog } from '../removals/removal-log-file.js';
import { checkFiles } from '../repository/check-chain.js';
import { readBackup } from '../repository/repository.js';

/** Runs `work` while no other process writes, continues or deletes the backup in a directory. */
export type WithWriteLock = <Result>(
  directory: string,
  work: (lock: Lock) => Promise<Result>,
) => Promise<Result>;

/**
 * Deletes a backup that broke off, and waits for one that is still running. A program that copies a backup takes no
 * lock, so files without one stay unless they were begun by `untilMs`.
 */
export async function deleteUnfinished(
  directory: string,
  untilMs: number,
  withWriteLock: WithWriteLock,
): Promise<'deleted' | 'recent' | 'none'> {
  const files = (await list(directory)).filter((entry) => entry.kind === 'file');
  const parts = files.filter(({ name }) => isPartFile(name));
  if (!files.some(({ name }) => isLockFile(name, 'write'))) {
    if (parts.length === 0) return 'none';
    if (parts.every(({ modifiedAtMs }) => Math.floor(modifiedAtMs) > untilMs)) return 'recent';
  }
  const isDeleted = await withWriteLock(directory, async (lock) => {
    if ((await namesIn(directory)).includes(MANIFEST_FILE)) return false;
    await deleteParts(directory, new Set(), lock);
    return true;
  });
  if (!isDeleted) return 'none';
  await deleteEmptyDirectory(directory);
  return 'deleted';
}

/** Returns the files that `ringfold backup -` has written. */
export async function streamedBackupsIn(repository: string): Promise<string[]> {
  const found: string[] = [];
  for (const { kind, name } of await list(repository)) {
    if (kind !== 'file' || isLockFile(name) || clusterOfRemovalLog(name) !== undefined) continue;
    const file = join(repository, name);
    if (await beginsLikeBackup(file).catch(() => false)) found.push(file);
  }
  return found;
}

async function beginsLikeBackup(file: string): Promise<boolean> {
  const source = await openFile(file);
  try {
    return /^\{"format":\d+,"backup":/.test((await source.read(64)).toString('latin1', HEADER_BYTES));
  } finally {
    await source.close();
  }
}

/**
 * Whether a backup's directory has leftover files. A killed scrub leaves parts that the manifest does not name yet, or
 * not any more.
 */
export async function hasOrphanedFiles({ directory, manifest }: Backup): Promise<boolean> {
  const named = new Set(manifest.parts.map(({ file }) => file));
  return (await namesIn(directory)).some(
    (name) =>
      (isPartFile(name) && !named.has(name)) ||
      isLockFile(name, 'write') ||
      name.startsWith(`${MANIFEST_FILE}.`),
  );
}

/** @throws STORAGE_DAMAGED if a part that the manifest names is missing: the other files may then be needed */
export async function deleteOrphanedFiles(directory: string, lock: Lock): Promise<void> {
  const backup = await readBackup(directory);
  if (backup === undefined) return;
  await checkFiles(backup);
  await deleteParts(directory, new Set(backup.manifest.parts.map(({ file }) => file)), lock);
}

async function deleteParts(directory: string, kept: ReadonlySet<string>, lock: Lock): Promise<void> {
  await lock.check();
  await deleteDrafts(directory);
  for (const name of await namesIn(directory)) {
    if (!isPartFile(name) || kept.has(name)) continue;
    await lock.check();
    await deleteFile(join(directory, name));
  }
}

async function namesIn(directory: string): Promise<string[]> {
  return (await list(directory)).map(({ name }) => name);
}
