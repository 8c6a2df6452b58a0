import { customerDigest } from '../../../client/customer-digest.js';
import {
  decodeCustomerRecord,
  decodeTombstone,
  encodeCustomerRecord,
  encodeTombstone,
} from '../../../codec/rows.js';
import type { CustomerRecord, Tombstone } from '../../../core/stream/records.js';
import { hexText } from '../../../lib/binary/bytes.js';
import {
  type BackupRow,
  backupRow,
  compareRows,
  storeKeyOf,
  streamOf,
} from '../../../partition/backup/backup-rows.js';
import { LiveRows } from '../../../partition/backup/live-rows.js';
import { parseCustomerKey, parseDigestKey } from '../../../partition/rows/keys.js';

/** A customer's rows in a backup, apart from commits and append ids. */
export interface CustomerHeads {
  /** The key of the customer's row. Undefined: only a tombstone is left. */
  readonly key?: Uint8Array | undefined;
  readonly record?: CustomerRecord | undefined;
  readonly tombstone?: Tombstone | undefined;
  /** Truncation rows by aggregate type, and value rows by name. The record says which of them are live. */
  readonly cuts: ReadonlyMap<string, BackupRow>;
  readonly values: ReadonlyMap<string, BackupRow>;
}

/** The customers with one hash, by their digests in hex. */
export type HashHeads = ReadonlyMap<string, CustomerHeads>;

export const NO_HEADS: CustomerHeads = { cuts: new Map(), values: new Map() };

export function decodeHeads(rows: readonly BackupRow[]): HashHeads {
  const heads = new Map<string, CustomerHeads & Record<'cuts' | 'values', Map<string, BackupRow>>>();
  for (const row of rows) {
    const digest = digestOfRow(row);
    const known = heads.get(digest) ?? { cuts: new Map(), values: new Map() };
    heads.set(digest, known);
    if (row.kind === 'tombstone') heads.set(digest, { ...known, tombstone: decodeTombstone(row.value) });
    else if (row.kind === 'customer')
      heads.set(digest, { ...known, key: row.key, record: decodeCustomerRecord(row.value) });
    else (row.kind === 'cut' ? known.cuts : known.values).set(streamOf(row).aggregateType, row);
  }
  return heads;
}

/** Returns the live rows in their order, and a filter for the commits of these customers. */
export function encodeHeads(hash: number, heads: HashHeads): { rows: BackupRow[]; live: LiveRows } {
  const rows: BackupRow[] = [];
  for (const [digest, { key, record, tombstone, cuts, values }] of heads) {
    if (tombstone !== undefined)
      rows.push(backupRow('tombstone', digestKey(hash, digest), encodeTombstone(tombstone)));
    if (key === undefined || record === undefined || record.streams.length + record.values.length === 0)
      continue;
    rows.push(backupRow('customer', key, encodeCustomerRecord(record)), ...cuts.values(), ...values.values());
  }
  const live = new LiveRows();
  return { rows: rows.sort(compareRows).filter((row) => live.isLive(row)), live };
}

/** The digest of a row's customer, in hex. */
export function digestOfRow(row: BackupRow): string {
  if (row.kind === 'tombstone' || row.kind === 'appendId')
    return hexText(parseDigestKey(storeKeyOf(row)).customerDigest);
  return customerDigest(
    (row.kind === 'customer' ? parseCustomerKey(storeKeyOf(row))! : streamOf(row)).customerId,
  );
}

/** A tombstone's key, and the beginning of the keys of its customer's append ids. */
export function digestKey(hash: number, digest: string): Buffer {
  return Buffer.from(hash.toString(16).padStart(8, '0') + digest, 'hex');
}
