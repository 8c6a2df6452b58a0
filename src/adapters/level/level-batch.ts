import { assert } from '../../lib/assert.js';
import { PackedRows, ROW_HEADER_BYTES } from '../../lib/binary/packed-rows.js';
import type { StoreError, WriteBatch } from '../../ports/key-value-store.js';
import type { WriteGate } from './write-gate.js';

/** The part of abstract-level's chained batch that is used here. */
export interface ChainedBatch {
  put(key: Uint8Array, value: Uint8Array): this;
  del(key: Uint8Array): this;
  write(options?: { sync: boolean }): Promise<void>;
}

/** A database of the abstract-level family that takes keys and values as bytes. */
export interface BatchTarget {
  batch(): ChainedBatch;
}

/** Longest key of a row. Far above what Ringfold's rows need. */
export const KEY_SIZE_BYTES_MAX = 2048;

/**
 * The options of every write. All writes are synced, because LevelDB closes an old write-ahead file without an fsync:
 * an unsynced batch could be lost although later ones are synced.
 */
export const DURABLE = { sync: true };

/**
 * A batch that keeps its rows until it has its turn to write, because the database may be reopened before that. They
 * then go into a chained batch of abstract-level, which classic-level fills 3 to 4 times as fast as an array of
 * operations.
 */
export class LevelBatch implements WriteBatch {
  readonly #database: BatchTarget;
  readonly #gate: WriteGate;
  readonly #toStoreError: (thrown: unknown) => StoreError;
  readonly #rows = new PackedRows();
  #written = false;

  constructor(database: BatchTarget, gate: WriteGate, toStoreError: (thrown: unknown) => StoreError) {
    this.#database = database;
    this.#gate = gate;
    this.#toStoreError = toStoreError;
  }

  get sizeBytes(): number {
    return this.#rows.sizeBytes - this.#rows.rowCount * ROW_HEADER_BYTES;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#assertTakes(key);
    this.#rows.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.#assertTakes(key);
    this.#rows.delete(key);
  }

  async write(): Promise<void> {
    assert(!this.#written, 'a batch is written once');
    this.#written = true;
    try {
      // An empty batch is written too, so that it fails on a closed store.
      await this.#gate.run(() => {
        const chained = this.#database.batch();
        this.#rows.visit((key, value) => (value === undefined ? chained.del(key) : chained.put(key, value)));
        return chained.write(DURABLE);
      });
    } catch (thrown) {
      throw this.#toStoreError(thrown);
    }
  }

  #assertTakes(key: Uint8Array): void {
    assert(!this.#written, 'a batch that was written takes no more rows');
    assertKeySize(key.length);
  }
}

export function assertKeySize(sizeBytes: number): void {
  // This runs for every row, so the message is built only for a failure.
  if (sizeBytes > KEY_SIZE_BYTES_MAX)
    assert(false, `a key has at most ${KEY_SIZE_BYTES_MAX} bytes, not ${sizeBytes}`);
}
