/**
 * KeyValueStore on LevelDB (classic-level). What it cannot give, and who makes up for it:
 * - LevelDB does not check its checksums when it reads: `verifyFiles` before the open, CheckedStorage after it;
 * - after a failed write it goes on acknowledging what the next open drops: CheckedStorage stops;
 * - it can crash when the disk fills during a manual compaction: Compactions avoids that;
 * - rows that an open scan can still see stay on disk through `compact`: whoever wants them gone waits for those;
 * - keys outlive a compaction in LevelDB's MANIFEST and LOG: KeyScrubber, after each one and at each open.
 */

import { ClassicLevel } from 'classic-level';
import { toStoreError } from '../level/level-errors.js';
import { type LevelBackend, LevelStore } from '../level/level-store.js';
import { Compactions } from './compaction.js';
import { type DirectoryReservation, reserveDirectory } from './directory-reservations.js';
import { KeyScrubber } from './key-scrubber.js';

type LevelDatabase = ClassicLevel<Uint8Array, Uint8Array>;

/** How LevelDB is set up. Every size is in bytes. */
export interface LevelDbOptions {
  /** Where the files are. Created, with its parents, when it does not exist. */
  directory: string;
  /**
   * Rows gathered in memory, and in one write-ahead file, before they become a table. Up to two are held at
   * once. More means fewer and larger merges, and a longer replay at open.
   */
  writeBufferSizeBytes?: number;
  /** Uncompressed blocks of tables kept for reads. */
  cacheSizeBytes?: number;
  /** Tables open at once; each costs a file descriptor and its index in memory. */
  openFilesMax?: number;
  /** Size of one table. Larger ones make fewer files and longer single merges. */
  tableSizeBytesMax?: number;
}

const MIB = 1024 * 1024;

const LEVELDB_DEFAULTS = {
  /**
   * About one flush of the write-ahead log fits, so it becomes one table. With 8 MiB, merging tables took more than
   * three times as long. A larger buffer takes longer to replay at open, and CheckedStorage keeps more numbers of
   * batches for it.
   */
  writeBufferSizeBytes: 16 * MIB,
  cacheSizeBytes: 64 * MIB,
  openFilesMax: 1000,
  tableSizeBytesMax: 2 * MIB,
} as const;

/** `KeyValueStore` on LevelDB. */
export class LevelDbStore extends LevelStore<LevelDatabase> {
  /**
   * Upper bound of the batch bytes that are only in write-ahead files: at most two write buffers are waiting
   * to become tables, each overrun by less than the batch that filled it.
   */
  readonly unmergedSizeBytesMax: number;

  constructor(options: LevelDbOptions) {
    super(levelDbBackend(options));
    this.unmergedSizeBytesMax = 2 * (options.writeBufferSizeBytes ?? LEVELDB_DEFAULTS.writeBufferSizeBytes);
  }
}

function levelDbBackend(options: LevelDbOptions): LevelBackend<LevelDatabase> {
  let reservation: DirectoryReservation | undefined;
  let compactions: Compactions;
  let scrubber = new KeyScrubber(options.directory);
  const release = async (database: LevelDatabase | undefined) => {
    try {
      await database?.close();
      await scrubber.idle();
    } finally {
      reservation?.release();
    }
  };
  return {
    async acquire() {
      reservation = await reserveDirectory(options.directory);
      let database: LevelDatabase | undefined;
      try {
        database = await openDatabase(options);
        compactions = new Compactions(database);
        scrubber = new KeyScrubber(options.directory);
        // A crash, or an earlier version, may have left keys behind.
        await scrubber.scrub();
        return database;
      } catch (thrown) {
        await release(database);
        throw thrown;
      }
    },
    release,
    beforeWrite: () => compactions.untilWriteIsSafe(),
    async compact(_, range, gate) {
      await compactions.compact(range, gate);
      await scrubber.scrub();
    },
    sizeBytes: (database, { start, end }) => database.approximateSize(start, end),
    toStoreError,
  };
}

async function openDatabase(options: LevelDbOptions): Promise<LevelDatabase> {
  const database: LevelDatabase = new ClassicLevel(options.directory, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    writeBufferSize: options.writeBufferSizeBytes ?? LEVELDB_DEFAULTS.writeBufferSizeBytes,
    cacheSize: options.cacheSizeBytes ?? LEVELDB_DEFAULTS.cacheSizeBytes,
    maxOpenFiles: options.openFilesMax ?? LEVELDB_DEFAULTS.openFilesMax,
    maxFileSize: options.tableSizeBytesMax ?? LEVELDB_DEFAULTS.tableSizeBytesMax,
  });
  await database.open();
  return database;
}
