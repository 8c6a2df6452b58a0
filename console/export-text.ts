/** Text for other programs. Customers' data stays data in each of them. */
import { leavesOf, pathText, printable, rawText } from './format.js';

/** With more, nested values stay JSON instead of getting a column each. */
const FLAT_COLUMNS_MAX = 200;

/** RFC 4180. */
export function csvText(rows: readonly object[]): string {
  const columnsOf = (records: Map<string, unknown>[]) => [
    ...new Set(records.flatMap((record) => [...record.keys()])),
  ];
  const flat = rows.map(
    (row) => new Map(leavesOf({ path: [], value: row }).map(({ path, value }) => [pathText(path), value])),
  );
  const records =
    columnsOf(flat).length <= FLAT_COLUMNS_MAX ? flat : rows.map((row) => new Map(Object.entries(row)));
  const columns = columnsOf(records);
  const lines = [columns, ...records.map((record) => columns.map((name) => record.get(name)))];
  return lines.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('');
}

function csvCell(value: unknown): string {
  if (typeof value === 'number') return String(value);
  // Spreadsheets of many countries begin a new cell at a semicolon, even within these quotes.
  const text = printable(rawText(value ?? '')).replace(/(^|;)(?=[\s"]*[=+\-@])/g, "$1'");
  return `"${text.replaceAll('"', '""')}"`;
}

export function shellWord(word: string): string {
  if (/^[\w./:@-][\w./:=@-]*$/.test(word)) return word;
  if (printable(word) === word) return `'${word.replaceAll("'", `'\\''`)}'`;
  // A pasted control character would act on the terminal.
  const bytes = encodeURIComponent(word.toWellFormed()).replaceAll("'", '%27').replaceAll('%', '\\x');
  return `$'${bytes}'`;
}

export interface Command {
  readonly name: string;
  readonly operands?: readonly string[];
  readonly options?: Readonly<Record<string, string | number | boolean | undefined>>;
}

export function commandText({ name, operands = [], options = {} }: Command): string {
  const flags = Object.entries(options).flatMap(([flag, value = false]) => {
    if (value === false) return [];
    return value === true ? [`--${flag}`] : [`--${flag}`, String(value)];
  });
  const words = operands.some((word) => word.startsWith('-'))
    ? [...flags, '--', ...operands]
    : [...operands, ...flags];
  return ['ringfold', name, ...words].map(shellWord).join(' ');
}

/** A value in TypeScript. */
export function literal(value: unknown): string {
  return printable(JSON.stringify(value));
}

/** TypeScript that prints what `items` yields. */
export function printingEach(items: string): string {
  return `for await (const item of ${items}) {\n  console.log(item);\n}`;
}
