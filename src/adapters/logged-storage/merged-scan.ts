import { compareBytes } from '../../lib/binary/bytes.js';
import type { Row, RowScan, ScanOptions } from '../../ports/storage.js';
import { NO_ROW, type RowCursor } from './row-table.js';

/** The size limit of a page. It equals that of the underlying store. */
const PAGE_SIZE_BYTES_MAX = 256 * 1024;
/** The most stored rows that are read at once to get past deleted ones. */
const HIDDEN_ROWS_MAX = 1024;

/** A cursor and the row at which it stands. */
interface Waiting {
  readonly cursor: RowCursor;
  row: number;
  /** The row's key, or undefined when the cursor has reached its end. */
  key: Uint8Array | undefined;
}

/** Merges a scan of the store with the unflushed rows in memory, which take precedence. */
export class MergedScan implements RowScan {
  readonly #stored: RowScan;
  /** The cursors over the unflushed rows, newest table first. */
  readonly #waiting: readonly Waiting[];
  readonly #direction: number;
  #rowsLeft: number;
  #page: Row[] = [];
  #inPage = 0;
  #isStoreRead = false;
  #hiddenCount = 0;

  /**
   * @param stored must have no limit, because waiting rows may hide some of its rows
   * @param cursors newest first, and of the same moment as `stored`
   */
  constructor(stored: RowScan, cursors: readonly RowCursor[], options: ScanOptions = {}) {
    this.#stored = stored;
    this.#waiting = cursors.map((cursor) => advanced({ cursor, row: NO_ROW, key: undefined }));
    this.#direction = options.reverse ? -1 : 1;
    this.#rowsLeft = options.limit ?? Number.POSITIVE_INFINITY;
  }

  async next(rowsMax: number): Promise<Row[]> {
    const rows: Row[] = [];
    const wanted = Math.min(rowsMax, this.#rowsLeft);
    for (let sizeBytes = 0; rows.length < wanted && sizeBytes < PAGE_SIZE_BYTES_MAX;) {
      if (this.#inPage === this.#page.length && !this.#isStoreRead) await this.#readPage(wanted);
      const stored = this.#page[this.#inPage];
      const waiting = this.#firstWaiting(stored?.key);
      if (waiting === undefined && stored === undefined) break;
      if (waiting === undefined) this.#inPage++;
      const row = waiting === undefined ? stored : this.#take(waiting, stored);
      if (row === undefined) continue;
      rows.push(row);
      sizeBytes += row.key.length + row.value.length;
    }
    this.#rowsLeft -= rows.length;
    return rows;
  }

  close(): Promise<void> {
    return this.#stored.close();
  }

  async #readPage(wanted: number): Promise<void> {
    this.#page = await this.#stored.next(Math.max(wanted, Math.min(this.#hiddenCount, HIDDEN_ROWS_MAX)));
    this.#inPage = 0;
    this.#isStoreRead = this.#page.length === 0;
  }

  /** Returns the newest of the waiting rows that come next, unless the stored row comes before them. */
  #firstWaiting(storedKey: Uint8Array | undefined): Waiting | undefined {
    let first: Waiting | undefined;
    for (const waiting of this.#waiting) {
      if (waiting.key === undefined) continue;
      if (first === undefined || this.#order(waiting.key, first.key!) < 0) first = waiting;
    }
    if (first === undefined || storedKey === undefined) return first;
    return this.#order(first.key!, storedKey) <= 0 ? first : undefined;
  }

  /** Moves past all versions of the row. Returns a copy of it, or undefined if it is deleted. */
  #take({ cursor, row, key }: Waiting, stored: Row | undefined): Row | undefined {
    for (const waiting of this.#waiting) {
      if (waiting.key !== undefined && (waiting.key === key || compareBytes(waiting.key, key!) === 0))
        advanced(waiting);
    }
    if (stored !== undefined && compareBytes(stored.key, key!) === 0) {
      this.#inPage++;
      this.#hiddenCount++;
    }
    const value = cursor.table.valueAt(row);
    return value && { key: Buffer.from(key!), value: Buffer.from(value) };
  }

  #order(one: Uint8Array, other: Uint8Array): number {
    return this.#direction * compareBytes(one, other);
  }
}

function advanced(waiting: Waiting): Waiting {
  const { cursor } = waiting;
  waiting.row = cursor.next();
  waiting.key = waiting.row === NO_ROW ? undefined : cursor.table.keyAt(waiting.row);
  return waiting;
}
