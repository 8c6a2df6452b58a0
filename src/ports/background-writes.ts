import type { RowBatch } from './storage.js';

/** Writes rows for background work. They join the next batch, ahead of its entries. */
export interface BackgroundWrites {
  /**
   * Calls `fill` when the next batch is built, and resolves when that batch is durable. `fill` sees the rows of all
   * earlier batches, but none of the same batch. It must do its reads before its puts, so that it puts all or nothing.
   * @throws the batch's error; RESOURCE_EXHAUSTED when too many are waiting
   */
  write(fill: (batch: RowBatch) => void): Promise<void>;
}
