/** Text for other programs. Customers' data stays data in each of them. */

import { TraitColumns } from '../src/core/shop/trait-columns.js';
import { csvLine } from '../src/lib/text/csv-line.js';
import { leavesOf, pathText, printable, rawText } from './format.js';

/** With more, nested values stay JSON instead of getting a column each. */
const FLAT_COLUMNS_MAX = 200;

/** The key of a row's traits, which get columns after those of its fields. No field of the data can have it. */
export const TRAITS = Symbol('traits');
const traitsOf = (row: { [TRAITS]?: Record<string, unknown> }) => row[TRAITS];
/** The key of an object whose fields get the last columns. */
export const AFTER_TRAITS = Symbol('after traits');
const lastRecord = (row: { [AFTER_TRAITS]?: object }) => nestedRecord(row[AFTER_TRAITS] ?? {});

/** RFC 4180, a line at a time. A million flattened rows, or their text, would not fit into a page's memory. */
export function* csvLines(rows: readonly object[]): Generator<string> {
  const columnsOf = (recordOf: typeof flatRecord) => {
    const names = new Set<string>();
    for (const row of rows) for (const name of recordOf(row).keys()) names.add(name);
    return [...names];
  };
  const flatColumns = columnsOf(flatRecord);
  const isFlat = flatColumns.length <= FLAT_COLUMNS_MAX;
  const columns = isFlat ? flatColumns : columnsOf(nestedRecord);
  const traits = new TraitColumns();
  for (const row of rows) traits.add(Object.keys(traitsOf(row) ?? {}));
  const lastColumns = columnsOf(lastRecord);
  yield lineOf([...columns, ...traits.heads, ...lastColumns]);
  for (const row of rows) {
    const record = isFlat ? flatRecord(row) : nestedRecord(row);
    yield lineOf([
      ...columns.map((name) => record.get(name)),
      ...traits.cellsOf(traitsOf(row)),
      ...lastColumns.map((name) => lastRecord(row).get(name)),
    ]);
  }
}

function flatRecord(row: object): Map<string, unknown> {
  return new Map(leavesOf({ path: [], value: row }).map(({ path, value }) => [pathText(path), value]));
}

function nestedRecord(row: object): Map<string, unknown> {
  return new Map(Object.entries(row));
}

function lineOf(cells: readonly unknown[]): string {
  return `${csvLine(cells.map(cellOf))}\r\n`;
}

/** A text is on one line, as the console shows it. */
function cellOf(value: unknown): string | number {
  return typeof value === 'number' ? value : printable(rawText(value ?? ''));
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
