/**
 * The records that a backup consists of, in files and in a pipe alike:
 *
 * | bytes | what |
 * | --- | --- |
 * | 4 | length of the payload |
 * | 4 | CRC-32 of kind and payload |
 * | 1 | kind |
 * | … | payload |
 *
 * A part, that is the snapshot of one partition, is a `begin`, any number of `chunk`s, and an `end`. In a pipe the parts
 * follow each other, and the `manifest` comes last; a part that broke off there is followed by a `forget`.
 */
import { crc32 } from 'node:zlib';
import { RingfoldError } from '../../../core/errors.js';
import { continueCrc32 } from '../../../lib/binary/continue-crc32.js';

export const RECORD_KINDS = { begin: 1, chunk: 2, end: 3, forget: 4, manifest: 5, keepers: 6 } as const;

export type RecordKind = keyof typeof RECORD_KINDS;

export interface BackupRecord {
  kind: RecordKind;
  payload: Buffer;
}

export const HEADER_BYTES = 9;
/** A chunk's payload has the first and the last hash, and then the compressed content. */
export const CHUNK_HEADER_BYTES = 8;
const KIND_AT = 8;
/** A longer record is damaged: a chunk holds at most a few appends of the maximum size. */
const PAYLOAD_BYTES_MAX = 64 * 1024 * 1024;

const KIND_BY_NUMBER = new Map(
  Object.entries(RECORD_KINDS).map(([kind, number]) => [number as number, kind as RecordKind]),
);

export function encodeRecord(kind: RecordKind, payload: Uint8Array): Buffer {
  const record = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  record.writeUInt32BE(payload.length, 0);
  record[KIND_AT] = RECORD_KINDS[kind];
  record.set(payload, HEADER_BYTES);
  record.writeUInt32BE(crc32(record.subarray(KIND_AT)), 4);
  return record;
}

/** A file or a pipe, read in order. */
export interface ByteSource {
  /** The name of the source in error messages. */
  readonly name: string;
  /** Returns the next `sizeBytes` bytes, or fewer at the end. */
  read(sizeBytes: number): Promise<Buffer>;
}

/** Returns undefined at the end. @throws STORAGE_DAMAGED if the record is damaged or truncated */
export async function readRecord(source: ByteSource): Promise<BackupRecord | undefined> {
  const header = await source.read(HEADER_BYTES);
  if (header.length === 0) return undefined;
  if (header.length < HEADER_BYTES) throw truncated(source);
  const sizeBytes = header.readUInt32BE(0);
  if (sizeBytes > PAYLOAD_BYTES_MAX) throw damaged(source.name);
  const payload = await source.read(sizeBytes);
  if (payload.length < sizeBytes) throw truncated(source);
  const kind = KIND_BY_NUMBER.get(header[KIND_AT]!);
  const checksum = continueCrc32(crc32(header.subarray(KIND_AT)), payload);
  if (kind === undefined || checksum !== header.readUInt32BE(4)) throw damaged(source.name);
  return { kind, payload };
}

export function damaged(name: string, what = 'is damaged: its checksum is wrong'): RingfoldError {
  return new RingfoldError(
    'STORAGE_DAMAGED',
    `${name} ${what}. Use another copy of this backup, or an earlier backup`,
    // Distinguishes this error from damage to a node's store.
    { details: { backup: name } },
  );
}

function truncated({ name }: ByteSource): RingfoldError {
  return damaged(name, 'ends too early: it was cut short');
}
