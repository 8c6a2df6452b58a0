import { storedValue } from '../../../src/adapters/checked-storage/row-checksum.js';
import { recordAt } from '../../../src/adapters/logged-storage/log-record.js';
import { tableOf } from '../../../src/adapters/logged-storage/replay.js';
import { kindAndSlotOf, ROW_KINDS, type RowKind, SlotKeys } from '../../../src/partition/rows/keys.js';
import { type DiskImage, durableRows, replayImage } from '../../support/disk-image.js';

const KINDS_BY_CODE = new Map<number, RowKind>(
  Object.entries(ROW_KINDS).map(([kind, code]) => [code, kind as RowKind]),
);

export interface RowKey {
  /** Undefined for the bound of a scan that belongs to no kind. */
  kind: RowKind | undefined;
  slot: number;
  key: Buffer;
}

export interface StoredRow extends RowKey {
  /** Without its checksum. */
  value: Buffer;
}

export interface Batch {
  puts: StoredRow[];
  deletes: RowKey[];
}

export function rowKey(key: Uint8Array): RowKey {
  const { kind, slot } = kindAndSlotOf(key);
  return { kind: KINDS_BY_CODE.get(kind), slot, key: Buffer.from(key) };
}

export function storedRow(key: Uint8Array, value: Uint8Array): StoredRow {
  return { ...rowKey(key), value: Buffer.from(value) };
}

/** Returns the rows of a disk in key order, with a row for each entry in its write-ahead log. */
export function storedRowsOf(image: DiskImage): StoredRow[] {
  const rows = durableRows(image).map(([key, value]) =>
    storedRow(Buffer.from(key, 'latin1'), storedValue(value)),
  );
  const log = replayImage(image);
  if (typeof log === 'object') {
    for (const slot of log.entries.slots) {
      const keys = new SlotKeys(slot);
      for (const { index, payload } of log.entries.of(slot)) rows.push(storedRow(keys.entry(index), payload));
    }
  }
  return rows.sort((one, other) => one.key.compare(other.key));
}

/** Decodes a record of the write-ahead log. */
export function batchOf(bytes: Uint8Array): Batch {
  const table = tableOf([recordAt(Buffer.from(bytes), 0)!]);
  const batch: Batch = { puts: [], deletes: [] };
  for (const row of [...table.latestRows()].flat()) {
    const value = table.valueAt(row);
    if (value === undefined) batch.deletes.push(rowKey(table.keyAt(row)));
    else batch.puts.push(storedRow(table.keyAt(row), value));
  }
  return batch;
}

export function textOf(key: Uint8Array): string {
  return Buffer.from(key).toString('latin1');
}
