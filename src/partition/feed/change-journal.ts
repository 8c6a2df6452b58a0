import { JournalPage, PAGE_INDEXES } from '../../codec/journal-page.js';
import { RingfoldError } from '../../core/errors.js';
import type { RowBatch } from '../../ports/storage.js';
import type { RowReader } from '../rows/row-reader.js';

/** Log entries in a partition's journal. A feed that is further behind scans the whole partition. */
export const JOURNAL_ENTRIES_MAX = 65_536;

type JournalRows = Pick<RowReader, 'keys' | 'remote' | 'get'>;

/**
 * Records which customers got commits, removals or redactions at which indexes, so that a feed reads only their rows
 * (docs/internals/decisions/0058). The pages form a ring, and each states the indexes that it covers. So a missing,
 * outdated or overwritten page shows as a gap.
 *
 * A remote store needs no pages, because it finds rows by `ScanOptions.afterIndex`.
 */
export class Journal {
  readonly #rows: JournalRows;
  /** The page that is being filled. Undefined while nothing is recorded. */
  #page: JournalPage | undefined;
  /** Pages that have filled up since the last batch. */
  readonly #fullPages: JournalPage[] = [];

  constructor(rows: JournalRows) {
    this.#rows = rows;
  }

  /** Continues the stored page if it reaches exactly to `appliedIndex`. */
  startAt(appliedIndex: number): void {
    this.skipTo(appliedIndex);
    if (this.#page === undefined || appliedIndex === 0) return;
    try {
      const stored = this.#pageAfter(appliedIndex - 1);
      if (stored?.throughIndex === appliedIndex) this.#page = stored;
    } catch (thrown) {
      // An unreadable page is a gap. It is no reason to keep the partition from starting.
      if (!(thrown instanceof RingfoldError)) throw thrown;
    }
  }

  /** Leaves a gap that ends at `index`. */
  skipTo(index: number): void {
    this.discard();
    if (this.#rows.remote === undefined) this.#page = new JournalPage(index);
  }

  /** Forgets what is not written, and stops recording. */
  discard(): void {
    this.#page = undefined;
    this.#fullPages.length = 0;
  }

  record(index: number, hash: number): void {
    this.#advanceTo(index)?.add(index, hash);
  }

  /** Writes the pending pages. `batch` must be the one that makes the entries up to `appliedIndex` durable. */
  put(batch: RowBatch, appliedIndex: number): void {
    const page = this.#advanceTo(appliedIndex);
    if (page !== undefined) {
      for (const full of this.#fullPages) batch.put(this.#keyAfter(full.afterIndex), full.encode());
      batch.put(this.#keyAfter(page.afterIndex), page.encode());
    }
    this.#fullPages.length = 0;
  }

  /** Returns the sorted hashes of the changes above `afterIndex` and up to `throughIndex`, or undefined for a gap. */
  hashesBetween(afterIndex: number, throughIndex: number): Uint32Array | undefined {
    if (this.#rows.remote !== undefined) return undefined;
    const hashes: number[] = [];
    for (let index = afterIndex; index < throughIndex;) {
      const page = this.#pageAfter(index);
      if (page === undefined || page.afterIndex > index || page.throughIndex <= index) return undefined;
      hashes.push(...page.hashesBetween(index, throughIndex));
      index = page.throughIndex;
    }
    return new Uint32Array(hashes).sort();
  }

  #advanceTo(index: number): JournalPage | undefined {
    if (this.#page === undefined) return undefined;
    while (index > this.#page.endIndex) {
      this.#page.throughIndex = this.#page.endIndex;
      this.#fullPages.push(this.#page);
      this.#page = new JournalPage(this.#page.endIndex);
    }
    this.#page.throughIndex = index;
    return this.#page;
  }

  #pageAfter(index: number): JournalPage | undefined {
    const row = this.#rows.get(this.#keyAfter(index));
    return row && JournalPage.decode(row);
  }

  #keyAfter(index: number): Uint8Array {
    return this.#rows.keys.journal(Math.floor((index % JOURNAL_ENTRIES_MAX) / PAGE_INDEXES));
  }
}
