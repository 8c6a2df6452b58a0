/**
 * The only file that uses classic-level, because one rule must hold for every read: LevelDB has no snapshot while newer
 * rows reach a table (docs/internals/decisions/0097-no-snapshot-during-writes.md).
 *
 * For a snapshot, a compaction keeps several versions of a key, and may end a table between them. LevelDB 1.20 later
 * moves the newer table down alone, or drops its deletion, and the older version is read again (google/leveldb#320).
 * classic-level takes a snapshot for every read except `getSync`. So:
 * - an iterator's snapshot is released at once. `DBImpl::NewIterator` has copied its sequence number by then, and has
 *   pinned the tables and the memory of that moment;
 * - `getMany` needs its snapshot to the end, so writes and manual compactions wait for it.
 *
 * The release rests on the internals of classic-level and abstract-level, so both are pinned. A test fails when LevelDB
 * no longer has the fault. The snapshot still exists for the microseconds in which an iterator is created. A compaction
 * that begins just then keeps an old version only if a newer one was written and flushed within that time.
 */

import { ClassicLevel, type OpenOptions } from 'classic-level';
import type { ByteRange } from '../../ports/key-value-store.js';
import type { ChainedBatch } from '../level/level-batch.js';
import type { RowIterator, RowIteratorOptions } from '../level/level-store.js';
import { countClosedIterator } from './closed-iterators.js';

type Database = ClassicLevel<Uint8Array, Uint8Array>;
type Snapshot = ReturnType<Database['snapshot']>;

/** An open LevelDB. It knows which of its scans are open, because closing it would break them off. */
export class NativeLevel {
  readonly #database: Database;
  /** When each open scan began, oldest first. */
  readonly #scans = new Set<{ readonly beganAtMs: number }>();
  /** The running reads of single rows, and whether each holds a snapshot. All of them keep replaced tables on disk. */
  readonly #reads = new Map<Promise<unknown>, boolean>();
  #compaction: Promise<void> | undefined;
  #onIdle: (() => void) | undefined;

  private constructor(database: Database) {
    this.#database = database;
  }

  static async open(directory: string, options: OpenOptions): Promise<NativeLevel> {
    const database: Database = new ClassicLevel(directory, {
      ...options,
      keyEncoding: 'view',
      valueEncoding: 'view',
    });
    await database.open();
    return new NativeLevel(database);
  }

  /** Writes a new MANIFEST for a closed store. It lists every table of the directory, on level 0. */
  static relistTables(directory: string): Promise<void> {
    return ClassicLevel.repair(directory);
  }

  get directory(): string {
    return this.#database.location;
  }

  get isIdle(): boolean {
    return this.#scans.size === 0;
  }

  get oldestScanAgeMs(): number {
    for (const { beganAtMs } of this.#scans) return performance.now() - beganAtMs;
    return 0;
  }

  /** The manual compaction that is running. */
  get compaction(): Promise<void> | undefined {
    return this.#compaction;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#database.getSync(key);
  }

  /** Reads rows in the thread pool, past the cache. Do not call it during a manual compaction. */
  getMany(keys: Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    return this.#reading(this.#database.getMany(keys, { fillCache: false }), true);
  }

  /** Reads rows into the cache, in the thread pool. Closing the database waits for it. */
  async preload(keys: Uint8Array[]): Promise<void> {
    if (this.#compaction === undefined) await this.#reading(this.#database.getMany(keys), true);
    // A manual compaction flushes rows that may be newer than this call, and it has passed its wait. `hasMany` reads
    // through an iterator. That has no filters, so it reads more blocks than `getMany`.
    else
      await this.#reading(
        this.#withoutSnapshot((snapshot) => this.#database.hasMany(keys, { snapshot })),
        false,
      );
  }

  iterator(options: RowIteratorOptions): RowIterator {
    const iterator = this.#withoutSnapshot((snapshot) => this.#database.iterator({ ...options, snapshot }));
    const scan = { beganAtMs: performance.now() };
    this.#scans.add(scan);
    let slots = 0;
    let lastPage: [Uint8Array, Uint8Array][] = [];
    return {
      nextv: async (rowsMax) => {
        const rows = await iterator.nextv(rowsMax);
        slots = Math.max(slots, rowsMax);
        if (rows.length > 0) lastPage = rows;
        return rows;
      },
      close: async () => {
        await iterator.close();
        if (this.#scans.delete(scan) && this.isIdle) this.#onIdle?.();
        countClosedIterator(slots, lastPage);
      },
    };
  }

  sizeBytes({ start, end }: ByteRange): Promise<number> {
    return this.#database.approximateSize(start, end);
  }

  /**
   * Call it after the previous write has ended, and then `untilSnapshotsEnd`. A write can flush the rows of the previous one,
   * but never its own.
   */
  batch(): ChainedBatch {
    return this.#database.batch();
  }

  /** Flushes the rows in memory, and merges the range's tables. Calls must not overlap. */
  compactRange({ start, end }: ByteRange): Promise<void> {
    this.#compaction = Promise.allSettled(this.#reads.keys())
      .then(() => this.#database.compactRange(start, end))
      .finally(() => {
        this.#compaction = undefined;
      });
    return this.#compaction;
  }

  /** Resolves when the snapshots that are open now have been released. */
  async untilSnapshotsEnd(): Promise<void> {
    await Promise.allSettled([...this.#reads].flatMap(([read, hasSnapshot]) => (hasSnapshot ? [read] : [])));
  }

  /** Resolves when no scan is open. Only the latest caller is woken. */
  async untilIdle(): Promise<void> {
    if (this.isIdle) return;
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  #reading<Result>(read: Promise<Result>, hasSnapshot: boolean): Promise<Result> {
    this.#reads.set(read, hasSnapshot);
    return read.finally(() => this.#reads.delete(read));
  }

  /**
   * Only for calls that create LevelDB's iterator before they return (`BaseIterator` in classic-level's binding.cc).
   * `get` and `getMany` use the snapshot later, in the thread pool, and would read freed memory.
   */
  #withoutSnapshot<Result>(begin: (snapshot: Snapshot) => Result): Result {
    const snapshot = this.#database.snapshot();
    try {
      // abstract-level counts each later read as a use of the snapshot, and would refuse it.
      return begin({ ...snapshot, ref() {}, unref() {} } as Snapshot);
    } finally {
      // The release is synchronous, and cannot fail.
      void snapshot.close();
    }
  }
}
