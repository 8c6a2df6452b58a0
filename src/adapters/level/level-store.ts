/**
 * The part of `KeyValueStore` that LevelDB and the store in memory share. A backend supplies little more than how to
 * open and close its database.
 *
 * Opens and closes run one at a time, and so do writes. After a failed write, all later ones fail until the store is
 * reopened. The database's errors are translated into `StoreError`.
 */

import type { AbstractIteratorOptions } from 'abstract-level';
import { assert } from '../../lib/assert.js';
import type {
  ByteRange,
  ByteRanges,
  KeyValueStore,
  Row,
  RowScan,
  ScanOptions,
  StoreError,
  WriteBatch,
} from '../../ports/key-value-store.js';
import { type BatchTarget, LevelBatch } from './level-batch.js';
import { StoreLifecycle } from './store-lifecycle.js';
import { WriteGate } from './write-gate.js';

/** The part of an abstract-level iterator that a scan uses. */
export interface RowIterator {
  nextv(rowsMax: number): Promise<[key: Uint8Array, value: Uint8Array][]>;
  close(): Promise<void>;
}

export type RowIteratorOptions = AbstractIteratorOptions<Uint8Array, Uint8Array>;

/** An open abstract-level database. One in memory has nothing to compact or to measure, and omits the rest. */
export interface LevelDatabase extends BatchTarget {
  getSync(key: Uint8Array): Uint8Array | undefined;
  iterator(options: RowIteratorOptions): RowIterator;
  preload?(keys: Uint8Array[]): Promise<void>;
  /** Any write that the compaction makes must go through the gate. */
  compact?(ranges: readonly ByteRange[]): Promise<void>;
  sizeBytes?(range: ByteRange): Promise<number>;
  readonly overgrownManifestBytes?: number | undefined;
  /** Called before each write, which waits for the returned promise. */
  untilWriteIsSafe?(): Promise<void>;
}

/** What distinguishes one abstract-level backend from another. */
export interface LevelBackend<Database extends LevelDatabase> {
  /** Opens the database. All writes to it will go through `gate`. */
  acquire(gate: WriteGate): Promise<Database>;
  /** Closes the database that `acquire` returned. */
  release(database: Database): Promise<void>;
  /** Turns what the database threw into one of the port's reasons. */
  toStoreError(thrown: unknown): StoreError;
}

interface OpenDatabase<Database> {
  database: Database;
  gate: WriteGate;
}

/** KeyValueStore on any abstract-level database. */
export class LevelStore<Database extends LevelDatabase> implements KeyValueStore {
  readonly #backend: LevelBackend<Database>;
  readonly #lifecycle: StoreLifecycle<OpenDatabase<Database>>;

  constructor(backend: LevelBackend<Database>) {
    this.#backend = backend;
    this.#lifecycle = new StoreLifecycle(
      async () => {
        const gate = new WriteGate(() => database.untilWriteIsSafe?.());
        const database: Database = await this.#translated(backend.acquire(gate));
        return { database, gate };
      },
      async ({ database, gate }) => {
        await gate.close();
        await this.#translated(backend.release(database));
      },
    );
  }

  open(): Promise<void> {
    return this.#lifecycle.open();
  }

  close(): Promise<void> {
    return this.#lifecycle.close();
  }

  get overgrownManifestBytes(): number | undefined {
    return this.#lifecycle.resourceIfOpen?.database.overgrownManifestBytes;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    const { database } = this.#lifecycle.resource;
    try {
      return database.getSync(key);
    } catch (thrown) {
      throw this.#backend.toStoreError(thrown);
    }
  }

  /** Reads the rows on another thread, so that `getSync` finds them in memory. */
  async preload(keys: Uint8Array[]): Promise<void> {
    const { database } = this.#lifecycle.resource;
    await this.#translated(database.preload?.(keys) ?? Promise.resolve());
  }

  scan(range: ByteRange, options: ScanOptions = {}): RowScan {
    return new LevelScan(this.#lifecycle.resource.database, range, options, this.#backend.toStoreError);
  }

  batch(): WriteBatch {
    const { database, gate } = this.#lifecycle.resource;
    return new LevelBatch(database, gate, this.#backend.toStoreError);
  }

  async compact(ranges: ByteRanges): Promise<void> {
    const { database } = this.#lifecycle.resource;
    await this.#translated(database.compact?.([ranges].flat()) ?? Promise.resolve());
  }

  async sizeBytes(range: ByteRange): Promise<number> {
    const { database } = this.#lifecycle.resource;
    return await this.#translated(database.sizeBytes?.(range) ?? Promise.resolve(0));
  }

  async #translated<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (thrown) {
      throw this.#backend.toStoreError(thrown);
    }
  }
}

/**
 * The size limit of one page of a scan, however many rows were asked for. It bounds the page's memory, and the time for
 * which the page blocks the event loop.
 */
const PAGE_SIZE_BYTES_MAX = 256 * 1024;

/** One scan over an abstract-level iterator, which sees the rows as they were at its creation. */
class LevelScan implements RowScan {
  readonly #iterator: RowIterator;
  readonly #toStoreError: (thrown: unknown) => StoreError;

  constructor(
    database: LevelDatabase,
    range: ByteRange,
    options: ScanOptions,
    toStoreError: (thrown: unknown) => StoreError,
  ) {
    assert((options.limit ?? 0) >= 0, 'the limit of a scan is not negative');
    this.#toStoreError = toStoreError;
    const iteratorOptions = {
      gte: range.start,
      lt: range.end,
      reverse: options.reverse ?? false,
      limit: options.limit ?? -1,
      // Only classic-level knows this option. Other backends hold their rows in memory anyway.
      highWaterMarkBytes: PAGE_SIZE_BYTES_MAX,
    };
    this.#iterator = database.iterator(iteratorOptions);
  }

  async next(rowsMax: number): Promise<Row[]> {
    assert(Number.isInteger(rowsMax) && rowsMax >= 1, `a page has at least one row, not ${rowsMax}`);
    try {
      const entries = await this.#iterator.nextv(rowsMax);
      return entries.map(([key, value]) => ({ key, value }));
    } catch (thrown) {
      throw this.#toStoreError(thrown);
    }
  }

  async close(): Promise<void> {
    await this.#iterator.close();
  }
}
