import { TRACKING_SOURCE } from '../../../../core/write-keys.js';
import { isSame } from '../event-difference.js';
import type { MoneyReport } from './money-report.js';
import { isKnownSource, isShop, STRIPE } from './sources.js';

/** An invoice may be paid weeks after the order, but a subscription charges the same amount again after four weeks. */
const SIMILAR_WITHIN_MS = 27 * 24 * 60 * 60_000;
/** A shop that calls a payment "manual" may have been paid through a provider's link just before. */
const SIMULTANEOUS_WITHIN_MS = 10 * 60_000;
const METHOD_WITHOUT_STRIPE =
  /cash|\bcod\b|bacs|bank|transfer|che(?:que|ck)\b|money.order|manual|paypal|ppcp|gift|vorkasse|berweisung|nachnahme/;

/** Two shops sell different things, and a source does not report one payment under two keys. */
export function mayOverlap(one: MoneyReport, other: MoneyReport): boolean {
  if (one.type !== other.type || one.source === other.source) return false;
  if (isShop(one.source) && isShop(other.source)) return false;
  return isKnownSource(one.source) || isKnownSource(other.source) || hasTracked(one, other);
}

/** The reports share a payment reference or an order number. */
export function isProvenSame(one: MoneyReport, other: MoneyReport): boolean {
  if (shares(one.references, other.references)) return true;
  // Tracking reports each refund of an order, and a file their sum.
  if (hasTracked(one, other)) return shares(one.orderNumbers, other.orderNumbers);
  // Two order ids may come from two shops, which number their orders alike.
  if (one.orderId !== undefined && other.orderId !== undefined)
    return one.orderId === other.orderId && isSimilar(one, other);
  return shares(one.orderNumbers, other.orderNumbers);
}

/** The reports have the same amount at about the same time, and nothing in them shows that they differ. */
export function isSimilar(one: MoneyReport, other: MoneyReport): boolean {
  if (!isSame(one.amount, other.amount) || one.amount.amountMinor === 0) return false;
  if (areSeparate(one, other)) return false;
  const apartMs = timeBetweenMs(one, other);
  if (apartMs > SIMILAR_WITHIN_MS) return false;
  if (contradict(one.orderNumbers, other.orderNumbers, (number) => number.replace(/\d/g, '0'))) return false;
  if (contradict(one.references, other.references, (id) => /^(?:ch|pi|py)_/.exec(id)?.[0])) return false;
  return apartMs <= SIMULTANEOUS_WITHIN_MS || !(bypassesStripe(one, other) || bypassesStripe(other, one));
}

/** The user has said that they are different money. */
export function areSeparate(one: MoneyReport, other: MoneyReport): boolean {
  return one.separateFrom.has(other.id) || other.separateFrom.has(one.id);
}

/** Zero if a time is not known. */
export function timeBetweenMs({ atMs: one }: MoneyReport, { atMs: other }: MoneyReport): number {
  return one === undefined || other === undefined ? 0 : Math.abs(one - other);
}

export function shares(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  for (const text of one) if (other.has(text)) return true;
  return false;
}

/** Both have an id of the same form, and no id in common. Ids of different forms may name the same thing. */
function contradict(
  one: ReadonlySet<string>,
  other: ReadonlySet<string>,
  formOf: (id: string) => string | undefined,
): boolean {
  const formsOf = (ids: ReadonlySet<string>) => new Set([...ids].flatMap((id) => formOf(id) ?? []));
  return !shares(one, other) && shares(formsOf(one), formsOf(other));
}

function hasTracked(one: MoneyReport, other: MoneyReport): boolean {
  return one.source === TRACKING_SOURCE || other.source === TRACKING_SOURCE;
}

function bypassesStripe({ source, method = '' }: MoneyReport, other: MoneyReport): boolean {
  const isOtherMethod = METHOD_WITHOUT_STRIPE.test(method) && !method.includes(STRIPE);
  return isShop(source) && other.source === STRIPE && isOtherMethod;
}
