import type { AbstractLevel } from 'abstract-level';
import { assert } from '../../lib/assert.js';
import type { StoreError, WriteBatch } from '../../ports/key-value-store.js';
import type { WriteGate } from './write-gate.js';

/** A database of the abstract-level family that takes and gives keys and values as bytes. */
export type ByteLevel = AbstractLevel<Uint8Array | Buffer | string, Uint8Array, Uint8Array>;

type ChainedBatch = ReturnType<ByteLevel['batch']>;

/**
 * Longest key of a row. Far above what Ringfold's rows need; longer ones are free for a backend's own use.
 */
export const KEY_SIZE_BYTES_MAX = 2048;

/**
 * The options of every write. All writes are synced, because LevelDB closes an old write-ahead file without an fsync:
 * an unsynced batch could be lost although later ones are synced.
 */
export const DURABLE = { sync: true };

/**
 * A batch on a chained batch of abstract-level, which classic-level fills 3 to 4 times as fast as an array of
 * operations. The chained batch is created with the first row, so an empty batch is free. One that has rows and is
 * never written stays in memory until the database closes.
 */
export class LevelBatch implements WriteBatch {
  readonly #database: ByteLevel;
  readonly #gate: WriteGate;
  readonly #toStoreError: (thrown: unknown) => StoreError;
  #chained: ChainedBatch | undefined;
  #sizeBytes = 0;
  #written = false;

  constructor(database: ByteLevel, gate: WriteGate, toStoreError: (thrown: unknown) => StoreError) {
    this.#database = database;
    this.#gate = gate;
    this.#toStoreError = toStoreError;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    assertKeySize(key.length);
    this.#open().put(key, value);
    this.#sizeBytes += key.length + value.length;
  }

  delete(key: Uint8Array): void {
    assertKeySize(key.length);
    this.#open().del(key);
    this.#sizeBytes += key.length;
  }

  async write(): Promise<void> {
    assert(!this.#written, 'a batch is written once');
    this.#written = true;
    try {
      // An empty batch is written too, so that it fails on a closed store.
      const chained = this.#chained ?? this.#database.batch();
      await this.#gate.run(() => chained.write(DURABLE));
    } catch (thrown) {
      throw this.#toStoreError(thrown);
    }
  }

  #open(): ChainedBatch {
    assert(!this.#written, 'a batch that was written takes no more rows');
    try {
      this.#chained ??= this.#database.batch();
    } catch (thrown) {
      throw this.#toStoreError(thrown);
    }
    return this.#chained;
  }
}

export function assertKeySize(sizeBytes: number): void {
  // This runs for every row, so the message is built only for a failure.
  if (sizeBytes > KEY_SIZE_BYTES_MAX)
    assert(false, `a key has at most ${KEY_SIZE_BYTES_MAX} bytes, not ${sizeBytes}`);
}
