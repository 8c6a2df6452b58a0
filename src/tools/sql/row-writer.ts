import { jsonText, type Workspace } from './update-context.js';

/** Rows per batch. A larger batch would outlive the young generation of the garbage collector. */
const BATCH_ROWS = 512;
/** Batches are collected until their texts total about this length, and then inserted with one statement. */
const TEXT_LENGTH_MAX = 8 * 1024 * 1024;
/** The approximate length of a number, or of the quotes and comma around a text. */
const CELL_LENGTH = 8;
/** Separates the cells of a JSON column. JSON never has this character unescaped. */
const SEPARATOR = '\x1f';

/** A cell of type `JSON` is its text, and is never absent. One of type `TIMESTAMPTZ` is milliseconds since 1970. */
export type Cell = string | number | boolean | undefined;
export type Columns = readonly (readonly [name: string, type: string, ...rest: string[]])[];

/**
 * Adds many rows to a table, in their order. A batch crosses to DuckDB as one text for each column, because an appender's
 * call for each cell costs more. The texts go through a temporary table: DuckDB is slow to unpack a parameter.
 */
export class RowWriter {
  readonly #work: Workspace;
  readonly #table: string;
  readonly #types: readonly string[];
  readonly #batches: string[][] = [];
  #columns: Cell[][];
  #textLength = 0;

  constructor(work: Workspace, table: string, columns: Columns) {
    this.#work = work;
    this.#table = table;
    this.#types = columns.map(([, type]) => type);
    this.#columns = columns.map(() => []);
  }

  /** Makes an empty temporary table, and returns its writer. */
  static async ofNewTable(work: Workspace, table: string, columns: Columns): Promise<RowWriter> {
    const definitions = columns.map(([name, type]) => `${name} ${type}`);
    await work.run(`create or replace temp table ${table} (${definitions.join(', ')})`);
    return new RowWriter(work, table, columns);
  }

  /** The caller should now await `write`. */
  get isFull(): boolean {
    return this.#textLength >= TEXT_LENGTH_MAX;
  }

  add(row: readonly Cell[]): void {
    for (let at = 0; at < row.length; at++) {
      const cell = row[at];
      this.#columns[at]!.push(cell);
      this.#textLength += typeof cell === 'string' ? CELL_LENGTH + cell.length : CELL_LENGTH;
    }
    if (this.#columns[0]!.length === BATCH_ROWS) this.#pack();
  }

  /** Inserts the rows that were added since the last call. */
  async write(): Promise<void> {
    if (this.#columns[0]!.length > 0) this.#pack();
    if (this.#batches.length === 0) return;
    this.#textLength = 0;
    const definitions = this.#types.map((_, at) => `text_${at} VARCHAR`);
    const cells = this.#types.map((type, at) => cellsSql(type, `text_${at}`));
    await this.#work.run(`create temp table packed (${definitions.join(', ')})`);
    await this.#work.insert('packed', this.#batches.splice(0));
    await this.#work.run(
      `insert into ${this.#table} select ${cells.join(', ')} from packed; drop table packed`,
    );
  }

  #pack(): void {
    this.#batches.push(
      this.#columns.map((cells, at) =>
        this.#types[at] === 'JSON' ? cells.join(SEPARATOR) : jsonText(cells),
      ),
    );
    this.#columns = this.#columns.map(() => []);
  }
}

function cellsSql(type: string, text: string): string {
  if (type === 'JSON') return `unnest(string_split(${text}, '${SEPARATOR}'))`;
  // Use `make_timestamptz`, because a cast from `epoch_ms` would cost a calendar lookup for each row.
  if (type === 'TIMESTAMPTZ') return `make_timestamptz(${cellsSql('BIGINT', text)} * 1000)`;
  return `unnest(from_json(${text}, '["${type}"]'))`;
}
