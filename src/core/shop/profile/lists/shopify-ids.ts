import { hexText, utf8Bytes } from '../../../../lib/bytes.js';
import { SHOPIFY } from '../../sales/vendors.js';

/** Shopify's GraphQL API writes the customer number 7 as `gid://shopify/Customer/7`. All other exports write 7. */
const GLOBAL_ID = /^gid:\/\/shopify\/Customer\/(\d+)$/;

/** Returns the number in a global id, and any other text unchanged. */
export function plainNumber(text: string): string {
  return GLOBAL_ID.exec(text)?.[1] ?? text;
}

export function globalIdOf(number: string): string {
  return `gid://shopify/Customer/${number}`;
}

/** Returns the customer number in an event's metadata. Earlier versions stored the global id there. */
export function storedNumber({ customerNumber }: Readonly<Record<string, unknown>>): unknown {
  return typeof customerNumber === 'string' ? plainNumber(customerNumber) : customerNumber;
}

/** Leaves room for the vendor's name in a kind of 32 characters. */
const PLAIN_SHOP = /^[a-z0-9_-]{1,20}$/;

/** The kind of identifier for a shop's customer numbers. @param shop the value of `--source` */
export function numberKindOf(shop: string, sha256: (bytes: Uint8Array) => Uint8Array): string {
  if (shop === '') return SHOPIFY;
  return `${SHOPIFY}-${PLAIN_SHOP.test(shop) ? shop : hexText(sha256(utf8Bytes(shop))).slice(0, 12)}`;
}
