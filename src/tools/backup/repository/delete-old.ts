/** Deletes old backups for `backup --every`. In any doubt it deletes nothing. */
import { successionAdvice } from '../../../core/backup-admin.js';
import { RingfoldError } from '../../../core/errors.js';
import { deleteDrafts, deleteEmptyDirectory, deleteFile, join, list } from '../files/files.js';
import { isLockFile, Lock } from '../files/lock.js';
import { type Backup, MANIFEST_FILE } from '../format/manifest.js';
import { checkChain, faultOf } from './check-chain.js';
import { checkOlderFit } from './check-scrubbed-chain.js';
import { Lineage } from './cluster-lineage.js';
import { chainIn, type Repository, readBackup, startOf, subdirectoriesOf } from './repository.js';
import { isScheduled, scheduledTimeMs } from './scheduled-backup-name.js';

export interface DeletionContext {
  /** The repository's contents, read while `lock` was held. */
  repository: Repository;
  /** The cluster that was just backed up. */
  ownerId: string;
  /** The lock of the repository. */
  lock: Lock;
  signal: AbortSignal;
  /** Reports why a backup is kept. */
  note: (line: string) => Promise<void>;
  /** Collects the ids of the backups that turn out not to be restorable. */
  unrestorable: Set<string>;
}

/**
 * An unfinished backup is deleted only after this long without a change. It may be a copy in progress, by a program
 * that takes no lock.
 */
const UNFINISHED_MS_MIN = 24 * 60 * 60 * 1000;

/**
 * Deletes the scheduled backups from before a time that no other backup needs. Each cluster keeps its newest chain that
 * can be restored, and all later backups. Another cluster's backups stay unless the owner is its declared successor.
 */
export async function deleteOld(context: DeletionContext, beforeMs: number): Promise<void> {
  const { location, backups, unreadable } = context.repository;
  const lineage = await Lineage.read(context.repository, context.note);
  const regular = backups.filter(({ directory }) => isScheduled(directory));
  for (const clusterId of new Set(regular.map(({ manifest }) => manifest.clusterId))) {
    const own = regular.filter(({ manifest }) => manifest.clusterId === clusterId);
    const unneededBefore = (kept: Backup) =>
      unneeded(
        backups,
        own.slice(0, own.indexOf(kept)).filter((backup) => startOf(backup) < beforeMs),
      );
    if (unneededBefore(own.at(-1)!).length === 0) continue;
    if (!lineage.owns(context.ownerId, clusterId)) {
      await context.note(
        `old backups of cluster ${clusterId} stay. ${successionAdvice(location, clusterId)}`,
      );
      continue;
    }
    const [doubt] = unreadable;
    if (doubt !== undefined)
      return await context.note(
        `old backups stay, because ${doubt.directory} may need them: ${faultOf(doubt.error)}. Mend it, or move it away`,
      );
    const kept = await newestRestorable(context, own, lineage);
    if (kept !== undefined) await deleteInOrder(context, unneededBefore(kept));
  }
}

/** Returns the candidates that no other backup continues, each before its base: after a crash, all chains are whole. */
function unneeded(backups: readonly Backup[], candidates: readonly Backup[]): Backup[] {
  const remaining = new Set(backups);
  const order: Backup[] = [];
  for (;;) {
    const bases = new Set([...remaining].map(({ manifest }) => manifest.since?.id));
    const ends = candidates.filter((backup) => remaining.has(backup) && !bases.has(backup.manifest.id));
    if (ends.length === 0) return order;
    for (const backup of ends) remaining.delete(backup);
    order.push(...ends);
  }
}

/**
 * Returns the newest backup that can be restored. Reads every byte of the chain, which is affordable because it happens
 * about once for each full backup.
 */
async function newestRestorable(
  { repository, signal, note, unrestorable }: DeletionContext,
  backups: readonly Backup[],
  lineage: Lineage,
): Promise<Backup | undefined> {
  const checked = new Map<string, Promise<void>>();
  const check = (backup: Backup) => {
    if (!checked.has(backup.directory)) checked.set(backup.directory, checkChain([backup], signal));
    return checked.get(backup.directory);
  };
  for (const backup of backups.toReversed()) {
    try {
      const chain = await chainIn(repository, backup);
      for (const link of chain) await check(link);
      await checkOlderFit(chain, lineage, signal);
      return backup;
    } catch (thrown) {
      const fault = faultOf(thrown);
      unrestorable.add(backup.manifest.id);
      if (backup === backups.at(-1))
        await note(`older backups stay, because ${backup.directory} cannot be restored: ${fault}`);
    }
  }
  return undefined;
}

async function deleteInOrder(context: DeletionContext, backups: readonly Backup[]): Promise<void> {
  const needed = new Set<string | undefined>();
  for (const { directory, manifest } of backups) {
    const isDeleted =
      !needed.has(manifest.id) &&
      (await deleteUnlessUsed(context, directory, () => hasNewSuccessor(context.repository, manifest.id)));
    if (!isDeleted) needed.add(manifest.since?.id);
  }
}

/** Whether another process has continued the backup with this id since the repository was read. */
async function hasNewSuccessor({ location, backups }: Repository, id: string): Promise<boolean> {
  const known = new Set(backups.map(({ directory }) => directory));
  for (const directory of await subdirectoriesOf(location))
    if (!known.has(directory) && (await readBackup(directory))?.manifest.since?.id === id) return true;
  return false;
}

/** Deletes what killed processes have left. */
export async function deleteUnfinished(context: DeletionContext): Promise<void> {
  const beforeMs = Date.now() - UNFINISHED_MS_MIN;
  const isActive = async (directory: string) =>
    (await list(directory)).some(
      (entry) =>
        entry.kind === 'directory' ||
        entry.name === MANIFEST_FILE ||
        (entry.modifiedAtMs >= beforeMs && !isLockFile(entry.name)),
    );
  for (const directory of context.repository.others) {
    if (!isScheduled(directory) || scheduledTimeMs(directory) >= beforeMs || (await isActive(directory)))
      continue;
    await deleteUnlessUsed(context, directory, () => isActive(directory));
  }
}

/** Returns whether the directory was deleted. @param isNeeded called once the directory is locked */
async function deleteUnlessUsed(
  { lock: repositoryLock, signal, note }: DeletionContext,
  directory: string,
  isNeeded: () => Promise<boolean>,
): Promise<boolean> {
  if (signal.aborted) throw new RingfoldError('CANCELLED', 'stopped while deleting old backups');
  let lock: Lock;
  try {
    lock = await Lock.take({ directory, kind: 'write', command: 'ringfold backup --keep', signal });
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code !== 'DATA_DIRECTORY_IN_USE') throw error;
    await note(`${directory} stays for now, because another process is using it`);
    return false;
  }
  try {
    if (await isNeeded()) return false;
    await repositoryLock.check();
    // The manifest goes first, so that an interrupted deletion leaves nothing that looks like a backup.
    await deleteFile(join(directory, MANIFEST_FILE));
    await deleteDrafts(directory);
    for (const { kind, name } of await list(directory))
      if (kind === 'file' && name !== lock.name) await deleteFile(join(directory, name));
  } finally {
    await lock.release();
  }
  await deleteEmptyDirectory(directory);
  return true;
}
