import { Remarks } from '../report/remarks.js';
import { ColumnUse } from '../report/unused-columns.js';

/** What the reader assumed or left out, to be reported to the user. */
export class FileNotes {
  /** The name or path of the mapping that reads the file. Undefined for a file of events. */
  mapping: string | undefined;
  /** The workbook sheet that is read. `otherSheets` lists the remaining sheets that have cells. */
  sheet: string | undefined;
  otherSheets: readonly string[] = [];
  /** The column with the revisions by which a dump is sorted. */
  sortedBy: string | undefined;
  /** Holds the rows of a dump. The write stage reads ahead in them, so it is closed only when the import ends. */
  dump: { close(): void } | undefined;
  readonly columns = new ColumnUse();
  /** The lines taken from the input, including lines that were read ahead and are not imported yet. */
  linesRead = 0;
  /** The field with which an API response announces more pages, such as `"has_more": true`. */
  nextPageMark: string | undefined;
  /** Records outside the table or list that is read. `place` says where the first is, as a phrase that follows "3 rows". */
  unread: { readonly firstLine: number; readonly place: string; count: number } | undefined;
  /** The mapping's time zone. Set once it was applied to a time without a zone. */
  assumedZone: string | undefined;
  /** Remarks about values that the mapping had to guess or leave out. */
  readonly remarks = new Remarks();
  /** The first lines of a table, up to and including the column names. */
  header: string | undefined;

  addUnread(lineNumber: number, place: string): void {
    this.unread ??= { firstLine: lineNumber, place, count: 0 };
    this.unread.count++;
  }
}
