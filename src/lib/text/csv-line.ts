import { printable } from './printable.js';

/**
 * What a spreadsheet would run as a formula. In many countries it begins a new cell at a semicolon or a line end, even
 * within the quotes of a comma-separated cell.
 */
const FORMULA_START = /(^|[;\n])(?=(?:[^\S\n]|")*[=+\-@＝＋－＠])/g;

/**
 * One record of RFC 4180, without its line end. A spreadsheet shows texts as text and numbers as numbers. Control
 * characters other than line feeds are written as escapes, so that the record is safe for a terminal too.
 */
export function csvLine(cells: readonly (string | number)[]): string {
  return cells.map(csvCell).join(',');
}

function csvCell(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = value.split('\n').map(printable).join('\n').replace(FORMULA_START, "$1'");
  return /^'|[",;\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
