/**
 * Turns a directory on disk into a node's storage. `layout.ts` lists its files.
 *
 * One process uses a directory at a time, and takes its lock before it reads the store. The identity file keeps out
 * software that does not know the directory's format. LevelDB's files are verified before LevelDB opens them, and a
 * store that fails this check is not served: it waits for `ringfold recover`.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { RingfoldError } from '../../core/errors.js';
import { freeBytesOf, writeDurably } from '../../lib/system/directories.js';
import { systemFailureOf } from '../../lib/system/system-failure.js';
import type { Logger } from '../../ports/logger.js';
import type { Storage } from '../../ports/storage.js';
import { openError } from '../checked-storage/storage-errors.js';
import { CheckedStorage } from '../checked-storage.js';
import { toStoreError } from '../level/level-errors.js';
import { LevelDbStore } from '../leveldb/leveldb-store.js';
import type { RepairListener } from '../leveldb/repair/repair-store.js';
import { verifyFiles } from '../leveldb/verify-files.js';
import { shrinkManifest } from '../leveldb/write-manifest.js';
import { LoggedStorage } from '../logged-storage.js';
import { systemClock } from '../system-clock.js';
import { loggedCheck } from './check-progress.js';
import { directoryError, missingStore } from './directory-error.js';
import { lockDirectory } from './directory-lock.js';
import { diskReadCounter } from './disk-read-counter.js';
import { HeldFiles } from './held-files.js';
import { ensureIdentity, raiseFormat, readOrUndefined } from './identity-file.js';
import { type DataDirectoryLayout, layoutOf } from './layout.js';
import { makeStoresPrivate } from './private-stores.js';
import { recoveryCopiesIn } from './recovery-copies.js';
import { finishStoreReplacement } from './replace-store.js';
import { SegmentFiles, segmentFileName } from './segment-files.js';

export interface OpenDataDirectory {
  storage: Storage;
  /** Opens the store anew, after `storage` was closed. */
  reopen: () => Promise<Storage>;
  /** Whether a reopen, which rewrites the newest data, would find room. */
  hasRoom: () => Promise<boolean>;
  /** The free space on the store's disk. Absent for a store in memory. */
  freeBytes?: () => number;
  /** Throws STORAGE_FAILED if the store's files are no longer in their place. Absent for a store in memory. */
  checkFiles?: () => void;
  /** Lists the copies of data that a recovery has left beside the store. Absent for a store in memory. */
  recoveryCopies?: () => Promise<string[]>;
  /** Records a disk failure or a loss of files, so that the next start does not trust the store. */
  markSuspect: (failure: RingfoldError) => Promise<void>;
  /** Keeps out software that does not know this feature level. Absent where nothing outlives the process. */
  keepOlderSoftwareOut?: (featureLevel: number) => Promise<void>;
  /** Releases the directory's lock. Call it after closing the storage. */
  release: () => Promise<void>;
}

/** Room for the files that LevelDB creates before the first append, on top of what a reopen rewrites. */
const ROOM_RESERVE_BYTES = 4 * 1024 * 1024;

/** libuv reads this variable when the process starts. */
const THREAD_POOL_SIZE = Number(process.env.UV_THREADPOOL_SIZE) || 4;

const SEGMENT_NAMES = [segmentFileName(0), segmentFileName(1)];

/** Whether a node has already initialised this directory. */
export function isDataDirectory(root: string): boolean {
  return existsSync(layoutOf(root).identityFile);
}

/**
 * Opens or creates a data directory. It checks all files first, because LevelDB would silently serve the remains of a
 * damaged store.
 *
 * @throws DATA_DIRECTORY_IN_USE, DATA_DIRECTORY_UNSUPPORTED, INVALID_CONFIGURATION, STORAGE_FULL, STORAGE_FAILED, and
 * STORAGE_DAMAGED when nothing in the store can be trusted
 */
export async function openDataDirectory(
  root: string,
  storeCacheBytes: number,
  logger?: Logger,
): Promise<OpenDataDirectory> {
  try {
    return await open(root, storeCacheBytes, logger);
  } catch (thrown) {
    throw directoryError(root, thrown);
  }
}

async function open(root: string, storeCacheBytes: number, logger?: Logger): Promise<OpenDataDirectory> {
  const listener = logger && loggedCheck(logger, systemClock, root);
  // A program that embeds the node may change its working directory.
  const layout = layoutOf(resolve(root));
  await ensureIdentity(layout);
  const release = await lockDirectory(layout.lock, root);
  try {
    await finishStoreReplacement(layout, Date.now());
    // The working copy of a recovery that was killed would keep data that the node erases later.
    await rm(layout.recovering, { recursive: true, force: true });
    await makeStoresPrivate(layout, logger);
    await refuseSuspect(layout);
    await shrinkManifest(layout.store, listener?.onProgress);
    const [damage] = await verifyFiles(layout.store, listener?.onProgress);
    // Any damage prevents the open. An open LevelDB merges tables by itself, and a damaged block makes it abort the
    // process, or spread the damage to other partitions' tables under valid checksums.
    if (damage !== undefined)
      throw untrusted(root, `${damage.file} at byte ${damage.offset}: ${damage.what}`);
    const held = new HeldFiles(layout.root);
    const openStore = () => openStorage(layout, storeCacheBytes, held, listener);
    const markSuspect = ({ message: reason, details: { lostPath } }: RingfoldError) =>
      writeDurably(layout.suspectFile, `${JSON.stringify({ reason, lostPath })}\n`);
    const hasRoom = () => hasRoomToReopen(layout.store);
    const freeBytes = () => freeBytesOf(layout.root);
    const keepOlderSoftwareOut = (featureLevel: number) =>
      raiseFormat(layout, featureLevel).catch((thrown: unknown) =>
        Promise.reject(directoryError(root, thrown)),
      );
    return guarded(held, {
      storage: await openStore(),
      reopen: () =>
        shrinkManifest(layout.store).then(openStore, (thrown) =>
          Promise.reject(openError(toStoreError(thrown))),
        ),
      hasRoom,
      freeBytes,
      recoveryCopies: () => recoveryCopiesIn(layout.root),
      markSuspect,
      keepOlderSoftwareOut,
      release,
    });
  } catch (error) {
    await release();
    throw error;
  }
}

async function openStorage(
  { store, root }: DataDirectoryLayout,
  cacheSizeBytes: number,
  held: HeldFiles,
  repairListener?: RepairListener,
): Promise<Storage> {
  const backend = new LevelDbStore({ directory: store, cacheSizeBytes, repairListener });
  const { unmergedSizeBytesMax } = backend;
  const checked = await CheckedStorage.open(backend, { unmergedSizeBytesMax });
  if (checked.suspicion !== undefined) {
    await checked.storage.close();
    throw untrusted(root, checked.suspicion);
  }
  held.use(store);
  // LevelDB keeps this file open. It stands for the store until the write-ahead log is in use.
  held.use(join(store, 'LOCK'));
  const newLogId = () => randomBytes(4).readUInt32BE();
  const logged = await LoggedStorage.open(checked.storage, new SegmentFiles(store, held), {
    newLogId,
    checkFiles: () => held.checkCurrent(),
    clock: systemClock,
    slowReads: {
      clock: systemClock,
      preload: (keys) => backend.preload(keys),
      diskReadCount: diskReadCounter(store),
      threadsMax: Math.max(1, THREAD_POOL_SIZE - 1),
    },
  });
  if (logged.suspicion !== undefined) throw untrusted(root, logged.suspicion);
  return logged.storage;
}

/** Keeps a node that has lost its files from opening, creating or marking another store at their path. */
function guarded(held: HeldFiles, opened: OpenDataDirectory): OpenDataDirectory {
  const afterCheck =
    <Result>(work: () => Promise<Result>) =>
    async () => {
      held.checkAll();
      return await work();
    };
  return {
    ...opened,
    reopen: afterCheck(opened.reopen),
    hasRoom: afterCheck(opened.hasRoom),
    checkFiles: () => held.checkAll(),
    markSuspect: async (failure) => {
      if (held.isRootInPlace) await opened.markSuspect(failure);
    },
  };
}

async function refuseSuspect({ suspectFile, store, root }: DataDirectoryLayout): Promise<void> {
  const text = await readOrUndefined(suspectFile);
  if (text === undefined) return;
  if (!text.includes('"lostPath":'))
    throw untrusted(root, `the disk failed while the node was running: ${text.trim()}`);
  // No write has failed halfway. The mark only prevents a new, empty store, and the checks that follow find a missing file.
  if (!existsSync(join(store, 'CURRENT'))) throw missingStore(root, store);
  await rm(suspectFile);
}

/** Returns the error for a damaged store, which is not served until an operator has recovered it. */
function untrusted(root: string, reason: string): RingfoldError {
  const message =
    `the store in ${root} is damaged and nothing of it is served: ${reason}. ` +
    `Run \`ringfold recover --data-dir ${root}\` to see what is lost`;
  return new RingfoldError('STORAGE_DAMAGED', message, { details: { directory: root } });
}

/**
 * Whether the disk has room to reopen the store. LevelDB then turns its own write-ahead files into tables, and receives
 * the rows of Ringfold's write-ahead log.
 */
async function hasRoomToReopen(store: string): Promise<boolean> {
  try {
    const levelLogBytes = await sizeOfFiles(store, (name) => name.endsWith('.log'));
    const segmentBytes = await sizeOfFiles(store, (name) => SEGMENT_NAMES.includes(name));
    return freeBytesOf(store) >= 2 * levelLogBytes + segmentBytes + ROOM_RESERVE_BYTES;
  } catch (thrown) {
    // The check itself needs a file descriptor.
    if (systemFailureOf(thrown)?.kind === 'outOfFiles') return false;
    throw thrown;
  }
}

async function sizeOfFiles(store: string, isCounted: (name: string) => boolean): Promise<number> {
  const names = (await readdir(store)).filter(isCounted);
  const sizes = await Promise.all(names.map(async (name) => (await stat(join(store, name))).size));
  return sizes.reduce((sum, size) => sum + size, 0);
}
