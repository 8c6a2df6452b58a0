/**
 * A split leaves the rows of views and consumers in both halves. The leader deletes those of the customers that have
 * moved (`views/moved-sweep.ts`), and each replica checks that they are gone (`erasure/split-leftovers.ts`).
 */
import { customerHash, HASH_SPACE_SIZE } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import { type CheckpointRecord, hasKeyRows } from '../../core/stream/checkpoints.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { ByteRange, PartitionScope } from '../partition-scope.js';
import { parseDerivedKey, parseKeyRowKey, type SlotKeys } from '../rows/keys.js';

const HASH_BYTES = 4;

export function hashesOutside({ start, end }: KeyRange): KeyRange[] {
  return [
    { start: 0, end: start },
    { start: end, end: HASH_SPACE_SIZE },
  ].filter((range) => range.end > range.start);
}

/** The ranges in which a checkpoint may have rows of moved customers. An index's postings follow from these rows. */
export function rangesWithMoved({ keys, range }: PartitionScope, record: CheckpointRecord): ByteRange[] {
  const { number, isByCustomer } = record;
  const outside = hashesOutside(range);
  if (isByCustomer) return outside.length === 0 ? [] : [totalsOf(keys, number)];
  const kinds = hasKeyRows(record) ? (['eventKey', 'removedKeys'] as const) : (['customerKeys'] as const);
  return kinds.flatMap((kind) => {
    const keyAt = (hash: number) =>
      hash === HASH_SPACE_SIZE
        ? keys.ofCheckpoint(kind, number + 1)
        : keys.ofCheckpoint(kind, number, hashBytes(hash));
    return outside.map(({ start, end }) => ({ start: keyAt(start), end: keyAt(end) }));
  });
}

/** The id of the customer that a row in those ranges belongs to, if that customer has moved. */
export function movedCustomerOf(
  { keys }: PartitionScope,
  record: CheckpointRecord,
  rowKey: Uint8Array,
): string | undefined {
  if (hasKeyRows(record)) return parseKeyRowKey(rowKey).address.customerId;
  const { rest } = parseDerivedKey(rowKey);
  if (!record.isByCustomer) return asBuffer(rest).toString('utf8', HASH_BYTES);
  const customerId = String(decodeKey(rest).key);
  return keys.has(customerHash('', customerId)) ? undefined : customerId;
}

export function totalsOf(keys: SlotKeys, checkpoint: number): ByteRange {
  return { start: keys.ofCheckpoint('total', checkpoint), end: keys.ofCheckpoint('total', checkpoint + 1) };
}

function hashBytes(hash: number): Uint8Array {
  const bytes = Buffer.alloc(HASH_BYTES);
  bytes.writeUInt32BE(hash);
  return bytes;
}
