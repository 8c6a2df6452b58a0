import { decodeTombstone } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import type { ScanCursor } from '../../core/stream/cursor.js';
import { parseDigestKey, type SlotKeys } from '../rows/keys.js';
import type { ByteRange, Row } from '../scope.js';

/**
 * A scan passes removals in the order of their keys: hash · customer digest · aggregate type. They are the same on all
 * replicas, unlike those of the rows.
 */
const CUSTOMER_BYTES = 20;
/** No aggregate type has this byte, and it comes after all of them. */
const AFTER_ALL_TYPES = Uint8Array.of(0xff);
/** It is too short for a key, and means that all removals were passed. */
export const PAST_ALL_REMOVALS = Uint8Array.of(0);

export function hasPassedAll({ lastRemoval }: ScanCursor): boolean {
  return lastRemoval !== undefined && lastRemoval.length < CUSTOMER_BYTES;
}

export interface ScannedRemoval {
  removal: StreamRemoval;
  /** The index of the entry that removed the stream. */
  index: number;
  originIndex: number | undefined;
  key: Uint8Array;
}

export function removalKey({ customerHash, customerDigest, aggregateType }: StreamRemoval): Uint8Array {
  const hash = Buffer.alloc(4);
  hash.writeUInt32BE(customerHash);
  return Buffer.concat([hash, customerDigest, Buffer.from(aggregateType)]);
}

/** The tombstones that hold the removals after `last`. The first may hold earlier ones too. */
export function tombstonesAfter(keys: SlotKeys, last: Uint8Array | undefined): ByteRange {
  const { start, end } = keys.all('tombstone');
  if (last === undefined) return { start, end };
  const customer = keys.withRest('tombstone', last.subarray(0, CUSTOMER_BYTES));
  const isPassed = last[CUSTOMER_BYTES] === AFTER_ALL_TYPES[0];
  const next = isPassed ? Buffer.concat([customer, Uint8Array.of(0)]) : customer;
  // That customer may be of the partition that this one was split off from.
  return { start: Buffer.compare(next, start) < 0 ? start : next, end };
}

/** The removals in a tombstone that come after `last`, in order. The customer's id is no longer known. */
export function removalsOf(row: Row, last: Uint8Array | undefined): ScannedRemoval[] {
  const { hash: customerHash, customerDigest } = parseDigestKey(row.key);
  return decodeTombstone(row.value)
    .streams.map(({ index, originIndex, ...stream }) => {
      const removal = { customerId: '', customerHash, customerDigest, ...stream };
      return { removal, index, originIndex, key: removalKey(removal) };
    })
    .filter(({ key }) => last === undefined || Buffer.compare(key, last) > 0)
    .sort((a, b) => Buffer.compare(a.key, b.key));
}

/** A key after all removals in the tombstone. */
export function keyAfter(row: Row): Uint8Array {
  const { hash: customerHash, customerDigest } = parseDigestKey(row.key);
  const customer = { customerId: '', lastRevision: 0, lastRecordedAtMs: 0, customerHash, customerDigest };
  return Buffer.concat([removalKey({ ...customer, aggregateType: '' }), AFTER_ALL_TYPES]);
}
