import { readdir } from 'node:fs/promises';
import { batchesOf } from '../../lib/async/batches.js';
import { freeBytesOf } from '../../lib/system/directories.js';
import { type ByteRange, StoreError } from '../../ports/key-value-store.js';
import { DURABLE } from '../level/level-batch.js';
import type { WriteGate } from '../level/write-gate.js';
import type { NativeLevel } from './native-level.js';
import { isEmpty, overlaps, partIn, type Span, spansOf, withTables } from './table-spans.js';
import { dataFiles } from './verify/file-names.js';
import type { LiveFiles, LiveTable } from './verify/manifest.js';

/**
 * With less free disk space, writes wait for a running compaction. The amount is several times what LevelDB writes
 * before a flush ends.
 */
const SAFE_FREE_BYTES_MIN = 256 * 1024 * 1024;
/** Keys that one batch writes again. Their values can be large. */
const TOUCHES_PER_BATCH = 64;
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
  readonly #level: NativeLevel;
  readonly #gate: WriteGate;
  readonly #liveFiles: () => Promise<LiveFiles>;

  constructor(level: NativeLevel, gate: WriteGate, liveFiles: () => Promise<LiveFiles>) {
    this.#level = level;
    this.#gate = gate;
    this.#liveFiles = liveFiles;
  }

  /**
   * Rewrites the ranges so that overwritten and deleted rows are gone from every table.
   *
   * `compactRange` alone is not enough. It merges each level into the next, so it leaves a table of the deepest level
   * alone unless one above overlaps it (DBImpl::CompactRange). Such a table can hold a row together with its deletion,
   * because a flush drops nothing (db/builder.cc). So one key of each such table is written again first. Afterwards
   * MANIFEST must show that all tables were replaced. An automatic compaction can get in between, and then the rest is
   * done again.
   */
  async compact(ranges: readonly ByteRange[]): Promise<void> {
    await this.#flushOrFail();
    let left = ranges.filter((range) => !isEmpty(range));
    while (left.length > 0) {
      const planned = spansOf(left, await this.#tables());
      for (const keys of batchesOf(planned.flatMap(keysToTouch), TOUCHES_PER_BATCH))
        await this.#gate.run(() => this.#touch(keys));
      await this.#flushOrFail();
      left = [];
      for (const span of withTables(planned, await this.#tables()))
        left = left.concat(await this.#merge(span));
      // If an automatic compaction has replaced a table, this waits until it has deleted the file too.
      await this.#flushOrFail();
    }
    // LevelDB reports no failure of a compaction, but fails every write after one.
    await this.#gate.run(() => this.#touch([LOWEST_KEY]));
  }

  /**
   * Moves the rows in memory into a table, and deletes obsolete files. Returns whether that has worked: LevelDB says
   * nothing if it cannot begin a new write-ahead file, and goes on with the old one.
   */
  async flush(): Promise<boolean> {
    const names = await readdir(this.#level.directory);
    const current = Math.max(...dataFiles(names.filter((name) => name.endsWith('.log'))).logs.keys());
    await this.#level.compactRange({ start: new Uint8Array(), end: new Uint8Array() });
    return (await this.#liveFiles()).logNumber > current;
  }

  async untilWriteIsSafe(): Promise<void> {
    const level = this.#level;
    while (level.compaction !== undefined && freeBytesOf(level.directory) < SAFE_FREE_BYTES_MIN)
      await Promise.allSettled([level.compaction]);
    await level.untilSnapshotsEnd();
  }

  async #flushOrFail(): Promise<void> {
    if (await this.flush()) return;
    // A write that waits for room takes the request for a flush into its group, and drops it (DBImpl::BuildBatchGroup).
    // Inside the gate there is no such write.
    await this.#gate.run(async () => {
      // After a failed compaction, this write reports the cause.
      await this.#touch([LOWEST_KEY]);
      if (await this.flush()) return;
      throw new StoreError(
        'full',
        'LevelDB could not create a file, for lack of space or of file descriptors',
      );
    });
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
    await this.#level.compactRange(span);
    const after = await tablesNow();
    return depthOf(after) > depth ? [span] : after.filter(isOld).map((table) => partIn(table, span));
  }

  /** Writes each key again as it is, or deletes it if it has no row. Call it inside the gate. */
  async #touch(keys: Uint8Array[]): Promise<void> {
    const values = await this.#level.getMany(keys);
    const batch = this.#level.batch();
    for (const [at, value] of values.entries()) {
      if (value === undefined) batch.del(keys[at]!);
      else batch.put(keys[at]!, value);
    }
    await batch.write(DURABLE);
  }

  async #tables(): Promise<LiveTable[]> {
    return [...(await this.#liveFiles()).tables.values()];
  }
}

/** Returns the level that `compactRange` merges these tables into. */
function depthOf(tables: readonly LiveTable[]): number {
  return tables.reduce((depth, { level }) => Math.max(depth, level), 1);
}

/** Returns a key of the span within each table of its deepest level. */
function keysToTouch(span: Span): Uint8Array[] {
  const depth = depthOf(span.tables);
  return span.tables.filter(({ level }) => level === depth).map((table) => partIn(table, span).start);
}
