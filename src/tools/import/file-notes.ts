import { ColumnUse } from './reconciliation/column-use.js';
import { Remarks } from './reconciliation/remarks.js';

/** What reading a file took for granted or left out, for the user to know. */
export class FileNotes {
  /** The name or path of the mapping that reads the file. Undefined for a file of events. */
  mapping: string | undefined;
  /** The sheet of a workbook that is read, and those with cells that are not. */
  sheet: string | undefined;
  otherSheets: readonly string[] = [];
  readonly columns = new ColumnUse();
  /** The lines that were taken from the input. The import is behind by what it has read ahead. */
  linesRead = 0;
  /** The file is a page of an API's answer that says that more pages follow. */
  hasMorePages = false;
  /** Further lists of records in a JSON file, which are not read. */
  otherLists: readonly string[] = [];
  /** The first line that was read as Windows-1252, since it is no UTF-8. */
  legacyLine: number | undefined;
  /** The time zone of a mapping, once a time was read in it that names none. */
  assumedZone: string | undefined;
  /** What the mapping had to decide about records. */
  readonly remarks = new Remarks();
  /** The lines of a table up to the names of its columns. */
  header: string | undefined;
}
