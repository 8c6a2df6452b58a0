/**
 * A spreadsheet that expects another separator reads each row of a CSV file as one cell. When it saves the file, it quotes
 * those cells, doubles their quotes, and may pad the rows with its own separator. It can also drop quotes and convert
 * values, so such a file is refused and not repaired.
 */
import { RingfoldError } from '../../../../core/errors.js';
import { columnsOf } from '../../../../sources/column-roles.js';
import type { Columns } from '../../../../sources/columns.js';
import type { Mapping } from '../../../../sources/mapping.js';
import type { Line } from '../../../input/line-reader.js';
import { SEPARATORS, TableRecords } from './table-records.js';

/** How many lines are examined, from the first one with a quote. */
const LINES_EXAMINED_MAX = 200;
/** How many lines may be the header of a table that no mapping knows. */
const HEADER_LINES_MAX = 5;

export function wrappedRowsError(fileName: string): RingfoldError {
  const message =
    `${fileName}: a spreadsheet that expects another separator has saved each row as one cell. ` +
    'Import the original export, without opening and saving it in a spreadsheet';
  return new RingfoldError('INVALID_ARGUMENT', message);
}

/** Whether the rows below a readable header were saved as single cells. */
export function hasWrappedRows(
  body: readonly Line[],
  separator: string,
  columns: Columns,
  mapping: Mapping,
): boolean {
  if (isPadded(body.slice(0, LINES_EXAMINED_MAX), columns, mapping)) return true;
  const start = body.findIndex(({ text }) => text.includes('"'));
  if (start === -1) return false;
  const examined = body.slice(start, start + LINES_EXAMINED_MAX);
  const wholeRowsIn = (some: readonly Line[]) => countWholeRows(some, separator, columns.names.length);
  // One quoted line below regular rows may be a footer. A real row among unquoted ones is wrapped for its own quotes.
  const isLast = start === body.findLastIndex(({ text }) => text.trim() !== '');
  const mayBeFooter = isLast && !body[start]!.text.includes('""');
  if (mayBeFooter && wholeRowsIn(body.slice(0, start).slice(-LINES_EXAMINED_MAX)) > 0) return false;
  const quoted = examined.filter(({ text }) => text.includes('"'));
  return SEPARATORS.filter((other) => other !== separator).some((other) => {
    // A spreadsheet quotes every cell that has a quote, so a few such rows among regular ones have another cause.
    const changed = quoted.filter((line) => unwrapped(line, other).text !== line.text);
    if (changed.length * 2 <= quoted.length) return false;
    return wholeRowsIn(examined.map((line) => unwrapped(line, other))) > wholeRowsIn(examined);
  });
}

/** Whether a line at the top is one quoted cell, and the lines from there on make a table once they are unwrapped. */
export function hasWrappedHeader(lines: readonly Line[]): boolean {
  return lines.slice(0, HEADER_LINES_MAX).some((line, at) =>
    SEPARATORS.some((own) => {
      if (!line.text.startsWith('"') || cellsOf(line, own).filter(Boolean).length !== 1) return false;
      const [header, ...rows] = lines.slice(at).map((other) => unwrapped(other, own));
      return SEPARATORS.some((separator) => {
        const columnCount = cellsOf(header!, separator).length;
        const wholeRowsIn = (some: readonly Line[]) => countWholeRows(some, separator, columnCount);
        // A title above a table can be a quoted cell too, but then the rows gain nothing from unwrapping.
        return columnCount > 1 && wholeRowsIn(rows) > wholeRowsIn(lines.slice(at + 1));
      });
    }),
  );
}

/** Rows without quotes show only the padding. It does harm if the mapping reads the last column. */
function isPadded(rows: readonly Line[], columns: Columns, mapping: Mapping): boolean {
  const last = columns.names.length - 1;
  const padding = SEPARATORS.find((sign) => columns.names[last]!.endsWith(sign));
  if (padding === undefined || !rows.some(({ text }) => text.endsWith(padding))) return false;
  const names = [...columnsOf(mapping).flat(), ...Object.keys(mapping.columns)];
  return names.some((name) => columns.placesOf(name).includes(last));
}

/** Returns the line as it was before a spreadsheet with this separator saved it. */
function unwrapped(line: Line, separator: string): Line {
  const cells = cellsOf(line, separator);
  if (cells.length === 0) return line;
  return { ...line, text: cells.slice(0, cells.findLastIndex(Boolean) + 1).join(separator) };
}

/** Returns no cells for a line that ends inside a quote. */
function cellsOf(line: Line, separator: string): readonly string[] {
  return new TableRecords(separator).add([line])[0]?.cells ?? [];
}

function countWholeRows(lines: readonly Line[], separator: string, columnCount: number): number {
  const rows = new TableRecords(separator, columnCount).add(lines);
  return rows.filter(({ cells, problem }) => problem === undefined && cells.length === columnCount).length;
}
