/** Customers' rows as a backup holds them: without their slot, and with all rows of one hash together. */

import { asBuffer, NO_BYTES } from '../../lib/binary/bytes.js';
import { customerAddress, parseStreamKey, SlotKeys, type StreamKeyParts } from '../rows/keys.js';
import { BACKUP_ROW_KINDS, type BackupRowKind, ROW_KINDS } from '../rows/row-kinds.js';

export { BACKUP_ROW_KINDS, type BackupRowKind };

export interface BackupRow {
  readonly kind: BackupRowKind;
  readonly hash: number;
  /** The store's key after the slot. It begins with the hash. */
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** The kind's code (1 byte), and the lengths of key (2) and value (4). */
const HEADER_BYTES = 7;
const HASH_BYTES = 4;

const KIND_BY_CODE = new Map<number, BackupRowKind>(BACKUP_ROW_KINDS.map((kind) => [ROW_KINDS[kind], kind]));
const ANY_SLOT = new SlotKeys(0);

export function backupRow(kind: BackupRowKind, key: Uint8Array, value: Uint8Array): BackupRow {
  return { kind, hash: asBuffer(key).readUInt32BE(), key, value };
}

/** The row's key in a slot, as the parsers of keys take it. */
export function storeKeyOf({ kind, key }: BackupRow, keys = ANY_SLOT): Buffer {
  return keys.withRest(kind, key);
}

/** Returns the keys that a customer's rows have in a backup. */
export function customerRowKeys(customerId: string, hash: number) {
  const address = customerAddress('', customerId, hash);
  const prefixBytes = ANY_SLOT.withRest('customer', NO_BYTES).length;
  return {
    customer: ANY_SLOT.customer(address).subarray(prefixBytes),
    commit: (aggregateType: string, firstRevision: number) =>
      ANY_SLOT.commit(address, aggregateType, firstRevision).subarray(prefixBytes),
  };
}

/** Names the stream of a commit or truncation row. For a value row, `aggregateType` is the value's name. */
export function streamOf(row: BackupRow): StreamKeyParts {
  return parseStreamKey(storeKeyOf(row))!;
}

/** The order of a backup: by hash, then by kind, then by key. */
export function compareRows(one: BackupRow, other: BackupRow): number {
  return (
    one.hash - other.hash ||
    BACKUP_ROW_KINDS.indexOf(one.kind) - BACKUP_ROW_KINDS.indexOf(other.kind) ||
    Buffer.compare(one.key, other.key)
  );
}

export function packedSizeBytes({ key, value }: BackupRow): number {
  return HEADER_BYTES + key.length + value.length;
}

/** Encodes rows into one buffer. Several such buffers can be concatenated and decoded as one. */
export function packRows(rows: readonly BackupRow[]): Buffer {
  const packed = Buffer.allocUnsafe(rows.reduce((sum, row) => sum + packedSizeBytes(row), 0));
  let at = 0;
  for (const { kind, key, value } of rows) {
    packed[at] = ROW_KINDS[kind];
    packed.writeUInt16BE(key.length, at + 1);
    packed.writeUInt32BE(value.length, at + 3);
    packed.set(key, at + HEADER_BYTES);
    packed.set(value, at + HEADER_BYTES + key.length);
    at += HEADER_BYTES + key.length + value.length;
  }
  return packed;
}

/**
 * Decodes the result of `packRows`. The rows share their memory with `bytes`.
 * @throws RangeError for bytes that are no rows of a backup
 */
export function unpackRows(bytes: Uint8Array): BackupRow[] {
  const packed = asBuffer(bytes);
  const rows: BackupRow[] = [];
  for (let at = 0; at < packed.length;) {
    const kind = KIND_BY_CODE.get(packed[at]!);
    if (kind === undefined) throw new RangeError(`a backup has no rows of kind ${packed[at]}`);
    const keyStart = at + HEADER_BYTES;
    const valueStart = keyStart + packed.readUInt16BE(at + 1);
    at = valueStart + packed.readUInt32BE(at + 3);
    if (valueStart - keyStart < HASH_BYTES || at > packed.length) throw new RangeError('a row is cut off');
    const key = packed.subarray(keyStart, valueStart);
    const value = packed.subarray(valueStart, at);
    rows.push({ kind, hash: packed.readUInt32BE(keyStart), key, value });
  }
  return rows;
}
