import { rm } from 'node:fs/promises';
import { RingfoldError } from '../../core/errors.js';
import { StoreError } from '../../ports/key-value-store.js';
import { LevelDbStore } from '../leveldb/leveldb-store.js';

/**
 * Keeps other processes out of a data directory. Node.js has no file locks, but LevelDB has one that the system
 * releases however the process ends. So an empty LevelDB is opened beside the store. The store's own lock comes too
 * late, because its files are checked before it is opened.
 *
 * @returns a function that releases the lock
 * @throws DATA_DIRECTORY_IN_USE
 */
export async function lockDirectory(lock: string, root: string): Promise<() => Promise<void>> {
  try {
    return await acquire(lock);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.reason === 'locked') throw inUse(root, error);
    if (error.reason !== 'damaged') throw error;
    // A damaged lock database is safe to replace: it holds no data, and no other process is using it, because LevelDB
    // takes the lock before it reads.
    await rm(lock, { recursive: true, force: true });
    return await acquire(lock);
  }
}

async function acquire(lock: string): Promise<() => Promise<void>> {
  const store = new LevelDbStore({ directory: lock, cacheSizeBytes: 8192, writeBufferSizeBytes: 64 * 1024 });
  await store.open();
  return () => store.close();
}

function inUse(root: string, cause: unknown): RingfoldError {
  const message = `the data directory ${root} is in use by another process`;
  return new RingfoldError('DATA_DIRECTORY_IN_USE', message, { details: { directory: root }, cause });
}
