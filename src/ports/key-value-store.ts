/**
 * An ordered store of bytes with atomic, durable batches: the least that a backend must give. It knows nothing
 * of checksums or Ringfold's rows; `Storage` is built on top of it.
 * The contract is test/ports/key-value-store.ts, run against every backend.
 */
export interface KeyValueStore {
  /** Opens, creating an empty store where there is none. */
  open(): Promise<void>;
  /** Waits for a batch in flight, then releases the files. Idempotent. */
  close(): Promise<void>;
  /**
   * The value, or undefined. Sees every batch whose `write` has resolved, and none that has not been made durable.
   * The bytes are the caller's. Synchronous: for keys that are likely to be in memory.
   */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** Rows in key order (bytewise). Each scan sees the store as it was when the scan was created. */
  scan(range: ByteRange, options?: ScanOptions): RowScan;
  /** A new, empty batch. Rows put into it are not visible before `write`. */
  batch(): WriteBatch;
  /**
   * Rewrites the ranges without their overwritten and deleted rows, and deletes the files that are no longer needed. A
   * file that an open scan reads is left to the first call after that scan.
   */
  compact(ranges: ByteRanges): Promise<void>;
  /** The range's approximate size on disk, without the latest writes. Absent for a store without a disk. */
  sizeBytes?(range: ByteRange): Promise<number>;
  /** The size of LevelDB's MANIFEST, while it is past its bound and the store cannot be reopened to shrink it. */
  readonly overgrownManifestBytes?: number | undefined;
}

/** Half-open: `start` ≤ key < `end`. */
export interface ByteRange {
  start: Uint8Array;
  end: Uint8Array;
}

/** One range, or several in any order. A store can share work between those of one call. */
export type ByteRanges = ByteRange | readonly ByteRange[];

export interface Row {
  key: Uint8Array;
  value: Uint8Array;
}

export interface ScanOptions {
  /** From the end to the start. Default false. */
  reverse?: boolean;
  /** The most rows in total. Default: no limit. */
  limit?: number;
  /**
   * A remote store reads each page at a moment of its own, unless this is set. Such a scan must be opened between two
   * batches, in the `fill` of a background write.
   */
  isOfOneMoment?: boolean;
  /** The store may leave out commits and tombstones that have nothing after this index of the partition's log. */
  afterIndex?: number;
}

export interface RowScan {
  /** The next 1 to `rowsMax` rows; empty only at the end. */
  next(rowsMax: number): Promise<Row[]>;
  /** Releases the scan, which stays open even after its last row. Idempotent. */
  close(): Promise<void>;
}

export interface WriteBatch {
  /** Copies key and value, so the caller may reuse their memory. */
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  /** The size of its keys and values so far. */
  readonly sizeBytes: number;
  /**
   * Applies all of the batch or nothing, and resolves when it is durable (fsync). A rejection leaves open which of
   * the two happened: the store must not be written to again before it was closed and opened.
   */
  write(): Promise<void>;
}

/** The error that a backend throws. `reason` decides what the node does next. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
  readonly reason: StoreErrorReason;

  constructor(reason: StoreErrorReason, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.reason = reason;
  }
}

/**
 * locked: another process has the store. full: no space. outOfFiles: the process may open no more files. damaged: the
 * data read is wrong. closed: not open. failed: anything else.
 */
export type StoreErrorReason = 'locked' | 'full' | 'outOfFiles' | 'damaged' | 'closed' | 'failed';
