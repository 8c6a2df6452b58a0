/** What happened in a shop and at its provider, as a list of states. Nothing here knows how Ringfold stores them. */
import { type Currency, type Item, sum, type Transfer, totalOf } from '../sales/history.js';

/** A guest has no account, and an account may lack an address. */
export interface Buyer {
  readonly email?: string;
  readonly account?: string;
}

/** `quantity` is what was ever ordered. */
export interface Line extends Item {
  /** Taken out by an edit, which moves no money. */
  removed: number;
  /** Sent back and refunded. */
  returned: number;
}

/** Shopify also records edits and cancellations as refunds, whose amount may be 0. */
export interface ShopRefund {
  readonly cause: 'edit' | 'return' | 'goodwill' | 'overpayment' | 'cancellation';
  readonly atMs: number;
  readonly amountMinor: number;
  readonly items: readonly Item[];
}

export interface OrderState {
  atMs: number;
  buyer: Buyer;
  status: 'open' | 'cancelled' | 'failed' | 'trashed' | 'deleted';
  /** What the order returns to from the trash. */
  formerStatus?: OrderState['status'];
  readonly lines: Line[];
  readonly refunds: ShopRefund[];
  paidMinor: number;
  paidAtMs?: number;
  cancelledAtMs?: number;
}

export interface Order {
  readonly vendor: 'shopify' | 'woocommerce';
  readonly id: number;
  readonly number: string;
  readonly placedAtMs: number;
  /** Long after `placedAtMs`, if the order was migrated from another shop. */
  readonly createdAtMs: number;
  readonly states: OrderState[];
}

export interface ProviderRefund extends Transfer {
  status: 'succeeded' | 'failed' | 'canceled';
}

export interface ChargeState {
  atMs: number;
  /** The object that has changed, which decides the topics. */
  cause: 'capture' | 'refund' | 'payer' | 'dispute' | ProviderRefund;
  payer: Buyer;
  readonly refunds: ProviderRefund[];
  dispute?: Transfer & { status: 'lost' | 'won' };
}

export interface Charge extends Transfer {
  /** More than the amount, after a partial capture. */
  readonly authorizedMinor: number;
  /** Before 2025-03-31, Stripe counts the part that was not captured as refunded. */
  readonly hasOldApi: boolean;
  readonly states: ChargeState[];
}

/** An order, an order with the charge that first paid it, or a charge alone. */
export interface Sale {
  readonly number: string;
  readonly currency: Currency;
  readonly order?: Order;
  charge?: Charge;
  /** The names of its changes, in their order. */
  readonly changes: string[];
}

export interface History {
  readonly buyers: readonly Buyer[];
  readonly sales: readonly Sale[];
}

/** The state at that time, which must not be before the first one. The default is the final state. */
export function stateOf<State extends { atMs: number }>(
  { states }: { readonly states: readonly State[] },
  timeMs = Number.POSITIVE_INFINITY,
): State {
  return states.findLast(({ atMs }) => atMs <= timeMs)!;
}

export function buyerOf({ order, charge }: Sale): Buyer {
  return order ? stateOf(order).buyer : stateOf(charge!).payer;
}

export function isVoid({ status }: OrderState): boolean {
  return status === 'failed' || status === 'trashed' || status === 'deleted';
}

/** What was ordered and not removed. Returned items stay. */
export function itemsOf({ lines }: OrderState): Item[] {
  return lines
    .map(({ sku, priceMinor, quantity, removed }) => ({ sku, priceMinor, quantity: quantity - removed }))
    .filter(({ quantity }) => quantity > 0);
}

export function keptOf({ quantity, removed, returned }: Line): number {
  return quantity - removed - returned;
}

export function refundedBy({ refunds }: OrderState, cause?: ShopRefund['cause']): number {
  return sum(
    refunds.filter((one) => cause === undefined || one.cause === cause).map((one) => one.amountMinor),
  );
}

/** What the buyer has to pay in the end. */
export function dueOf(state: OrderState): number {
  if (state.status === 'cancelled') return 0;
  return totalOf(itemsOf(state)) - refundedBy(state, 'return') - refundedBy(state, 'goodwill');
}

/** It is negative while the shop owes money. */
export function outstandingOf(state: OrderState): number {
  return dueOf(state) - (state.paidMinor - refundedBy(state));
}

/** The sums as the shop's books have them. The total is before refunds, so a removed item counts again once it is refunded. */
export function booksOf({ vendor }: Order, state: OrderState) {
  const totalMinor = totalOf(itemsOf(state)) + refundedBy(state, 'overpayment');
  if (isVoid(state)) return { totalMinor, paidMinor: 0, refundedMinor: 0 };
  // WooCommerce records only that an order was paid, and not how much.
  const paidMinor = vendor === 'woocommerce' && state.paidMinor > 0 ? totalMinor : state.paidMinor;
  return { totalMinor, paidMinor, refundedMinor: refundedBy(state) };
}

/** The refunds that have not failed. */
export function refundedOf({ refunds }: ChargeState): number {
  return sum(refunds.filter(({ status }) => status === 'succeeded').map(({ amountMinor }) => amountMinor));
}

/** Stripe's `amount_refunded`. */
export function shownRefundOf(charge: Charge, state: ChargeState): number {
  return refundedOf(state) + (charge.hasOldApi ? charge.authorizedMinor - charge.amountMinor : 0);
}
