import type { ByteRange, PartitionScope } from '../partition-scope.js';

/** The files of a store. A scope offers this, and so does `Storage`. */
type Files = Pick<PartitionScope, 'scansBegun' | 'scansEnded' | 'compact'>;

/** Compacting this empty range makes the store delete files that it no longer needs. */
const NO_ROWS: ByteRange = { start: Buffer.of(0xff), end: Buffer.of(0xff) };
/** The first compaction has cleared the deleted rows from the write-ahead log. */
const SKIPS_LOG = true;

/**
 * Gets deleted rows out of the store's files, which takes more than a compaction: the files that a scan has open outlive
 * the compaction that replaces them, until the next one. A scan stays open for as long as a backup runs, or a snapshot
 * is sent to another node.
 *
 * So it compacts, waits for the scans that were open then, and has the store delete obsolete files. It never blocks:
 * the caller comes back later.
 */
export class FileClearing {
  readonly #ranges: readonly ByteRange[];
  /** The number of scans that had begun when the compaction ended. */
  #scansBegun: number | undefined;

  /** @param ranges where rows were just deleted, durably */
  constructor(ranges: readonly ByteRange[]) {
    this.#ranges = ranges;
  }

  /**
   * Continues the clearing, and returns true when it is complete. Otherwise call it again.
   * @param isStopped for a caller without a scope
   */
  async goOn(files: Files, isStopped = () => false): Promise<boolean> {
    if (this.#scansBegun === undefined) {
      await files.compact(this.#ranges);
      this.#scansBegun = files.scansBegun;
    }
    if (isStopped() || files.scansEnded < this.#scansBegun) return false;
    await files.compact(NO_ROWS, SKIPS_LOG);
    return true;
  }
}
