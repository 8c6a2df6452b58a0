import type { CustomerRecord } from '../../core/stream/records.js';
import type { RemoteRows } from '../../ports/remote-rows.js';
import type { ByteRange, RowScan, ScanOptions } from '../../ports/storage.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import type { CustomerAddress, SlotKeys } from './keys.js';

/** Reads a partition's durable rows. A copy and a scope both can, so code that only reads works with either. */
export interface RowReader {
  readonly keys: SlotKeys;
  /** Where this is set, `get` and `customer` must run inside `withRows`. */
  readonly remote: RemoteRows | undefined;
  /** Set if long reads should yield. */
  readonly slice?: TimeSlice | undefined;
  get(key: Uint8Array): Uint8Array | undefined;
  /** The customer's record as readers may see it. */
  customer(address: CustomerAddress): CustomerRecord | undefined;
  scan(range: ByteRange, options?: ScanOptions): RowScan;
}
