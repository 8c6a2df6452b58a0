import { hash } from 'node:crypto';

/** Returns the first 16 bytes of a SHA-256. */
export function shortSha256(bytes: Uint8Array): Uint8Array {
  return hash('sha256', bytes, 'buffer').subarray(0, 16);
}
