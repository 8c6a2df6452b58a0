/**
 * Adds up the payments, or the refunds, of providers that have each collected a part of an order.
 *
 * A source that states the order is its shop, whose payments are the providers' under other ids. So it is never added.
 * What the providers have collected beyond the order's total may be one payment that two of them list. That amount is
 * left out of their payments, and of their refunds, which may be listed twice too.
 */
import { isProvider, isShop } from '../vendors.js';
import { isActive, isCharge, type LedgerEntry, statedBy } from './ledger-entry.js';
import { placesOrder } from './match-orders.js';
import type { OrderValue } from './order-value.js';
import { STRIPE_ID, shares } from './payment-references.js';
import { compareRanks } from './rank.js';
import type { EntryKind } from './report.js';
import { latestOfEach, providerSums } from './source-totals.js';
import { minorIn, type Sums, sumsOf } from './sums.js';

/** Providers of one sale whose money is added. Past this limit, another's sum counts only if it is the highest. */
const PROVIDERS_MAX = 16;

/** Returns the sums of the sets of providers whose ids all differ. The highest counts, unless a source states more. */
export function sumsOfParts(
  kind: EntryKind,
  ofSale: readonly LedgerEntry[],
  values: readonly OrderValue[],
): Sums[] {
  const currency = values.find((value) => value.currency !== undefined)?.currency;
  const bySource = providersIn(ofSale);
  if (bySource.length < 2 || currency === undefined) return [];
  // The shop's later sum overrules the providers, unless it confirms their payments. It may not know of a lost dispute.
  const isOverruled = hasShopTotal(kind, ofSale, bySource.flat());
  const shopSums = ofSale.filter((one) => one.kind === 'payment' && one.scope === 'order').map(statedBy);
  const confirmedMinor = Math.max(0, ...shopSums.map((sums) => minorIn(sums, currency)));
  const totalMinor = values.reduce((sum, value) => sum + highestTotalMinor(value, currency), 0);
  const providers = bySource
    .map((charges) => {
      const { payment = [], refund = [] } = Object.groupBy(charges, (one) => one.kind);
      const paidMinor = minorIn(providerSums(latestOfEach(payment), payment), currency);
      const refundedMinor = minorIn(providerSums(latestOfEach(refund), payment), currency);
      const minor = kind === 'payment' ? paidMinor : refundedMinor;
      return {
        charges,
        minor,
        paidMinor,
        collectedMinor: Math.max(paidMinor, refundedMinor),
        name: charges[0]!.source,
      };
    })
    .filter(({ paidMinor }) => paidMinor > 0 || !isOverruled)
    .sort((one, other) => compareRanks([one.collectedMinor, one.name], [other.collectedMinor, other.name]))
    .slice(-PROVIDERS_MAX);
  return providers.flatMap((first) => {
    const charges = [...first.charges];
    let { minor, collectedMinor } = first;
    return providers.flatMap((next) => {
      if (next === first || !haveOtherIds(charges, next.charges)) return [];
      charges.push(...next.charges);
      minor += next.minor;
      collectedMinor += next.collectedMinor;
      if (isOverruled && collectedMinor > confirmedMinor) return [];
      const amountMinor = minor - Math.max(0, collectedMinor - totalMinor);
      return amountMinor > 0 ? sumsOf({ amountMinor, currency }) : [];
    });
  });
}

/** Whether the shop has stated a sum since the providers' last charge. It then knows if they list the same money. */
function hasShopTotal(
  kind: EntryKind,
  ofSale: readonly LedgerEntry[],
  charges: readonly LedgerEntry[],
): boolean {
  const isCovered = (statedAtMs: number) =>
    charges.every((one) => one.kind !== kind || (one.atMs ?? one.asOfMs ?? Infinity) <= statedAtMs);
  return ofSale.some(
    (one) =>
      one.kind === kind && one.scope === 'order' && isActive(one) && isCovered(one.asOfMs ?? -Infinity),
  );
}

/** Returns the charges of each source that does not state the order. */
export function providersIn(ofSale: readonly LedgerEntry[]): LedgerEntry[][] {
  const isOfProvider = ({ source }: LedgerEntry) =>
    isProvider(source) ||
    !(isShop(source) || ofSale.some((one) => one.source === source && placesOrder(one)));
  const charges = ofSale.filter((one) => isCharge(one) && one.move !== 'out');
  return [...Map.groupBy(charges, ({ source }) => source).values()].filter(([one]) => isOfProvider(one!));
}

/** Whether two entries of a sale are from providers whose money adds up. */
export function areParts(one: LedgerEntry, other: LedgerEntry, ofSale: readonly LedgerEntry[]): boolean {
  if (!isCharge(one) || !isCharge(other)) return false;
  const [some, others] = providersIn(ofSale).filter((all) => all.includes(one) || all.includes(other));
  return others !== undefined && haveOtherIds(some!, others);
}

/** Whether all charges have ids, and nothing says that one of the first is one of the others. */
function haveOtherIds(some: readonly LedgerEntry[], others: readonly LedgerEntry[]): boolean {
  if ([...some, ...others].some((one) => isActive(one) && one.references.length === 0)) return false;
  const [ids, otherIds] = [some, others].map(
    (charges) => new Set(charges.flatMap(({ references }) => references)),
  ) as [Set<string>, Set<string>];
  // Stripe's ids of different forms, such as `ch_…` and `pi_…`, may name the same payment.
  const [forms, otherForms] = [ids, otherIds].map((all) => [
    ...new Set([...all].flatMap((id) => STRIPE_ID.exec(id)?.[0] ?? [])),
  ]) as [string[], string[]];
  const areComparable = forms.length === 0 || otherForms.length === 0 || shares(forms, otherForms);
  return areComparable && ids.isDisjointFrom(otherIds) && !isMerged(some, others) && !isMerged(others, some);
}

function isMerged(some: readonly LedgerEntry[], others: readonly LedgerEntry[]): boolean {
  return some.some(({ sameAs }) => sameAs.length > 0 && others.some(({ id }) => sameAs.includes(id)));
}

/** An edit may have lowered the total after it was paid. */
function highestTotalMinor({ order, placed, winner }: OrderValue, currency: string): number {
  if (winner === undefined) return 0;
  const amounts = order.entries.flatMap(({ kind, amounts }) => (kind === 'order' ? amounts : []));
  return Math.max(
    minorIn(placed, currency),
    ...amounts.map((amount) => (amount.currency === currency ? amount.amountMinor : 0)),
  );
}
