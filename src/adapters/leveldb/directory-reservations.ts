import { realpath } from 'node:fs/promises';
import { makeDirectoryDurably } from '../../lib/system/directories.js';
import { StoreError } from '../../ports/key-value-store.js';

/** Directories that are open in this process, by their real path. */
const reserved = new Set<string>();

/**
 * Creates the directory if needed, and reserves it for one store of this process.
 *
 * LevelDB's own lock cannot do that. It refuses a second open from the same process, but closes a descriptor of the
 * lock file as it does so (PosixEnv::LockFile). The system then drops the first lock, and another process could open
 * the directory. For the same reason, nothing in this process may open and close LOCK while a store is open.
 */
export async function reserveDirectory(directory: string): Promise<DirectoryReservation> {
  await makeDirectoryDurably(directory);
  const path = await realpath(directory);
  if (reserved.has(path)) throw new StoreError('locked', `${path} is open in this process already`);
  reserved.add(path);
  return { release: () => void reserved.delete(path) };
}

export interface DirectoryReservation {
  release(): void;
}
