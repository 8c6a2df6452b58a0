/** The true people of one trial, and what their shops state about them. Nothing here knows how Ringfold matches them. */

export const DAY_MS = 86_400_000;
export const REGISTERED_MS = Date.UTC(2024, 2, 1, 10);
export const BOUGHT_MS = Date.UTC(2024, 5, 1, 10);
/** From this time on, statements replace earlier ones. */
export const CHANGED_MS = Date.UTC(2024, 6, 1, 10);

/** WooCommerce writes this address into the orders of everybody whom it has erased. */
export const PLACEHOLDER = 'deleted@site.invalid';

export interface Human {
  /** Such as `ana12`. It begins all of the human's marks, except numbers. */
  readonly tag: string;
  /** The human's own email addresses. The last is the current one. Empty if no shop ever learns one. */
  readonly addresses: readonly string[];
}

/** An order, or a charge without one. */
export interface Sale {
  readonly id: string;
  readonly isOrder: boolean;
  /** Each sale of a trial has another power of `AMOUNT_BASE`, so the digits of a sum show which sales it counts. */
  readonly amountMinor: number;
}

const AMOUNT_BASE = 4;

export function amountMinorOf(place: number): number {
  return 100 * AMOUNT_BASE ** place;
}

export function timesIn(sumMinor: number, { amountMinor }: Sale): number {
  return Math.floor(sumMinor / amountMinor) % AMOUNT_BASE;
}

export interface Statement {
  readonly kind:
    | 'shopify-customer'
    | 'shopify-opt-out'
    | 'shopify-order'
    | 'stripe-customer'
    | 'stripe-charge'
    | 'woocommerce-order'
    | 'tracked-order'
    | 'sign-in';
  /** The tag of the human whom it is truly about. */
  readonly owner: string;
  readonly createdAtMs: number;
  readonly asOfMs: number;
  /** A vendor's customer number, or the caller's id. */
  readonly account?: string | undefined;
  /** The address that it gives as the owner's. */
  readonly address?: string | undefined;
  /** An address to write to, which may be anybody's. */
  readonly contact?: string | undefined;
  readonly device?: string;
  readonly agrees?: boolean;
  /** A charge that has an order as its sale names that order. */
  readonly sale?: Sale;
  readonly chargeId?: string;
  /** It first arrives after the removal. */
  readonly isHeldBack?: boolean;
}

export interface Population {
  readonly humans: readonly Human[];
  readonly statements: readonly Statement[];
}

export function lastNameOf(tag: string): string {
  return `${tag}name`;
}

export function skuOf(tag: string, { id }: Sale): string {
  return `${tag}sku${id.slice(-2)}`;
}

/** A mark is one word that no other human's data has. Returns the mark in an id or an address. */
export function markIn(name: string): string {
  return name.replace(/^(?:cus|ch)_|@.*/g, '');
}

export function wordsIn(text: string): string[] {
  return text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
}

/** The marks of the owner's data in a statement. Somebody else's address is not among them. */
export function marksOf({ owner, account, address, contact, sale, chargeId }: Statement): string[] {
  const addresses = [address, contact].filter((one) => one?.startsWith(owner));
  return [lastNameOf(owner), account, ...addresses, sale?.id, sale && skuOf(owner, sale), chargeId]
    .filter((name) => name !== undefined)
    .map(markIn);
}
