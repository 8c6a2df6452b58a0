/** Finds payments and refunds that look like the same money, although nothing proves it. */

import { isProvider } from '../vendors.js';
import { ofFact } from './balances.js';
import { type Claim, isAffirming, isLoose, voiceOf } from './claim.js';
import { STRIPE_ID, shares } from './evidence.js';
import type { Ledger } from './ledger.js';
import { type Sale, salesOf } from './same-money.js';
import { SAME_PAYMENT_WITHIN_MS } from './same-order.js';
import { isSameMoney } from './sums.js';

/** A shop that calls a payment "manual" may have been paid through a provider's link just before. */
const SIMULTANEOUS_WITHIN_MS = 10 * 60_000;
const METHOD_WITHOUT_STRIPE =
  /cash|\bcod\b|bacs|bank|transfer|che(?:que|ck)\b|money.order|manual|paypal|ppcp|gift|vorkasse|berweisung|nachnahme/;
/** The sale of a candidate is not examined if it has more claims. */
const EXAMINED_CLAIMS_MAX = 100;

/** Other voices' claims to the same money as this one. */
export function partnersOf(claim: Claim, { claims }: Sale): Claim[] {
  return ofFact(claims, claim.fact).filter(
    (other) => isAffirming(other) && voiceOf(other) !== voiceOf(claim),
  );
}

/** Returns the stored claims outside its sale that a claim may repeat, the likeliest first. */
export function overlapsOf(claim: Claim, sale: Sale, { index }: Ledger): Claim[] {
  const similar = index.withAmountOf(claim).filter((other) => isAffirming(other) && areSimilar(claim, other));
  if (similar.length === 0 || partnersOf(claim, sale).length > 0) return [];
  const isFree = (other: Claim) => {
    const sales = salesOf(index.around([other], EXAMINED_CLAIMS_MAX) ?? [other]);
    const its = sales.find(({ claims }) => claims.includes(other))!;
    if (hasOrder(sale) && hasOrder(its)) return false;
    if (ofFact(its.claims, claim.fact).some((one) => isAffirming(one) && !mayOverlap(one, claim)))
      return false;
    // Two refunds can be the same only if their payments can.
    const [own, others] = [sale, its].map(({ claims }) => ofFact(claims, 'payment').filter(isAffirming)) as [
      Claim[],
      Claim[],
    ];
    if (claim.fact === 'payment' || own.length === 0 || others.length === 0) return true;
    return own.every((one) => others.every((another) => areSimilar(one, another)));
  };
  return similar.filter(isFree).sort((one, other) => apartMs(claim, one) - apartMs(claim, other));
}

export function hasOrder({ orders }: Sale): boolean {
  return orders.some(({ heads }) => heads.some(isAffirming));
}

/** A source does not report one payment under two ids, and the sums of two orders are different money. */
function mayOverlap(one: Claim, other: Claim): boolean {
  const isOfOrder = (claim: Claim) => claim.scope === 'order' || claim.entrance === 'tracking';
  const isOwnAppend = one.source === other.source && (isLoose(one) || isLoose(other));
  return voiceOf(one) !== voiceOf(other) && !isOwnAppend && !(isOfOrder(one) && isOfOrder(other));
}

/** The claims have the same amount at about the same time, and nothing in them shows that they differ. */
function areSimilar(one: Claim, other: Claim): boolean {
  if (!isSameMoney(one.amount, other.amount) || !one.amount?.amountMinor || !mayOverlap(one, other))
    return false;
  if (one.separateFrom.includes(other.id) || other.separateFrom.includes(one.id)) return false;
  return areCompatible(one, other);
}

/** Neither their times, nor their ids, nor their methods of payment tell the claims apart. */
export function areCompatible(one: Claim, other: Claim): boolean {
  if (apartMs(one, other) > SAME_PAYMENT_WITHIN_MS) return false;
  if (contradict(one.numbers, other.numbers, (number) => number.replace(/\d/g, '0'))) return false;
  if (contradict(one.references, other.references, (id) => STRIPE_ID.exec(id)?.[0])) return false;
  return (
    apartMs(one, other) <= SIMULTANEOUS_WITHIN_MS ||
    !(bypassesStripe(one, other) || bypassesStripe(other, one))
  );
}

/** Zero if a time is not known. */
function apartMs({ atMs: one }: Claim, { atMs: other }: Claim): number {
  return one === undefined || other === undefined ? 0 : Math.abs(one - other);
}

/** Both have an id of the same form, and no id in common. Ids of different forms may name the same thing. */
function contradict(
  one: readonly string[],
  other: readonly string[],
  formOf: (id: string) => string | undefined,
): boolean {
  const formsOf = (ids: readonly string[]) => ids.flatMap((id) => formOf(id) ?? []);
  return !shares(one, other) && shares(formsOf(one), formsOf(other));
}

function bypassesStripe({ scope, line }: Claim, other: Claim): boolean {
  const { method } = Object(line.data);
  const isOtherMethod =
    typeof method === 'string' && METHOD_WITHOUT_STRIPE.test(method) && !method.includes(other.source);
  return scope === 'order' && isProvider(other.source) && isOtherMethod;
}
