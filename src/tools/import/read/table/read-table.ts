import { setImmediate } from 'node:timers/promises';
import { RingfoldError } from '../../../../core/errors.js';
import { batchesOf } from '../../../../lib/async/batches.js';
import { decimalSignOf } from '../../../../sources/amounts.js';
import { amountColumnsOf, dateColumnsOf } from '../../../../sources/column-roles.js';
import type { Columns } from '../../../../sources/columns.js';
import type { DateOrder, DecimalSign } from '../../../../sources/date-and-decimal-formats.js';
import { dateOrderOf } from '../../../../sources/dates.js';
import { plainWord } from '../../../../sources/labels-and-booleans.js';
import type { Spelling } from '../../../../sources/mapped-record.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import type { Line } from '../../../input/line-reader.js';
import { lookAhead } from '../look-ahead.js';
import type { ReadLines } from '../read-lines.js';
import { mapRows, type TableChunk } from '../rows/map-rows.js';
import type { MapperOptions, RowFormat } from '../rows/record-mapper.js';
import type { Row } from '../rows/row-gatherer.js';
import { TraitColumns } from '../rows/trait-columns.js';
import { type Layout, layoutOf } from './detect-header.js';
import { type TableRecord, TableRecords } from './table-records.js';
import { hasWrappedRows, wrappedRowsError } from './wrapped-rows.js';

/**
 * @limit import Sample used to detect the formats of dates and numbers. The rest of the table is read with the same
 * formats.
 */
const SAMPLE_LENGTH = 16 * 1024 * 1024;
/** Also limits the sample by lines, because even a short line costs memory. */
const SAMPLE_LINES_MAX = 400_000;
/** After this many lines of the sample, the event loop gets a turn to handle signals and the progress bar. */
const LINES_PER_CHUNK = 2000;
/** A title or a filter above the header fills fewer cells than a record. */
const FILLED_CELLS_MIN = 3;

export interface TableOptions extends Omit<MapperOptions, 'chosen' | 'spelling' | 'traitColumns'> {
  readonly traits?: readonly string[];
  readonly fileName: string;
  readonly mappings: readonly NamedMapping[];
  /** The formats that the user and the mapping state. They take precedence over the ones inferred from the file. */
  spellingOf(chosen: NamedMapping): Spelling;
}

/** Reads a table, and maps each record of one or more rows to events. */
export async function* readTable(
  chunks: AsyncIterable<readonly Line[]>,
  options: TableOptions,
): AsyncGenerator<ReadLines> {
  let length = 0;
  const { seen: sample, rest } = await lookAhead(chunks, (lines) => {
    for (const { text } of lines) length += text.length;
    return length >= SAMPLE_LENGTH || (lines.at(-1)?.number ?? 0) >= SAMPLE_LINES_MAX;
  });
  if (sample.every(({ text }) => text.trim() === '')) return;
  const layout = layoutOf(sample, options.mappings, options.fileName);
  const { chosen, columns } = layout;
  for (const { lineNumber } of recordsAbove(sample, layout))
    options.notes.addUnread(lineNumber, 'above the names of the columns');
  const body = sample.filter(({ number }) => number > layout.headerLine);
  if (hasWrappedRows(body, layout.separator, columns, chosen.mapping))
    throw wrappedRowsError(options.fileName);
  options.notes.header = headerOf(sample, layout);
  checkCustomerColumn(layout, options.fileName);
  const stated = options.spellingOf(chosen);
  const traitColumns =
    options.traits && new TraitColumns(options.traits, chosen, columns, stated, options.notes);
  const spelling = await spellingFor(layout, body, stated, traitColumns);
  const format: RowFormat = {
    isJson: false,
    problemOf: (row) => problemOf(row, columns.names.length),
    tableOf: (rows) => ({ columns, rows: rows.map(({ cells }) => cells) }),
  };
  yield* mapRows(rowsOf(layout, body, rest), format, { ...options, chosen, spelling, traitColumns });
}

/**
 * Finds the records above the header, as when a spreadsheet has sorted the header with the rows. Unlike a title or a second
 * header, a record has all cells, and a number or an email address for its customer.
 */
function recordsAbove(
  sample: readonly Line[],
  { separator, columns, headerLine, chosen }: Layout,
): TableRecord[] {
  const { length } = columns.names;
  const places = [chosen.mapping.customerId].flat().flatMap((name) => columns.placesOf(name));
  return new TableRecords(separator, length)
    .add(sample.filter(({ number }) => number < headerLine))
    .filter(
      ({ cells }) =>
        cells.length === length && cells.filter(Boolean).length >= Math.min(length, FILLED_CELLS_MIN),
    )
    .filter(({ cells }) => places.some((place) => /[\d@]/.test(cells[place]!)));
}

/** Refuses a table without a column for the customer, whose rows would all be left out. @throws INVALID_ARGUMENT */
function checkCustomerColumn({ columns, chosen }: Layout, fileName: string): void {
  if (columns.has(chosen.mapping.customerId)) return;
  const [name] = ['name', 'billingName'].flatMap((alias) =>
    alias in chosen.mapping.columns ? columns.placesOf(alias) : [],
  );
  const reason =
    name === undefined
      ? 'no known column tells the customer: name it with --customer-id'
      : `it has only the names of customers, and two people may share a name. Export the orders with e-mail addresses, or use the names as ids with --customer-id "${columns.names[name]}"`;
  throw new RingfoldError('INVALID_ARGUMENT', `${fileName} (mapping ${chosen.name}): ${reason}`);
}

async function* rowsOf(
  { separator, columns, headerLine }: Layout,
  sample: readonly Line[],
  rest: AsyncIterable<readonly Line[]> | readonly [] = [],
): AsyncGenerator<TableChunk> {
  const records = new TableRecords(separator, columns.names.length);
  let lineCount = headerLine;
  const chunkOf = (lines: readonly Line[]) => {
    lineCount = lines.at(-1)?.number ?? lineCount;
    return { rows: records.add(lines), lineCount };
  };
  for (const lines of batchesOf(sample, LINES_PER_CHUNK)) {
    yield chunkOf(lines);
    await setImmediate();
  }
  for await (const lines of rest) yield chunkOf(lines);
  yield { rows: records.end(), lineCount };
}

/** Returns the text of the header, with Excel's `sep=` line if there is one. */
function headerOf(sample: readonly Line[], { headerLine, separator }: Layout): string {
  const lines = sample.filter(({ number }) => number <= headerLine).map(({ text }) => text);
  const [first = ''] = lines;
  const header = lines.slice(
    lines.findLastIndex((line) => line.includes(separator) && !/^"?sep=/i.test(line)),
  );
  return /^"?sep=/i.test(first) ? [first, ...header].join('\n') : header.join('\n');
}

async function spellingFor(
  layout: Layout,
  sample: readonly Line[],
  stated: Spelling,
  traitColumns: TraitColumns | undefined,
): Promise<Spelling> {
  const learnt = new SpellingOfFile(layout.chosen, layout.columns);
  for await (const { rows } of rowsOf(layout, sample)) {
    const readable = rows.filter(({ problem }) => problem === undefined);
    for (const { cells } of readable) traitColumns?.learn(layout.columns, cells);
    if (readable.some(({ cells }) => learnt.learn(cells)) && traitColumns === undefined) break;
    // A table that is broken throughout reveals no formats, and should be refused without delay.
    if (rows.length > LINES_PER_CHUNK / 2 && readable.length === 0) break;
  }
  return { ...stated, order: stated.order ?? learnt.order, decimal: stated.decimal ?? learnt.decimal };
}

/** Labels that spreadsheets and reports put before the sums below a table. */
const TOTALS: ReadonlySet<string> = new Set(
  'total totals grandtotal subtotal sum summe gesamt gesamtsumme totale somme'.split(' '),
);

/**
 * Returns why a row is unusable, if it is. A row may lack cells at its end. Extra cells have no column, so they must be
 * empty.
 */
function problemOf({ cells, problem }: Row, columnCount: number): string | undefined {
  const first = cells.find(Boolean) ?? '';
  if (/^\D{3,20}$/.test(first) && TOTALS.has(plainWord(first)))
    return 'it seems to hold totals and no record: delete it';
  if (problem !== undefined || cells.slice(columnCount).every((cell) => cell === '')) return problem;
  return `it has ${cells.length} cells under ${columnCount} names of columns; a value with a separator in it needs quotes`;
}

/** Infers from the whole file how to read dates and numbers that are ambiguous in a single cell. */
class SpellingOfFile {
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
