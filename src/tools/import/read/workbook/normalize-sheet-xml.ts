/**
 * Rewrites the forms of SpreadsheetML (ECMA-376) that read-excel-file would misread or drop into forms that it reads
 * correctly. The XML is handled as Latin-1, which leaves every byte as it is.
 */
import { setImmediate } from 'node:timers/promises';
import { NOT_CALCULATED } from '../../../../sources/cells.js';
import { workbookError } from './archive.js';

/**
 * Cells of a workbook, counted as rows times columns. Past this limit, the file is refused. Delete stray cells, or
 * save the sheet as CSV.
 * The library fills the whole rectangle, however few of its cells have values.
 */
const CELLS_MAX = 50_000_000;
const ROWS_MAX = 1_048_576;
const SLICE_BYTES = 1024 * 1024;
const SHEET_START = /<(?:\w+:)?worksheet[\s>]/;
const SHEET_END = /<\/(?:\w+:)?worksheet>\s*$/;
/** The start of a row; or the start of a cell with its formula and its value. */
const ROW_OR_CELL =
  /<((?:\w+:)?)(?:row(\s[^<>]*|\/)?>|c(\s[^<>]*|\/)?>(\s*<(?:\w+:)?f\b[^<>]*>(?:[^<]*<\/(?:\w+:)?f>)?)?(?:\s*<(?:\w+:)?v(?:\s[^<>/]*)?>([^<]*)<\/(?:\w+:)?v>)?)/g;
const ATTRIBUTES = { r: /\sr=["'](\w+)/, s: /\ss=["'](\d+)/, t: /\st=["'](\w+)/ };

/** @throws INVALID_ARGUMENT for sheets that are truncated or too large */
export async function normalizedParts(
  parts: ReadonlyMap<string, Buffer>,
  fileName: string,
  stopped: AbortSignal,
): Promise<Record<string, Uint8Array>> {
  const widths = digitWidthsOf(parts.get('xl/styles.xml')?.toString('latin1') ?? '');
  const plain: Record<string, Uint8Array> = Object.fromEntries(parts);
  let cellCount = 0;
  for (const [name, xml] of parts) {
    if (!SHEET_START.test(xml.toString('latin1', 0, 1000))) continue;
    if (!SHEET_END.test(xml.subarray(-100).toString('latin1')))
      throw workbookError(fileName, 'the workbook is damaged: copy or download it again');
    const sheet = new SheetNormalizer(widths);
    const slices: Buffer[] = [];
    for (let start = 0, end = 0; start < xml.length; start = end) {
      end = xml.indexOf('row>', start + SLICE_BYTES) + 4;
      if (end < start + SLICE_BYTES) end = xml.length;
      slices.push(Buffer.from(sheet.rewrite(xml.toString('latin1', start, end)), 'latin1'));
      if (cellCount + sheet.cellCount > CELLS_MAX || sheet.rowCount > ROWS_MAX) {
        const reason = `its sheets span more than ${CELLS_MAX.toLocaleString('en-US')} cells: delete stray cells far from the table, or save the sheet as CSV`;
        throw workbookError(fileName, reason);
      }
      await setImmediate(undefined, { signal: stopped });
    }
    cellCount += sheet.cellCount;
    plain[name] = Buffer.concat(slices);
  }
  // LibreOffice writes `true`, but the library expects `1`.
  const workbook = parts.get('xl/workbook.xml')!.toString('latin1');
  plain['xl/workbook.xml'] = Buffer.from(workbook.replace(/date1904=["']true["']/, 'date1904="1"'), 'latin1');
  return plain;
}

class SheetNormalizer {
  rowCount = 0;
  readonly #widths: readonly number[];
  #row = 0;
  #column = 0;
  #lastRowWithValue = 0;
  #lastColumnWithValue = 0;

  constructor(widths: readonly number[]) {
    this.#widths = widths;
  }

  get cellCount(): number {
    return this.#lastRowWithValue * this.#lastColumnWithValue + this.rowCount;
  }

  rewrite(xml: string): string {
    return xml.replace(ROW_OR_CELL, (tag: string, prefix: string, row = '', cell = '', formula, value) => {
      if (tag[prefix.length + 1] === 'c') return this.#cell(prefix, cell, formula !== undefined, value);
      this.#row = Number(ATTRIBUTES.r.exec(row)?.[1]) || this.#row + 1;
      this.#column = 0;
      this.rowCount = Math.max(this.rowCount, this.#row);
      return `<${prefix}row r="${this.#row}"${row.endsWith('/') ? '/' : ''}>`;
    });
  }

  #cell(prefix: string, attributes: string, hasFormula: boolean, written: string | undefined): string {
    // A cell without an address follows the one before it.
    const address = ATTRIBUTES.r.exec(attributes)?.[1];
    this.#column = address === undefined ? this.#column + 1 : columnOf(address);
    if (attributes.endsWith('/')) return '';
    this.#lastRowWithValue = Math.max(this.#lastRowWithValue, this.#row);
    this.#lastColumnWithValue = Math.max(this.#lastColumnWithValue, this.#column);
    const style = ATTRIBUTES.s.exec(attributes)?.[1];
    let type = ATTRIBUTES.t.exec(attributes)?.[1] ?? 'n';
    let value = written;
    if (hasFormula && type !== 'inlineStr' && (type === 'str' ? value === undefined : !value))
      [type, value] = ['str', NOT_CALCULATED];
    else if (type === 'e') type = 'str';
    else if (type === 'd' && /T[\d:.]+$/.test(value?.slice(0, 40) ?? '')) value += 'Z';
    else if (type === 'n' && /^\d+$/.test(value ?? ''))
      value = value!.padStart(this.#widths[Number(style)] ?? 0, '0');
    const start = `<${prefix}c r="${lettersOf(this.#column)}${this.#row}"${style ? ` s="${style}"` : ''}${type === 'n' ? '' : ` t="${type}"`}>`;
    return value === undefined ? start : `${start}<${prefix}v>${value}</${prefix}v>`;
  }
}

/**
 * Returns the number of digits that each cell style shows. A zip code in the format `00000` is stored without its
 * leading zeros.
 */
function digitWidthsOf(styles: string): number[] {
  const formats = new Map<string | undefined, number>();
  const idOf = (tag: string) => /\snumFmtId="(\d+)"/.exec(tag)?.[1];
  for (const [tag] of styles.matchAll(/<(?:\w+:)?numFmt\s[^<>]*>/g))
    formats.set(idOf(tag), /\sformatCode="(0{2,30})"/.exec(tag)?.[1]?.length ?? 0);
  const cellStyles = styles.slice(styles.indexOf('cellXfs'));
  return Array.from(cellStyles.matchAll(/<(?:\w+:)?xf\b[^<>]*>/g), ([tag]) => formats.get(idOf(tag)) ?? 0);
}

/** Returns the column number of a cell address: 28 for `AB7`. */
function columnOf(address: string): number {
  let column = 0;
  for (let at = 0; at < 4 && address.charCodeAt(at) >= 65; at++)
    column = column * 26 + (address.charCodeAt(at) % 32);
  return column;
}

function lettersOf(column: number): string {
  return column === 0
    ? ''
    : lettersOf(Math.floor((column - 1) / 26)) + String.fromCharCode(65 + ((column - 1) % 26));
}
