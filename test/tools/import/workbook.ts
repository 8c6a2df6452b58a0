import { strToU8, zipSync } from 'fflate';

/** Cell styles, for the attribute `s`. */
export const STYLE = { dateAndTime: 1, zipCode: 2 } as const;

interface WorkbookOptions {
  sharedStrings?: readonly string[];
  date1904?: '1' | 'true';
}

const MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
const RELATIONS = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
const STYLES = `<styleSheet ${MAIN}><numFmts count="1"><numFmt numFmtId="164" formatCode="00000"/></numFmts>
  <cellXfs count="3"><xf numFmtId="0"/><xf numFmtId="22"/><xf numFmtId="164"/></cellXfs></styleSheet>`;

/**
 * An xlsx file as ECMA-376 describes it.
 * @param sheets rows by the name of their sheet; a cell is text, or XML if it begins with `<c`
 */
export function workbook(
  sheets: Readonly<Record<string, readonly (readonly string[])[]>>,
  { sharedStrings = [], date1904 }: WorkbookOptions = {},
): Uint8Array {
  const names = Object.keys(sheets);
  const listed = names.map((name, at) => `<sheet name="${name}" sheetId="${at + 1}" r:id="r${at}"/>`);
  const relations = names.map(
    (_, at) => `<Relationship Id="r${at}" Type="${RELATIONS}/worksheet" Target="worksheets/sheet${at}.xml"/>`,
  );
  const parts = {
    'xl/workbook.xml': `<workbook ${MAIN} xmlns:r="${RELATIONS}"><workbookPr date1904="${date1904 ?? 0}"/><sheets>${listed.join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${relations.join('')}</Relationships>`,
    'xl/styles.xml': STYLES,
    'xl/sharedStrings.xml': `<sst ${MAIN}>${sharedStrings.map((text) => `<si><t>${text}</t></si>`).join('')}</sst>`,
    ...Object.fromEntries(
      Object.values(sheets).map((rows, at) => [`xl/worksheets/sheet${at}.xml`, sheetOf(rows)]),
    ),
  };
  return zipOf(parts);
}

export function zipOf(parts: Readonly<Record<string, string>>): Uint8Array {
  return zipSync(Object.fromEntries(Object.entries(parts).map(([name, text]) => [name, strToU8(text)])));
}

function sheetOf(rows: readonly (readonly string[])[]): string {
  const cellOf = (cell: string) =>
    cell.startsWith('<c') ? cell : `<c t="inlineStr"><is><t>${cell}</t></is></c>`;
  const xml = rows.map((cells) => `<row>${cells.map(cellOf).join('')}</row>`);
  return `<worksheet ${MAIN}><sheetData>${xml.join('')}</sheetData></worksheet>`;
}
