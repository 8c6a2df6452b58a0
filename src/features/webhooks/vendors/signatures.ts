/** All three vendors sign the raw body with HMAC-SHA256. Only Stripe signs a time too. */

import { createHmac, timingSafeEqual } from 'node:crypto';
import type { VendorName } from '../../../core/shop/vendors.js';
import { VENDORS } from '../../../core/shop/vendors.js';
import { type Delivery, headerOf } from './delivery.js';

/** Difference between the time in a signature of Stripe and the node's clock. Past this limit, the status is 401. */
const SIGNATURE_AGE_MS_MAX = 300_000;
const PING_BYTES_MAX = 32;

/** WooCommerce tries a new webhook's URL with an unsigned form, and accepts only the status 200. */
export function isPing(vendor: VendorName, { body }: Delivery): boolean {
  return (
    VENDORS[vendor].webhooks.pings &&
    body.length <= PING_BYTES_MAX &&
    /^webhook_id=\d+$/.test(Buffer.from(body).toString())
  );
}

/** Returns undefined if one of the secrets has signed the delivery, and otherwise what is wrong. */
export function signatureFault(
  vendor: VendorName,
  delivery: Delivery,
  secrets: readonly string[],
  nowMs: number,
): string | undefined {
  const { signatureHeader: name, signsTime } = VENDORS[vendor].webhooks;
  const header = headerOf(delivery, name.toLowerCase());
  if (header === '') return `the header ${name} is missing: this key takes webhooks from ${vendor}`;
  const isSigned = (signatures: readonly string[], prefix: string, encoding: 'hex' | 'base64') =>
    secrets.filter(Boolean).some((secret) => {
      const right = createHmac('sha256', secret).update(prefix).update(delivery.body).digest(encoding);
      return signatures.some((signature) => isEqual(Buffer.from(signature), Buffer.from(right)));
    });
  const mismatch = `the header ${name} does not match the body: check the signing secret, and that no proxy changes the body`;
  if (!signsTime) return isSigned([header], '', 'base64') ? undefined : mismatch;

  const [seconds = ''] = valuesIn(header, 't=');
  if (!/^\d+$/.test(seconds) || !isSigned(valuesIn(header, 'v1='), `${seconds}.`, 'hex')) return mismatch;
  return Math.abs(nowMs - Number(seconds) * 1000) > SIGNATURE_AGE_MS_MAX
    ? `the time in ${name} is more than ${SIGNATURE_AGE_MS_MAX / 1000} s from the node's: check the clock, and send the event again`
    : undefined;
}

/** Returns all values with this prefix. While a secret is being rotated, Stripe sends one signature for each secret. */
function valuesIn(header: string, prefix: string): string[] {
  return header.split(',').flatMap((part) => (part.startsWith(prefix) ? part.slice(prefix.length) : []));
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}
