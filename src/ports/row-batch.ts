/** Collects changes of rows, which become durable together. It copies keys and values, so callers may reuse theirs. */
export interface RowBatch {
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  readonly sizeBytes: number;
}
