/** The vendors' customer numbers that an import without `--identify` leaves in the metadata of its events. */
import type { FoldedEvent } from '../model/aggregate.js';
import { LIST_FIELD } from './profile/lists/list-row.js';
import { storedNumber } from './profile/lists/shopify-ids.js';
import { SAME_AS } from './sales/claim.js';
import { mentionsIn } from './sales/evidence.js';
import { REPORTED_FIELD } from './sales/stored-report.js';
import { SHOPIFY, STRIPE, sourceOf, WOOCOMMERCE } from './sales/vendors.js';

/** The metadata field that marks a sale which is stored under its contact, although its account has another address. */
export const UNDER_CONTACT = 'underContact';

/** The event types that `importedNumberOf` reads. */
export const NUMBERED_EVENTS = ['registered', 'order-placed', 'payment-received'] as const;

const TEXT_LENGTH_MAX = 64;
const DAY_MS = 86_400_000;

export interface VendorNumber {
  readonly vendor: string;
  /** The value of `--source`. Empty for Stripe, whose numbers are the same everywhere. */
  readonly shop: string;
  readonly number: string;
}

export interface ImportedNumber extends VendorNumber {
  /** It came with the account's own address (`list`), with somebody else's (`contact`), or with either (`sale`). */
  readonly origin: 'list' | 'sale' | 'contact';
}

export function vendorNumber(vendor: string, shop: string, number: string): VendorNumber {
  return { vendor, shop: vendor === STRIPE ? '' : shop, number };
}

/** Names an account of a vendor whose sites each count from 1. Its day of registration tells the sites apart. */
export function accountNameOf({ vendor, shop, number }: VendorNumber, registeredAtMs: number): string {
  return JSON.stringify(['account', number, vendor, shop, Math.floor(registeredAtMs / DAY_MS)]);
}

export function importedNumberOf(event: Pick<FoldedEvent, 'type' | 'metadata'>): ImportedNumber | undefined {
  const { type, metadata } = event;
  if (metadata.customerNumber === undefined) return undefined;
  const vendor = sourceOf(event);
  const number = storedNumber(metadata);
  const reported = Object(metadata[REPORTED_FIELD]);
  const shop = Object(metadata[LIST_FIELD]).source ?? reported.shop ?? '';
  if (!isShort(number) || !isShort(shop) || reported.by === 'report' || !namesHolder(event)) return undefined;
  const origin = type === 'registered' ? 'list' : metadata[UNDER_CONTACT] ? 'contact' : 'sale';
  return { ...vendorNumber(vendor, shop, number), origin };
}

/**
 * Whether a vendor's number is stored only by sales, under a customer who has other people's records too. The sales may be
 * there only because of a contact, so the number must not lead the account's own address there.
 */
export function isFiledWithOthers(
  { vendor, number }: Omit<VendorNumber, 'shop'>,
  events: Iterable<Pick<FoldedEvent, 'type' | 'metadata'>>,
): boolean {
  let hasOthers = false;
  for (const event of events) {
    const isOfNumber = storedNumber(event.metadata) === number;
    if (event.type === 'registered' && isOfNumber) return false;
    // A shop's buyer pays through a provider, but a provider's customer says nothing about the shop's buyers.
    const counts =
      NUMBERED_EVENTS.some((type) => type === event.type) &&
      (vendor === STRIPE || sourceOf(event) === vendor);
    hasOthers ||=
      counts &&
      !isOfNumber &&
      (event.type !== 'payment-received' || event.metadata.customerNumber !== undefined);
  }
  return hasOthers;
}

/** Returns the vendor's number of the customer that has the event, if the metadata names it. */
export function holderNumberIn(metadata: FoldedEvent['metadata']): unknown {
  return metadata[UNDER_CONTACT] ? undefined : storedNumber(metadata);
}

function namesHolder(event: Pick<FoldedEvent, 'type' | 'metadata'>): boolean {
  const { type, metadata } = event;
  const vendor = sourceOf(event);
  if (type === 'registered') return [SHOPIFY, STRIPE, WOOCOMMERCE].includes(vendor);
  // On a WooCommerce order, the billing address names the buyer.
  if (type === 'order-placed') return vendor === SHOPIFY;
  // A charge that pays an order is stored with that order, whoever has paid it.
  const paysOrder = mentionsIn(metadata).length > 0 || SAME_AS in metadata;
  return type === 'payment-received' && vendor === STRIPE && !paysOrder;
}

function isShort(value: unknown): value is string {
  return typeof value === 'string' && value.length <= TEXT_LENGTH_MAX && !/[\p{Cc}\p{Cs}]/u.test(value);
}
