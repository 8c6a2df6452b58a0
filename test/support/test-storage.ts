import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import { SegmentFiles } from '../../src/adapters/data-directory/segment-files.js';
import { LevelDbStore } from '../../src/adapters/leveldb/leveldb-store.js';
import { LoggedStorage } from '../../src/adapters/logged-storage.js';
import { MemoryLogFiles } from '../../src/adapters/memory/memory-log-files.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { KeyValueStore } from '../../src/ports/key-value-store.js';
import type { LogFiles } from '../../src/ports/log-files.js';
import type { Storage } from '../../src/ports/storage.js';

const UNMERGED_BYTES_MAX = 1024 * 1024;
/** Small enough that a test with some hundred appends reuses a segment. */
const SEGMENT_SIZE_BYTES = 64 * 1024;
const LOG_ID = 0x5eed_1065;

/** A store that brings the files of its write-ahead log, so that a test can hold or fail their writes. */
export interface StoreWithLog extends KeyValueStore {
  logFiles(): LogFiles;
}

const logsInMemory = new WeakMap<KeyValueStore, LogFiles>();
const openedOn = new WeakMap<KeyValueStore, Storage>();

/** Returns LevelDB and the real files of a write-ahead log, in one directory. */
export function storeInDirectory(directory: string): StoreWithLog {
  return Object.assign(new LevelDbStore({ directory }), { logFiles: () => new SegmentFiles(directory) });
}

/** Returns the storage that `openTestStorage` has last opened on a store. The store itself lacks the rows that wait. */
export function storageOn(store: KeyValueStore): Storage {
  return openedOn.get(store)!;
}

/** Moves the waiting rows of an open node to its store, so that a test can damage them there. */
export async function flushTo(store: KeyValueStore): Promise<void> {
  await storageOn(store).compact({ start: NO_BYTES, end: NO_BYTES });
}

/** Any other store gets files in memory, which last as long as it does. */
function logFilesOf(store: KeyValueStore | StoreWithLog): LogFiles {
  if ('logFiles' in store) return store.logFiles();
  const files = logsInMemory.get(store) ?? new MemoryLogFiles();
  logsInMemory.set(store, files);
  return files;
}

/** Opens a store as a data directory does: with checksums, behind its write-ahead log. */
export async function openTestStorage(store: KeyValueStore): Promise<Storage> {
  const options = { newLogId: () => LOG_ID, segmentSizeBytes: SEGMENT_SIZE_BYTES };
  const storage = unlessSuspect(
    await LoggedStorage.open(await openWithoutLog(store), logFilesOf(store), options),
  );
  openedOn.set(store, storage);
  return storage;
}

/** Every batch goes straight to the store, as it does below feature level 7. */
export async function openWithoutLog(store: KeyValueStore): Promise<Storage> {
  return unlessSuspect(await CheckedStorage.open(store, { unmergedSizeBytesMax: UNMERGED_BYTES_MAX }));
}

function unlessSuspect({ storage, suspicion }: { storage: Storage; suspicion: string | undefined }): Storage {
  if (suspicion !== undefined) throw new Error(`suspect store: ${suspicion}`);
  return storage;
}
