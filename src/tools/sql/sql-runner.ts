/**
 * `ringfold sql` copies data into a DuckDB in this process, and runs the queries there. It reads through the client, so
 * the account's rights and masks apply.
 *
 * The tables and their position in the feed change in one transaction (`local-copy.ts`), so a mirror on disk can be
 * updated incrementally. An update applies removals and redactions, and rewrites a file that held erased data. The
 * user's statements cannot change a mirror.
 *
 * DuckDB cannot run in a node, because it is no sandbox: it exceeds its memory limit, can ignore an interrupt, and
 * reads any file of its process.
 */

import { rmSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { DuckDBConnection, DuckDBValue } from '@duckdb/node-api';
import type { Client, ReadableModel } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import { noMaskError } from '../../core/model/mask.js';
import { syncDirectory } from '../../lib/system/directories.js';
import { printable } from '../../lib/text/printable.js';
import { zoneOffsets } from '../../lib/time/time-zone.js';
import { fileError } from '../input/text-file.js';
import { startProgress } from '../terminal/progress.js';
import type { Session } from '../terminal/session.js';
import { Database, resourceError } from './database.js';
import { LocalCopy } from './local-copy.js';
import { partialSaleError } from './masked-sales.js';
import { MIRROR, MirrorFile } from './mirror-file.js';
import {
  leadingMemoryLimits,
  quoted,
  splitSqlStatements,
  tablesNamedIn,
  tablesToLoadFor,
} from './parse-sql.js';
import { type ResultColumn, resultColumn } from './result-values.js';
import {
  CUSTOMER_TABLES,
  createTablesSql,
  FOLLOWING_TABLES,
  SALES_TABLES,
  type TableName,
} from './tables.js';
import { Workspace } from './update-context.js';
import { readsCustomers } from './update-tables.js';

export interface SqlOptions {
  readonly mirror?: string | undefined;
  /** The Parquet file that gets the result of the last statement. */
  readonly output?: string | undefined;
  /** More queries will follow, so all tables are loaded once and then kept up to date. */
  readonly isPrompt: boolean;
}

export interface ResultPrinter {
  rows(columns: readonly ResultColumn[], pages: AsyncIterable<DuckDBValue[][]>): Promise<void>;
  /** The result of EXPLAIN, whose last column is a drawing of several lines. */
  plan: ResultPrinter['rows'];
  written(file: string, rows: number): Promise<void>;
}

/** Runs the user's statements on an up-to-date copy of the cluster's data. */
export class SqlRunner {
  private readonly session: Session;
  private readonly options: SqlOptions;
  private readonly database: Database;
  /** Updates have their own connection, so that the user's settings and temporary tables cannot affect them. */
  private readonly updates: DuckDBConnection;
  private readonly queries: DuckDBConnection;
  private readonly file: MirrorFile | undefined;
  private readonly draftPath: string | undefined;

  private constructor(
    session: Session,
    options: SqlOptions,
    database: Database,
    [updates, queries]: readonly [DuckDBConnection, DuckDBConnection],
    file: MirrorFile | undefined,
  ) {
    this.session = session;
    this.options = options;
    this.database = database;
    this.updates = updates;
    this.queries = queries;
    this.file = file;
    this.draftPath = options.output && `${resolve(options.output)}.${process.pid}.draft`;
  }

  static async use<Result>(
    session: Session,
    options: SqlOptions,
    work: (runner: SqlRunner) => Promise<Result>,
  ) {
    const database = await Database.open();
    // DuckDB creates the files, and they hold customer data, so only their owner may read them.
    const umask = process.umask(0o077);
    let file: MirrorFile | undefined;
    try {
      const connections = [await database.connect(), await database.connect()] as const;
      if (options.mirror === undefined) await connections[0].run(createTablesSql());
      else file = await MirrorFile.at(options.mirror, connections[0]);
      return await work(new SqlRunner(session, options, database, connections, file));
    } finally {
      database.close();
      process.umask(umask);
      file?.deleteTemporaryFiles();
    }
  }

  /** @throws INVALID_ARGUMENT for a wrong statement, CANCELLED, and the errors of the client */
  async run(client: Client, text: string, printer: ResultPrinter, signal: AbortSignal): Promise<void> {
    const { statements } = splitSqlStatements(text);
    if (statements.length === 0) throw new RingfoldError('INVALID_ARGUMENT', 'the query is empty');
    const beforeKill = () => {
      this.deleteDraft();
      this.file?.deleteTemporaryFiles();
    };
    try {
      await this.database.interruptible(signal, beforeKill, async () => {
        await this.check(statements).catch(throwQueryError);
        // The limit is the whole database's, so the load on the other connection obeys it too.
        for (const limit of leadingMemoryLimits(statements))
          await this.queries.run(limit).catch(throwQueryError);
        await this.update(client, text, signal).catch((thrown: unknown) => {
          throw resourceError(thrown, 'load', this.file !== undefined);
        });
        await this.execute(statements, printer, signal).catch(throwQueryError);
      });
    } catch (thrown) {
      throw resourceError(thrown, 'query', this.file !== undefined);
    } finally {
      this.deleteDraft();
      if (this.file !== undefined) await this.queries.run('use memory');
      await this.file?.detach();
    }
  }

  /** Finds typos before the load. Later statements may depend on earlier ones, so only their syntax is checked. */
  private async check(statements: readonly string[]): Promise<void> {
    for (const [at, statement] of statements.entries()) {
      const extracted = await this.queries.extractStatements(statement);
      // With a mirror, check only the syntax: the query may name the user's own views, and a typo wastes no load,
      // because the mirror keeps it.
      if (at === 0 && this.file === undefined) (await extracted.prepare(0)).destroySync();
    }
  }

  private async update(client: Client, text: string, signal: AbortSignal): Promise<void> {
    const { session, file } = this;
    const isKept = file !== undefined || this.options.isPrompt;
    const tables = [...(isKept ? FOLLOWING_TABLES : []), ...tablesToLoadFor(text)];
    if (tables.length === 0) return;
    const callOptions = { ...session.callOptions, signal };
    const model = await client.readableModel(callOptions).catch(emptyModelIfDenied);
    const progress = startProgress(session, 'sql');
    const report = (note: string) => progress.update(0, note);
    const warnings: string[] = [];
    const warn = (warning: string) => warnings.push(printable(warning));
    const work = new Workspace(this.database.duckdb, this.updates, { client, callOptions, report, warn });
    let refusal: RingfoldError | undefined;
    try {
      // A mirror is updated even for a refused query, so that it loses what the account may no longer read.
      if (file === undefined) checkRights(model, tablesNamedIn(text));
      // Other programs read a mirror too, so all its tables must be right.
      const needsSales =
        file !== undefined || tablesToLoadFor(text).some((name) => SALES_TABLES.includes(name));
      const load = async () => {
        await new LocalCopy(work, file).update(model, tables);
        if (model.masked && needsSales) refusal = await partialSaleError(work, model.account);
      };
      await (file === undefined ? load() : file.update(load, warn));
      checkRights(model, tablesNamedIn(text));
      checkMasks(model, text, warn);
    } finally {
      progress.stop();
    }
    for (const warning of warnings) await session.notes.prose(warning);
    if (refusal !== undefined) throw refusal;
    if (file === undefined) return;
    // Queries get the mirror read-only. A statement that changed the mirror would make later answers wrong, or keep
    // data that is erased later.
    await file.attachReadOnly();
    await this.queries.run(`use ${MIRROR}`);
  }

  private async execute(statements: readonly string[], printer: ResultPrinter, signal: AbortSignal) {
    const { output } = this.options;
    for (const [at, statement] of statements.entries()) {
      signal.throwIfAborted();
      if (output !== undefined && at === statements.length - 1)
        await printer.written(output, await this.writeParquet(statement, output));
      else await this.print(statement, printer, signal);
    }
  }

  private async print(statement: string, printer: ResultPrinter, signal: AbortSignal): Promise<void> {
    const { duckdb } = this.database;
    const format = { duckdb, offsetMsAt: await this.sessionOffsets() };
    // DuckDB turns some statements, such as PIVOT, into several.
    const extracted = await this.queries.extractStatements(statement);
    for (let at = 0; at < extracted.count; at++) {
      const prepared = await extracted.prepare(at);
      try {
        if (
          [duckdb.StatementType.LOAD, duckdb.StatementType.UPDATE_EXTENSIONS].includes(prepared.statementType)
        )
          throw new RingfoldError('INVALID_ARGUMENT', NO_EXTENSIONS);
        const result = await prepared.stream();
        try {
          const names = result.deduplicatedColumnNames();
          const columns = names.map((name, place) => resultColumn(format, name, result.columnType(place)));
          const pages = untilAborted(result.yieldRows(), signal);
          if (prepared.statementType === duckdb.StatementType.EXPLAIN) await printer.plan(columns, pages);
          else if (result.returnType === duckdb.ResultReturnType.QUERY_RESULT)
            await printer.rows(columns, pages);
          else for await (const _ of pages);
        } finally {
          result.closeSync();
        }
      } finally {
        prepared.destroySync();
      }
    }
  }

  /** Returns the function that gives the offsets of the session's time zone, or undefined for UTC. */
  private async sessionOffsets() {
    // Assume UTC if this fails. It does in an aborted transaction, which the user may be about to roll back.
    const setting = await this.queries
      .runAndReadAll("select current_setting('TimeZone')")
      .catch(() => undefined);
    const zone = String(setting?.value(0, 0) ?? 'UTC');
    return zone === 'UTC' ? undefined : zoneOffsets(zone);
  }

  /** The file appears only when it is complete. Returns the number of rows. */
  private async writeParquet(query: string, path: string): Promise<number> {
    const draftPath = this.draftPath!;
    // Parquet has no 128-bit integers, and DuckDB would write the sum of a BIGINT column as floating point.
    const described = (await this.queries.runAndReadAll(`describe (${query}\n)`)).getRows();
    const columns = described.map(([name, type], at) => {
      const cast = /^U?HUGEINT$/.test(String(type)) ? '::DECIMAL(38,0)' : '';
      return `#${at + 1}${cast} as "${String(name).replaceAll('"', '""')}"`;
    });
    await this.queries.run(
      `copy (select ${columns.join(', ')} from (${query}\n)) to ${quoted(draftPath)} (format parquet)`,
    );
    const counted = await this.queries.runAndReadAll(
      `select num_rows from parquet_file_metadata(${quoted(draftPath)})`,
    );
    try {
      const handle = await open(draftPath, 'r+');
      await handle.sync().finally(() => handle.close());
      await rename(draftPath, path);
      await syncDirectory(dirname(path));
    } catch (thrown) {
      throw fileError(path, thrown);
    }
    return Number(counted.value(0, 0));
  }

  private deleteDraft(): void {
    if (this.draftPath !== undefined) rmSync(this.draftPath, { force: true });
  }
}

const NO_EXTENSIONS =
  '`ringfold sql` installs and loads no extensions. To use one, open a --mirror in your own DuckDB';

/** Yields the pages, and throws on an abort. It also checks at the end, as an interrupted stream may look complete. */
async function* untilAborted<Page>(pages: AsyncIterable<Page>, signal: AbortSignal): AsyncGenerator<Page> {
  for await (const page of pages) {
    signal.throwIfAborted();
    yield page;
  }
  signal.throwIfAborted();
}

function emptyModelIfDenied(thrown: unknown): ReadableModel {
  const { code, details } = RingfoldError.from(thrown);
  if (code !== 'PERMISSION_DENIED') throw thrown;
  return { account: String(details.account), aggregates: [] };
}

function checkRights(model: ReadableModel, named: readonly TableName[]): void {
  const needsCustomers = named.some((name) => CUSTOMER_TABLES.includes(name));
  if (needsCustomers ? readsCustomers(model) : model.aggregates.length > 0) return;
  const [{ account }, right] = [model, `--read ${CUSTOMER}`];
  const message = `account '${account}' lacks the right ${right}`;
  throw new RingfoldError('PERMISSION_DENIED', message, { details: { account, right } });
}

/** Refuses a query that names an aggregate without a mask. Any other query of `events` or `states` may not need it. */
function checkMasks(
  { aggregates, account }: ReadableModel,
  text: string,
  warn: (text: string) => void,
): void {
  const tables = tablesToLoadFor(text);
  const readsAll = tables.includes('events') || tables.includes('states');
  for (const { type } of aggregates.filter(({ lacksMask }) => lacksMask)) {
    const error = noMaskError(type, account);
    if ((readsAll && text.includes(quoted(type))) || (type === CUSTOMER && tables.includes('customers')))
      throw error;
    if (readsAll) warn(`The ${error.message}.`);
  }
}

/** Rethrows DuckDB's error as INVALID_ARGUMENT. Its text is kept, as it shows the position and suggests names. */
function throwQueryError(cause: unknown): never {
  if (cause instanceof RingfoldError || !(cause instanceof Error)) throw cause;
  const message = cause.message.replace(/^Failed to extract statements: /, '').replaceAll('\n\n', '\n');
  throw new RingfoldError('INVALID_ARGUMENT', message.trimEnd(), { cause });
}
