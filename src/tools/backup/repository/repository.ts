/**
 * Finds and opens backups. A repository is a directory or prefix that holds backups as subdirectories. It has no
 * catalog: the manifests say which backups exist, and which continue which.
 *
 * Several clusters may share a repository. A scheduled run rewrites or deletes only the backups of its own cluster, and
 * of the clusters whose declared successor it is (`cluster-lineage.ts`). A manual scrub rewrites any backup, with the
 * removals of that backup's cluster and of its declared successors. A backup is not deleted while another one continues
 * it (`delete-old.ts`).
 */

import { RingfoldError } from '../../../core/errors.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { isSystemEntry } from '../../../lib/system/directories.js';
import { counted } from '../../../lib/text/printable.js';
import {
  absolute,
  join,
  kindOf,
  list,
  nameOf,
  parentOf,
  readText,
  relative,
  resolve,
} from '../files/files.js';
import { type Backup, isPartFile, MANIFEST_FILE, type Manifest, parseManifest } from '../format/manifest.js';

import { damaged } from '../format/records.js';

type Since = NonNullable<Manifest['since']>;

export interface Repository {
  readonly location: string;
  /** The backups with a valid manifest, the oldest first. Their other files are not checked. */
  readonly backups: readonly Backup[];
  /** Directories whose manifest is damaged, is of a later format, or could not be read. */
  readonly unreadable: readonly { readonly directory: string; readonly error: RingfoldError }[];
  /** Directories without a manifest: unfinished backups, or something else. */
  readonly others: readonly string[];
}

const READS_AT_ONCE_MAX = 16;

/** A directory that is missing is an empty repository. @throws if it cannot be listed */
export async function readRepository(location: string): Promise<Repository> {
  const directories = await subdirectoriesOf(location);
  const backups: Backup[] = [];
  const unreadable: { directory: string; error: RingfoldError }[] = [];
  const others: string[] = [];
  const read = async (directory: string) => {
    try {
      const backup = await readBackup(directory);
      if (backup === undefined) others.push(directory);
      else backups.push(backup);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Rethrow a failure of the store, because it does not show that this backup is unreadable.
      if (error.code !== 'STORAGE_DAMAGED' && error.code !== 'INVALID_ARGUMENT') throw error;
      unreadable.push({ directory, error });
    }
  };
  await mapInBatches(directories, READS_AT_ONCE_MAX, read);
  return {
    location,
    backups: backups.sort((a, b) => startOf(a) - startOf(b) || (a.directory < b.directory ? -1 : 1)),
    unreadable: unreadable.sort((a, b) => (a.directory < b.directory ? -1 : 1)),
    others: others.sort(),
  };
}

/**
 * Reads the repository around a backup. Returns the error if the user may read only the backup itself.
 * @throws when the store fails
 */
export async function repositoryOf({ directory }: Backup): Promise<Repository | RingfoldError> {
  try {
    return await readRepository(parentOf(directory));
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'PERMISSION_DENIED' || error.code === 'INVALID_ARGUMENT') return error;
    throw error;
  }
}

/** Returns the directories that may be backups. */
export async function subdirectoriesOf(location: string): Promise<string[]> {
  return (await list(location))
    .filter(({ kind, name }) => kind === 'directory' && !isSystemEntry(name))
    .map(({ name }) => join(location, name));
}

export function startOf({ manifest }: Backup): number {
  return Date.parse(manifest.startedAt);
}

/** The time of a backup's last part, by the cluster's clock. */
export function momentOf({ manifest }: Backup): number {
  return manifest.parts.reduce((latest, { takenAt }) => Math.max(latest, Date.parse(takenAt)), 0);
}

/** Returns undefined if there is no manifest. @throws STORAGE_DAMAGED, or the failure of the store */
export async function readBackup(directory: string): Promise<Backup | undefined> {
  const file = join(directory, MANIFEST_FILE);
  const text = await readText(file);
  return text === undefined ? undefined : { directory, manifest: parseManifest(text, file) };
}

/** @throws INVALID_ARGUMENT when there is no complete backup */
export async function openBackup(directory: string): Promise<Backup> {
  const backup = await readBackup(directory);
  if (backup !== undefined) return backup;
  throw new RingfoldError('INVALID_ARGUMENT', `${directory}: ${await reasonForNone(directory)}`);
}

async function reasonForNone(directory: string): Promise<string> {
  if ((await kindOf(directory)) === undefined) return 'there is no such file';
  if ((await list(directory)).some(({ name }) => isPartFile(name)))
    return 'the backup there was not finished. Unless it is still running, back up again';
  const { backups } = await readRepository(directory);
  const newest = backups.at(-1);
  if (newest === undefined) return `it has no ${MANIFEST_FILE}, so it is no backup`;
  const contents = `it contains ${counted(backups.length, 'backup')}`;
  const clusterCount = new Set(backups.map(({ manifest }) => manifest.clusterId)).size;
  // With several clusters, do not suggest the newest backup: it may come from a node that has lost its data.
  if (clusterCount > 1)
    return `${contents} of ${clusterCount} clusters. Name the directory of one; \`ringfold backup list\` shows them`;
  return `${contents}. Name the directory of one; the newest is ${newest.directory}`;
}

/** Returns the reference by which a backup in `directory` finds its base. */
export function sinceOf(base: Backup, directory: string): Since {
  return { id: base.manifest.id, directory: relative(directory, base.directory), isChecked: true };
}

/**
 * Returns a backup and all that it continues, the oldest first. A base is looked for where it was, and beside the backup.
 * @throws INVALID_ARGUMENT if one is missing
 */
export async function openChain(last: string | Backup): Promise<Backup[]> {
  return await chainIn(undefined, typeof last === 'string' ? await openBackup(last) : last);
}

/** As `openChain`, without reading the manifests of the repository again. */
export async function chainIn(known: Repository | undefined, last: Backup): Promise<Backup[]> {
  const chain = [last];
  for (;;) {
    const [first] = chain as [Backup];
    const { since } = first.manifest;
    if (since === undefined) return chain;
    if (chain.some(({ manifest }) => manifest.id === since.id))
      throw damaged(join(first.directory, MANIFEST_FILE), 'is damaged: the backup continues itself');
    chain.unshift(await findBase(first, since, known));
  }
}

async function findBase({ directory }: Backup, since: Since, known: Repository | undefined): Promise<Backup> {
  const isBase = (backup: Backup | undefined) => backup?.manifest.id === since.id;
  const recorded = resolve(directory, since.directory);
  const read = known?.backups.find(
    (backup) => isBase(backup) && absolute(backup.directory) === absolute(recorded),
  );
  if (read !== undefined) return read;
  let failure: unknown;
  const there = await readBackup(recorded).catch((thrown) => {
    failure = thrown;
    return undefined;
  });
  if (there !== undefined && isBase(there)) return there;
  const parent = parentOf(directory);
  const beside =
    known && absolute(known.location) === absolute(parent) ? known : await readRepository(parent);
  const moved = beside.backups.find(isBase);
  if (moved !== undefined) return moved;
  const name = nameOf(recorded);
  const expected = join(parent, name);
  failure ??= beside.unreadable.find((entry) => entry.directory === expected)?.error;
  if (failure !== undefined) throw failure;
  const remedy =
    there === undefined
      ? `Put it at ${expected}`
      : `${recorded} is another one: put the missing one beside ${directory}, under any name`;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${directory} continues the backup ${name}, which is missing. ${remedy}`,
  );
}
