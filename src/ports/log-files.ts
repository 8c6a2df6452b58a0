/** The write-ahead log alternates between two files. */
export type Segment = 0 | 1;

/** A disk writes a sector as a whole or not at all. */
export const SECTOR_BYTES = 512;

/** A file is always this much longer than what was written to it. A shorter one was truncated, which no crash does. */
export const SPARE_BYTES = 32;

/**
 * The files of the write-ahead log: the least that a disk must give. Each file has one call in flight at a time.
 *
 * A crash may keep any of the sectors of a call in flight, and leaves all other bytes as they were. Errors are
 * `StoreError`. The contract is test/ports/log-files.ts.
 */
export interface LogFiles {
  /** The whole file, or no bytes if there is none. What it returns is durable. */
  read(segment: Segment): Promise<Uint8Array>;
  /**
   * Resolves when the bytes are durable. First it extends the file durably with zeros, to at least `SPARE_BYTES` past them.
   * @param mustNotBlock keeps even a small write off the main thread
   */
  write(segment: Segment, position: number, bytes: Uint8Array, mustNotBlock?: boolean): Promise<void>;
  /** Overwrites the start of the file with zeros, at most to its end. Resolves when they are durable. */
  zero(segment: Segment, sizeBytes: number): Promise<void>;
  /** Releases the files. No call may be in flight. A later call opens them again. */
  close(): Promise<void>;
}
