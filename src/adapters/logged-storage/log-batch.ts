import { assert } from '../../lib/assert.js';
import type { CountedBatch } from '../../ports/storage.js';
import { assertKeySize } from '../level/level-batch.js';
import {
  changeSizeBytes,
  DELETED,
  type EntryChange,
  HEADER_BYTES,
  type RecordHeader,
  ROW_HEADER_BYTES,
  sealRecord,
  writeChange,
} from './log-record.js';

/** A batch that builds its record in place. It copies keys and values, so callers may reuse theirs. */
export class LogBatch implements CountedBatch {
  readonly changes: EntryChange[] = [];
  rowCount = 0;
  /** It is replaced when it is full. */
  buffer: Buffer;
  #rowsEnd = HEADER_BYTES;
  #changesSizeBytes = 0;
  #isSealed = false;

  constructor(buffer: Buffer) {
    this.buffer = buffer;
  }

  get sizeBytes(): number {
    return this.#rowsEnd - HEADER_BYTES + this.#changesSizeBytes;
  }

  get rows(): Buffer {
    return this.buffer.subarray(HEADER_BYTES, this.#rowsEnd);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#putKey(key, value.length, value.length);
    this.buffer.set(value, this.#rowsEnd);
    this.#rowsEnd += value.length;
  }

  delete(key: Uint8Array): void {
    this.#putKey(key, DELETED, 0);
  }

  change(change: EntryChange): void {
    assert(!this.#isSealed, 'a batch that was written takes no more entries');
    this.changes.push(change);
    this.#changesSizeBytes += changeSizeBytes(change);
  }

  /** Returns the finished record. */
  seal(header: RecordHeader): Buffer {
    this.#reserve(this.#changesSizeBytes);
    this.#isSealed = true;
    let end = this.#rowsEnd;
    for (const change of this.changes) end = writeChange(change, this.buffer, end);
    const record = this.buffer.subarray(0, end);
    sealRecord(record, header, this.#rowsEnd - HEADER_BYTES);
    return record;
  }

  #putKey(key: Uint8Array, valueSize: number, valueSizeBytes: number): void {
    // A key that the store refuses must never reach the log, or no start could flush it.
    assertKeySize(key);
    this.#reserve(ROW_HEADER_BYTES + key.length + valueSizeBytes);
    const { buffer } = this;
    const at = this.#rowsEnd;
    buffer[at] = key.length;
    buffer[at + 1] = key.length >>> 8;
    buffer[at + 2] = valueSize;
    buffer[at + 3] = valueSize >>> 8;
    buffer[at + 4] = valueSize >>> 16;
    buffer[at + 5] = valueSize >>> 24;
    buffer.set(key, at + ROW_HEADER_BYTES);
    this.#rowsEnd = at + ROW_HEADER_BYTES + key.length;
    this.rowCount++;
  }

  #reserve(sizeBytes: number): void {
    assert(!this.#isSealed, 'a batch is written once, and then takes no more rows');
    const needed = this.#rowsEnd + sizeBytes;
    if (needed <= this.buffer.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.buffer.length));
    this.buffer.copy(larger, 0, 0, this.#rowsEnd);
    this.buffer = larger;
  }
}
