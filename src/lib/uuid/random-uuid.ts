import { randomFillSync } from 'node:crypto';

const UUID_BYTES = 16;
/** Random bytes are fetched in bulk: a system call for each UUID would cost more than decoding an append. */
const POOL_BYTES = UUID_BYTES * 256;

const pool = new Uint8Array(POOL_BYTES);
let used = POOL_BYTES;

/** RFC 9562, section 5.4: all random but for the version in byte 6 and the variant in byte 8. */
export function randomUuid(): Uint8Array {
  if (used === POOL_BYTES) {
    randomFillSync(pool);
    used = 0;
  }
  // Copy into a pooled Buffer. `slice` would return a small array, which gets memory of its own as soon as it is used
  // as a buffer.
  const bytes = Buffer.allocUnsafe(UUID_BYTES);
  for (let at = 0; at < UUID_BYTES; at++) bytes[at] = pool[used + at]!;
  used += UUID_BYTES;
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes;
}
