import type { ByteRange, Row, RowScan } from '../../ports/storage.js';
import { hashOf, leadingHash } from '../rows/keys.js';
import type { KindsWhere } from '../rows/row-kinds.js';
import type { RowReader } from '../rows/row-reader.js';

/** Rows in the first page after a seek. Each further page is twice as large. */
const FIRST_PAGE_ROWS = 8;
/** A seek is taken to cost as much as reading this many rows. */
const SEEK_ROWS = 64;

/**
 * Returns all rows of the given hashes in a range, in key order. Where the hashes lie close together, it also returns
 * the rows between them, so that many hashes cost about as much as a plain scan. Rows may be of different moments.
 */
export class SkippingScan implements RowScan {
  readonly #source: Pick<RowReader, 'keys' | 'scan'>;
  readonly #kind: KindsWhere<'key', 'hash'>;
  readonly #range: ByteRange;
  /** The hashes that may have further rows. */
  #hashes: Uint32Array;
  #scan: RowScan | undefined;
  #pageRows = FIRST_PAGE_ROWS;

  /** @param hashes sorted */
  constructor(
    source: Pick<RowReader, 'keys' | 'scan'>,
    kind: KindsWhere<'key', 'hash'>,
    range: ByteRange,
    hashes: Uint32Array,
  ) {
    this.#source = source;
    this.#kind = kind;
    this.#range = range;
    this.#hashes = startingAt(hashes, leadingHash(range.start));
  }

  async next(rowsMax: number): Promise<Row[]> {
    const rows: Row[] = [];
    while (rows.length < rowsMax && this.#hashes.length > 0) {
      this.#scan ??= this.#seek(this.#hashes[0]!);
      const wantedCount = Math.min(this.#pageRows, rowsMax - rows.length);
      const page = (await this.#scan?.next(wantedCount)) ?? [];
      if (page.length === 0) break;
      rows.push(...page);
      this.#pageRows *= 2;
      this.#hashes = startingAt(this.#hashes, hashOf(page.at(-1)!.key));
      if (this.#isNextFarFrom(page)) await this.close();
      // The store shortens a page of large rows, to bound memory.
      if (page.length < wantedCount) break;
    }
    return rows;
  }

  async close(): Promise<void> {
    const scan = this.#scan;
    this.#scan = undefined;
    await scan?.close();
  }

  /** Returns undefined for a hash past the range, which has left with a split. */
  #seek(hash: number): RowScan | undefined {
    const { start: first, end } = this.#range;
    const wanted = this.#source.keys.ofHash(this.#kind, hash).start;
    const start = Buffer.compare(wanted, first) < 0 ? first : wanted;
    this.#pageRows = FIRST_PAGE_ROWS;
    return Buffer.compare(start, end) < 0 ? this.#source.scan({ start, end }) : undefined;
  }

  /** Hashes are spread evenly, so the page's density predicts how many rows come before the next wanted hash. */
  #isNextFarFrom(page: readonly Row[]): boolean {
    const [first, last] = [hashOf(page[0]!.key), hashOf(page.at(-1)!.key)];
    return ((this.#hashes[0] ?? last) - last) * page.length > (last - first) * SEEK_ROWS;
  }
}

function startingAt(sorted: Uint32Array, hash: number): Uint32Array {
  let at = 0;
  while (at < sorted.length && sorted[at]! < hash) at++;
  return sorted.subarray(at);
}
