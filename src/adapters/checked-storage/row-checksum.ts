import { crc32 } from 'node:zlib';
import { asBuffer } from '../../lib/binary/bytes.js';
import { continueCrc32 } from '../../lib/binary/continue-crc32.js';
import { Scratch } from '../../lib/binary/scratch-buffer.js';

/** A row's value ends in the CRC32 of key and value (big-endian), since LevelDB checks nothing on reading. */
export const CHECKSUM_SIZE_BYTES = 4;

const joined = new Scratch();
/** Up to this size, copying key and value together is cheaper than a second call into zlib. */
const JOINED_BYTES_MAX = 1024;

function checksumOf(key: Uint8Array, value: Uint8Array): number {
  if (key.length + value.length > JOINED_BYTES_MAX) return continueCrc32(crc32(key), value);
  const row = joined.take(key.length + value.length);
  row.set(key);
  row.set(value, key.length);
  return crc32(row);
}

/** Returns the value with its checksum appended. If `scratch` is given, its next use overwrites the result. */
export function sealValue(key: Uint8Array, value: Uint8Array, scratch?: Scratch): Buffer {
  const sizeBytes = value.length + CHECKSUM_SIZE_BYTES;
  const stored = scratch?.take(sizeBytes) ?? Buffer.allocUnsafe(sizeBytes);
  stored.set(value);
  stored.writeUInt32BE(checksumOf(key, value), value.length);
  return stored;
}

/** Strips the checksum from a stored value without checking it. */
export function storedValue(stored: Uint8Array): Uint8Array {
  return stored.subarray(0, Math.max(0, stored.length - CHECKSUM_SIZE_BYTES));
}

/**
 * Returns the value that was sealed, or undefined if the checksum is wrong. The checksum covers the key, so it also
 * detects a misplaced value.
 */
export function intactValue(key: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
  if (stored.length < CHECKSUM_SIZE_BYTES) return undefined;
  const value = storedValue(stored);
  const isIntact = asBuffer(stored).readUInt32BE(value.length) === checksumOf(key, value);
  return isIntact ? value : undefined;
}
