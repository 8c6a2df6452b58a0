/**
 * KeyValueStore on LevelDB (classic-level). What it cannot give, and who makes up for it:
 * - LevelDB does not check its checksums when it reads: `verifyFiles` before the open, CheckedStorage after it;
 * - after a failed write it goes on acknowledging what the next open drops: CheckedStorage stops;
 * - its compaction can leave deleted rows, and can crash when the disk fills: Compactions avoids both;
 * - the files that an open scan reads stay on disk through `compact`: FileClearing waits for such scans;
 * - a synchronous read that misses the page cache stops the whole node: `SlowReads` then preloads rows;
 * - keys outlive a compaction in LevelDB's MANIFEST and LOG: KeyScrubber, after each one and at each open;
 * - MANIFEST grows until the next open, which needs memory for all of it: ReopeningLevelDb, and `shrinkManifest`.
 *
 * classic-level bundles LevelDB 1.20. These later fixes (up to its commit 78a352f) bear on lost or revived rows:
 * - 20fb601 and 13e3c4e, a key that is split over two tables: NativeLevel prevents that, and `repairStore` heals it;
 * - fb644cb, an unnoticed failure to close a write-ahead file: every write is synced, so that file has nothing to lose;
 * - 8f18614, no sync of a new store's first MANIFEST: the same open syncs a second one, before any row is written;
 * - 7e12c00, a record that `fflush(NULL)` in another thread garbles: it fails its checksum in `verifyFiles`;
 * - 8415f00, 7d06011 and 068d5ee, a missing or cut MANIFEST or table: `verifyFiles` refuses those before LevelDB opens;
 * - 75fceae, files that a child process inherits: a node starts no child, and none inherits the lock;
 * - eb31d19, a crash after a failed flush: it loses nothing (see Compactions);
 * - 296de8d, a sync that stops at the drive's cache on macOS: nothing makes up for it, so macOS is for development only.
 */

import { toStoreError } from '../level/level-errors.js';
import { type LevelBackend, LevelStore } from '../level/level-store.js';
import { type DirectoryReservation, reserveDirectory } from './directory-reservations.js';
import { type LevelDbOptions, type LevelDbSettings, settingsOf } from './leveldb-options.js';
import { ReopeningLevelDb } from './reopening-leveldb.js';
import { type RepairListener, repairStore } from './repair/repair-store.js';

/** `KeyValueStore` on LevelDB. */
export class LevelDbStore extends LevelStore<ReopeningLevelDb> {
  /**
   * Upper bound of the batch bytes that are only in write-ahead files: at most two write buffers are waiting
   * to become tables, each overrun by less than the batch that filled it.
   */
  readonly unmergedSizeBytesMax: number;

  constructor(options: LevelDbOptions) {
    const settings = settingsOf(options);
    super(levelDbBackend(settings, options.repairListener));
    this.unmergedSizeBytesMax = 2 * settings.writeBufferSizeBytes;
  }
}

function levelDbBackend(
  settings: LevelDbSettings,
  listener?: RepairListener,
): LevelBackend<ReopeningLevelDb> {
  let reservation: DirectoryReservation;
  return {
    async acquire(gate) {
      reservation = await reserveDirectory(settings.directory);
      try {
        await repairStore(settings.directory, listener);
        return await ReopeningLevelDb.open(settings, gate);
      } catch (thrown) {
        reservation.release();
        throw thrown;
      }
    },
    release: (database) => database.close().finally(() => reservation.release()),
    toStoreError,
  };
}
