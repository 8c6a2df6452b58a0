/** Collects changes of rows, which become durable together. */
export interface RowBatch {
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  readonly sizeBytes: number;
}
