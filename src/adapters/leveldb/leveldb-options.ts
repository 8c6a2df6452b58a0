import type { RepairListener } from './repair/repair-store.js';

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
  /** LevelDB is reopened when MANIFEST has twice its first size, and this much more. */
  manifestGrowthBytesMax?: number;
  repairListener?: RepairListener | undefined;
}

export type LevelDbSettings = Readonly<Required<Omit<LevelDbOptions, 'repairListener'>>>;

const MIB = 1024 * 1024;

/**
 * Growth of LevelDB's MANIFEST beyond twice its size at the last open. Past this limit, the node reopens LevelDB, and
 * no call fails.
 */
const MANIFEST_GROWTH_BYTES_MAX = 8 * 1024 * 1024;

export function settingsOf(options: LevelDbOptions): LevelDbSettings {
  return {
    directory: options.directory,
    // About one flush of the write-ahead log fits, so it becomes one table. With 8 MiB, merging tables took more than
    // three times as long. A larger buffer takes longer to replay at open, and CheckedStorage keeps more numbers of
    // batches for it.
    writeBufferSizeBytes: options.writeBufferSizeBytes ?? 16 * MIB,
    cacheSizeBytes: options.cacheSizeBytes ?? 64 * MIB,
    openFilesMax: options.openFilesMax ?? 1000,
    tableSizeBytesMax: options.tableSizeBytesMax ?? 2 * MIB,
    manifestGrowthBytesMax: options.manifestGrowthBytesMax ?? MANIFEST_GROWTH_BYTES_MAX,
  };
}
