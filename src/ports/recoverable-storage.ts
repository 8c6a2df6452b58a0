import type { LoggedEntry } from './entry-log.js';
import type { ByteRange, Row, RowScan, ScanOptions, Storage } from './storage.js';

/** A row as it was found. */
export interface FoundRow extends Row {
  /** The checksum is wrong: key or value are not what was written. */
  damaged: boolean;
}

/** A scan that marks damaged rows and continues past them. */
export interface FoundRowScan extends Omit<RowScan, 'next'> {
  /** The next 1 to `rowsMax` rows, damaged or not; empty only at the end. */
  next(rowsMax: number): Promise<FoundRow[]>;
}

/** What was found when the rows of a write-ahead log were written into a copy of its store. */
export interface SalvagedLog {
  readonly damage: string | undefined;
  /** At least this many batches are lost. */
  readonly lostBatchCount: number;
  /** The unreleased entries, by slot. */
  readonly entries: ReadonlyMap<number, readonly LoggedEntry[]>;
}

/** The extra access that a tool needs to salvage a damaged store. */
export interface RecoverableStorage extends Storage {
  /** Like `scan`, but it marks damaged rows instead of failing. It also returns the rows of the batch sequence. */
  scanAll(range: ByteRange, options?: ScanOptions): FoundRowScan;
  /** Counts the acknowledged batches that are missing, or whose sequence row is. */
  missingBatches(): Promise<number>;
  /** Forgets the missing batches, so that the store accepts writes again. No batch may be in flight (asserted). */
  restartSequence(): Promise<void>;
}
