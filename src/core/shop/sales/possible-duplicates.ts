/** Finds payments and refunds that look like the same money, although nothing proves it. */

import { isProvider } from '../vendors.js';
import { ofKind } from './balances.js';
import type { Ledger } from './ledger.js';
import { isActive, isAdHoc, type LedgerEntry, sourceGroupOf } from './ledger-entry.js';
import { SAME_PAYMENT_WITHIN_MS } from './match-orders.js';
import { type Sale, salesOf } from './match-payments.js';
import { STRIPE_ID, shares } from './payment-references.js';
import { parseSaleData } from './sale-data.js';
import { isSameMoney } from './sums.js';

/**
 * Payments this close in time may be the same even if their methods differ. A shop may record a payment as "manual"
 * right after the buyer has paid through a provider's link.
 */
const SIMULTANEOUS_WITHIN_MS = 10 * 60_000;
const METHOD_WITHOUT_STRIPE =
  /cash|\bcod\b|bacs|bank|transfer|che(?:que|ck)\b|money.order|manual|paypal|ppcp|gift|vorkasse|berweisung|nachnahme/;
/**
 * If a possible duplicate is connected to more entries than this, it is judged without its sale. That hides no
 * duplicate, because a sale can only rule one out.
 */
const EXAMINED_ENTRIES_MAX = 100;

/** Returns the entries in which other source groups report the same sale's payments, or its refunds. */
export function matchesOf(entry: LedgerEntry, { entries }: Sale): LedgerEntry[] {
  return ofKind(entries, entry.kind).filter(
    (other) => isActive(other) && sourceGroupOf(other) !== sourceGroupOf(entry),
  );
}

/** Returns the stored entries of other sales that this payment or refund may duplicate, the nearest in time first. */
export function overlapsOf(entry: LedgerEntry, sale: Sale, { index }: Ledger): LedgerEntry[] {
  const similar = index.withAmountOf(entry).filter((other) => isActive(other) && areSimilar(entry, other));
  if (similar.length === 0 || matchesOf(entry, sale).length > 0) return [];
  const isFree = (other: LedgerEntry) => {
    const sales = salesOf(index.around([other], EXAMINED_ENTRIES_MAX) ?? [other]);
    const its = sales.find(({ entries }) => entries.includes(other))!;
    if (hasOrder(sale) && hasOrder(its)) return false;
    if (ofKind(its.entries, entry.kind).some((one) => isActive(one) && !mayOverlap(one, entry))) return false;
    // Two refunds can be the same only if their payments can.
    const [own, others] = [sale, its].map(({ entries }) => ofKind(entries, 'payment').filter(isActive)) as [
      LedgerEntry[],
      LedgerEntry[],
    ];
    if (entry.kind === 'payment' || own.length === 0 || others.length === 0) return true;
    return own.every((one) => others.every((another) => areSimilar(one, another)));
  };
  return similar.filter(isFree).sort((one, other) => apartMs(entry, one) - apartMs(entry, other));
}

export function hasOrder({ orders }: Sale): boolean {
  return orders.some(({ placings }) => placings.some(isActive));
}

/**
 * Whether two entries of different sales can be the same money. They cannot if they have one source, or if each is tied
 * to its own order.
 */
export function mayOverlap(one: LedgerEntry, other: LedgerEntry): boolean {
  const isOfOrder = (entry: LedgerEntry) => entry.scope === 'order' || entry.entrance === 'tracking';
  const isOwnAppend = one.source === other.source && (isAdHoc(one) || isAdHoc(other));
  return sourceGroupOf(one) !== sourceGroupOf(other) && !isOwnAppend && !(isOfOrder(one) && isOfOrder(other));
}

/** Whether the entries have the same amount at about the same time, and nothing shows that they differ. */
function areSimilar(one: LedgerEntry, other: LedgerEntry): boolean {
  if (!isSameMoney(one.amount, other.amount) || !one.amount?.amountMinor || !mayOverlap(one, other))
    return false;
  if (one.separateFrom.includes(other.id) || other.separateFrom.includes(one.id)) return false;
  return areCompatible(one, other);
}

/** Whether the times, ids and payment methods of two entries all allow them to be the same payment. */
export function areCompatible(one: LedgerEntry, other: LedgerEntry): boolean {
  if (apartMs(one, other) > SAME_PAYMENT_WITHIN_MS) return false;
  if (contradict(one.numbers, other.numbers, (number) => number.replace(/\d/g, '0'))) return false;
  if (contradict(one.references, other.references, (id) => STRIPE_ID.exec(id)?.[0])) return false;
  return (
    apartMs(one, other) <= SIMULTANEOUS_WITHIN_MS ||
    !(bypassesStripe(one, other) || bypassesStripe(other, one))
  );
}

/** Returns the time between two entries, or zero if either time is unknown. */
export function apartMs({ atMs: one }: LedgerEntry, { atMs: other }: LedgerEntry): number {
  return one === undefined || other === undefined ? 0 : Math.abs(one - other);
}

/**
 * Whether both lists have ids of one form, but none in common. Ids of different forms, such as `ch_…` and `pi_…`, may
 * name the same payment.
 */
function contradict(
  one: readonly string[],
  other: readonly string[],
  formOf: (id: string) => string | undefined,
): boolean {
  const formsOf = (ids: readonly string[]) => ids.flatMap((id) => formOf(id) ?? []);
  return !shares(one, other) && shares(formsOf(one), formsOf(other));
}

/** Whether the shop was paid in a way that the provider does not handle, such as cash, bank transfer or PayPal. */
function bypassesStripe({ scope, line }: LedgerEntry, other: LedgerEntry): boolean {
  const { method } = parseSaleData(line.data);
  const isOtherMethod =
    method !== undefined && METHOD_WITHOUT_STRIPE.test(method) && !method.includes(other.source);
  return scope === 'order' && isProvider(other.source) && isOtherMethod;
}
