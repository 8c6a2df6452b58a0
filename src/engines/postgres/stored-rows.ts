/**
 * How a partition's rows are stored. A key in memory is `format version · kind · slot · rest`, and its slot stands for
 * one tenure on this node. The database has the partition's number, and `kind · rest` as the key.
 */
import { layoutOfCommit } from '../../codec/commit-outline.js';
import { decodeCustomerRecord, decodeTombstone } from '../../codec/rows.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { FORMAT_VERSION, parseCustomerKey } from '../../partition/rows/keys.js';
import { ROW_KINDS } from '../../partition/rows/row-kinds.js';
import type { ByteRange } from '../../ports/storage.js';

export type RowTable = 'commits' | 'customers' | 'rows';

const SLOT_AT = 2;
const REST_AT = 6;

export function tableOf(kind: number): RowTable {
  return kind === ROW_KINDS.commit ? 'commits' : kind === ROW_KINDS.customer ? 'customers' : 'rows';
}

export function slotOf(key: Uint8Array): number {
  return asBuffer(key).readUInt32BE(SLOT_AT);
}

/** Returns the row kind of a key in memory, given as `latin1Text`. */
export function kindOf(keyText: string): number {
  return keyText.charCodeAt(1);
}

/** Converts a key in memory to the database's key, without format version and slot. Both are `latin1Text`. */
export function storedKey(keyText: string): string {
  return keyText[1] + keyText.slice(REST_AT);
}

/** The inverse of `storedKey`. */
export function keyInSlot(stored: Uint8Array, slot: number): Buffer {
  const key = Buffer.allocUnsafe(stored.length + REST_AT - 1);
  key.set(stored, REST_AT - 1);
  key[0] = FORMAT_VERSION;
  key[1] = stored[0]!;
  key.writeUInt32BE(slot, SLOT_AT);
  return key;
}

/** Converts a range of one kind and slot to the database's keys. An end in the next slot means the end of the kind. */
export function storedRange({ start, end }: ByteRange): ByteRange {
  const stored = (key: Uint8Array) => Buffer.concat([key.subarray(1, SLOT_AT), key.subarray(REST_AT)]);
  return {
    start: stored(start),
    end: slotOf(end) === slotOf(start) ? stored(end) : Buffer.of(start[1]! + 1),
  };
}

/**
 * An event's layout is nine signed 32-bit integers: offset and size of its type, data and metadata, its version, and
 * by how much it occurred before it was recorded, in units of 2^31 ms and the rest. The view `events` reads them.
 */
export const EVENT_LAYOUT_BYTES = 36;

export function commitColumns(value: Uint8Array): { recordedAtMs: number; layout: Buffer } {
  const { recordedAtMs, events } = layoutOfCommit(value);
  const layout = Buffer.allocUnsafe(events.length * EVENT_LAYOUT_BYTES);
  let at = 0;
  for (const { type, data, metadata, version, occurredBeforeMs } of events) {
    for (const { start, sizeBytes } of [type, data, metadata])
      at = layout.writeInt32BE(sizeBytes, layout.writeInt32BE(start, at));
    const high = Math.floor(occurredBeforeMs / 2 ** 31);
    at = layout.writeInt32BE(high, layout.writeUInt32BE(version, at));
    at = layout.writeInt32BE(occurredBeforeMs - high * 2 ** 31, at);
  }
  return { recordedAtMs, layout };
}

/**
 * Returns the columns that only the SQL view `events` reads. PostgreSQL's `text` cannot hold U+0000, so it is replaced.
 */
export function customerColumns(keyText: string, value: Uint8Array): { customerId: string; streams: string } {
  const { customerId } = parseCustomerKey(Buffer.from(keyText, 'latin1'))!;
  const streams = decodeCustomerRecord(value).streams.map(
    ({ aggregateType, firstRevision }) => `${JSON.stringify(aggregateType)}:${firstRevision}`,
  );
  return { customerId: customerId.replaceAll('\0', '\uFFFD'), streams: `{${streams.join(',')}}` };
}

/** The index of the latest removal or redaction in a tombstone, by which feeds find it. Undefined for other rows. */
export function removalIndex(kind: number, value: Uint8Array): number | undefined {
  if (kind !== ROW_KINDS.tombstone) return undefined;
  const { streams, redactions = [] } = decodeTombstone(value);
  const indexes = [...streams, ...redactions].map(({ index }) => index);
  return indexes.length === 0 ? undefined : Math.max(...indexes);
}
