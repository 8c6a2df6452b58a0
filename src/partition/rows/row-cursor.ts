import type { ByteRange, Row } from '../../ports/storage.js';
import type { RowReader } from './row-reader.js';

const ROWS_PER_PAGE = 256;
/** The cursor looks at its time slice after this many rows. */
const ROWS_PER_STEP = 16;

/** The rows of a range one by one, read in pages. No iterator of the store is held between pages. */
export class RowCursor implements AsyncIterable<Row> {
  private readonly storage: Pick<RowReader, 'scan' | 'slice'>;
  private range: ByteRange;
  private page: readonly Row[] = [];
  private at = 0;
  private isAtEnd = false;

  constructor(storage: Pick<RowReader, 'scan' | 'slice'>, range: ByteRange) {
    this.storage = storage;
    this.range = range;
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Row> {
    for (let row = await this.next(); row !== undefined; row = await this.next()) yield row;
  }

  next(): Promise<Row | undefined> {
    return this.nextIf(() => true);
  }

  /** The next row if it passes the test; otherwise it stays the next one. */
  async nextIf(test: (row: Row) => boolean): Promise<Row | undefined> {
    if (this.at === this.page.length && !this.isAtEnd) await this.readPage();
    const row = this.page[this.at];
    if (row === undefined || !test(row)) return undefined;
    if (++this.at % ROWS_PER_STEP === 0 && this.storage.slice?.isOver) await this.storage.slice.next();
    return row;
  }

  /** Returns the next row without passing it. */
  async peek(): Promise<Row | undefined> {
    if (this.at === this.page.length && !this.isAtEnd) await this.readPage();
    return this.page[this.at];
  }

  private async readPage(): Promise<void> {
    const scan = this.storage.scan(this.range, { limit: ROWS_PER_PAGE });
    try {
      this.page = await scan.next(ROWS_PER_PAGE);
    } finally {
      await scan.close();
    }
    this.at = 0;
    const last = this.page.at(-1);
    if (last === undefined) this.isAtEnd = true;
    else this.range = { start: Buffer.concat([last.key, Buffer.of(0)]), end: this.range.end };
  }
}
