import { decodeTombstone } from '../../codec/rows.js';
import type { StreamRemoval } from '../../core/customer-store.js';
import type { Redaction } from '../../core/redaction.js';
import type { ScanCursor } from '../../core/stream/cursor.js';
import type { ByteRange, Row } from '../partition-scope.js';
import { parseDigestKey, type SlotKeys } from '../rows/keys.js';

/**
 * A scan passes removals in the order of their keys: hash · customer digest · aggregate type. They are the same on all
 * replicas, unlike those of the rows.
 */
const CUSTOMER_BYTES = 20;
/** No aggregate type has this byte, and it comes after all of them. */
const AFTER_ALL_TYPES = Uint8Array.of(0xff);
/** Marks a scan that has passed all removals. It is too short to be a real key. */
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

/** Feeds carry a redaction as a removal with a mark. It has no path, which may name a masked field. */
export function redactionNotice(
  { aggregateType, revision, atMs, actor }: Redaction,
  customer: Pick<StreamRemoval, 'customerId' | 'customerHash' | 'customerDigest'>,
): StreamRemoval {
  return {
    ...customer,
    aggregateType,
    lastRevision: revision,
    lastRecordedAtMs: atMs,
    isRedaction: true,
    ...(actor !== '' && { audit: { actor, atMs } }),
  };
}

/** Returns the key by which a scan orders removals. The redactions of a stream follow its removal. */
export function removalKey(removal: StreamRemoval): Uint8Array {
  const { customerHash, customerDigest, aggregateType, isRedaction, lastRevision } = removal;
  const name = isRedaction ? `${aggregateType}\0${String(lastRevision).padStart(16, '0')}` : aggregateType;
  const hash = Buffer.alloc(4);
  hash.writeUInt32BE(customerHash);
  return Buffer.concat([hash, customerDigest, Buffer.from(name)]);
}

/** The tombstones that hold the removals after `last`. The first may hold earlier ones too. */
export function tombstonesAfter(keys: SlotKeys, last: Uint8Array | undefined): ByteRange {
  const { start, end } = keys.all('tombstone');
  if (last === undefined) return { start, end };
  const customer = keys.withRest('tombstone', last.subarray(0, CUSTOMER_BYTES));
  const isPassed = last[CUSTOMER_BYTES] === AFTER_ALL_TYPES[0];
  const next = isPassed ? Buffer.concat([customer, Uint8Array.of(0)]) : customer;
  // Do not start before this partition's range. After a split, `last` may name a customer of the parent partition.
  return { start: Buffer.compare(next, start) < 0 ? start : next, end };
}

/** The removals and redactions in a tombstone that come after `last`, in order. The customer's id is no longer known. */
export function removalsOf(row: Row, last: Uint8Array | undefined): ScannedRemoval[] {
  const { hash: customerHash, customerDigest } = parseDigestKey(row.key);
  const customer = { customerId: '', customerHash, customerDigest };
  const { streams, redactions = [] } = decodeTombstone(row.value);
  return [
    ...streams.map(({ index, originIndex, ...stream }) => ({
      removal: { ...customer, ...stream },
      index,
      originIndex,
    })),
    ...redactions.map(({ index, originIndex, ...one }) => ({
      removal: redactionNotice(one, customer),
      index,
      originIndex,
    })),
  ]
    .map((scanned) => ({ ...scanned, key: removalKey(scanned.removal) }))
    .filter(({ key }) => last === undefined || Buffer.compare(key, last) > 0)
    .sort((a, b) => Buffer.compare(a.key, b.key));
}

/** A key after all removals in the tombstone. */
export function keyAfter(row: Row): Uint8Array {
  const { hash: customerHash, customerDigest } = parseDigestKey(row.key);
  const customer = { customerId: '', lastRevision: 0, lastRecordedAtMs: 0, customerHash, customerDigest };
  return Buffer.concat([removalKey({ ...customer, aggregateType: '' }), AFTER_ALL_TYPES]);
}
