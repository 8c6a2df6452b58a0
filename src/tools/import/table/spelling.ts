import type { DateOrder, DecimalSign } from '../choices.js';
import { decimalSignOf } from '../mapping/amounts.js';
import { amountColumnsOf, dateColumnsOf } from '../mapping/column-roles.js';
import { dateOrderOf } from '../mapping/dates.js';
import type { NamedMapping } from '../mapping/ready/index.js';
import type { Columns } from './columns.js';

/** What the whole file tells of dates and numbers that one cell leaves open. */
export class SpellingOfFile {
  order: DateOrder | undefined;
  decimal: DecimalSign | undefined;
  readonly #dateColumns: readonly number[];
  readonly #amountColumns: readonly number[];

  constructor(chosen: NamedMapping, columns: Columns) {
    this.#amountColumns = amountColumnsOf(chosen).flatMap((name) => columns.placesOf(name));
    this.#dateColumns = dateColumnsOf(chosen).flatMap((name) => columns.placesOf(name));
  }

  /** @returns whether there is nothing more to learn */
  learn(cells: readonly string[]): boolean {
    for (const place of this.#dateColumns) {
      const order = dateOrderOf(cells[place] ?? '');
      if (order !== undefined && order !== 'either') this.order ??= order;
    }
    for (const place of this.#amountColumns) this.decimal ??= decimalSignOf(cells[place] ?? '');
    return this.order !== undefined && this.decimal !== undefined;
  }
}
