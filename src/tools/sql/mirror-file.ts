import { existsSync, rmSync } from 'node:fs';
import { chmod, constants, copyFile, open, readdir, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { RingfoldError } from '../../core/errors.js';
import { freeBytesOf, syncDirectory } from '../../lib/system/directories.js';
import { fileError } from '../input/text-file.js';
import { quoted } from './parse-sql.js';

/** The name of the attached file in SQL. */
export const MIRROR = 'mirror';
/** New mirrors use an older storage format, because BI tools bring their own DuckDB, which may be older than ours. */
const FORMAT = "type duckdb, storage_version 'v1.2.0'";
const WRITABLE = 'type duckdb, read_write';
const READ_ONLY = 'type duckdb, read_only';
/** @limit command Percentage of the free disk space beside a mirror that a query may use. `REQUEST_TOO_LARGE`. */
const SPILL_PERCENT_MAX = 50;

/**
 * The file of `--mirror`. DuckDB cannot write a file that another process has open, so an update then works on a copy,
 * which replaces the file.
 */
export class MirrorFile {
  /** The mirror's path as the user typed it, for messages. */
  readonly name: string;
  private readonly path: string;
  private readonly draftPath: string;
  private readonly spillPath: string;
  private readonly spillLockPath: string;
  private readonly copyPath: string;
  private readonly lockPath: string;
  private readonly connection: DuckDBConnection;
  private isCopyAttached = false;
  private hasSpillLock = false;

  private constructor(name: string, path: string, connection: DuckDBConnection) {
    this.name = name;
    this.path = path;
    this.draftPath = `${path}.${process.pid}.draft`;
    this.spillPath = `${path}.${process.pid}.spill`;
    this.spillLockPath = `${this.spillPath}-lock`;
    this.copyPath = `${path}.${process.pid}.copy`;
    this.lockPath = `${path}.update-lock`;
    this.connection = connection;
  }

  static async at(name: string, connection: DuckDBConnection): Promise<MirrorFile> {
    // A rewrite must replace the file itself, not a symbolic link to it.
    const path = await realpath(name).catch(() => resolve(name));
    await stat(dirname(path)).catch((cause: unknown) => {
      throw new RingfoldError('INVALID_ARGUMENT', `${name}: there is no such directory`, { cause });
    });
    const file = new MirrorFile(name, path, connection);
    await connection.run(`
      set temp_directory = ${quoted(file.spillPath)};
      set max_temp_directory_size = '${Math.floor((freeBytesOf(dirname(path)) * SPILL_PERCENT_MAX) / 100)}B'`);
    return file;
  }

  /**
   * Attaches the mirror for writing while `change` runs. Creates the file if it is missing.
   * @throws UNAVAILABLE if another process is changing it; INVALID_ARGUMENT
   */
  async update(change: () => Promise<void>, warn: (text: string) => void): Promise<void> {
    await this.lock();
    try {
      await this.deleteLeftovers();
      await this.lockSpill();
      if (await this.discardAbandonedLog())
        warn(`${this.name}.wal was left by a process that has ended, so its changes are discarded.`);
      const holder = await this.attachWritable();
      await change();
      if (this.isCopyAttached) {
        await this.connection.run(`checkpoint ${MIRROR}`);
        await this.detach();
        await this.replaceWith(this.copyPath);
      }
      if (holder !== undefined)
        warn(
          `${this.name} is open in ${holder}, which keeps the old copy, with any data erased since, until it opens the file again.`,
        );
    } finally {
      await this.detach().finally(() => {
        deleteDatabase(this.copyPath);
        deleteDatabase(this.lockPath);
      });
      await this.connection.run('detach update_lock');
    }
  }

  attachReadOnly(): Promise<void> {
    return this.attach(this.path, READ_ONLY);
  }

  async detach(): Promise<void> {
    await this.connection.run(`use memory; detach database if exists ${MIRROR}`);
  }

  /**
   * Replaces the file with a copy of its current rows. DuckDB leaves deleted rows in the file, in its log and in its
   * statistics.
   * @param finish a statement that runs on the copy
   */
  async rewrite(finish: string): Promise<void> {
    try {
      // The checkpoint empties the log, which would otherwise be replayed on the copy.
      await this.connection.run(`
        checkpoint ${MIRROR};
        attach ${quoted(this.draftPath)} as draft (${FORMAT});
        copy from database ${MIRROR} to draft;
        use draft; ${finish}; use ${MIRROR};
        checkpoint draft; detach draft`);
      await this.replaceWith(this.draftPath);
    } catch (thrown) {
      await this.connection.run(`use ${MIRROR}; detach database if exists draft`).catch(() => undefined);
      deleteDatabase(this.draftPath);
      throw fileError(this.name, thrown);
    }
    await this.detach();
    deleteDatabase(this.copyPath);
    await this.attachWritable();
  }

  /** Call it when the command ends. */
  deleteTemporaryFiles(): void {
    // Without the lock, these names may belong to a command with the same process id in another container.
    if (!this.hasSpillLock) return;
    deleteDatabase(this.draftPath);
    deleteDatabase(this.copyPath);
    rmSync(this.spillPath, { force: true, recursive: true });
    deleteDatabase(this.spillLockPath);
  }

  notAMirror(cause?: unknown): RingfoldError {
    const message = `${this.name} is not a mirror, or is damaged: name another file, or delete this one`;
    return new RingfoldError('INVALID_ARGUMENT', message, { cause });
  }

  /**
   * Keeps other commands from updating, or an older copy could replace a newer one. The lock is that of an empty database,
   * so it ends with the process.
   */
  private async lock(): Promise<void> {
    const take = () => this.connection.run(`attach ${quoted(this.lockPath)} as update_lock (type duckdb)`);
    try {
      await take().catch((thrown: unknown) => {
        if (holderIn(thrown) !== undefined || !existsSync(this.lockPath)) throw thrown;
        // Replace a lock file that nobody holds and that cannot be opened. A command was killed while creating it.
        deleteDatabase(this.lockPath);
        return take();
      });
    } catch (thrown) {
      throw this.attachError(thrown as Error);
    }
  }

  /** Marks the spill directory as in use until the command ends. Its process id cannot do that, because ids are reused. */
  private async lockSpill(): Promise<void> {
    if (this.hasSpillLock) return;
    try {
      await this.connection.run(`attach ${quoted(this.spillLockPath)} as spill_lock (type duckdb, hidden)`);
    } catch (thrown) {
      throw this.attachError(thrown as Error);
    }
    this.hasSpillLock = true;
  }

  private async isSpillLocked(pid: string): Promise<boolean> {
    const path = `${this.path}.${pid}.spill-lock`;
    if (path === this.spillLockPath && this.hasSpillLock) return true;
    return (await this.lockConflictAt(path)) !== undefined;
  }

  /** Returns DuckDB's error if another process has locked the file for writing. The file need not be a database. */
  private async lockConflictAt(path: string): Promise<Error | undefined> {
    try {
      await this.connection.run(`attach ${quoted(path)} as probe (${READ_ONLY}); detach probe`);
    } catch (thrown) {
      if (holderIn(thrown) !== undefined) return thrown as Error;
      if (/INTERRUPT Error/.test(String(thrown))) throw thrown;
    }
    return undefined;
  }

  private async attach(path: string, options: string): Promise<void> {
    try {
      await this.connection.run(`attach ${quoted(path)} as ${MIRROR} (${options}); use ${MIRROR}`);
    } catch (thrown) {
      throw this.attachError(thrown as Error);
    }
    this.isCopyAttached = path === this.copyPath;
  }

  /**
   * Deletes a write-ahead log that no process holds, and returns whether it did. A killed tool's log may belong to a
   * file that was replaced since, and DuckDB would still replay it, erased rows included. If the log is from a killed
   * `ringfold sql`, its changes are loaded again.
   */
  private async discardAbandonedLog(): Promise<boolean> {
    const logPath = `${this.path}.wal`;
    if (!existsSync(logPath) || !existsSync(this.path)) return false;
    if ((await this.lockConflictAt(logPath)) !== undefined || !(await this.isMirrorWithoutLog()))
      return false;
    await rm(logPath, { force: true });
    return true;
  }

  /** Whether the file is a mirror, ignoring its write-ahead log. Reads a copy, as DuckDB always applies the log. */
  private async isMirrorWithoutLog(): Promise<boolean> {
    try {
      await copyFile(this.path, this.copyPath, constants.COPYFILE_FICLONE).catch((thrown: unknown) => {
        throw fileError(this.name, thrown);
      });
      await this.attach(this.copyPath, READ_ONLY);
      const found = await this.connection.runAndReadAll(
        `from duckdb_schemas() where database_name = '${MIRROR}' and schema_name = 'ringfold_sync'`,
      );
      return found.currentRowCount > 0;
    } finally {
      await this.detach().finally(() => deleteDatabase(this.copyPath));
    }
  }

  /** If another process has the file open, attaches a copy and returns that process's name. */
  private async attachWritable(): Promise<string | undefined> {
    // Check the write-ahead log's lock too. A tool that still writes to a replaced file locks only that log, which
    // DuckDB would replay on the new file.
    const conflict = await this.lockConflictAt(`${this.path}.wal`);
    if (conflict !== undefined) throw this.attachError(conflict);
    try {
      await this.attach(this.path, existsSync(this.path) ? WRITABLE : FORMAT);
      return undefined;
    } catch (thrown) {
      const holder = holderIn((thrown as Error).cause);
      if (holder === undefined || !(await this.copyIfIdle())) throw thrown;
      await this.attach(this.copyPath, WRITABLE);
      return holder;
    }
  }

  /**
   * Copies the mirror. Returns false if the file changed meanwhile.
   * @throws UNAVAILABLE if a writer has changes in the log
   */
  private async copyIfIdle(): Promise<boolean> {
    const hasLog = existsSync(`${this.path}.wal`);
    // Test for a writer by attaching read-only. If that succeeds, the log was left by a killed command.
    if (hasLog) await this.attachReadOnly().then(() => this.detach());
    try {
      const { mtimeMs } = await stat(this.path);
      for (const ending of hasLog ? ['', '.wal'] : [''])
        await copyFile(this.path + ending, this.copyPath + ending, constants.COPYFILE_FICLONE);
      return (await stat(this.path)).mtimeMs === mtimeMs;
    } catch (thrown) {
      throw fileError(this.name, thrown);
    }
  }

  private async replaceWith(path: string): Promise<void> {
    const handle = await open(path, 'r+');
    await handle.sync().finally(() => handle.close());
    await chmod(path, (await stat(this.path)).mode);
    // Delete the old file's write-ahead log, which would otherwise be replayed on the new file.
    await rm(`${this.path}.wal`, { force: true });
    await rename(path, this.path);
    await syncDirectory(dirname(this.path));
  }

  /**
   * Deletes the temporary files of killed commands, which may hold erased data. The caller holds the update lock, so
   * other commands can only be running queries, whose spill files stay.
   */
  private async deleteLeftovers(): Promise<void> {
    const [directory, own] = [dirname(this.path), basename(this.path)];
    for (const name of await readdir(directory)) {
      const [, pid, kind] = /^\.(\d+)\.(draft|copy|spill)(-lock|\.wal)?$/.exec(name.slice(own.length)) ?? [];
      if (!name.startsWith(own) || pid === undefined) continue;
      if (kind === 'spill' && (await this.isSpillLocked(pid))) continue;
      await rm(join(directory, name), { force: true, recursive: true });
    }
  }

  private attachError(cause: Error): RingfoldError {
    const holder = holderIn(cause);
    if (holder !== undefined) {
      const message = `the mirror ${this.name} is open in ${holder}, which is changing it\nWait for that command, or close the file in that tool`;
      return new RingfoldError('UNAVAILABLE', message, { cause });
    }
    if (/not a valid DuckDB database|Corrupt database|Serialization Error/i.test(cause.message))
      return this.notAMirror(cause);
    return new RingfoldError(
      'INVALID_ARGUMENT',
      `the mirror ${this.name} cannot be opened: ${cause.message}`,
      {
        cause,
      },
    );
  }
}

/** Returns the process that DuckDB's error names as the holder of a lock, or undefined for another error. */
function holderIn(thrown: unknown): string | undefined {
  if (!/Could not set lock/.test(String(thrown))) return undefined;
  return /held in (.+? \(PID \d+\))/.exec(String(thrown))?.[1] ?? 'another process';
}

function deleteDatabase(path: string): void {
  for (const file of [path, `${path}.wal`]) rmSync(file, { force: true });
}
