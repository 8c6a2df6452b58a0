import Papa from 'papaparse';
import { RingfoldError } from '../../../../core/errors.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { decimalSignOf } from '../../../../sources/amounts.js';
import { NOT_CALCULATED } from '../../../../sources/cells.js';
import type { DecimalSign } from '../../../../sources/date-and-decimal-formats.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import type { Line } from '../../../input/line-reader.js';
import { AppendIds } from '../../append-ids.js';
import type { FileNotes } from '../file-notes.js';
import type { ReadLines } from '../read-lines.js';
import { type MappedOptions, mappingsFor, readMappedTable } from '../read-with-mapping.js';
import { type Layout, layoutOf } from '../table/detect-header.js';
import { workbookError } from './archive.js';
import { type Cell, readSheets, type Sheet } from './sheets.js';

/** Spreadsheets calculate with this many digits. Further digits are floating-point noise. */
const DIGITS_MAX = 15;
const DECIMALS_MAX = 10;

/**
 * Matches cells that must be escaped, so that a spreadsheet does not run them when it opens the file of refused rows.
 */
const FORMULA = /^(?:[=@]|[-+](?![\d.,]+$))/;

export interface WorkbookOptions extends MappedOptions {
  input: AsyncIterable<Uint8Array>;
  fileName: string;
  /** The value of `--source`, which keeps the append ids of different shops apart. */
  source: string;
  /** If undefined, the sheet that a mapping recognises is used. */
  sheet?: string;
  stopped: AbortSignal;
}

/**
 * Reads the sheet of `--sheet`, or else the only one whose columns a mapping knows. Each row becomes a line of CSV with
 * the row's number, so a workbook gives the same events as its CSV file.
 * @throws INVALID_ARGUMENT
 */
export async function readWorkbook(
  options: WorkbookOptions,
  notes: FileNotes,
): Promise<AsyncIterable<ReadLines>> {
  const mappings = mappingsFor(options);
  const sheets = (await readSheets(options.input, options.fileName, options.stopped)).filter(
    ({ rowCount }) => rowCount > 0,
  );
  const { sheet, layout } = chooseSheet(sheets, mappings, options);
  notes.sheet = sheet.name;
  notes.otherSheets =
    options.sheet === undefined ? sheets.filter((other) => other !== sheet).map(({ name }) => name) : [];
  notes.linesRead = sheet.rowCount;
  const used = placesUsed(layout);
  const decimal =
    options.decimal ?? layout.chosen.mapping.decimal ?? (hasThreeDecimals(sheet) ? 'point' : undefined);
  async function* lines(): AsyncGenerator<Line[]> {
    let number = 0;
    for (const rows of sheet.batches()) {
      yield rows.map((row) => ({ ...lineOf(row, ++number, decimal), problem: problemOf(row, used, layout) }));
    }
  }
  return await readMappedTable(lines(), { ...options, decimal }, new AppendIds(options.source), notes);
}

function chooseSheet(
  sheets: readonly Sheet[],
  mappings: readonly NamedMapping[],
  { fileName, sheet: wanted }: WorkbookOptions,
): { sheet: Sheet; layout: Layout } {
  if (sheets.length === 0) throw workbookError(fileName, 'the workbook is empty');
  const named = sheets.filter(({ name }) => name.toLowerCase() === (wanted ?? name).toLowerCase());
  if (named.length === 0)
    throw workbookError(fileName, `it has no sheet "${wanted}" with cells, but ${namesOf(sheets)}`);
  const tried = named.map((sheet) => ({ sheet, layout: tryLayout(sheet, mappings, fileName) }));
  const known = tried.flatMap(({ sheet, layout }) =>
    layout instanceof RingfoldError ? [] : [{ sheet, layout }],
  );
  // If no sheet is recognised, report the error of the largest, which the user most likely meant.
  if (known.length === 0) throw tried.reduce((a, b) => (b.sheet.rowCount > a.sheet.rowCount ? b : a)).layout;
  if (known.length === 1) return known[0]!;
  const names = namesOf(known.map(({ sheet }) => sheet));
  throw workbookError(fileName, `several sheets can be imported: ${names}. Name one at a time with --sheet`);
}

function tryLayout(
  sheet: Sheet,
  mappings: readonly NamedMapping[],
  fileName: string,
): Layout | RingfoldError {
  const [rows = []] = sheet.batches();
  try {
    const lines = rows.map((row, at) => lineOf(row, at + 1));
    return layoutOf(lines, mappings, `${fileName}, sheet "${sheet.name}"`);
  } catch (thrown) {
    if (thrown instanceof RingfoldError) return thrown;
    throw thrown;
  }
}

function namesOf(sheets: readonly Sheet[]): string {
  return shorten(sheets.map(({ name }) => `"${name}"`).join(', '), 300);
}

function lineOf(row: readonly Cell[], number: number, decimal: DecimalSign = 'point'): Line {
  const cells = row.map((cell) => cellText(cell, decimal));
  return { number, text: Papa.unparse([cells], { escapeFormulae: FORMULA }), terminated: true };
}

/** Whether a number cell would be ambiguous as text, like 1.234. */
function hasThreeDecimals(sheet: Sheet): boolean {
  const isAmbiguous = (text: string) => /\.\d{3}$/.test(text) && decimalSignOf(text) === undefined;
  for (const rows of sheet.batches()) {
    if (rows.some((row) => row.some((cell) => Array.isArray(cell) && isAmbiguous(cellText(cell, 'point')))))
      return true;
  }
  return false;
}

function placesUsed({ columns, chosen }: Layout): number[] {
  const names = [...chosen.needs.flat(), ...Object.keys(chosen.mapping.columns)];
  return [...new Set(names.flatMap((name) => columns.placesOf(name)))];
}

function problemOf(row: readonly Cell[], used: readonly number[], { columns }: Layout): string | undefined {
  const place = used.find((at) => row[at] === NOT_CALCULATED);
  if (place === undefined) return undefined;
  return `column "${columns.names[place]}" has a formula without a saved result: open the workbook in a spreadsheet program and save it`;
}

/** Returns a cell as unambiguous CSV text. */
function cellText(cell: Cell, decimal: DecimalSign): string {
  if (cell === null) return '';
  if (cell instanceof Date) return dateText(cell);
  if (!Array.isArray(cell)) return String(cell).replace(/\r\n?/g, '\n');
  return decimal === 'comma' ? numberText(cell[0]).replace('.', ',') : numberText(cell[0]);
}

function numberText(written: string): string {
  const digits = /^(-?\d+)(?:\.0)?$/.exec(written)?.[1];
  const number = Number(written);
  if (digits !== undefined || !Number.isFinite(number)) return digits ?? written;
  if (Number.isSafeInteger(number)) return String(number);
  // Such a large number has lost its last digits. Scientific notation makes sure that it is refused as an id.
  if (Number.isInteger(number)) return number.toExponential(DIGITS_MAX - 1).toUpperCase();
  return String(Number(Number(number.toPrecision(DIGITS_MAX)).toFixed(DECIMALS_MAX)));
}

function dateText(date: Date): string {
  // Round to 10 ms. Times are stored as binary fractions of a day, so 10:00 may be read as 09:59:59.999.
  const rounded = new Date(Math.round(date.getTime() / 10) * 10);
  if (Number.isNaN(rounded.getTime())) return '#NUM!';
  const [day, time] = rounded
    .toISOString()
    .replace(/(?:\.000)?Z$/, '')
    .split('T') as [string, string];
  if (rounded.getUTCFullYear() < 1900) return time;
  return time === '00:00:00' ? day : `${day} ${time}`;
}
