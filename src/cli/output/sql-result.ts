import { csvLine } from '../../lib/text/csv-line.js';
import { counted, printable, printableLines } from '../../lib/text/printable.js';
import { NUMBER, objectJson, type ResultColumn } from '../../tools/sql/result-values.js';
import type { ResultPrinter } from '../../tools/sql/sql-runner.js';
import type { Session } from '../../tools/terminal/session.js';
import { renderTable } from './table.js';

/** A longer table is laid out in pages, so that it is printed in bounded memory. */
const PAGE_ROWS_MAX = 500;

type Rows = Parameters<ResultPrinter['rows']>[1];
type Cell = string | null;

/** Prints results as a table, as CSV, or as lines of JSON. */
export function resultPrinter(session: Session, isCsv: boolean): ResultPrinter {
  const { out, settings } = session;
  const printer: ResultPrinter = {
    async rows(columns, pages) {
      if (settings.json) {
        for await (const page of pages)
          await out.line(page.map((row) => objectJson(columns, row)).join('\n'));
      } else if (isCsv) {
        await out.line(csvLine(columns.map(({ name }) => name)));
        for await (const page of pages) {
          const lines = page.map((row) =>
            columns.map((column, at) => csvCell(column, column.text(row[at]!))),
          );
          await out.line(lines.map((cells) => cells.join(',')).join('\n'));
        }
      } else await printTable(session, columns, pages);
    },
    async plan(columns, pages) {
      if (settings.json || isCsv) return await printer.rows(columns, pages);
      for await (const page of pages)
        for (const row of page) await out.line(printableLines(String(row.at(-1)).trimEnd()));
    },
    written: (file, rows) =>
      out.line(settings.json ? JSON.stringify({ file, rows }) : `${counted(rows, 'row')} written to ${file}`),
  };
  return printer;
}

/**
 * Writes a number's text unchanged, so that a negative one is not escaped as a formula and a long one keeps its digits.
 */
function csvCell({ isNumeric }: ResultColumn, cell: Cell): string {
  if (cell === null) return '';
  return isNumeric && NUMBER.test(cell) ? cell : csvLine([cell]);
}

async function printTable({ out, colours }: Session, columns: readonly ResultColumn[], pages: Rows) {
  const heads = columns.map(({ name, isNumeric }) => ({
    head: printable(name),
    align: isNumeric ? ('right' as const) : ('left' as const),
  }));
  let rows: Cell[][] = [];
  let hasHead = false;
  const print = async () => {
    const shown = columns.map((column, at) =>
      cellsOf(
        column,
        rows.map((row) => row[at] ?? null),
      ),
    );
    const lines = rows.map((_, line) => shown.map((cells) => cells[line]!));
    await out.line(renderTable(heads, lines, { colours }));
    [rows, hasHead] = [[], true];
  };
  for await (const page of pages)
    for (const row of page)
      if (rows.push(columns.map(({ text }, at) => text(row[at] ?? null))) === PAGE_ROWS_MAX) await print();
  if (rows.length > 0 || !hasHead) await print();
}

/** Decimals are padded to the same number of places, and to two if they have any. */
function cellsOf({ isDecimal }: ResultColumn, cells: readonly Cell[]): string[] {
  const placesOf = (cell: Cell) => cell?.split('.')[1]?.length ?? 0;
  const places = isDecimal ? Math.max(0, ...cells.map(placesOf)) : 0;
  return cells.map((cell) => {
    if (cell === null) return 'NULL';
    if (places === 0) return printable(cell);
    return `${cell}${placesOf(cell) === 0 ? '.' : ''}${'0'.repeat(Math.max(2, places) - placesOf(cell))}`;
  });
}
