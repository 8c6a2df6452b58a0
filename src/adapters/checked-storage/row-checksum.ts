import { crc32 } from 'node:zlib';
import { asBuffer } from '../../lib/bytes.js';

/** A row's value ends in the CRC32 of key and value (big-endian), since LevelDB checks nothing on reading. */
export const CHECKSUM_SIZE_BYTES = 4;

/** zlib treats an empty array without memory as a null pointer, and resets the checksum. */
function checksumOf(key: Uint8Array, value: Uint8Array): number {
  const ofKey = crc32(key);
  return value.length === 0 ? ofKey : crc32(value, ofKey);
}

/** The value as it is stored under `key`. */
export function sealValue(key: Uint8Array, value: Uint8Array): Buffer {
  const stored = Buffer.allocUnsafe(value.length + CHECKSUM_SIZE_BYTES);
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
