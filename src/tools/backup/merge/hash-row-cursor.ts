import { latin1Text } from '../../../lib/binary/bytes.js';
import { type BackupRow, compareRows } from '../../../partition/backup/backup-rows.js';

/** Takes rows hash by hash from pages that are in the order of a backup. */
export class HashRowCursor {
  readonly #pages: AsyncIterator<readonly BackupRow[]>;
  #page: readonly BackupRow[] = [];
  #at = 0;

  constructor(pages: AsyncIterable<readonly BackupRow[]>) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  /** The hash of the next row; Infinity at the end. Valid after `load` and after each `take`. */
  get hash(): number {
    return this.#page[this.#at]?.hash ?? Number.POSITIVE_INFINITY;
  }

  async load(): Promise<void> {
    while (this.#at === this.#page.length) {
      const next = await this.#pages.next();
      if (next.done) return;
      [this.#page, this.#at] = [next.value, 0];
    }
  }

  /** Takes the rows of a hash that come before its commits and append ids. Their number is bounded. */
  async takeHeads(hash: number): Promise<BackupRow[]> {
    const heads: BackupRow[] = [];
    while (this.hash === hash && !isHistory(this.#page[this.#at]!)) {
      heads.push(this.#page[this.#at++]!);
      if (this.#at === this.#page.length) await this.load();
    }
    return heads;
  }

  /** The next row; undefined at the end. */
  get next(): BackupRow | undefined {
    return this.#page[this.#at];
  }

  /** The last row that is loaded; undefined at the end. */
  get lastLoaded(): BackupRow | undefined {
    return this.next && this.#page.at(-1);
  }

  /** Takes rows of a hash as long as they pass the test, at most to the end of the page. */
  takePage(hash: number, test?: (row: BackupRow) => boolean): Promise<BackupRow[]> {
    return this.#takeWhile((row) => row.hash === hash && (test === undefined || test(row)));
  }

  /** Takes the rows of lower hashes, at most to the end of the page. */
  takePageBelow(hash: number): Promise<BackupRow[]> {
    return this.#takeWhile((row) => row.hash < hash);
  }

  async #takeWhile(test: (row: BackupRow) => boolean): Promise<BackupRow[]> {
    const start = this.#at;
    while (this.next !== undefined && test(this.next)) this.#at++;
    const rows = this.#page.slice(start, this.#at);
    if (this.#at === this.#page.length) await this.load();
    return rows;
  }

  async close(): Promise<void> {
    await this.#pages.return?.();
  }
}

/**
 * Takes a page of a hash's append ids from the backups of a chain, after their commits have been taken. An import may
 * complete the row of an id, so the last backup that has it wins.
 *
 * @param isWanted filters rows before they replace earlier ones
 */
export async function takeAppendIds(
  cursors: readonly HashRowCursor[],
  hash: number,
  isWanted: (row: BackupRow, cursor: HashRowCursor) => boolean,
): Promise<BackupRow[]> {
  const holders = cursors.filter((cursor) => cursor.hash === hash);
  // Every cursor has loaded all its rows up to this one.
  const last = holders.map((cursor) => cursor.lastLoaded!).sort(compareRows)[0]!;
  const rows = new Map<string, BackupRow>();
  for (const cursor of holders)
    for (const row of await cursor.takePage(hash, (next) => compareRows(next, last) <= 0))
      if (isWanted(row, cursor)) rows.set(latin1Text(row.key), row);
  return [...rows.values()];
}

function isHistory({ kind }: BackupRow): boolean {
  return kind === 'commit' || kind === 'appendId';
}
