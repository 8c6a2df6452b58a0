import { csvLine } from '../../lib/text/csv-line.js';
import { printable } from '../../lib/text/printable.js';
import type { Session } from '../../tools/terminal/session.js';
import { type Column, renderTable } from './table.js';

/** Rows are laid out in pages, so that a list of any length is printed in bounded memory. */
const PAGE_ROWS_MAX = 500;
const GAP_COLUMNS = 2;
const LAST_COLUMNS_MIN = 20;

/** One row of a list, as cells and as JSON. */
export interface ListRow {
  readonly cells: readonly (string | number)[];
  readonly json: object;
}

/** Prints rows as a table, as CSV, or as lines of JSON. */
export class RowList {
  readonly #session: Session;
  readonly #heads: readonly string[];
  readonly #isCsv: boolean;
  #page: (readonly string[])[] = [];
  #hasHead = false;
  /** The rows added so far. */
  count = 0;

  constructor(session: Session, heads: readonly string[], isCsv: boolean) {
    this.#session = session;
    this.#heads = heads;
    this.#isCsv = isCsv;
  }

  async add({ cells, json }: ListRow): Promise<void> {
    const { out, settings } = this.#session;
    this.count++;
    if (settings.json) return await out.line(JSON.stringify(json));
    if (this.#isCsv) {
      if (this.count === 1) await out.line(csvLine(this.#heads));
      return await out.line(csvLine(cells));
    }
    this.#page.push(cells.map((cell) => printable(String(cell))));
    if (this.#page.length >= PAGE_ROWS_MAX) await this.end();
  }

  /** Prints the buffered rows. */
  async end(): Promise<void> {
    if (this.#page.length === 0) return;
    const { out, colours } = this.#session;
    const table = renderTable(this.#columns(), this.#page, { colours, withHead: !this.#hasHead });
    this.#hasHead = true;
    this.#page = [];
    await out.line(table);
  }

  /** On a terminal, the last column is truncated to fit. */
  #columns(): Column[] {
    const { columnsMax } = this.#session;
    const widths = this.#heads.map((head, at) =>
      Math.max(head.length, ...this.#page.map((cells) => cells[at]!.length)),
    );
    const taken = widths.slice(0, -1).reduce((sum, width) => sum + width + GAP_COLUMNS, 0);
    const lastMax = columnsMax === undefined ? undefined : Math.max(LAST_COLUMNS_MIN, columnsMax - taken);
    const isTruncated = lastMax !== undefined && widths.at(-1)! > lastMax;
    return this.#heads.map((head, at) =>
      isTruncated && at === widths.length - 1 ? { head, width: lastMax } : { head },
    );
  }
}
