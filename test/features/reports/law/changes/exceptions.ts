/** What the law does not ask for, each with its reason. */

import { totalOf } from '../sales/history.js';
import type { Input } from '../trial.js';
import {
  buyerOf,
  type Charge,
  type ChargeState,
  isVoid,
  itemsOf,
  type Order,
  type OrderState,
  outstandingOf,
  refundedBy,
  type Sale,
  shownRefundOf,
  stateOf,
} from './history.js';

function hasRemovals({ lines }: OrderState): boolean {
  return lines.some(({ removed }) => removed > 0);
}

/** Shopify's CSV has no customer number, and a report's `customerId` is not the vendor's. */
export function needsAddress(state: OrderState | ChargeState): boolean {
  return ('buyer' in state ? state.buyer : state.payer).email === undefined;
}

/** Shopify's CSV shows removed items only as a balance, which says nothing about them while money is still owed. */
export function csvHidesRemoval(state: OrderState): boolean {
  return hasRemovals(state) && outstandingOf(state) !== 0;
}

/** Shopify's CSV lists removed items like all others. */
export function csvHidesItems(state: OrderState): boolean {
  return hasRemovals(state);
}

/** Shopify's later refund of a removed item names no item, so the item may count as removed or as returned. */
export function hasAmbiguousItems(state: OrderState): boolean {
  return refundedBy(state, 'overpayment') > 0;
}

/**
 * If a refund without items leaves Shopify's current total as it is, then after an edit it looks exactly like the
 * refund of a removed item. The test's shop lowers the current total of such orders.
 */
export function hasAmbiguousRefund(order: Order): boolean {
  return hasRemovals(stateOf(order));
}

/** A file names no API version, so its amounts must show whether the part that was not captured counts as refunded. */
export function hasAmbiguousCapture(charge: Charge, state: ChargeState): boolean {
  const releasedMinor = charge.authorizedMinor - charge.amountMinor;
  const shownMinor = shownRefundOf(charge, state);
  return releasedMinor > 0 && releasedMinor <= shownMinor && shownMinor <= charge.amountMinor;
}

/** The test's export of Stripe's dashboard has no column for the captured amount. */
export function csvHidesCapture({ authorizedMinor, amountMinor }: Charge): boolean {
  return authorizedMinor > amountMinor;
}

/** An import leaves out a failed or trashed order that is not stored, and an earlier statement would then store it. */
export function importNeedsStoredOrder(state: OrderState): boolean {
  return isVoid(state);
}

/** A failed, trashed or deleted order may never have been stored. Its charge then counts only for the person. */
export function mayBeUnlisted(order: Order): boolean {
  return isVoid(stateOf(order));
}

/** A deletion names the order by an id that a report lacks, and carries no buyer or amount. */
export function deletionNeedsWebhook(order: Order): boolean {
  return order.states.some(({ status }) => status === 'deleted' || status === 'trashed');
}

/** A report lacks that id, so a deletion that comes before the order's webhooks cannot find it. The deletion warns. */
export function escapesDeletion(order: Order): boolean {
  return stateOf(order).status === 'deleted';
}

/** WooCommerce's `order.deleted` has no date, so its place among the deliveries has to date it. */
export function isUndated(topic: string): boolean {
  return topic === 'order.deleted';
}

/** Ringfold takes an export from before the arrival of that deletion for older, and the test's exports are all in the past. */
export function outdatesRestoration(
  order: Order,
  statements: readonly { input: Input; asOfMs: number }[],
): boolean {
  const final = stateOf(order);
  return (
    !isVoid(final) && statements.some(({ input, asOfMs }) => input.kind === 'file' && asOfMs >= final.atMs)
  );
}

/**
 * A charge follows an order to another buyer only with proof: its reference on the order, or the order's number with
 * the same amount and time. Without proof in the final state, the provider stays silent.
 */
export function lacksProof(sale: Sale): boolean {
  const { order, charge } = sale;
  if (!order || !charge || !sale.changes.includes('another buyer')) return false;
  const state = stateOf(order);
  if (isVoid(state)) return true;
  if (order.vendor === 'woocommerce' || stateOf(charge).payer.email === buyerOf(sale).email) return false;
  return (
    totalOf(itemsOf(state)) !== charge.amountMinor ||
    hasRemovals(state) ||
    order.placedAtMs < order.createdAtMs
  );
}

/** An import does not look again after its writes, so it may miss a writer for another buyer. The sale's next statement repairs that. */
export function mayMissEachOther({ changes }: Sale, racing: readonly { input: Input }[]): boolean {
  const hasImport = racing.length > 1 && racing.some(({ input }) => input.kind === 'file');
  return hasImport && (changes.includes('another buyer') || changes.includes('another payer'));
}
