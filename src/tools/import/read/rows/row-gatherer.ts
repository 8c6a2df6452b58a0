import { RingfoldError } from '../../../../core/errors.js';
import { Spool } from './spool.js';

/** Rows of one order. Past this limit, the order is refused. */
export const ROWS_OF_RECORD_MAX = 10_000;
/**
 * Records in a file whose related rows are not adjacent. Past this limit, the error is `INVALID_ARGUMENT`. Sort the
 * file: a sorted file can have any number.
 */
const GATHERED_RECORDS_MAX = 2_000_000;

/** A row of a table, or a JSON object. */
export interface Row {
  /** The number of its first line, starting at 1. */
  readonly lineNumber: number;
  /** The text as it appears in the file. */
  readonly text: string;
  readonly cells: readonly string[];
  /** Why it cannot be used. */
  readonly problem?: string;
  /** The text is only the beginning of the row, or could not be decoded. */
  readonly isPartial?: boolean;
  /** The table ends in the last cell of this row, without a closing quote or a line end. */
  readonly mayBeCutOff?: boolean;
}

/** Adjacent rows with the same record name, such as an order number. */
export type Run = readonly Row[];

export interface GatheredRecord {
  /** Rows beyond the limit are counted but not kept. */
  readonly rows: readonly Row[];
  readonly rowCount: number;
}

/**
 * Divides the runs with one name among records. Returns the indexes of each record's runs; the first record has run 0.
 */
export type Splitter = (runs: readonly Run[]) => number[][];

type SpooledRow = [
  lineNumber: number,
  text: string,
  cells: readonly string[],
  problem?: string,
  isPartial?: boolean,
];

/**
 * Groups rows by their record's name, such as an order number, wherever they are in the file. The rows wait in a spool.
 */
export class RowGatherer {
  readonly #split: Splitter;
  readonly #recordsMax: number;
  readonly #spool = new Spool();
  readonly #firstRunByName = new Map<string, number>();
  /** For each record with several runs, maps the number of its first run to the numbers of all. */
  readonly #runsByFirst = new Map<number, number[]>();
  readonly #rowCounts: number[] = [];
  /** For each run, whether it belongs to a record that began in an earlier run. */
  readonly #continues: boolean[] = [];
  readonly #alreadySplit = new Set<number>();
  #open: { name: string; id: string; rows: Row[]; rowCount: number } | undefined;

  constructor(split: Splitter, recordsMax = GATHERED_RECORDS_MAX) {
    this.#split = split;
    this.#recordsMax = recordsMax;
  }

  /** The first rows of the first record, and whether another record has started since. */
  get beginning(): { rows: Run; isClosed: boolean } {
    const isClosed = this.#rowCounts.length > 0;
    return { rows: isClosed ? this.#run(0) : (this.#open?.rows ?? []), isClosed };
  }

  /**
   * Whether the gatherer has no room for a record with this name. The caller then reads it out and starts a new one.
   * @throws INVALID_ARGUMENT if it is full and the file is unsorted, because a record could then be split
   */
  isFullFor(name: string): boolean {
    const isNew = name !== '' && name !== this.#open?.name && !this.#firstRunByName.has(name);
    if (!isNew || this.#firstRunByName.size + 1 < this.#recordsMax) return false;
    if (this.#runsByFirst.size === 0) return true;
    const message = `the file has more than ${this.#recordsMax} records, and their rows are not adjacent. Sort it by the column that names the record`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }

  /**
   * @param name empty for a row that continues the one above
   * @param id the shop's internal id, if the row has one. Another id begins a run, because two orders may share a name.
   */
  add(row: Row, name: string, id = ''): void {
    const hasOtherId = id !== '' && id !== (this.#open?.id || id);
    if (name !== '' && (name !== this.#open?.name || hasOtherId)) this.#endRun();
    this.#open ??= { name, id, rows: [], rowCount: 0 };
    if (this.#open.rowCount++ < ROWS_OF_RECORD_MAX) this.#open.rows.push(row);
  }

  #run(number: number): Run {
    return (JSON.parse(this.#spool.read(number)) as SpooledRow[]).map(rowOf);
  }

  /** The records in the order of their first rows. */
  *records(): Generator<GatheredRecord> {
    this.#endRun();
    for (let first = 0; first < this.#rowCounts.length; first++) {
      if (!this.#continues[first]) yield this.#recordAt(first);
    }
  }

  close(): void {
    this.#spool.close();
  }

  #recordAt(first: number): GatheredRecord {
    const numbers = this.#runsByFirst.get(first) ?? [first];
    const rowCount = numbers.reduce((sum, number) => sum + this.#rowCounts[number]!, 0);
    if (rowCount > ROWS_OF_RECORD_MAX) return { rows: this.#run(first), rowCount };
    const runs = numbers.map((number) => this.#run(number));
    if (runs.length === 1 || this.#alreadySplit.has(first)) return { rows: runs.flat(), rowCount };
    for (const indexes of this.#split(runs)) {
      const part = indexes.map((index) => numbers[index]!);
      this.#runsByFirst.set(part[0]!, part);
      this.#alreadySplit.add(part[0]!);
      this.#continues[part[0]!] = false;
    }
    return this.#recordAt(first);
  }

  #endRun(): void {
    if (this.#open === undefined) return;
    const { name, rows, rowCount } = this.#open;
    this.#open = undefined;
    const number = this.#rowCounts.length;
    const first = this.#firstRunByName.get(name);
    this.#spool.add(JSON.stringify(rows.map(spooledRow)));
    this.#rowCounts.push(rowCount);
    this.#continues.push(first !== undefined);
    // Copy the name, because a slice would keep the whole chunk of the file in memory.
    if (first === undefined) this.#firstRunByName.set(Buffer.from(name).toString(), number);
    else if (this.#runsByFirst.has(first)) this.#runsByFirst.get(first)!.push(number);
    else this.#runsByFirst.set(first, [first, number]);
  }
}

export function rowOf([lineNumber, text, cells, problem, isPartial]: SpooledRow): Row {
  return { lineNumber, text, cells, problem, isPartial };
}

export function spooledRow({ lineNumber, text, cells, problem, isPartial }: Row): SpooledRow {
  return problem === undefined
    ? [lineNumber, text, cells]
    : [lineNumber, text, cells, problem, isPartial ?? false];
}
