import type { RowBatch } from '../../../ports/storage.js';

/** Buffers the rows of applied entries, in order, until a batch takes them. */
export class WaitingRows implements RowBatch {
  private keys: Uint8Array[] = [];
  /** Undefined marks a deleted row. */
  private values: (Uint8Array | undefined)[] = [];
  sizeBytes = 0;

  put(key: Uint8Array, value: Uint8Array): void {
    this.keys.push(key);
    this.values.push(value);
    this.sizeBytes += key.length + value.length;
  }

  delete(key: Uint8Array): void {
    this.keys.push(key);
    this.values.push(undefined);
    this.sizeBytes += key.length;
  }

  moveTo(batch: RowBatch): void {
    const { keys, values } = this;
    for (let at = 0; at < keys.length; at++) {
      const value = values[at];
      if (value === undefined) batch.delete(keys[at]!);
      else batch.put(keys[at]!, value);
    }
    this.clear();
  }

  clear(): void {
    this.keys = [];
    this.values = [];
    this.sizeBytes = 0;
  }
}
