import type { Row } from './key-value-store.js';

/**
 * Writes rows straight to the store behind a write-ahead log, which saves writing them twice. It is only for keys that no
 * commit has written and nobody reads yet, such as those of a new slot.
 */
export interface BulkLoad {
  /** Resolves when the rows are durable. A failure stops the storage, as that of a commit does. */
  write(rows: readonly Row[]): Promise<void>;
  /** Call it before a commit that relies on the rows. If the store loses them after it, the next open notices. */
  finish(): Promise<void>;
}
