import { crc32 } from 'node:zlib';

/** Adds data to a CRC-32. zlib alone treats an empty array without memory as a null pointer, and resets the checksum. */
export function continueCrc32(checksum: number, data: Uint8Array | string): number {
  return data.length === 0 ? checksum : crc32(data, checksum);
}
