import { decodeCustomerRecord, decodeFoldedState, decodeStoredValue } from '../../codec/rows.js';
import { type CustomerRecord, headOf } from '../../core/stream/records.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { BackupRow } from './backup-rows.js';

export interface LiveCustomer {
  readonly row: BackupRow;
  readonly record: CustomerRecord;
}

const REVISION_BYTES = 8;

/**
 * Filters out removed events and values, by comparing each row with its customer's row. Such rows stay on disk for a
 * while, and in the earlier backups of a chain.
 */
export class LiveRows {
  private hash = -1;
  private customers: LiveCustomer[] = [];

  /** The customers with the hash of the last row. */
  customersOf(): readonly LiveCustomer[] {
    return this.customers;
  }

  /** Call it for every row. Within a hash, customer rows must come before commits, truncations and values. */
  isLive(row: BackupRow): boolean {
    if (row.hash !== this.hash) [this.hash, this.customers] = [row.hash, []];
    const { kind } = row;
    if (kind === 'customer') this.customers.push({ row, record: decodeCustomerRecord(row.value) });
    if (kind !== 'commit' && kind !== 'cut' && kind !== 'value') return true;

    const key = asBuffer(row.key);
    const owner = this.customers.find(({ row: { key: path } }) => startsWith(key, path));
    if (owner === undefined) return false;
    // After the customer come the length of a name, and the name.
    const nameStart = owner.row.key.length + 1;
    const name = key.toString('utf8', nameStart, nameStart + key[nameStart - 1]!);
    if (kind === 'value') {
      const { version } = decodeStoredValue(row.value);
      return owner.record.values.some((head) => head.name === name && head.version === version);
    }
    const head = headOf(owner.record, name);
    if (head === undefined) return false;
    if (kind === 'cut') return decodeFoldedState(row.value).revision + 1 === head.firstRevision;
    return revisionOf(key) >= head.firstRevision;
  }
}

function startsWith(key: Buffer, path: Uint8Array): boolean {
  return key.length > path.length && key.compare(path, 0, path.length, 0, path.length) === 0;
}

function revisionOf(commitKey: Buffer): number {
  const at = commitKey.length - REVISION_BYTES;
  return commitKey.readUInt32BE(at) * 2 ** 32 + commitKey.readUInt32BE(at + 4);
}
