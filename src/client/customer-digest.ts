import { createHash } from 'node:crypto';

const DIGEST_BYTES = 16;

/**
 * Returns the digest by which a removal names a customer whose id is gone: the first 16 bytes of a SHA-256, in
 * hexadecimal. Store it with your own data about a customer, to find that data when the removal arrives.
 */
export function customerDigest(customerId: string): string {
  // The zero byte ends the name of the tenant, which is empty.
  const digest = createHash('sha256').update(`\0${customerId}`).digest();
  return digest.subarray(0, DIGEST_BYTES).toString('hex');
}
