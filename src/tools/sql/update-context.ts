import type { DuckDBAppender, DuckDBConnection, DuckDBValue } from '@duckdb/node-api';
import type { CallOptions, Client } from '../../client/types.js';
import type { DuckDBModule } from './database.js';

/** Rows that are looked up in the cluster together. */
const PAGE_ROWS = 2000;
/**
 * Time that `ringfold sql` waits for a lookup, or for the next events. Past this limit, it exits with code 5.
 * `--deadline` changes it. A lookup may have to fold a very long stream first.
 */
const LOOKUP_DEADLINE_MS = 120_000;
/** Matches an escaped backslash or lone surrogate in JSON. Old events may have the latter, which DuckDB refuses. */
const ESCAPE = /\\(?:\\|ud[89a-f][0-9a-f]{2})/g;

export interface Source {
  readonly client: Client;
  readonly callOptions: CallOptions;
  /** Reports progress. */
  report(note: string): void;
  /** Reports that a table is incomplete. */
  warn(text: string): void;
}

/** The connection and the client that the steps of one update share. */
export class Workspace {
  readonly duckdb: DuckDBModule;
  readonly source: Source;
  /** For calls with a single answer. */
  readonly lookupOptions: CallOptions & { readonly deadlineMs: number };
  private readonly connection: DuckDBConnection;

  constructor(duckdb: DuckDBModule, connection: DuckDBConnection, source: Source) {
    this.duckdb = duckdb;
    this.connection = connection;
    this.source = source;
    this.lookupOptions = {
      ...source.callOptions,
      deadlineMs: source.callOptions.deadlineMs ?? LOOKUP_DEADLINE_MS,
    };
  }

  /** Returns the number of rows that the last statement changed. */
  async run(sql: string, values?: DuckDBValue[]): Promise<number> {
    this.source.callOptions.signal?.throwIfAborted();
    return (await this.connection.run(sql, values)).rowsChanged;
  }

  async rows<Row extends unknown[]>(sql: string): Promise<Row[]> {
    return (await this.connection.runAndReadAll(sql)).getRows() as Row[];
  }

  /** Yields a query's rows in pages. Other statements may run in between, unlike with a streamed result. */
  async *pages<Row extends unknown[]>(sql: string): AsyncGenerator<Row[]> {
    await this.run(
      `create or replace temp table paged as select row_number() over () as place, * from (${sql})`,
    );
    for (let done = 0; ; done += PAGE_ROWS) {
      const range = `place > ${done} and place <= ${done + PAGE_ROWS}`;
      const page = await this.rows<Row>(`select * exclude (place) from paged where ${range} order by place`);
      if (page.length > 0) yield page;
      if (page.length < PAGE_ROWS) return;
    }
  }

  /** Adds rows of texts to a temporary table. */
  async insert(table: string, rows: readonly (readonly (string | null)[])[]): Promise<void> {
    await this.append(`temp.main.${table}`, (appender) => {
      for (const row of rows) {
        for (const cell of row) appendText(appender, cell);
        appender.endRow();
      }
    });
  }

  /** @param table its name, or `catalog.schema.name` */
  async append(table: string, fill: (appender: DuckDBAppender) => void | Promise<void>): Promise<void> {
    const [name, schema, catalog] = table.split('.').reverse();
    const appender = await this.connection.createAppender(name!, schema, catalog);
    try {
      await fill(appender);
      appender.flushSync();
    } finally {
      appender.clear();
      appender.closeSync();
    }
  }
}

export function appendText(appender: DuckDBAppender, text: string | null | undefined): void {
  if (typeof text === 'string') appender.appendVarchar(text);
  else appender.appendNull();
}

export function jsonText(value: unknown): string {
  const text = JSON.stringify(value ?? null);
  return text.includes('\\ud')
    ? text.replace(ESCAPE, (found) => (found === '\\\\' ? found : '\ufffd'))
    : text;
}
