import { existsSync, rmSync } from 'node:fs';
import { chmod, readdir, realpath, rename, rm, stat, statfs } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { RingfoldError } from '../../core/errors.js';
import { syncDirectory } from '../../lib/directories.js';
import { fileError } from '../input/text-file.js';
import { quoted } from './statements.js';

/** The name of the attached file in SQL. */
export const MIRROR = 'mirror';
/** BI tools bring their own DuckDB, which may be older than ours. */
const FORMAT = "type duckdb, storage_version 'v1.2.0'";
/** @limit command Percentage of the free disk space beside a mirror that a query may use. `REQUEST_TOO_LARGE`. */
const SPILL_PERCENT_MAX = 50;

/** The file of `--mirror`. DuckDB locks it while it is attached. */
export class MirrorFile {
  /** As the user wrote it. */
  readonly name: string;
  private readonly path: string;
  private readonly draftPath: string;
  private readonly spillPath: string;
  private readonly connection: DuckDBConnection;

  private constructor(name: string, path: string, connection: DuckDBConnection) {
    this.name = name;
    this.path = path;
    this.draftPath = `${path}.${process.pid}.draft`;
    this.spillPath = `${path}.${process.pid}.spill`;
    this.connection = connection;
  }

  static async at(name: string, connection: DuckDBConnection): Promise<MirrorFile> {
    // A rewrite must replace the file itself, not a symbolic link to it.
    const path = await realpath(name).catch(() => resolve(name));
    const { bavail, bsize } = await statfs(dirname(path)).catch((cause: unknown) => {
      throw new RingfoldError('INVALID_ARGUMENT', `${name}: there is no such directory`, { cause });
    });
    const file = new MirrorFile(name, path, connection);
    await connection.run(`
      set temp_directory = ${quoted(file.spillPath)};
      set max_temp_directory_size = '${Math.floor((bavail * bsize * SPILL_PERCENT_MAX) / 100)}B'`);
    return file;
  }

  /** Creates the file if it is missing. @throws UNAVAILABLE if another process has it open; INVALID_ARGUMENT */
  async attach(mode: 'read_write' | 'read_only'): Promise<void> {
    const options = mode === 'read_write' && !existsSync(this.path) ? FORMAT : `type duckdb, ${mode}`;
    try {
      await this.connection.run(`attach ${quoted(this.path)} as ${MIRROR} (${options}); use ${MIRROR}`);
    } catch (thrown) {
      throw this.attachError(thrown as Error);
    }
    if (mode === 'read_write') await this.deleteLeftovers();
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
      await chmod(this.draftPath, (await stat(this.path)).mode);
      // The old file is still locked, so no other process is writing to it.
      await rename(this.draftPath, this.path);
      await syncDirectory(dirname(this.path));
    } catch (thrown) {
      await this.connection.run(`use ${MIRROR}; detach database if exists draft`).catch(() => undefined);
      this.deleteDraft();
      throw fileError(this.name, thrown);
    }
    await this.detach();
    await this.attach('read_write');
  }

  deleteTemporaryFiles(): void {
    this.deleteDraft();
    rmSync(this.spillPath, { force: true, recursive: true });
  }

  notAMirror(cause?: unknown): RingfoldError {
    const message = `${this.name} is not a mirror, or is damaged: name another file, or delete this one`;
    return new RingfoldError('INVALID_ARGUMENT', message, { cause });
  }

  private deleteDraft(): void {
    for (const path of [this.draftPath, `${this.draftPath}.wal`]) rmSync(path, { force: true });
  }

  /** A killed command leaves files that may hold erased data. No other command is working while the lock is ours. */
  private async deleteLeftovers(): Promise<void> {
    const [directory, own] = [dirname(this.path), basename(this.path)];
    for (const name of await readdir(directory)) {
      const path = join(directory, name);
      const isLeft = name.startsWith(own) && /^\.\d+\.(draft|draft\.wal|spill)$/.test(name.slice(own.length));
      if (isLeft && path !== this.spillPath) await rm(path, { force: true, recursive: true });
    }
  }

  private attachError(cause: Error): RingfoldError {
    if (/Could not set lock/.test(cause.message)) {
      const holder = /held in (.+? \(PID \d+\))/.exec(cause.message)?.[1] ?? 'another process';
      const message = `the mirror ${this.name} is open in ${holder}\nWait for that command, or close the file in that tool`;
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
