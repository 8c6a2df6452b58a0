import { assert } from '../../lib/assert.js';
import { PackedRows } from '../../lib/binary/packed-rows.js';
import type { CountedBatch } from '../../ports/storage.js';
import { assertKeySize } from '../level/level-batch.js';
import {
  changeSizeBytes,
  type EntryChange,
  HEADER_BYTES,
  type RecordHeader,
  sealRecord,
  writeChange,
} from './log-record.js';

/** A batch that builds its record in place. */
export class LogBatch implements CountedBatch {
  readonly changes: EntryChange[] = [];
  readonly rows: PackedRows;
  mustNotBlock = false;
  #changesSizeBytes = 0;
  #isSealed = false;

  constructor(buffer: Buffer) {
    this.rows = new PackedRows(buffer, HEADER_BYTES);
  }

  get sizeBytes(): number {
    return this.rows.sizeBytes + this.#changesSizeBytes;
  }

  get rowCount(): number {
    return this.rows.rowCount;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#admit(key.length).put(key, value);
  }

  delete(key: Uint8Array): void {
    this.#admit(key.length).delete(key);
  }

  putAll(rows: PackedRows): void {
    this.#admit(rows.longestKeyBytes).putAll(rows);
  }

  change(change: EntryChange): void {
    assert(!this.#isSealed, 'a batch that was written takes no more entries');
    this.changes.push(change);
    this.#changesSizeBytes += changeSizeBytes(change);
  }

  /** Returns the finished record. */
  seal(header: RecordHeader): Buffer {
    assert(!this.#isSealed, 'a batch is written once');
    const { rows } = this;
    rows.reserve(this.#changesSizeBytes);
    this.#isSealed = true;
    let { end } = rows;
    for (const change of this.changes) end = writeChange(change, rows.buffer, end);
    const record = rows.buffer.subarray(0, end);
    sealRecord(record, header, rows.sizeBytes);
    return record;
  }

  #admit(keySizeBytes: number): PackedRows {
    assert(!this.#isSealed, 'a batch that was written takes no more rows');
    // A key that the store refuses must never reach the log, or no start could flush it.
    assertKeySize(keySizeBytes);
    return this.rows;
  }
}
