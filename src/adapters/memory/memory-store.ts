/**
 * Storage without a disk, for tests and `--ephemeral`. Only the lowest layer is replaced: the checksums and the
 * write-ahead log above it are those of a data directory, so both run the same code.
 */

import { MemoryLevel } from 'memory-level';
import { CheckedStorage } from '../checked-storage.js';
import type { OpenDataDirectory } from '../data-directory/open-data-directory.js';
import { toStoreError } from '../level/level-errors.js';
import { type LevelBackend, LevelStore } from '../level/level-store.js';
import { LoggedStorage } from '../logged-storage.js';
import { MemoryLogFiles } from './memory-log-files.js';

/** Copies on the way in and out: what a caller does to its bytes must not reach what is stored. */
const COPIED_BYTES = {
  name: 'copied-bytes',
  format: 'view' as const,
  encode: (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes),
  decode: (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes),
};

type MemoryDatabase = MemoryLevel<Uint8Array, Uint8Array>;

/**
 * KeyValueStore in memory, for tests and for nodes that keep nothing. Its rows outlive `close` and `open`, as
 * those on a disk would, but not the process.
 */
export class MemoryStore extends LevelStore<MemoryDatabase> {
  constructor() {
    super(memoryBackend());
  }
}

function memoryBackend(): LevelBackend<MemoryDatabase> {
  const database: MemoryDatabase = new MemoryLevel({
    storeEncoding: 'view',
    keyEncoding: COPIED_BYTES,
    valueEncoding: COPIED_BYTES,
  });
  return {
    async acquire() {
      await database.open();
      return database;
    },
    release: () => database.close(),
    toStoreError,
  };
}

/** Memory loses nothing silently, so the numbers of old batches need not be kept. */
const UNMERGED_BYTES_MAX = 64 * 1024;
/** Large segments save nothing where there is no disk. */
const SEGMENT_SIZE_BYTES = 1024 * 1024;

/** Storage that ends with the process, in the shape of a data directory. */
export async function openMemoryStorage(): Promise<OpenDataDirectory> {
  const store = new MemoryStore();
  const files = new MemoryLogFiles();
  const open = async () => {
    const { storage } = await CheckedStorage.open(store, { unmergedSizeBytesMax: UNMERGED_BYTES_MAX });
    const options = { newLogId: () => 1, segmentSizeBytes: SEGMENT_SIZE_BYTES };
    return (await LoggedStorage.open(storage, files, options)).storage;
  };
  return {
    storage: await open(),
    reopen: open,
    hasRoom: async () => true,
    markSuspect: async () => undefined,
    release: async () => undefined,
  };
}
