/**
 * The vendors' customer numbers that earlier releases' imports have left in the metadata of events. A reserved
 * index finds them there, because claiming each number would cost several writes for each customer.
 */
import { hexText, utf8Bytes } from '../../lib/binary/bytes.js';
import { fieldsOf } from '../../lib/json/unchecked-fields.js';
import type { FoldedEvent } from '../model/aggregate.js';
import { storedNumber } from './profile/lists/shopify-ids.js';
import { listNameIn } from './profile/lists/stored-list-name.js';
import { SAME_AS } from './sales/ledger-entry.js';
import { mentionsIn } from './sales/payment-references.js';
import { REPORTED_FIELD } from './sales/stored-report.js';
import { hasUniqueNumbers, isProvider, sourceOf, vendorOf } from './vendors.js';

/**
 * The metadata field that marks a sale stored under the email address on its receipt, although its account has another.
 */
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
  /**
   * Whose email address the number was imported with: the account's own (`list`), another (`contact`), or either
   * (`sale`).
   */
  readonly origin: 'list' | 'sale' | 'contact';
}

export function vendorNumber(vendor: string, shop: string, number: string): VendorNumber {
  return { vendor, shop: vendorOf(vendor).numbers === 'payer' ? '' : shop, number };
}

/** A shop's name that can be part of an identifier's kind as it is. With the vendor's name, it must fit 32 characters. */
const PLAIN_SHOP = /^[a-z0-9_-]{1,20}$/;

/**
 * Returns the identifier kind for a vendor's customer number, such as `shopify-myshop`. Returns undefined if the number
 * is not unique, as with WooCommerce, whose files do not say which site they come from. The kind is stored, so its form
 * must not change.
 */
export function numberKindOf(
  { vendor, shop, number }: VendorNumber,
  sha256: (bytes: Uint8Array) => Uint8Array,
): string | undefined {
  const properties = vendorOf(vendor);
  if (!hasUniqueNumbers(properties) || !number.startsWith(properties.numberPrefix ?? '')) return undefined;
  if (shop === '' || properties.numbers === 'payer') return vendor;
  return `${vendor}-${PLAIN_SHOP.test(shop) ? shop : hexText(sha256(utf8Bytes(shop))).slice(0, 12)}`;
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
  const reported = fieldsOf<{ shop: string; by: string }>(metadata[REPORTED_FIELD]);
  const shop = listNameIn(metadata).source ?? reported.shop ?? '';
  if (!isShort(number) || !isShort(shop) || reported.by === 'report' || !namesHolder(event)) return undefined;
  const origin = type === 'registered' ? 'list' : metadata[UNDER_CONTACT] ? 'contact' : 'sale';
  return { ...vendorNumber(vendor, shop, number), origin };
}

/**
 * Whether a customer has this vendor number only on sales, and has other people's records too. The sales may be stored
 * under this customer only because of a receipt's email address, so the number does not prove that the customer is its
 * account.
 */
export function isFiledWithOthers(
  { vendor, number }: Omit<VendorNumber, 'shop'>,
  events: Iterable<Pick<FoldedEvent, 'type' | 'metadata'>>,
): boolean {
  let hasOthers = false;
  for (const event of events) {
    const isOfNumber = storedNumber(event.metadata) === number;
    if (event.type === 'registered' && isOfNumber) return false;
    // For a shop's number, only that shop's records can show another person. For a provider's number, any source's can.
    const counts =
      NUMBERED_EVENTS.some((type) => type === event.type) &&
      (isProvider(vendor) || sourceOf(event) === vendor);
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
  const { numbers } = vendorOf(sourceOf(event));
  if (type === 'registered') return numbers !== undefined;
  // On a WooCommerce order, the billing address names the buyer.
  if (type === 'order-placed') return numbers === 'account';
  // A charge that pays an order is stored with that order, whoever has paid it.
  const paysOrder = mentionsIn(metadata).length > 0 || SAME_AS in metadata;
  return type === 'payment-received' && numbers === 'payer' && !paysOrder;
}

function isShort(value: unknown): value is string {
  return typeof value === 'string' && value.length <= TEXT_LENGTH_MAX && !/[\p{Cc}\p{Cs}]/u.test(value);
}
