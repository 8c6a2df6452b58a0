import { statfsSync } from 'node:fs';
import { mkdir, open, rename, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

/**
 * Only the owner may enter. That protects the files inside whatever their modes are, and the umask can stay as it is for
 * a program that embeds a node.
 */
export const PRIVATE_DIRECTORY_MODE = 0o700;

/** Entries that file systems, storage appliances and file managers create by themselves, and git's placeholders. */
const SYSTEM_ENTRIES = new Set([
  'lost+found',
  '.zfs',
  '.snapshot',
  '.snapshots',
  '.DS_Store',
  '.fseventsd',
  '.Spotlight-V100',
  '.Trashes',
  '.TemporaryItems',
  'System Volume Information',
  '$RECYCLE.BIN',
  'desktop.ini',
  'Thumbs.db',
  '.gitkeep',
  '.keep',
]);

/** Whether a directory with this entry still counts as empty. Every new ext4 volume has `lost+found`. */
export function isSystemEntry(name: string): boolean {
  return SYSTEM_ENTRIES.has(name);
}

/** How a system says that it has no fsync for directories: Windows answers EPERM, some network file systems EINVAL. */
const UNSUPPORTED = new Set(['EPERM', 'EINVAL', 'ENOTSUP']);

/** Makes the creations, renames and deletions in a directory durable, where the file system offers a call for that. */
export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } catch (error) {
    if (!UNSUPPORTED.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    await directory.close();
  }
}

/**
 * Creates a private directory and its missing parents, so that a power loss keeps them. Returns whether the directory is
 * new. An existing one keeps its mode, because a volume may belong to another user.
 * It works level by level, also because Node's recursive mkdir never ends under a parent such as /proc.
 */
export async function makeDirectoryDurably(path: string): Promise<boolean> {
  const parent = dirname(resolve(path));
  try {
    await mkdir(path, PRIVATE_DIRECTORY_MODE).catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT' || parent === resolve(path)) throw error;
      await makeDirectoryDurably(parent);
      await mkdir(path, PRIVATE_DIRECTORY_MODE);
    });
  } catch (error) {
    // Some systems report a read-only disk or a missing right even for a directory that exists.
    if ((await stat(path).catch(() => undefined))?.isDirectory()) return false;
    throw error;
  }
  await syncDirectory(parent).catch((error: NodeJS.ErrnoException) => {
    // A parent may allow writes but no reads, and then cannot be synced.
    if (error.code !== 'EACCES') throw error;
  });
  return true;
}

/** Writes or replaces a file, so that a crash leaves the old content or the new one. */
export async function writeDurably(
  file: string,
  content: string | Uint8Array,
  temporary = `${file}.new`,
): Promise<void> {
  const handle = await open(temporary, 'w');
  try {
    await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
  await syncDirectory(dirname(file));
}

/** Returns 0 if the disk is gone. `bsize` can be too large, as with Docker Desktop, but Node.js 26.0 has no `frsize`. */
export function freeBytesOf(directory: string): number {
  try {
    const { bavail, bsize, frsize = bsize } = statfsSync(directory);
    return bavail * frsize;
  } catch {
    return 0;
  }
}
