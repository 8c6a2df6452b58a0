import { RingfoldError } from '../../../core/errors.js';
import { isInS3, kindOf, list, nameOf, resolve } from '../files/files.js';
import { isLockFile } from '../files/lock.js';
import { type Backup, isPartFile, MANIFEST_FILE } from '../format/manifest.js';
import { type BackupContents, contentsOf } from '../verify/verify-backup.js';
import { checkFiles, faultOf } from './check-chain.js';
import { checkOlderFit } from './check-scrubbed-chain.js';
import { Lineage } from './cluster-lineage.js';
import { chainIn, openBackup, openChain, readRepository, repositoryOf } from './repository.js';

/** A line of `backup list --json`. A backup without a readable manifest has only directory, state and problem. */
export interface ListedBackup extends Partial<BackupContents> {
  directory: string;
  /**
   * `whole`: its files and those of its chain are there, with their sizes. `broken`: its own are, but a backup that it
   * continues is missing or damaged, or has lost data that it needs.
   */
  state: 'whole' | 'broken' | 'damaged' | 'unreadable' | 'unfinished';
  problem?: string;
  id?: string;
  clusterId?: string;
  startedAt?: string;
  incremental?: boolean;
  /** The name of the backup that it continues. */
  continues?: string;
}

/** Lists a repository, the oldest backup first, or one backup. Only `checkOlderFit` reads more than manifests and listings. */
export async function listBackups(location: string, signal: AbortSignal): Promise<ListedBackup[]> {
  const kind = await kindOf(location);
  // A prefix without objects is an empty repository.
  if (kind === 'file' || (kind === undefined && !isInS3(location)))
    throw new RingfoldError('INVALID_ARGUMENT', `${location}: there is no such directory`);
  const names = (await list(location)).map(({ name }) => name);
  if (names.includes(MANIFEST_FILE)) {
    const backup = await openBackup(location);
    const beside = await repositoryOf(backup);
    const lineage = beside instanceof RingfoldError ? undefined : await Lineage.read(beside);
    return [await describer(lineage, signal)(backup, () => openChain(backup))];
  }
  if (names.some(isPartFile)) return [unfinished(location)];
  const repository = await readRepository(location);
  const describe = describer(await Lineage.read(repository), signal);
  const listed: ListedBackup[] = [];
  for (const backup of repository.backups)
    listed.push(await describe(backup, () => chainIn(repository, backup)));
  for (const { directory, error } of repository.unreadable)
    listed.push({
      directory,
      state: error.code === 'STORAGE_DAMAGED' ? 'damaged' : 'unreadable',
      problem: faultOf(error),
    });
  for (const directory of repository.others)
    if ((await list(directory)).some(({ name }) => isPartFile(name) || isLockFile(name, 'write')))
      listed.push(unfinished(directory));
  return listed;
}

function unfinished(directory: string): ListedBackup {
  return {
    directory,
    state: 'unfinished',
    problem: `${directory} has no ${MANIFEST_FILE}: it is still running, or broke off`,
  };
}

/** The returned function lists the files of each backup once, however many chains it is in. */
function describer(
  lineage: Lineage | undefined,
  signal: AbortSignal,
): (backup: Backup, openItsChain: () => Promise<readonly Backup[]>) => Promise<ListedBackup> {
  const checked = new Map<string, Promise<void>>();
  const check = (backup: Backup) => {
    if (!checked.has(backup.directory)) checked.set(backup.directory, checkFiles(backup));
    return checked.get(backup.directory);
  };
  return async (backup, openItsChain) => {
    const { directory, manifest } = backup;
    const { id, clusterId, startedAt, since } = manifest;
    const listed: ListedBackup = {
      directory,
      state: 'damaged',
      id,
      clusterId,
      startedAt,
      incremental: since !== undefined,
      ...(since !== undefined && { continues: nameOf(resolve(directory, since.directory)) }),
      ...contentsOf(backup),
    };
    try {
      await check(backup);
      listed.state = 'broken';
      const chain = await openItsChain();
      // Show the base's current name, because it may have been renamed since the manifest was written.
      if (since !== undefined) listed.continues = nameOf(chain.at(-2)!.directory);
      for (const link of chain) await check(link);
      if (lineage !== undefined) await checkOlderFit(chain, lineage, signal);
      listed.state = 'whole';
    } catch (thrown) {
      listed.problem = faultOf(thrown);
    }
    return listed;
  };
}
