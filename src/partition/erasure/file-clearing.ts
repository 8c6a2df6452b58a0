import type { ByteRange, PartitionScope } from '../partition-scope.js';

/** The files of a store. A scope offers this, and so does `Storage`. */
type Files = Pick<PartitionScope, 'scansBegun' | 'scansEnded' | 'compact'> & {
  readonly owesCompaction?: boolean;
};

/** Compacting this empty range clears the write-ahead log, and makes the store delete files that it no longer needs. */
const NO_ROWS: ByteRange = { start: Buffer.of(0xff), end: Buffer.of(0xff) };
/** Later compactions skip the write-ahead log, because the first one has cleared the deleted rows from it. */
const SKIPS_LOG = true;

/**
 * Gets deleted rows out of the store's files, which takes more than a compaction. A compaction keeps what a scan that
 * began before the deletion can see. And files that a scan has open outlive the compaction that replaces them, until the
 * next one. A scan stays open for as long as a snapshot is sent to another node.
 *
 * So it waits for those scans, compacts, waits for the scans that were open then, and has the store delete obsolete
 * files. It never blocks: the caller comes back later.
 */
export class FileClearing {
  private readonly ranges: readonly ByteRange[];
  private deletedAt: number | undefined;
  private compactedAt: number | undefined;

  /** @param ranges where rows were just deleted, durably */
  constructor(ranges: readonly ByteRange[]) {
    this.ranges = ranges;
  }

  /**
   * Continues the clearing, and returns true when it is complete. Otherwise call it again.
   * @param isStopped for a caller without a scope
   */
  async goOn(files: Files, isStopped = () => false): Promise<boolean> {
    if (this.deletedAt === undefined) {
      // Until the deletions have left the write-ahead log, even a new scan holds on to the rows in the store.
      await files.compact(NO_ROWS);
      this.deletedAt = files.scansBegun;
    }
    if (this.compactedAt === undefined) {
      if (files.scansEnded < this.deletedAt) return false;
      if (isStopped()) return false;
      await files.compact(this.ranges, SKIPS_LOG);
      this.compactedAt = files.scansBegun;
    }
    if (isStopped() || files.scansEnded < this.compactedAt) return false;
    await files.compact(NO_ROWS, SKIPS_LOG);
    this.compactedAt = files.scansBegun;
    return !files.owesCompaction;
  }
}
