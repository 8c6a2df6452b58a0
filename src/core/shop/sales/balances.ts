/** Computes the amounts that a sale should add to the customer's sums, from what all its sources have stated. */

import { flatMap } from '../../../lib/collections/flat-map.js';
import type { Money } from '../customer-events.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import {
  countedBy,
  isActive,
  isAdHoc,
  isManual,
  isReversal,
  type LedgerEntry,
  sourceGroupOf,
} from './ledger-entry.js';
import { moneyOfMajor } from './major-units.js';
import type { Sale } from './match-payments.js';
import { itemsIn, type OrderValue, orderValueOf } from './order-value.js';
import { shares } from './payment-references.js';
import { providersIn, sumsOfParts } from './provider-parts.js';
import { best } from './rank.js';
import type { EntryKind } from './report.js';
import { adHocSums, latestOfEach, mayIncludeFailed, providerSums } from './source-totals.js';
import { areEqual, isSameMoney, minorIn, minus, NOTHING, plus, type Sums, sumsOf, total } from './sums.js';
import type { WarningCode } from './warnings.js';

/** The right sum for one order, for its cancellation, or for all payments or all refunds of a sale. */
export interface Balance {
  readonly kind: EntryKind;
  readonly entries: readonly LedgerEntry[];
  /** What the events of the entries should add up to. */
  readonly target: Sums;
  /** The order that the balance is about. For payments and refunds, it is the sale's first order. */
  readonly value: OrderValue | undefined;
  readonly warnings: readonly WarningCode[];
}

/** Returns a sale's balances: first each order and its cancellation, then the payments and the refunds. */
export function balancesOf(sale: Sale): Balance[] {
  return balancesWith(sale, moneyBalanceOf);
}

/** Like `balancesOf`, but each target is simply the sum of the stored events. Sources are not compared. */
export function countedBalancesOf(sale: Sale): Balance[] {
  const balances = balancesWith(sale, (kind, entries) => ({
    kind,
    entries: ofKind(entries, kind),
    target: NOTHING,
    value: undefined,
    warnings: [],
  }));
  return balances.map(({ kind, entries, value }) => ({
    kind,
    entries,
    target: countedBy(entries),
    value,
    warnings: [],
  }));
}

function balancesWith(sale: Sale, balanceOfMoney: typeof moneyBalanceOf): Balance[] {
  const values = sale.orders.map(orderValueOf);
  const balances: Balance[] = [];
  for (const value of values) {
    const { order, placed, cancelled, currency } = value;
    const entries = ofKind(order.entries, 'order');
    const warnings: WarningCode[] = order.isDoubtful ? ['doubtful-order'] : [];
    if (
      order.placings.some(
        ({ amount, line }) => currency && line.open === undefined && amount?.currency !== currency,
      )
    )
      warnings.push('two-currencies');
    balances.push({ kind: 'order', entries, target: placed, value, warnings });
    const cancelling = ofKind(order.entries, 'cancellation');
    if (cancelling.length > 0)
      balances.push({ kind: 'cancellation', entries: cancelling, target: cancelled, value, warnings: [] });
  }
  for (const kind of ['payment', 'refund'] as const) {
    if (sale.entries.some((entry) => entry.kind === kind))
      balances.push(balanceOfMoney(kind, sale.entries, values));
  }
  return balances;
}

export function ofKind(entries: readonly LedgerEntry[], kind: EntryKind): LedgerEntry[] {
  return entries.filter((entry) => entry.kind === kind);
}

/**
 * Returns the balance of a sale's payments or refunds. If sources disagree, the highest sum counts, because that source
 * has the newer export, or knows of a second charge or a gift card. Providers with ids of their own add up.
 */
export function moneyBalanceOf(
  kind: EntryKind,
  ofSale: readonly LedgerEntry[],
  values: readonly OrderValue[],
): Balance {
  const entries = ofKind(ofSale, kind);
  const value = values.find(({ winner }) => winner !== undefined) ?? values[0];
  // If the sale has ad hoc payments or refunds, manual corrections are summed with them. Otherwise they apply last.
  const hasOwn = entries.some((entry) => isAdHoc(entry) && !isManual(entry)) || entries.every(isManual);
  const byHand = hasOwn ? [] : entries.filter(isManual);
  const stating = hasOwn ? entries : entries.filter((entry) => !isManual(entry));
  const parts = sumsOfParts(kind, ofSale, values);
  const additional = additionalMoney(stating, values, parts);
  const included = additional.length === 0 ? stating : stating.filter((entry) => !additional.includes(entry));
  const sourceGroups = [...Map.groupBy(included, sourceGroupOf).values()];
  const payments = ofKind(ofSale, 'payment');
  const sums = sourceGroups
    .map((own) => sumsOfSourceGroup(own, values, payments))
    .filter(({ amounts }) => amounts.length > 0)
    .concat(parts);
  const warnings: WarningCode[] = [];
  let target = sums[0] ?? NOTHING;
  if (sums.length > 1) {
    // If a source has no date, prefer the currency that the stored events already count.
    const isUndated = stating.some(({ asOfMs }) => asOfMs === undefined);
    const counted = isUndated ? countedBy(stating).amounts[0]?.currency : undefined;
    const currencies = sums.flatMap(({ amounts }) => amounts.map(({ currency }) => currency));
    const currency = best(currencies, (code) => [code === counted, code === value?.currency, code]);
    target = best(sums, (one) => [minorIn(one, currency), one.amounts.length])!;
    if (currencies.some((code) => minorIn(target, code) === 0)) warnings.push('two-currencies');
    // Only the order's total can tell whether two providers list one payment.
    if (value?.winner === undefined && providersIn(entries).length > 1) warnings.push('order-unknown');
  }
  if (additional.length > 0) target = plus(target, sumsOfSourceGroup(additional, values));
  if (hasEqualLines(stating)) warnings.push('may-count-twice');
  if (stating.some(isReversal) && stating.some((sum) => mayIncludeFailed(sum, stating)))
    warnings.push('undated-stays');
  if (byHand.length > 0) target = withCorrections(target, countedBy(stating), countedBy(byHand));
  return { kind, entries, target, value, warnings };
}

/**
 * Returns the ad hoc payments or refunds that count on top of the other sources' sums. Those sums cannot include them,
 * because they are newer and have another amount. Returns none if the result would exceed the order's total.
 */
function additionalMoney(
  entries: readonly LedgerEntry[],
  values: readonly OrderValue[],
  parts: readonly Sums[],
): LedgerEntry[] {
  const adHoc = entries.filter(isAdHoc);
  const others = entries.filter((entry) => !isAdHoc(entry) && isActive(entry));
  if (adHoc.length === 0 || others.length === 0 || entries.length > ENTRIES_PER_SALE_MAX) return [];
  const covers = (other: LedgerEntry, entry: LedgerEntry) =>
    isSameMoney(other.amount, entry.amount) ||
    other.amount?.currency !== entry.amount?.currency ||
    (other.scope === 'single'
      ? shares(other.references, entry.references)
      : entry.seenAtMs <= (other.asOfMs ?? other.changed.recordedAtMs));
  const additional = adHoc.filter(
    (entry) => !isManual(entry) && !others.some((other) => covers(other, entry)),
  );
  if (additional.length === 0 || adHoc.some(isManual)) return [];
  const [added, all] = [sumsOfSourceGroup(additional, values), sumsOfSourceGroup(adHoc, values)];
  const placed = total(values.map((value) => value.placed));
  const hasRoom = (stated: Sums) =>
    !areEqual(stated, added) &&
    !areEqual(stated, all) &&
    (placed.count === 0 ||
      plus(stated, added).amounts.every((sum) => sum.amountMinor <= minorIn(placed, sum.currency)));
  const stated = Array.from(Map.groupBy(others, sourceGroupOf).values(), (own) =>
    sumsOfSourceGroup(own, values),
  );
  return [...stated, ...parts].every(hasRoom) ? additional : [];
}

/** Whether dated files of two custom sources list the same amount. Both count, although it may be the same money. */
function hasEqualLines(entries: readonly LedgerEntry[]): boolean {
  const lines = entries.filter((entry) => isAdHoc(entry) && entry.asOfMs !== undefined);
  const first = lines[0];
  return lines.some(
    ({ source, amount, references }) =>
      source !== first!.source &&
      isSameMoney(amount, first!.amount) &&
      !shares(references, first!.references),
  );
}

function sumsOfSourceGroup(
  entries: readonly LedgerEntry[],
  values: readonly OrderValue[],
  payments: readonly LedgerEntry[] = [],
): Sums {
  const [first] = entries as [LedgerEntry];
  if (isAdHoc(first))
    return adHocSums(
      entries,
      flatMap(values, ({ order }) => order.placings),
    );
  const latest = latestOfEach(
    entries,
    values.map(({ order }) => order),
  );
  if (first.entrance !== 'tracking' || first.kind !== 'refund' || values.length === 0)
    return providerSums(latest, payments);
  const counting = new Set(latest);
  return total(
    values.map((value) =>
      trackedRefunds(
        value.order.entries.filter((one) => counting.has(one)),
        value,
      ),
    ),
  );
}

/**
 * Sums an order's tracked refunds, up to the order's total. The cap is needed because a message may list prices before
 * a discount, or be sent under two ids.
 */
function trackedRefunds(entries: readonly LedgerEntry[], value: OrderValue): Sums {
  const { amounts } = total(entries.map((entry) => sumsOf(amountOf(entry, value))));
  const limitOf = (currency: string) =>
    currency === value.currency ? Math.max(0, minorIn(value.placed, currency)) : Number.POSITIVE_INFINITY;
  return total(
    amounts.map(({ amountMinor, currency }) =>
      sumsOf({ amountMinor: Math.min(amountMinor, limitOf(currency)), currency }),
    ),
  );
}

/**
 * Returns the amount of a refund, which may be given as products or as "the whole order". While the order or a price is
 * unknown, it returns the entry's own amount, which may be undefined.
 */
export function amountOf(
  { line: { open }, amount }: LedgerEntry,
  value: OrderValue | undefined,
): Money | undefined {
  const currency = value?.currency;
  if (open === undefined || value === undefined || currency === undefined) return amount;
  const { major, products = [] } = open;
  if (major === undefined && products.length === 0)
    return { amountMinor: minorIn(value.placed, currency), currency };
  // An edit may have removed the refunded product, so search the order's earlier item lists too.
  const lists = products.length === 0 ? [] : ofKind(value.order.entries, 'order');
  const items = lists.flatMap(({ line, events }) => [...events, line].flatMap((one) => itemsIn(one) ?? []));
  // A tracked order pairs the ids of its products with their SKUs, because a refund may name either.
  const pairs = lists.flatMap(({ line }) => line.metadata?.productIds).filter(Array.isArray);
  let { amountMinor } = moneyOfMajor(major ?? 0, currency);
  for (const { skus, quantity } of products) {
    const names = [...skus, ...pairs.filter(([id]) => skus.includes(id)).map(([, sku]) => sku)];
    const item = items.find((one) => names.includes(one?.sku) && one.price?.currency === currency);
    if (item === undefined) return amount;
    amountMinor += item.price!.amountMinor * quantity;
  }
  return { amountMinor: Math.max(0, Math.round(amountMinor)) || 0, currency };
}

/**
 * Adds manual corrections to a target. If a source later makes the same correction, it must not apply twice. So a
 * manual correction is offset against a difference in the same direction.
 */
function withCorrections(target: Sums, counted: Sums, byHand: Sums): Sums {
  const lacking = minus(target, counted).amounts.map(({ amountMinor, currency }) => {
    const sign = Math.sign(amountMinor);
    const doneMinor = Math.max(0, sign * minorIn(byHand, currency));
    return sumsOf({ amountMinor: sign * Math.max(0, Math.abs(amountMinor) - doneMinor), currency });
  });
  return plus(plus(counted, byHand), total(lacking));
}
