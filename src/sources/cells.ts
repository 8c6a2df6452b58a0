/** Finds an email address in a cell. The lookbehind keeps the search linear on a long cell. */
export const EMAIL = /(?<![^\s<>(),;:"])[^\s<>(),;:"]+@[^\s<>(),;:"]+/;
/** Spreadsheets put an apostrophe before values that should stay text. Shops do so for zips and phone numbers. */
const TEXT_MARK = /^'(?=[-+=@\d])/;
const TEXT_FORMULA = /^="(.*)"$/;
/** Large numbers as spreadsheets show them. */
const EXPONENT = /^(\d)(?:[.,](\d{1,40}))?E\+(\d{1,2})$/i;
const FORMULA_ERROR = /^#(?:N\/A|NV|NAME\?|(?:REF|VALUE|NUM|NULL|DIV\/0|SPILL|WERT|BEZUG)!)$/;
const NEEDS_CLEANING = /^'|[^ -~]/;

/** The text that stands for a workbook's cell whose formula has no saved result. */
export const NOT_CALCULATED = '#NOT_CALCULATED!';

/** An unreadable cell. The message is shown after the cell's text: `"maybe" is neither yes nor no`. */
export class CellError extends Error {}

/** Returns a cell's text with composed letters (NFC) and with plain spaces in place of no-break spaces. */
export function textOf(cell: string): string {
  if (!NEEDS_CLEANING.test(cell)) return cell.trim();
  return cell
    .normalize('NFC')
    .replace(/[\u00a0\u202f]/g, ' ')
    .replace(TEXT_MARK, '')
    .trim();
}

/** Takes off what a spreadsheet puts around a code. */
export function plainCode(text: string): string {
  return (TEXT_FORMULA.exec(text)?.[1] ?? text)
    .replace(/^'/, '')
    .replace(/^(\d+)[.,]0$/, '$1')
    .trim();
}

/** Reads an id, a zip or a phone number, and undoes a spreadsheet's number formatting. @throws CellError */
export function codeOf(text: string): string {
  const plain = plainCode(text);
  if (FORMULA_ERROR.test(plain))
    throw new CellError('is the error of a formula: correct it in the spreadsheet');
  const parts = EXPONENT.exec(plain);
  if (parts === null) return plain;
  const [, first, digits = '', exponent] = parts as unknown as [string, string, ...string[]];
  const { length } = digits.replace(/0+$/, '');
  // 6.01E+02 is 601, but 6.01E+12 may have been any of ten billion ids.
  if (Number(exponent) > digits.length || length > Number(exponent)) {
    throw new CellError(
      'lost its last digits in a spreadsheet: export the file again and import it without opening it there',
    );
  }
  return first + digits.slice(0, Number(exponent));
}
