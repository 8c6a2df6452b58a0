/**
 * KeyValueStore on LevelDB (classic-level). What it cannot give, and who makes up for it:
 * - LevelDB does not check its checksums when it reads: `verifyFiles` before the open, CheckedStorage after it;
 * - after a failed write it goes on acknowledging what the next open drops: CheckedStorage stops;
 * - its compaction can leave deleted rows, and can crash when the disk fills: Compactions avoids both;
 * - rows that an open scan can still see stay on disk through `compact`: whoever wants them gone waits for those;
 * - a synchronous read that misses the page cache stops the whole node: `SlowReads` then preloads rows;
 * - keys outlive a compaction in LevelDB's MANIFEST and LOG: KeyScrubber, after each one and at each open;
 * - MANIFEST grows until the next open, which needs memory for all of it: ReopeningLevelDb, and `shrinkManifest`.
 */

import { toStoreError } from '../level/level-errors.js';
import { type LevelBackend, LevelStore } from '../level/level-store.js';
import { type DirectoryReservation, reserveDirectory } from './directory-reservations.js';
import { type LevelDbOptions, type LevelDbSettings, settingsOf } from './leveldb-options.js';
import { ReopeningLevelDb } from './reopening-leveldb.js';

/** `KeyValueStore` on LevelDB. */
export class LevelDbStore extends LevelStore<ReopeningLevelDb> {
  /**
   * Upper bound of the batch bytes that are only in write-ahead files: at most two write buffers are waiting
   * to become tables, each overrun by less than the batch that filled it.
   */
  readonly unmergedSizeBytesMax: number;

  constructor(options: LevelDbOptions) {
    const settings = settingsOf(options);
    super(levelDbBackend(settings));
    this.unmergedSizeBytesMax = 2 * settings.writeBufferSizeBytes;
  }
}

function levelDbBackend(settings: LevelDbSettings): LevelBackend<ReopeningLevelDb> {
  let reservation: DirectoryReservation;
  return {
    async acquire(gate) {
      reservation = await reserveDirectory(settings.directory);
      try {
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
