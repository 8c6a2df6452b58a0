/** What really happened in the shops. Nothing here knows how Ringfold stores or matches orders. */
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const START_MS = Date.UTC(2025, 0, 1);
/** After the last change of any order. */
export const END_MS = START_MS + 100 * DAY_MS;

export const CURRENCIES = ['EUR', 'JPY'] as const;
export type Currency = (typeof CURRENCIES)[number];

export interface Shop {
  readonly name: string | undefined;
  readonly vendor: 'shopify' | 'woocommerce';
}

export interface Buyer {
  /** A default import uses an address as the customer id. */
  readonly emails: readonly string[];
  /** A guest has none. */
  readonly accountId: string | undefined;
}

export interface Item {
  readonly sku: string;
  readonly quantity: number;
  readonly priceMinor: number;
}

export interface Version {
  readonly atMs: number;
  readonly items: readonly Item[];
}

export interface Transfer {
  readonly id: string;
  readonly atMs: number;
  readonly amountMinor: number;
}

export interface Charge extends Transfer {
  /** PayPal sends only reports. */
  readonly provider: 'stripe' | 'paypal';
  readonly email: string;
  readonly namesOrder: boolean;
  readonly refunds: Transfer[];
  /** Only the provider knows of it. */
  dispute?: Transfer & { readonly isLost: boolean };
}

export interface Order {
  readonly shop: Shop;
  readonly number: string;
  readonly buyer: Buyer;
  readonly email: string;
  readonly currency: Currency;
  readonly placedAtMs: number;
  /** Whether the shop records the id of the first charge. */
  readonly namesCharge: boolean;
  /** As it was placed, and after each edit. */
  readonly versions: Version[];
  readonly charges: Charge[];
  cancelledAtMs?: number;
  /** If the shop's records have one, then the tracked messages have it in place of the number. */
  internalId?: number;
  /** Shopify's id, which only the shop's own records have. */
  longId?: number;
}

export interface History {
  readonly buyers: readonly Buyer[];
  readonly orders: readonly Order[];
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((before, number) => before + number, 0);
}

export function totalOf(items: readonly Item[]): number {
  return sum(items.map(({ quantity, priceMinor }) => quantity * priceMinor));
}

export function sumUntil(transfers: readonly Transfer[], untilMs: number): number {
  return sum(transfers.filter(({ atMs }) => atMs <= untilMs).map(({ amountMinor }) => amountMinor));
}

export function refundsOf({ charges }: Order): Transfer[] {
  return charges.flatMap(({ refunds }) => refunds);
}

/** The money that the provider has given back. */
export function returnsOf({ refunds, dispute }: Charge): Transfer[] {
  return dispute?.isLost ? [...refunds, dispute] : refunds;
}

/** The order as its shop shows it at that time. */
export function orderAt(order: Order, timeMs: number) {
  const { items } = order.versions.findLast(({ atMs }) => atMs <= timeMs)!;
  const firstCharge = order.charges.find(({ atMs }) => atMs <= timeMs);
  const { cancelledAtMs = Number.POSITIVE_INFINITY } = order;
  return {
    items,
    totalMinor: totalOf(items),
    paidMinor: sumUntil(order.charges, timeMs),
    refundedMinor: sumUntil(refundsOf(order), timeMs),
    paidAtMs: firstCharge?.atMs,
    paymentId: order.namesCharge ? firstCharge?.id : undefined,
    cancelledAtMs: cancelledAtMs <= timeMs ? cancelledAtMs : undefined,
  };
}

/** Whether somebody whom no link connects with the buyer has paid. */
export function isPaidByStranger({ charges, buyer }: Order): boolean {
  return charges.some(({ email }) => !buyer.emails.includes(email));
}

export function isOfStripe({ provider }: Charge): boolean {
  return provider === 'stripe';
}
