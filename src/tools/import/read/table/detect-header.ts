import { RingfoldError } from '../../../../core/errors.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { Columns } from '../../../../sources/columns.js';
import { hasNeededColumns, isRecognised, type NamedMapping } from '../../../../sources/ready/index.js';
import { missingColumnsHint } from '../../../../sources/ready/missing-columns-hint.js';
import type { Line } from '../../../input/line-reader.js';
import { SEPARATORS, type TableRecord, TableRecords } from './table-records.js';
import { hasWrappedHeader, wrappedRowsError } from './wrapped-rows.js';

/** How many lines are searched for the header. Titles, dates and filters may come before it. */
const LINES_ABOVE_MAX = 50;
/** Columns of a table. Past this limit, the file is refused. */
const COLUMNS_MAX = 16_384;
/** Excel reads this line and takes the separator from it. */
const SEPARATOR_LINE = /^"?sep=(.)"?$/i;

/** The structure of a table, and the mapping that reads it. */
export interface Layout {
  readonly separator: string;
  /** The last line of the header. The rows begin after it. */
  readonly headerLine: number;
  readonly columns: Columns;
  readonly chosen: NamedMapping;
}

/**
 * Finds the header and the separator, by searching for column names that a mapping knows.
 * @param mappings in order of preference
 * @throws INVALID_ARGUMENT that shows the columns
 */
export function layoutOf(
  lines: readonly Line[],
  mappings: readonly NamedMapping[],
  fileName: string,
): Layout {
  const beginning = lines.slice(0, LINES_ABOVE_MAX);
  const stated = SEPARATOR_LINE.exec(
    beginning.find(({ text }) => text.trim() !== '')?.text.trim() ?? '',
  )?.[1];
  const tables = (stated === undefined ? SEPARATORS : [stated]).map((separator) => {
    const records = new TableRecords(separator);
    return { separator, records: [...records.add(beginning), ...records.end()] };
  });
  for (const { separator, records } of tables) {
    for (const { cells, lastLineNumber, problem } of records) {
      if (problem !== undefined || cells.length < 2 || cells.length > COLUMNS_MAX) continue;
      // A mapping from `--mapping` is accepted whenever its required columns exist.
      const fits = mappings.length === 1 ? hasNeededColumns : isRecognised;
      const chosen = mappings.find((named) => fits(named, new Columns(cells, named.mapping)));
      if (chosen === undefined) continue;
      return { separator, headerLine: lastLineNumber, columns: new Columns(cells, chosen.mapping), chosen };
    }
  }
  const unreadable = beginning.find(({ isTooLong }) => isTooLong);
  if (unreadable !== undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${fileName} line ${unreadable.number}: ${unreadable.problem}`,
    );
  if (/^\s*<[?!a-z]/i.test(beginning.find(({ text }) => text.trim() !== '')?.text ?? '')) {
    const message = `${fileName}: it is HTML or XML. If it holds a table, open it in a spreadsheet program and save it as .xlsx or CSV`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (hasWrappedHeader(beginning)) throw wrappedRowsError(fileName);
  throw unknownTable(
    tables.map(({ records }) => records),
    mappings,
    fileName,
  );
}

function unknownTable(
  tables: readonly (readonly TableRecord[])[],
  mappings: readonly NamedMapping[],
  fileName: string,
): RingfoldError {
  const rows = tables.flatMap((records) => records.slice(0, 5));
  const header = rows.reduce<readonly string[]>(
    (widest, { cells }) => (cells.length > widest.length ? cells : widest),
    [],
  );
  if (header.length < 2) {
    const message = `${fileName}: unknown format. Set --format jsonl, json, csv or cdnow`;
    return new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (header.length > COLUMNS_MAX)
    return new RingfoldError('INVALID_ARGUMENT', `${fileName}: it has more than ${COLUMNS_MAX} columns`);
  const shown = `its columns are ${shorten(header.join(', '), 300)}`;
  const missingFor = ({ mapping, needs }: NamedMapping) => {
    const columns = new Columns(header, mapping);
    return needs.filter((name) => !columns.has(name));
  };
  // Find a mapping that would fit except for a misspelt --customer-id.
  const meant = mappings.find((named) => {
    const missing = missingFor(named);
    return missing.length === 1 && missing[0] === named.mapping.customerId;
  });
  const needing = mappings.length === 1 ? mappings[0] : meant;
  if (needing !== undefined) {
    const missing = missingFor(needing).map((name) => `"${[name].flat().join('" or "')}"`);
    const message = `${fileName}: the mapping ${needing.name} needs the columns ${missing.join(', ')}; ${shown}`;
    return new RingfoldError('INVALID_ARGUMENT', message);
  }
  const advice = 'Describe them in a file for --mapping, as docs/guides/import-files.md shows';
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${fileName}: unknown kind of table; ${shown}. ${advice}${missingColumnsHint(header, mappings)}`,
  );
}
