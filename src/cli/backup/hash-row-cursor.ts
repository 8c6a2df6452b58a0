import type { BackupRow } from '../../partition/backup/backup-rows.js';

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

  /** Takes rows of a hash, at most to the end of the page. */
  async takePage(hash: number): Promise<BackupRow[]> {
    const start = this.#at;
    while (this.hash === hash) this.#at++;
    const rows = this.#page.slice(start, this.#at);
    if (this.#at === this.#page.length) await this.load();
    return rows;
  }

  async close(): Promise<void> {
    await this.#pages.return?.();
  }
}

function isHistory({ kind }: BackupRow): boolean {
  return kind === 'commit' || kind === 'appendId';
}
