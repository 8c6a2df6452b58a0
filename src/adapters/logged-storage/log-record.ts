/**
 * A record of the write-ahead log holds one batch. All numbers are little-endian.
 *
 * | part | fields |
 * | --- | --- |
 * | header | u32 CRC32 of the rest, u32 log id, u32 size, u32 generation, f64 sequence, u32 size of the rows |
 * | each row | as in `lib/binary/packed-rows.ts` |
 * | each append | u8 1, u32 slot, f64 first index, u32 count; for each entry f64 term, u8 kind, u32 size, payload |
 * | each release | u8 2, u32 slot, f64 index |
 *
 * The generation counts the uses of segments, which distinguishes a record from a stale one at the same place. The log
 * id is random and never leaves the disk, so no stored event can pass for a record.
 */
import { crc32 } from 'node:zlib';
import { assert } from '../../lib/assert.js';
import type { LoggedEntry } from '../../ports/entry-log.js';
import { SECTOR_BYTES } from '../../ports/log-files.js';

export const HEADER_BYTES = 28;
export const LOG_ID_OFFSET = 4;

const APPEND = 1;
const RELEASE = 2;
const APPEND_BYTES = 17;
const RELEASE_BYTES = 13;
const ENTRY_HEADER_BYTES = 13;
/** An entry's kind is stored as its index in this list. */
const ENTRY_KINDS: readonly LoggedEntry['kind'][] = ['command', 'configuration', 'empty'];

export interface RecordHeader {
  readonly logId: number;
  readonly generation: number;
  /** Numbers the records of all generations, from 1 and without gaps. */
  readonly sequence: number;
}

export interface LogRecord extends RecordHeader {
  readonly sizeBytes: number;
  readonly rows: Buffer;
  /** The encoded appends and releases of entries. `readChanges` decodes them. */
  readonly changes: Buffer;
}

export type EntryChange =
  | {
      readonly kind: 'append';
      readonly slot: number;
      readonly firstIndex: number;
      readonly entries: readonly LoggedEntry[];
    }
  | { readonly kind: 'release'; readonly slot: number; readonly index: number };

/** Fills in the header of a record whose rows and changes are in place. */
export function sealRecord(record: Buffer, header: RecordHeader, rowsSizeBytes: number): void {
  record.writeUInt32LE(header.logId, LOG_ID_OFFSET);
  record.writeUInt32LE(record.length, 8);
  record.writeUInt32LE(header.generation, 12);
  record.writeDoubleLE(header.sequence, 16);
  record.writeUInt32LE(rowsSizeBytes, 24);
  record.writeUInt32LE(crc32(record.subarray(LOG_ID_OFFSET)), 0);
}

/** Returns the record at this position, or undefined if there is no intact one. */
export function recordAt(segment: Buffer, position: number): LogRecord | undefined {
  if (position < 0 || position + HEADER_BYTES > segment.length) return undefined;
  const sizeBytes = segment.readUInt32LE(position + 8);
  if (sizeBytes < HEADER_BYTES || position + sizeBytes > segment.length) return undefined;
  const record = segment.subarray(position, position + sizeBytes);
  if (crc32(record.subarray(LOG_ID_OFFSET)) !== record.readUInt32LE(0)) return undefined;
  const rowsEnd = HEADER_BYTES + record.readUInt32LE(24);
  return {
    logId: record.readUInt32LE(LOG_ID_OFFSET),
    generation: record.readUInt32LE(12),
    sequence: record.readDoubleLE(16),
    sizeBytes,
    rows: record.subarray(HEADER_BYTES, rowsEnd),
    changes: record.subarray(rowsEnd),
  };
}

/**
 * Returns a lower bound for the size of the record that this header describes, intact or not, or 0 if another header is
 * there. If a sector ends within the size, its low bytes may belong to another write, so they do not count.
 */
export function declaredSizeAt(segment: Buffer, position: number, header: RecordHeader): number {
  const isThere =
    position + HEADER_BYTES <= segment.length &&
    segment.readUInt32LE(position + LOG_ID_OFFSET) === header.logId &&
    segment.readUInt32LE(position + 12) === header.generation &&
    segment.readDoubleLE(position + 16) === header.sequence;
  if (!isThere) return 0;
  const sizeBytes = segment.readUInt32LE(position + 8);
  const lowByteCount = SECTOR_BYTES - ((position + 8) % SECTOR_BYTES);
  return lowByteCount < 4 ? sizeBytes - (sizeBytes % 256 ** lowByteCount) : sizeBytes;
}

export function changeSizeBytes(change: EntryChange): number {
  if (change.kind === 'release') return RELEASE_BYTES;
  let sizeBytes = APPEND_BYTES;
  for (const { payload } of change.entries) sizeBytes += ENTRY_HEADER_BYTES + payload.length;
  return sizeBytes;
}

/** Encodes a change into `target`, and returns the position after it. */
export function writeChange(change: EntryChange, target: Buffer, start: number): number {
  let at = target.writeUInt8(change.kind === 'append' ? APPEND : RELEASE, start);
  at = target.writeUInt32LE(change.slot, at);
  if (change.kind === 'release') return target.writeDoubleLE(change.index, at);
  at = target.writeDoubleLE(change.firstIndex, at);
  at = target.writeUInt32LE(change.entries.length, at);
  for (const { term, kind, payload } of change.entries) {
    at = target.writeDoubleLE(term, at);
    target[at] = ENTRY_KINDS.indexOf(kind);
    at = target.writeUInt32LE(payload.length, at + 1);
    target.set(payload, at);
    at += payload.length;
  }
  return at;
}

/** Decodes a record's appends and releases. The entries' payloads are views of `bytes`. */
export function readChanges(bytes: Buffer): EntryChange[] {
  const changes: EntryChange[] = [];
  for (let at = 0; at < bytes.length;) {
    const slot = bytes.readUInt32LE(at + 1);
    const index = bytes.readDoubleLE(at + 5);
    if (bytes[at] === RELEASE) {
      changes.push({ kind: 'release', slot, index });
      at += RELEASE_BYTES;
      continue;
    }
    assert(bytes[at] === APPEND, 'an intact record has only changes of known kinds');
    const count = bytes.readUInt32LE(at + 13);
    const entries: LoggedEntry[] = [];
    at += APPEND_BYTES;
    while (entries.length < count) {
      const start = at + ENTRY_HEADER_BYTES;
      const end = start + bytes.readUInt32LE(at + 9);
      entries.push({
        index: index + entries.length,
        term: bytes.readDoubleLE(at),
        kind: ENTRY_KINDS[bytes[at + 8]!]!,
        payload: bytes.subarray(start, end),
      });
      at = end;
    }
    changes.push({ kind: 'append', slot, firstIndex: index, entries });
  }
  return changes;
}
