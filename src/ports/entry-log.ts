import type { Entry } from '../core/raft/types.js';
import type { RowBatch } from './row-batch.js';

/** An entry of a replica's log, with its content encoded. */
export interface LoggedEntry {
  readonly index: number;
  readonly term: number;
  readonly kind: Entry<unknown>['kind'];
  /** The encoded content. It must not change after it was appended. */
  readonly payload: Uint8Array;
}

/**
 * The entries of all replicas, in the write-ahead log. They are durable with the rows of their batch, all or nothing, and
 * never become rows themselves.
 */
export interface EntryLog {
  /** Whether the store has a write-ahead log. It then keeps it for good. Until then, entries are rows. */
  readonly isInUse: boolean;
  /** A number that grows with each durable batch, also across restarts. 0 until the log is in use. */
  readonly lastBatch: number;
  /**
   * Starts the log between two batches. Older software would ignore the log, so first make sure that it cannot open the
   * store. Idempotent.
   * @throws STORAGE_FULL, STORAGE_FAILED; the store is then `stopped`
   */
  begin(): Promise<void>;
  /**
   * The slot's durable entries, without gaps. They include all that are not released, and after a restart the released
   * ones that are still on disk.
   */
  entriesOf(slot: number): readonly LoggedEntry[];
  /** Replaces the slot's entries from `firstIndex` on. With no entries it only truncates. */
  append(batch: RowBatch, slot: number, firstIndex: number, entries: readonly LoggedEntry[]): void;
  /** Lets the log drop the slot's entries up to this index, because they are applied. `Infinity` forgets the slot. */
  release(batch: RowBatch, slot: number, index: number): void;
}
