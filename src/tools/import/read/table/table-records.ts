import Papa from 'papaparse';
import type { Line } from '../../../input/line-reader.js';
import { type QuoteScan, scanQuotes, withoutSpacesAroundQuotes } from './quotes.js';

export const SEPARATORS = [',', ';', '\t', '|'] as const;

/** A row of a table. Its cells may contain line breaks. */
export interface TableRecord {
  /** The number of its first line, starting at 1. */
  readonly lineNumber: number;
  readonly lastLineNumber: number;
  readonly cells: readonly string[];
  /** The text as it appears in the file. */
  readonly text: string;
  /** Why it cannot be used. */
  readonly problem?: string;
  /** The text is only the beginning of the row, or could not be decoded. */
  readonly isPartial?: boolean;
  readonly mayBeCutOff: boolean;
}

/**
 * Without a bound, a quote that is never closed would swallow the rest of the file.
 * @limit import Length of a row with line breaks in its cells. Its first line is refused, as if a quote were never
 * closed.
 */
const RECORD_LENGTH_MAX = 1024 * 1024;
const CODE_FENCE = /^```\w*$/;
const NEVER_CLOSED = 'a quote in it is never closed; a quote inside of quotes is written twice';
const CUT_OFF =
  'it lacks cells and a line end, so the file seems to be cut off. Export it again, or end the line if it is whole';

/** Counts for the lines that continue a quoted cell. They show whether its quote was left open by mistake. */
interface Continuation {
  length: number;
  separators: number;
  strayQuotes: number;
  /** Lines that would also pass for rows of their own. */
  rowLikes: number;
}

/**
 * Joins the lines of a table to rows and splits these into cells. Empty rows are left out.
 *
 * A row that is valid by RFC 4180 is always read as such. Only an invalid row of several lines is suspected of a quote
 * that was never closed: then its first line is refused, and the lines after it are read as rows. Running sums keep the
 * time linear however often that happens.
 */
export class TableRecords {
  readonly #separator: string;
  readonly #columnCount: number | undefined;
  readonly #parser: Papa.Parser;
  /** The first line of a row whose quote is open. */
  #first: { line: Line; scan: QuoteScan } | undefined;
  /** The lines after `#first`, starting at index `#next`. Only the last of them can close the quote. */
  #waiting: { line: Line; adds: Continuation }[] = [];
  #next = 0;
  #sums = noContinuation();

  /** @param columnCount undefined while it is not known */
  constructor(separator: string, columnCount?: number) {
    this.#separator = separator;
    this.#columnCount = columnCount;
    this.#parser = new Papa.Parser({ delimiter: separator, newline: '\n' });
  }

  /** Returns the rows that these lines complete. */
  add(lines: readonly Line[]): TableRecord[] {
    const records: TableRecord[] = [];
    for (const line of lines) {
      if (line.isTooLong) while (this.#first !== undefined) this.#giveUp(records);
      if (this.#first === undefined) this.#begin(line, records);
      else this.#continue(line, records);
    }
    return records;
  }

  /** Returns the remaining rows at the end of the file. */
  end(): TableRecord[] {
    const records: TableRecord[] = [];
    while (this.#first !== undefined) this.#giveUp(records);
    return records;
  }

  #begin(line: Line, records: TableRecord[]): void {
    // A table copied from a chat or a README may be inside a code fence.
    if (CODE_FENCE.test(line.text)) return;
    const mayOpen = line.text.includes('"') && !line.isTooLong;
    const scan = mayOpen ? scanQuotes(line.text, this.#separator, false) : undefined;
    if (scan?.isOpen) this.#first = { line, scan };
    else this.#push([line], records);
  }

  #continue(line: Line, records: TableRecord[]): void {
    const { separators, strayQuotes, isOpen } = scanQuotes(line.text, this.#separator, true);
    const adds = {
      length: line.text.length + 1,
      separators,
      strayQuotes,
      rowLikes: this.#isRowLike(line.text) ? 1 : 0,
    };
    this.#waiting.push({ line, adds });
    this.#addToSums(adds, 1);
    while (this.#first !== undefined && this.#hasSwallowedRows(this.#first.scan, isOpen))
      this.#giveUp(records);
    if (this.#first === undefined || isOpen || this.#waiting.length === 0) return;
    this.#push(
      [this.#first.line, ...this.#waiting.slice(this.#next).map((waiting) => waiting.line)],
      records,
    );
    this.#first = undefined;
    this.#waiting = [];
    this.#next = 0;
    this.#sums = noContinuation();
  }

  #hasSwallowedRows(first: QuoteScan, isOpen: boolean): boolean {
    const { length, separators, strayQuotes, rowLikes } = this.#sums;
    if (length > RECORD_LENGTH_MAX) return true;
    if (this.#columnCount === undefined || length === 0) return false;
    const cellCount = 1 + first.separators + separators;
    if (isOpen && cellCount > this.#columnCount) return true;
    const isInvalid = first.strayQuotes + strayQuotes > 0 || (!isOpen && cellCount !== this.#columnCount);
    return isInvalid && rowLikes > 0;
  }

  /** Whether a line has the cells of a whole row. */
  #isRowLike(text: string): boolean {
    const count = this.#columnCount;
    return count !== undefined && text.split(this.#separator, count).length === count;
  }

  /** Refuses the line whose quote is never closed, and reads the lines after it up to the next open quote. */
  #giveUp(records: TableRecord[]): void {
    this.#push([this.#first!.line], records, NEVER_CLOSED);
    this.#first = undefined;
    while (this.#first === undefined && this.#next < this.#waiting.length) {
      const { line, adds } = this.#waiting[this.#next++]!;
      this.#addToSums(adds, -1);
      this.#begin(line, records);
    }
    if (this.#next * 2 >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#next);
      this.#next = 0;
    }
  }

  #addToSums(adds: Continuation, sign: 1 | -1): void {
    this.#sums.length += sign * adds.length;
    this.#sums.separators += sign * adds.separators;
    this.#sums.strayQuotes += sign * adds.strayQuotes;
    this.#sums.rowLikes += sign * adds.rowLikes;
  }

  #push(lines: readonly Line[], records: TableRecord[], ownProblem?: string): void {
    const text = lines.length === 1 ? lines[0]!.text : lines.map((line) => line.text).join('\n');
    const plain = text.includes('"') ? withoutSpacesAroundQuotes(text, this.#separator) : text;
    const [row = []] = this.#parser.parse(plain, 0, false).data as string[][];
    const cells = row.map((cell) => cell.trim());
    const unreadable = lines.find((line) => line.problem !== undefined);
    if (unreadable === undefined && ownProblem === undefined && cells.every((cell) => cell === '')) return;
    const isCutOff = !lines.at(-1)!.terminated && cells.length < (this.#columnCount ?? 0);
    const problem = unreadable?.problem ?? ownProblem ?? (isCutOff ? CUT_OFF : undefined);
    const isPartial = unreadable !== undefined || problem === CUT_OFF;
    const [lineNumber, lastLineNumber] = [lines[0]!.number, lines.at(-1)!.number];
    const mayBeCutOff = problem === undefined && !lines.at(-1)!.terminated && !text.endsWith('"');
    records.push({ lineNumber, lastLineNumber, cells, text, problem, isPartial, mayBeCutOff });
  }
}

function noContinuation(): Continuation {
  return { length: 0, separators: 0, strayQuotes: 0, rowLikes: 0 };
}
