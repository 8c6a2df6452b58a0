import type { Metadata } from './report.js';

/** The `source` that the ready mappings write into the metadata of their events. */
export const SHOPIFY = 'shopify';
export const WOOCOMMERCE = 'woocommerce';
export const STRIPE = 'stripe';
export const HUBSPOT = 'hubspot';

/** Returns an empty string for an event without a source. */
export function sourceOf({ metadata }: { readonly metadata?: Metadata | undefined }): string {
  return typeof metadata?.source === 'string' ? metadata.source : '';
}

export function isShop(source: string): boolean {
  return source === SHOPIFY || source === WOOCOMMERCE;
}

/** Ringfold knows what the exports of these sources mean, and how they change over time. */
export function isKnownSource(source: string): boolean {
  return isShop(source) || source === STRIPE || source === HUBSPOT;
}
