import { PackedRows } from '../../../lib/binary/packed-rows.js';
import type { RowBatch } from '../../../ports/storage.js';

/** A buffer up to this size serves the next rows too, unless it was mostly empty. */
const REUSED_BUFFER_BYTES_MAX = 128 * 1024;

/** Buffers the rows of applied entries, in order, until a batch takes them. */
export class AppliedRowBuffer {
  rows = new PackedRows();

  moveTo(batch: RowBatch): void {
    const { rows } = this;
    const { buffer, sizeBytes } = rows;
    if (sizeBytes === 0) return;
    rows.addTo(batch);
    const isReused = buffer.length <= Math.min(REUSED_BUFFER_BYTES_MAX, 8 * sizeBytes);
    this.rows = new PackedRows(isReused ? buffer : undefined);
  }

  clear(): void {
    this.rows = new PackedRows();
  }
}
