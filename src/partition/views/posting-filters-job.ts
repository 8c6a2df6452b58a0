import { WakeUp } from '../../lib/async/wake-up.js';
import type { Cancel } from '../../ports/clock.js';
import type { Job } from '../jobs.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import { BloomFilter } from './bloom-filter.js';

/** The scan that fills a filter reads this many rows for each search that found nothing. */
const PAGE_ROWS = 256;

/**
 * A search for one key asks every partition, and most of them do not have the key. This job keeps a filter of each
 * searched index in memory, so that those partitions need not read the store.
 *
 * The scan that fills a filter advances only with such searches, so an index that is rarely searched costs little.
 */
export class PostingFiltersJob implements Job {
  readonly name = 'postingFilters';
  readonly on = 'leader';
  private readonly rows: CheckpointRows;
  /** By the number of the index's checkpoint. */
  private readonly filters = new Map<number, PostingFilter>();
  private readonly missed = new Set<number>();
  private readonly wakeUp = new WakeUp();

  constructor(rows: CheckpointRows) {
    this.rows = rows;
  }

  /** Returns false only if the index has no row for the key. */
  mayHave(checkpoint: number, key: Uint8Array): boolean {
    const filter = this.filters.get(checkpoint);
    return filter === undefined || !filter.isComplete || filter.keys.mayHave(key);
  }

  /** A search has read the store and found no row. */
  recordMiss(checkpoint: number): void {
    const filter = this.filters.get(checkpoint);
    if (filter !== undefined && !filter.isFilling && !filter.isWornOut) return;
    this.missed.add(checkpoint);
    this.wakeUp.ring();
  }

  async run(scope: PartitionScope): Promise<void> {
    try {
      for (;;) {
        await scope.sleep(Number.POSITIVE_INFINITY, this.wakeUp);
        for (const checkpoint of this.missed) {
          this.missed.delete(checkpoint);
          await this.filterOf(scope, checkpoint).addPage();
        }
      }
    } finally {
      for (const filter of this.filters.values()) filter.close();
      this.filters.clear();
    }
  }

  private filterOf(scope: PartitionScope, checkpoint: number): PostingFilter {
    const known = this.filters.get(checkpoint);
    if (known !== undefined && !known.isWornOut) return known;
    known?.close();
    const filter = new PostingFilter(scope, this.rows, checkpoint);
    this.filters.set(checkpoint, filter);
    return filter;
  }
}

/** The keys of one index's posting rows. A scan finds the stored rows, and later rows are added before they are stored. */
class PostingFilter {
  readonly keys = new BloomFilter();
  readonly close: Cancel;
  /** The scan has passed all rows. */
  isComplete = false;
  private readonly prefix: Buffer;
  private readonly pages: AsyncIterator<Row[]>;

  constructor(scope: PartitionScope, rows: CheckpointRows, checkpoint: number) {
    const start = scope.keys.ofCheckpoint('posting', checkpoint);
    const end = scope.keys.ofCheckpoint('posting', checkpoint + 1);
    this.prefix = start;
    this.pages = scope.pages({ start, end }, PAGE_ROWS)[Symbol.asyncIterator]();
    this.close = rows.followPuts((rowKey) => this.add(rowKey));
  }

  /**
   * Whether the scan has more rows to add. An index that overfills the filter during the scan is too large, and does
   * without one.
   */
  get isFilling(): boolean {
    return !this.isComplete && !this.keys.isOverfull;
  }

  /**
   * Whether the filter was overfilled after its scan, perhaps with keys that are deleted by now. A new scan leaves
   * those out.
   */
  get isWornOut(): boolean {
    return this.isComplete && this.keys.isOverfull;
  }

  async addPage(): Promise<void> {
    if (!this.isFilling) return;
    const page = await this.pages.next();
    const rows = page.done ? [] : page.value;
    for (const { key } of rows) this.add(key);
    this.isComplete = rows.length < PAGE_ROWS;
  }

  private add(rowKey: Uint8Array): void {
    const { prefix } = this;
    for (let at = 0; at < prefix.length; at++) if (rowKey[at] !== prefix[at]) return;
    this.keys.add(rowKey.subarray(prefix.length));
  }
}
