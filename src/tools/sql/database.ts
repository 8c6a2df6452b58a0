import { totalmem } from 'node:os';
import type * as DuckDB from '@duckdb/node-api';
import { RingfoldError } from '../../core/errors.js';
import { systemFailureOf } from '../../lib/system/system-failure.js';

export type DuckDBModule = typeof DuckDB;

/** @limit command Percentage of the machine's memory that DuckDB may use in `ringfold sql`. `REQUEST_TOO_LARGE`. With `--mirror`, it uses the disk. */
const MEMORY_PERCENT_MAX = 50;
/** Time that DuckDB has to stop a query after Ctrl-C. Past this limit, the process is killed. */
const INTERRUPT_MS_MAX = 1000;
const INTERRUPT_INTERVAL_MS = 50;

/** The oldest major version of DuckDB that works. npm cannot check it, because it takes every release for a prerelease. */
const DUCKDB_MAJOR_MIN = 2;

/** The only place that loads DuckDB. @throws INVALID_CONFIGURATION if it is not installed, or too old */
async function importDuckDB(): Promise<DuckDBModule> {
  const duckdb = await import('@duckdb/node-api').catch((cause: NodeJS.ErrnoException) => {
    const isMissing = cause.code === 'ERR_MODULE_NOT_FOUND';
    throw unusable(isMissing ? 'is not installed' : `does not load (${String(cause).split('\n')[0]})`, cause);
  });
  const version = duckdb.version().replace(/^v/, '');
  if (Number.parseInt(version, 10) >= DUCKDB_MAJOR_MIN) return duckdb;
  throw unusable(`must have DuckDB ${DUCKDB_MAJOR_MIN}.0 or later, but has ${version}`);
}

function unusable(reason: string, cause?: unknown): RingfoldError {
  const message =
    `\`ringfold sql\` needs the optional package @duckdb/node-api, which ${reason}\n` +
    'Run `npm install @duckdb/node-api@latest` where you installed ringfold, with --global if you used that';
  return new RingfoldError('INVALID_CONFIGURATION', message, { cause });
}

/** A DuckDB in this process. It downloads nothing, and writes no file unless a statement says so. */
export class Database {
  readonly duckdb: DuckDBModule;
  private readonly instance: DuckDB.DuckDBInstance;
  private readonly connections: DuckDB.DuckDBConnection[] = [];

  private constructor(duckdb: DuckDBModule, instance: DuckDB.DuckDBInstance) {
    this.duckdb = duckdb;
    this.instance = instance;
  }

  static async open(): Promise<Database> {
    const duckdb = await importDuckDB();
    const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
    const instance = await duckdb.DuckDBInstance.create(':memory:', {
      autoinstall_known_extensions: 'false',
      autoload_known_extensions: 'false',
      temp_directory: '',
      memory_limit: `${Math.floor((memoryBytes * MEMORY_PERCENT_MAX) / 100)}B`,
    });
    return new Database(duckdb, instance);
  }

  async connect(): Promise<DuckDB.DuckDBConnection> {
    const connection = await this.instance.connect();
    this.connections.push(connection);
    await connection.run("set TimeZone = 'UTC'; set Calendar = 'gregorian'");
    return connection;
  }

  /**
   * Runs work that the signal interrupts. If DuckDB does not stop in time, this kills the process.
   * @param beforeKill deletes temporary files synchronously
   */
  async interruptible<Result>(
    signal: AbortSignal,
    beforeKill: () => void,
    work: () => Promise<Result>,
  ): Promise<Result> {
    const timers: NodeJS.Timeout[] = [];
    // Kill the process with SIGINT, because `process.exit` would wait for DuckDB's thread. Without a listener, the
    // signal ends the process at once.
    const kill = () => {
      beforeKill();
      process.removeAllListeners('SIGINT');
      process.kill(process.pid, 'SIGINT');
    };
    const interrupt = () => {
      for (const connection of this.connections) connection.interrupt();
    };
    const stop = () => {
      // An interrupt between two statements is lost, so it is repeated.
      timers.push(setInterval(interrupt, INTERRUPT_INTERVAL_MS), setTimeout(kill, INTERRUPT_MS_MAX));
      process.once('exit', kill);
      interrupt();
    };
    signal.addEventListener('abort', stop);
    try {
      signal.throwIfAborted();
      return await work();
    } catch (cause) {
      throw signal.aborted ? new RingfoldError('CANCELLED', 'the query was interrupted', { cause }) : cause;
    } finally {
      signal.removeEventListener('abort', stop);
      process.off('exit', kill);
      for (const timer of timers) clearTimeout(timer);
    }
  }

  close(): void {
    for (const connection of this.connections) connection.closeSync();
    this.instance.closeSync();
  }
}

const OUT_OF_MEMORY = /Out of Memory Error|failed to (allocate|pin|offload)|could not allocate/i;

const REMEDIES = {
  load: 'Raise the limit with `set memory_limit`',
  query: 'Select fewer rows or columns',
};

/** Turns DuckDB's errors about memory and disk into ours, and returns others unchanged. */
export function resourceError(cause: unknown, step: keyof typeof REMEDIES, hasMirror: boolean): unknown {
  if (cause instanceof RingfoldError && cause.cause === undefined) return cause;
  if (systemFailureOf(cause)?.kind === 'full')
    return new RingfoldError('STORAGE_FULL', 'the disk is full: free some space on it', { cause });
  if (!(cause instanceof Error) || !OUT_OF_MEMORY.test(cause.message)) return cause;
  const remedy = hasMirror ? '' : ', or add --mirror FILE, which lets DuckDB use the disk';
  const detail = /\(([^()]* used)\)/.exec(cause.message)?.[0] ?? '';
  const message = `${`the ${step} needs more memory than DuckDB may use ${detail}`.trim()}\n${REMEDIES[step]}${remedy}`;
  return new RingfoldError('REQUEST_TOO_LARGE', message, { cause });
}
