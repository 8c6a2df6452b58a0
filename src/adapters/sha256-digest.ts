import { hash } from 'node:crypto';

const DIGEST_BYTES = 16;

/**
 * SHA-256, truncated to 16 bytes (see ports/digest.ts). The one-shot call creates no hash object, and returns a string
 * in two thirds of the time that it needs for a buffer.
 */
export function sha256Digest(bytes: Uint8Array): Uint8Array {
  const whole = hash('sha256', bytes, 'binary');
  const digest = Buffer.allocUnsafe(DIGEST_BYTES);
  for (let at = 0; at < DIGEST_BYTES; at++) digest[at] = whole.charCodeAt(at);
  return digest;
}
