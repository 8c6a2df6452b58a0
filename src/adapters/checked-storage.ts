/**
 * Makes a key-value store's silent failures visible. Its parts are in `checked-storage/`.
 *
 * - Every row carries a checksum of its key and value, so a damaged or misplaced row fails its read.
 * - Every batch writes a numbered row, so a lost batch leaves a gap that the next open finds. Only the loss of the
 *   newest batches leaves none.
 * - One batch is in flight at a time. After a failed write, nothing more is written until the store is reopened.
 */

import { assert } from '../lib/assert.js';
import { Scratch } from '../lib/binary/scratch-buffer.js';
import type {
  ByteRange,
  ByteRanges,
  KeyValueStore,
  RowScan,
  ScanOptions,
  WriteBatch,
} from '../ports/key-value-store.js';
import type { RecoverableStorage } from '../ports/recoverable-storage.js';
import type { CountedBatch, RowBatch, StorageState } from '../ports/storage.js';
import { BatchSequence } from './checked-storage/batch-sequence.js';
import { CheckedRowScan, StrictRowScan } from './checked-storage/checked-scan.js';
import { OpenScans } from './checked-storage/open-scans.js';
import { type FoundSequence, readSequence } from './checked-storage/read-sequence.js';
import { intactValue, sealValue } from './checked-storage/row-checksum.js';
import { countMissingBatches, deleteSequenceRows } from './checked-storage/sequence-recovery.js';
import { isSequenceKey } from './checked-storage/sequence-rows.js';
import {
  closedError,
  damagedRowError,
  openError,
  readError,
  writeError,
} from './checked-storage/storage-errors.js';

export interface CheckedStorageOptions {
  /**
   * The most batch bytes that the store can lose silently, because they are only in its write-ahead files
   * (`LevelDbStore.unmergedSizeBytesMax`). Batch numbers are kept for twice as many bytes.
   */
  unmergedSizeBytesMax: number;
}

export interface OpenedStorage {
  storage: CheckedStorage;
  /**
   * Set if acknowledged batches are missing, with an explanation for the operator. Nothing may then be served from the
   * store.
   */
  suspicion: string | undefined;
}

/** Storage over any KeyValueStore: checksums, the batch sequence, and a full stop after a failed write. */
export class CheckedStorage implements RecoverableStorage {
  readonly #store: KeyValueStore;
  readonly #marginSizeBytes: number;
  readonly #scans = new OpenScans();
  #sequence: BatchSequence;
  #suspect: boolean;
  #committing = false;
  #closed = false;
  #stoppedBy: unknown;

  private constructor(store: KeyValueStore, marginSizeBytes: number, found: FoundSequence) {
    this.#store = store;
    this.#marginSizeBytes = marginSizeBytes;
    this.#sequence = new BatchSequence(marginSizeBytes, found.rows);
    this.#suspect = found.suspicion !== undefined;
  }

  /**
   * Opens the store and checks for missing batches. If that fails, the store is closed.
   * @throws DATA_DIRECTORY_IN_USE, STORAGE_FULL, STORAGE_DAMAGED, STORAGE_FAILED
   */
  static async open(store: KeyValueStore, options: CheckedStorageOptions): Promise<OpenedStorage> {
    try {
      await store.open();
      const found = await readSequence(store);
      const storage = new CheckedStorage(store, 2 * options.unmergedSizeBytesMax, found);
      return { storage, suspicion: found.suspicion };
    } catch (thrown) {
      await store.close();
      throw openError(thrown);
    }
  }

  get state(): StorageState {
    if (this.#closed) return 'closed';
    return this.#stoppedBy === undefined ? 'open' : 'stopped';
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    const stored = this.#getStored(key);
    if (stored === undefined) return undefined;
    const value = intactValue(key, stored);
    if (value === undefined) throw damagedRowError(key);
    return value;
  }

  scan(range: ByteRange, options?: ScanOptions): RowScan {
    return this.#scans.follow(new StrictRowScan(this.#reading(() => this.#store.scan(range, options))));
  }

  get scansBegun(): number {
    return this.#scans.begun;
  }

  get scansEnded(): number {
    return this.#scans.ended;
  }

  get overgrownManifestBytes(): number | undefined {
    return this.#store.overgrownManifestBytes;
  }

  /** Like `scan`, but it marks damaged rows and continues. It also returns the rows of the batch sequence. */
  scanAll(range: ByteRange, options?: ScanOptions): CheckedRowScan {
    return new CheckedRowScan(this.#reading(() => this.#store.scan(range, options)));
  }

  async missingBatches(): Promise<number> {
    try {
      return await countMissingBatches(this.#store);
    } catch (thrown) {
      throw readError(thrown);
    }
  }

  batch(): CountedBatch {
    return new CheckedBatch(this.#reading(() => this.#store.batch()));
  }

  async commit(batch: RowBatch): Promise<void> {
    assert(batch instanceof CheckedBatch, 'a batch is committed to the kind of storage that made it');
    assert(!this.#suspect, 'a suspect store is not written to before its sequence was restarted');
    await this.#write(batch.sealed);
  }

  /**
   * Makes a suspect store writable again by renumbering its batches, which forgets the missing ones. Call it only after
   * giving up everything that may depend on them.
   */
  async restartSequence(): Promise<void> {
    const batch = this.#reading(() => this.#store.batch());
    const lastSequence = await deleteSequenceRows(this.#store, batch);
    this.#sequence = new BatchSequence(this.#marginSizeBytes, [], lastSequence + 1);
    await this.#write(batch);
    this.#suspect = false;
  }

  /** Compacts ranges. A compaction writes, so its failure stops the store as a failed commit does. */
  async compact(ranges: ByteRanges): Promise<void> {
    this.#refuseUnlessOpen();
    try {
      await this.#store.compact(ranges);
    } catch (thrown) {
      throw this.#stop(thrown);
    }
  }

  async sizeBytes(range: ByteRange): Promise<number> {
    try {
      return (await this.#store.sizeBytes?.(range)) ?? 0;
    } catch (thrown) {
      throw readError(thrown);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#store.close();
  }

  async #write(batch: WriteBatch): Promise<void> {
    this.#refuseUnlessOpen();
    assert(!this.#committing, 'one batch is in flight at a time');
    this.#committing = true;
    try {
      this.#sequence.stamp(batch);
      await batch.write();
    } catch (thrown) {
      throw this.#stop(thrown);
    } finally {
      this.#committing = false;
    }
  }

  #refuseUnlessOpen(): void {
    if (this.#closed) throw closedError();
    if (this.#stoppedBy !== undefined) throw this.#stoppedBy;
  }

  /** Stops the store after a failed write. All later writes fail with the error of the first failure. */
  #stop(thrown: unknown): unknown {
    const error = writeError(thrown);
    if (!this.#closed) this.#stoppedBy ??= error;
    return error;
  }

  #getStored(key: Uint8Array): Uint8Array | undefined {
    // This is the most frequent read, so it avoids the closure that `#reading` would need.
    try {
      return this.#store.getSync(key);
    } catch (thrown) {
      throw readError(thrown);
    }
  }

  #reading<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (thrown) {
      throw readError(thrown);
    }
  }
}

const sealedValue = new Scratch();

/** A batch whose rows have checksums. Only `commit` writes it, so that every batch gets its number. */
class CheckedBatch implements CountedBatch {
  /** The batch that the store receives. */
  readonly sealed: WriteBatch;
  rowCount = 0;

  constructor(sealed: WriteBatch) {
    this.sealed = sealed;
  }

  get sizeBytes(): number {
    return this.sealed.sizeBytes;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    assert(!isSequenceKey(key), 'rows of the batch sequence are written by the storage itself');
    this.sealed.put(key, sealValue(key, value, sealedValue));
    this.rowCount++;
  }

  delete(key: Uint8Array): void {
    assert(!isSequenceKey(key), 'rows of the batch sequence are deleted by the storage itself');
    this.sealed.delete(key);
    this.rowCount++;
  }
}
