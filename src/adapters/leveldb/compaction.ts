import { readdir } from 'node:fs/promises';
import { batchesOf } from '../../lib/async/batches.js';
import { freeBytesOf } from '../../lib/system/directories.js';
import { type ByteRange, StoreError } from '../../ports/key-value-store.js';
import { DURABLE } from '../level/level-batch.js';
import type { WriteGate } from '../level/write-gate.js';
import type { NativeLevel, ScannedLevel } from './scanned-level.js';
import { boundsOf, isEmpty, overlaps, partIn, type Span, spansOf, withTables } from './table-spans.js';
import { dataFiles } from './verify/file-names.js';
import type { LiveFiles, LiveTable } from './verify/manifest.js';

/**
 * With less free disk space, writes wait for a running compaction. The amount is several times what LevelDB writes
 * before a flush ends.
 */
const SAFE_FREE_BYTES_MIN = 256 * 1024 * 1024;
/** Keys that one batch writes again. Their values can be large. */
const TOUCHES_PER_BATCH = 64;
/** A key of this size ends with a hash or a number at the latest (`partition/rows/keys.ts`), so it names nobody. */
const ANONYMOUS_KEY_BYTES_MAX = 10;
/** No row of Ringfold has this key. */
const LOWEST_KEY = Uint8Array.of(0);

/**
 * The manual compactions of an open database. The caller runs them one at a time.
 *
 * LevelDB 1.20 crashes the process if it fails to flush memory into a table during one: `TEST_CompactRange` returns on the
 * error, and `BackgroundCompaction` then follows a null pointer (db/db_impl.cc). Another compaction causes such a flush,
 * and so can a write. So writes wait for a compaction while the disk is nearly full.
 *
 * Other failures, such as EMFILE and EIO, cannot be foreseen, and waiting always would stall writes behind each erasure.
 * Such a crash loses nothing, and the next start finishes the erasure (test/adapters/storage/failed-flush.process.test.ts).
 */
export class Compactions {
  readonly #level: ScannedLevel;
  readonly #database: NativeLevel;
  readonly #gate: WriteGate;
  readonly #liveFiles: () => Promise<LiveFiles>;
  #running: Promise<void> | undefined;

  constructor(level: ScannedLevel, gate: WriteGate, liveFiles: () => Promise<LiveFiles>) {
    this.#level = level;
    this.#database = level.database;
    this.#gate = gate;
    this.#liveFiles = liveFiles;
  }

  /**
   * Rewrites the ranges so that overwritten and deleted rows are gone from every table.
   *
   * `compactRange` alone is not enough. It merges each level into the next, so it leaves a table of the deepest level
   * alone unless one above overlaps it (DBImpl::CompactRange). Such a table can hold a row together with its deletion,
   * because a flush drops nothing (db/builder.cc), and a compaction keeps what a scan can see. So one key of each such
   * table is written again first. Afterwards MANIFEST must show that all tables were replaced. An automatic compaction
   * can get in between, and then the rest is done again.
   *
   * If a table has no row left in the range, a deleted key has to be deleted again. LevelDB keeps that new deletion, with
   * its key, while any older scan is open.
   * @returns the ranges where this has happened. Compact them again after the open scans have ended.
   */
  async compact(ranges: readonly ByteRange[]): Promise<ByteRange[]> {
    const owed: ByteRange[] = [];
    await this.#flushOrFail();
    let left = ranges.filter((range) => !isEmpty(range));
    while (left.length > 0) {
      const planned = spansOf(left, await this.#tables());
      for (const targets of batchesOf(planned.flatMap(targetsOf), TOUCHES_PER_BATCH))
        owed.push(...(await this.#touchTables(targets)));
      await this.#flushOrFail();
      left = [];
      for (const span of withTables(planned, await this.#tables()))
        left = left.concat(await this.#merge(span));
      // If an automatic compaction has replaced a table, this waits until it has deleted the file too.
      await this.#flushOrFail();
    }
    await this.#checkByWriting();
    return owed;
  }

  /**
   * Moves the rows in memory into a table, and deletes obsolete files. Returns whether that has worked: LevelDB says
   * nothing if it cannot begin a new write-ahead file, and goes on with the old one.
   */
  async flush(): Promise<boolean> {
    const names = await readdir(this.#database.location);
    const current = Math.max(...dataFiles(names.filter((name) => name.endsWith('.log'))).logs.keys());
    await this.#compactRange({ start: new Uint8Array(), end: new Uint8Array() });
    return (await this.#liveFiles()).logNumber > current;
  }

  async untilWriteIsSafe(): Promise<void> {
    while (this.#running !== undefined && freeBytesOf(this.#database.location) < SAFE_FREE_BYTES_MIN)
      await Promise.allSettled([this.#running]);
  }

  async #flushOrFail(): Promise<void> {
    if (await this.flush()) return;
    await this.#checkByWriting();
    if (!(await this.flush()))
      throw new StoreError(
        'full',
        'LevelDB could not create a file, for lack of space or of file descriptors',
      );
  }

  /** LevelDB reports no failure of a compaction, but fails every write after one. */
  #checkByWriting(): Promise<void> {
    return this.#gate.run(async () => void (await this.#touch([LOWEST_KEY])));
  }

  /** Writes a key of each table again. Returns the bounds of the tables that got a deletion which a scan may keep. */
  async #touchTables(targets: readonly Target[]): Promise<ByteRange[]> {
    const keys: Uint8Array[] = [];
    for (const { part } of targets) {
      const options = { gte: part.start, lt: part.end, limit: 1 };
      const [existing] = isAnonymous(part.start) ? [] : await this.#database.keys(options).all();
      keys.push(existing ?? part.start);
    }
    let owed: ByteRange[] = [];
    await this.#gate.run(async () => {
      const values = await this.#touch(keys);
      if (this.#level.isIdle) return;
      const deleted = targets.filter((_, at) => values[at] === undefined && !isAnonymous(keys[at]!));
      owed = deleted.map(({ table }) => boundsOf(table));
    });
    return owed;
  }

  /** Merges a span's tables into its deepest level. Returns the ranges that may still hold old rows. */
  async #merge(span: Span): Promise<ByteRange[]> {
    const depth = depthOf(span.tables);
    const numbers = new Set(span.tables.map(({ number }) => number));
    const isOld = ({ number }: LiveTable) => numbers.has(number);
    const tablesNow = async () => (await this.#tables()).filter((table) => overlaps(table, span));
    const before = await tablesNow();
    // Tables at the upper levels reach over several spans, so an earlier span may have done the work.
    if (before.every((table) => table.level === depth && !isOld(table))) return [];
    if (depthOf(before) !== depth) return [span];
    await this.#compactRange(span);
    const after = await tablesNow();
    return depthOf(after) > depth ? [span] : after.filter(isOld).map((table) => partIn(table, span));
  }

  /** Writes each key again as it is, or deletes it if it has no row. Returns the values. Call it inside the gate. */
  async #touch(keys: Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const values = await this.#database.getMany(keys, { fillCache: false });
    const batch = this.#database.batch();
    for (const [at, value] of values.entries()) {
      if (value === undefined) batch.del(keys[at]!);
      else batch.put(keys[at]!, value);
    }
    await batch.write(DURABLE);
    return values;
  }

  async #tables(): Promise<LiveTable[]> {
    return [...(await this.#liveFiles()).tables.values()];
  }

  #compactRange({ start, end }: ByteRange): Promise<void> {
    // Like a scan, an earlier preload would keep deleted rows and replaced tables on disk.
    this.#running = this.#level
      .untilPreloadsEnd()
      .then(() => this.#database.compactRange(start, end))
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }
}

/** Returns the level that `compactRange` merges these tables into. */
function depthOf(tables: readonly LiveTable[]): number {
  return tables.reduce((depth, { level }) => Math.max(depth, level), 1);
}

/** A table at the deepest level of a span, and the part of the span within its bounds. */
interface Target {
  readonly table: LiveTable;
  readonly part: ByteRange;
}

function targetsOf(span: Span): Target[] {
  const depth = depthOf(span.tables);
  return span.tables
    .filter(({ level }) => level === depth)
    .map((table) => ({ table, part: partIn(table, span) }));
}

function isAnonymous(key: Uint8Array): boolean {
  return key.length <= ANONYMOUS_KEY_BYTES_MAX;
}
