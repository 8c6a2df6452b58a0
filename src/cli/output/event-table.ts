import type { Colors } from 'picocolors/types.js';
import type { RecordedEvent } from '../../client/types.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../../core/undated-time.js';
import { printable } from '../../lib/text/printable.js';
import type { LineWriter } from '../../tools/terminal/line-writer.js';
import { type Column, renderTable } from './table.js';

/** Rows are laid out in pages, so that a stream of any length is listed in bounded memory. */
const PAGE_ROWS_MAX = 500;
const CUSTOMER_HEAD = 'customer';
const CUSTOMER_COLUMNS_MAX = 16;
const REVISION_COLUMNS = 8;
const TIME_COLUMNS = 24;
const TYPE_COLUMNS_MIN = 12;
const TYPE_COLUMNS_MAX = 40;
const DATA_COLUMNS_MIN = 20;
const GAPS_COLUMNS = 3 * 2;

/** Events as rows of revision, time, type and data. The first page decides how wide the columns are. */
export class EventTable {
  readonly #out: LineWriter;
  readonly #colours: Colors;
  /** The terminal's width. Undefined: nothing is truncated. */
  readonly #columnsMax: number | undefined;
  readonly #namesCustomers: boolean;
  #page: RecordedEvent[] = [];
  #layout: readonly Column[] | undefined;

  /** @param namesCustomers adds a first column, for the events of a person */
  constructor(out: LineWriter, colours: Colors, columnsMax: number | undefined, namesCustomers = false) {
    this.#namesCustomers = namesCustomers;
    this.#out = out;
    this.#colours = colours;
    this.#columnsMax = columnsMax;
  }

  async add(event: RecordedEvent): Promise<void> {
    this.#page.push(event);
    if (this.#page.length >= PAGE_ROWS_MAX) await this.end();
  }

  /** Prints the buffered rows. */
  async end(): Promise<void> {
    if (this.#page.length === 0) return;
    const withHead = this.#layout === undefined;
    this.#layout ??= this.#layoutFor(this.#page);
    const rows = this.#page.map((event) => this.#row(event));
    this.#page = [];
    await this.#out.line(renderTable(this.#layout, rows, { colours: this.#colours, withHead }));
  }

  #row(event: RecordedEvent): string[] {
    return [
      ...(this.#namesCustomers ? [printable(event.customerId)] : []),
      String(event.revision),
      this.#colours.dim(
        event.occurredAt.getTime() === UNDATED_AT_MS ? UNDATED_TEXT : event.occurredAt.toISOString(),
      ),
      this.#colours.cyan(printable(event.type)),
      printable(JSON.stringify(event.data)),
    ];
  }

  #layoutFor(events: readonly RecordedEvent[]): Column[] {
    const longestType = Math.max(TYPE_COLUMNS_MIN, ...events.map((event) => event.type.length));
    const type = this.#columnsMax === undefined ? longestType : Math.min(longestType, TYPE_COLUMNS_MAX);
    const longestId = Math.max(CUSTOMER_HEAD.length, ...events.map((event) => event.customerId.length));
    const customer = this.#columnsMax === undefined ? longestId : Math.min(longestId, CUSTOMER_COLUMNS_MAX);
    const first = this.#namesCustomers ? [{ head: CUSTOMER_HEAD, width: customer }] : [];
    const taken = first.length * (customer + 2) + REVISION_COLUMNS + TIME_COLUMNS + type + GAPS_COLUMNS;
    const data = this.#columnsMax && Math.max(DATA_COLUMNS_MIN, this.#columnsMax - taken);
    return [
      ...first,
      { head: 'revision', width: REVISION_COLUMNS, align: 'right' },
      { head: 'occurred at', width: TIME_COLUMNS },
      { head: 'type', width: type },
      { head: 'data', width: data },
    ];
  }
}
