import { RingfoldError } from '../core/errors.js';

/**
 * The rows of a store that is across a network. Its `getSync` reads only rows that are in memory. For any other key it
 * throws `RowNotLoaded`, and never says "absent". Loaded rows follow all later writes.
 *
 * A local store on a slow disk offers the same calls, but never throws `RowNotLoaded` (`PartitionStorage.slowRows`).
 */
export interface RemoteRows {
  isLoaded(key: Uint8Array): boolean;
  hold(): RowHold;
}

/** Keeps rows in memory until it is released. Rows that are added in one turn of the event loop share a query. */
export interface RowHold {
  /** Fetches the row unless it is loaded. Returns whether it can be read now. */
  add(key: Uint8Array): boolean;
  /** Resolves when all added rows can be read. Returns undefined if they already can. @throws UNAVAILABLE */
  loaded(): Promise<void> | undefined;
  /** Lets the store drop the held rows from memory. Idempotent. */
  release(): void;
}

/**
 * Thrown on reading a remote row that is not in memory. The caller should load the row and read again. If the error is
 * not caught, it invites a retry as UNAVAILABLE.
 */
export class RowNotLoaded extends RingfoldError {
  readonly key: Uint8Array;

  constructor(key: Uint8Array) {
    super('UNAVAILABLE', 'a row is not loaded from the database yet; try again');
    this.key = Uint8Array.from(key);
  }
}
