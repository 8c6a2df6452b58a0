import type { BulkLoad } from './bulk-load.js';
import type { EntryLog } from './entry-log.js';
import type { ByteRange, ByteRanges, RowScan, ScanOptions } from './key-value-store.js';
import type { RemoteRows } from './remote-rows.js';
import type { RowBatch } from './row-batch.js';

export type { ByteRange, ByteRanges, Row, RowScan, ScanOptions } from './key-value-store.js';
export type { RowBatch } from './row-batch.js';

/**
 * The rows of the partitions on a node, on any engine.
 *
 * Errors are RingfoldError: STORAGE_DAMAGED when a row's checksum is wrong (details: `keyHex`), STORAGE_FULL,
 * STORAGE_FAILED, CLOSED; UNAVAILABLE from a remote store.
 */
export interface PartitionStorage {
  readonly state: StorageState;
  /** Absent for a local store, which reads any key at once. */
  readonly remote?: RemoteRows | undefined;
  /**
   * Set while a local store's reads wait for the disk. A row that was held here is then read from memory. `getSync` reads
   * any other row too, but stops the node meanwhile.
   */
  readonly slowRows?: RemoteRows | undefined;
  /** The value without its checksum, or undefined. Goes on working while `stopped`. @throws RowNotLoaded */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** As KeyValueStore.scan; a damaged row fails `next`. Goes on working while `stopped`. */
  scan(range: ByteRange, options?: ScanOptions): RowScan;
  /** The number of scans begun since the store was opened. */
  readonly scansBegun: number;
  /** The number of scans before the oldest open one. An open scan keeps the files that `compact` has replaced. */
  readonly scansEnded: number;
  /**
   * Gets the overwritten and deleted rows of the ranges off the disk, and all of them out of the write-ahead log.
   * @param skipsLog for rows that an earlier call has cleared from the log. Each clearing flushes and zeroes all of it.
   */
  compact(ranges: ByteRanges, skipsLog?: boolean): Promise<void>;
}

/**
 * Checked storage: what the Raft engine works with. Every row carries a CRC32 over key and value, every batch a row
 * with its sequence number, and one batch is in flight at a time.
 */
export interface Storage extends PartitionStorage {
  /** Absent for a store that cannot have a write-ahead log. Replicas then keep their entries in rows. */
  readonly entryLog?: EntryLog | undefined;
  /** Absent while no write-ahead log is in use. A commit then writes its rows only once. */
  readonly bulkLoad?: BulkLoad | undefined;
  /** As KeyValueStore.overgrownManifestBytes. */
  readonly overgrownManifestBytes?: number | undefined;
  batch(): CountedBatch;
  /**
   * Makes the batch durable. Never two at a time (asserted). After a failure the store is `stopped`: nothing is
   * committed on this handle again, since LevelDB would acknowledge what the next open drops.
   */
  commit(batch: RowBatch): Promise<void>;
  /** The range's approximate size on disk, without the latest writes. 0 for a store without a disk. */
  sizeBytes(range: ByteRange): Promise<number>;
  close(): Promise<void>;
}

/** open: all works. stopped: reads only, after a failed write. */
export type StorageState = 'open' | 'stopped' | 'closed';

export interface CountedBatch extends RowBatch {
  /** Rows that it puts or deletes. */
  readonly rowCount: number;
  /** Set it if the main thread has other callers to serve during the commit. */
  mustNotBlock?: boolean;
}
